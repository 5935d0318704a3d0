run: 1
flags:
  - "store=kvtxn"
  - "nodes=1"
  - "ops=12"
  - "timeout=20s"
