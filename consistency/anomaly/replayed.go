package anomaly

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// replayed fits any core in which one operation is the impossible one.
func (e *explainer) replayed() *story {
	if e.core.whole || !e.ordered {
		return nil
	}
	e.work = max(e.work, maxWork/2)
	for _, x := range e.culprits() {
		r := e.newReplay(x)
		if r == nil {
			continue
		}
		if spec.NamesAnomalies(r.base) {
			return r.named()
		}
		if e.family == traits.Other { // the patterns below would only guess
			return r.refused(Impossible)
		}
		patterns := []func() *story{r.oldState, r.failed, r.skipped, r.repeated}
		switch {
		case e.registers != nil && every(e.core.ops, func(u int32) bool { return !e.isUpdate(u) || e.registers.leaves[u] >= 0 }):
			patterns = []func() *story{r.outdatedSwap, r.unreachable} // what the values prove has been tried
		case e.family == traits.Lock || e.family == traits.Semaphore:
			patterns = []func() *story{r.lock}
		case e.family == traits.Container:
			patterns = []func() *story{r.container}
		case !e.family.Collects(): // elements show by themselves whether they were lost
			patterns = []func() *story{r.tested}
		}
		for _, pattern := range patterns {
			if s := pattern(); s != nil {
				return s
			}
		}
		return r.tooLate()
	}
	return nil
}

// story begins a story about the culprit, which missed some operations.
func (r *replay) story(name Name, missed []int32, key ...int32) *story {
	e, before := r.e, r.e.core
	if len(missed) > 0 && (e.registers == nil || len(before.ops) > MaxOps) {
		r.trim(missed, name != Impossible && name != NotHolder)
		if short := e.newReplay(r.x); short != nil {
			*r = *short // states are told as they are in what is shown
		}
	}
	s := e.newStory(name, r.x, e.shown(union(e.core.seeds, key, []int32{r.x}))...)
	s.linkInOrder()
	if s.reason = history.Readable(r.why()); len(s.reason) <= 2*quoted { // else it quotes a value
		s.about = s.reason
	}
	if open := filter(without(before.ops, e.core.ops), func(y int32) bool { return !e.completed(y) }); len(open) > 0 {
		s.context = append(s.context, fmt.Sprintf("The %s not shown here cannot explain this without contradicting "+
			"the rest of the history.", count(len(open), "pending operation")))
	}
	return s
}

// refused tells in which state the model refuses the culprit, and why.
func (r *replay) refused(name Name) *story {
	s := r.story(name, nil)
	r.sayRefusal(s)
	return s
}

// tooLate tells a result without a name, with the update that ruled it out, if it
// was ever possible.
func (r *replay) tooLate() *story {
	missed := r.since()
	if len(missed) == 0 || !r.e.certain(missed[0]) {
		return r.refused(Impossible)
	}
	s := r.story(Impossible, missed, missed[0])
	s.links = append(s.links, closing(r.x, missed[0], "but "+fromName+" needs the state before "+toName))
	r.sayWhy(s)
	s.conclusion = fmt.Sprintf("%s needs a state from before %s took effect, and no order explains both.", s.ref(r.x), s.ref(missed[0]))
	return s
}

// missing tells that the culprit came after u and does not show its effect. verdict ends the sentence, whose subject
// is the culprit.
func (r *replay) missing(name Name, missed []int32, u int32, verdict string) *story {
	s := r.story(name, missed, u)
	s.links = append(s.links, closing(r.x, u, "but "+fromName+" needs the state before "+toName))
	s.conclusion = s.clause(r.e.hardLink(u, r.x)) + ", yet " + s.refAgain(r.x, u) + " " + verdict + "."
	return s
}

// oldState fits a result that was right earlier.
func (r *replay) oldState() *story {
	e, missed := r.e, r.since()
	before := filter(missed, func(y int32) bool { return e.certain(y) && e.precedes(y, r.x) })
	newer := filter(before, e.isWrite)
	switch {
	case len(missed) == 0:
		return nil
	case len(before) == 0 && e.isUpdate(r.x) && e.certain(missed[0]):
		s := r.story(LostUpdate, missed, missed[0])
		s.links = append(s.links, closing(r.x, missed[0], "but neither "+fromName+" nor "+toName+" saw the other"))
		s.conclusion = fmt.Sprintf("%s and %s both started from the same state, but one of them must come second.", s.ref(missed[0]), s.ref(r.x))
		return s
	case len(before) == 0:
		return nil
	}
	u := append(newer, before...)[0]
	s := r.missing(StaleRead, missed, u, "saw an older state")
	switch s.nameOldRead([]link{e.hardLink(u, r.x)}); {
	case s.name != StaleRead:
	case e.family.Collects() && e.neverSeenAgain(u, r.x):
		s.name = LostElement
	default:
		s.measure(u, newer)
		s.sayUndrawn(len(without(union(newer), union(s.ops))), inWrites)
	}
	return s
}

// added is the element that the update u names last in its input.
func (e *explainer) added(u int32) history.Value {
	if list := atoms(e.input(u)); len(list) > 0 {
		return list[len(list)-1]
	}
	return history.Absent
}

// neverSeenAgain reports whether u names an element that no operation sees from x on.
func (e *explainer) neverSeenAgain(u, x int32) bool {
	if !e.hasValues() {
		return false
	}
	element := e.added(u)
	return every(e.pool, func(y int32) bool {
		if y == u || e.byReturn(y, x) < 0 || e.v.Key[y] != e.v.Key[x] {
			return true
		}
		// A test or a remove finds its element if it answers true, and an add if it answers false.
		if out := e.output(y); out.Kind() == history.KindBool && e.family == traits.Set {
			return e.added(y) != element || out == history.Bool(e.is(y, "add"))
		} else if !strings.Contains(out.Text(), element.Text()) {
			return true
		}
		return e.elements.does(y, spec.AccessAdd) || e.seen(y) != element && !slices.Contains(e.elementsSeen(y), element)
	})
}

func (r *replay) failed() *story { return r.e.failedWrite(r.x, history.Absent) }

// outdatedSwap fits a value that only one compare-and-set can have written, although the value which that
// compare-and-set expects had been overwritten before it ran.
func (r *replay) outdatedSwap() *story {
	e := r.e
	values := e.registers
	if !e.plain || values.finds[r.x] < 0 || e.acceptsInitial(r.x) {
		return nil
	}
	writers := filter(e.writers(r.x), func(w int32) bool { return !e.precedes(r.x, w) })
	if len(writers) != 1 {
		return nil
	}
	swap := writers[0]
	if !has(e.core.ops, swap) || !e.is(swap, "cas") || values.finds[swap] < 0 || e.seen(swap) == history.Absent {
		return nil
	}
	// Since swap must run before the culprit, a write after either of them cannot supply the expected value.
	suppliers := filter(e.writers(swap), func(w int32) bool { return !e.precedes(swap, w) && !e.precedes(r.x, w) })
	overwrites := filter(e.between(suppliers, swap), e.certain)
	if len(suppliers) == 0 || len(overwrites) == 0 {
		return nil
	}
	u := overwrites[0]
	if inCore := filter(overwrites, func(y int32) bool { return has(e.core.ops, y) }); len(inCore) > 0 {
		u = inCore[0]
	} else if !e.acceptClosure(union(e.core.seeds, last(suppliers, 1), []int32{u, swap, r.x})) {
		return nil
	}
	s := r.story(Impossible, nil, u, swap)
	s.sayHidden(slices.DeleteFunc(slices.Clone(s.links), func(l link) bool { return l.to != u }))
	s.links = append(s.links, closing(swap, u, "but "+fromName+" needs the value from before "+toName))
	expected := s.valueText(e.seen(swap))
	s.context = append(s.context, fmt.Sprintf("Only %s can have written the value that %s saw, "+
		"and it succeeds only if the value is %s.", s.ref(swap), s.ref(r.x), expected))
	s.conclusion = fmt.Sprintf("But %s, so the value was no longer %s.",
		lowerThe(s.clause(e.hardLink(u, swap))), expected)
	return s
}

// unreachable fits a value that only a pending compare-and-set could have left.
func (r *replay) unreachable() *story {
	e := r.e
	from := e.sources(r.x)
	if len(from) == 0 || e.registers.finds[r.x] < 0 || !every(from, func(w int32) bool { return !e.completed(w) && !e.blind(w) }) {
		return nil
	}
	// The reader will look for the value among the completed writes first.
	earlier := last(e.returns(filter(e.writers(r.x), func(w int32) bool {
		return e.precedes(w, r.x) && e.registers.leaves[w] == e.registers.finds[r.x]
	})), 1)
	overwrites := last(filter(e.between(earlier, r.x), e.blind), 1)
	if len(earlier) > 0 && len(overwrites) > 0 && e.acceptClosure(union(e.core.seeds, earlier, overwrites, []int32{r.x})) {
		s := r.story(Impossible, nil, union(last(from, 1), earlier, overwrites)...)
		s.context = append(s.context, fmt.Sprintf("%s saw the value of %s, but %s had replaced it.",
			s.ref(r.x), s.ref(earlier[0]), s.ref(overwrites[0])))
		s.conclusion = fmt.Sprintf("Only a pending compare-and-set, such as %s, could have written it again, "+
			"and none can have succeeded at that point.", s.ref(from[len(from)-1]))
		return s
	}
	s := r.story(Impossible, nil, from...)
	r.sayRefusal(s)
	s.context = append(s.context, fmt.Sprintf("Only a pending compare-and-set, such as %s, could have left %s there, and none can have succeeded at that point.",
		s.ref(from[len(from)-1]), valueText(e.seen(r.x))))
	return s
}

// skipped fits a collection whose result is right if one completed update never happened.
func (r *replay) skipped() *story {
	e := r.e
	u := r.missedUpdate()
	if u < 0 {
		return nil
	}
	name := LostElement
	if e.hasValues() && !e.neverSeenAgain(u, r.x) {
		name = StaleRead
	}
	return r.missing(name, []int32{u}, u, "missed that update")
}

// missedUpdate returns a completed update that precedes the culprit, and without which the core is no violation, or -1.
func (r *replay) missedUpdate() int32 {
	if u := r.miscounted(0); u >= 0 && r.mustShow(u) {
		return u
	}
	// The replay has one order only, and the culprit may have seen other concurrent updates.
	for _, u := range slices.Backward(last(filter(r.order, r.mustShow), maxGraph)) {
		if r.passesWithout(u) {
			return u
		}
	}
	return -1
}

// repeated fits a result that is right if one update happened twice.
func (r *replay) repeated() *story {
	u := r.miscounted(2)
	if u < 0 {
		return nil
	}
	return r.appliedTwice(u)
}

// appliedTwice tells that the culprit would be right if the update u had happened twice.
func (r *replay) appliedTwice(u int32) *story {
	s := r.story(AppliedTwice, nil, u)
	if r.e.family.Collects() {
		s.name = DuplicateElement
	}
	s.conclusion = fmt.Sprintf("No order of the updates gives %s. "+
		"That result would be right if %s had been applied twice.", s.ref(r.x), s.ref(u))
	return s
}

// lock fits a lock that was granted while it was held, or released while it was not.
func (r *replay) lock() *story {
	e, missed := r.e, r.since()
	acquires := func(y int32) bool { return e.isUpdate(y) && e.s.Verb(y) != "release" }
	holders := filter(missed, acquires)
	switch {
	case e.isUpdate(r.x) && !acquires(r.x):
		s := r.story(NotHolder, missed)
		r.sayRefusal(s)
		return s
	case !acquires(r.x) || 2*len(holders) <= len(filter(missed, e.isUpdate)):
		s := r.story(Impossible, missed)
		r.sayRefusal(s)
		return s
	}
	u := holders[0]
	s := r.story(TwoHolders, missed, u)
	s.links = append(s.links, closing(r.x, u, "but "+fromName+" got the lock that "+toName+" still held"))
	s.conclusion = fmt.Sprintf("%s and %s both got the lock, and no release fits between them.", s.ref(u), s.ref(r.x))
	switch {
	case !e.completed(u):
		r.sayRefusal(s)
	case slices.ContainsFunc(e.updates[e.v.Key[u]], func(y int32) bool { return !e.precedes(y, u) && !e.precedes(r.x, y) && !acquires(y) }):
		s.conclusion = fmt.Sprintf("%s and %s both got the lock, and there are too few releases to separate all the holders.", s.ref(u), s.ref(r.x))
	}
	if e.family == traits.Semaphore && len(filter(s.ops, acquires)) > 2 {
		if s.name = TooManyHolders; e.completed(u) {
			r.sayRefusal(s)
		}
	}
	return s
}
