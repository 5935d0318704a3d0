package engine

// This file makes a strategy of package fifo, which decides a queue whose elements repeat. Its time grows linearly with
// the length of the history, but exponentially with the number of clients. So it takes turns with the searches.
//
// The fast path for queues also copes with repeated elements, by trying matchings of dequeues to enqueues. That does
// not depend on the number of clients, and it gives a small counterexample, which `pinyon verify` can check. But if the
// elements have many copies, it seldom succeeds, and is slow to give up. Then it is put off until the first turn of
// package fifo has found no linearization.

import (
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/solver/fifo"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// manyCopies is the average number of enqueues of one element above which the fast path is put off.
const manyCopies = 8

// queueTurns is what the strategy keeps between its turns.
type queueTurns struct {
	search       *fifo.Search
	pathIsPutOff bool // the fast path has yet to be tried
}

// unlessManyCopies adapts the strategy of the fast path for queues, so that it can be put off.
func unlessManyCopies(path strategy) strategy {
	r := path
	r.Applies = func(j *job) (bool, string) {
		j.queue.pathIsPutOff = j.Engine.Has(plan.Auto) && j.isQueueWithRepeats() && j.hasManyCopies()
		if j.queue.pathIsPutOff {
			return false, ""
		}
		return path.Applies(j)
	}
	return r
}

func (j *job) hasManyCopies() bool {
	a := j.fast.Accesses()
	return algo.Count(a.Kind, func(kind spec.AccessKind) bool { return kind == spec.AccessAdd }) > manyCopies*a.Count
}

// isQueueWithRepeats reports whether the subhistory is one queue, under one interval order, to which some element is
// added twice. It gives no reason if not, because the fast path has the same conditions and gives one.
func (j *job) isQueueWithRepeats() bool {
	ok, _ := paths.Queue.Applies(&j.fast)
	return ok && j.fast.Repeats() && j.queueProblem().Supported()
}

func (j *job) queueProblem() fifo.Problem {
	in, out, _ := j.fast.Intervals()
	return fifo.Problem{Accesses: j.fast.Accesses(), Pending: j.Rules.View.Info, In: in, Out: out}
}

// queueShare prepares the search, and returns the states for its first turn. With few clients, a state costs far less
// than one of the general search, so it gets up to four times as many.
func (j *job) queueShare() int64 {
	const chainsThatDoubleTheCost = 32
	j.queue.search = fifo.New(j.queueProblem())
	chains := int64(j.queue.search.Chains())
	return 1 + 4*statesBeforeStuck(j.Rules.View.N)*chainsThatDoubleTheCost/(chainsThatDoubleTheCost+chains)
}

// byQueueSearch continues the search for one turn.
func (j *job) byQueueSearch() (plan.Outcome, error) {
	found := j.queue.search.Run(j.Budget)
	if found.Budget != budget.States {
		j.queue.search = nil // frees its memory
	}
	wantsPath := found.Kind == spec.Unknown || found.Kind == spec.Violation && !j.Mute
	if j.queue.pathIsPutOff && wantsPath {
		j.queue.pathIsPutOff = false
		o := plan.CannotTell("")
		j.Budget.Run(func() { o = j.byPath(paths.Queue) }) // if it is interrupted, a violation still stands
		if o.Kind != spec.Unknown {
			return o, nil
		}
	}
	res := Result{Kind: found.Kind, States: found.States, Budget: found.Budget, Hopeless: -1}
	switch found.Kind {
	case spec.Consistent:
		res.Witness = found.Order
	case spec.Violation:
		res.Deepest = found.Order
	}
	return j.outcome(res, func() *spec.Explanation { return j.explainByOrder(res) }), nil
}
