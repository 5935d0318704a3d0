# ZooKeeper: every response carries the zxid of the last transaction that the
# server had applied. Use it with the level ordered-sequential.
oracle: zookeeper
version: 1
fields: {zxid: int, mzxid: int}
scope: all
order_by: zxid
ties: write_before_read
reads: exact
unique: zxid
reads_from: {read: mzxid, write: zxid}
positions: own              # so a timed-out write needs a gap between the others
