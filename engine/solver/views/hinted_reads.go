package views

// This file applies the hints of reads at the session guarantees. A read comes after its source, so it did not see a
// write that the hints put after it. And if the oracle says so, its source is no older than any write that the hints
// put before it. Where values repeat, these two rules also suggest the sources, and rule most others out.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// hintedReads is what the hints require of the sources of the reads.
type hintedReads struct {
	Problem
	// mustSee has, for each read, the latest of the completed writes that it must have seen.
	mustSee [][]int32
	// named leads from a read to its source, if the hints name that.
	named map[int32]int32
}

func everyRead(*order.Source, int32) bool { return true }

// newHintedReads returns the requirements under which a read saw the writes before it wherever sees says so.
func newHintedReads(p Problem, sees func(s *order.Source, read int32) bool) *hintedReads {
	v := p.View
	h := &hintedReads{Problem: p, mustSee: make([][]int32, v.N), named: map[int32]int32{}}
	for _, ops := range v.Keys() {
		writes := slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return v.Read[x] || v.Info[x] })
		for i := range p.Hints {
			source := &p.Hints[i]
			reads := slices.DeleteFunc(slices.Clone(ops), func(x int32) bool { return !v.Read[x] || !sees(source, x) })
			if len(reads) == 0 || source.RepeatsRealTime() {
				continue
			}
			order.LatestBefore(source.Relation, v, writes, reads, func(write, read int32) {
				h.mustSee[read] = append(h.mustSee[read], write)
				if source.NamesSources && source.IsSeenBy(read) {
					h.named[read] = write
				}
			})
			p.Budget.Check()
		}
	}
	return h
}

// mustPrecede reports whether the hints must let the write come before each read that returned its value.
func (p Problem) mustPrecede(write int32) bool {
	return write >= 0 && (p.MayBeIdle == nil || !p.MayBeIdle(write))
}

// comesTooLate reports whether the hints put x before a write that it might otherwise have seen.
func (p Problem) comesTooLate(write, x int32) bool {
	return p.mustPrecede(write) && p.hintsOrder(x, write)
}

// namesOther reports whether the hints of x name another source.
func (h *hintedReads) namesOther(source, x int32) bool {
	named, isNamed := h.named[x]
	return isNamed && named != source
}

// addSteps adds the steps for the sources that have been chosen to t. It returns a proof if a read found the initial
// value, but must have seen a write. h may be nil.
func (h *hintedReads) addSteps(t *trace, g Guarantees) *spec.Proof {
	if h == nil {
		return nil
	}
	if g.ReadYourWrites {
		h.addOwnWrites(t)
	}
	for read := range int32(h.View.N) {
		source := t.r.saw[read]
		if !h.View.Read[read] || source < initially {
			continue
		}
		for _, write := range h.mustSee[read] {
			if source == initially {
				const words = "the last operation read the initial value, but by its hints it saw the first one's write"
				return &spec.Proof{Kind: spec.ProofPattern, Name: spec.ForgottenWrite, Words: words, Ops: []int32{write, read}}
			}
			if write != source {
				t.add(spec.Step{From: write, To: source, Why: spec.StepConflict, Read: read, After: -1})
			}
		}
		if h.mustPrecede(source) {
			t.before(source, read, spec.StepSaw)
		}
	}
	return nil
}

// addOwnWrites puts each read after the earlier writes of its process to its key. It saw those, whatever its source.
func (h *hintedReads) addOwnWrites(t *trace) {
	v := h.View
	for _, ops := range t.r.session {
		own := map[int32]*gathered{} // by key
		for _, x := range ops {
			writes := own[v.Key[x]]
			switch {
			case v.Read[x] && writes != nil:
				writes.before(x, -1, spec.StepSession)
			case !v.Read[x] && !v.Info[x] && h.mustPrecede(x):
				if writes == nil {
					writes = newGathered(t)
					own[v.Key[x]] = writes
				}
				writes.add(seen{write: x, by: -1}, false)
			}
		}
	}
}

// guessSources gives each demand that has several choices the oldest source that the hints and the guarantees leave to
// it. That source asks the least of the later operations. It reports false if none was left to some demand.
func (h *hintedReads) guessSources(r *reader, g Guarantees) (isPossible bool) {
	isPossible = true
	for _, x := range r.open {
		r.saw[x] = r.choices[x][0] // it stays for a pending operation
	}
	h.walkSessions(r, g, func(x int32, left []int32) []int32 {
		if len(left) == 0 { // the proof of the failure reads best with the latest source that is not too late
			isPossible = false
			left = slices.DeleteFunc(slices.Clone(r.choices[x]), func(w int32) bool { return h.comesTooLate(w, x) })
			left = append(r.choices[x][:1:1], left...)
			left = left[len(left)-1:]
		}
		r.saw[x] = h.likeliest(left, x)
		return r.saw[x : x+1]
	})
	return isPossible
}

// likeliest returns the oldest of some sources of x that is not pending, or else the last that was called in time.
func (h *hintedReads) likeliest(sources []int32, x int32) int32 {
	v := h.View
	isPending := func(w int32) bool { return w >= 0 && v.Info[w] }
	best := sources[0]
	for _, w := range sources[1:] {
		isLaterPending := isPending(w) && isPending(best) && v.Call[w] <= v.Ret[x]
		isOlderCompleted := !isPending(w) && (isPending(best) || h.isOlder(w, best))
		if isLaterPending || isOlderCompleted {
			best = w
		}
	}
	return best
}

// isOlder reports whether the source a certainly comes before the source b.
func (h *hintedReads) isOlder(a, b int32) bool {
	return a != b && b != initially && (a == initially || h.hintsOrder(a, b))
}

// narrowChoices sets r.plausible. It reports false if that leaves some completed operation without a source.
func (h *hintedReads) narrowChoices(r *reader, g Guarantees) (isPossible bool) {
	isPossible = true
	r.plausible = slices.Clone(r.choices)
	h.walkSessions(r, g, func(x int32, left []int32) []int32 {
		r.plausible[x] = left
		isPossible = isPossible && len(left) > 0
		return left
	})
	algo.Sort32StableFunc(r.open, func(a, b int32) int { return cmp.Compare(len(r.plausible[a]), len(r.plausible[b])) })
	return isPossible
}

// walkSessions goes through the completed demands of each session. It calls choose with the sources that are left to
// one, and takes the result for its possible sources from then on.
func (h *hintedReads) walkSessions(r *reader, g Guarantees, choose func(x int32, left []int32) []int32) {
	for _, ops := range r.session {
		// By key: the writes that a later demand must have seen, without some that are older than others.
		floors := map[int32][]int32{}
		raiseFloor := func(key, write int32) {
			kept := slices.DeleteFunc(floors[key], func(old int32) bool { return old == write || h.isOlder(old, write) })
			const mostFloors = 4 // to forget a floor only leaves more choices
			floors[key] = append(kept[max(0, len(kept)+1-mostFloors):], write)
		}
		for _, x := range ops {
			key := r.v.Key[x]
			if r.v.Info[x] {
				continue
			}
			if r.demand[x] >= 0 {
				r.budget.Check()
				turn.AfterScan(&r.budget, len(r.choices[x]))
				must := slices.Concat(floors[key], h.mustSee[x])
				left := choose(x, slices.DeleteFunc(slices.Clone(r.choices[x]), func(w int32) bool {
					isTooOld := slices.ContainsFunc(must, func(floor int32) bool { return h.isOlder(w, floor) })
					return isTooOld || h.comesTooLate(w, x) || h.namesOther(w, x)
				}))
				if oldest := h.oldestOf(left); g.MonotonicReads && oldest >= 0 {
					raiseFloor(key, oldest)
				}
			}
			if g.ReadYourWrites && r.write[x] >= 0 {
				raiseFloor(key, x)
			}
		}
	}
}

// oldestOf returns the source that certainly took effect, and comes before all the others. The result is negative if
// there is no such write.
func (h *hintedReads) oldestOf(sources []int32) int32 {
	if len(sources) == 1 {
		return sources[0]
	}
	oldest := undecided
	for _, w := range sources {
		if oldest == undecided || h.isOlder(w, oldest) {
			oldest = w
		}
	}
	isNotLater := func(w int32) bool { return w != oldest && !h.isOlder(oldest, w) }
	if oldest < 0 || h.View.Info[oldest] || slices.ContainsFunc(sources, isNotLater) {
		return undecided
	}
	return oldest
}

// MissedWrite says that a read did not see a write that the hints put before it.
type MissedWrite struct{ Write, Read int32 }

// ConfirmHintedReads tests the evidence of a pass against the hints of the reads. It returns an error if the evidence
// breaks what the oracles state. If a read only misses a write of which they do not say that it was seen, it returns
// such a pair.
func (p Problem) ConfirmHintedReads(saw []spec.SawEdge, arbitration []int32) (missed *MissedWrite, _ error) {
	place := order.Places(arbitration, p.View.N)
	stated := newHintedReads(p, (*order.Source).IsSeenBy)
	for _, e := range saw {
		if p.comesTooLate(e.Write, e.Op) {
			return nil, fmt.Errorf("operation %d saw operation %d, which the hints put after it", e.Op, e.Write)
		}
		for _, write := range stated.mustSee[e.Op] {
			if e.Write == initially || place[e.Write] < place[write] || stated.namesOther(e.Write, e.Op) {
				return nil, fmt.Errorf("operation %d missed operation %d, which the hints put before it", e.Op, write)
			}
		}
	}
	return p.findMissedWrite(saw, arbitration), nil
}

// findMissedWrite tries to put each read before the write that replaced its source. If the hints forbid that, directly
// or through other operations, it returns such a pair.
func (p Problem) findMissedWrite(saw []spec.SawEdge, arbitration []int32) *MissedWrite {
	v := p.View
	happened := algo.Map(v.Info, func(isPending bool) bool { return !isPending })
	for _, write := range arbitration {
		happened[write] = true
	}
	t := traceOfHints(&reader{budget: p.Budget, v: v}, p.Hints, happened)
	const none = -1
	next := slices.Repeat([]int32{none}, v.N) // by write: the next one of its key
	first := slices.Repeat([]int32{none}, len(v.KeyName))
	for _, write := range slices.Backward(arbitration) {
		next[write] = first[v.Key[write]]
		first[v.Key[write]] = write
		if next[write] != none {
			t.before(write, next[write], spec.StepConflict)
		}
	}
	for _, e := range saw {
		replacement := first[v.Key[e.Op]]
		if e.Write != initially {
			replacement = next[e.Write]
		}
		if v.Read[e.Op] && p.mustPrecede(e.Write) {
			t.before(e.Write, e.Op, spec.StepSaw)
		}
		if v.Read[e.Op] && replacement != none {
			t.before(e.Op, replacement, spec.StepOverwrites)
		}
	}
	for _, i := range t.circle() {
		if step := t.steps[i]; step.Why == spec.StepOverwrites {
			return &MissedWrite{Write: step.To, Read: step.From}
		}
	}
	return nil
}
