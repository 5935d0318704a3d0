oracle: commit-wait
version: 1
fields: {ts: int, err: int}
hard:
  - a.ts + a.err < b.ts - b.err
