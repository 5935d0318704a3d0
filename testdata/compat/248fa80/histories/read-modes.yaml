level: read-modes
version: 1
operations:
  - when: a.kind == "read" && a.node == "far"
    level: max-staleness:200ms+monotonic-reads
