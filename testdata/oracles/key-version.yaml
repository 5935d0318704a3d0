# Every response carries the version of its key, which each write increases.
oracle: key-version
version: 1
fields: {version: int}
scope: key
order_by: version
ties: write_before_read
reads: exact
unique: version
idle_writes: unknown        # some stores repeat the number if a write changes nothing
positions: own              # so a timed-out write needs a gap between the others
