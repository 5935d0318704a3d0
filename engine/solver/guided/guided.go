package guided

// This file has the best-first search that package engine runs: New prepares it, Run continues it,
// and Farthest returns the result.
//
// The nodes form a tree of legal orders. Each turn takes the best node from a priority queue, and
// gives it one more child: its best remaining choice (choices.go). The priority of a node is its
// cost minus its progress, and the lowest wins. A first child is free, and later ones cost more.
// For example, if an order gets stuck after 100 operations, the search tries the second choices of
// about the last 8 nodes before it looks further back, and before it combines two departures. If
// all first guesses are right, it makes one node for each operation.

import (
	"math/bits"
	"math/rand/v2"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is the history of one object under an interval order.
type Problem struct {
	View *history.View
	// In and Out are the hard order, by operation: a precedes b if Out[a] < In[b] (see
	// order.Intervals). Comments call In the call and Out the return.
	In, Out  []int64
	Machine  spec.Machine
	Contents *spec.Contents // of the Machine
	Budget   budget.Budget
}

// isRead reports whether the model says that x cannot change the state.
func (p *Problem) isRead(x int32) bool { return p.View.Read != nil && p.View.Read[x] }

// Costs are measured in operations: an order that departs from the rules must get departureCost
// operations farther to be as good. dropCost is for breaking rule 3, which is rarely right.
const (
	departureCost = 8
	dropCost      = 3 * departureCost
)

// The search gives up after patience states without progress. It also gives up once it has taken
// patience states plus statesPerOp for each operation that it got past.
const (
	patience    = 100_000
	statesPerOp = 200
)

// Search is a search that can be resumed.
type Search struct {
	Problem
	*clues
	States int64 // visited so far

	// recent is the Machine if it can drop old states (states.go), and otherwise nil. droppedAt is the greatest due
	// at the time when it last did so.
	recent    *recentStates
	droppedAt int32

	// byReturn has the completed operations, sorted by return.
	byReturn []int32
	// spares has the pending operations of rule 5, in two lists that are sorted by call. The second
	// has those for which isUnread holds, which are tried last.
	spares [2][]int32
	// waiting has the other operations that are not placed, sorted by call.
	waiting algo.Ring
	// placed says, by operation, that it is in the order of the current node.
	placed []bool
	// changesState says, by operation, that it was seen to change some state.
	changesState []bool
	// opHashes has a random number for each operation. The hash of a set is the exclusive or of
	// these (Zobrist, 1970).
	opHashes []uint64
	// contents caches, by state, the values that reflection finds in it.
	contents map[int32]content
	// statesTooLarge says that some state was too large to look into, which turns off the rules
	// that need to.
	statesTooLarge bool
	// isLongList says that the object has grown into a long list, whose states are only hashed from then on.
	isLongList bool

	// nodes has all nodes; the first is the empty order.
	nodes []node
	// current is the node whose operations are placed.
	current int32
	// pathBuffer saves moveTo an allocation.
	pathBuffer []int32
	// queue has the nodes with choices left, each pushed with its priority. Their indexes are negated, so that the
	// newest wins a tie.
	queue algo.Heap
	// seen has a hash of the operations and the state of each node. A collision can only lose an
	// order, which this search may do.
	seen map[uint64]struct{}
	// choiceCount is the number of choices that all nodes hold, to estimate memory.
	choiceCount int64
	// farthest is the first node with the greatest due.
	farthest int32
	// statesAtFarthest is what States was when farthest was made.
	statesAtFarthest int64
	// retried is what farthest was at the last retry (retry.go). hurried has, during a retry, the updates to place
	// first.
	retried int32
	hurried []int32
	// scanned counts the items of lists that were looked at since branch last told the budget.
	scanned int
}

// node is an order: that of its parent, followed by op. depth is its length.
type node struct {
	parent, op, depth int32
	// state is the state of the machine after the order.
	state int32
	// due is the index in Search.byReturn of the due operation: the first to return of the completed
	// operations that the order lacks. Only operations that were called by then can come next. It
	// measures progress.
	due int32
	// setHash is the hash of the operations in the order.
	setHash uint64
	// cost is the sum of the costs of its departures from the rules.
	cost int64

	// ranked says that rankChoices has filled in choices and spares.
	ranked bool
	// onlySpares says that choices is used up.
	onlySpares bool
	// choices has the waiting operations that are left to try, the best first.
	choices []int32
	// spares is how many of each list of Search.spares are left to try after the choices. They are
	// tried from the last to the first.
	spares [2]int32
	// tried counts the children so far, except those that break rule 3.
	tried int32
}

// New prepares a search, and reads the clues of p. If the budget runs out meanwhile, it unwinds to
// the enclosing budget.Run.
func New(p Problem) *Search {
	v := p.View
	p.Budget.Advance(0, v.N)
	recent := p.keepOnlyRecentStates()
	s := &Search{
		Problem:      p,
		recent:       recent,
		placed:       make([]bool, v.N),
		changesState: make([]bool, v.N),
		opHashes:     make([]uint64, v.N),
		contents:     map[int32]content{},
		seen:         map[uint64]struct{}{},
	}
	// These are all operations but the pending reads.
	byCall := slices.DeleteFunc(algo.Identity(v.N), func(x int32) bool { return v.Idle != nil && v.Idle[x] })
	order.SortBy(byCall, p.In)
	s.clues = readClues(&p, byCall)
	var waiting []int32
	random := rand.NewPCG(1, 1)
	for _, x := range byCall {
		s.opHashes[x] = random.Uint64()
		if !v.Info[x] {
			s.byReturn = append(s.byReturn, x)
		}
		// x is a spare if it is pending, and no output shows a value that x was the first to write.
		if v.Info[x] && s.firstReader(&p, x) < 0 {
			i := algo.OneIf(s.isUnread(x))
			s.spares[i] = append(s.spares[i], x)
		} else {
			waiting = append(waiting, x)
		}
	}
	order.SortBy(s.byReturn, p.Out)
	s.waiting = algo.NewRing(v.N, waiting)
	// The root has no parent and no operation. View.Key has the object of each operation, which is the same for
	// all.
	s.nodes = []node{{parent: -1, op: -1, state: p.Machine.Init(v.Key[0])}}
	s.queue.Push(0, 0)
	return s
}

// workPerBranch is what it takes to make one child, apart from the steps of the model, in the units of a budget.Meter.
const workPerBranch = 20

// Run continues the search within the budget b. It reports whether it found a linearization, which
// Farthest then returns. Otherwise ranOut names the limit that was reached, and Run can be called
// again; ranOut is "" if the search has given up for good. Spending stall states without progress
// counts as running out of states, unless stall is 0.
func (s *Search) Run(b budget.Budget, stall int64) (found bool, ranOut string) {
	s.Budget = b
	for int(s.nodes[s.farthest].due) < len(s.byReturn) {
		b.Charge(workPerBranch)
		b.Advance(int(s.nodes[s.farthest].due), len(s.byReturn))
		b.Pause()
		switch stalled := s.States - s.statesAtFarthest; {
		case len(s.queue) == 0, stalled > patience, s.States > patience+statesPerOp*int64(s.nodes[s.farthest].due):
			return false, ""
		case b.Spent(s.States, s.bytes()):
			return false, b.Why(s.States)
		case stall > 0 && stalled > stall:
			return false, budget.States
		case stalled > retryAfter && s.retried != s.farthest:
			s.retried = s.farthest
			s.retryEarlier()
			continue
		}
		if farthest := &s.nodes[s.farthest]; s.recent != nil && farthest.due >= s.droppedAt+stretch {
			s.droppedAt = farthest.due
			s.recent.dropOldStates(farthest.state)
		}
		s.moveTo(-s.queue.Pop())
		s.branch(s.current)
	}
	return true, ""
}

// bytes estimates the memory that the search and the machine hold. A node takes about 160 bytes,
// with its entries in queue and seen.
func (s *Search) bytes() int64 {
	return 160*int64(len(s.nodes)) + 4*s.choiceCount + spec.BytesOf(s.Machine)
}

// branch makes the next child of n, which must be the current node. It puts the child in the queue,
// and n too if it has choices left.
func (s *Search) branch(n int32) {
	turn.AfterScan(&s.Budget, s.scanned)
	s.scanned = 0
	parent := &s.nodes[n]
	x, next, ok := s.nextChoice(parent)
	if !ok {
		return
	}
	child := node{
		parent:  n,
		op:      x,
		depth:   parent.depth + 1,
		state:   next,
		due:     parent.due,
		setHash: parent.setHash ^ s.opHashes[x],
		cost:    parent.nextCost(),
	}
	if s.dropsNeededValue(x, parent.state, next) {
		child.cost += dropCost
	} else {
		parent.tried++
	}
	if len(parent.choices) > 0 || parent.spares != [2]int32{} {
		s.queue.Push(parent.nextCost()-int64(parent.due), -n)
	}
	s.States++
	key := child.setHash ^ uint64(next)
	if _, again := s.seen[key]; again {
		return
	}
	s.seen[key] = struct{}{}
	for int(child.due) < len(s.byReturn) && (s.byReturn[child.due] == x || s.placed[s.byReturn[child.due]]) {
		child.due++
	}
	if child.due > s.nodes[s.farthest].due {
		s.farthest = int32(len(s.nodes))
		s.statesAtFarthest = s.States
	}
	s.queue.Push(child.cost-int64(child.due), -int32(len(s.nodes)))
	s.nodes = append(s.nodes, child)
}

// nextCost returns the cost of the next child of n. The first child adds nothing to the cost of n,
// unless it is a spare. Later ones add departureCost times the logarithm of their rank.
func (n *node) nextCost() int64 {
	rank := n.tried + int32(algo.OneIf(n.onlySpares))
	return n.cost + departureCost*int64(bits.Len32(uint32(rank)))
}

// moveTo makes n the current node. It takes operations back up to the common ancestor of the two
// nodes, and then places those on the way down to n.
func (s *Search) moveTo(n int32) {
	down := s.pathBuffer[:0]
	// A retry may copy the root, so two different nodes can both be the empty order.
	for to := n; to != s.current && s.nodes[to].depth+s.nodes[s.current].depth > 0; {
		s.scanned++
		if from := &s.nodes[s.current]; from.depth >= s.nodes[to].depth {
			s.placed[from.op] = false
			s.current = from.parent
			s.waiting.Restore(from.op)
		} else {
			down = append(down, s.nodes[to].op)
			to = s.nodes[to].parent
		}
	}
	for _, x := range slices.Backward(down) {
		s.placed[x] = true
		s.waiting.Remove(x)
	}
	s.current = n
	s.pathBuffer = down
}

// Farthest returns the legal order that has come farthest.
func (s *Search) Farthest() []int32 {
	n := s.farthest
	linearization := make([]int32, s.nodes[n].depth)
	for ; s.nodes[n].depth > 0; n = s.nodes[n].parent {
		linearization[s.nodes[n].depth-1] = s.nodes[n].op
	}
	return linearization
}
