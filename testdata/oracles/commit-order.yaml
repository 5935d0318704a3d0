# A transaction returns its commit timestamp, or if it is read-only that of its snapshot.
oracle: commit-order
version: 1
fields: {commit_ts: int}
scope: all
order_by: commit_ts
ties: write_before_read
reads: exact
