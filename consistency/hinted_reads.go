package consistency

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
// between pairs, so it is one of the conditions of conditions.go.
//
// At the level safe, a read that overlaps a write may return anything, and so its hints mean nothing either.

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
	"pinyon/internal/threshold"
)

// versionWindow describes a level at which a read may see any of the last few versions.
type versionWindow struct {
	versions int
	allKeys  bool // the writes of all keys count; otherwise only those of the read's key
	// aged says that the level also lets a read take effect up to age before its call.
	aged bool
	age  time.Duration
	// fullOrder is set once forHints has taken the reads out of the level's Order. It is the Order that the level had.
	fullOrder func(v *history.View, r *order.Rules) error
}

// PlacesReadsByHints reports whether l lets a read see any of the last few versions, and the oracles may tell which one
// some read of v saw. In the order of a pass, each read then stands at that version, and not at its place in real time.
func (l Level) PlacesReadsByHints(v *history.View, oracles []order.Oracle) bool {
	return l.window != nil && v.Read != nil && mayOrderReads(v, oracles)
}

// forHints returns the form of l that is to be checked with these oracles.
func (l Level) forHints(v *history.View, oracles []order.Oracle) Level {
	if !l.PlacesReadsByHints(v, oracles) || l.window.fullOrder != nil {
		return l
	}
	window := *l.window
	window.fullOrder = l.Order
	l.window = &window
	l.Validity = spec.Validity{}
	l.spans = false
	l.prefix = false
	l.Order = func(v *history.View, r *order.Rules) error {
		first := len(r.Hard)
		err := window.fullOrder(v, r)
		for i := range r.Hard[first:] {
			source := &r.Hard[first+i]
			source.Relation = withoutEdgesToReads(v, source.Relation.(*order.Clock))
		}
		return err
	}
	return l
}

// withoutStaleReads returns a brief check of whether every read of c saw the latest version, or nil if that is not
// worth trying. Such a history passes whatever the window, and real time then also guides the reads that have no hints.
func (c *checker) withoutStaleReads() *checker {
	if !c.hasWindow() || c.engine != plan.Auto || c.view.N <= threshold.FollowHints || c.opts.HasOnlyKey {
		return nil
	}
	full := order.NewRules(c.view)
	if c.level.window.fullOrder(c.view, full) != nil {
		return nil
	}
	rules := *c.rules
	// The level's order comes first, and has as many sources in either form.
	rules.Hard = append(full.Hard, rules.Hard[len(full.Hard):]...)
	fresh := *c
	fresh.rules = &rules
	fresh.level.window = nil
	fresh.opts.Mute = true
	fresh.opts.FailFast = true
	fresh.progress = &progress{}
	fresh.budget = c.budget.Share(statesForAttempt(c.view.N))
	if fresh.splits() != c.split {
		return nil
	}
	return &fresh
}

// mayOrderReads reports whether some completed read has a hint of one of the oracles.
func mayOrderReads(v *history.View, oracles []order.Oracle) bool {
	for i := range oracles {
		use := oracleUse{Oracle: &oracles[i], view: v}
		if slices.ContainsFunc(v.Positions(), func(x int32) bool { return v.Read[x] && use.hasHint(x) }) {
			return true
		}
	}
	return false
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

// adapt returns the oracle as it applies at l: without the hints of the reads that may return anything.
func (l Level) adapt(o *order.Oracle) *order.Oracle {
	if l.freeReads == nil {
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
		free := l.freeReads(v)
		limited := *v
		limited.Hints = v.Hints.Without(func(x int32) bool { return free[x] })
		err := o.Order(&limited, r)
		r.Notices = recorded.Notices
		r.Gaps = recorded.Gaps
		r.Unreadable = recorded.Unreadable
		r.Unused = recorded.Unused
		use := oracleUse{Oracle: o, view: v, defined: recorded.Defined}
		for _, source := range slices.Concat(recorded.Hard, recorded.Soft) {
			use.relations = append(use.relations, source.Relation)
		}
		r.Defined = new(!use.undefined())
		return err
	}
	return &adapted
}

// OrderWith returns the order under which l is checked with these oracles: the hard order of the level itself, and all
// that the oracles add to it. The two depend on each other. For example, if hints tell which version a read saw,
// bounded-staleness:k does not place that read by real time. hints is never nil. After an error, the results have
// whatever could be computed.
func (l Level) OrderWith(
	v *history.View, oracles []order.Oracle,
) (levelOrder []order.Source, hints *order.Rules, err error) {
	l = l.forHints(v, oracles)
	hints = order.NewRules(v)
	if l.Order != nil {
		if err = l.Order(v, hints); err != nil {
			hints = order.NewRules(v)
		}
	}
	levelOrder = slices.Clip(hints.Hard)
	for i := range oracles {
		if failure := l.adapt(&oracles[i]).Apply(hints); err == nil {
			err = failure
		}
	}
	hints.Hard = hints.Hard[len(levelOrder):]
	return levelOrder, hints, err
}

// windowFacts are what the monitors of a window know of a subhistory.
type windowFacts struct {
	*versionWindow
	view   *history.View
	clocks []*order.Clock // the level's full order
	// owed is, for each read, how many completed writes of its scope precede it in real time.
	owed []int32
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
func newWindowMonitor(w *versionWindow, v *history.View) (monitor, error) {
	full := order.NewRules(v)
	if err := w.fullOrder(v, full); err != nil {
		return nil, err
	}
	facts := &windowFacts{versionWindow: w, view: v, owed: make([]int32, v.N)}
	for _, source := range full.Hard {
		clock := source.Relation.(*order.Clock)
		if source.Name == order.SessionName && v.ClockError.ByNode == nil {
			clock = withoutEdgesInRealTime(v, clock)
		}
		facts.clocks = append(facts.clocks, clock)
	}
	missed := staleBy{aged: w.aged, age: w.age, all: w.allKeys}.newMissCounter(v)
	for x := range int32(v.N) {
		if v.Read[x] && v.ClockError.ByNode == nil { // with clock errors by node, counting takes quadratic time
			facts.owed[x] = int32(missed.missed(x))
		}
	}
	return &windowMonitor{windowFacts: facts, scopes: make([]windowScope, len(v.KeyName))}, nil
}

// withoutEdgesInRealTime returns the order of sessions, without the edges to the operations that follow their session's
// earlier operations in real time too. That is nearly all of them, and a monitor then has fewer reads to remember.
func withoutEdgesInRealTime(v *history.View, session *order.Clock) *order.Clock {
	realTime := order.RealTime(v, order.Span{})[0]
	rest := *session
	rest.In = slices.Clone(session.In)
	previous := slices.Repeat([]int32{-1}, len(v.ProcessName)) // by process: its last completed operation
	for _, x := range sortedBySession(v, session) {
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

func (m *windowMonitor) scopeOf(op int32) *windowScope {
	if m.allKeys {
		return &m.scopes[0]
	}
	return &m.scopes[m.view.Key[op]]
}

// place implements monitor. The obstacle is the read that would be too old.
func (m *windowMonitor) place(op int32) (obstacle int32, ok bool) {
	scope := m.scopeOf(op)
	limit := int32(m.versions)
	isRead := m.view.Read[op]
	// The loop below would refuse the missed writes later. Refusing the read now spares a search much work.
	if isRead && m.owed[op]-scope.completedWrites >= limit {
		return op, false
	}
	added := int32(1)
	if isRead {
		added = 0
	}
	for _, reads := range [][]agingRead{m.expired, scope.reads} {
		for _, read := range reads {
			if read.writes+added >= limit && m.precedes(op, read.op) {
				return read.op, false
			}
		}
	}
	if isRead {
		scope.reads = m.withRead(scope.reads, agingRead{op: op})
		return -1, true
	}
	if !m.view.Info[op] {
		scope.completedWrites++
	}
	aged := scope.reads
	scope.reads = make([]agingRead, 0, len(aged)+1)
	for _, read := range aged {
		read.writes++
		if read.writes == limit {
			m.expired = m.withRead(m.expired, read)
		} else {
			scope.reads = append(scope.reads, read)
		}
	}
	return -1, true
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
		sameGroup := c.Within == nil || c.Within[a] == c.Within[b]
		if c.In[b] != order.InNever && (!sameGroup || c.In[a] < c.In[b]) {
			return false
		}
	}
	return true
}

func (m *windowMonitor) clone() monitor {
	return &windowMonitor{m.windowFacts, slices.Clone(m.scopes), m.expired}
}

func (m *windowMonitor) appendState(state []byte) []byte {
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

func (m *windowMonitor) distinguishes(op int32) bool { return m.view.Read[op] || !m.view.Info[op] }

func (m *windowMonitor) describe(op, read int32, text func(int32) string) spec.Finding {
	seen := fmt.Sprintf("%s saw a version that is not among the last %d", text(read), m.versions)
	if op != read {
		seen += " once " + text(op) + ", which precedes it, has taken effect"
	}
	return spec.Finding{Name: taxonomy.StaleRead, Text: seen}
}
