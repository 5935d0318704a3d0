# A put returns its sequence in the bucket's stream, a get that of the value.
oracle: nats
version: 1
fields: {sequence: int}
scope: key
order_by: sequence
ties: write_before_read
reads: exact
unique: sequence
positions: own              # so a timed-out write needs a gap between the others
