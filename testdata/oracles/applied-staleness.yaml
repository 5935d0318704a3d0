# Bounded staleness, by the log itself: a write knows its entry, a read the last
# entry that its replica had applied. Use it with the level prefix-linearizable,
# and put the bounds that the store promises in place of 0.
oracle: applied-staleness
version: 1
fields: {index: int, applied: int}
scope: all                  # one log for all keys
order_by: {write: index, read: applied}
ties: write_before_read
reads: exact
unique: index
staleness: {write: index, read: applied, entries: 0, time: 0s}
idle_writes: unknown        # some stores repeat the number if a write changes nothing
positions: own              # so a timed-out write needs a gap between the others
