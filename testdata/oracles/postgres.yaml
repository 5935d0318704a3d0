# PostgreSQL: lsn is the WAL position stored in the row version written or read.
oracle: postgres
version: 1
fields: {lsn: int}
order_by: lsn
ties: write_before_read
reads: exact
unique: lsn
