run: 1
flags:
  - "store=kvfollower"
  - "bug=unbounded-lag"
  - "duration=0s"
  - "max-staleness=1ms"
  - "oracle=applied-index"
  - "ops=1000"
