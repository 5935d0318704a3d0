package draft

// This file guesses the entry reads_from of an oracle. Some stores return with each read the version of the
// value, and with each write the version that it created. If a write of key x returns revision 7, and a read of
// x returns modified 7, then the read saw that write, even if other writes wrote the same value.

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// readsFrom says that the hint read of a read equals the hint write of the write whose value it returned.
type readsFrom struct {
	read, write *hint
	matches     int // how many of the sampled reads identify exactly one write in this way
}

// readsFromHints returns the pairs of hints by which reads identify writes, those with the most matches first. A
// pair qualifies if, in a sample of up to about 1,000 reads, most reads match exactly one write of their key, and
// at least minEvidence different writes are matched. key is the order that was already chosen, and may be empty.
func (s *suggester) readsFromHints(key *sortKey) (list []readsFrom) {
	usable := func(h *hint) bool {
		inVectorClock := key.isVectorClock() && s.parentHint[h.Name] == key.write[0].Name
		return h.varies && h.isInteger() && !inVectorClock
	}
	// A hint that already places reads in the order would add nothing.
	usableOnReads := func(h *hint) bool { return usable(h) && h.onReads && !slices.Contains(key.read, h) }
	reads := algo.Filter(completedOps(s.view, s.view.Positions()), s.isRead)
	stride := 1 + len(reads)/1000
	type version struct {
		storeKey int32
		number   int64 // the value of a hint
	}
	// The hints of the order come first, so that they win if two pairs match equally often.
	for _, w := range algo.AppendNew(slices.Clone(key.write), s.hints...) {
		if !usable(w) || !w.onWrites || !slices.ContainsFunc(s.hints, usableOnReads) {
			continue
		}
		writeCount := map[version]int32{}
		for op := range int32(s.view.N) {
			if n, ok := w.Int(op); ok && !s.isRead(op) {
				writeCount[version{storeKey: s.view.Key[op], number: n}]++
			}
		}
		for _, r := range s.hints {
			if !usableOnReads(r) || !r.comparesWith(w) {
				continue
			}
			var sampled, matches int
			matched := map[version]bool{}
			for k := 0; k < len(reads); k += stride {
				n, ok := r.Int(reads[k])
				if !ok {
					continue
				}
				sampled++
				seen := version{storeKey: s.view.Key[reads[k]], number: n}
				if writeCount[seen] == 1 {
					matches++
					matched[seen] = true
				}
			}
			if len(matched) >= minEvidence && 2*matches > sampled {
				list = append(list, readsFrom{read: r, write: w, matches: matches})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b readsFrom) int { return cmp.Compare(b.matches, a.matches) })
	return list
}
