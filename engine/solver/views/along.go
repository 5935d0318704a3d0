package views

// This file decides a causal level if hints say which version each read saw. A legal order that obeys the hints then
// gives each read its source: the last write of its key before it.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
)

// CausalAlong decides a causal level with the sources that a legal order gives the reads. The order must obey p.Hints,
// and at Convergence its writes must obey causality. leavesNoRoom reports whether a pending write certainly did not
// take effect between a completed write and a read.
//
// Another order may give some reads other sources, so a violation must rest only on those that the hints leave no doubt
// about. Otherwise the verdict is unknown.
func CausalAlong(
	p Problem, s Strength, line []int32, leavesNoRoom func(write, pending, read int32) bool,
) (spec.Part, error) {
	r, err := readTokens(p)
	if err == nil {
		err = r.suits(s)
	}
	if err != nil {
		return spec.Part{}, err
	}
	line = r.assign(line)
	certain := r.certainSources(p, line, leavesNoRoom)
	r.choices = make([][]int32, r.v.N)
	for x, source := range certain {
		if source != undecided {
			r.choices[x] = certain[x : x+1]
		} else if r.saw[x] != undecided {
			r.open = append(r.open, int32(x))
		}
	}
	c := &causal{Problem: p, reader: r, strength: s, asked: make([]bool, len(r.session))}
	part := spec.Part{Ops: r.v.N, Engine: "views", States: 1}
	writes := r.writesOf(line)
	place := order.Places(line, r.v.N)
	bad, err := c.fitsAlong(writes, true, func(a, b int32) bool { return place[a] < place[b] })
	switch {
	case err != nil || c.inner.Kind == spec.Unknown:
		return spec.Part{Kind: spec.Unknown, Budget: c.inner.Budget}, err
	case bad == nil:
		part.Saw = r.sawEdges()
		part.Views = c.inner.Views
		if s == Convergence {
			part.Arbitration = writes
		}
		return part, nil
	case s != Convergence && (r.open == nil || r.certain(bad)):
		part.Process = c.inner.Process
	default:
		r.saw = certain
		bad, err = c.fitsAlong(writes, false, p.hintsOrder)
	}
	part.Kind = spec.Violation
	if part.Proof = bad; bad == nil {
		part.Kind = spec.Unknown
		part.Reason = "the positions leave open which writes some reads saw, and the likeliest ones break the level; " +
			"write unique values, or check the level session"
	}
	return part, err
}

func (p Problem) hintsOrder(a, b int32) bool {
	return slices.ContainsFunc(p.Hints, func(s order.Source) bool { return s.Precedes(a, b) })
}

// fitsAlong is fits for a given order of the writes. At Convergence, a read must not have a write in its causal past
// that is later than its source, as far as precedes tells.
func (c *causal) fitsAlong(writes []int32, complete bool, precedes func(a, b int32) bool) (bad *spec.Proof, _ error) {
	if c.strength != Convergence {
		return c.fits(complete)
	}
	r := c.reader
	t := newTrace(r)
	t.causality()
	pairs := t.pairs()
	for i := 1; i < len(writes); i++ { // rivals leaves out only writes that this order has before the source
		pairs = append(pairs, [2]int32{writes[i-1], writes[i]})
	}
	line, _ := sorted(r.v.N, pairs, r.v.Call)
	past := r.pasts(line)
	bad = r.overwritten(past)
	for i := 0; bad == nil && i < len(line); i++ {
		read := line[i]
		source := r.saw[read]
		if source < 0 {
			continue
		}
		past.rivals(read, func(w int32) {
			if bad == nil && precedes(source, w) {
				t.before(source, w, spec.StepHint)
				t.add(spec.Step{From: w, To: source, Why: spec.StepConflict, Read: read, After: -1})
				bad = t.round(spec.CyclicCF, "a read and the hints force opposite orders of two writes", t.circle())
			}
		})
	}
	if bad == nil && !complete { // the values may order writes that the hints do not
		bad, _ = r.diverging(past)
	}
	return bad, nil
}

// certainSources returns r.saw, with undecided wherever another order that obeys the hints may give another source.
func (r *reader) certainSources(p Problem, line []int32, leavesNoRoom func(write, pending, read int32) bool) []int32 {
	v := r.v
	// The hints sort the chain of a key strictly. All other writes are loose.
	next := slices.Repeat([]int32{-1}, v.N) // by write of a chain
	first := slices.Repeat([]int32{-1}, len(r.initial))
	last := slices.Clone(first)
	isInChain := make([]bool, v.N)
	for _, x := range line {
		key := v.Key[x]
		hasPosition := func(s order.Source) bool { return s.HasPosition(x) }
		switch {
		case r.write[x] < 0 || v.Info[x] || !slices.ContainsFunc(p.Hints, hasPosition):
			continue
		case last[key] < 0:
			first[key] = x
		case p.hintsOrder(last[key], x):
			next[last[key]] = x
		default:
			continue
		}
		last[key] = x
		isInChain[x] = true
	}
	writers := r.countByCell(slices.Concat(r.initial, r.write)) // with the initial value as one
	loose := make([][]int32, r.cellCount)
	for x, cell := range r.write {
		if cell >= 0 && !isInChain[x] {
			loose[cell] = append(loose[cell], int32(x))
		}
	}
	certain := slices.Repeat([]int32{undecided}, v.N)
	for x := range int32(v.N) {
		r.budget.Check()
		source := r.saw[x]
		if source < initially || v.Info[x] {
			continue
		}
		following := first[v.Key[x]]
		if source >= 0 {
			following = next[source]
		}
		turn.AfterScan(&r.budget, len(loose[r.demand[x]]))
		mayBeSource := func(w int32) bool {
			isElsewhere := source >= 0 && (v.Info[w] && leavesNoRoom(source, w, x) || p.hintsOrder(w, source))
			return !isElsewhere && !p.hintsOrder(x, w)
		}
		isBetween := (source < 0 || isInChain[source] && p.hintsOrder(source, x)) &&
			(following < 0 || following == x || p.hintsOrder(x, following))
		if writers[r.demand[x]] == 1 || isBetween && !slices.ContainsFunc(loose[r.demand[x]], mayBeSource) {
			certain[x] = source
		}
	}
	return certain
}
