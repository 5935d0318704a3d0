package repair

// This file defines the faults, each by where it can strike, and by what it does to the state there.

import (
	"math/bits"
	"slices"
	"sort"
)

// Kind is a way in which a store can misbehave.
type Kind uint8

// The kinds, in the order in which hypotheses that fit equally well are listed.
const (
	none Kind = iota
	// Race says that a call decided on the state from before a write that it overlaps, and took effect after that write.
	Race
	// Lost says that a call returned the right result, but had no effect.
	Lost
	// Twice says that a call took effect once more while it was running.
	Twice
	// Failed says that a call took effect although it was recorded as failed.
	Failed
	// Late says that a pending write took effect after it had expired.
	Late
	// Stale says that a call which changed nothing answered from an earlier state.
	Stale
	// Torn says that such a call saw only a part of the effect of a write that it overlaps.
	Torn
	// Rollback says that the store went back to an earlier state.
	Rollback
	// Partly says that a write changed only some of the parts of the state that it should have changed.
	Partly
	// WrongResult says that a call should have returned something else.
	WrongResult
)

// Hypothesis says that any call with the name Name may have a fault of some Kind.
type Hypothesis struct {
	Kind Kind
	Name string // or AnyName
	// WritesBack says of a Race that its calls should change nothing, but store what they have read.
	WritesBack bool
}

// AnyName stands for the calls of all operations, as when the fault is in code that they share.
const AnyName = ""

// inserts reports whether k adds a step to the history. The other kinds change the step of a call.
func (k Kind) inserts() bool { return k == Twice || k == Failed || k == Late || k == Rollback }

// chance is a way in which a fault may strike at some point of an order.
type chance struct {
	// op is the faulty call. For Failed it is an index into Problem.Failed, and for Rollback the first write that is undone.
	op int32
	// For Race, Stale, Torn and Rollback, since is the first change that the fault ignores, and depth is how many changes
	// it ignores.
	since *node
	depth int32
	// isMixed says that op saw some parts of the state from before since, and the other parts of the current state.
	isMixed bool
	// isInGap says of a repeated call that the log has a free position for it.
	isInGap bool
	// cost is how much less likely this chance is than the first of its kind, in the units of search.go.
	cost int32
}

// fault is a chance that an order has taken.
type fault struct {
	chance
	outcome
	// earlier is the fault before this one in the order, or nil. first is never nil.
	earlier, first *fault
	// results counts those of the order before this fault.
	results int32
	// count and detail are totals, up to and including this fault. detail counts the bits that it takes to describe the
	// faults, apart from saying which calls had them.
	count, detail int
	// onlyErases says that erasesOtherWrite is true of this fault and of all earlier ones.
	onlyErases bool
	// isElsewhere says that this fault or an earlier one was at another node than the first.
	isElsewhere bool
}

// outcome is a state to which a fault can lead.
type outcome struct {
	state  int32
	manner string // that of a jsonstate.Edit
	// wroteBack is Case.WroteBack.
	wroteBack bool
}

// How far the chances reach.
const (
	// A call that misses more changes than usualRaceDepth has stalled, and one stall is as likely as another. A pending
	// call overlaps all later ones, so its chances end there.
	usualRaceDepth = 8
	maxStaleDepth  = 64
	// maxRollbackDepth is lower if states repeat, since nearly any damage then equals a rollback that is long enough.
	maxRollbackDepth, maxRollbackDepthIfStatesRepeat = 200, 16
	// nearSteps limits the steps that a call is taken to overlap.
	nearSteps = 48
	// A failed write that took effect more than so many results after its call is found only if nothing tells the difference.
	maxFailedDelay = 12
)

// log2 returns the bits that it takes to choose among n things, rounded down.
func log2(n int32) int32 { return int32(max(0, bits.Len32(uint32(n))-1)) }

func (s *search) isNamed(x int32) bool { return s.Name == AnyName || s.d.nameOf(x) == s.Name }

func (s *search) mayRace(x int32) bool { return s.isNamed(x) && (s.WritesBack || !s.d.isRead(x)) }

// chances lists those after the node n, where the frontier is. ready has the operations that may come next.
func (s *search) chances(n *node, ready []int32) (list []chance) {
	d := s.d
	switch s.Kind {
	case Twice:
		return s.chancesOfRepeats(n, ready)
	case Failed:
		return d.chancesOfFailedCalls(n)
	case Late:
		for _, x := range d.latestPending() {
			if d.frontier.Ready(x) && !d.allows(n, x) && !hasStruck(n, x) {
				list = append(list, chance{op: x, cost: log2(int32(len(list)) + 1)})
			}
		}
		return list
	case Rollback:
		return d.chancesOfRollbacks(n)
	}
	for _, x := range ready {
		switch isRead := d.isRead(x); {
		case !s.isNamed(x), d.view.Info[x] && s.Kind != Race && s.Kind != Partly:
		case s.Kind == Race && s.mayRace(x), s.Kind == Torn && d.isRefused(n, x):
			list = append(list, s.chancesOfRaces(n, x)...)
		case s.Kind == Stale && d.isRefused(n, x):
			list = append(list, d.chancesOfStaleResults(n, x)...)
		case s.Kind == Lost && !isRead, s.Kind == WrongResult && (!isRead || d.isRefused(n, x)):
			list = append(list, chance{op: x})
		case s.Kind == Partly && !isRead && !isSplit(n.state):
			list = append(list, chance{op: x})
		}
	}
	return list
}

func (d *Diagnosis) isRefused(n *node, x int32) bool { return len(d.Next(n.state, x)) == 0 }

// hasStruck reports whether op is one of the last faulty calls of the order that ends at n. An earlier one is too old
// to have another chance.
func hasStruck(n *node, op int32) bool {
	for f := n.fault; f != nil && f.count+maxLookBack > n.fault.count; f = f.earlier {
		if f.op == op {
			return true
		}
	}
	return false
}

// earlierStates returns a chance for op with each of the last states before the node n, the latest first.
func (d *Diagnosis) earlierStates(n *node, op, most int32) (list []chance) {
	depth := int32(0)
	for past := n; past.parent != nil && depth < most && n.length-past.length < maxLookBack; past = past.parent {
		if past.changes() {
			depth++
			list = append(list, chance{op: op, since: past, depth: depth, cost: log2(depth)})
		}
	}
	d.Spend(2 * int64(len(list)))
	return list
}

// chancesOfStaleResults is earlierStates for x. The likeliest state is the one that the last stale call saw, however old
// it is, since a node that has stalled goes on answering from it.
func (d *Diagnosis) chancesOfStaleResults(n *node, x int32) []chance {
	list := d.earlierStates(n, x, maxStaleDepth)
	last := n.fault
	if last == nil || n.results-last.results > nearSteps {
		return list
	}
	stalled := chance{op: x, since: last.since, depth: last.depth}
	for past := n; past.fault == last; past = past.parent {
		if past.changes() {
			stalled.depth++
		}
	}
	list = slices.DeleteFunc(list, func(c chance) bool { return c.continuesStall(last) })
	return slices.Insert(list, 0, stalled)
}

// continuesStall reports whether c sees the same state as the fault before it, which may be nil.
func (c chance) continuesStall(earlier *fault) bool {
	return earlier != nil && earlier.since == c.since
}

// chancesOfRaces returns a chance for each state before the node n that x may have seen while it was running.
func (s *search) chancesOfRaces(n *node, x int32) (list []chance) {
	d := s.d
	depth := int32(0)
	for past := n; past.parent != nil; past = past.parent {
		isFar := depth == usualRaceDepth || n.length-past.length == nearSteps
		if d.view.Ret[past.op] < d.view.Call[x] || isFar && d.view.Info[x] {
			break
		}
		if !past.changes() || d.areIndependent(x, past.op) {
			continue
		}
		if !d.Overlap(x, past.op) {
			break
		}
		depth++
		c := chance{op: x, since: past, depth: depth, cost: log2(depth)}
		if d.view.Info[x] {
			c.cost += pendingCost
		}
		if s.Kind == Race {
			list = append(list, c)
		}
		if d.Editor != nil && !s.WritesBack {
			c.isMixed = true
			c.cost += detourCost
			list = append(list, c)
		}
	}
	d.Spend(2 * int64(len(list)))
	return list
}

// chancesOfRepeats returns a chance for each call that is running after the node n. Its own hints play no part, since
// they tell of only one of the two times that it took effect. ready is as for chances.
func (s *search) chancesOfRepeats(n *node, ready []int32) (list []chance) {
	d := s.d
	isInGap := d.log != nil && d.hasRoom(n, ready)
	costOfPlace := int32(0)
	if d.log != nil && !isInGap {
		costOfPlace = pendingCost
	}
	add := func(x int32, cost int32) {
		if s.isNamed(x) && !d.isRead(x) && !hasStruck(n, x) {
			list = append(list, chance{op: x, isInGap: isInGap, cost: cost + costOfPlace})
		}
	}
	if n.op != inserted && n.changes() {
		add(n.op, 0)
	}
	for past := n.parent; past != nil && n.length-past.length < nearSteps; past = past.parent {
		if past.op != inserted && !d.view.Info[past.op] && past.changes() && d.view.Ret[past.op] >= d.view.Call[n.lastCalled] {
			add(past.op, detourCost)
		}
	}
	// A driver may go on retrying long after its caller has timed out.
	for rank, x := range d.latestPending() {
		if x != n.op && d.frontier.Placed[x] && d.allows(n, x) {
			add(x, detourCost+log2(int32(rank)+1))
		}
	}
	// A call that waits for a retry may run for as long as hundreds of others.
	now := d.now()
	for _, x := range d.byReturn[n.returned:min(len(d.byReturn), int(n.returned)+maxLookBack/10)] {
		if d.view.Call[x] <= now && !d.frontier.Placed[x] && (n.lastCalled < 0 || d.view.Ret[x] >= d.view.Call[n.lastCalled]) {
			add(x, 1)
		}
	}
	d.Spend(2 * taskWork)
	return list
}

func (d *Diagnosis) chancesOfFailedCalls(n *node) (list []chance) {
	now := d.now()
	called := sort.Search(len(d.Failed), func(i int) bool { return d.Failed[i].Call > now })
	for f := int32(called) - 1; f >= 0 && len(list) < maxPendingChoices; f-- {
		if n.returned > maxFailedDelay && d.Failed[f].Call < d.view.Ret[d.byReturn[n.returned-maxFailedDelay-1]] {
			break
		}
		if !hasStruck(n, f) {
			list = append(list, chance{op: f})
		}
	}
	return list
}

// chancesOfRollbacks leaves out the rollback of only the last step, which is a lost write.
func (d *Diagnosis) chancesOfRollbacks(n *node) []chance {
	if n.op == inserted {
		return nil
	}
	most := int32(maxRollbackDepth)
	if d.statesRepeat {
		most = maxRollbackDepthIfStatesRepeat
	}
	list := d.earlierStates(n, 0, most)
	// A store may also forget everything.
	if first := d.firstChange; len(list) == int(most) && first.length < list[most-1].since.length && first.parent.fault == nil &&
		n.fault == nil && n.length+nearSteps > d.longest.length {
		list = append(list, chance{since: first, depth: most + 1, cost: 1})
	}
	// Before an earlier rollback lie writes that are undone already.
	if earlier := slices.IndexFunc(list, func(c chance) bool { return c.since.op == inserted }); earlier >= 0 {
		list = list[:earlier]
	}
	list = slices.DeleteFunc(list, func(c chance) bool { return c.since == n })
	for i := range list {
		list[i].op = list[i].since.op
	}
	return list
}

// outcomes returns the states to which a fault can lead after the node n. It leaves out those that need no fault.
func (s *search) outcomes(n *node, c chance) (list []outcome) {
	d := s.d
	var states []int32
	switch s.Kind {
	case Twice:
		states = d.Next(n.state, d.Unanswered(c.op))
	case Failed:
		states = d.Next(n.state, d.firstFailed()+c.op)
	case Late:
		states = d.Next(n.state, c.op)
	case Rollback:
		states = []int32{c.since.parent.state}
	case Lost:
		if !d.isRefused(n, c.op) {
			states = []int32{n.state}
		}
	case Stale:
		if d.fitsUnchanged(c.since.parent.state, c.op) {
			states = []int32{n.state}
		}
	case Torn:
		if slices.ContainsFunc(d.mixes(c.since.parent.state, c.since.state), func(o outcome) bool { return d.fitsUnchanged(o.state, c.op) }) {
			states = []int32{n.state}
		}
	case WrongResult:
		states = d.nextWithAnyResult(n.state, c.op)
	case Race:
		if !s.WritesBack {
			list = d.outcomesOfRace(n, c)
		}
		// A write that finds nothing to do may write back too, as when it takes from an empty list.
		if s.Name != AnyName && !c.isMixed && !d.view.Info[c.op] {
			list = append(list, d.outcomesOfWritingBack(n, c)...)
		}
		if d.Keys != nil {
			list = slices.DeleteFunc(list, func(o outcome) bool { return !d.Keys.IsConfinedTo(c.op, n.state, o.state) })
		}
	case Partly:
		list = d.outcomesOfPartialWrite(n.state, c.op)
	}
	for _, state := range states {
		list = append(list, outcome{state: state})
	}
	known := []int32{n.state}
	if !s.Kind.inserts() {
		known = slices.Clone(d.Next(n.state, c.op))
	}
	return slices.DeleteFunc(list, func(o outcome) bool {
		isKnown := slices.Contains(known, o.state)
		known = append(known, o.state)
		return isKnown
	})
}

// fitsUnchanged reports whether op is legal in a state, and leaves it as it is.
func (d *Diagnosis) fitsUnchanged(state, op int32) bool {
	return slices.Contains(d.Next(state, op), state)
}

// nextWithAnyResult returns the states to which op can lead if its result is disregarded. It may have changed nothing,
// as when a store wrongly refuses it.
func (d *Diagnosis) nextWithAnyResult(state, op int32) []int32 {
	next := d.Next(state, d.Unanswered(op))
	mayBeRefusal := len(next) == 0 || d.view.Read == nil
	if d.isRead(op) || mayBeRefusal && len(d.Next(state, op)) == 0 {
		return append([]int32{state}, next...)
	}
	return next
}

// outcomesOfRace returns the states after the node n if c.op gets its result, and works out its change, from an
// earlier state.
func (d *Diagnosis) outcomesOfRace(n *node, c chance) (list []outcome) {
	earlier := c.since.parent.state
	isRefused := d.isRefused(n, c.op)
	seen := []outcome{{state: earlier}}
	if c.isMixed {
		if !isRefused || len(d.Next(earlier, c.op)) > 0 {
			return nil
		}
		seen = d.mixes(earlier, n.state)
	}
	for _, base := range seen {
		for _, changed := range d.Next(base.state, c.op) {
			if changed == base.state {
				continue
			}
			list = append(list, d.merges(base.state, changed, n.state)...)
			list = append(list, outcome{state: changed, manner: "whole"})
			if !isRefused {
				continue
			}
			// The call may write some parts back as it saw them, such as a version that it leaves to the store.
			for _, mix := range d.mixes(base.state, changed) {
				list = append(list, outcome{state: mix.state, manner: "back " + mix.manner})
			}
			// Only the result may come from the earlier state.
			for _, state := range d.Next(n.state, d.Unanswered(c.op)) {
				list = append(list, outcome{state: state, manner: "again"})
			}
			if d.Editor == nil { // the other call may have made the same change
				list = append(list, outcome{state: n.state, manner: "none"})
			}
		}
	}
	return list
}

// outcomesOfWritingBack returns the states after the node n if c.op reads an earlier state, and stores that again:
// either all of it, or a part on which its result depends.
func (d *Diagnosis) outcomesOfWritingBack(n *node, c chance) (list []outcome) {
	earlier := c.since.parent.state
	if !d.fitsUnchanged(earlier, c.op) {
		return nil
	}
	list = []outcome{{state: earlier, manner: "whole", wroteBack: true}}
	if d.isRefused(n, c.op) {
		for _, mix := range d.mixes(earlier, n.state) {
			if d.fitsUnchanged(mix.state, c.op) {
				mix.wroteBack = true
				list = append(list, mix)
			}
		}
	}
	return list
}

// erasesOtherWrite reports whether a fault after the node n is a race that shows only in that a write of another name
// has left no trace.
func (s *search) erasesOtherWrite(n *node, c chance, o outcome) bool {
	d := s.d
	return o.wroteBack || s.Kind == Race && d.nameOf(c.op) != d.nameOf(c.since.op) && !d.isRefused(n, c.op) &&
		slices.Contains(d.Next(c.since.parent.state, c.op), o.state)
}

// detailOf returns the bits that it takes to describe a fault, given the call that had it. earlier is the fault before
// it, or nil.
func (s *search) detailOf(c chance, o outcome, earlier *fault) (detail int) {
	switch s.Kind {
	case Race:
		if earlier == nil { // the first case shows how many writes a call can miss
			detail = int(log2(min(c.depth, usualRaceDepth)))
		}
		if s.d.view.Info[c.op] { // that it overlaps the other call is no evidence, since it overlaps all later calls
			detail += clearLead
		}
	case Stale:
		v := s.d.view
		isStalledNode := c.continuesStall(earlier) && len(v.NodeName) > 1 && v.Node[c.op] == v.Node[earlier.op]
		if !isStalledNode {
			detail = 1 + int(log2(c.depth))
		}
	case Rollback:
		detail = 2 + int(log2(c.depth))
	case WrongResult:
		detail = 3 + s.d.bitsOfResult(c.op)
	case Partly: // it can imitate most other kinds
		detail = 3
		if isSplit(o.state) {
			detail = 12
		}
	}
	if earlier != nil && earlier.manner != o.manner && earlier.depth == c.depth {
		detail++
	}
	return detail
}
