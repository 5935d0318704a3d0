# Each read saw exactly the writes up to its revision.
oracle: exact-revision
version: 1
fields: {revision: int}
order_by: revision
ties: write_before_read
reads: exact
