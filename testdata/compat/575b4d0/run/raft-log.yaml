# Raft: a write's hints are those of its entry, a read's those of the last entry
# that its server had applied.
oracle: raft
version: 1
fields: {term: int, index: int}
scope: all
order_by: [term, index]
ties: write_before_read
unique: index
