package jit

// This file starts a search, and extends its configurations.

import (
	"slices"
	"sort"

	"github.com/bits-and-blooms/bitset"

	"pinyon/engine/order"
	"pinyon/engine/solver/internal/joint"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/invariant"
)

// Search is the work on one Problem. It can be continued after a pause, but not after a panic of the model.
type Search struct {
	Problem
	ranking
	afterCompleted, afterPending []*precedence
	states                       joint.States

	// The search must place the completed operations below goal, and give the pending ones below pendingGoal their
	// chance. It places nothing that is called after lastCall.
	goal, pendingGoal rank
	lastCall          int64
	fillsAll          bool // every configuration at the goal is wanted

	layers []*layer
	oldest int // the layers before this one are finished, and nil
	sweep  sweep
	// stage is the greatest rank, up to goal, below which some node has placed everything. farthest has those nodes.
	stage    rank
	farthest []*node
	at       cursor

	choicesTried, smallSteps, bytes int64
	hasOvertaken                    bool
	followed                        int // how many of successors have been added

	tryer    spec.Tryer
	many     spec.Nondeterministic // nil if the Machine is deterministic
	prefetch func([]spec.Move)     // nil if the Machine gains nothing from it
	answers  answerCache
	classes  []int32 // by rank, for those in hasClass
	hasClass *bitset.BitSet

	// Buffers.
	batch                  []task
	choices, successors    []choice
	possible, overtakenOps []rank
	oneState               [1]int32
	moves                  []spec.Move
}

// choice is an operation to place after a node.
type choice struct {
	from  *node
	op    rank
	state int32 // after op, once the model has been asked
}

// noChoice is the choice of a node that only adds reads to a start.
const noChoice rank = -1

// New returns a search that is to Decide p.
func New(p Problem) *Search {
	s := prepare(p)
	s.start()
	return s
}

// All finds every configuration after the last completed operation that ends no later than until, apart from redundant
// ones. It returns nil if there is none, or if giveUp returns true first.
func All(p Problem, until int64, giveUp func(*Search) bool) *Search {
	s := prepare(p)
	s.goal = s.firstEndingAfter(until)
	s.pendingGoal = s.firstUnexpired(s.goal)
	s.lastCall = order.InNever
	if s.goal > 0 {
		s.lastCall = p.Out[s.opAt[s.goal-1]]
	}
	s.fillsAll = true
	s.sweep = sweep{depth: unlimited, width: unlimited, credit: unlimited}
	s.start()
	if s.Decide(func() bool { return giveUp(s) }) != spec.Consistent {
		return nil
	}
	return s
}

// firstEndingAfter returns the first completed operation that ends after a time, or s.completed if there is none.
func (s *Search) firstEndingAfter(time int64) rank {
	return rank(sort.Search(int(s.completed), func(x int) bool { return s.Out[s.opAt[x]] > time }))
}

// prepare returns a search of the whole history that has no configurations yet.
func prepare(p Problem) *Search {
	s := &Search{
		Problem: p, ranking: newRanking(&p), lastCall: order.OutNever,
		sweep:    sweep{depth: minDepth, width: 1, credit: 1},
		tryer:    spec.Trying(p.Machine),
		many:     spec.CapabilitiesOf(p.Machine).Nondeterministic,
		prefetch: spec.Prefetcher(p.Machine),
		classes:  make([]int32, len(p.Ops)), hasClass: bitset.New(uint(len(p.Ops))),
	}
	s.goal = s.completed
	for _, c := range p.Clocks {
		if part := s.newPrecedence(c, 0, s.completed); part != nil {
			s.afterCompleted = append(s.afterCompleted, part)
		}
		if part := s.newPrecedence(c, s.completed, rank(len(p.Ops))); part != nil {
			s.afterPending = append(s.afterPending, part)
		}
	}
	return s
}

// start adds the first configurations.
func (s *Search) start() {
	starts := s.Starts
	if starts == nil {
		s.states = *joint.New(algo.Map(s.opAt, func(op int32) int32 { return s.Key[op] }), s.Machine)
		starts = []Configuration{{State: s.states.Initial}}
	}
	s.at = cursor{ofCompleted: newWindow(len(s.opAt)), ofPending: newWindow(len(s.opAt))}
	for _, c := range starts {
		empty := &node{summary: summary{state: c.State}, ofPending: savedWindow{first: s.completed}}
		s.load(empty)
		for _, op := range c.Placed {
			s.count(s.rankOf[op])
		}
		for x := range rank(len(s.opAt)) {
			s.offer(x, nil)
		}
		root, _ := s.save(empty, noChoice)
		root.parent = nil
		s.placeReads()
		s.add(root, noChoice)
	}
}

// Decide goes on until there is a verdict, or until pause returns true.
func (s *Search) Decide(pause func() bool) spec.Kind {
	for s.stage < s.goal || s.fillsAll {
		if pause() {
			return spec.Unknown
		}
		if s.followed == len(s.successors) {
			l, tasks := s.nextTasks()
			if l == nil {
				break
			}
			s.extend(l, tasks)
		}
		s.addSuccessors()
	}
	if s.stage < s.goal {
		invariant.Assert(s.oldest == len(s.layers), "a violation is reported only once all layers are finished")
		return spec.Violation
	}
	return spec.Consistent
}

// stepsBetweenPauses is about how many choices, or small steps, Decide takes before it asks again whether to pause. In
// a long history, one node can have a choice for each pending write, and each choice a step for each late read.
const stepsBetweenPauses = 1 << 13

// extend lists the successors for some tasks of a layer. It puts back the tasks that would take too long.
func (s *Search) extend(l *layer, tasks []task) {
	s.choices = s.choices[:0]
	limit := s.smallSteps + stepsBetweenPauses
	for _, t := range tasks {
		if s.smallSteps+int64(len(s.choices)) > limit {
			l.postpone(t)
			s.sweep.credit++
			continue
		}
		s.listChoices(l.nodes[t.index], t.byPending)
		if !t.byPending && s.at.ofPending.hasReady() {
			l.postpone(task{index: t.index, byPending: true})
		}
	}
	s.choicesTried += int64(len(s.choices))
	s.announce(s.choices, func(c choice) { s.moves = append(s.moves, s.move(c.from.state, c.op)) })
	s.successors = s.successors[:0]
	s.followed = 0
	for _, c := range s.choices {
		for _, state := range s.step(s.stateFor(c.from.state, c.op), c.op) {
			c.state = s.states.With(c.from.state, s.keyOf(c.op), state)
			s.successors = append(s.successors, c)
		}
	}
	s.announce(s.successors, func(c choice) {
		s.follow(c)
		s.moves = s.appendReadMoves(s.moves)
	})
}

// addSuccessors makes nodes of the next successors that extend has listed.
func (s *Search) addSuccessors() {
	limit := s.smallSteps + stepsBetweenPauses
	for ; s.followed < len(s.successors) && s.smallSteps < limit; s.followed++ {
		c := s.successors[s.followed]
		s.follow(c)
		s.placeReads()
		s.add(c.from, c.op)
	}
}

// listChoices moves the cursor to n, and appends its pending choices or its completed ones to s.choices. A read is
// among them only if placing it gives something up: the chance of a pending operation, or some of the possible states.
func (s *Search) listChoices(n *node, pending bool) {
	s.load(n)
	var ops []rank
	if pending {
		s.possible = slices.AppendSeq(s.possible[:0], s.at.ofPending.readyOps())
		ops = s.possible
	} else {
		ops = s.possibleOps()
	}
	first := len(s.choices)
	comparisons := 0
	for _, x := range ops {
		standsForX := func(c choice) bool {
			comparisons++
			return !s.isRead(c.op) && s.standsFor(c.op, x)
		}
		if !s.isBlocked(x) && (s.isRead(x) || !slices.ContainsFunc(s.choices[first:], standsForX)) {
			s.choices = append(s.choices, choice{from: n, op: x})
		}
	}
	const comparisonsPerSmallStep = 32
	s.smallSteps += int64(comparisons / comparisonsPerSmallStep)
}

// follow moves the cursor to the configuration just after a choice.
func (s *Search) follow(c choice) {
	s.load(c.from)
	s.place(c.op)
	s.at.state = c.state
}

// announce tells a model program which steps it will be asked for. addMoves appends those of a choice to s.moves.
func (s *Search) announce(choices []choice, addMoves func(choice)) {
	if s.prefetch == nil {
		return
	}
	s.moves = s.moves[:0]
	for _, c := range choices {
		addMoves(c)
	}
	if len(s.moves) > 1 {
		s.prefetch(s.moves)
	}
}

// keyOf returns the key of x, or 0 if there is only one.
func (s *Search) keyOf(x rank) int32 {
	if s.states.HasOneKey() {
		return 0
	}
	return s.Key[s.opAt[x]]
}

// stateFor returns the state of the key of x, given the state of all objects.
func (s *Search) stateFor(state int32, x rank) int32 { return s.states.Of(state, s.keyOf(x)) }

// move returns the step of x, given the state of all objects.
func (s *Search) move(state int32, x rank) spec.Move {
	return spec.Move{State: s.stateFor(state, x), Op: s.opAt[x]}
}

// step returns the states to which x can lead from a state of its key. The list is valid until the next call.
func (s *Search) step(state int32, x rank) []int32 {
	if s.many != nil {
		return s.many.Steps(state, s.opAt[x])
	}
	next, isLegal := s.tryer.Try(state, s.opAt[x])
	if !isLegal {
		return nil
	}
	s.oneState[0] = next
	return s.oneState[:]
}

// classOf returns a number that is equal for operations that step alike.
func (s *Search) classOf(x rank) int32 {
	if !s.hasClass.Test(uint(x)) {
		s.classes[x] = spec.ClassOf(s.Machine, s.opAt[x])
		s.hasClass.Set(uint(x))
	}
	return s.classes[x]
}
