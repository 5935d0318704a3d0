package engine

// This file has the strategy "missed-writes", for a level at which a read may see any of the last k versions.
//
// A state there is a list of k versions, so two orders of the same writes differ for k more writes, and no search can
// merge them. But a read of one of the last k versions misses fewer than k acknowledged writes. Under that weaker rule,
// the read can stand at the version that it saw, and a JIT search needs only the model's own states. Its violations
// count. Its order is a guess, because writes in flight make versions too; if that fails, it tries a tighter bound.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
)

func (j *job) mayCountMissedWrites() bool {
	return j.can.Recent != nil && j.Eager && j.oneKey() && j.writesClock() != nil
}

func (j *job) byMissedWrites() (plan.Outcome, error) {
	versions, _ := j.can.Recent.Versions()
	var states int64 // of the searches that have ended
	// The margin is the number of writes by which the bound is tighter than the level implies.
	for margin := 0; margin < versions; margin = 2*margin + 1 {
		s := jit.New(j.atVersions(versions - 1 - margin))
		o := j.continueJIT(s, func() bool { return j.Budget.Spent(states+j.statesOf(s), 0) })
		states += o.States
		o.States = states
		switch {
		case o.Kind == spec.Consistent:
			j.delayReads(o.Witness)
			if Confirm(j.Task, o.Witness) != nil {
				continue
			}
		case o.Kind == spec.Violation && margin > 0:
			o = plan.Outcome{Part: spec.Part{Kind: spec.Unknown, States: states}}
		case o.Kind == spec.Violation:
			o.Later.Explain = func() *spec.Explanation { return j.explainMissedWrites(s) }
		}
		return o, nil
	}
	return plan.Outcome{Part: spec.Part{Kind: spec.Unknown, States: states}}, nil
}

// atVersions returns the problem in which a read has no predecessors, but may miss at most mayMiss writes.
func (j *job) atVersions(mayMiss int) jit.Problem {
	v := j.Rules.View
	p := j.jitProblem(j.expiry())
	_, base := j.can.Recent.Versions()
	p.Machine = spec.Deterministic(base)
	p.Before = nil
	for i, c := range p.Clocks {
		toWrites := &order.Clock{In: slices.Clone(c.In), Out: c.Out, Within: c.Within}
		for x, isRead := range v.Read {
			if isRead {
				toWrites.In[x] = order.InNever
			}
		}
		p.Clocks[i].Clock = toWrites
	}
	realTime := j.writesClock()
	fromWrites := &order.Clock{In: realTime.In, Out: slices.Clone(realTime.Out)}
	for x := range int32(v.N) {
		if !v.MakesVersion(x) {
			fromWrites.Out[x] = order.OutNever
		}
	}
	p.Clocks = append(p.Clocks, jit.Clock{Clock: fromWrites, MayMiss: mayMiss})
	return p
}

// delayReads moves each read of an order from the version that it saw to its place in real time.
func (j *job) delayReads(ops []int32) {
	calls := j.writesClock().In
	times := make([]int64, len(calls))
	lastWrite := int64(order.InNever)
	for _, x := range ops {
		times[x] = max(lastWrite, calls[x])
		if !j.Rules.View.Read[x] {
			lastWrite = times[x]
		}
	}
	order.SortBy(ops, times)
}

// explainMissedWrites explains the violation that s has found, by as much of its order as the level allows.
func (j *job) explainMissedWrites(s *jit.Search) *spec.Explanation {
	ops := s.Order()
	j.delayReads(ops)
	problem := j.problem()
	frontier := problem.Graph.NewFrontier()
	legal := spec.Trying(j.Machine).Perform(j.Machine.Init(j.Rules.View.Key[0]), ops, j.Budget.Stopped)
	length := 0
	for ; length < legal && frontier.Ready(ops[length]); length++ {
		frontier.Place(ops[length])
	}
	ops = ops[:length]
	longest := Result{Kind: spec.Unknown, Deepest: ops, DeepestState: j.statesAfter(j.Machine, ops)}
	return Explain(problem, longest, s.Stuck())
}
