run: 1
flags:
  - "store=kvraft"
  - "faults=isolate-one"
  - "duration=0s"
  - "ops=4000"
  - "keys=2"
  - "max-history=64KiB"
  - "oracle=raft"
