package causes

// This file explains a violation of a model with keys on demand, as the story of the keys that went wrong. Package
// keyed chooses the calls. The search for causes is the usual one, but gets only those.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/keyed"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
	"pinyon/internal/phrase"
	"pinyon/internal/statetext"
	"pinyon/internal/taxonomy"
)

// laterWork is what the steps after the longest order may take, in the units of a budget.Meter. They may also be as
// many as the steps of that order, since the next result on a key is far away in a service with many keys. But
// they are at most mostLaterCalls, which take a program a few seconds.
const (
	laterWork      = 4_000_000
	mostLaterCalls = 100_000
)

// mostSearches is how often the search for causes may run. For a program, they share the work of one diagnosis. Any
// other model gets so little for a diagnosis that each search needs all of it.
const mostSearches = 4

// keyStory is the work on one violation. The pool of e is the whole history, so its positions are those of the
// timeline.
type keyStory struct {
	e       *cores.Explorer
	model   model
	part    *keyed.Part
	culprit int32
}

// finding is what the search for causes has found in a part. d is nil if the part does not show the violation.
type finding struct {
	d      *diagnosis
	causes repair.Causes
	doubt  string
	blamed []int32 // positions in the scope
	// isCutShort says that the search left out a result which the likeliest cause could not explain.
	isCutShort bool
}

// StoryOfKeys returns the story of a violation at which the engine has got stuck.
func StoryOfKeys(e *cores.Explorer) (s *story.Story) {
	k := &keyStory{e: e, model: ownModel(e)}
	spec.Speculate(func() { s = k.tell() })
	if s == nil {
		e.Core = cores.Core{Ops: e.Pool, Seeds: e.Suspects(), IsWhole: true}
		s = story.New(e, taxonomy.Impossible, e.Stuck, e.Stuck)
		s.Conclusion = "No order explains all results. The longest legal order found cannot continue with " +
			s.Ref(e.Stuck) + "."
	}
	// A guess at an initial value names no key, and each would take a check of the whole history.
	s.AnyStart = true
	return s
}

// tell returns nil if it is stopped before it knows the keys, or if the model refuses no call.
func (k *keyStory) tell() *story.Story {
	e := k.e
	legal := e.Part.Explain.Prefix
	if at := slices.Index(legal, e.Stuck); at >= 0 {
		legal = legal[:at]
	}
	// If reads may be late, the order may have reads from after the failure, which have missed writes that it lacks.
	legal = algo.Filter(legal, func(x int32) bool { return e.IsUpdate(x) || e.View.Call[x] <= e.View.Ret[e.Stuck] })
	timeline := newTimeline(e, k.model, legal)
	if e.Case.Budget.Stopped() {
		return nil
	}
	k.culprit = refusedCall(e, timeline)
	k.part = timeline.Around(k.culprit)
	if !k.part.Refuses(k.culprit) { // only the order rules the call out, so no key went wrong
		return nil
	}
	k.addOverdueWrites()
	// The search for causes may use up the budget, after which the model cannot be asked.
	reason := k.part.Reason()
	excerpt := k.part.Excerpt(nil)
	failed := k.failedWrites()
	if e.Case.Budget.Stopped() {
		return nil
	}
	var found finding
	var late *keyed.Lateness
	spec.Speculate(func() {
		if late = k.part.Lateness(); late != nil {
			found.blamed = []int32{late.Missed}
		} else {
			found = k.findCauses()
		}
		if withBlamed := k.part.Excerpt(found.blamed); !e.Case.Budget.Stopped() {
			excerpt = withBlamed
		}
	})
	s := k.draw(excerpt, found)
	s.Reason = history.Readable(reason)
	s.About = strings.Join(excerpt.Keys, " ")
	s.Facts.Explained = algo.Count(legal, e.Completed)
	s.Facts.Results = algo.Count(e.Pool, e.Completed)
	citing := &diagnosis{e: e}
	citing.chooseCitations(s.Ops)
	k.addFacts(s, citing, excerpt)
	s.Advice = append(s.Advice, citing.sayFailedWrites(failed, found.causes.Fits))
	if late != nil {
		k.sayLate(s, citing, late)
		return s
	}
	if found.d == nil {
		s.Conclusion = s.Ref(k.culprit) + " cannot come next."
		return s
	}
	found.d.chooseCitations(s.Ops)
	found.d.markRace(s, found.causes.Fits)
	found.d.conclude(s, found.causes, found.doubt)
	if found.isCutShort {
		for i := range s.Causes {
			s.Causes[i].ExplainsAll = false
		}
	}
	return s
}

// newTimeline replays a legal order of the pool, which must be the whole scope. m is its ownModel.
func newTimeline(e *cores.Explorer, m model, legal []int32) *keyed.Timeline {
	toReads := e.OrderOfConflicts()
	service := spec.ServiceOf(m.own)
	return keyed.NewTimeline(keyed.History{
		View:                e.View,
		Service:             service,
		KnownStep:           knownSteps(e, service.Table),
		HasChoices:          spec.CapabilitiesOf(m.own).Nondeterministic != nil,
		AcceptsEditedValues: isProgram(e) && e.Subject.Traits.AcceptsEditedStates,
		FailedCalls:         algo.Map(m.failed, func(f int32) int64 { return e.Case.Revived.View.Call[f] }),
		Precedes: func(a, b int32) bool {
			ordersThem := func(s order.Source) bool { return s.Precedes(a, b) }
			return e.Precedes(a, b) || slices.ContainsFunc(toReads, ordersThem)
		},
		MaxLaterCalls: max(int(laterWork/e.Subject.StepWork()), min(len(legal), mostLaterCalls)),
		Stopped:       e.Case.Budget.Stopped,
	}, legal)
}

// knownSteps returns keyed.History.KnownStep, for the steps that the engine has taken along its longest order.
func knownSteps(e *cores.Explorer, table *ondemand.Table) func(op int32) *ondemand.Step {
	if e.Part == nil || e.Part.Explain.Trace == nil {
		return nil
	}
	indexOf := order.Places(e.Part.Explain.Prefix, e.View.N)
	return func(op int32) *ondemand.Step { return e.Part.Explain.Trace.Step(int(indexOf[op]), table) }
}

// addOverdueWrites turns OrderOfConflicts into hard order, now that the keys of each call are known.
func (k *keyStory) addOverdueWrites() {
	sources := k.e.OrderOfConflicts()
	if sources == nil {
		return
	}
	sc := *k.e.Scope
	sc.Hard = slices.Clone(sc.Hard)
	for _, source := range sources {
		isDue := func(write, read int32) bool {
			return source.Precedes(write, read) && sc.Completed(write) && !sc.IsUpdate(read) &&
				k.part.Conflict(write, read)
		}
		overdue := &order.Pair{Before: isDue, Reason: source.Why}
		sc.Hard = append(sc.Hard, order.Source{Name: source.Name, Relation: overdue})
	}
	k.e.Scope = &sc
}

// refusedCall returns the call whose story is told. That is the one at which the engine got stuck, unless it only waits
// for another, as it may with hints.
func refusedCall(e *cores.Explorer, t *keyed.Timeline) int32 {
	var ready []int32
	isWaiting := false
	for _, r := range e.Part.Explain.Refused {
		isWaiting = isWaiting || r.Op == e.Stuck && r.After >= 0
		if r.After < 0 && e.Completed(r.Op) {
			ready = append(ready, r.Op)
		}
	}
	if !isWaiting && t.Refuses(e.Stuck) {
		return e.Stuck
	}
	ready = e.Returns(ready)
	if i := slices.IndexFunc(ready, t.Refuses); i >= 0 {
		return ready[i]
	}
	return e.Stuck
}

// ofPart returns the model of a part of the keys. failed has the indexes into m.failed that the part has.
func (m model) ofPart(machine *keyed.Machine, failed []int32) model {
	return model{
		own: m.own, machine: machine, editor: &repair.Editor{Narrow: machine.Editor}, keys: machine,
		failed: algo.Map(failed, func(f int32) int32 { return m.failed[f] }),
	}
}

// modelOfTouchedKeys returns the model of a short history, whose states have only the keys that its calls touch.
func modelOfTouchedKeys(e *cores.Explorer, legal []int32) model {
	m := ownModel(e)
	failed := algo.Identity(len(m.failed))
	return m.ofPart(newTimeline(e, m, legal).Everything().Machine(e.Pool, failed), failed)
}

// failedWrites returns those of the part, as indexes into the history.
func (k *keyStory) failedWrites() []int32 {
	writes := k.part.FailedWrites(func(failed, op int32) bool {
		return failedBefore(k.e.Case, k.model.failed[failed], k.e.Scope, op)
	})
	return algo.Map(writes, func(failed int32) int32 { return k.model.failed[failed] })
}

// sayLate tells s as a stale read.
func (k *keyStory) sayLate(s *story.Story, citing *diagnosis, late *keyed.Lateness) {
	v := k.e.View
	s.Name = taxonomy.StaleRead
	if lag := v.Invoke[k.culprit] - v.Return[late.Missed]; !v.Untimed && k.e.Completed(late.Missed) && lag > 0 {
		s.Detail = s.NodeWas() + "about " + phrase.Duration(lag) + " behind"
	}
	s.Conclusion = fmt.Sprintf("%s was stale, and answered from the state before %s.",
		citing.cite(k.culprit), citing.cite(late.Missed))
	s.Context = append(s.Context, fmt.Sprintf("That write does not seem to be lost: the node's earlier reads show neither "+
		"it nor a later write, and the next failures are also its reads of old values (%s).",
		phrase.Some(algo.Map(late.OtherReads, citing.place))))
}

// findCauses searches the part, and widens it where that may give more evidence.
func (k *keyStory) findCauses() finding {
	k.part.AddFirstFailure()
	found := k.searchBefore(history.Never)
	if k.part.Widen(found.blamed) {
		found = k.searchBefore(history.Never)
	}
	if !k.part.AddLaterFailures() {
		return found
	}
	wider := k.searchBefore(history.Never)
	// After the first failure, the values of other keys are a guess, which gets worse with each fault. So a result that
	// the likeliest cause cannot explain may only show that the part is too long.
	if fits := wider.causes.Fits; !haveOneName(wider.causes) && len(fits) > 0 && fits[0].Next >= 0 {
		wider = k.searchBefore(k.e.View.Call[wider.d.e.Pool[fits[0].Next]])
	}
	if haveOneName(wider.causes) {
		return wider
	}
	return found
}

// searchBefore searches the part as it is now, up to a time.
func (k *keyStory) searchBefore(end int64) finding {
	ops, failed := k.part.Calls()
	v := k.e.View
	ops = algo.Filter(ops, func(x int32) bool {
		return x == k.culprit || v.Call[x] < end && (k.e.IsUpdate(x) || v.Ret[x] < end)
	})
	e := k.e.Fork()
	e.Pool = ops
	work := diagnosisWork(e)
	if isProgram(e) {
		work /= mostSearches
	}
	d := newDiagnosis(e, e.Part.Explain.Prefix, work, func() model {
		return k.model.ofPart(k.part.Machine(ops, failed), failed)
	})
	// The part lacks the order that other keys force, so it may get past the culprit. A later failure is another story.
	if d == nil || len(d.Refused) == 0 || e.View.Ret[k.culprit] < e.View.Call[d.culprit()] {
		return finding{}
	}
	d.timeline = k.part.Timeline
	found := finding{d: d, isCutShort: end != history.Never}
	found.causes, found.doubt = d.findCauses(func(refused int32, change repair.Step) bool {
		return k.part.Conflict(ops[change.Op], ops[refused])
	})
	found.blamed = algo.Map(d.blamedBy(found.causes.Fits), func(x int32) int32 { return ops[x] })
	return found
}

// draw begins the story with the culprit, the blamed calls and the last others.
func (k *keyStory) draw(excerpt keyed.Excerpt, found finding) *story.Story {
	const leastDrawn, mostBlamed = 4, 4
	e := k.e
	drawn := opset.Union([]int32{k.culprit}, found.blamed[:min(len(found.blamed), mostBlamed)])
	for _, row := range slices.Backward(excerpt.Rows) {
		if len(drawn) < leastDrawn {
			drawn = opset.Union(drawn, []int32{row.Op})
		}
	}
	// The part is no violation by itself, since its calls read other keys.
	e.Core = cores.Core{Ops: e.Pool, Seeds: drawn, IsWhole: true}
	s := story.New(e, taxonomy.Impossible, k.culprit, algo.SortedFunc(drawn, e.ByCall)...)
	s.LinkInOrder()
	s.SayHidden(algo.Filter(s.Links, func(l story.Link) bool { return l.To == s.Culprit }))
	s.Facts = &story.Facts{}
	return s
}

// addFacts puts the excerpt into s.Facts.
func (k *keyStory) addFacts(s *story.Story, citing *diagnosis, excerpt keyed.Excerpt) {
	for _, row := range excerpt.Rows {
		step := citing.stepOf(s, row.Op, row.Note)
		step.Omitted = row.Omitted
		s.Facts.Steps = append(s.Facts.Steps, step)
	}
	s.Facts.Refused = []story.Step{citing.stepOf(s, k.culprit, s.Reason)}
	s.Facts.Keys = algo.Map(excerpt.Keys, history.Readable)
	words := statetext.Words{}
	words.Add(k.e.Subject.Text(k.culprit) + " " + s.Reason)
	s.Facts.State = history.Readable(statetext.Shorten(excerpt.State, words, maxStateLength))
}
