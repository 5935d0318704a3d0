package engine

// This file makes a strategy of package fifo, which decides a queue whose elements repeat. Its time grows linearly with
// the length of the history, but exponentially with the number of clients. So it takes turns with the searches.
//
// The fast path for queues also copes with repeated elements, by trying matchings of dequeues to enqueues. That does
// not depend on the number of clients, and it gives a small counterexample, which `pinyon verify` can check. But if the
// elements have many copies, it seldom succeeds, and is slow to give up. It then has a later place in the table, under
// the name queue-copies.

import (
	"pinyon/engine/plan"
	"pinyon/engine/solver/fifo"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// manyCopies is the average number of enqueues of one element above which the fast path is put off.
const manyCopies = 8

// unlessManyCopies adapts the strategy of the fast path for queues, so that it leaves such queues to queue-copies.
func unlessManyCopies(path strategy) strategy {
	r := path
	r.Applies = func(j *job) (bool, string) {
		if j.Engine.Has(plan.Auto) && j.isQueueWithManyCopies() {
			return false, ""
		}
		return path.Applies(j)
	}
	return r
}

func (j *job) isQueueWithManyCopies() bool {
	if !j.isQueueWithRepeats() {
		return false
	}
	a := j.fast.Accesses()
	return algo.Count(a.Kind, func(kind spec.AccessKind) bool { return kind == spec.AccessAdd }) > manyCopies*a.Count
}

func (j *job) byQueuePath() (plan.Outcome, error) { return j.byPath(paths.Queue), nil }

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

// byQueueSearch is the strategy "queue-repeats".
func (j *job) byQueueSearch() (plan.Outcome, error) {
	found := fifo.New(j.queueProblem()).Run(j.Budget)
	if found.Kind == spec.Violation && !j.Mute && j.isQueueWithManyCopies() { // the path has a better counterexample
		o := plan.CannotTell("")
		j.Budget.WithoutPause(func() {
			j.Budget.Run(func() { o = j.byPath(paths.Queue) }) // if it is interrupted, the violation still stands
		})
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
