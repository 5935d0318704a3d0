oracle: tally-facts
version: 1
fields: {epoch: int, slot: int, applied: int, acks: [int]}
order_by: {write: [epoch, slot], read: [epoch, applied]}
ties: write_before_read
reads: exact
unique: [epoch, slot]       # no slot is given out twice
hard:
  - name: acknowledged
    when: "at least majority of s in a.acks: a.kind == \"write\" && b.kind == \"write\" && a.epoch == b.epoch && a.acks[s] < b.acks[s]"
soft:
  - name: first-backup
    when: a.acks[0] < b.acks[0]
