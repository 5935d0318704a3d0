# Tally keeps one log for each key. A write gets a slot in the leader's epoch;
# a read says up to which slot, in which epoch, its replica had applied.
oracle: tally
version: 1
fields: {epoch: int, slot: int, applied: int}
order_by: {write: [epoch, slot], read: [epoch, applied]}
ties: write_before_read     # a read at slot 7 saw the write in slot 7
reads: exact                # and no later one
