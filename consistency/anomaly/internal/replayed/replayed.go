package replayed

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// NewStory begins a story about the culprit, which missed some operations. It may trim the core around those. key has
// further operations to draw.
func (r *Replay) NewStory(name string, missed []int32, key ...int32) *story.Story {
	e, before := r.Explorer, r.Explorer.Core
	if len(missed) > 0 && (e.Registers == nil || len(before.Ops) > cores.MaxOps) {
		r.trim(missed, name != taxonomy.Impossible && name != taxonomy.NotHolder)
		if short := New(e, r.Culprit); short != nil {
			*r = *short // states are told as they are in what is shown
		}
	}
	s := story.New(e, name, r.Culprit, e.Shown(opset.Union(e.Core.Seeds, key, []int32{r.Culprit}))...)
	s.LinkInOrder()
	if s.Reason = history.Readable(r.why()); len(s.Reason) <= 2*wording.MaxQuoted { // else it quotes a value
		s.About = s.Reason
	}
	if open := algo.Filter(opset.Without(before.Ops, e.Core.Ops), func(y int32) bool { return !e.Completed(y) }); len(open) > 0 {
		s.Context = append(s.Context, fmt.Sprintf("The %s not shown here cannot explain this without contradicting "+
			"the rest of the history.", phrase.Count(len(open), "pending operation")))
	}
	return s
}

// Refused tells in which state the model refuses the culprit, and why. missed is as for NewStory.
func (r *Replay) Refused(name string, missed ...int32) *story.Story {
	s := r.NewStory(name, missed)
	r.SayRefusal(s)
	return s
}

// TooLate tells a result without a name, with the update that ruled it out, if it
// was ever possible.
func (r *Replay) TooLate() *story.Story {
	missed := r.Since()
	if len(missed) == 0 || !r.Explorer.Certain(missed[0]) {
		return r.Refused(taxonomy.Impossible)
	}
	s := r.NewStory(taxonomy.Impossible, missed, missed[0])
	s.Close(r.Culprit, missed[0], "needs the state before")
	r.sayWhy(s)
	s.Conclusion = fmt.Sprintf("%s needs a state from before %s took effect, and no order explains both.",
		s.Ref(r.Culprit), s.Ref(missed[0]))
	return s
}

// Missing tells that the culprit came after u and does not show its effect. verdict ends the sentence, whose subject
// is the culprit.
func (r *Replay) Missing(name string, missed []int32, u int32, verdict string) *story.Story {
	s := r.NewStory(name, missed, u)
	s.Close(r.Culprit, u, "needs the state before")
	s.Conclusion = s.Clause(story.HardLink(r.Explorer.Scope, u, r.Culprit)) + ", yet " +
		s.RefAgain(r.Culprit, u) + " " + verdict + "."
	return s
}

// OldState fits a result that was right earlier.
func (r *Replay) OldState() *story.Story {
	e, missed := r.Explorer, r.Since()
	before := algo.Filter(missed, func(y int32) bool { return e.Certain(y) && e.Precedes(y, r.Culprit) })
	newer := algo.Filter(before, e.IsWrite)
	switch {
	case len(missed) == 0:
		return nil
	case len(before) == 0 && e.IsUpdate(r.Culprit) && e.Certain(missed[0]):
		s := r.NewStory(taxonomy.LostUpdate, missed, missed[0])
		s.Links = append(s.Links,
			story.Closing(r.Culprit, missed[0], "but neither "+wording.FromName+" nor "+wording.ToName+" saw the other"))
		s.Conclusion = fmt.Sprintf("%s and %s both started from the same state, but one of them must come second.",
			s.Ref(missed[0]), s.Ref(r.Culprit))
		return s
	case len(before) == 0:
		return nil
	}
	u := append(newer, before...)[0]
	s := r.Missing(taxonomy.StaleRead, missed, u, "saw an older state")
	switch staleness.NameOldRead(s, []story.Link{story.HardLink(e.Scope, u, r.Culprit)}); {
	case s.Name != taxonomy.StaleRead:
	case e.Family.Collects() && NeverSeenAgain(e, u, r.Culprit):
		s.Name = taxonomy.LostElement
	default:
		staleness.Measure(s, u, newer)
		drawn := algo.Filter(s.Ops, func(w int32) bool { return w == u || slices.Contains(newer, w) })
		staleness.SayUndrawn(s, s.Stale.Versions-len(drawn), wording.InWrites)
	}
	return s
}

// added is the element that the update u names last in its input.
func added(e *cores.Explorer, u int32) history.Value {
	if list := scope.Atoms(e.Input(u)); len(list) > 0 {
		return list[len(list)-1]
	}
	return history.Absent
}

// NeverSeenAgain reports whether u names an element that no operation sees from x on.
func NeverSeenAgain(e *cores.Explorer, u, x int32) bool {
	if !e.HasValues() {
		return false
	}
	element := added(e, u)
	return algo.All(e.Pool, func(y int32) bool {
		if y == u || e.ByReturn(y, x) < 0 || e.View.Key[y] != e.View.Key[x] {
			return true
		}
		// A test or a remove finds its element if it answers true, and an add if it answers false.
		if out := e.Output(y); out.Kind() == history.KindBool && e.Family == traits.Set {
			return added(e, y) != element || out == history.Bool(e.Is(y, "add"))
		} else if !strings.Contains(out.Text(), element.Text()) {
			return true
		}
		return e.Elements.Does(y, spec.AccessAdd) || e.Seen(y) != element && !slices.Contains(origins.ElementsSeen(e, y), element)
	})
}

// Failed fits a result that an operation recorded as failed would explain.
func (r *Replay) Failed() *story.Story {
	return origins.FailedWrite(r.Explorer, r.Culprit, history.Absent)
}

// MissedUpdate returns a completed update that precedes the culprit, and without which the core is no violation, or -1.
func (r *Replay) MissedUpdate() int32 {
	if u := r.Miscounted(0); u >= 0 && r.MustShow(u) {
		return u
	}
	isHopeless := r.Explorer.UntilHopeless()
	// The replay has one order only, and the culprit may have seen other concurrent updates.
	for _, u := range slices.Backward(r.lastSeen(algo.Filter(r.Order, r.MustShow), 0, cores.MaxExamined)) {
		if !isHopeless() && !r.keepsItsPlace(u) && r.Explorer.AllowsWithout(r.Explorer.Core, u) {
			return u
		}
	}
	return -1
}

// keepsItsPlace reports whether the core is a large one of a collection, in which the result of a later update counts
// u, as the position of an append does, and nothing can have stood in for u. That saves the check without u.
func (r *Replay) keepsItsPlace(u int32) bool {
	e := r.Explorer
	if !e.Family.Collects() || len(e.Core.Ops) <= cores.LargeCore {
		return false
	}
	at := slices.Index(r.Order, u)
	state := r.States[at]
	for _, y := range algo.Filter(r.Order[at+1:], e.IsUpdate) {
		next, isLegal := r.step(state, y)
		if !isLegal {
			mayStandIn := func(z int32) bool { return (z == r.Culprit || !e.Certain(z)) && e.IsUpdate(z) && !e.Precedes(y, z) }
			return e.Certain(y) && !slices.ContainsFunc(e.Core.Ops, mayStandIn)
		}
		state = next
	}
	return false
}

// Repeated fits a result that is right if one update happened twice.
func (r *Replay) Repeated() *story.Story {
	u := r.Miscounted(2)
	if u < 0 {
		return nil
	}
	return r.AppliedTwice(u)
}

// AppliedTwice tells that the culprit would be right if the update u had happened twice.
func (r *Replay) AppliedTwice(u int32) *story.Story {
	s := r.NewStory(taxonomy.AppliedTwice, nil, u)
	if r.Explorer.Family.Collects() {
		s.Name = taxonomy.DuplicateElement
	}
	s.Conclusion = fmt.Sprintf("No order of the updates gives %s. "+
		"That result would be right if %s had been applied twice.", s.Ref(r.Culprit), s.Ref(u))
	return s
}
