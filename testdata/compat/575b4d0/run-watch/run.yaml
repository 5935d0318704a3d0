run: 1
flags:
  - "store=kvobjects"
  - "workload=watch"
  - "nodes=1"
  - "ops=40"
  - "timeout=20s"
