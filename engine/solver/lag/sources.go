package lag

// This file is the first step toward an order of all operations. It finds the source of each read,
// and from that the constraints on the order of the writes, which arrange.go then solves.
//
// Values give the source of a read that has one candidate. Hints give the others: in the order of
// the hints, each read saw the last write before it. For example, the hints order put(1), get = 1,
// get = 2. The first get read from put(1). The second did not, so it read from a put(2) without a
// hint, such as one that timed out, and that put belongs between the two gets. Whatever comes from
// hints counts as a guess, so it can lead to a pass, but never to a violation.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// sources says which write each operation read from, and what that demands of the order of the
// writes.
type sources struct {
	key *Key
	// sourceOf has, by operation, Key.source or else a guess.
	sourceOf []int32
	// reads has all reads, in the order of their hints if there are any.
	reads []int32
	// writes has the updates that completed or were read from, sorted by begin.
	writes []int32
	// tookEffect says, by operation, that it is one of writes.
	tookEffect []bool

	// next has, by write, the compare-and-set that replaced its value and so must come right after
	// it, or -1.
	next []int32
	// afterInSession and afterInHints have, by write, a write that must come earlier by session
	// order and by the hints. A negative entry means none.
	afterInSession, afterInHints []int32
	// first is the compare-and-set that replaced the initial value, or -1.
	first int32
	// firstToEnd has, by write, the operation that ends first among the write and its readers.
	// Every write that begins after that end must follow the write.
	firstToEnd []int32
	// lastReader has, by write, its reader that begins last, or -1. That reader has the greatest
	// lag.
	lastReader []int32

	// certain says that nothing above is a guess, so that what it rules out is impossible.
	certain bool
	// hasChains says that some compare-and-set must come right after its source.
	hasChains bool
	// hasOpenReads says that the source of some read is unknown.
	hasOpenReads bool
}

// findSources completes the given sources, which are Key.source or guesses, and derives the
// constraints. It returns nil if two updates replaced the same version, which no order allows.
func (k *Key) findSources(b budget.Budget, sourceOf []int32) *sources {
	n := k.view.N
	s := &sources{
		key:            k,
		sourceOf:       slices.Clone(sourceOf),
		tookEffect:     make([]bool, n),
		first:          -1,
		certain:        k.hint == nil && slices.Equal(sourceOf, k.source),
		next:           slices.Repeat([]int32{-1}, n),
		afterInSession: slices.Repeat([]int32{-1}, n),
		afterInHints:   slices.Repeat([]int32{-1}, n),
		firstToEnd:     algo.Identity(n),
		lastReader:     slices.Repeat([]int32{-1}, n),
	}
	for x := range int32(n) {
		if k.view.Read[x] {
			s.reads = append(s.reads, x)
			s.markTookEffect(s.sourceOf[x])
		} else if !k.view.Info[x] {
			s.markTookEffect(x)
		}
	}
	if k.hint != nil {
		s.followHints(b)
		order.SortBy(s.reads, k.hint.In)
	}
	s.writes = algo.Filter(k.view.Positions(), func(x int32) bool { return s.tookEffect[x] })
	order.SortBy(s.writes, k.begin)
	s.followSessions()
	for _, r := range s.reads {
		w := s.sourceOf[r]
		s.hasOpenReads = s.hasOpenReads || w == unknownSource
		if w < 0 {
			continue
		}
		if k.end[r] < k.end[s.firstToEnd[w]] {
			s.firstToEnd[w] = r
		}
		if s.lastReader[w] < 0 || k.begin[r] > k.begin[s.lastReader[w]] {
			s.lastReader[w] = r
		}
	}
	if !s.linkChains() {
		return nil
	}
	return s
}

// markTookEffect records that w took effect. If w is a compare-and-set, so did its source, and so
// on.
func (s *sources) markTookEffect(w int32) {
	for ; w >= 0 && !s.tookEffect[w]; w = s.sourceOf[w] {
		s.tookEffect[w] = true
	}
}

// linkChains puts each compare-and-set right after its source. It reports false if two have the
// same source.
func (s *sources) linkChains() bool {
	for _, w := range s.writes {
		successor := &s.first
		if s.sourceOf[w] == unknownSource {
			continue
		} else if s.sourceOf[w] != initialSource {
			successor = &s.next[s.sourceOf[w]]
		}
		if *successor >= 0 {
			return false
		}
		*successor = w
		s.hasChains = true
	}
	return true
}

// followSessions fills in afterInSession: each write follows the last completed write of its
// client.
func (s *sources) followSessions() {
	if s.key.session == nil {
		return
	}
	writes := slices.Clone(s.writes)
	last := map[int32]int32{}
	order.SortBy(writes, s.key.session.In)
	for _, w := range writes {
		g := groupOf(s.key.session, w)
		if before, ok := last[g]; ok {
			s.afterInSession[w] = before
		}
		if !s.key.view.Info[w] {
			last[g] = w
		}
	}
}

// accepts reports whether x can get its result right after the update w, or at the start if w is
// negative. Where the model does not tell, the answer is yes.
func (k *Key) accepts(x, w int32) bool {
	value := k.initial
	if w >= 0 {
		value = k.valueWritten[w]
	}
	if k.valueRead[x] >= 0 {
		return value < 0 || value == k.valueRead[x]
	}
	// Avoid gives the value that a refused compare-and-set did not find, or -1.
	return value < 0 || k.avoider == nil || k.avoider.Avoid(x) != value
}

// hintWalk goes through the completed operations in the order of their hints. The source of each is
// the last write before it, or else an update without a hint, which is then placed in between.
type hintWalk struct {
	*sources
	budget budget.Budget
	// lastWrite is the write that was placed last, or initialSource or unknownSource.
	lastWrite int32
	// placed says, by update, that it has a hint or has been placed.
	placed []bool
	// unhinted lists, by value written, the updates without a hint, sorted by begin.
	unhinted map[int32][]int32
	// blind has those updates without a hint that succeed whatever the current value is.
	blind []int32
	// refusals are the refused compare-and-sets that lastWrite does not explain, as it wrote the
	// very value that they did not find.
	refusals []int32
}

// followHints runs a hintWalk, which fills in sourceOf and afterInHints.
func (s *sources) followHints(b budget.Budget) {
	w := &hintWalk{
		sources:   s,
		budget:    b,
		lastWrite: initialSource,
		placed:    make([]bool, s.key.view.N),
		unhinted:  map[int32][]int32{},
	}
	var writes, reads, unhinted []int32
	group := make([]int64, s.key.view.N)
	for x := range int32(s.key.view.N) {
		group[x] = int64(groupOf(s.key.hint, x))
		switch {
		case s.key.view.Info[x] || group[x] < 0 || s.key.hint.In[x] == order.InNever:
			if s.key.isUpdate(x) {
				unhinted = append(unhinted, x)
			}
		case s.key.view.Read[x]:
			reads = append(reads, x)
		default:
			writes = append(writes, x)
			w.placed[x] = true
		}
	}
	order.SortBy(unhinted, s.key.begin)
	for _, x := range unhinted {
		w.unhinted[s.key.valueWritten[x]] = append(w.unhinted[s.key.valueWritten[x]], x)
		if s.key.valueRead[x] < 0 {
			w.blind = append(w.blind, x)
		}
	}
	// The sorts are stable, so a write comes before the reads with the same hint.
	hinted := append(writes, reads...)
	order.SortBy(hinted, s.key.hint.In)
	order.SortBy(hinted, group)
	for i, x := range hinted {
		// Hints of different groups cannot be compared.
		if i > 0 && group[x] != group[hinted[i-1]] {
			w.explainRefusals()
			w.lastWrite = unknownSource
		}
		w.findSource(x, x)
		if !s.key.view.Read[x] {
			w.explainRefusals()
			w.place(x)
		}
	}
	w.explainRefusals()
}

// findSource finds the source of x, and places that source if it has no hint. The source must not
// follow the operation deadline in real time. That is x itself, or the operation for whose sake x
// is being placed.
func (w *hintWalk) findSource(x, deadline int32) {
	switch source := &w.sourceOf[x]; {
	case w.key.valueRead[x] < 0 && !w.key.view.Read[x]:
		// A blind write needs no source.
	case *source >= 0 && !w.placed[*source]:
		w.insert(*source, deadline)
	case *source != unknownSource:
		// Values give the source, and it has its place.
	case w.lastWrite != unknownSource && w.key.accepts(x, w.lastWrite):
		*source = w.lastWrite
	case w.key.valueRead[x] < 0:
		w.refusals = append(w.refusals, x)
	default:
		list := w.unhinted[w.key.valueRead[x]]
		for len(list) > 0 && w.placed[list[0]] {
			list = list[1:]
		}
		w.unhinted[w.key.valueRead[x]] = list
		if len(list) > 0 && w.key.begin[list[0]] <= w.key.end[deadline] {
			*source = list[0]
			w.insert(list[0], deadline)
		}
	}
}

// insert places the update u, which has no hint, after first placing its own source. deadline is as
// for findSource.
func (w *hintWalk) insert(u, deadline int32) {
	w.placed[u] = true
	w.findSource(u, deadline)
	w.markTookEffect(u)
	w.place(u)
}

// place makes u the next write, and the source of the refusals that it explains.
func (w *hintWalk) place(u int32) {
	w.afterInHints[u] = w.lastWrite
	w.lastWrite = u
	turn.AfterScan(&w.budget, len(w.refusals))
	w.refusals = slices.DeleteFunc(w.refusals, func(r int32) bool {
		if !w.key.accepts(r, u) {
			return false
		}
		w.sourceOf[r] = u
		return true
	})
}

// explainRefusals places a blind write that nobody has read, if one explains the first of the
// refusals. Those that remain get no source.
func (w *hintWalk) explainRefusals() {
	if len(w.refusals) == 0 {
		return
	}
	r := w.refusals[0]
	turn.AfterScan(&w.budget, len(w.blind))
	w.blind = slices.DeleteFunc(w.blind, func(u int32) bool { return w.tookEffect[u] })
	if i := slices.IndexFunc(w.blind, func(u int32) bool { return w.key.accepts(r, u) }); i >= 0 {
		w.insert(w.blind[i], r)
	}
	w.refusals = nil
}
