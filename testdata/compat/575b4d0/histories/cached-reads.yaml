level: cached-reads
version: 1
fields: {from: string}
operations:
  - when: a.kind == "read" && a.from == "cache"
    level: bounded-staleness:t=100ms
    session: drop
  - when: a.kind == "read" && a.from == "follower"
    level: serializable
