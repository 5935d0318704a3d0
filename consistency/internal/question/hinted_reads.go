package question

// This file lets hints choose the version that a read saw, at the levels that do not place a read where it reads.
//
// bounded-staleness:k keeps a read at its place in real time, and lets it see any of the last k versions there. An
// oracle places the read at the version that it saw, which contradicts real time as soon as the read is stale. So with
// hints, such a level is checked in an equivalent form:
//
//   - A read stands at the version that it saw. It need not follow the operations that precede it in real time or in
//     its session. All other order stays.
//   - Fewer than k writes may stand after the read, up to and including the last of those operations.
//
// Moving each read to just after that last operation gives an order of the first form. The second rule is no relation
// between pairs, so it is one of the conditions of monitor.go. It also covers the operations that precede a read or a
// write only by way of other reads (hinted_chains.go).
//
// That form is also used without hints if an object has several keys. The writes of each key that a read has read are
// then counted separately, which a list of the object's last k states could not do.
//
// At the level safe, a read that overlaps a write may return anything, and so its hints mean nothing either.

import (
	"encoding/binary"
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
)

// PlacesReadsByHints implements the method of consistency.Level.
func PlacesReadsByHints(l levels.Level, v *history.View, oracles []order.Oracle) bool {
	return l.Window != nil && v.Read != nil && (mayOrderReads(v, oracles) || !l.Window.AllKeys && v.JoinsKeys())
}

// forHints returns the form of l that is to be checked with these oracles.
func forHints(l levels.Level, v *history.View, oracles []order.Oracle) levels.Level {
	if !PlacesReadsByHints(l, v, oracles) || l.Window.FullOrder != nil {
		return l
	}
	window := *l.Window
	window.FullOrder = l.Order
	l.Window = &window
	l.Validity = spec.Validity{}
	l.HasOwnValidity = false
	l.Spans = false
	l.Prefix = false
	l.Order = func(v *history.View, r *order.Rules) error {
		first := len(r.Hard)
		err := window.FullOrder(v, r)
		for i := range r.Hard[first:] {
			source := &r.Hard[first+i]
			source.Relation = withoutEdgesToReads(v, source.Relation.(*order.Clock))
		}
		return err
	}
	return l
}

// mayOrderReads reports whether some completed read has a hint of one of the oracles.
func mayOrderReads(v *history.View, oracles []order.Oracle) bool {
	return slices.ContainsFunc(oracles, func(o order.Oracle) bool {
		use := oracleUse{Oracle: &o, view: v}
		return slices.ContainsFunc(v.Positions(), func(x int32) bool { return v.Read[x] && use.hasHint(x) })
	})
}

func withoutEdgesToReads(v *history.View, c *order.Clock) *order.Clock {
	weaker := *c
	weaker.In = slices.Clone(c.In)
	for x, read := range v.Read {
		if read {
			weaker.In[x] = order.InNever
		}
	}
	return &weaker
}

// adapt returns the oracle as it applies to v at l. It lacks the hints of the reads that may return anything, and what
// old_states.go leaves out.
func adapt(l levels.Level, v *history.View, o *order.Oracle) *order.Oracle {
	if leavesOutReadHints(l, v, *o) {
		return withoutOrderAfterReads(o)
	}
	if l.FreeReads == nil {
		return o
	}
	adapted := *o
	adapted.Order = func(v *history.View, r *order.Rules) error {
		// The notices must be about the hints that were recorded. r is still empty, and a copy of it also knows
		// whether the oracle compares operations of different keys.
		recorded := new(*r)
		recorded.LevelOrder = nil // the notices need no order that is derived from it
		if err := o.Order(v, recorded); err != nil || v.Read == nil {
			return err
		}
		free := l.FreeReads(v)
		limited := *v
		limited.Hints = v.Hints.Without(func(x int32) bool { return free[x] })
		err := o.Order(&limited, r)
		r.Notices = recorded.Notices
		r.Gaps = recorded.Gaps
		r.Unreadable = recorded.Unreadable
		r.Unused = recorded.Unused
		use := oracleUse{Oracle: o, view: v, defined: recorded.Defined}
		if slices.ContainsFunc(v.Positions(), func(x int32) bool { return free[x] && use.hasHint(x) }) {
			r.Omit("at this level a read that overlaps a write may return anything, so its hints are not used")
		}
		for _, source := range slices.Concat(recorded.Hard, recorded.Soft) {
			use.relations = append(use.relations, source.Relation)
		}
		r.Defined = new(!use.undefined())
		return err
	}
	return &adapted
}

// OrderWith implements the method of consistency.Level.
func OrderWith(
	l levels.Level, v *history.View, oracles []order.Oracle,
) (levelOrder []order.Source, hints *order.Rules, err error) {
	v = order.WithNumberedRewrites(v, oracles)
	l = forHints(l, v, oracles)
	hints = order.NewRules(v)
	if l.Order != nil {
		if err = l.Order(v, hints); err != nil {
			hints = order.NewRules(v)
		}
	}
	levelOrder = slices.Clip(hints.Hard)
	for i := range oracles {
		if failure := adapt(l, v, &oracles[i]).Apply(hints); err == nil {
			err = failure
		}
	}
	ofLevel := len(levelOrder)
	withHints := len(hints.Hard)
	placed := placeReads(l, hints, false /* usesSpans */)
	levelOrder = append(levelOrder, hints.Hard[withHints:]...)
	hints.Hard = hints.Hard[ofLevel:withHints]
	if placed != nil && l.Guarantees != nil && l.Causal == nil {
		_, guarantees := placed.inOneOrder(l, order.NewRules(v))
		levelOrder = guarantees.Hard
	}
	return levelOrder, hints, err
}

// windowFacts are what the monitors of a window know of a subhistory.
type windowFacts struct {
	*levels.VersionWindow
	view   *history.View
	clocks []*order.Clock // the level's full order
	// owed counts the completed writes of a key that precede a read in real time. It may be nil.
	owed func(read, key int32) int
	// firstScope has, by object, the index of the scope of its first key.
	firstScope []int32
	// hasChains says that clocks have pairs which hard order lacks, even towards writes. A placed write then counts as
	// an expired read, since nothing that precedes it may come any more.
	hasChains bool
}

// windowMonitor enforces that a read sees one of the last versions. A scope is the operations whose writes are counted
// together: one key, or all.
type windowMonitor struct {
	*windowFacts
	scopes []windowScope
	// expired are the placed reads after which a whole window of writes has been placed, without those that another
	// makes redundant. No operation that precedes one of them may come any more, on any key.
	expired []agingRead
}

// windowScope is what a windowMonitor remembers of one scope.
type windowScope struct {
	completedWrites int32
	// reads are the placed reads that have not expired, without those that another makes redundant.
	reads []agingRead
}

// agingRead is a placed read, with the number of writes that were placed after it, up to the size of the window.
type agingRead struct{ op, writes int32 }

// newWindowMonitor returns the monitor for the operations of v.
func newWindowMonitor(w *levels.VersionWindow, v *history.View) (Monitor, error) {
	full, err := levels.WithDeadlines(v, w.FullOrder)
	if err != nil {
		return nil, err
	}
	facts := &windowFacts{VersionWindow: w, view: v, firstScope: make([]int32, len(v.KeyName))}
	for _, source := range full {
		clock := source.Relation.(*order.Clock)
		if source.Name == order.SessionName && v.ClockError.ByNode == nil {
			clock = withoutEdgesInRealTime(v, clock)
		}
		facts.clocks = append(facts.clocks, clock)
	}
	if !w.Aged && sessionsChangeClocks(v) { // with a bound in time, reads are in no session
		facts.hasChains = true
		facts.clocks = closedClocks(v, full)
	}
	if v.ClockError.ByNode == nil { // with clock errors by node, counting takes quadratic time
		facts.owed = w.MissedWrites(v)
	}
	return &windowMonitor{windowFacts: facts, scopes: make([]windowScope, facts.numberScopes())}, nil
}

// numberScopes sets firstScope, and returns how many scopes there are.
func (f *windowFacts) numberScopes() (count int32) {
	if f.AllKeys {
		return 1
	}
	keyCounts := make([]int32, len(f.firstScope))
	for op, object := range f.view.Key {
		if keys := f.view.KeysOf(int32(op)); len(keys) > 0 {
			keyCounts[object] = max(keyCounts[object], keys[len(keys)-1]+1)
		}
	}
	for object, keyCount := range keyCounts {
		f.firstScope[object] = count
		count += keyCount
	}
	return count
}

// withoutEdgesInRealTime returns the order of sessions, without the edges to the operations that follow their session's
// earlier operations in real time too. That is nearly all of them, and a monitor then has fewer reads to remember.
func withoutEdgesInRealTime(v *history.View, session *order.Clock) *order.Clock {
	realTime := order.RealTime(v, order.Span{})[0]
	rest := *session
	rest.In = slices.Clone(session.In)
	previous := slices.Repeat([]int32{-1}, len(v.ProcessName)) // by process: its last completed operation
	for _, x := range levels.SortedBySession(v, session) {
		last := &previous[v.Process[x]]
		if *last < 0 || realTime.Precedes(*last, x) {
			rest.In[x] = order.InNever
		}
		if !v.Info[x] {
			*last = x
		}
	}
	return &rest
}

// keysOf returns the keys within its object for which op has a scope.
func (f *windowFacts) keysOf(op int32) []int32 {
	if f.AllKeys {
		return allKeysAsOne
	}
	return f.view.KeysOf(op)
}

var allKeysAsOne = []int32{0}

func (m *windowMonitor) scopeOf(op, key int32) *windowScope {
	return &m.scopes[m.firstScope[m.view.Key[op]]+key]
}

// Admit implements Monitor. The obstacle is the read that would be too old.
func (m *windowMonitor) Admit(op int32) (obstacle int32, ok bool) {
	if obstacle = m.tooOldWith(op); obstacle >= 0 {
		return obstacle, false
	}
	if m.hasChains && !m.view.Read[op] {
		m.expired = m.withRead(m.expired, agingRead{op: op, writes: int32(m.Versions)})
	}
	for _, key := range m.keysOf(op) {
		switch scope := m.scopeOf(op, key); {
		case m.view.Read[op]:
			scope.reads = m.withRead(scope.reads, agingRead{op: op})
		case !m.view.IsRewrite(op):
			m.addVersion(scope, op)
		}
	}
	return -1, true
}

// tooOldWith returns a read that would be too old if op came next, or -1.
func (m *windowMonitor) tooOldWith(op int32) int32 {
	// The loops below would refuse the missed writes later. Refusing the read now spares a search much work.
	missesWindow := func(key int32) bool { return m.owed(op, key)-int(m.scopeOf(op, key).completedWrites) >= m.Versions }
	if m.view.Read[op] && m.owed != nil && slices.ContainsFunc(m.keysOf(op), missesWindow) {
		return op
	}
	for _, read := range m.expired {
		if m.precedes(op, read.op) {
			return read.op
		}
	}
	if !m.view.MakesVersion(op) {
		return -1
	}
	for _, key := range m.keysOf(op) {
		for _, read := range m.scopeOf(op, key).reads {
			if int(read.writes)+1 >= m.Versions && m.precedes(op, read.op) {
				return read.op
			}
		}
	}
	return -1
}

// addVersion makes the reads of a scope older by one write.
func (m *windowMonitor) addVersion(scope *windowScope, write int32) {
	if !m.view.Info[write] {
		scope.completedWrites++
	}
	aged := scope.reads
	scope.reads = make([]agingRead, 0, len(aged)+1)
	for _, read := range aged {
		read.writes++
		if int(read.writes) == m.Versions {
			m.expired = m.withRead(m.expired, read)
		} else {
			scope.reads = append(scope.reads, read)
		}
	}
}

// precedes reports whether the level's full order puts op before the read.
func (f *windowFacts) precedes(op, read int32) bool {
	return slices.ContainsFunc(f.clocks, func(c *order.Clock) bool { return c.Precedes(op, read) })
}

// withRead returns the list with one more read, which is no older than the others. It does not change the list, which
// clones of the monitor may share.
func (f *windowFacts) withRead(reads []agingRead, read agingRead) []agingRead {
	if slices.ContainsFunc(reads, func(older agingRead) bool { return f.covers(older.op, read.op) }) {
		return reads
	}
	reads = slices.DeleteFunc(append(make([]agingRead, 0, len(reads)+1), reads...), func(other agingRead) bool {
		return other.writes == read.writes && f.covers(read.op, other.op)
	})
	return append(reads, read)
}

// covers reports whether everything that precedes the read b also precedes the read a.
func (f *windowFacts) covers(a, b int32) bool {
	for _, c := range f.clocks {
		if c.In[b] != order.InNever && (c.GroupOf(a) != c.GroupOf(b) || c.In[a] < c.In[b]) {
			return false
		}
	}
	return true
}

func (m *windowMonitor) Clone() Monitor {
	return &windowMonitor{m.windowFacts, slices.Clone(m.scopes), m.expired}
}

func (m *windowMonitor) AppendState(state []byte) []byte {
	appendReads := func(reads []agingRead) {
		state = binary.AppendVarint(state, int64(len(reads)))
		for _, read := range reads {
			state = binary.AppendVarint(state, int64(read.op))
			state = binary.AppendVarint(state, int64(read.writes))
		}
	}
	appendReads(m.expired)
	for _, scope := range m.scopes {
		state = binary.AppendVarint(state, int64(scope.completedWrites))
		appendReads(scope.reads)
	}
	return state
}

func (m *windowMonitor) Distinguishes(op int32) bool {
	return m.hasChains || m.view.Read[op] || !m.view.Info[op] || m.view.PendingExpires > 0
}

func (m *windowMonitor) Explain(op, read int32, text func(int32) string) spec.Finding {
	if !m.view.Read[read] {
		words := fmt.Sprintf("%s comes after %s, but precedes it by way of a read", text(op), text(read))
		return spec.Finding{Name: taxonomy.Impossible, Text: words}
	}
	seen := fmt.Sprintf("%s saw a version that is not among the last %d", text(read), m.Versions)
	if op != read {
		seen += " once " + text(op) + ", which precedes it, has taken effect"
	}
	return spec.Finding{Name: taxonomy.StaleRead, Text: seen}
}
