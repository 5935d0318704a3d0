package views

// This file asserts what a violation rests on. See package invariant.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/invariant"
)

// assertIsCycle checks the steps that prove that there is no order.
func (t *trace) assertIsCycle(cycle []int32) {
	if !invariant.Enabled {
		return
	}
	for k, i := range cycle {
		invariant.Assert(t.steps[i].To == t.steps[cycle[(k+1)%len(cycle)]].From, "each step of a cycle leads to the next")
	}
}

// assertStepsHold checks the steps of a proof against the history and the current sources.
func (r *reader) assertStepsHold(steps []spec.Step) {
	if !invariant.Enabled {
		return
	}
	writesKeyOf := func(w, x int32) bool { return r.write[w] >= 0 && r.v.Key[w] == r.v.Key[x] }
	for _, s := range steps {
		switch s.Why {
		case spec.StepSession:
			invariant.Assert(r.after(s.From, s.To), "a step of a session leads from a completed operation to a later one")
		case spec.StepSaw:
			invariant.Assert(r.saw[s.To] == s.From && r.write[s.From] == r.demand[s.To],
				"a step to a read leads from its source, which wrote its value")
		case spec.StepConflict:
			invariant.Assert(r.saw[s.Read] == s.To && s.From != s.To && writesKeyOf(s.From, s.Read),
				"a conflict leads from another write of the key to the source of a read")
		case spec.StepOverwrites:
			invariant.Assert(r.saw[s.From] != s.To && writesKeyOf(s.To, s.From),
				"a read is put only before another write of its key")
		}
	}
}

// assertIsInPast follows the sessions and the sources back from b, to confirm what the vector clocks say. They share
// their slots, and so could take one session for another.
func (r *reader) assertIsInPast(a, b int32) {
	if !invariant.Enabled || r.v.N > 4*invariant.FewOps {
		return
	}
	isInPast := make([]bool, r.v.N)
	for queue := []int32{r.previous[b], r.saw[b]}; len(queue) > 0; queue = queue[1:] {
		if x := queue[0]; x >= 0 && !isInPast[x] {
			isInPast[x] = true
			queue = append(queue, r.previous[x], r.saw[x])
		}
	}
	invariant.Assert(isInPast[a], "a path of causality leads from each operation in a causal past")
}

// assertAllChoicesUndone checks a search for sources that has failed. A source that was left standing would have ruled
// out assignments that were never tried.
func (r *reader) assertAllChoicesUndone() {
	if !invariant.Enabled {
		return
	}
	invariant.Assert(!slices.ContainsFunc(r.open, func(x int32) bool { return r.saw[x] != undecided }),
		"a search that has failed has taken back every choice")
}

// assertHasNoSource applies the definition of weak regularity to a read that the indexes have found no source for.
func (w *weak) assertHasNoSource(x int32) {
	r := w.r
	if !invariant.Enabled || r.v.N > invariant.FewOps {
		return
	}
	isOverwritten := func(source int32) bool {
		return slices.ContainsFunc(r.v.Positions(), func(z int32) bool {
			isOtherWrite := z != x && z != source && r.write[z] >= 0 && r.v.Key[z] == r.v.Key[x]
			return isOtherWrite && (source == initially || w.before(source, z)) && w.before(z, x)
		})
	}
	isSource := func(y int32) bool { return y != x && r.write[y] == r.demand[x] && !w.before(x, y) && !isOverwritten(y) }
	mayBeInitial := r.initial[r.v.Key[x]] == r.demand[x] && !isOverwritten(initially)
	invariant.Assert(!mayBeInitial && !slices.ContainsFunc(r.v.Positions(), isSource),
		"every write of the value of a stale read came too late or was overwritten")
}
