package replayed

// This file explains violations of models that name their own anomalies (spec.NamesAnomalies), such as locks with
// leases. When such a model refuses an operation, its reason has the form "name: sentence". The story takes over
// that name and sentence. What is left to do here is to trim the core to the few operations after which the model
// still gives the same reason.

import (
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// NamedAtSearchStop is a shortcut for such models. It takes the operation at which the engine's search got stuck
// as the culprit, with everything that returned before it as the core. That takes two checks, where the general
// reduction (Explorer.Reduce) takes dozens. It returns nil if the shortcut does not apply.
func NamedAtSearchStop(e *cores.Explorer) *story.Story {
	x := e.Stuck
	if x < 0 || !e.SeesLatest || !e.Completed(x) || !spec.NamesAnomalies(e.Subject.Machine(e.Context, e.View, false)) {
		return nil
	}
	const checks = 25 // the story then trims the core, which takes more than the two
	e.AllowChecks(checks)
	e.Core = e.Cut(e.Closure(algo.Filter(e.Pool, func(y int32) bool { return e.ByReturn(y, x) <= 0 })))
	if r := New(e, x); r != nil && e.Violates(e.Core) {
		return r.Named()
	}
	e.RenewWork()
	return nil
}

// Named trims the core, and returns the story with the model's own name and reason. A smaller core is accepted if
// the model refuses the culprit for the same reason, the core is a violation, and it passes without the culprit.
// TrimFaithfully repeats the trimming until no operation that matters is left out.
// The result is nil if the model does not name its anomalies.
func (r *Replay) Named() *story.Story {
	if !spec.NamesAnomalies(r.Base) {
		return nil
	}
	e := r.Explorer
	base := e.Core
	// The prefix is r.Order, without the operations at its end that only overlap the culprit.
	linearization := r.withSourceLast(r.prefix())
	why := r.whyAfter(linearization)
	kept := opset.Union([]int32{r.Culprit}, ownAcquire(e, r.Culprit))
	// The same reason holds in the initial state, so trimming could remove everything. Keep the operation that
	// made the result wrong, or the story would suggest that it was never possible.
	if r.whyAfter(nil) == why {
		kept = opset.Union(kept, r.Since()[:min(1, len(r.Since()))])
	}
	e.Core.Seeds = []int32{r.Culprit}
	e.TrimFaithfully(func(int32) bool { return false }, func(keep []int32) {
		keep = opset.Union(keep, kept)
		e.Shrink(opset.Without(base.Ops, keep), func(more []int32) bool {
			c := cores.Core{Ops: opset.Union(keep, more), Seeds: []int32{r.Culprit}, IsTrimmed: true}
			in := func(y int32) bool { return opset.Has(c.Ops, y) }
			c.InFlight = algo.Filter(base.InFlight, in)
			same := r.whyAfter(algo.Filter(linearization, in)) == why && e.Violates(c) && e.AllowsWithout(c, r.Culprit)
			if same {
				e.Core = c
			}
			return same
		})
	})
	linearization = algo.Filter(linearization, func(y int32) bool { return opset.Has(e.Core.Ops, y) })
	name, reason, _ := strings.Cut(why, ": ") // the form that Model.NamesAnomalies promises
	if reason == "" {                         // the budget ran out
		return story.Unnamed(e)
	}
	e.Include(unmatchedRelease(e, r.Culprit))
	s := story.New(e, name, r.Culprit, e.Shown(e.Core.Seeds)...)
	s.LinkInOrder()
	s.SayHidden(slices.DeleteFunc(slices.Clone(s.Links), func(l story.Link) bool { return l.Source == scope.Session }))
	s.About = reason
	refuse(s, linearization, wording.Clip(reason, 8*wording.MaxQuoted))
	return s
}

// withSourceLast reorders a linearization, so that its last update is one that wrote what the culprit read. It returns
// the linearization unchanged if hard order or the model forbids that.
//
// The engine puts concurrent updates in an arbitrary order, and the model's reason depends on it. Let "put 2" and
// "put 3" overlap, and let a get return 2 after it has expired. If "put 3" comes last, the model calls the get stale,
// although nothing says that 2 was overwritten. Only the other order shows what is wrong with it.
func (r *Replay) withSourceLast(linearization []int32) []int32 {
	e := r.Explorer
	seen := e.Seen(r.Culprit)
	if e.IsUpdate(r.Culprit) || seen == history.Absent {
		return linearization
	}
	sources := algo.Filter(linearization, func(u int32) bool {
		return e.IsUpdate(u) && slices.Contains(scope.Atoms(e.Input(u)), seen)
	})
	for _, source := range slices.Backward(opset.Last(sources, cores.MaxOps)) {
		at := slices.Index(linearization, source)
		before := slices.Clone(linearization[:at])
		after := []int32{source} // with the other reads of its value, and whatever must follow any of these
		for _, y := range linearization[at+1:] {
			isTied := slices.ContainsFunc(after, func(x int32) bool { return e.Precedes(x, y) })
			if isTied || e.Seen(y) == seen && !e.IsUpdate(y) {
				after = append(after, y)
			} else {
				before = append(before, y)
			}
		}
		reordered := append(before, after...)
		if !slices.ContainsFunc(after[1:], e.IsUpdate) && r.whyAfter(reordered) != "" {
			return reordered
		}
	}
	return linearization
}

// ownAcquire returns the last successful acquire in the core that the client of x called before x, as a list of at
// most one operation. Without it, a client that lost its lock would seem never to have had it.
func ownAcquire(e *cores.Explorer, x int32) []int32 {
	if e.Is(x, "acquire") {
		return nil
	}
	acquires := algo.Filter(e.Core.Ops, func(y int32) bool {
		return e.Is(y, "acquire") && e.IsUpdate(y) && e.View.Process[y] == e.View.Process[x] && e.ByCall(y, x) < 0
	})
	return opset.Last(e.Returns(acquires), 1)
}

// unmatchedRelease returns the last completed release between the start of the core and x, as a list of at most
// one operation. The list is empty if the core is large or already has a release. In the model, a release by a
// client that holds nothing has no effect, so trimming drops it. But a faulty store may have obeyed it, so it is
// worth showing.
func unmatchedRelease(e *cores.Explorer, x int32) []int32 {
	releases := func(y int32) bool { return e.Subject.Verb(y) == "release" }
	if len(e.Core.Ops) >= cores.MaxOps || slices.ContainsFunc(e.Core.Ops, releases) {
		return nil
	}
	return opset.Last(algo.Filter(e.Pool, func(y int32) bool {
		return e.Completed(y) && releases(y) && !e.Precedes(x, y) &&
			!algo.All(e.Core.Ops, func(u int32) bool { return u == x || e.Precedes(y, u) })
	}), 1)
}

// whyAfter runs ops from the initial state, and returns the model's reason to refuse the culprit in the resulting
// state. It returns "" if the model refuses one of ops.
func (r *Replay) whyAfter(ops []int32) string {
	state, isLegal := r.run(r.States[0], ops)
	if !isLegal {
		return ""
	}
	return spec.WhyRefused(r.Base, state, opset.IndexOf(r.ops, r.Culprit))
}
