# Redis Raft: a write knows its place in the log, a read the last entry that
# its server had applied. Both count the same log.
oracle: redisraft
version: 1
fields: {logidx: int, applied: int}
scope: key
order_by: {write: logidx, read: applied}
ties: write_before_read     # logidx <= applied: the read saw the write
reads: exact
unique: logidx
deletes: continue
positions: own              # so a timed-out write needs a gap between the others
