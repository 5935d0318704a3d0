package txn

// This file holds transactions to their start timestamps (order.Starts): each must have read the state after exactly
// the commits up to its start. At Prefix and Snapshot, that state is also the snapshot of which the level speaks. So it
// must hold the transaction's predecessors in its session or in real time, and at Snapshot the earlier writers of the
// cells that it writes (starts_guards.go).
//
// The rest of the package already requires that of a read-only transaction with a position. So WithStarts gives every
// transaction a twin, which stands at the start timestamp and has the same reads. ConfirmStarts tests a commit order
// without twins.
//
// A snapshot ends before its own transaction only if that writes. A read-only transaction changes no state, so it may be
// part of its own snapshot. It must be, if the next transaction of its session has the same start.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// WithStarts returns p with a twin for each completed transaction that has a start. The twins are numbered after its own
// transactions, and twinOf has, for each twin, the transactions whose reads it repeats. With shareTwins, the transactions of
// one snapshot get a common twin too. That only matters if some commit has no timestamp, because they must then all see it
// or all miss it.
//
// A twin may lack a read that cannot be told apart from its transaction's own writes. So a violation of the result is
// one of p, but a pass needs ConfirmStarts.
func (p Problem) WithStarts(starts *order.Starts, shareTwins bool) (_ Problem, twinOf [][]int32) {
	v := p.Rules.View
	completed := algo.Filter(v.Positions(), func(x int32) bool { return !p.Uses.Pending[x] })
	twinOf = bySnapshot(completed, starts, false /* joinEqual */)
	ownTwins := slices.Repeat([]int32{-1}, v.N)
	for i, txns := range twinOf {
		ownTwins[txns[0]] = int32(v.N + i)
	}
	writersAmong := func(txns []int32) []int32 { return algo.Filter(txns, p.hasUpdates) }
	beforeCommit := &order.Edges{To: slices.Concat(make([][]int32, v.N), algo.Map(twinOf, writersAmong))}
	for _, txns := range bySnapshot(completed, starts, shareTwins) {
		if len(txns) == 1 {
			continue
		}
		for _, x := range txns { // the common twin has whatever the snapshot of x must have
			beforeCommit.To[ownTwins[x]] = append(beforeCommit.To[ownTwins[x]], int32(v.N+len(twinOf)))
		}
		twinOf = append(twinOf, txns)
		beforeCommit.To = append(beforeCommit.To, writersAmong(txns))
	}

	uses := *p.Uses
	uses.Steps = slices.Clone(uses.Steps)
	uses.Pending = slices.Concat(uses.Pending, make([]bool, len(twinOf)))
	clock := &order.Clock{In: slices.Clone(starts.EarliestCommit), Out: slices.Clone(starts.LatestCommit)}
	for _, txns := range twinOf {
		var reads []spec.CellUse
		for _, x := range txns {
			reads = p.appendReadsOfSnapshot(reads, x)
		}
		uses.Steps = append(uses.Steps, reads)
		clock.In = append(clock.In, starts.Snapshot[txns[0]])
		clock.Out = append(clock.Out, starts.Snapshot[txns[0]])
	}

	rules := order.NewRules(viewWithTwins(v, twinOf, uses.Pending))
	for _, source := range p.Rules.Hard {
		relation := withUnordered(source.Relation, len(twinOf))
		if p.bindsStart(source) {
			leadToTwins(relation, ownTwins)
		}
		widened := order.Source{Relation: relation, Name: source.Name, Hint: source.Hint}
		fillsSnapshot := func(x int32) bool { return int(x) < v.N && source.IsSeenBy(x) }
		rules.Hard = append(rules.Hard, widened.SeenBy(fillsSnapshot))
	}
	isTwin := func(x int32) bool { return int(x) >= v.N }
	rules.Hard = append(rules.Hard,
		order.Source{Relation: clock, Hint: true}.SeenBy(isTwin), order.Source{Relation: beforeCommit, Hint: true}.SeenBy(isTwin))
	withTwins := &uses
	if p.Strength == Snapshot {
		withTwins = p.addGuards(withTwins, ownTwins)
	}
	p.Uses = withTwins
	p.Rules = rules
	return p, twinOf
}

// hasUpdates reports whether x writes if it commits.
func (p Problem) hasUpdates(x int32) bool {
	return slices.ContainsFunc(p.Uses.Steps[x], func(step spec.CellUse) bool { return step.Kind.Updates() })
}

// viewWithTwins returns v with an operation for each twin. pending says which operations of the result are pending.
func viewWithTwins(v *history.View, twinOf [][]int32, pending []bool) *history.View {
	view := v.Slice(slices.Concat(v.Positions(), algo.Map(twinOf, func(txns []int32) int32 { return txns[0] })))
	for x := range view.N {
		// A twin returns when its transaction is called, which makes a good first guess of the order. So does a pending
		// transaction that is assumed to have committed.
		if x >= v.N || view.Info[x] && !pending[x] {
			view.Ret[x] = view.Call[x]
		}
	}
	view.Info = pending
	return view
}

// bindsStart reports whether the snapshot at a start timestamp must hold the predecessors that the source gives its
// transaction. At the stronger levels, a transaction reads as of its commit.
func (p Problem) bindsStart(source order.Source) bool {
	return !source.Hint && (p.Strength == Prefix || p.Strength == Snapshot)
}

// leadToTwins changes r, a result of withUnordered, so that the predecessors of a transaction precede its twin too.
func leadToTwins(r order.Relation, twins []int32) {
	if e, isEdges := r.(*order.Edges); isEdges {
		for a, successors := range e.To {
			for _, x := range successors {
				if twins[x] >= 0 {
					e.To[a] = append(slices.Clip(e.To[a]), twins[x])
				}
			}
		}
		return
	}
	c := r.(*order.Clock)
	for x, twin := range twins {
		if twin < 0 {
			continue
		}
		c.In[twin] = c.In[x]
		if c.Within != nil {
			c.Within[twin] = c.Within[x]
		}
	}
}

// bySnapshot returns those of txns that have a start timestamp, in the order of their snapshots. With joinEqual, those
// that have the same snapshot are one group. Otherwise each is alone.
func bySnapshot(txns []int32, starts *order.Starts, joinEqual bool) (groups [][]int32) {
	txns = algo.Filter(txns, func(x int32) bool { return starts.Snapshot[x] != order.InNever })
	order.SortBy(txns, starts.Snapshot)
	for i, x := range txns {
		at := starts.Snapshot[x]
		if !joinEqual || i == 0 || at%2 == 0 || at != starts.Snapshot[txns[i-1]] {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], x)
	}
	return groups
}

// withUnordered returns r, which is a clock or a list of edges, with n more transactions that it does not order.
func withUnordered(r order.Relation, n int) order.Relation {
	if e, isEdges := r.(*order.Edges); isEdges {
		return &order.Edges{To: slices.Concat(e.To, make([][]int32, n))}
	}
	c := *r.(*order.Clock)
	c.In = slices.Concat(c.In, slices.Repeat([]int64{order.InNever}, n))
	c.Out = slices.Concat(c.Out, slices.Repeat([]int64{order.OutNever}, n))
	if c.Within != nil {
		c.Within = slices.Concat(c.Within, make([]int32, n))
	}
	return &c
}

// appendReadsOfSnapshot appends what the reads of x show of its snapshot, which is their results without the updates
// that x had made by then.
func (p Problem) appendReadsOfSnapshot(reads []spec.CellUse, x int32) []spec.CellUse {
	updates := map[int32][]spec.CellUse{} // so far, by cell
	// isInWholeScan says that the latest scan was kept. Its rows must then stay with it.
	isInWholeScan := false
	for _, step := range p.Uses.Steps[x] {
		switch {
		case step.Kind.Updates():
			updates[step.Cell] = append(updates[step.Cell], step)
		case step.Kind == spec.CellScan:
			isInWholeScan = !p.coversAny(p.Uses.ScanOf(&step), updates)
			if isInWholeScan {
				reads = append(reads, step)
			}
		default:
			if step.Form == spec.RowForm && !isInWholeScan {
				step.Form = spec.PlainForm
			}
			if read, showsSnapshot := withoutUpdates(step, updates[step.Cell]); showsSnapshot {
				reads = append(reads, read)
			}
		}
	}
	return reads
}

// coversAny reports whether the range of a scan has one of the updated cells.
func (p Problem) coversAny(scan *spec.Scan, updates map[int32][]spec.CellUse) bool {
	for cell := range updates {
		if place := p.Uses.Place[cell]; scan.From <= place && place < scan.To {
			return true
		}
	}
	return false
}

// withoutUpdates returns what a read would have found without these earlier updates of its cell. ok is false if a write
// has hidden that.
func withoutUpdates(read spec.CellUse, updates []spec.CellUse) (_ spec.CellUse, ok bool) {
	for _, update := range updates {
		switch update.Kind {
		case spec.CellWrite:
			return read, false
		case spec.CellAdd:
			read.Value = history.Int(number(read.Value) - number(update.Value))
		case spec.CellAppend:
			read.List = read.List[:max(0, len(read.List)-1)]
		default:
			read.List = algo.Filter(read.List, func(element history.Value) bool { return element != update.Value })
		}
	}
	return read, true
}

// ConfirmStarts reports whether the commit order has, at each start timestamp, a snapshot that gives the transactions
// with that start their results, and that the level allows them. A commit without a timestamp may lie on either side of a start.
func (p Problem) ConfirmStarts(commits []int32, starts *order.Starts) bool {
	if p.confirmStarts(commits, starts) {
		return true
	}
	q, ok := p.withEmptyDeletes() // as in Confirm
	return ok && q.confirmStarts(commits, starts)
}

// confirmStarts is ConfirmStarts with the steps as they are. As in confirm, the snapshot s holds commits[:s].
func (p Problem) confirmStarts(commits []int32, starts *order.Starts) bool {
	oldest, newest := snapshotBounds(commits, starts)
	c := p.newConfirmation(commits)
	reads := make([][]replayedRead, len(p.Uses.Steps))
	for at, x := range commits {
		p.Budget.Check()
		place := int32(at)
		afterOtherWriters, isPossible := c.perform(place)
		if !isPossible {
			return false
		}
		if starts.Snapshot[x] == order.InNever {
			continue
		}
		oldest[x] = max(oldest[x], afterOtherWriters)
		if p.hasUpdates(x) {
			newest[x] = min(newest[x], place)
		}
		for other := oldest[x]; len(c.scans) > 0 && other < max(place, newest[x]); other++ {
			c.addMisses(place, other)
		}
		reads[x] = slices.Concat(c.reads, c.misses)
	}
	// A later start has all the commits of an earlier one. So go back from the last, and take the newest snapshot that
	// fits, which leaves the most room for the others.
	limit := int32(len(commits)) // the oldest snapshot of a later start
	nextLimit := limit
	previous := int64(order.InNever)
	places := order.Places(commits, len(p.Uses.Steps))
	snapshots := algo.Identity(len(commits)) // by place; a transaction without a start may have the newest
	for _, txns := range slices.Backward(bySnapshot(commits, starts, true /* joinEqual */)) {
		if at := starts.Snapshot[txns[0]]; at != previous {
			limit = nextLimit
			previous = at
		}
		snapshot := limit
		var all []replayedRead
		for _, x := range txns {
			snapshot = min(snapshot, newest[x])
			all = append(all, reads[x]...)
		}
		snapshot = newestSnapshot(all, snapshot, true /* oneSnapshot */)
		for _, x := range txns {
			if snapshot < oldest[x] {
				return false
			}
			snapshots[places[x]] = min(snapshot, places[x]) // its predecessors stand before it
		}
		nextLimit = min(nextLimit, snapshot)
	}
	return !slices.ContainsFunc(p.Rules.Hard, func(source order.Source) bool {
		return p.bindsStart(source) && snapshotLacksPredecessor(source.Relation, commits, snapshots, len(p.Uses.Steps))
	})
}

// snapshotBounds returns, for each transaction of commits with a start, the oldest snapshot that has all the commits
// before that start, and the newest that has none after it.
func snapshotBounds(commits []int32, starts *order.Starts) (oldest, newest []int32) {
	n := len(commits)
	// Both lists ascend. lowestFrom[s] is about the commits that the snapshot s lacks, and highestBefore[s] about the others.
	lowestFrom := slices.Repeat([]int64{order.OutNever}, n+1)
	highestBefore := slices.Repeat([]int64{order.InNever}, n+1)
	for at, x := range commits {
		highestBefore[at+1] = max(highestBefore[at], starts.EarliestCommit[x])
	}
	for at, x := range slices.Backward(commits) {
		lowestFrom[at] = min(lowestFrom[at+1], starts.LatestCommit[x])
	}
	oldest = make([]int32, len(starts.Snapshot))
	newest = make([]int32, len(starts.Snapshot))
	for _, x := range commits {
		if start := starts.Snapshot[x]; start != order.InNever {
			first, _ := slices.BinarySearch(lowestFrom, start)
			beyond, _ := slices.BinarySearch(highestBefore, start+1)
			oldest[x] = int32(first)
			newest[x] = int32(beyond - 1)
		}
	}
	return oldest, newest
}
