# Redis and Valkey: the replication ID and offset stored with the value written or read.
oracle: redis
version: 1
fields: {replid: string, offset: int}
hard:
  - name: offset
    when: a.replid == b.replid && a.offset < b.offset
