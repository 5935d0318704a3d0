oracle: vector
version: 1
fields: {clock: {string: int}}
hard:
  - a.clock < b.clock
  - a.kind == "write" && b.kind == "read" && a.clock == b.clock
