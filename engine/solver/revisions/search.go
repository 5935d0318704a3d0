package revisions

// This file is the last stage of Decide: a search for a run that agrees with the facts and is legal
// in the model. It goes depth first through the revisions. A position is a revision and the
// completed operations that are placed; a state is the keyState of every key.
//
// Pending writes of different keys can take effect in exponentially many combinations, and most of
// them have nothing to do with why an attempt fails. So a failure is remembered not as one state,
// but as a set of states: the conditions on which it failed (see deadEnd). For each move from a
// position, the search finds conditions, true in the current state, under which that move is
// illegal or leads to a dead end. The invariant is that no move succeeds from any state in which
// all these conditions hold. Keys and pending writes that the conditions do not mention played no
// part, so other choices for them are not explored again.
//
// For example, revisions 6 to 9 were made by four of twenty pending puts, and a get at revision 9
// needs x = "a". The first attempt without the put of "a" yields the dead end "x is not a" at
// revision 9, which covers every other such choice of four puts.
//
// Three rules skip moves:
//
//   - A legal operation that cannot change anything any more is placed at once. Removing it from any
//     way to finish leaves a way to finish.
//   - Pending operations with the same description form a pendingClass. One that is ready stays
//     ready, so only the number that were used matters.
//   - A pending move that keeps the revision keeps the position. If it writes no key of the dead
//     end, it stays within that dead end.
//
// The last two rules hold for the described store only. If the model refuses a step that the
// description allows, the dead end is model-dependent: it holds only for this very state of the
// model, and every pending operation must be tried.
//
// The worst case is exponential, so the search limits its own work and may give up.

import (
	"cmp"
	"encoding/binary"
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/coroutine"
	"pinyon/internal/taxonomy"
)

// The search gives up when its work exceeds baseWork plus workPerOp for each operation. A unit of
// work is a look at one item of a list; a step of the model counts as stepWork.
const (
	baseWork  = 100_000_000
	workPerOp = 5_000
	stepWork  = 50
)

// The search also gives up after this many model-dependent dead ends, plus so many for each
// operation. They are rarely reused, and the general search handles such histories better.
const (
	baseModelDeadEnds  = 1000
	modelDeadEndsPerOp = 50
)

// The recursion takes about levelBytes of stack for each write. Go limits the size of a stack, so
// the search moves to a new stack after every stackLevels levels.
const (
	levelBytes  = 3000
	stackLevels = 256
)

// search is the state of the search.
type search struct {
	store *storeHistory
	// model is stepped alongside the described store. Its method Try is a step whose result is not cached.
	model spec.Tryer
	// frontier knows which operations hard order allows next. Only completed operations are placed
	// in it.
	frontier *order.Frontier
	// leastRevision has, by operation, the least revision from which it can start.
	leastRevision []int64
	// completed has the completed operations, sorted by leastRevision.
	completed []int32
	// observations has those of all keys, sorted by their first revision.
	observations []*observation
	classes      []pendingClass
	// pendingMoveCache caches the results of pendingMovesNear.
	pendingMoveCache map[int64][]move

	// keyStates is the current state: one entry for each key, and then the counter of each
	// pendingClass.
	keyStates []keyState
	// used says, by operation, that it is placed.
	used []bool
	// linearization has the placed operations, in order.
	linearization []int32
	deadEnds      map[deadEndKey][]*deadEnd

	// width is how many pending moves are tried after a model-dependent dead end.
	width int
	// truncated says that the width has left a move out, so that a failure proves nothing.
	truncated bool
	// furthest is the greatest revision reached, for the message of a violation.
	furthest int64

	// depth is that of the recursion.
	depth int
	// modelDeadEnds counts the model-dependent dead ends.
	modelDeadEnds int
	// states counts the nodes visited.
	states int64
	// work counts toward baseWork. charged is the part of it that the budget knows of.
	work, charged int64
	// bytes estimates the memory in use.
	bytes int64
	// lastPendingSet is the last number given out as a node.pendingSet.
	lastPendingSet int64
	// gaveUp is why the search has given up, or "".
	gaveUp string
}

// A node is a position with the state of the model.
type node struct {
	revision int64
	// search.completed[next:] can only start from later revisions.
	next int
	// open has the rest of search.completed, except for those that are placed.
	open       []int32
	modelState int32
	// pendingSet identifies the pending operations that are placed. Nodes with equal numbers have
	// equal sets.
	pendingSet int64
	// pendingAtRevision counts the pending operations that were placed since the revision last
	// grew.
	pendingAtRevision int
}

// deadEndKey is the key under which dead ends are stored: a position, with node.open encoded as a
// string. pendingSet and modelState are none, unless the dead end is model-dependent.
type deadEndKey struct {
	revision, pendingSet int64
	open                 string
	modelState           int32
}

// deadEndKey returns the key of the ordinary or the model-dependent dead ends of n.
func (n *node) deadEndKey(modelDependent bool) deadEndKey {
	open := make([]byte, 0, 64)
	for _, x := range n.open {
		open = binary.AppendUvarint(open, uint64(x))
	}
	if modelDependent {
		return deadEndKey{revision: n.revision, pendingSet: n.pendingSet, open: string(open), modelState: n.modelState}
	}
	return deadEndKey{revision: n.revision, pendingSet: none, open: string(open), modelState: none}
}

// newSearch prepares a search of st under the graph of hard order.
func newSearch(st *storeHistory, hard *order.Graph) *search {
	s := &search{
		store:            st,
		model:            spec.Trying(st.Machine),
		frontier:         hard.NewFrontier(),
		used:             make([]bool, len(st.ops)),
		pendingMoveCache: map[int64][]move{},
		deadEnds:         map[deadEndKey][]*deadEnd{},
	}
	for _, k := range st.keys {
		s.keyStates = append(s.keyStates, k.initial)
		for i := range k.observations {
			s.observations = append(s.observations, &k.observations[i])
		}
	}
	// At one revision, the observation of a write comes first, as it rules out the most moves.
	algo.SortStableFunc(s.observations, func(a, b *observation) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.state[modified], a.state[modified]))
	})
	var ops []int32
	s.leastRevision, ops = st.byRevision()
	s.formClasses(ops)
	s.completed = slices.DeleteFunc(ops, func(x int32) bool { return st.Rules.View.Info[x] })
	return s
}

// run searches until it has a verdict or gives up. After a model-dependent dead end it tries only
// the newest few pending operations, as a write that took effect is most often one of the last to
// be called. If that fails, it starts again with a greater width.
func (s *search) run() spec.Part {
	// If no result bounds a revision, this search knows no more than the general one.
	isBounded := func(x int32) bool {
		_, hi, _ := s.store.ops[x].bounds()
		return hi <= maxNumber
	}
	if !slices.ContainsFunc(s.completed, isBounded) {
		return spec.Part{Kind: spec.Unknown, Reason: "no result has a " + s.store.revisionName}
	}
	// View.Key has the object of each operation, which is the same for all. With no operation and nothing added,
	// advance only fills in open.
	root := s.advance(node{revision: s.store.start, modelState: s.model.Init(s.store.Rules.View.Key[0])}, none, 0)
	for s.width = 4; ; s.width += s.width / 2 {
		// A new number hides the model-dependent dead ends of the narrower attempt.
		s.lastPendingSet++
		root.pendingSet = s.lastPendingSet
		s.truncated = false
		switch end := s.visit(root); {
		case s.gaveUp != "":
			return spec.Part{Kind: spec.Unknown, States: s.states, Reason: s.gaveUp}
		case end == nil:
			return spec.Part{Kind: spec.Consistent, States: s.states, Witness: s.linearization}
		case !end.modelDependent || !s.truncated:
			s.assertExhausted(end)
			p := newProof(taxonomy.Impossible, end.involved,
				"whichever pending writes took effect, the results cannot be explained beyond %s",
				s.store.revisionText(s.furthest))
			// This says that every order was tried.
			p.Kind = spec.ProofExhausted
			return spec.Part{Kind: spec.Violation, States: s.states, Proof: p}
		}
	}
}

// advance returns the node after operation x, which may be none, has increased the revision by
// adds. It does not step the model.
func (s *search) advance(n node, x int32, adds int64) node {
	if adds > 0 {
		n.revision += adds
		n.pendingAtRevision = 0
	}
	n.open = slices.DeleteFunc(slices.Clone(n.open), func(y int32) bool { return y == x })
	for ; n.next < len(s.completed) && s.leastRevision[s.completed[n.next]] <= n.revision; n.next++ {
		n.open = append(n.open, s.completed[n.next])
	}
	s.work += int64(len(n.open))
	return n
}

// visit searches on from n. It returns the dead end that says why there is no way to finish. Like
// every function that it calls to search on, it returns nil once the search is over: the
// linearization is complete, or gaveUp is set.
func (s *search) visit(n node) *deadEnd {
	if s.mustGiveUp(n) {
		return nil
	}
	s.assertClassesAreCounted()
	s.furthest = max(s.furthest, n.revision)
	mark := len(s.linearization)
	rest := n
	rest.open = s.placeReads(n)
	// Every completed operation is placed.
	if s.frontier.Left == 0 {
		return nil
	}
	end := s.descend(rest)
	if end == nil {
		return nil
	}
	s.unplaceFrom(mark)
	s.assertInDeadEnd(end)
	if end.modelDependent {
		s.modelDeadEnds++
	}
	at := n.deadEndKey(end.modelDependent)
	s.deadEnds[at] = append(s.deadEnds[at], end)
	// Estimated sizes of a dead end and of a condition.
	s.bytes += 200 + 32*int64(cap(end.conditions))
	return end
}

// descend calls branch, and keeps track of the depth.
func (s *search) descend(n node) *deadEnd {
	defer func() { s.depth-- }()
	s.depth++
	if s.depth%stackLevels != 0 {
		return s.branch(n)
	}
	// A coroutine has a stack of its own and, unlike a goroutine, passes a panic on to its caller.
	var end *deadEnd
	coroutine.New(func() { end = s.branch(n) }).Resume()
	return end
}

// mustGiveUp counts a visit of n, and reports whether a limit has been reached. If so, it sets
// gaveUp.
func (s *search) mustGiveUp(n node) bool {
	s.states++
	s.store.Budget.Charge(5 + int64(len(n.open)))
	s.store.Budget.Pause()
	s.bytes += 12 * int64(len(n.open)) // an estimate for the copies of the list
	switch {
	case s.work > baseWork+workPerOp*int64(len(s.store.ops)),
		s.modelDeadEnds > baseModelDeadEnds+modelDeadEndsPerOp*len(s.store.ops),
		s.store.Budget.Spent(s.states, 0):
		s.gaveUp = "the results leave too many choices open"
	case s.states%64 == 0 && s.store.Budget.Spent(0, s.bytes+levelBytes*int64(s.depth)+spec.BytesOf(s.store.Machine)):
		s.gaveUp = "out of memory"
	}
	return s.gaveUp != ""
}

// chargeWork tells the budget of the new work, once there is enough. A single visit can take work that is quadratic in
// the number of open operations or of moves.
func (s *search) chargeWork() {
	const batch = 1024
	if items := s.work - s.charged; items >= batch {
		s.charged = s.work
		turn.AfterScan(&s.store.Budget, int(items))
	}
}

// placeReads places the open operations of n that are legal and can change nothing, and returns the
// others. It repeats, as hard order may allow more reads once some are placed.
func (s *search) placeReads(n node) []int32 {
	open := slices.Clone(n.open)
	// before is the length of open before the last pass.
	for before := none; before != len(open); {
		before = len(open)
		s.work += int64(before)
		s.chargeWork()
		open = slices.DeleteFunc(open, func(x int32) bool {
			if !s.frontier.Ready(x) || !s.isLegalRead(x, n.revision) {
				return false
			}
			s.work += stepWork
			// The model is asked too, as the key states may follow a case that the model did not
			// take.
			next, ok := s.model.Try(n.modelState, x)
			ok = ok && next == n.modelState
			if ok {
				s.place(x)
			}
			return ok
		})
	}
	return open
}

// isLegalRead reports whether x is legal in the current state at this revision, and has no case
// that could change anything now or later.
func (s *search) isLegalRead(x int32, revision int64) (legal bool) {
	for i := range s.store.ops[x].cases {
		w := &s.store.ops[x].cases[i]
		if !w.changesNothing() && w.hi >= revision {
			return false
		}
		legal = legal || w.canStartFrom(revision) && s.whyIllegal(w, x) == nil
	}
	return legal
}

// place appends x to the linearization.
func (s *search) place(x int32) {
	s.linearization = append(s.linearization, x)
	s.used[x] = true
	if !s.store.Rules.View.Info[x] {
		s.frontier.Place(x)
	}
}

// unplaceFrom cuts the linearization back to the length mark.
func (s *search) unplaceFrom(mark int) {
	for _, x := range slices.Backward(s.linearization[mark:]) {
		s.used[x] = false
		if !s.store.Rules.View.Info[x] {
			s.frontier.Unplace(x)
		}
	}
	s.linearization = s.linearization[:mark]
}

// branch tries the moves from n, and returns the dead end in which all of them fail, or nil as
// visit does. intersect adds the conditions of another dead end, and simplify drops those that
// are repeated or always true at this revision.
func (s *search) branch(n node) *deadEnd {
	end := &deadEnd{}
	moves := s.moves(n)
	// By the third rule, a pending move that keeps the revision matters only once the dead end
	// mentions a key that it writes. The dead end grows, so the moves are scanned again after each
	// failure.
	matters := func(m move) bool { return m.class == nil || m.adds > 0 || end.mentions(m.writes) }
	for i := slices.IndexFunc(moves, matters); i >= 0; i = slices.IndexFunc(moves, matters) {
		turn.AfterScan(&s.store.Budget, i*(1+len(end.conditions)))
		moveEnd := s.try(n, moves[i])
		if moveEnd == nil {
			return nil
		}
		end.intersect(moveEnd)
		if end.modelDependent {
			return s.branchAll(n, end, moves, moves[i])
		}
		// Remove move i from the list.
		moves[i] = moves[0]
		moves = moves[1:]
	}
	if len(end.involved) == 0 {
		end.involve(s.mostUrgent(n))
	}
	return end.simplify(n.revision)
}

// mostUrgent returns the unplaced completed operation that has to run soonest.
func (s *search) mostUrgent(n node) int32 {
	if len(n.open) == 0 {
		return s.completed[n.next]
	}
	return slices.MinFunc(n.open, func(x, y int32) int {
		_, a, _ := s.store.ops[x].bounds()
		_, b, _ := s.store.ops[y].bounds()
		return cmp.Compare(a, b)
	})
}

// branchAll takes over from branch after the move tried has met a model-dependent dead end. It
// tries the other moves without the last two rules, and adds their failures to end.
func (s *search) branchAll(n node, end *deadEnd, moves []move, tried move) *deadEnd {
	// This list has a move for each pending operation within the width, instead of one for each class.
	for _, m := range s.movesByOperation(n, moves) {
		if m.opCase == tried.opCase && m.op == tried.op {
			continue
		}
		moveEnd := s.try(n, m)
		if moveEnd == nil {
			return nil
		}
		end.intersect(moveEnd)
	}
	return end.simplify(n.revision)
}

// try makes a move and searches on. It returns why the move fails, as conditions on the state
// before the move, or nil as visit does. Even an illegal move is applied to the key states: if it
// would only reach a known dead end, then whatever makes it illegal need not be among the
// conditions.
func (s *search) try(n node, m move) *deadEnd {
	s.chargeWork()
	to := s.advance(n, m.op, m.adds)
	writes := m.writes
	if m.class != nil {
		// This write raises the version of the class's counter, which counts the operations used.
		writes = append(slices.Clip(writes), write{key: m.class.counterKey, value: unseen})
	}
	before := make([]keyState, len(writes))
	for i, w := range writes {
		before[i] = s.keyStates[w.key]
		s.keyStates[w.key] = w.apply(s.keyStates[w.key], to.revision)
	}
	end := s.contradicted(n.revision, to.revision)
	if end == nil {
		// The model has not stepped yet, so only dead ends that are not model-dependent apply.
		end = s.knownDeadEnd(to.deadEndKey(false))
	}
	if end == nil && m.illegal == nil {
		end = s.step(to, m)
		if end == nil {
			return nil
		}
	}
	for i, w := range slices.Backward(writes) {
		s.keyStates[w.key] = before[i]
	}
	if end == nil {
		return m.illegal
	}
	// The work of carrying the dead end back: a fixed part, and its conditions.
	s.work += 10 + int64(len(end.conditions))
	// This turns conditions on the state after the writes into conditions on the state before them.
	return end.beforeMove(writes, before, m)
}

// step makes the move m on the model, and visits the node to. The key states already reflect m.
func (s *search) step(to node, m move) *deadEnd {
	s.work += stepWork
	var ok bool
	to.modelState, ok = s.model.Try(to.modelState, m.op)
	if !ok {
		// reached is the revision that the attempt got to. It only serves to explain a violation.
		return &deadEnd{modelDependent: true, involved: []int32{m.op}, reached: to.revision}
	}
	if m.class != nil {
		s.lastPendingSet++
		to.pendingSet = s.lastPendingSet
		if m.adds == 0 {
			to.pendingAtRevision++
		}
	} else if end := s.knownDeadEnd(to.deadEndKey(true)); end != nil {
		return end
	}
	s.place(m.op)
	end := s.visit(to)
	if end != nil {
		s.unplaceFrom(len(s.linearization) - 1)
	}
	return end
}

// contradicted checks the key states against the observations that start after the revision from,
// up to and including the revision to. It returns the first mismatch as a dead end, or nil.
func (s *search) contradicted(from, to int64) *deadEnd {
	first := sort.Search(len(s.observations), func(i int) bool { return s.observations[i].from > from })
	for _, obs := range s.observations[first:] {
		if obs.from > to {
			break
		}
		s.work++
		for _, f := range [...]uint8{exists, modified, value, created, version} {
			if obs.startsWithWrite() && s.keyStates[obs.key][modified] != obs.from {
				// The move did not write the key that this revision is known to have written.
				// Report that field, since the move then fails whatever the state before it was.
				f = modified
			}
			// obs.by has the operation that shows each field. A field that is not known gives a
			// condition that is not exact.
			cond := fieldEquals(obs.key, f, obs.state[f], obs.by[f])
			if cond.exact() && !cond.holds(&s.keyStates[obs.key]) {
				return &deadEnd{conditions: []condition{cond.negated()}, involved: []int32{cond.by}, reached: to}
			}
		}
	}
	return nil
}

// knownDeadEnd returns a stored dead end that includes the current state, or nil.
func (s *search) knownDeadEnd(at deadEndKey) *deadEnd {
	for _, end := range slices.Backward(s.deadEnds[at]) {
		s.work++
		if !slices.ContainsFunc(end.conditions, func(cond condition) bool { return !cond.holds(&s.keyStates[cond.key]) }) {
			return end
		}
	}
	return nil
}
