package simulate

import (
	"context"
	"errors"
	"slices"

	"pinyon"
)

var errMaxStates = errors.New("reached --max-states; raise it, lower --depth, or use --walks")

// A trace is a history, as a node in the tree of all histories.
type trace struct {
	extension
	reached  bool // some run ends here, not just in the middle of a step
	verdicts []verdict
}

type extension struct {
	before *trace
	last   Event
}

func (t *trace) events() (events []Event) {
	for ; t.before != nil; t = t.before {
		events = append(events, t.last)
	}
	slices.Reverse(events)
	return events
}

// Runs that reach the same point have the same future, and are merged. The state
// alone would not do: whether a result is wrong depends on what clients saw before.
type point struct {
	state int
	trace *trace
}

// A run is the first way to a point.
type run struct {
	point
	parent, choice int32
}

// search is a breadth-first search.
type search[S any] struct {
	*tally
	steps     *Steps[S]
	states    []S
	numbers   map[any]int // of states
	traces    map[extension]*trace
	seen      map[point]struct{}
	runs      []run // by length
	unchecked []*trace
}

// breadthFirst checks all runs by length. It finishes the length at which the last
// level is violated.
func (p Protocol[S]) breadthFirst(ctx context.Context, c *checker, o Options, t *tally) error {
	s := &search[S]{tally: t, steps: p.steps(), numbers: map[any]int{}, traces: map[extension]*trace{}, seen: map[point]struct{}{}}
	s.add(run{point: point{s.number(s.steps.start()), &trace{}}})
	for depth, from := 0, 0; from < len(s.runs); depth++ {
		if err := s.check(ctx, c, o.Workers, from); err != nil {
			return err
		}
		t.Depth, t.States = depth, len(s.states)
		if depth == o.Depth || !slices.ContainsFunc(t.levels, func(l levelTally) bool { return l.violations == 0 }) {
			return nil
		}
		for end := len(s.runs); from < end; from++ {
			if err := s.expand(ctx, from); err != nil {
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
	at := s.runs[i]
	successors, err := s.steps.from(s.states[at.state])
	if err != nil {
		return err
	}
	if len(successors) == 0 {
		s.DeadEnds++
	}
	for choice, next := range successors {
		s.Fired[next.Label]++
		s.add(run{point{s.number(next.state), s.extend(at.trace, next.Events)}, int32(i), int32(choice)})
	}
	return ctx.Err()
}

func (s *search[S]) add(r run) {
	if _, ok := s.seen[r.point]; ok {
		return
	}
	s.seen[r.point], s.runs = struct{}{}, append(s.runs, r)
	if !r.trace.reached {
		r.trace.reached, s.unchecked = true, append(s.unchecked, r.trace)
	}
}

func (s *search[S]) number(state S) int {
	key := s.steps.key(state)
	n, ok := s.numbers[key]
	if !ok {
		n = len(s.states)
		s.numbers[key], s.states = n, append(s.states, state)
	}
	return n
}

func (s *search[S]) extend(t *trace, events []Event) *trace {
	for _, e := range events {
		x := extension{t, e}
		if t = s.traces[x]; t == nil {
			t = &trace{extension: x}
			s.traces[x] = t
		}
	}
	return t
}

// check decides the new histories, and counts the runs from the given one on.
func (s *search[S]) check(ctx context.Context, c *checker, workers, from int) error {
	err := parallel(ctx, len(s.unchecked), workers, func(_, i int) (err error) {
		t := s.unchecked[i]
		t.verdicts, err = c.check(ctx, t.events())
		return err
	})
	if err != nil {
		return err
	}
	s.Histories, s.unchecked = s.Histories+len(s.unchecked), s.unchecked[:0]
	for i := from; i < len(s.runs); i++ {
		verdicts := s.runs[i].trace.verdicts
		s.count(verdicts)
		for l, v := range verdicts {
			if v.kind == pinyon.Violation && s.levels[l].shortest == nil {
				s.levels[l].offer(s.pathTo(i))
			}
		}
	}
	return nil
}

func (s *search[S]) pathTo(i int) (p path) {
	for ; i > 0; i = int(s.runs[i].parent) {
		p = append(p, s.runs[i].choice)
	}
	slices.Reverse(p)
	return p
}
