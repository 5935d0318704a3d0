run: 1
flags:
  - "store=kvfollower"
  - "option=t=200ms"
  - "max-staleness=200ms"
  - "staleness=true"
  - "oracle=applied-index"
  - "ops=30"
  - "keys=1"
  - "timeout=20s"
  - "allow=bound-too-long,write-untested"
