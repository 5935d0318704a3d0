package ondemand

// This file adds monotonic reads to a Marked: a read must not see an older version of a key than an earlier read of its
// session saw. An order breaks that rule with a setback, which is three operations on one key: the later read of a
// session, then a write, and then the earlier read. Two reads with no such write between them may come in any order.
//
// Each mark for this rule is a trie of Marked.ranks, which has the greatest rank of some reads for each session. A read
// enters its rank in the current readers of its keys. A write copies those to the outdated readers of the keys that it
// changes, so its cost does not grow with the sessions. A read is illegal if a greater rank than its own is outdated.

// SessionPlace says where a completed read stands in its session. It is zero for any other operation.
type SessionPlace struct {
	Session     int32
	Rank        int32 // positive, and greater for a later read
	IsMonotonic bool  // the read must not go back behind those with a smaller Rank
}

// These stand in the place of a clock in a markID.
const (
	currentReaders   = -1 - iota // have read the key, or with anyKey, have listed all keys
	outdatedReaders              // had read the key before its last change
	outdatedListings             // had listed all keys before that change
)

// appendCurrentReader appends the changes by which a read enters its rank for some keys.
func (m *Marked) appendCurrentReader(changes []Change, values Values, read int32, keys []int32) []Change {
	if m.Sessions == nil || !m.Sessions[read].IsMonotonic {
		return changes
	}
	place := m.Sessions[read]
	for _, key := range keys {
		mark := m.mark(currentReaders, key)
		if readers := values(mark); m.ranks.get(readers, place.Session) < place.Rank {
			changes = append(changes, Change{Key: mark, Value: m.ranks.set(readers, place.Session, place.Rank)})
		}
	}
	return changes
}

// appendOutdatedReaders appends the changes of the marks for a write of a key.
func (m *Marked) appendOutdatedReaders(changes []Change, values Values, key int32) []Change {
	if m.Sessions == nil {
		return changes
	}
	return append(changes,
		Change{Key: m.mark(outdatedReaders, key), Value: values(m.mark(currentReaders, key))},
		Change{Key: m.mark(outdatedListings, key), Value: values(m.mark(currentReaders, anyKey))})
}

// Setback reports whether an operation would complete a setback, given its step in the original service. If so, it
// returns the key of which a later read has seen an older version.
func (m *Marked) Setback(values Values, op int32, step *Step) (key int32, isFound bool) {
	if m.Sessions == nil || m.Sessions[op].Rank == 0 || len(step.Next) == 0 {
		return 0, false
	}
	place := m.Sessions[op]
	for _, key := range m.original.KeysRead(step) {
		for _, kind := range []int32{outdatedReaders, outdatedListings} {
			if m.ranks.get(values(m.mark(kind, key)), place.Session) > place.Rank {
				return key, true
			}
		}
	}
	return 0, false
}
