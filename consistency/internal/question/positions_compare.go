package question

// This file compares exact positions. That shows most violations of the clause in positions.go without any order, and
// tells which operations must have seen the same state.

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// comparison collects what the positions of a history show.
type comparison struct {
	rules *order.Rules
	view  *history.View
	// parent is a union-find forest of the operations that saw the same state. A root has no entry, and is a read.
	parent map[int32]int32
	// hasSpans is by key; see positions_spans.go.
	hasSpans []bool
	// mayExcuse says that a validity may accept any result, so that only a machine can compare two results.
	mayExcuse bool
	// These become fields of the placement.
	ahead     map[int32]int32
	excusedAt string
}

func newComparison(r *order.Rules) *comparison {
	return &comparison{
		rules: r, view: r.View, parent: map[int32]int32{}, ahead: map[int32]int32{},
		hasSpans: make([]bool, len(r.View.KeyName)),
	}
}

func (c *comparison) root(op int32) int32 {
	root := op
	for parent, ok := c.parent[root]; ok; parent, ok = c.parent[root] {
		root = parent
	}
	for op != root {
		parent := c.parent[op]
		c.parent[op] = root
		op = parent
	}
	return root
}

// join records that op saw the same state as the read.
func (c *comparison) join(op, read int32) {
	if follower, leader := c.root(op), c.root(read); follower != leader {
		c.parent[follower] = leader
	}
}

// placement returns the result of the comparisons.
func (c *comparison) placement(sources []*order.Source, rules []sessionRule) *placement {
	v := c.view
	p := &placement{leaderOf: map[int32]int32{}, excusedAt: c.excusedAt}
	p.Setbacks = levels.NewSetbacks(c.ahead, c.findStretches(sources, rules))
	p.mustSee = func(earlierIndex, readIndex int32) bool {
		earlier, _ := slices.BinarySearch(v.Ops, earlierIndex)
		read, _ := slices.BinarySearch(v.Ops, readIndex)
		binds := func(g sessionRule) bool { return g.BindsLaterReads(v.Read[earlier]) && g.isPromised(int32(read)) }
		return slices.ContainsFunc(rules, binds)
	}
	for op := int32(0); len(p.Ahead)+len(p.Stretches) > 0 && int(op) < v.N; op++ {
		if v.Read[op] && !hasPosition(sources, op) {
			p.Unplaced[v.Ops[op]] = true
		}
	}
	p.isChange = map[int32]bool{}
	for op := int32(0); len(sources) > 1 && int(op) < v.N; op++ {
		doubts := func(s *order.Source) bool { return !s.OccupiesPosition(op) }
		if !v.Info[op] && occupiesPosition(sources, op) && slices.ContainsFunc(sources, doubts) {
			p.isChange[v.Ops[op]] = true
		}
	}
	p.isInSpan = map[int32]bool{}
	for op := range c.parent {
		if leader := c.root(op); c.hasSpans[v.Key[op]] || !c.areAlike(op, leader) {
			p.leaderOf[v.Ops[op]] = v.Ops[leader]
			p.isInSpan[v.Ops[op]] = c.hasSpans[v.Key[op]] && !p.Unplaced[v.Ops[op]]
		}
	}
	return p
}

// areAlike reports whether two operations were recorded with the same call and result, so that either fits wherever the
// other does.
func (c *comparison) areAlike(a, b int32) bool {
	v := c.view
	if c.mayExcuse || v.In == nil || v.Out == nil || v.F[a] != v.F[b] || v.Siblings(a, b) ||
		v.In.At(int(a)) != v.In.At(int(b)) || v.Out.At(int(a)) != v.Out.At(int(b)) {
		return false
	}
	return v.Effect(a).OnKey == nil // otherwise they may be on different keys of one object
}

// foundOtherValues reports whether two operations are known to have found different values.
func (c *comparison) foundOtherValues(a, b int32) bool {
	first := c.view.Effect(a).Finds
	second := c.view.Effect(b).Finds
	return !c.mayExcuse && first != second && first != history.Absent && second != history.Absent
}

// differ reports whether two reads asked the same, and got different results.
func (c *comparison) differ(a, b int32) bool {
	v := c.view
	if v.In == nil || v.Out == nil || v.Effect(a).OnKey != nil {
		return c.foundOtherValues(a, b)
	}
	return v.F[a] == v.F[b] && v.In.At(int(a)) == v.In.At(int(b)) && v.Out.At(int(a)) != v.Out.At(int(b))
}

// isExcused reports whether op is a plain read whose position would be exact, if every write had a position.
func isExcused(v *history.View, s *order.Source, op int32) bool {
	if !v.Read[op] || !s.HasPosition(op) || s.IsExactRead(op) {
		return false
	}
	effect := v.Effect(op)
	return !effect.Refused && effect.Stores == history.Absent && effect.Change != history.Writes
}

// noteExcusedSnapshot sets excusedAt if some snapshot need not have the commits up to its position.
func (c *comparison) noteExcusedSnapshot(s *order.Source) {
	if op := slices.IndexFunc(c.view.Positions(), func(op int32) bool { return isExcused(c.view, s, op) }); op >= 0 {
		c.excusedAt = s.Positions.Describe(int32(op))
	}
}

// report adds a violation. The last of ops is the read to blame.
func (c *comparison) report(s *order.Source, anomaly, words string, ops ...int32) {
	finding := order.Finding{Name: oracleOf(s), Anomaly: anomaly, Ops: ops, Words: words}
	finding.AgainstValues = anomaly == taxonomy.Disagreement
	c.rules.Findings = append(c.rules.Findings, finding)
}

// A sequence stands for the operations of one key whose positions can be compared.
type sequence struct{ key, group int32 }

// A place is one position of a sequence.
type place struct {
	sequence
	position int64
}

// locate returns the position of op. ok is false if it has none, or is pending, so that its hints may be false.
func (c *comparison) locate(s *order.Source, op int32) (in sequence, position int64, ok bool) {
	group, position, ok := s.PositionOf(op)
	return sequence{c.view.Key[op], group}, position, ok && !c.view.Info[op]
}

// joinEqualPositions joins the reads of one key at one position.
func (c *comparison) joinEqualPositions(s *order.Source) {
	v := c.view
	// Hard order keeps the writes that have positions from coming between two such reads. The gaps of a log do that for
	// the pending ones.
	logs := slices.DeleteFunc(slices.Clone(c.rules.Logs), func(log order.Log) bool {
		return !log.OwnPositions || !c.leavesNoRoom(&log, s)
	})
	isOpen := make([]bool, len(v.KeyName))
	for op := range int32(v.N) {
		_, _, isPlaced := c.locate(s, op)
		needsGap := func(log order.Log) bool { return log.Need(op).IsForFreePosition() }
		if !isPlaced && !v.Read[op] && (v.Idle == nil || !v.Idle[op]) && !slices.ContainsFunc(logs, needsGap) {
			isOpen[v.Key[op]] = true
		}
	}
	if !slices.Contains(isOpen, true) {
		return
	}
	// The first to return leads, because real time lets the fewest writes come before it.
	first := map[place]int32{}
	for _, op := range order.ByReturn(v) {
		in, position, ok := c.locate(s, op)
		if !ok || !v.Read[op] || !isOpen[in.key] {
			continue
		}
		leader, isKnown := first[place{in, position}]
		// A read that is like its leader adds nothing, unless a setback or a span may tie it to other operations.
		if isKnown && len(c.ahead) == 0 && !c.hasSpans[in.key] && c.areAlike(leader, op) {
			continue
		}
		if isKnown && c.excusedAt == "" && (isExcused(c.view, s, leader) || isExcused(c.view, s, op)) && c.differ(leader, op) {
			c.excusedAt = s.Positions.Describe(op)
		}
		switch {
		case !isKnown || !s.IsExactRead(leader):
			first[place{in, position}] = op
		case !s.IsExactRead(op):
		case c.foundOtherValues(leader, op):
			words := fmt.Sprintf("two reads at %s returned different values", s.Positions.Describe(op))
			c.report(s, taxonomy.Disagreement, words, leader, op)
		case isBelow(s, c.root(op), c.root(leader)):
			// A setback has given op a leader further back. That one must go on leading, since it is what the later reads
			// of its session follow.
			c.join(leader, op)
		default:
			c.join(op, leader)
		}
	}
}

// leavesNoRoom reports whether the log has no free position between any two reads that have one place under s. That
// can be false if the log is another oracle's.
func (c *comparison) leavesNoRoom(log *order.Log, s *order.Source) bool {
	freeUpTo := map[place]int64{}
	for op, isRead := range c.view.Read {
		in, position, isPlaced := c.locate(s, int32(op))
		if !isRead || !isPlaced {
			continue
		}
		free := log.FreeUpTo(int32(op))
		if other, isKnown := freeUpTo[place{in, position}]; free == order.InNever || isKnown && other != free {
			return false
		}
		freeUpTo[place{in, position}] = free
	}
	return true
}

// isBelow reports whether a has a lower position than b.
func isBelow(s *order.Source, a, b int32) bool {
	groupA, positionA, hasA := s.PositionOf(a)
	groupB, positionB, hasB := s.PositionOf(b)
	return hasA && hasB && groupA == groupB && positionA < positionB
}

// A setback is an operation, and a later read of its process and key that has a lower position.
type setback struct{ earlier, read int32 }

// compareSessions applies read-your-writes and monotonic-reads, where g has them.
func (c *comparison) compareSessions(s *order.Source, g sessionRule) {
	if !g.ReadYourWrites && !g.MonotonicReads {
		return
	}
	v := c.view
	setbacks := c.findSetbacks(s, g)
	if setbacks == nil {
		return
	}
	clock := s.Relation.(*order.Clock)
	sorted := slices.Clone(v.Positions())
	order.SortBy(sorted, clock.In)
	writes := map[sequence][]int32{} // those that occupy their positions
	others := map[sequence][]int32{}
	for _, op := range sorted {
		if in, _, ok := c.locate(s, op); ok && s.OccupiesPosition(op) {
			writes[in] = append(writes[in], op)
		} else if ok {
			others[in] = append(others[in], op)
		}
	}
	// The first finding is the one that is explained.
	algo.SortStableFunc(setbacks, func(a, b setback) int { return cmp.Compare(v.Ret[a.read], v.Ret[b.read]) })
	var harmless []setback
	for _, back := range setbacks {
		in, _, _ := c.locate(s, back.read)
		if !c.reportSetback(s, g, back, writes[in]) && g.BindsLaterReads(v.Read[back.earlier]) {
			harmless = append(harmless, back)
		}
	}
	// Whatever lies between the two positions saw that same state. In this order, each operation is visited once.
	algo.SortStableFunc(harmless, func(a, b setback) int { return cmp.Compare(clock.In[a.read], clock.In[b.read]) })
	for _, back := range harmless {
		c.ahead[v.Ops[back.earlier]] = v.Ops[back.read]
		c.join(back.earlier, back.read)
		in, _, _ := c.locate(s, back.read)
		rest := others[in]
		for ; len(rest) > 0 && clock.In[rest[0]]>>1 < clock.In[back.earlier]>>1; rest = rest[1:] {
			if clock.In[rest[0]] > clock.In[back.read] {
				c.join(rest[0], back.read)
			}
		}
		others[in] = rest
	}
}

// findSetbacks returns a setback for each operation that has one, with the read whose position is lowest. It joins the
// reads without a position to those that they must agree with.
func (c *comparison) findSetbacks(s *order.Source, g sessionRule) (setbacks []setback) {
	v := c.view
	type future struct {
		read     int32 // of those still to come, the first with the lowest position
		position int64
		unplaced int // how many of the key's reads without a position come after it, or have been joined to it
	}
	bySession := levels.SortedBySession(v, order.Session(v, nil, false).Relation.(*order.Clock))
	sessions := algo.Group(len(v.ProcessName), bySession, func(op int32) int32 { return v.Process[op] })
	for process := range sessions.Len() {
		lowest := map[sequence]future{}
		unplaced := map[int32][]int32{} // by key: the reads without a position that are still to come
		for _, op := range slices.Backward(sessions.Of(process)) {
			if v.Info[op] { // it binds no later read
				continue
			}
			in, position, ok := c.locate(s, op)
			if !ok && g.isPromised(op) {
				unplaced[in.key] = append(unplaced[in.key], op)
			}
			later, hasLater := lowest[in]
			switch isSetBack := hasLater && later.position < position; {
			case !ok:
			case !isSetBack && g.isPromised(op):
				lowest[in] = future{op, position, len(unplaced[in.key])}
			case isSetBack && g.BindsLaterReads(v.Read[op]):
				setbacks = append(setbacks, setback{op, later.read})
				for ; g.followsReads(later.read) && later.unplaced < len(unplaced[in.key]); later.unplaced++ {
					c.join(unplaced[in.key][later.unplaced], later.read)
				}
				lowest[in] = later
			case isSetBack && g.MonotonicReads && g.looks(op):
				setbacks = append(setbacks, setback{op, later.read})
			}
		}
	}
	return setbacks
}

// reportSetback adds a violation, and returns true, if the key certainly changed between the two positions. writes are
// those of its sequence that occupy their positions, in ascending order.
func (c *comparison) reportSetback(s *order.Source, g sessionRule, back setback, writes []int32) bool {
	earlier := back.earlier
	verb := "wrote"
	if c.view.Read[earlier] {
		verb = "read"
	}
	words := func() string {
		return fmt.Sprintf("a client %s at %s, and then read the same key at %s",
			verb, s.Positions.Describe(earlier), s.Positions.Describe(back.read))
	}
	seen := sort.Search(len(writes), func(i int) bool { return !s.Precedes(writes[i], earlier) })
	switch {
	case g.ReadYourWrites && s.OccupiesPosition(earlier):
		c.report(s, taxonomy.SessionBroken, words(), earlier, back.read)
	case seen > 0 && s.Precedes(back.read, writes[seen-1]):
		missed := writes[seen-1]
		lacking := ", which lacks the write at " + s.Positions.Describe(missed)
		c.report(s, taxonomy.SessionBroken, words()+lacking, missed, earlier, back.read)
	case c.foundOtherValues(earlier, back.read):
		c.report(s, taxonomy.SessionBroken, words()+", where it had another value", earlier, back.read)
	default:
		return false
	}
	return true
}
