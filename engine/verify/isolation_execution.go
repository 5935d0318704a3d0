package verify

// This file decides whether an isolation level allows a transaction to commit next. isolation.go uses it to replay
// one commit order, or to try all orders of a few transactions.
//
// An execution keeps, for each cell, the versions that the transactions committed so far have left. To commit a
// transaction, it looks for a version for each read that gives the recorded result and that the level's readRule
// allows, and then appends the transaction's own versions. For example, T1 writes x=1 and y=1, and T2 then reads
// x=1 and y=null. Under anyVersion, T2 can commit, with T1's x and the initial y. Under atomicView it cannot: T1
// is a source of T2, so T2 must see T1's y.
//
// When values repeat, a read fits several versions, so the code backtracks. Its functions take a continuation,
// rest, which checks the remaining transactions, and they undo their changes when rest returns. This can take
// exponential time, which maxTries bounds.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// maxTries bounds the commits and the choices of versions that are tried. Beyond it every attempt fails, so the
// caller must compare tries with it, and test gaveUp, before it trusts a failure.
const maxTries = 20_000_000

// version is the content of a cell as one transaction left it.
type version struct {
	// txn is the transaction that wrote the version, or -1 for the initial version.
	txn int32
	content
}

// execution commits transactions one by one, by the definition of an isolation level. Call load
// (isolation_steps.go) before the first commit.
type execution struct {
	uses *spec.CellUses
	rule readRule
	// levelOrders reports whether the level puts a before b, by session order or real time.
	levelOrders func(a, b int32) bool
	// hintsOrder reports whether the oracles put a before b. It is nil without oracles.
	hintsOrder func(a, b int32) bool
	// respectsOrder reports whether a whole commit order agrees with commitsFirst.
	respectsOrder func(order []int32) bool
	// atSnapshots, if not nil, makes a read with an exact position commit at its snapshot. Any execution can be
	// rearranged like that, but the order of a pass need not be.
	atSnapshots *positioned
	// starts is nil unless the transactions are held to their start timestamps (isolation_starts.go).
	starts *Starts

	// variants lists, by transaction, the reads and updates that it may have done. Only a pending transaction with
	// deletes has more than one variant: each delete either removed a row, and is a write of null, or found none,
	// and is a read of null.
	variants [][]variant
	// outsideValues lists, by cell, the values written by transactions that are not being checked.
	outsideValues      map[int32][]history.Value
	hasSeveralVariants bool // some transaction has several variants
	// gaveUp says that some choices were too many to try, so that a failure proves nothing.
	gaveUp bool

	// order is the commit order so far.
	order []int32
	// place is, by transaction, its index in order, or -1 if it has not committed.
	place []int
	// committed has, by transaction in order, the variant that it committed.
	committed []*variant
	// versions lists the versions of each cell, oldest first. Index 0 is the initial version.
	versions [][]version
	// sources lists, by transaction, the transactions that it directly depends on.
	sources [][]int32
	// tries counts the work done, against maxTries.
	tries int
}

// commitsFirst reports whether the level or the hints require a to commit before b.
func (e *execution) commitsFirst(a, b int32) bool {
	return e.levelOrders(a, b) || a != b && e.hintsOrder != nil && e.hintsOrder(a, b)
}

// commit reports whether x can commit next in such a way that rest then returns true. The order and the versions
// are restored before commit returns. It is the caller who keeps to commitsFirst.
func (e *execution) commit(x int32, rest func() bool) bool {
	e.tries++
	if e.tries > maxTries || e.atSnapshots.splitsSnapshot(e.order, x) {
		return false
	}
	return slices.ContainsFunc(e.variants[x], func(t variant) bool { return e.commitVariant(x, &t, rest) })
}

// commitVariant is commit for the variant t of x. readsOf returns the reads of t, with each scan replaced by its
// misses. The rows that a scan did return are among the reads already, and share its step.
func (e *execution) commitVariant(x int32, t *variant, rest func() bool) bool {
	apply := func() bool {
		e.committed[x] = t
		defer e.apply(x, t.updates)()
		return rest()
	}
	switch e.rule {
	case anyWrite:
		return apply()
	case anyVersion, latestRows:
		return !slices.ContainsFunc(e.readsOf(t), e.hasNoVersion) && apply()
	// chooseVersions starts with no versions chosen and no sources. Here any choice will do for the later
	// transactions.
	case monotonicView, atomicView:
		return e.chooseVersions(x, e.readsOf(t), nil, nil, 0, func() bool { return true }) && apply()
	// The choice of sources constrains later transactions, so rest must be tried for every choice.
	case causalView:
		return e.chooseVersions(x, e.readsOf(t), nil, nil, 0, apply)
	case parallelSnapshot:
		return e.chooseOldest(x, e.readsOf(t), t.updates) && apply()
	}
	return e.hasSnapshot(x, e.readsOf(t), t.updates) && apply()
}

// hasNoVersion reports whether no allowed version gives the result of r. It serves the rules anyVersion and
// latestRows, under which the reads of a transaction do not constrain each other.
func (e *execution) hasNoVersion(r txnRead) bool {
	for i := range slices.Backward(e.versions[r.Cell]) {
		// Under latestRows, only a miss of a scan may go on to older versions.
		if fits := e.fits(&r, i); fits || e.rule == latestRows && r.wouldMatch == nil {
			return !fits
		}
	}
	return true
}

// chooseOldest reports whether the reads of x are allowed under parallelSnapshot, and records x's sources. It
// gives each read the oldest version that fits and that no transaction in the causal past of x has overwritten.
// Under this rule a later version of a cell depends on the earlier ones, so no other choice gives x a smaller
// past, and no backtracking is needed.
func (e *execution) chooseOldest(x int32, reads []txnRead, updates []spec.CellUse) bool {
	// past marks the transactions that x depends on, directly or not.
	past := make([]bool, len(e.place))
	addToPast := func(a int32) (grew bool) {
		if a < 0 || past[a] {
			return false
		}
		e.sources[x] = append(e.sources[x], a)
		for stack := []int32{a}; len(stack) > 0; {
			ancestor := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if !past[ancestor] {
				past[ancestor] = true
				stack = append(stack, e.sources[ancestor]...)
			}
		}
		return true
	}
	e.sources[x] = nil
	for _, a := range slices.Backward(e.order) {
		if !past[a] && e.levelOrders(a, x) {
			addToPast(a)
		}
	}
	for _, s := range updates {
		list := e.versions[s.Cell]
		addToPast(list[len(list)-1].txn)
	}
	for k := 0; k < len(reads); k++ {
		r := &reads[k]
		list := e.versions[r.Cell]
		// Start at the newest version whose writer is in the past of x.
		i := sort.Search(len(list)-1, func(i int) bool { return !past[list[i+1].txn] })
		for i < len(list) && !e.fits(r, i) {
			i++
		}
		if i == len(list) {
			return false
		} else if addToPast(list[i].txn) {
			// The past has grown, so the reads before this one may need newer versions. Start again.
			k = -1
		}
	}
	return true
}

// apply appends x to the commit order and adds one version to each cell that x updates.
func (e *execution) apply(x int32, updates []spec.CellUse) (undo func()) {
	var cells []int32
	for _, s := range updates {
		list := e.versions[s.Cell]
		if last := list[len(list)-1]; last.txn != x {
			list = append(list, version{txn: x, content: last.content})
			cells = append(cells, s.Cell)
		}
		list[len(list)-1].content = list[len(list)-1].after(s)
		e.versions[s.Cell] = list
	}
	e.place[x] = len(e.order)
	e.order = append(e.order, x)
	return func() {
		e.place[x] = -1
		e.order = e.order[:len(e.order)-1]
		for _, cell := range cells {
			e.versions[cell] = e.versions[cell][:len(e.versions[cell])-1]
		}
	}
}

// fits reports whether version i of r's cell gives the result of r. A read of a list that follows its own
// transaction's append fits only the latest version, because that is the version which the append extends.
func (e *execution) fits(r *txnRead, i int) bool {
	list := e.versions[r.Cell]
	return (r.Kind != spec.CellReadList || r.ownUpdates == nil || i == len(list)-1) && r.returns(list[i].content)
}

// hasSnapshot reports whether all reads of x fit the state after one prefix e.order[:n] of the commit order, under
// prefixView and the stronger rules. It tries the longest prefix first.
func (e *execution) hasSnapshot(x int32, reads []txnRead, updates []spec.CellUse) bool {
	for n := len(e.order); ; n-- {
		if !slices.ContainsFunc(reads, func(r txnRead) bool {
			// The version to read is the last one written within the prefix.
			later := e.versions[r.Cell][1:]
			return !e.fits(&r, sort.Search(len(later), func(i int) bool { return e.place[later[i].txn] >= n }))
		}) {
			return true
		}
		// Try a shorter prefix, unless x must see the last transaction of this prefix.
		conflicts := func(s spec.CellUse) bool {
			return e.versions[s.Cell][len(e.versions[s.Cell])-1].txn == e.order[n-1]
		}
		if n == 0 || e.rule == latestVersion || e.levelOrders(e.order[n-1], x) || e.atSnapshots.isExactRead(x) ||
			e.rule == snapshotView && slices.ContainsFunc(updates, conflicts) {
			return false
		}
	}
}

// chooseVersions searches for a version for each read of x, such that the rule holds and rest returns true. It
// serves monotonicView, atomicView and causalView, and calls itself once for each read.
//
// chosen has the indexes of the versions chosen for the first reads, and sources the transactions that these reads
// have seen. sources[:earlier] come from steps before the step of the last chosen read. The distinction matters
// under monotonicView, where the reads of one scan do not constrain each other.
func (e *execution) chooseVersions(x int32, reads []txnRead, chosen []int, sources []int32, earlier int,
	rest func() bool) bool {
	e.sources[x] = sources
	// The newest source may have made an earlier choice too old.
	for k, i := range chosen {
		if e.rule >= atomicView && e.mustSeeNewer(x, reads[k].Cell, i) {
			return false
		}
	}
	if len(chosen) == len(reads) {
		return rest()
	}
	r := &reads[len(chosen)]
	if len(chosen) == 0 || r.step != reads[len(chosen)-1].step {
		earlier = len(sources)
	}
	versions := slices.Backward(e.versions[r.Cell])
	// For a miss, try the oldest version first. The initial version often fits, and adds no source.
	if r.wouldMatch != nil {
		versions = slices.All(e.versions[r.Cell])
	}
	for i := range versions {
		e.sources[x] = sources[:earlier]
		if e.tries > maxTries || !e.fits(r, i) || e.rule == monotonicView && e.mustSeeNewer(x, r.Cell, i) {
			continue
		}
		// The writer of version i becomes a source, unless the real writer is not among the transactions being
		// checked (sourceIgnored). A read of a set has seen the writers of all versions up to i.
		withSources := sources
		for j := i; j > 0 && !r.sourceIgnored && (j == i || r.Kind == spec.CellReadSet); j-- {
			withSources = append(withSources, e.versions[r.Cell][j].txn)
		}
		e.tries++
		if e.chooseVersions(x, reads, append(chosen, i), withSources, earlier, rest) {
			return true
		}
	}
	return false
}

// mustSeeNewer reports whether x, given its sources, has to see a version of the cell that is newer than version
// i.
func (e *execution) mustSeeNewer(x, cell int32, i int) bool {
	later := e.versions[cell][i+1:]
	sees := func(b, a int32) bool {
		return slices.Contains(e.sources[b], a) || e.rule >= atomicView && e.levelOrders(a, b)
	}
	if e.rule != causalView || len(later) == 0 {
		return slices.ContainsFunc(later, func(v version) bool { return sees(x, v.txn) })
	}
	// informed collects the writers of newer versions, and all transactions with such a writer in their causal
	// past.
	var informed []int32
	for _, b := range e.order[e.place[later[0].txn]:] {
		if len(later) > 0 && later[0].txn == b {
			informed = append(informed, b)
			later = later[1:]
		} else if slices.ContainsFunc(informed, func(a int32) bool { return sees(b, a) }) {
			informed = append(informed, b)
		}
	}
	return slices.ContainsFunc(informed, func(a int32) bool { return sees(x, a) })
}

// dirtyListReadsFit checks the reads of lists at read-uncommitted, which needs the complete commit order. Under
// any other rule it returns true.
//
// An element is dirty if a failed or pending transaction appended it, even if a completed one did too. In the
// result of a read, an element that is not dirty must come after all elements that completed transactions appended
// before it.
func (e *execution) dirtyListReadsFit() bool {
	if e.rule != anyWrite {
		return true
	}
	pendingWrites := map[cellValue]bool{}
	committed := map[int32][]history.Value{}
	for x, steps := range e.uses.Steps {
		for i := 0; e.uses.Pending[x] && i < len(steps); i++ {
			pendingWrites[cellValue{cell: steps[i].Cell, value: steps[i].Value}] = true
		}
	}
	for _, x := range e.order {
		// Under anyWrite, each transaction has only one variant.
		for _, s := range e.variants[x][0].updates {
			if !e.uses.Pending[x] && s.Value != history.Absent {
				committed[s.Cell] = append(committed[s.Cell], s.Value)
			}
		}
	}
	for _, x := range e.order {
		for _, r := range e.variants[x][0].reads {
			dirty := func(v history.Value) bool {
				return pendingWrites[cellValue{cell: r.Cell, value: v}] || e.uses.Aborted(r.Cell, v)
			}
			if r.Kind == spec.CellReadList &&
				!isDirtyPrefix(r.List, slices.Concat(e.versions[r.Cell][0].elems, committed[r.Cell]), dirty) {
				return false
			}
		}
	}
	return true
}

// isDirtyPrefix reports whether read is a prefix of list, except that read may have additional dirty elements, or
// have dirty elements earlier than list does.
func isDirtyPrefix(read, list []history.Value, dirty func(history.Value) bool) bool {
	dirtySeen := map[history.Value]int{}
	for _, v := range read {
		if dirty(v) {
			dirtySeen[v]++
			continue
		}
		for ; len(list) > 0 && dirtySeen[list[0]] > 0; list = list[1:] {
			dirtySeen[list[0]]--
		}
		if len(list) == 0 || list[0] != v {
			return false
		}
		list = list[1:]
	}
	return true
}
