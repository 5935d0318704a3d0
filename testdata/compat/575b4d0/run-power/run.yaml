run: 1
flags:
  - "store=kvlsm"
  - "faults=power"
  - "duration=3s"
  - "rate=20"
  - "keys=2"
