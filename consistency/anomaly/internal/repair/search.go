package repair

// This file searches for a long order under one hypothesis.
//
// The search works in rounds. A round begins at the dead end of the best order so far, and looks for the fewest
// departures from that order which get past the dead end, as limited discrepancy search does (Harvey and Ginsberg,
// 1995). A departure is another order of overlapping calls, a pending write or a fault. Its cost grows only with the
// logarithm of its distance from the dead end. So a single fault far back is tried before several departures nearby.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// The costs of departures, without their distance.
const (
	detourCost   = 2 // for passing over a legal step
	pendingCost  = 4
	faultCost    = 7
	maxFaultCost = 4 * faultCost // see costOfFault
	// With hints, these replace pendingCost.
	inGapCost      = 0
	withoutGapCost = 14
)

// maxPendingChoices is how many of the latest pending writes are tried at each point.
const maxPendingChoices = 24

// search is the state of the search under one hypothesis.
type search struct {
	d *Diagnosis
	Hypothesis
	// furtherFaultCost is the cost of one fault more than the guide has; see retryWithFewerFaults.
	furtherFaultCost int32

	// guide has the nodes of the best order when the round began, and place the index in guide of each operation, or -1.
	guide []*node
	place []int32
	// culprit is the first of the operations that cannot follow the guide, or -1.
	culprit int32
	tasks   []task
	queue   algo.Heap // indexes into tasks: the cheapest first, and among those the newest
	visited map[configuration]*node

	// best explains the most results, with the fewest faults. It was found by a task that cost bestCost.
	best     *node
	bestCost int32
	// deadEnds has the best order of each round that is over.
	deadEnds     []deadEnd
	stalled      int // the tasks of this round that were run before a better order was found
	hardestRound int // the most tasks of any of deadEnds
	// spent is the work of all rounds, and spentStalled that of this one.
	spent, spentStalled int64
	standing
	// onNewNode, unless it is nil, is called with each order that is tried.
	onNewNode func(*node)
}

// deadEnd is the best order of a round, with the number of tasks that it took to find.
type deadEnd struct {
	*node
	tasks int
}

// configuration is what the continuations of an order depend on. Orders that differ only in their pending writes count
// as one, and the shortest is the likeliest.
type configuration struct {
	placed uint64
	state  int32
	// earlier is a hash of the last few states, if a fault may go back to them.
	earlier uint64
	delayed *node
}

// task is a way to continue the order that ends at a node.
type task struct {
	run  func(s *search, t task)
	node *node
	cost int32 // of the departures, including any that run makes
	// next is the index of the step in the guide that would follow now.
	next int32
	// ops has the operations that are left to try, or chance the fault.
	ops    []int32
	chance chance
	rank   int32 // of a relevant step
	// delayed is the node of the guide whose call waits, or nil; see delays.go.
	delayed *node
}

func (d *Diagnosis) newSearch(h Hypothesis) *search {
	s := &search{d: d, Hypothesis: h, furtherFaultCost: faultCost, best: d.longest, place: slices.Repeat([]int32{-1}, d.view.N)}
	s.beginRound()
	return s
}

// beginRound makes the best order the guide.
func (s *search) beginRound() {
	d := s.d
	s.setGuide()
	s.deadEnds = append(s.deadEnds, deadEnd{node: s.best, tasks: s.stalled})
	s.hardestRound = max(s.hardestRound, s.stalled)
	s.stalled = 0
	s.spentStalled = 0
	s.tasks = s.tasks[:0]
	s.queue = s.queue[:0]
	s.visited = map[configuration]*node{}
	if s.best.results == d.completed {
		return
	}
	s.culprit = -1
	if refused := d.ready(s.best); len(refused) > 0 {
		s.culprit = slices.MinFunc(refused, func(a, b int32) int { return cmp.Compare(d.view.Ret[a], d.view.Ret[b]) })
	}
	d.estimateStepWork(s.best.state)
	s.push(task{run: (*search).goBack, node: s.best, cost: -faultCost})
	if s.Kind != none && s.Kind != Rollback && s.culprit >= 0 {
		s.push(task{run: (*search).goBackToRelevant, node: s.best, cost: s.costOfFault(s.best) + 2*log2(nearSteps/2)})
	}
}

// retryWithFewerFaults takes a hopeless search back to the order that it has kept, or else to its first fault, and makes
// faults cost more. The search may have used a fault where a few pending writes or detours were needed, and then more
// faults to make up for it.
func (s *search) retryWithFewerFaults() {
	if s.furtherFaultCost >= maxFaultCost {
		return
	}
	s.furtherFaultCost *= 2
	s.best = cmp.Or(s.kept, s.deadEnds[1].node)
	at := slices.IndexFunc(s.deadEnds, func(end deadEnd) bool { return end.node == s.best })
	s.stalled = s.deadEnds[at].tasks // beginRound adds this dead end again
	s.deadEnds = s.deadEnds[:at]
	s.beginRound()
	s.updateStanding()
}

// setGuide replaces the part of the guide in which the best order differs.
func (s *search) setGuide() {
	var added []*node
	n := s.best
	for ; n != nil && (int(n.length) >= len(s.guide) || s.guide[n.length] != n); n = n.parent {
		added = algo.AppendDoubling(added, n)
	}
	shared := int(s.best.length) + 1 - len(added)
	for _, dropped := range s.guide[shared:] {
		if dropped.op != inserted {
			s.place[dropped.op] = -1
		}
	}
	slices.Reverse(added)
	s.guide = append(s.guide[:shared], added...)
	for _, n := range added {
		if n.op != inserted {
			s.place[n.op] = n.length
		}
	}
	s.d.Spend(int64(len(added) / 2))
}

func (s *search) guideEnd() *node { return s.guide[len(s.guide)-1] }

func (s *search) push(t task) {
	s.tasks = algo.AppendDoubling(s.tasks, t)
	s.queue.Push(int64(t.cost)<<32-int64(len(s.tasks)), int32(len(s.tasks)-1))
}

// isOver reports whether nothing is left to try.
func (s *search) isOver() bool { return len(s.queue) == 0 }

// runTask runs the cheapest task, and reports whether that has ended a round. The search must not be over.
func (s *search) runTask() (hasAdvanced bool) {
	before := s.d.Work
	s.d.Spend(taskWork)
	t := s.tasks[s.queue.Pop()]
	t.run(s, t)
	if s.best == s.guideEnd() {
		s.stalled++
	}
	s.spent += before - s.d.Work
	s.spentStalled += before - s.d.Work
	// A better order is followed for as long as that needs no further departure.
	if s.best != s.guideEnd() && (s.isOver() || s.tasks[s.queue[0].Value].cost > s.bestCost || s.best.results == s.d.completed) {
		s.beginRound()
		return true
	}
	return false
}

// distanceCost returns what a departure after the node n costs for its distance from the dead end.
func (s *search) distanceCost(n *node) int32 {
	distance := min(1+max(0, s.guideEnd().results-n.results), maxLookBack)
	return log2(distance * distance)
}

// startCost returns the cost with which an order leaves the guide at the node n. One that leaves it before its last
// fault has a fault to spare, so that a wrong guess is replaced before another fault is added to make up for it.
func (s *search) startCost(n *node) int32 {
	if n.fault != s.guideEnd().fault {
		return -faultCost
	}
	return 0
}

// costOfFault returns what a fault after the node n costs, without its distance.
func (s *search) costOfFault(n *node) int32 {
	switch {
	case n.fault == nil || n.faults() < s.guideEnd().faults():
		return faultCost
	case s.Kind == Rollback && !s.isCredible(): // a second rollback can make up for nearly any mistake in the first
		return maxFaultCost
	}
	return s.furtherFaultCost
}

// goBack offers the departures from one node of the guide, and then goes on with the node before.
func (s *search) goBack(t task) {
	n := t.node
	s.visit(n, nil)
	s.offerDelay(n)
	if n.parent != nil && (s.guideEnd().length-n.length < maxLookBack || s.Kind == none) {
		s.push(task{run: (*search).goBack, node: n.parent, cost: s.distanceCost(n.parent) - faultCost})
	}
	s.push(task{run: (*search).extend, node: n, cost: s.startCost(n), next: n.length + 1})
}

// goBackToRelevant offers the faults around the next earlier change that seems to bear on the culprit. Its distance
// counts only such changes.
func (s *search) goBackToRelevant(t task) {
	const stepsPerTask = 32
	n := t.node
	for range stepsPerTask {
		if n.parent == nil || s.guideEnd().length-n.length >= maxLookBack {
			return
		}
		s.d.Spend(taskWork)
		if n.op != inserted && n.changes() && s.d.isRelevant(s.culprit, n.step()) {
			s.push(task{run: (*search).listFaults, node: n.parent, cost: t.cost, next: n.length})
			s.push(task{run: (*search).listFaults, node: n, cost: t.cost, next: n.length + 1})
			t.rank++
			t.cost += log2(t.rank+1) - log2(t.rank)
			n = n.parent
			break
		}
		n = n.parent
	}
	t.node = n
	s.push(t)
}

// visit reports whether n is the best order so far of its configuration, and remembers it.
func (s *search) visit(n, delayed *node) bool {
	c := configuration{placed: n.placed, state: n.state, delayed: delayed}
	switch s.Kind {
	case Race, Torn, Stale:
		c.earlier = n.hashOfEarlierStates(1)
	case Rollback:
		c.earlier = n.hashOfEarlierStates(3)
	}
	if known := s.visited[c]; known != nil && cmp.Or(cmp.Compare(known.faults(), n.faults()), cmp.Compare(known.length, n.length)) <= 0 {
		return false
	}
	s.visited[c] = n
	return true
}

// add continues the order of t with a step. f is the step's fault, or nil.
func (s *search) add(t task, op, state int32, f *fault) {
	n := s.d.child(t.node, op, state)
	n.fault = cmp.Or(f, n.fault)
	if t.delays(op) {
		t.delayed = nil
	}
	if !s.visit(&n, t.delayed) {
		return
	}
	if s.onNewNode != nil {
		s.onNewNode(&n)
	}
	isShorter := n.results == s.best.results && n.faults() < s.best.faults()
	if n.results > s.best.results || isShorter {
		s.best = &n
		s.bestCost = t.cost
	}
	next := t.next
	if op != inserted && s.place[op] >= 0 {
		next = s.place[op] + 1
	}
	s.push(task{run: (*search).extend, node: &n, cost: t.cost, next: next, delayed: t.delayed})
}

// readyAfter returns the completed operations that may follow the node n, the likeliest first.
func (s *search) readyAfter(n *node) []int32 {
	d := s.d
	ready := slices.DeleteFunc(d.ready(n), func(x int32) bool { return !d.allows(n, x) })
	algo.Sort32Func(ready, s.byLikelihood)
	return ready
}

// byLikelihood sorts completed operations as the guide has them. The others follow: first the reads, and then the
// writes by LikelyPlace, or else by the middle of their intervals.
func (s *search) byLikelihood(a, b int32) int {
	d := s.d
	if s.place[a] != s.place[b] {
		return cmp.Compare(uint32(s.place[a]), uint32(s.place[b])) // -1 becomes the greatest
	}
	if d.isRead(a) != d.isRead(b) {
		return algo.OneIf(d.isRead(b)) - algo.OneIf(d.isRead(a))
	}
	if likely := d.LikelyPlace; likely != nil && likely[a] != likely[b] {
		return cmp.Compare(uint32(likely[a]), uint32(likely[b]))
	}
	v := d.view
	return cmp.Or(cmp.Compare(v.Call[a]/2+v.Ret[a]/2, v.Call[b]/2+v.Ret[b]/2), cmp.Compare(a, b))
}

// extend takes the likeliest step after an order, and offers the departures from it.
func (s *search) extend(t task) {
	d := s.d
	n := t.node
	t.ops = s.readyAfter(n)
	t.delay()
	distance := s.distanceCost(n)
	if len(d.pending) > 0 && t.delayed == nil {
		cost := int32(pendingCost)
		if d.log != nil && d.hasRoom(n, t.ops) {
			cost = inGapCost + 1
		} else if d.log != nil {
			cost = withoutGapCost
		}
		s.push(task{run: (*search).listPending, node: n, cost: t.cost + cost + distance, next: t.next})
	}
	if s.Kind != none {
		cost := t.cost + s.costOfFault(n) + distance
		s.push(task{run: (*search).listFaults, node: n, cost: cost, next: t.next, delayed: t.delayed})
	}
	if cost, isFollowed := s.followDeparture(t); isFollowed {
		t.run = (*search).tryCompleted
		t.cost += cost
		s.push(t)
		return
	}
	s.tryCompleted(t)
}

// followDeparture repeats the next step of the guide, if that is a pending write or has a fault. If it can, it returns
// the cost of doing otherwise.
func (s *search) followDeparture(t task) (costOfOthers int32, isFollowed bool) {
	d := s.d
	var guided *node
	switch {
	case int(t.next) < len(s.guide) && (s.guide[t.next].op == inserted || d.view.Info[s.guide[t.next].op]):
		guided = s.guide[t.next]
	case len(t.ops) > 0 && s.place[t.ops[0]] >= 0 && s.guide[s.place[t.ops[0]]].isFaulty():
		guided = s.guide[s.place[t.ops[0]]]
	default:
		return 0, false
	}
	costOfOthers = detourCost + s.distanceCost(t.node)
	t.next = guided.length + 1
	if !guided.isFaulty() {
		isAllowed := d.frontier.Ready(guided.op) && d.allows(t.node, guided.op)
		return costOfOthers, isAllowed && s.tryStep(t, guided.op)
	}
	if guided.fault == s.guideEnd().fault { // see startCost
		t.cost += faultCost
		costOfOthers = 0
	}
	for _, c := range s.chances(t.node, slices.Concat(t.ops, s.readyPending(t.node, t.ops))) {
		if was := guided.fault; c.op == was.op && c.depth == was.depth && c.isMixed == was.isMixed {
			t.chance = c
			return costOfOthers, s.strike(t, was.manner)
		}
	}
	return 0, false
}

// tryStep continues the order of t with op, and reports whether op is legal there.
func (s *search) tryStep(t task, op int32) bool {
	states := s.d.nextOf(t.node.state, op)
	for _, state := range slices.Backward(states) {
		s.add(t, op, state, nil)
	}
	return len(states) > 0
}

// tryCompleted continues the order of t with the first of t.ops that is legal, and offers the rest as a detour.
func (s *search) tryCompleted(t task) {
	d := s.d
	for i, op := range t.ops {
		if !s.tryStep(t, op) {
			continue
		}
		// A legal read changes nothing, so no other completed operation need come before it.
		if isLast := i+1 == len(t.ops); !isLast && (!d.isRead(op) || isSplit(t.node.state)) {
			t.run = (*search).tryCompleted
			t.ops = t.ops[i+1:]
			t.cost += detourCost + s.distanceCost(t.node)
			s.push(t)
		}
		return
	}
}

// latestPending returns the last few pending writes that were called before the frontier, the latest first.
func (d *Diagnosis) latestPending() []int32 {
	now := d.now()
	called := sort.Search(len(d.pending), func(i int) bool { return d.view.Call[d.pending[i]] > now })
	called = max(called, min(len(d.pending), maxPendingChoices)) // the level may not respect real time
	latest := slices.Clone(d.pending[max(0, called-maxPendingChoices):called])
	slices.Reverse(latest)
	return latest
}

// readyPending returns the pending writes that may follow the node n, where the frontier is. ready has the completed
// operations that may.
func (s *search) readyPending(n *node, ready []int32) []int32 {
	d := s.d
	lacksRoom := d.log != nil && d.log.OwnPositions && !d.hasRoom(n, ready)
	return slices.DeleteFunc(d.latestPending(), func(x int32) bool {
		return !d.frontier.Ready(x) || !d.allows(n, x) || lacksRoom && d.log.Need(x) == order.NeedsAny
	})
}

func (s *search) listPending(t task) {
	cost := t.cost
	t.run = func(s *search, t task) { s.tryStep(t, t.chance.op) }
	for rank, x := range slices.Backward(s.readyPending(t.node, s.readyAfter(t.node))) {
		t.chance = chance{op: x}
		t.cost = cost + log2(int32(rank)+1)
		s.push(t)
	}
}

func (s *search) listFaults(t task) {
	n := t.node
	if isSplit(n.state) {
		return
	}
	t.ops = s.readyAfter(n)
	t.delay()
	ready := t.ops
	// A call can have its fault just as well after a legal read.
	if !s.Kind.inserts() && len(ready) > 0 && s.d.isRead(ready[0]) && !t.delays(ready[0]) && !s.d.isRefused(n, ready[0]) {
		return
	}
	ready = slices.Concat(ready, s.readyPending(n, ready))
	if t.delayed != nil {
		ready = slices.DeleteFunc(ready, func(x int32) bool { return !t.delays(x) })
	}
	cost := t.cost
	t.run = func(s *search, t task) {
		manner := ""
		if last := s.guideEnd().fault; last != nil {
			manner = last.manner
		}
		s.strike(t, manner)
	}
	for _, c := range slices.Backward(s.chances(n, ready)) {
		t.chance = c
		t.cost = cost + c.cost
		s.push(t)
	}
}

// strike continues the order of t with the fault t.chance, and reports whether that is possible. Of several outcomes,
// one in the given manner is the likeliest.
func (s *search) strike(t task, manner string) bool {
	n := t.node
	outcomes := s.outcomes(n, t.chance)
	likeliest := max(0, slices.IndexFunc(outcomes, func(o outcome) bool { return o.manner == manner }))
	op := t.chance.op
	if s.Kind.inserts() {
		op = inserted
	}
	for i, o := range slices.Backward(outcomes) {
		f := &fault{chance: t.chance, outcome: o, earlier: n.fault, count: n.faults() + 1, results: n.results}
		f.first = f
		f.detail = s.detailOf(t.chance, o, n.fault)
		f.onlyErases = (n.fault == nil || n.fault.onlyErases) && s.erasesOtherWrite(n, t.chance, o)
		if n.fault != nil {
			f.detail += n.fault.detail
			f.first = n.fault.first
			f.isElsewhere = n.fault.isElsewhere || s.Kind.mayBeConfined() && s.d.view.Node[f.op] != s.d.view.Node[f.first.op]
		}
		choice := t
		if i != likeliest {
			choice.cost += detourCost
		}
		s.add(choice, op, o.state, f)
	}
	return len(outcomes) > 0
}
