package repair

// This file searches for a long order under one repair. The search is best first, as the walk along the log is: an
// order gains points for each result that it explains, and loses some for each choice that was not the likeliest. So
// after a dead end, a few late choices are changed before many or early ones.

import (
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// The points of an order.
const (
	perResult = 4
	// The penalties for passing over a legal step, and for placing a pending write.
	detourPenalty  = 6
	pendingPenalty = 16
	// With hints, these replace pendingPenalty.
	inGapPenalty      = 2
	withoutGapPenalty = 60
)

// maxPendingChoices is how many of the latest pending writes are tried at each point.
const maxPendingChoices = 24

// search is the state of the search under one repair.
type search struct {
	d *Diagnosis
	Repair
	tasks []task
	queue algo.Heap // indexes into tasks, the most points first
	// shortest has the least length of an order that reached each configuration. Orders that differ only in their
	// pending writes count as one configuration, and the one with the fewest is the likeliest.
	shortest map[configuration]int32
	// The nodes of d.longest from the index backTo up to the index from have tasks.
	backTo, from int
	// The step that a repair inserts may follow from first to last completed operations.
	first, last int32

	best    int32 // the node with the most results
	spent   int   // tasks run that made no progress
	stalled int   // the same, since best changed
	weight  int   // the greater, the less likely the repair is; see trials.go
	// wasTried says that the search, or one that it replaces, has come to the step of its repair.
	wasTried bool
}

type configuration struct {
	placed       uint64
	state, saved int32
	isRepaired   bool
}

// task is the continuation of an order by its next choice.
type task struct {
	node, points int32
	// saved is the state to which a Rollback would lead, from when it is known until it is used, and otherwise -1.
	saved     int32
	isStarted bool
	// The choices that are left. Those in pending come last, and cost penalty.
	likely, pending []int32
	penalty         int32
}

// newSearch returns a search that begins after the first steps of the longest order.
func (d *Diagnosis) newSearch(r Repair, steps int) *search {
	s := &search{d: d, Repair: r, shortest: map[configuration]int32{}, backTo: steps, from: steps}
	s.best = d.longest[steps]
	s.pushLongest(0)
	return s
}

// again returns a new search for the same repair, which can follow the guide from where that leaves the longest order.
func (s *search) again() *search {
	fresh := s.d.newSearch(s.Repair, min(s.from, s.d.guide.shared))
	fresh.first = s.first
	fresh.last = s.last
	fresh.wasTried = s.wasTried
	fresh.weight = s.weight
	if s.gain() > 0 {
		fresh.weight = max(1, s.weight/16)
	}
	return fresh
}

// reach returns how many results the best order explains.
func (s *search) reach() int32 { return s.d.nodes[s.best].results }

// visit reports whether n is a new configuration, and remembers it.
func (s *search) visit(n *node, saved int32) bool {
	c := configuration{placed: n.placed, state: n.state, saved: saved, isRepaired: n.isRepaired}
	if length, isKnown := s.shortest[c]; isKnown && length <= n.length {
		return false
	}
	s.shortest[c] = n.length
	return true
}

// pushLongest adds the task for the node of the longest order at backTo.
func (s *search) pushLongest(points int32) {
	d := s.d
	saved := int32(-1)
	if s.Kind == Rollback && int(d.place[s.Op]) < s.backTo {
		saved = d.Steps[d.place[s.Op]].Before
	}
	s.visit(&d.nodes[d.longest[s.backTo]], saved)
	s.push(d.longest[s.backTo], saved, points)
}

func (s *search) push(n, saved, points int32) {
	s.tasks = append(s.tasks, task{node: n, saved: saved, points: points})
	s.queue.Push(int64(-points), int32(len(s.tasks)-1))
}

// runTask tries one choice of the order with the most points. The queue must not be empty.
func (s *search) runTask() {
	d := s.d
	d.Work--
	s.spent++
	s.stalled++
	index := s.queue.Pop()
	t := s.tasks[index]
	if !t.isStarted {
		s.start(&t)
	}
	if len(t.likely) > 0 {
		op := t.likely[0]
		t.likely = t.likely[1:]
		s.try(&t, op)
	}
	if len(t.likely) == 0 {
		t.likely = t.pending
		t.pending = nil
		t.points -= t.penalty
	}
	s.tasks[index] = t
	if len(t.likely) > 0 {
		s.queue.Push(int64(-t.points), index)
	}
}

// try continues the order of t with op.
func (s *search) try(t *task, op int32) {
	d := s.d
	from := d.nodes[t.node]
	isRepair := s.repairs(op)
	states := s.next(t, op)
	saved := t.saved
	if isRepair {
		s.wasTried = true
		saved = -1
	} else if s.Kind == Rollback && op == s.Op {
		saved = from.state
	}
	isNew := false
	for _, state := range states {
		n := d.child(t.node, op, state)
		n.isRepaired = n.isRepaired || isRepair
		isTooLate := s.Kind.inserts() && !n.isRepaired && n.results > s.last
		if isTooLate || !s.visit(&n, saved) {
			continue
		}
		isNew = true
		added := d.add(n)
		s.push(added, saved, t.points+perResult*(n.results-from.results))
		if n.results > s.reach() {
			s.best = added
			s.stalled = 0
			s.spent--
		}
	}
	// A legal read changes nothing, so no other completed operation need come before it.
	if !isRepair && d.isRead(op) && len(states) == 1 && states[0] == from.state {
		t.likely = nil
	} else if isNew {
		t.points -= detourPenalty
	}
}

func (d *Diagnosis) isRead(x int32) bool { return d.view.Read != nil && d.view.Read[x] }

// start lists the choices of a new task, the likeliest first.
func (s *search) start(t *task) {
	d := s.d
	t.isStarted = true
	// The longest order may have gone wrong before the repair, so the search can go back along it.
	if t.node == d.longest[s.backTo] && s.backTo > 0 {
		s.backTo--
		s.pushLongest(t.points - perResult)
	}
	isForbidden := func(x int32) bool { return !d.frontier.Ready(x) || !d.allows(t.node, x) }
	t.likely = slices.DeleteFunc(d.ready(t.node), isForbidden)
	algo.Sort32Func(t.likely, d.byLikelihood)

	now := d.now()
	called := sort.Search(len(d.pending), func(i int) bool { return d.view.Call[d.pending[i]] > now })
	called = max(called, min(len(d.pending), maxPendingChoices)) // the level may not respect real time
	hasRoom := d.log != nil && d.hasRoom(t.node, t.likely)
	for _, x := range slices.Backward(d.pending[max(0, called-maxPendingChoices):called]) {
		lacksRoom := d.log != nil && d.log.OwnPositions && !hasRoom && d.log.Need(x) == order.NeedsAny
		if !lacksRoom && !isForbidden(x) && (s.Kind != Late || x != s.Op) {
			t.pending = append(t.pending, x)
		}
	}
	switch {
	case d.log == nil:
		t.penalty = pendingPenalty
	case hasRoom:
		t.penalty = inGapPenalty
	default:
		t.penalty = withoutGapPenalty
	}

	if x := d.pendingAfter(t.node); x >= 0 && !isForbidden(x) && (s.Kind != Late || x != s.Op) {
		t.likely = slices.Insert(t.likely, 0, x)
	}
	if s.mayInsert(t, now) {
		t.likely = slices.Insert(t.likely, 0, inserted)
	}
}
