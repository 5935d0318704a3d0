package consistency

import (
	"cmp"
	"slices"

	"pinyon/engine"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// To refute a late operation, a search must exhaust all orders of the earlier ones.
// A model with an Unknown state can skip them. The stretch of a linearization between
// two operations holds all that must lie between them, and some that overlap either.
// It is legal from the unknown state. So if no such stretch exists, nor does the whole.

// searchEffort is how many states a search of n operations gets before it counts as stuck.
func searchEffort(n int, limit int64) int64 {
	effort := 5000 + 3*int64(n)
	return min(effort, cmp.Or(limit, effort))
}

// windowing returns by, which also looks for a violation around where it got stuck.
func (c *checker) windowing(t task, by decider) decider {
	if !c.level.prefix || c.level.Validity.Over != nil || len(c.opts.Oracles) > 0 || c.view.Ties == history.TiesPrecede {
		return by
	}
	return func(job engine.Task) (spec.Part, error) {
		if !spec.CanForget(job.Machine) {
			return by(job)
		}
		short := job
		short.Budget.States = searchEffort(job.Rules.View.N, job.Budget.States)
		part, err := by(short)
		if err != nil || part.Budget != "states" {
			return part, err
		}
		returns := c.newCutter(job.Budget, t, job.Rules.View).returns
		for reach := 1; reach < part.Placed && !job.Budget.Stopped(); reach *= 2 {
			from, to := min(part.Placed-reach, len(returns)-1), int32(-1)
			if end := part.Placed + reach; end < len(returns) {
				to = returns[end]
			}
			if found := c.between(t, job, returns[from], to); found.Kind == spec.Violation {
				found.Ops, found.States = part.Ops, part.States+found.States
				return found, nil
			}
		}
		if short.Budget.States == job.Budget.States {
			return part, nil
		}
		return by(job)
	}
}

// between searches from the operation first, in an unknown state, up to last (-1: the end).
func (c *checker) between(t task, job engine.Task, first, last int32) spec.Part {
	precedes := func(a, b int32) bool {
		return a != b && slices.ContainsFunc(job.Rules.Hard, func(s order.Source) bool { return s.Precedes(a, b) })
	}
	var ops, inSubject []int32
	var overlaps []bool
	for x := range int32(job.Rules.View.N) {
		if !precedes(x, first) && (last < 0 || !precedes(last, x)) {
			ops, inSubject = append(ops, x), append(inSubject, c.whole[t.keep[x]])
			overlaps = append(overlaps, !precedes(first, x) || last >= 0 && !precedes(x, last))
		}
	}
	view := c.subject.Cut(inSubject, overlaps)
	job.Rules, job.Later, job.Budget.States = order.NewRules(view), nil, searchEffort(4*view.N, job.Budget.States)
	if view.N == 0 || c.level.Order(view, job.Rules) != nil {
		return spec.Part{Kind: spec.Unknown}
	}
	job.Machine = spec.Forget(spec.Interruptible(c.subject.Machine(job.Budget.Context(), view, false)))
	part, err := engine.Decide(job)
	if err != nil || part.Kind != spec.Violation || part.Proof.Kind != spec.ProofExhausted {
		return spec.Part{Kind: spec.Unknown}
	}
	part.Translate(func(x int32) int32 { return ops[x] })
	return part
}
