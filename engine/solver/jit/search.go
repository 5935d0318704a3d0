package jit

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is the history of one object. Its slices are indexed by operation.
type Problem struct {
	Ops []int32 // the operations that take part
	// In and Out are the call and the end of each operation: a precedes b if Out[a] < In[b]. In must not exceed Out.
	In, Out []int64
	Pending []bool
	Read    []bool // may be nil
	// Precedes is any further hard order, or nil. The search obeys it only from a completed operation to one that
	// overlaps it. If there are other edges, a violation holds all the more, but the order of a pass may break them.
	Precedes func(a, b int32) bool

	// Machine may be nondeterministic, but must have no Watcher.
	Machine spec.Machine
	Starts  []Configuration
}

// Search is the work on one Problem. It can be continued after a pause, but not after a panic of the model.
type Search struct {
	Problem
	Steps int64 // of the model, so far

	schedule
	nodes []node
	bytes int64

	tasks algo.Heap
	// fillsAll says that every configuration is wanted, so that the stages are best finished one by one.
	fillsAll bool

	tryer    spec.Tryer
	many     spec.Nondeterministic // nil if the Machine is deterministic
	prefetch func([]spec.Move)     // nil if the Machine gains nothing from it
	// Buffers.
	states, candidates []int32
	moves              []spec.Move
}

// task is the extension of a configuration, by a completed operation or by a pending one.
type task struct {
	node      int32
	byPending bool
}

// New returns a search that is to Decide p.
func New(p Problem) *Search { return start(p, order.OutNever, false) }

// start returns a search up to the last completed operation that ends no later than until.
func start(p Problem, until int64, fillsAll bool) *Search {
	s := &Search{Problem: p, nodes: make([]node, 1, 64), fillsAll: fillsAll}
	s.tryer = spec.Trying(p.Machine)
	s.many = spec.CapabilitiesOf(p.Machine).Nondeterministic
	s.prefetch = spec.Prefetcher(p.Machine)
	s.byCall = slices.Clone(p.Ops)
	order.SortBy(s.byCall, p.In)
	s.ends = slices.DeleteFunc(slices.Clone(p.Ops), func(op int32) bool { return p.Out[op] > until })
	order.SortBy(s.ends, p.Out)
	for len(s.ends) > 0 && p.Pending[s.ends[len(s.ends)-1]] {
		s.ends = s.ends[:len(s.ends)-1]
	}
	s.isOpen = make([]bool, len(p.In))
	s.slotOf = make([]uint8, len(p.In))
	s.class = make([]int32, len(p.In))
	s.predecessors = map[int32][]int32{}
	var placedEarly []int32
	for _, c := range p.Starts {
		placedEarly = append(placedEarly, c.Placed...)
	}
	s.addStage(placedEarly)
	for _, c := range p.Starts {
		n := node{state: c.State}
		for _, op := range c.Placed {
			n.placed.add(s.slotOf[op])
		}
		s.enter(n)
	}
	return s
}

// Progress returns the farthest stage, which is how many operations have ended before it.
func (s *Search) Progress() int { return len(s.stages) - 1 }

// Ended returns those operations.
func (s *Search) Ended() []int32 { return slices.Clone(s.ends[:s.Progress()]) }

// Stuck returns the operation that no configuration of the farthest stage has placed. The search must not have passed.
func (s *Search) Stuck() int32 { return s.ends[s.Progress()] }

// IsTooWide reports whether the search has given up, because too many operations are open at once.
func (s *Search) IsTooWide() bool { return s.isTooWide }

// Bytes estimates the memory that the search holds.
func (s *Search) Bytes() int64 { return s.bytes }

// Decide goes on until there is a verdict, or until pause returns true.
func (s *Search) Decide(pause func() bool) spec.Kind {
	var batch []task
	sinceProgress := 0
	for !s.isTooWide {
		progress := s.Progress()
		switch isThrough := progress == len(s.ends); {
		case isThrough && (!s.fillsAll || len(s.tasks) == 0):
			return spec.Consistent
		case len(s.tasks) == 0:
			return spec.Violation
		case pause():
			return spec.Unknown
		}
		// The longer the search is stuck, the likelier it will need all tasks. Taking many at once lets a model program
		// answer without waiting for each request.
		batch = batch[:0]
		for len(s.tasks) > 0 && len(batch) <= min(sinceProgress/8, maxBatch) {
			value := s.tasks.Pop()
			if t := (task{node: value / 2, byPending: value%2 == 1}); !s.nodes[t.node].isDropped {
				batch = append(batch, t)
			}
		}
		sinceProgress += len(batch)
		s.extend(batch)
		if s.Progress() > progress {
			sinceProgress = 0
		}
	}
	return spec.Unknown
}

// All finds every configuration after the last completed operation that ends no later than until. It returns nil if
// there is none, or if giveUp returns true first.
func All(p Problem, until int64, giveUp func(*Search) bool) *Search {
	s := start(p, until, true)
	if s.Decide(func() bool { return giveUp(s) }) != spec.Consistent {
		return nil
	}
	return s
}

const (
	maxBatch = 256 // tasks
	// stagesPerPending is how many stages a stuck search goes back, before it places one more pending operation.
	stagesPerPending = 12
)

// postpone queues a task.
func (s *Search) postpone(t task) {
	n := &s.nodes[t.node]
	cost := int64(n.cost)
	if t.byPending || s.Pending[s.ends[n.stage]] {
		cost++
	}
	rank := cost*stagesPerPending - int64(n.stage)
	if s.fillsAll {
		rank = int64(n.stage)
	}
	value := 2 * t.node
	if t.byPending {
		value++
	}
	s.tasks.Push(rank, value)
}

// extend carries out some tasks. It overwrites the list.
func (s *Search) extend(tasks []task) {
	const reads, writes = true, false
	s.announce(tasks, reads)
	tasks = slices.DeleteFunc(tasks, func(t task) bool { return s.placeEach(t, reads) })
	s.announce(tasks, writes)
	for _, t := range tasks {
		s.placeEach(t, writes)
		n := &s.nodes[t.node]
		if !t.byPending && !s.stages[n.stage].pending.subsetOf(n.placed) {
			s.postpone(task{node: t.node, byPending: true})
		}
	}
}

// announce tells the model which reads, or which writes, the tasks will try.
func (s *Search) announce(tasks []task, reads bool) {
	if s.prefetch == nil {
		return
	}
	s.moves = s.moves[:0]
	for _, t := range tasks {
		for _, op := range s.candidatesOf(t, reads) {
			s.moves = append(s.moves, spec.Move{State: s.nodes[t.node].state, Op: op})
		}
	}
	if len(s.moves) > 1 {
		s.prefetch(s.moves)
	}
}

// candidatesOf returns the reads, or the writes, that a task tries. The list is valid until the next call.
func (s *Search) candidatesOf(t task, reads bool) []int32 {
	n := &s.nodes[t.node]
	s.candidates = s.candidates[:0]
	for _, op := range s.stages[n.stage].open {
		isRead := s.Read != nil && s.Read[op]
		if s.Pending[op] != t.byPending || isRead != reads || !s.isReady(n, op) {
			continue
		}
		// Further hard order may tell two completed operations apart.
		if !reads && (t.byPending || s.Precedes == nil) {
			class := s.class[op]
			if slices.ContainsFunc(s.candidates, func(earlier int32) bool { return s.class[earlier] == class }) {
				continue
			}
		}
		s.candidates = append(s.candidates, op)
	}
	return s.candidates
}

// placeEach adds the configurations that follow from placing one of a task's reads, or one of its writes. isSettled
// says that a read was legal and changed nothing, so that no other choice need be tried.
func (s *Search) placeEach(t task, reads bool) (isSettled bool) {
	from := s.nodes[t.node]
	for _, op := range s.candidatesOf(t, reads) {
		n := node{placed: from.placed, stage: from.stage, parent: t.node, op: op, cost: from.cost}
		n.placed.add(s.slotOf[op])
		if t.byPending {
			n.cost++
		}
		states := s.step(from.state, op)
		for _, state := range states {
			n.state = state
			if op == s.ends[n.stage] {
				s.enter(n)
			} else {
				s.add(n)
			}
		}
		if reads && len(states) == 1 && states[0] == from.state {
			return true
		}
	}
	return false
}

// step returns the states to which op can lead. The list is valid until the next call.
func (s *Search) step(state, op int32) []int32 {
	s.Steps++
	if s.many != nil {
		return s.many.Steps(state, op)
	}
	s.states = s.states[:0]
	if next, legal := s.tryer.Try(state, op); legal {
		s.states = append(s.states, next)
	}
	return s.states
}
