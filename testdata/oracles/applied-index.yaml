# A write returns its log entry, and a read the last entry that its replica had applied.
oracle: applied-index
version: 1
fields: {index: int, applied: int}
scope: all
order_by: {write: index, read: applied}
ties: write_before_read
reads: exact
positions: own              # so a timed-out write needs a gap between the others
