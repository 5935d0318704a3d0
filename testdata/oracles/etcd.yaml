# etcd: every response carries the revision of the whole store.
oracle: etcd
version: 1
fields: {revision: int, mod_revision: int}
scope: all                  # a revision counts the writes to all keys
order_by: revision
ties: write_before_read     # the write made the revision that the read saw
reads: exact
counts_changes: revision    # an operation that changes no key is ordered as a read
unique: revision
reads_from: {read: mod_revision, write: revision}
positions: own              # so a timed-out write needs a gap between the others
