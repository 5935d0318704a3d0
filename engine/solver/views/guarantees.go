package views

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Guarantees is a set of session guarantees (Terry et al., 1994).
type Guarantees struct {
	ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads bool
}

// BindsLaterReads reports whether a process that has made a read, or else a write, must not read an older version of
// that key afterwards.
func (g Guarantees) BindsLaterReads(isRead bool) bool {
	return isRead && g.MonotonicReads || !isRead && g.ReadYourWrites
}

// SessionLevel decides whether the writes have one order, the last writer wins,
// in which each read saw the last of what it must have seen: what it saw
// itself, and by the guarantees more of what its process did before. It is a
// convergent store without a single order of reads and writes:
//
//	read-your-writes     a read must have seen the earlier writes of its process
//	monotonic-reads      and what the earlier reads of its process must have seen
//	monotonic-writes     the writes of a process are ordered as it issued them
//	writes-follow-reads  what a process saw is ordered before what it writes later
//
// The order also obeys p.Hints, directly and through other operations that took effect, and
// so do the sources of the reads (hinted_reads.go).
// A pending write that nobody saw is left out, and its hints constrain nothing.
func SessionLevel(p Problem, g Guarantees) (spec.Part, error) {
	r, part, err := begin(p)
	if r == nil || err != nil {
		return part, err
	}
	r.ordersOnlyWrites = true
	hints, err := newHintTraces(r, p.Hints)
	if err != nil {
		return part, err
	}
	var writes []int32
	fitsWith := func(reads *hintedReads) (bad *spec.Proof) {
		if bad = r.ghost(); bad == nil {
			bad, writes = r.unordered(g, hints, reads)
		}
		return bad
	}
	var stated *hintedReads
	if len(p.Hints) > 0 {
		// The hints of most stores say what each read saw, even if the oracle does not state that.
		stated = newHintedReads(p, (*order.Source).IsSeenBy)
		var bad *spec.Proof
		for _, reads := range []*hintedReads{newHintedReads(p, everyRead), stated} {
			isPossible := reads.guessSources(r, g)
			if bad = fitsWith(reads); bad == nil && isPossible {
				part.Kind, part.States, part.Saw, part.Arbitration = spec.Consistent, 1, r.sawEdges(), writes
				return part, nil
			}
		}
		for _, x := range r.open {
			r.saw[x] = undecided
		}
		if !stated.narrowChoices(r, g) {
			part.Kind, part.States, part.Proof = spec.Violation, 1, r.bestProof(fitsWith(stated), bad)
			return part, nil
		}
	}
	fits := func(bool) (*spec.Proof, error) { return fitsWith(stated), nil }
	found, proof, states, budget, err := r.try(fits)
	part.States = states
	switch {
	case err != nil:
		return part, err
	case budget != "":
		part.Kind, part.Budget = spec.Unknown, budget
	case found:
		part.Kind, part.Saw, part.Arbitration = spec.Consistent, r.sawEdges(), writes
	default:
		part.Kind, part.Proof = spec.Violation, r.bestProof(proof)
	}
	return part, nil
}

// bestProof returns the first of the proofs that holds whatever the reads saw, or else the last, as one of many. Any
// may be nil.
func (r *reader) bestProof(proofs ...*spec.Proof) *spec.Proof {
	for _, proof := range proofs {
		if proof != nil && r.certain(proof) {
			return proof
		}
	}
	return tried(proofs[len(proofs)-1])
}

// unordered adds to the hints the edges that the order of the writes must have and
// returns a proof when they form a circle, and an order when they do not.
func (r *reader) unordered(g Guarantees, hints *hintTraces, reads *hintedReads) (bad *spec.Proof, writes []int32) {
	happened := r.happened()
	t := hints.among(happened)
	for _, ops := range r.session {
		s := &sessionWalk{r: r, g: g, t: t, must: map[int32]*gathered{}, seen: newGathered(t), own: map[int32][]int32{}, lastWrite: -1}
		for _, x := range ops {
			if !happened[x] {
				continue
			}
			if bad := s.step(x); bad != nil {
				return bad, nil
			}
		}
	}
	if bad := reads.addSteps(t, g); bad != nil {
		return bad, nil
	}
	line, _ := sorted(t.nodes, t.pairs(), r.v.Call) // so that no writes are swapped without need
	if line == nil {
		plain, circle := t.solid(t.circle())
		return plain.round(spec.CyclicWrites, "the writes have no order that all reads agree with", circle), nil
	}
	return nil, slices.DeleteFunc(r.writesOf(line), func(x int32) bool { return !happened[x] })
}

// happened marks the operations that took effect under the assignment so far: those
// that completed, saw something, or were seen.
func (r *reader) happened() []bool {
	happened := make([]bool, r.v.N)
	for x, w := range r.saw {
		happened[x] = happened[x] || !r.v.Info[x] || w >= initially
		if w >= 0 {
			happened[w] = true
		}
	}
	return happened
}

// sessionWalk goes through one session.
type sessionWalk struct {
	r         *reader
	g         Guarantees
	t         *trace
	must      map[int32]*gathered // by key: writes that a later read must have seen
	seen      *gathered           // what the process saw so far
	own       map[int32][]int32   // by key: its writes since its last read without a result
	lastWrite int32
}

// step adds the edges that x brings.
func (s *sessionWalk) step(x int32) *spec.Proof {
	r := s.r
	w := r.saw[x]
	must := s.must[r.v.Key[x]]
	if must == nil {
		must = newGathered(s.t)
		s.must[r.v.Key[x]] = must
	}
	if bad := s.mustHaveSeen(must, x, w); bad != nil {
		return bad
	}
	if r.write[x] >= 0 {
		s.wrote(x, w)
	}
	if r.v.Info[x] { // it binds no later operation of the session
		return nil
	}
	if w >= 0 && s.g.MonotonicReads {
		must.add(seen{w, x}, true)
	}
	if r.write[x] >= 0 {
		s.lastWrite = x
		if s.g.ReadYourWrites {
			must.add(seen{x, -1}, false)
		}
	}
	if w >= 0 && s.g.WritesFollowReads {
		s.seen.add(seen{w, x}, false)
	}
	if s.g.ReadYourWrites && s.g.WritesFollowReads {
		s.unrecorded(x)
	}
	return nil
}

// unrecorded handles reads whose result was not recorded. Such a read saw the earlier
// writes of its process to its key, or a later write, so what follows it follows them.
func (s *sessionWalk) unrecorded(x int32) {
	switch key := s.r.v.Key[x]; {
	case s.r.write[x] >= 0:
		s.own[key] = append(s.own[key], x)
	case s.r.v.Read[x] && s.r.demand[x] < 0:
		for _, w := range s.own[key] {
			s.seen.add(seen{w, x}, false)
		}
		delete(s.own, key)
	}
}

// wrote adds what comes before the update x, which saw w.
func (s *sessionWalk) wrote(x, w int32) {
	if w >= 0 {
		s.t.before(w, x, spec.StepSaw) // it replaced what it saw
	}
	if s.g.MonotonicWrites && s.lastWrite >= 0 {
		s.t.before(s.lastWrite, x, spec.StepSession)
	}
	if s.g.WritesFollowReads {
		s.seen.before(x, -1, spec.StepFollows)
	}
}

// mustHaveSeen adds what the guarantees say about x, which saw w.
func (s *sessionWalk) mustHaveSeen(must *gathered, x, w int32) *spec.Proof {
	if w == undecided || len(must.list) == 0 {
		return nil
	}
	if w != initially {
		must.before(w, x, spec.StepConflict)
		return nil
	}
	m := must.list[0]
	p := &spec.Proof{Kind: spec.ProofPattern, Name: spec.ForgottenWrite, Words: "the last operation read the initial value, but should have seen the first one's write", Ops: []int32{m.write, x}}
	if m.by >= 0 {
		p.Words += ", which the middle one saw"
		p.Ops = []int32{m.write, m.by, x}
	}
	return p
}
