package causes

// This file finds the tails of a log that were rolled back, as when a new leader lacks the last writes of the old one.
//
// Positions point to such a tail: a later write has the same one, or a lower one. So does any change of the leader. Each
// candidate is then tested by a replay without its writes. If results still do not fit, the tail may have begun earlier,
// so the replay drops one more write of the old leader, and so on.

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

const (
	// maxTails is how many candidates are tested. Hints that mean nothing give any number.
	maxTails = 64
	// maxEarlierWrites is how many writes may be added to a tail for the sake of results alone.
	maxEarlierWrites = 1000
	// writesPerLeader is how many writes in a row a node must acknowledge on average, for the store to have leaders.
	writesPerLeader = 8
)

// rollbacks is the search for lost tails.
type rollbacks struct {
	*logReplay
	v      *history.View
	writes []int32 // the completed ones, by their calls
	// reigns splits writes wherever their node changes. It is nil unless the store has one leader at a time.
	reigns    [][]int32
	wrongKeys []int32 // those with wrong results if nothing is dropped
	writesAt  map[place]int
	isLost    map[int32]bool
	// unsettled has the times, on the clock of View.Call, at which reads may have seen a tail that was then lost.
	unsettled [][2]int64
}

// tail is a candidate for a scope.Loss.
type tail struct {
	scope.Loss
	// isProven says that the positions show the loss, even if no result depends on it.
	isProven bool
	// earlier has the writes that may belong to the tail too, the likeliest last.
	earlier []int32
	// from is when the tail began, and replaced is when the log had gone on without it.
	from, replaced int64
}

func newRollbacks(l *logReplay, wrong []scope.WrongResult) *rollbacks {
	e := l.e
	r := &rollbacks{logReplay: l, v: e.View, isLost: map[int32]bool{}}
	r.writes = algo.Filter(e.View.Positions(), func(x int32) bool { return e.Completed(x) && e.IsUpdate(x) })
	order.SortBy(r.writes, r.v.Call)
	r.wrongKeys = algo.SortedSet(algo.Map(wrong, func(w scope.WrongResult) int32 { return r.v.Key[w.Op] }))
	first := 0
	for i, x := range r.writes {
		if i+1 == len(r.writes) || r.v.Node[r.writes[i+1]] != r.v.Node[x] {
			r.reigns = append(r.reigns, r.writes[first:i+1])
			first = i + 1
		}
	}
	if len(r.reigns) > max(2, len(r.writes)/writesPerLeader) || r.v.NoRealTime() {
		r.reigns = nil
	}
	return r
}

// find returns the losses in the order of time, or nil.
func (r *rollbacks) find() (losses []scope.Loss) {
	byPositions := r.tailsByPositions()
	tails := slices.Clone(byPositions)
	for i := 0; i+1 < len(r.reigns) && r.wrongKeys != nil; i++ {
		reign, successor := r.reigns[i], r.reigns[i+1][0]
		isKnown := func(t *tail) bool { return r.reignAt(t.Writes[0]) == i }
		if !slices.ContainsFunc(byPositions, isKnown) {
			t := &tail{Loss: scope.Loss{Successor: successor, Replaced: -1}, earlier: r.inLogOrder(reign)}
			t.from, t.replaced = r.v.Call[successor], r.v.Ret[successor]
			tails = append(tails, t)
		}
	}
	algo.SortStableFunc(tails, func(a, b *tail) int { return cmp.Compare(a.from, b.from) })
	for i, t := range tails[:min(len(tails), maxTails)] {
		// Later results may depend on the next tail.
		until := int64(history.Never)
		if next := slices.IndexFunc(tails[i+1:], func(next *tail) bool { return next.from > t.replaced }); next >= 0 {
			until = tails[i+1+next].from
		}
		if r.test(t, until) {
			order.SortBy(t.Writes, r.v.Call)
			losses = append(losses, t.Loss)
		}
	}
	return losses
}

// reignAt returns the index of the last reign that had begun when x was called, or -1.
func (r *rollbacks) reignAt(x int32) int {
	return sort.Search(len(r.reigns), func(i int) bool { return r.v.Call[r.reigns[i][0]] > r.v.Call[x] }) - 1
}

// isAtLeader reports whether the node of x was the last to have acknowledged a write when x was called.
func (r *rollbacks) isAtLeader(x int32) bool {
	i := r.reignAt(x)
	return i >= 0 && r.v.Node[x] == r.v.Node[r.reigns[i][0]] && r.realTime.Precedes(r.reigns[i][0], x)
}

// isTakeover reports whether two operations went to different leaders.
func (r *rollbacks) isTakeover(old, successor int32) bool {
	return r.reigns != nil && r.v.Node[old] != r.v.Node[successor]
}

// inLogOrder returns some writes in the order of their positions if those can all be compared, and else as they are.
func (r *rollbacks) inLogOrder(writes []int32) []int32 {
	writes = slices.Clone(writes)
	if len(algo.GroupBy(writes, r.Clock.GroupOf)) == 1 {
		order.SortBy(writes, r.Clock.In)
	}
	return writes
}

// replacement is a write, and an operation of a log that went on without it.
type replacement struct {
	write, successor int32
	isProven         bool // see tail
}

// sharedPositions returns the writes whose position was given out again.
func (r *rollbacks) sharedPositions() (list []replacement) {
	for _, f := range r.e.Findings {
		if !f.SharesPosition {
			continue
		}
		for _, pair := range [][2]int32{{f.Ops[0], f.Ops[1]}, {f.Ops[1], f.Ops[0]}} {
			write, successor := pair[0], pair[1]
			hasLaterTerm := r.Clock.Precedes(write, successor)
			isLater := hasLaterTerm || !r.Clock.Precedes(successor, write) && r.realTime.Precedes(write, successor)
			if isLater && r.e.IsUpdate(write) {
				list = append(list, replacement{write, successor, hasLaterTerm || r.isTakeover(write, successor)})
			}
		}
	}
	return list
}

// lowerPositions returns the writes after which another write has a lower position, or another leader has no higher one.
// It compares only the given operations.
func (r *rollbacks) lowerPositions(ops []int32) (list []replacement) {
	order.SortBy(ops, r.realTime.In)
	for _, group := range algo.GroupBy(ops, r.Clock.GroupOf) {
		lowest := slices.Clone(group) // from each index on
		for i := len(group) - 2; i >= 0; i-- {
			if r.Clock.Out[lowest[i+1]] < r.Clock.Out[lowest[i]] {
				lowest[i] = lowest[i+1]
			}
		}
		for _, write := range algo.Filter(group, r.e.IsUpdate) {
			i := sort.Search(len(group), func(i int) bool { return r.realTime.Precedes(write, group[i]) })
			if i == len(group) {
				continue
			}
			// One leader may give a batch of writes the same position, and may serve stale reads.
			successor := lowest[i]
			isTakeover := r.isTakeover(write, successor) && !r.Clock.Precedes(write, successor)
			if isTakeover || r.e.IsUpdate(successor) && r.Clock.Precedes(successor, write) {
				list = append(list, replacement{write, successor, isTakeover})
			}
		}
	}
	return list
}

// readsOfLeaders returns the reads that show how far the log of a leader went. A read that is behind that leader's own
// first write is only stale.
func (r *rollbacks) readsOfLeaders() []int32 {
	type reignAndGroup struct {
		reign int
		group int32
	}
	firstWrite := map[reignAndGroup]int32{}
	for i, reign := range r.reigns {
		for _, x := range slices.Backward(reign) {
			firstWrite[reignAndGroup{i, r.Clock.GroupOf(x)}] = x
		}
	}
	return algo.Filter(slices.Concat(r.Lines...), func(x int32) bool {
		if r.e.IsUpdate(x) || !r.isAtLeader(x) {
			return false
		}
		write, has := firstWrite[reignAndGroup{r.reignAt(x), r.Clock.GroupOf(x)}]
		return !has || !r.realTime.Precedes(write, x) || !r.Clock.Precedes(x, write)
	})
}

// isEachKeyInOrder reports whether all results fit, and the writes to each key have positions that rise with time.
func (r *rollbacks) isEachKeyInOrder() bool {
	return r.wrongKeys == nil && algo.All(r.Lines, func(line []int32) bool {
		writes := algo.Filter(line, r.e.IsUpdate)
		for i := 1; i < len(writes); i++ {
			before, after := writes[i-1], writes[i]
			if r.placeOf(before) == r.placeOf(after) || r.realTime.Precedes(after, before) {
				return false
			}
		}
		return true
	})
}

// tailsByPositions joins the writes that were replaced into tails.
func (r *rollbacks) tailsByPositions() (tails []*tail) {
	v := r.v
	list := slices.Concat(r.sharedPositions(), r.lowerPositions(slices.Clone(r.writes)))
	if len(r.reigns) > 1 { // a new leader's read shows what it lacks, even of a key that is not written again
		list = append(list, r.lowerPositions(slices.Concat(r.writes, r.readsOfLeaders()))...)
	}
	// Versions per key, or a log per shard, also go back from one write to the next, although nothing is lost.
	if !algo.All(list, func(next replacement) bool { return next.isProven }) && r.isEachKeyInOrder() {
		return nil
	}
	algo.SortStableFunc(list, func(a, b replacement) int { return r.e.ByCall(a.write, b.write) })
	var t *tail
	var lastSuccessor int64 // the latest call of a successor of t
	for _, next := range list {
		if t == nil || v.Node[next.write] != v.Node[t.Replaced] || v.Call[next.write] > lastSuccessor {
			t = &tail{Loss: scope.Loss{Successor: next.successor, Replaced: next.write}, from: v.Call[next.write]}
			t.replaced, lastSuccessor = v.Ret[next.successor], v.Call[next.successor]
			tails = append(tails, t)
		}
		t.Writes = append(t.Writes, next.write) // complete removes repeats
		t.isProven = t.isProven || next.isProven
		t.replaced = min(t.replaced, v.Ret[next.successor])
		lastSuccessor = max(lastSuccessor, v.Call[next.successor])
	}
	tails = tails[:min(len(tails), maxTails)]
	if tails != nil {
		r.writesAt = map[place]int{}
		for _, x := range r.writes {
			r.writesAt[r.placeOf(x)]++
		}
	}
	for _, t := range tails {
		r.complete(t)
	}
	return tails
}

// place is a position, with the group of those to which it can be compared.
type place struct {
	group    int32
	position int64
}

func (r *rollbacks) placeOf(x int32) place { return place{r.Clock.GroupOf(x), r.Clock.In[x]} }

// complete adds the writes that must have been lost with those of t, and sets t.earlier.
func (r *rollbacks) complete(t *tail) {
	first := t.Replaced
	t.Writes = slices.Compact(t.Writes)
	isInTail := algo.Set(t.Writes)
	if r.isTakeover(first, t.Successor) {
		// What a leader acknowledged after a write that its successor lacks cannot have reached the successor either.
		t.earlier = r.reigns[r.reignAt(first)]
		for _, x := range t.earlier {
			isInTail[x] = isInTail[x] || r.realTime.Precedes(first, x) || r.Clock.Precedes(first, x)
		}
	} else {
		t.earlier = algo.Filter(r.writes, func(x int32) bool { return r.v.Node[x] == r.v.Node[first] && r.e.ByCall(x, first) < 0 })
		for _, x := range t.earlier {
			isInTail[x] = isInTail[x] || r.placeOf(x) == r.placeOf(t.Successor) && r.realTime.Precedes(x, t.Successor)
		}
		// A clock that steps back gives lower positions too, but hardly the same ones again.
		isGivenAgain := func(x int32) bool { return r.writesAt[r.placeOf(x)] > 1 }
		t.isProven = t.isProven || r.Clock.Precedes(t.Successor, t.Writes[len(t.Writes)-1]) && algo.Count(t.Writes, isGivenAgain) > 1
	}
	maps.DeleteFunc(isInTail, func(_ int32, isIn bool) bool { return !isIn })
	t.Writes = algo.SortedFunc(algo.SortedKeys(isInTail), r.e.ByCall)
	t.earlier = r.inLogOrder(algo.Filter(t.earlier, func(x int32) bool { return !isInTail[x] }))
}

// test reports whether the results up to a time fit without the writes of t, to which it may add earlier ones. If so, the
// writes count as lost from then on.
func (r *rollbacks) test(t *tail, until int64) bool {
	t.Writes = slices.DeleteFunc(t.Writes, func(x int32) bool { return r.isLost[x] })
	keyOf := func(x int32) int32 { return r.v.Key[x] }
	isDropped := algo.Set(t.Writes)
	fits := func(key int32) bool {
		wrong, isFinished := r.firstWrong(key, t, algo.Filter(r.Lines[key], func(x int32) bool { return !isDropped[x] }), until)
		return wrong < 0 && isFinished
	}
	ownKeys := algo.SortedSet(algo.Map(t.Writes, keyOf))
	failing := algo.Filter(algo.SortedSet(slices.Concat(ownKeys, r.wrongKeys)), func(key int32) bool { return !fits(key) })
	ownKeysFit := len(algo.Minus(failing, ownKeys)) == len(failing)

	shortest := *t
	for _, x := range slices.Backward(t.earlier) {
		if len(failing) == 0 || r.work <= 0 || len(t.Writes)-len(shortest.Writes) == maxEarlierWrites {
			break
		}
		t.Writes = append(t.Writes, x)
		isDropped[x] = true
		t.from = min(t.from, r.v.Call[x])
		failing = slices.DeleteFunc(failing, func(key int32) bool { return key == keyOf(x) })
		if !fits(keyOf(x)) {
			failing = append(failing, keyOf(x))
		}
	}
	if len(failing) > 0 { // those keys may have another bug
		if *t = shortest; !ownKeysFit {
			return false
		}
	}

	t.Witness = -1
	for _, key := range algo.SortedSet(algo.Map(t.Writes, keyOf)) {
		if wrong := r.witness(key, t, until); wrong >= 0 && (t.Witness < 0 || r.e.ByReturn(wrong, t.Witness) < 0) {
			t.Witness = wrong
		}
	}
	// Without evidence from positions, one missing write may as well be a stale read. Single changes tell both.
	isShown := t.isProven || t.Witness >= 0 && (t.Replaced >= 0 || len(t.Writes) > 1)
	if !isShown || len(t.Writes) == 0 {
		return false
	}
	for _, x := range t.Writes {
		r.isLost[x] = true
	}
	r.unsettled = append(r.unsettled, [2]int64{t.from, t.replaced})
	return true
}

// witness returns a result of a key that does not fit a log with the writes of t, or -1. If the results fit in the
// order of the calls, the positions may come from skewed clocks, and then only a proven tail has a witness.
func (r *rollbacks) witness(key int32, t *tail, until int64) int32 {
	wrong, _ := r.firstWrong(key, t, r.Lines[key], until)
	if wrong < 0 || t.isProven || t.Replaced < 0 {
		return wrong
	}
	byTime := slices.Clone(r.Lines[key])
	order.SortBy(byTime, r.v.Call)
	if stillWrong, _ := r.firstWrong(key, t, byTime, until); stillWrong < 0 {
		return -1
	}
	return wrong
}

// firstWrong replays some operations of a key up to a time, and returns the first wrong result since t began, or -1.
// It leaves out the reads that may have seen a lost tail: those at the time, and those at other nodes than the leader.
func (r *rollbacks) firstWrong(key int32, t *tail, line []int32, until int64) (wrong int32, isFinished bool) {
	v := r.v
	unsettled := append(slices.Clone(r.unsettled), [2]int64{t.from, t.replaced})
	line = algo.Filter(line, func(x int32) bool {
		if r.e.IsUpdate(x) {
			return v.Call[x] < until && !r.isLost[x]
		}
		overlaps := func(span [2]int64) bool { return v.Ret[x] >= span[0] && v.Call[x] <= span[1] }
		return v.Ret[x] < until && !slices.ContainsFunc(unsettled, overlaps) && (r.reigns == nil || r.isAtLeader(x))
	})
	k := r.replayOf(key)
	k.IgnoreGaps()
	k.Spend(int64(len(r.Lines[key])))
	wrong = -1
	course := k.through(line, func(x int32) bool {
		if v.Ret[x] >= t.from {
			wrong = x
		}
		return wrong < 0
	})
	r.work = k.Work
	return wrong, course.IsFinished
}
