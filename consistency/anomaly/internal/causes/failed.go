package causes

// This file points at the failed calls between the last right result and the wrong one. The facts come from a legal
// order, which has no failed call, and the tests of causes only try whether such a call took effect as a whole.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// failedBefore reports whether a failed call had returned when an operation was called. failed is an index into the
// history, and x a position in sc.
func failedBefore(c *scope.Case, failed int32, sc *scope.Scope, x int32) bool {
	end := c.Revived.View.Invoke[failed]
	if c.Returned != nil {
		end = c.Returned(int(failed))
	}
	return end < sc.View.Invoke[x]
}

// failedWrites returns the failed calls that would have changed the state since the last right answer to the culprit's
// call, as indexes into the history.
func (d *diagnosis) failedWrites() []int32 {
	const mostTested = 24
	e := d.e
	lastAnswer := int32(-1)
	call := d.CallText(d.Refused[0])
	for _, step := range slices.Backward(d.Steps[max(0, len(d.Steps)-maxLookBack):]) {
		if !step.Changes() && e.Precedes(e.Pool[step.Op], d.culprit()) && d.CallText(step.Op) == call {
			lastAnswer = e.Pool[step.Op]
			break
		}
	}
	between := algo.Filter(algo.Identity(len(d.failed)), func(i int32) bool {
		isTooOld := lastAnswer >= 0 && failedBefore(e.Case, d.failed[i], e.Scope, lastAnswer)
		return !isTooOld && d.Failed[i].Call <= e.View.Ret[d.culprit()]
	})
	changing := algo.Filter(opset.Last(between, mostTested), d.WouldChange)
	return algo.Map(changing, func(i int32) int32 { return d.failed[i] })
}

// sayFailedWrites returns a sentence about the last of some failed calls, which are indexes into the history. It is ""
// if there are none, or if one of the fits is about failed calls already.
func (d *diagnosis) sayFailedWrites(failed []int32, fits []repair.Fit) string {
	const mostCited = 3
	if len(failed) == 0 || slices.ContainsFunc(fits, func(f repair.Fit) bool { return f.Kind == repair.Failed }) {
		return ""
	}
	cited := algo.Map(opset.Last(failed, mostCited), func(f int32) string {
		return d.citeOp(story.Describe(d.e.Case.Revived, f))
	})
	if len(failed) == 1 {
		return "The legal order leaves out " + cited[0] +
			", which was recorded as failed. Check whether it took effect in part."
	}
	if len(failed) > len(cited) {
		cited = append(cited, phrase.Count(len(failed)-len(cited), "earlier call"))
	}
	return "The legal order leaves out " + phrase.And(cited) +
		", which were recorded as failed. Check whether one of them took effect in part."
}
