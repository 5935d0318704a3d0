package page

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// chooseShown returns the part that the terminal leads with, and then the worst others.
func (b builder) chooseShown() []*spec.Part {
	parts := slices.DeleteFunc(slices.Clone(b.parts), func(p *spec.Part) bool {
		return p.Skipped || p.Kind == spec.Vacuous && b.in.Verdict.Kind != spec.Vacuous
	})
	if i := slices.Index(parts, b.in.FirstViolation()); i > 0 { // open where the terminal does
		parts = slices.Concat(parts[i:i+1], parts[:i], parts[i+1:])
	}
	if len(parts) == 0 {
		return []*spec.Part{{Kind: b.in.Verdict.Kind}}
	}
	return head(parts, b.limits.scenes)
}

// data makes a scene for each part that is shown, and gathers the operations that they need.
func (b builder) data() *data {
	parts := b.shown
	d := &data{Timed: b.clock.Timed, Split: b.in.Verdict.Split, Total: len(b.byCall), Ops: []op{}}
	pool, share := make(pool, d.Total), b.limits.Ops/len(parts)
	steps := share / 3
	if d.Total <= b.limits.Ops {
		steps = d.Total
	}
	for _, p := range parts {
		ops := b.opsOf(p)
		s := b.scene(p, ops, steps)
		b.gather(pool, &s, ops, share)
		d.Scenes = append(d.Scenes, s)
	}
	d.Run, d.Faults = b.overview(), b.drawnFaults(d.Scenes)
	b.sample(pool)
	pool.add(b.limits.Label, b.namedOps()...)
	for _, x := range pool.among(b.byCall) {
		pool.add(b.limits.Label, b.writerOf(x))
	}
	ops := pool.among(b.byCall)
	at, next := drawnIndex(slices.Repeat([]int32{-1}, d.Total)), int32(0)
	d.Ops = slices.Grow(d.Ops, len(ops))
	for i, x := range ops {
		o := b.op(x, int(pool[x]))
		o.Skipped, next = b.place[x]-next, b.place[x]+1
		d.Ops, at[x] = append(d.Ops, o), int32(i)
	}
	b.showExplainedAges(parts, d.Ops, at)
	b.markOrder(d.Ops, at, rank(len(ops), func(i int) *span { return &d.Ops[i].Order }))
	optional(func() { d.Edges = b.edges(ops, at) })
	for i := range d.Scenes {
		for _, x := range d.Scenes[i].references() {
			*x = at.of(*x)
		}
	}
	return d
}

// showExplainedAges gives each stale read that is explained the age that its title states. The explanation may know
// more than the measurement of all reads, or may count by another order than real time.
func (b builder) showExplainedAges(parts []*spec.Part, ops []op, at drawnIndex) {
	for _, p := range parts {
		a := b.in.Anomaly(p)
		// A bound may be in entries of a log, which are not the versions of one key.
		if a == nil || a.Stale == nil || a.Bound != nil && a.Bound.Whole {
			continue
		}
		if x, found := b.find(a.Showing().At); found && at[x] >= 0 {
			ops[at[x]].Behind = int32(a.Stale.Versions)
			ops[at[x]].Late = a.Stale.Late
		}
	}
}

// drawnIndex has, by operation of the run, its position in data.Ops, or -1 if it is not in the page.
type drawnIndex []int32

// of returns the position of x, which may be -1 for no operation.
func (index drawnIndex) of(x int32) int32 {
	if x < 0 {
		return -1
	}
	return index[x]
}

// references are the operations that a scene names: by their numbers in the run,
// until data replaces those by positions in data.Ops.
func (s *scene) references() []*int32 {
	list := []*int32{&s.Focus}
	for i := range s.Core {
		list = append(list, &s.Core[i].At)
	}
	for i := 0; s.Order != nil && i < len(s.Order.Steps); i++ {
		list = append(list, &s.Order.Steps[i].At)
	}
	return list
}

// scene describes a part, whose operations are ops.
func (b builder) scene(p *spec.Part, ops []int32, steps int) scene {
	short := b.limits.Short
	s := scene{Key: short(p.Key), Timed: b.clock.Timed, Focus: stuckAt(p)}
	if s.Focus < 0 && len(ops) > 0 {
		s.Focus = ops[0]
	}
	optional(func() { s.Order = b.stepping(p, ops, steps) })
	a := b.in.Anomaly(p)
	if a == nil {
		if s.Order != nil {
			s.Focus = s.Order.Steps[0].At
		}
		return s
	}
	found := false // a culprit
	citations := anomaly.Places(a.Ops)
	for i, o := range a.Ops {
		c := b.coreOp(o)
		c.Citation = short(citations[i])
		if c.At >= 0 && (c.Culprit || !found) {
			s.Focus, found = c.At, c.Culprit
		}
		s.Core, s.Timed = append(s.Core, c), s.Timed && o.Timed
	}
	rank(len(s.Core), func(i int) *span { return &s.Core[i].Order })
	for _, l := range head(a.Links, b.limits.Rows) {
		s.Links = append(s.Links, edge{l.From, l.To, l.Source, b.limits.Long(l.Why), short(l.Short), l.Closes,
			l.Dependency, short(l.Key), l.FromStep, l.ToStep, l.Supports})
	}
	if bound := a.Bound; bound != nil && bound.After >= 0 && s.Timed {
		from := s.Core[bound.After].Time.to
		s.Bound = &fault{bound.Label, span{from, from + bound.Wait}}
		if bound.Wait > 0 {
			s.Bound.Text = "bound " + bound.Label
		}
	}
	s.Overlap = a.Overlap
	s.Faults = b.faultsOf(head(a.Faults, b.limits.Rows))
	return s
}

func (b builder) coreOp(o anomaly.Op) coreOp {
	short := b.limits.Short
	times := span{o.Invoke, history.Never}
	if o.Return != nil {
		times.to = *o.Return
	}
	c := coreOp{At: -1, Culprit: o.Culprit, op: op{ID: o.ID, File: short(o.File), Line: o.Line, Process: short(o.Process), Node: short(o.Node),
		Key: short(o.Key), Text: short(o.Brief(b.limits.Label)), Outcome: o.Outcome,
		Time: times.since(b.clock.Origin), Order: span{o.From, o.To}}}
	b.markTimeout(&c.op, o.At)
	for _, h := range head(o.Hints, b.limits.hints) {
		c.Hints = append(c.Hints, short(h.Name+" "+h.Value))
	}
	c.Label, c.Steps = o.Label, algo.Map(head(o.Steps, b.limits.Rows), short)
	if x, ok := b.find(o.At); ok {
		c.At = x
	}
	return c
}

// stuckAt is an operation at which a part fails by the checker's own account, which
// costs nothing to ask for; -1 if it names none.
func stuckAt(p *spec.Part) int32 {
	switch {
	case p.Explain != nil && p.Explain.Op >= 0:
		return p.Explain.Op
	case p.Proof != nil && len(p.Proof.Ops) > 0:
		return slices.Max(p.Proof.Ops)
	case p.Proof != nil && len(p.Proof.Cycle) > 0:
		return p.Proof.Cycle[0].To
	}
	return -1
}

// pool has, by operation of the run, the size of its text in the page, or 0 if it does not go into the page.
type pool []int32

// among returns those of ops that go into the page.
func (p pool) among(ops []int32) []int32 {
	return algo.Filter(ops, func(x int32) bool { return p[x] > 0 })
}

func (p pool) add(size int, ops ...int32) {
	for _, x := range ops {
		if x >= 0 {
			p[x] = max(p[x], int32(size))
		}
	}
}

// gather adds what a scene names, and about share operations around that. own are
// the operations of its part.
func (b builder) gather(p pool, s *scene, own []int32, share int) {
	size := b.limits.Label
	for _, x := range s.references() {
		p.add(size, *x)
	}
	for _, c := range s.Core {
		if c.At >= 0 {
			p.add(b.limits.value, c.At)
			p.add(size, around(b.byCall, int(b.place[c.At]), share/2/len(s.Core))...)
		}
	}
	if len(b.byCall) <= b.limits.Ops || s.Focus < 0 {
		p.add(size, head(b.byCall, b.limits.Ops)...)
		return
	}
	place := int(b.place[s.Focus])
	p.add(size, around(b.byCall, place, share)...)
	p.add(size, around(own, sort.Search(len(own), func(i int) bool { return own[i] >= s.Focus }), share/8)...)
	// Slow operations were called long before, and still run.
	called := b.events(s.Focus).from
	for i, room := place-share/2, share/8; i >= 0 && room > 0; i-- {
		if x := b.byCall[i]; b.events(x).end() >= called {
			p.add(size, x)
			room--
		}
	}
}

// sample adds stretches from all over the run, each around a violation or else a stale read, if there is one. It also
// adds single violations, evenly spread.
func (b builder) sample(p pool) {
	const stretch = 75
	n := b.limits.Ops / stretch
	for k := range n {
		part := b.byCall[k*len(b.byCall)/n : (k+1)*len(b.byCall)/n]
		middle := slices.IndexFunc(part, func(x int32) bool { return b.cases[x] != noCase })
		if middle < 0 {
			middle = slices.IndexFunc(part, func(x int32) bool { return b.age(x).Versions > 0 })
		}
		p.add(b.limits.Label, around(part, middle, stretch)...)
	}
	cases := b.casesByCall()
	n = min(len(cases), b.limits.Ops/6)
	for k := range n {
		p.add(b.limits.Label, cases[k*len(cases)/n])
	}
}

// namedOps lists the operations that the text names outside the cores. The script links to them.
func (b builder) namedOps() (named []int32) {
	add := func(op anomaly.Op) {
		if x, found := b.find(op.At); found {
			named = append(named, x)
		}
	}
	if extent := b.in.Extent(); extent != nil {
		add(extent.First)
	}
	for _, p := range b.shown {
		if a := b.in.Anomaly(p); a != nil && a.Facts != nil {
			for _, step := range slices.Concat(a.Facts.Steps, a.Facts.Refused) {
				add(step.Op)
			}
		}
	}
	if b.byFault != nil {
		named = append(named, b.byFault.named...)
	}
	return named
}

// around returns the n elements nearest to list[i].
func around(list []int32, i, n int) []int32 {
	return head(list[max(0, min(i-n/2, len(list)-n)):], n)
}

// drawnFaults are all faults, or those nearest to the first scene.
func (b builder) drawnFaults(scenes []scene) []fault {
	list := slices.Clone(b.faults)
	if x := scenes[0].Focus; x >= 0 && len(list) > b.limits.faults {
		t := b.times(x).from
		distance := func(f anomaly.Fault) int64 { return max(f.From-t, t-min(f.To, t)) }
		algo.SortStableFunc(list, func(f, g anomaly.Fault) int { return cmp.Compare(distance(f), distance(g)) })
	}
	return b.faultsOf(head(list, b.limits.faults))
}

func (b builder) faultsOf(all []anomaly.Fault) (list []fault) {
	for _, f := range all {
		list = append(list, fault{b.limits.Short(f.Text), span{f.From, f.To}.since(b.clock.Origin)})
	}
	return list
}
