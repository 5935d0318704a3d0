package simulate

// This file is the default exploration: a breadth-first search that checks every run up to a given length, so the
// first violation that it finds is a shortest one.
//
// The number of runs grows exponentially with their length, but many runs differ only in the order of steps that
// no client sees. For example, "n2 replicates, then n3" and "n3 replicates, then n2" end in the same state with
// the same history. The search merges such runs, and extends only the first. It also checks each distinct history
// only once. Memory grows with the number of distinct pairs of state and history, which Options.MaxStates limits.

import (
	"context"
	"errors"
	"slices"

	"pinyon"
	"pinyon/internal/algo"
)

var errMaxStates = errors.New("reached --max-states; raise it, lower --depth, or use --walks")

// historyNode is a history, stored as a node in the prefix tree of all histories. The root is the empty history.
// Equal histories have the same node, so they are compared by pointer.
type historyNode struct {
	historyEdge
	// endsRun says that some run has exactly this history. Other nodes lie between two events of one step, and are
	// not checked.
	endsRun bool
	// verdicts has the verdict at each level, once the history has been checked.
	verdicts []verdict
}

// historyEdge is the history of parent followed by one more event. At the root, parent is nil.
type historyEdge struct {
	parent *historyNode
	event  Event
}

// events returns the events of the history in order.
func (t *historyNode) events() (events []Event) {
	for ; t.parent != nil; t = t.parent {
		events = append(events, t.event)
	}
	slices.Reverse(events)
	return events
}

// runEnd is the state and the history at the end of a run. Runs with the same end have the same future, and are
// merged. The state alone would not do: whether a result is wrong depends on what clients saw before.
type runEnd struct {
	// state is an index into search.states.
	state   int32
	history *historyNode
}

// run is the first run that the search found to a runEnd.
type run struct {
	runEnd
	// parent is the index in search.runs of this run without its last step, and choice is the index of that step
	// among the successors.
	parent, choice int32
}

// search is the state of a breadth-first search.
type search[S any] struct {
	*tally
	steps *Steps[S]
	// states has each distinct state once.
	states []S
	// stateNumbers maps the stateKey of a state to its index in states.
	stateNumbers map[any]int32
	// historyNodes has the nodes of the prefix tree, except the root.
	historyNodes map[historyEdge]*historyNode
	seen         map[runEnd]struct{}
	// runs is in ascending order of length, and also serves as the queue. runs[0] has no steps.
	runs []run
	// unchecked has the histories that are new at the current length.
	unchecked []*historyNode
}

// breadthFirst checks all runs in ascending order of length, and adds the results to t. It stops after the length
// o.Depth, or after the length at which every level has a violation, or when no run can be extended to a new one.
func (p Protocol[S]) breadthFirst(ctx context.Context, c *checker, o Options, t *tally) error {
	s := &search[S]{
		tally:        t,
		steps:        p.newSteps(),
		stateNumbers: map[any]int32{},
		historyNodes: map[historyEdge]*historyNode{},
		seen:         map[runEnd]struct{}{},
	}
	s.addIfNew(run{runEnd: runEnd{state: s.stateNumber(s.steps.initialState()), history: &historyNode{}}})
	// At the top of the loop, s.runs[next:] are the runs with depth steps.
	for depth, next := 0, 0; next < len(s.runs); depth++ {
		if err := s.checkNewRuns(ctx, c, o.Workers, next); err != nil {
			return err
		}
		t.Depth = depth
		t.States = len(s.states)
		if depth == o.Depth || !slices.ContainsFunc(t.levels, func(l levelTally) bool { return l.violations == 0 }) {
			return nil
		}
		for end := len(s.runs); next < end; next++ {
			if err := s.expand(ctx, next); err != nil {
				return err
			}
			if len(s.runs) > o.MaxStates {
				return errMaxStates
			}
		}
	}
	t.Exhaustive = true
	return nil
}

// expand adds the runs that are one step longer than run i.
func (s *search[S]) expand(ctx context.Context, i int) error {
	parent := s.runs[i]
	successors, err := s.steps.successorsOf(s.states[parent.state])
	if err != nil {
		return err
	}
	if len(successors) == 0 {
		s.DeadEnds++
	}
	for choice, next := range successors {
		s.Fired[next.Label]++
		end := runEnd{state: s.stateNumber(next.state), history: s.extendHistory(parent.history, next.Events)}
		s.addIfNew(run{runEnd: end, parent: int32(i), choice: int32(choice)})
	}
	return ctx.Err()
}

// addIfNew queues r unless an earlier run has the same end. It also queues a new history for checking.
func (s *search[S]) addIfNew(r run) {
	if _, ok := s.seen[r.runEnd]; ok {
		return
	}
	s.seen[r.runEnd] = struct{}{}
	s.runs = append(s.runs, r)
	if !r.history.endsRun {
		r.history.endsRun = true
		s.unchecked = append(s.unchecked, r.history)
	}
}

// stateNumber returns the index of state in s.states, and adds the state if it is new.
func (s *search[S]) stateNumber(state S) int32 {
	n, isNew := algo.Number(s.stateNumbers, s.steps.stateKey(state))
	if isNew {
		s.states = append(s.states, state)
	}
	return n
}

// extendHistory returns the node of the history that consists of node's history followed by events.
func (s *search[S]) extendHistory(node *historyNode, events []Event) *historyNode {
	for _, e := range events {
		edge := historyEdge{parent: node, event: e}
		node = s.historyNodes[edge]
		if node == nil {
			node = &historyNode{historyEdge: edge}
			s.historyNodes[edge] = node
		}
	}
	return node
}

// checkNewRuns checks the unchecked histories in parallel, and then adds s.runs[firstNew:] to the tally.
func (s *search[S]) checkNewRuns(ctx context.Context, c *checker, workers, firstNew int) error {
	err := parallel(ctx, len(s.unchecked), workers, func(_, i int) (err error) {
		node := s.unchecked[i]
		node.verdicts, err = c.checkAllLevels(ctx, node.events())
		return err
	})
	if err != nil {
		return err
	}
	s.Histories += len(s.unchecked)
	s.unchecked = s.unchecked[:0]
	for i := firstNew; i < len(s.runs); i++ {
		verdicts := s.runs[i].history.verdicts
		s.addRun(verdicts)
		for l, v := range verdicts {
			if v.kind == pinyon.Violation && s.levels[l].shortest == nil {
				s.levels[l].keepIfShortest(s.pathTo(i))
			}
		}
	}
	return nil
}

// pathTo returns the path of s.runs[i].
func (s *search[S]) pathTo(i int) (p path) {
	for ; i > 0; i = int(s.runs[i].parent) {
		p = append(p, s.runs[i].choice)
	}
	slices.Reverse(p)
	return p
}
