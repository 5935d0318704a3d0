oracle: my-store
version: 1
fields: {seq: int}          # the name and type of the hint
order_by: seq               # operations took effect in this order
ties: write_before_read     # a read with seq 7 comes after the write with seq 7
