run: 1
flags:
  - "store=kvraft"
  - "faults=isolate-one"
  - "duration=1.5s"
  - "rate=40"
  - "seed=2"
  - "keys=2"
  - "oracle=raft-log.yaml"
