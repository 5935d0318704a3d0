package draft

// This file lists the oracles that a history may obey, and ranks them, without running a check.
//
// A sort key is judged on two sets of pairs of operations. Pairs that the level already orders can refute it:
// if a returned before b was called, and the hint of b is smaller, then the hint is not the store's order.
// Pairs of concurrent operations measure its use: the more of them it orders, the less a check has to search.
//
// Keys are built one hint at a time, breadth first. For example, [term] may fit but leave many writes tied, so
// it is extended to [term, index], which orders nearly all pairs and ranks higher. A refuted key is not
// extended, because further hints only break ties. Each key costs one pass over the pairs.

import (
	"cmp"
	"context"
	"slices"

	"pinyon/oracles"
)

// pairCounts says what a sort key does with a set of pairs. Pairs of two reads are not counted, since their order
// does not matter to a check, but they can refute the key.
type pairCounts struct {
	ordered       int // pairs that the key orders
	tiedReadWrite int // pairs of a read and a write with equal hints
	tiedWrites    int // pairs of two writes with equal hints
	consecutive   int // pairs of two writes whose hints are exactly 1 apart

	// refuted is indexed by oracles.Ties, the three ways to treat a read and a write with equal hints. It is true
	// if the key, with that treatment, would reverse a pair that the level orders. The entry for oracles.Concurrent,
	// which leaves ties unordered, thus says that the key is refuted in any case.
	refuted [3]bool
}

// countPairs applies a sort key to the sampled pairs. It counts separately the pairs on the same store key, and
// those across store keys. It stops early if the former refute the sort key, which is then of no use.
func (s *suggester) countPairs(key *sortKey) (same, across pairCounts) {
	// The first list has pairs that the level orders. The other two have concurrent pairs.
	for k, pairs := range [][]pair{s.levelPairs, s.sameKeyPairs.pairs, s.crossKeyPairs} {
		levelOrders := k == 0 // the level puts p.a before p.b
		for _, p := range pairs {
			// sign is positive if the key puts p.b first, and 0 for a tie. ok is false if the key does not compare
			// the two.
			sign, consecutive, ok := s.compare(key, p)
			readA := s.isRead(p.a)
			readB := s.isRead(p.b)
			counts := &same
			if s.view.Key[p.a] != s.view.Key[p.b] {
				counts = &across
			}
			switch {
			case !ok:
			case levelOrders && sign > 0:
				counts.refuted = [3]bool{true, true, true}
				if counts == &same {
					return same, across
				}
			case readA && readB:
			case sign != 0:
				counts.ordered++
				if consecutive && !readA && !readB {
					counts.consecutive++
				}
			case !readA && !readB:
				counts.tiedWrites++
			default:
				counts.tiedReadWrite++
				if levelOrders && readA {
					counts.refuted[oracles.WriteBeforeRead] = true
				}
				if levelOrders && readB {
					counts.refuted[oracles.ReadBeforeWrite] = true
				}
			}
		}
	}
	// A read at a lagging replica ties with a write that returned long before, and so is in no sampled pair. Such ties
	// are evidence too. They count only as far as the entry ties needs, because they spare a check no search.
	const enoughTies = 2 * minEvidence
	if same.tiedReadWrite < enoughTies {
		same.tiedReadWrite = max(same.tiedReadWrite, min(s.countTiedWrites(key), enoughTies))
	}
	return same, across
}

// countTiedWrites returns how many writes have the same hints as some read of their store key, however far apart the
// two are. Writes that share their hints do not count, since those may be too coarse to say what a read saw.
func (s *suggester) countTiedWrites(key *sortKey) (count int) {
	if key.read == nil || key.uncertainty != nil {
		return 0
	}
	type place struct {
		storeKey int32
		hints    string
	}
	const maxOps = 50_000 // bounds the work for each sort key
	writes := map[place]int{}
	reads := map[place]bool{}
	for op := range int32(min(s.view.N, maxOps)) {
		text, ok := s.placeText(key, op)
		switch at := (place{s.view.Key[op], text}); {
		case !ok || s.view.Info[op]:
		case s.isRead(op):
			reads[at] = true
		default:
			writes[at]++
		}
	}
	for at := range reads {
		if writes[at] == 1 {
			count++
		}
	}
	return count
}

// Limits on the search for sort keys.
const (
	maxSortKeyLength = 3   // hints in one key
	maxSortKeys      = 200 // keys that are not refuted
)

// candidates returns the oracles that reverse no sampled pair that the level orders, strongest first.
func (s *suggester) candidates(ctx context.Context) (list []candidate) {
	// An extension of a key has one more hint, so these are the keys of a single hint.
	queue := new(sortKey).extensions(s.hints)
	for kept := 0; len(queue) > 0 && kept < maxSortKeys && ctx.Err() == nil; queue = queue[1:] {
		key := queue[0]
		same, across := s.countPairs(key)
		if same.refuted[oracles.Concurrent] {
			continue
		}
		kept++
		list = append(list, s.variants(key, same, across)...)
		// A further hint can help only if some writes are still tied.
		hasTies := same.tiedWrites > 0 || across.tiedWrites > 0 && !across.refuted[oracles.Concurrent]
		if len(key.write) < maxSortKeyLength && hasTies {
			queue = append(queue, key.extensions(s.hints)...)
		}
	}
	// partialOrders gives the candidates that are vector clocks or uncertain times. They go in front, and the sort
	// is stable. So at equal strength an uncertain time comes before the bare timestamp, and a vector clock before
	// one of its counters.
	list = append(s.partialOrders(ctx, list), list...)
	slices.SortStableFunc(list, byStrength)
	return list
}

// byStrength sorts the strongest candidate first.
func byStrength(a, b candidate) int { return cmp.Compare(b.strength, a.strength) }

// variants returns the candidates for one sort key: each combination of a scope and a treatment of ties that the
// pairs do not refute, and that orders something. same and across are the results of countPairs.
//
// The strength of a candidate is the number of pairs that it orders, less a penalty of minEvidence for each thing
// that it states beyond "one hint orders each store key". A more elaborate candidate thus wins only if it orders
// clearly more, and not because it happens to fit this history.
func (s *suggester) variants(key *sortKey, same, across pairCounts) (list []candidate) {
	both := pairCounts{
		ordered:       same.ordered + across.ordered,
		tiedReadWrite: same.tiedReadWrite + across.tiedReadWrite,
		tiedWrites:    same.tiedWrites + across.tiedWrites,
		consecutive:   same.consecutive + across.consecutive,
	}
	for ties := range both.refuted {
		both.refuted[ties] = same.refuted[ties] || across.refuted[ties]
	}
	for scope, counts := range []pairCounts{same, both} {
		acrossKeys := scope == 1
		for ties, refuted := range counts.refuted {
			c := candidate{
				sortKey:       key,
				allKeys:       acrossKeys || s.subject.Transactional, // a transaction belongs to no single store key
				ties:          oracles.Ties(ties),
				orderedPairs:  counts.ordered,
				isCounter:     counts.consecutive >= minEvidence && counts.tiedWrites == 0,
				mostWritesTie: counts.tiedWrites > counts.ordered,
			}
			// Reads that tie with writes, while writes never tie, suggest a position in a log. Such a hint is not
			// tried as a timestamp with an uncertainty.
			c.isLogPosition = c.isCounter || counts.tiedReadWrite >= minEvidence && counts.tiedWrites == 0

			c.strength = counts.ordered - minEvidence*(len(key.write)-1)
			if acrossKeys {
				c.strength -= minEvidence
			}
			if key.differsForReads() || key.uncertainty != nil || key.isVectorClock() {
				c.strength -= minEvidence
			}
			if c.ties != oracles.Concurrent {
				c.strength += counts.tiedReadWrite - minEvidence
			}

			// A timestamp that gives a wrong order for reads, or across store keys, comes from clocks that disagree.
			// If it fits the remaining pairs, that is luck. So the narrower order is offered only for a hint that
			// behaves like a counter. Reads that often tie with writes also show that the hint is no timestamp.
			missingOnReads := func(h *hint) bool { return !h.onReads }
			// The key leaves reads unordered although they have its hints, so it is narrower than it could be.
			wrongForReads := key.read == nil && !slices.ContainsFunc(key.write, missingOnReads)
			wrongAcross := key.read != nil && !key.isVectorClock() && counts.tiedReadWrite < minEvidence &&
				across.refuted[oracles.Concurrent]
			if (wrongForReads || wrongAcross) && !c.isCounter {
				continue
			}

			tiesMatter := c.ties == oracles.Concurrent || counts.tiedReadWrite > 0
			scopeMatters := !acrossKeys || across.ordered > 0
			if !refuted && counts.ordered > 0 && tiesMatter && scopeMatters {
				list = append(list, c)
			}
		}
	}
	return list
}
