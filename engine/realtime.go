package engine

// This file has the strategy "linearizable", for levels that ignore some or all of real time, such as sequential
// consistency. Stores that promise less than linearizability often deliver it. So the strategy adds real time to
// hard order, and runs the table again for a short while. A pass at this stronger level is a pass, and a violation
// means nothing. The strategy's entry in the table says that it proves only a pass, so the plan discards a
// violation.
//
// This pays off twice. Real time leaves a search far fewer choices. And if the linearization of every key obeys
// real time, Interleave can merge them into one for the whole history, without a search over all keys.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/threshold"
)

// realTimeShare returns the states for the first attempt: enough for a search that seldom backtracks.
func (j *job) realTimeShare() int64 { return int64(2*j.Rules.View.N + 100) }

// strategiesFor returns the table of strategies for t. The strategy "linearizable" normally follows the fast
// paths, which are cheaper without real time than with it. But a fast path returns just any linearization. So if
// the caller wants one that obeys real time (Task.PreferRealTime), the strategy moves before the fast paths and
// the solvers.
func strategiesFor(t Task) []strategy {
	if !t.PreferRealTime {
		return Strategies
	}
	indexOf := func(name string) int {
		return slices.IndexFunc(Strategies, func(s strategy) bool { return s.Name == name })
	}
	firstFastPath := indexOf("initial-values") + 1
	at := indexOf("linearizable")
	overtaken := Strategies[firstFastPath:at]
	return slices.Concat(Strategies[:firstFastPath], Strategies[at:at+1], overtaken, Strategies[at+1:])
}

// shouldTryRealTime reports whether the caller wants a witness that obeys real time, or a search would gain from it.
func (j *job) shouldTryRealTime() bool { return j.PreferRealTime || j.lacksRealTime() }

// lacksRealTime reports whether adding real time would leave a search far fewer choices. That is not so if the
// history has no times, or if hard order includes real time, has hints, or is already one interval order.
func (j *job) lacksRealTime() bool {
	v := j.Rules.View
	hard := j.Rules.Hard
	if v.N <= threshold.AddRealTime || v.NoRealTime() || slices.ContainsFunc(hard, isHint) {
		return false
	}
	if _, _, ok := j.fast.Intervals(); ok {
		return false
	}
	// The empty Span means real time between all operations, rather than, say, between writes only. The result is
	// a list of sources, of which the first is a clock.
	realTime := order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
	return !slices.ContainsFunc(hard, func(s order.Source) bool {
		c, ok := s.Relation.(*order.Clock)
		return ok && slices.Equal(c.In, realTime.In) && slices.Equal(c.Out, realTime.Out)
	})
}

// inRealTime decides the subhistory with real time added to its hard order.
func (j *job) inRealTime() (plan.Outcome, error) {
	rules := *j.Rules
	rules.Hard = append(order.RealTime(rules.View, order.Span{}), rules.Hard...)
	strict := j.Task
	strict.Rules = &rules
	strict.Mute = true            // the plan discards a violation, so it needs no explanation
	strict.PreferRealTime = false // or else this strategy would call itself
	strict.Acyclic = false        // real time may close a cycle
	strict.Guess = nil            // the strategy initial-values has already been tried
	strict.Window = nil           // checking a short stretch of the history alone can find only a violation
	// The only error is ErrMalformed, for a cycle of session order and real time. With the added real time, that is
	// no fault of the history. The error comes with a violation, which is discarded like any other.
	o, _ := Run(strict)
	return o, nil
}

// Interleave merges the witnesses of all keys by time, for package consistency. Each key keeps its order, so the result
// is legal. The caller must check that it obeys hard order.
func Interleave(r *order.Rules, keys []spec.Part, b budget.Budget) []int32 {
	linearizations := make([][]int32, len(keys))
	for i := range keys {
		linearizations[i] = keys[i].Witness
	}
	return (&paths.Problem{Rules: r, Budget: b}).Interleave(linearizations)
}
