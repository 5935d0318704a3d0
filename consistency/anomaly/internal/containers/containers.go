package containers

// This file names the violations of containers: queues, stacks and priority queues. It gets a replay whose culprit
// the model refuses, and tells apart an element that was duplicated, lost or out of order, and a container that
// was wrongly empty or full. A take is an operation that removes and returns an element.
//
// A core may lack some operations on an element whose value repeats, so each name is checked against the whole
// history.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/replayed"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// Tell returns the story of a take or a peek that found the wrong element or none, or of an add that a
// bounded container wrongly accepted or refused.
func Tell(r *replayed.Replay) *story.Story {
	e := r.Explorer
	missed := r.Since()
	empty := e.Elements.Does(r.Culprit, spec.AccessEmpty) ||
		e.Elements == nil && !e.IsUpdate(r.Culprit) && e.Seen(r.Culprit) == history.Null
	switch {
	case hasInputElement(e, r.Culprit) && e.IsUpdate(r.Culprit):
		return r.Refused(taxonomy.OverCapacity)
	case hasInputElement(e, r.Culprit): // an add that was refused, and so changed nothing
		return r.Refused(taxonomy.FalseFull)
	case len(missed) > 0 && empty:
		return tellEmpty(r, missed)
	case empty:
		return r.Refused(taxonomy.FalseEmpty)
	}
	if gone := takenAlready(e, r.Culprit); gone >= 0 {
		// What ran since the culprit's result was right belongs in the story only if it starts with the earlier
		// take.
		if len(missed) > 0 && missed[0] != gone {
			missed = nil
		}
		s := r.NewStory(taxonomy.DuplicateElement, missed, gone)
		r.SayRefusal(s)
		// A peek at an element that is gone removes nothing twice.
		if !e.IsUpdate(r.Culprit) {
			s.Name = taxonomy.StaleRead
		}
		return s
	}
	if u := r.Miscounted(0); u >= 0 && neverTaken(e, u, r.Culprit) {
		s := r.NewStory(taxonomy.LostElement, []int32{u}, u)
		s.Conclusion = fmt.Sprintf("%s skipped the element added by %s, and that element never came out.",
			s.Ref(r.Culprit), s.Ref(u))
		return s
	}
	if batch, isList := e.Seen(r.Culprit).Elems(); isList {
		switch adds, _ := addsAndTakes(e, r.Culprit); {
		case adds != nil: // the list is one element
		case len(batch) == 0:
			return r.Refused(taxonomy.FalseEmpty)
		default: // any of its elements may be the wrong one
			return r.Refused(taxonomy.Impossible)
		}
	}
	return r.Refused(taxonomy.OutOfOrder)
}

// hasInputElement reports whether x was called with an element, as an add is.
func hasInputElement(e *cores.Explorer, x int32) bool {
	return e.HasValues() && e.Input(x) != history.Absent && e.Input(x) != history.Null
}

// addsAndTakes lists the operations that add the element of x, and the completed operations that take it, the
// latter in the order of their returns. If the model does not describe its elements, it compares the
// inputs and outputs.
func addsAndTakes(e *cores.Explorer, x int32) (adds, takes []int32) {
	if el := e.Elements; el != nil && el.Access != nil {
		return e.SameElement(x, spec.AccessAdd), e.Returns(e.SameElement(x, spec.AccessTake))
	}
	if !e.HasValues() {
		return nil, nil
	}
	element := e.Seen(x)
	all := e.Updates[e.View.Key[x]]
	if hasInputElement(e, x) {
		element = e.Input(x)
	}
	return algo.Filter(all, func(y int32) bool { return e.Input(y) == element }),
		e.Returns(algo.Filter(all, func(y int32) bool { return !hasInputElement(e, y) && e.Seen(y) == element }))
}

// takenAlready returns the last earlier take of the element that x found, if that element had already been taken
// as often as it can have been in the container. Otherwise it returns -1.
func takenAlready(e *cores.Explorer, x int32) int32 {
	adds, takes := addsAndTakes(e, x)
	adds = algo.Filter(adds, func(y int32) bool { return !e.Precedes(x, y) })
	takes = algo.Filter(takes, func(y int32) bool { return e.ByReturn(y, x) < 0 || y != x && e.Precedes(y, x) })
	// Count the copies of the element in the initial value.
	initially := 0
	if e.Case.About != nil {
		initial, _ := e.Case.About.Header.Initial.Elems()
		initially = algo.Count(initial, func(v history.Value) bool { return v == e.Seen(x) })
	}
	if len(takes) == 0 || len(takes) < initially+len(adds) {
		return -1
	}
	return takes[len(takes)-1]
}

// neverTaken reports whether u added an element that nobody took, although the container was found empty later,
// and that no peek still saw after x was called.
func neverTaken(e *cores.Explorer, u, x int32) bool {
	stillSees := func(y int32) bool {
		return e.Elements.Does(y, spec.AccessPeek) && e.Elements.Of[y] == e.Elements.Of[u] && e.View.Key[y] == e.View.Key[u] &&
			e.View.Ret[y] >= e.View.Call[x]
	}
	return e.Elements.Does(u, spec.AccessAdd) && len(e.SameElement(u, spec.AccessTake)) == 0 &&
		!slices.ContainsFunc(e.Pool, stillSees) &&
		slices.ContainsFunc(e.Pool, func(y int32) bool {
			return e.Elements.Does(y, spec.AccessEmpty) && e.View.Key[y] == e.View.Key[u] && e.Precedes(u, y)
		})
}

// tellEmpty returns the story of a culprit that found the container empty. missed is what ran since the container
// was last empty in the replay. If the culprit overlooked one completed add, the story says what became of that
// element.
func tellEmpty(r *replayed.Replay, missed []int32) *story.Story {
	e := r.Explorer
	u := r.Miscounted(0)
	if u < 0 || !e.Certain(u) || !e.Precedes(u, r.Culprit) {
		return r.Refused(taxonomy.FalseEmpty)
	}
	adds, takes := addsAndTakes(e, u)
	takes = algo.Filter(takes, func(y int32) bool { return e.View.Ret[y] >= e.View.Call[u] })
	switch {
	case len(takes) == 0 && (neverTaken(e, u, r.Culprit) || replayed.NeverSeenAgain(e, u, r.Culprit)):
		return r.Missing(taxonomy.LostElement, missed, u, "found nothing. The element never came out")
	case len(adds) == 1 && len(takes) > 0 && e.Precedes(r.Culprit, takes[0]):
		return r.Missing(taxonomy.FalseEmpty, missed, u, "found nothing. The element came out only later")
	}
	return r.Missing(taxonomy.FalseEmpty, missed, u, "found nothing")
}

// Duplicate fits an element that was added once and taken twice.
func Duplicate(e *cores.Explorer) *story.Story {
	for _, x := range e.Culprits() {
		if !e.Elements.Does(x, spec.AccessTake) {
			continue
		}
		adds, takes := e.SameElement(x, spec.AccessAdd), e.Returns(e.SameElement(x, spec.AccessTake))
		if len(adds) != 1 || len(takes) < 2 {
			continue
		}
		s := story.New(e, taxonomy.DuplicateElement, takes[1], adds[0], takes[0], takes[1])
		s.Links = []story.Link{story.ValueLink(adds[0], takes[0])}
		s.Close(takes[1], takes[0], "took the same element as")
		s.Conclusion = fmt.Sprintf("%s and %s returned the same element, but it was added only once.",
			s.Ref(takes[0]), s.Ref(takes[1]))
		return s
	}
	return nil
}
