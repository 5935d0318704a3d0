run: 1
flags:
  - "store=kvraft"
  - "faults=strand-leader"
  - "duration=4s"
  - "rate=20"
  - "keys=2"
  - "allow=write-untested"
