package txn

// Decide starts from hard order and the edges that values dictate, sorts the
// transactions by return as far as these allow, and replays that order. The first
// read that is wrong yields a clause which every legal order satisfies and this one
// does not (repair.go). Making one of its literals true changes the order, and the
// replay resumes at the first change. It ends with a legal order, or with a conflict
// that rests on no decision (learn.go).
//
// Only transactions that get in each other's way on a cell ever share a variable, so
// those on unrelated cells do not multiply the work.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// patience is the number of conflicts without a longer legal prefix after which
// Decide gives up.
const patience = 200_000

// visitsPerState converts work to states of about the cost of a search's.
const visitsPerState = 32

type serializer struct {
	learner
	h    *History
	v    *history.View
	hard Order

	written [][]*Access // by cell: the writes replayed
	undo    []replayed

	choices map[*Access][]choice
	lemmas  map[lemma]*clause
}

// replayed is a write to a cell at a place in the order.
type replayed struct{ place, cell int32 }

// Decide looks for a legal serial order that obeys r.Hard: clocks and explicit
// edges, without a cycle, in which no pending transaction precedes another. It
// stops once spent reports true. The Proof of a violation lists the transactions
// that it rests on, but not all that wrote what these read.
func Decide(uses *spec.CellUses, r *order.Rules, spent func(states, bytes int64) bool) spec.Part {
	h := New(uses)
	if h == nil {
		return spec.Part{Kind: spec.Unknown, Reason: "a cell is used both as a register and as a list"}
	}
	s := &serializer{h: h, v: r.View, written: make([][]*Access, len(h.Cells)), choices: map[*Access][]choice{}, lemmas: map[lemma]*clause{}}
	if f := h.Flaw; f != nil {
		return s.violation(&clause{txns: []int32{f.Txn, f.Other}})
	}
	s.into, s.pairs = make([][]arc, s.v.N), map[[2]int32]literal{}
	if !s.obey(r) {
		return spec.Part{Kind: spec.Unknown, Reason: "unsupported form of hard order"}
	}
	s.linkValues()
	byReturn := slices.Clone(s.v.Positions())
	order.SortBy(byReturn, s.v.Ret)
	if cycle := s.arrange(byReturn); cycle != nil {
		return s.violation(forbid(cycle))
	}
	return s.solve(spent)
}

// obey takes in hard order, and reports whether it could.
func (s *serializer) obey(r *order.Rules) bool {
	hard := r.Hard
	s.hard = Order{Call: s.v.Call, Precedes: func(a, b int32) bool {
		return a != b && slices.ContainsFunc(hard, func(src order.Source) bool { return src.Precedes(a, b) })
	}}
	if in, out, ok := order.Intervals(r); ok {
		s.hard.Precedes = func(a, b int32) bool { return out[a] < in[b] }
		return s.linkHard(&order.Clock{In: in, Out: out})
	}
	return !slices.ContainsFunc(hard, func(src order.Source) bool { return !s.linkHard(src.Relation) })
}

// linkValues puts each read after its source and before the next version, and the
// versions in order, as far as values show them.
func (s *serializer) linkValues() {
	for i := range s.h.Cells {
		c := &s.h.Cells[i]
		for _, r := range c.Reads {
			if w, ok := s.h.Source(r); ok && w != Initial {
				s.link(w, r.Txn, byValue)
			}
			if r.Version != Unplaced && r.Version < len(c.Versions) && c.Versions[r.Version].Txn != r.Txn {
				s.link(r.Txn, c.Versions[r.Version].Txn, byValue)
			}
		}
		for _, w := range c.Writes {
			earlier := c.Versions
			if w.Version != Unplaced {
				earlier = earlier[:w.Version-1]
			}
			if len(earlier) > 0 {
				s.link(earlier[len(earlier)-1].Txn, w.Txn, byValue)
			}
		}
	}
}

func (s *serializer) solve(spent func(states, bytes int64) bool) spec.Part {
	farthest, conflicts := int32(0), 0
	for conflicts < patience && !spent(s.states(), s.bytes) {
		conflict := s.propagate()
		if conflict == nil {
			wrong := s.replay()
			if wrong == nil {
				return spec.Part{Kind: spec.Consistent, Witness: s.witness(), States: s.states()}
			}
			if s.moved > farthest {
				farthest, conflicts = s.moved, 0
			}
			conflict = s.repair(wrong)
		}
		if s.work++; conflict != nil {
			if conflicts++; !s.learn(conflict) {
				return s.violation(conflict)
			}
		}
	}
	return spec.Part{Kind: spec.Unknown, Reason: "too many orders of writes remain open", States: s.states()}
}

func (s *serializer) states() int64 { return 1 + s.work/visitsPerState }

func (s *serializer) violation(conflict *clause) spec.Part {
	return spec.Part{Kind: spec.Violation, States: s.states(), Proof: &spec.Proof{Kind: spec.ProofExhausted, Ops: s.blame(conflict)}}
}

// replay performs the order from its first change on, and returns the first wrong
// read, or nil.
func (s *serializer) replay() *Access {
	for n := len(s.undo) - 1; n >= 0 && s.undo[n].place >= s.moved; n-- {
		cell := s.undo[n].cell
		s.written[cell], s.undo = s.written[cell][:len(s.written[cell])-1], s.undo[:n]
	}
	for ; int(s.moved) < len(s.line); s.moved++ {
		x := s.line[s.moved]
		if int(x) >= s.v.N {
			continue
		}
		s.work++
		for _, r := range s.h.Reads[x] {
			if !s.legal(r) {
				return r
			}
		}
		for _, w := range s.h.Writes[x] {
			s.written[w.Cell], s.undo = append(s.written[w.Cell], w), append(s.undo, replayed{s.moved, w.Cell})
		}
	}
	return nil
}

func (s *serializer) legal(r *Access) bool {
	switch c, written := &s.h.Cells[r.Cell], s.written[r.Cell]; {
	case r.Version != Unplaced: // the graph keeps the versions in order
		return r.Version == len(written)
	case c.IsList:
		fit, rest := match(written, r.List)
		return fit == len(written) && len(rest) == 0
	case len(written) == 0:
		return r.Value == c.Initial
	default:
		return r.Value == written[len(written)-1].Value
	}
}

// match returns how many of the writes the list starts with, and the rest of it.
func match(writes []*Access, list []history.Value) (fit int, rest []history.Value) {
	for ; fit < len(writes) && hasPrefix(list, writes[fit].List); fit++ {
		list = list[len(writes[fit].List):]
	}
	return fit, list
}

// witness is the order up to the last completed transaction.
func (s *serializer) witness() []int32 {
	line := slices.DeleteFunc(s.line, func(x int32) bool { return int(x) >= s.v.N })
	for len(line) > 0 && s.v.Info[line[len(line)-1]] {
		line = line[:len(line)-1]
	}
	return line
}
