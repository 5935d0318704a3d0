run: 1
flags:
  - "store=kvsingle"
  - "faults=none"
  - "seed=2"
  - "nodes=1"
  - "rate=10"
  - "duration=1s"
  - "timeout=20s"
