oracle: row-lsn
version: 1
fields: {lsn: hex/hex}      # a read reports the lsn that was stored with its row
order_by: lsn
ties: write_before_read
reads: exact
unique: lsn                 # no two writes have the same lsn
