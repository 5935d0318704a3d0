package causes

// This file explains a violation in a history whose hints sort the operations. The order is then known, so there is no
// need to search for a small core. A replay along the hints finds all results that do not fit (damage.go). Unless one
// cause accounts for them all, it goes back to the first, and finds the single changes that would make all results fit.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/origins"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/staleness"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine"
	"pinyon/engine/order"
	"pinyon/engine/solver/walk"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// AlongHints returns the story of the violation, or nil unless the hints place all writes and the impossible result.
func AlongHints(e *cores.Explorer) (s *story.Story) {
	if damage := damageOf(e); damage != nil {
		if s = tellDamage(e, damage); s != nil {
			return s
		}
	}
	clock := walk.SortingClock(e.Hints)
	if clock == nil || !isByResults(e) || e.Case.Finds != nil || e.Subject.Transactional {
		return nil
	}
	writes := algo.Filter(e.Pool, func(x int32) bool { return e.IsUpdate(x) && e.Completed(x) })
	if len(writes) == 0 {
		return nil
	}
	isPlaced := func(x int32) bool {
		return clock.In[x] != order.InNever && clock.Out[x] != order.OutNever && clock.GroupOf(x) == clock.GroupOf(writes[0])
	}
	if !algo.All(slices.Concat(writes, e.Returns(e.Suspects())), isPlaced) {
		return nil
	}
	spec.Speculate(func() {
		r := newReplay(e)
		if r == nil || !isPlaced(r.culprit()) {
			return
		}
		if s = r.neverWritten(); s == nil {
			s = r.story()
			r.nameMisplacedValue(s)
		}
	})
	return s
}

// isByResults reports whether it takes results to show the violation, and not only hints and times.
func isByResults(e *cores.Explorer) bool {
	if len(e.Findings) > 0 {
		return algo.All(e.Findings, func(f order.Finding) bool { return f.Anomaly == taxonomy.Disagreement })
	}
	return !e.IsByOrder() && !e.IsBeyondBound()
}

// replay is a diagnosis whose longest order follows the hints.
type replay struct {
	*diagnosis
	singleChanges repair.Causes
}

// newReplay replays the pool to its first impossible result. It returns nil unless that shows the violation.
func newReplay(e *cores.Explorer) *replay {
	if e.Subject.OnDemand || !e.Case.PlacesReads(e.Scope) {
		return nil
	}
	d, p := prepareDiagnosis(e, engineOrder(e), diagnosisWork(e), func() model { return editableModel(e) })
	if d == nil {
		return nil
	}
	steps := repair.NewReplay(*p)
	if !steps.ToDeadEnd() || len(steps.Refused) == 0 {
		return nil
	}
	d.Diagnosis = steps.Diagnosis
	r := &replay{diagnosis: d, singleChanges: steps.SingleChanges()}
	if r.singleChanges.Fits == nil && !d.showsViolation() {
		return nil
	}
	e.Case.Diagnoses++
	return r
}

// story tells the single changes, or else the causes that a search finds.
func (r *replay) story() *story.Story {
	focus := r.newFocus()
	needsSearch := r.singleChanges.Fits == nil // the bug may have struck several times, or be of another kind
	causes, doubt := r.weighAgainstModel(func() repair.Causes {
		if needsSearch {
			return r.Causes(focus.isRelevantTo)
		}
		return r.singleChanges
	})
	// There is no rival, since the hints say which of two calls came first.
	found := account{causes: causes, doubt: doubt, rival: -1, placed: r.blamedBy(causes.Fits)}
	s := r.tell(focus, found)
	if needsSearch {
		r.citeFailedWrites(s, found)
	}
	return s
}

// nameMisplacedValue names the story of a result that is right a few writes before or after its position in the log.
func (r *replay) nameMisplacedValue(s *story.Story) {
	fits := r.singleChanges.Fits
	stale, isOld := r.AsStaleResult()
	othersAreLosses := len(fits) > 0 && algo.All(fits[1:], func(f repair.Fit) bool { return f.Kind == repair.Lost })
	isOnlyStale := othersAreLosses && fits[0].Kind == repair.Stale
	if len(fits) > 0 && fits[0].Kind == repair.Stale {
		s.Close(s.Culprit, r.e.Pool[stale.Ignored[0]], "fits the state before")
	}
	switch {
	case s.DoubtsModel, s.Name != taxonomy.Impossible && !isOnlyStale:
	case isOnlyStale && r.e.Case.ForbidsStaleReads():
		s.Name = taxonomy.StaleRead
		s.Stale = &story.Stale{Versions: stale.Depth}
		s.Detail = wording.InVersions.Count(int64(stale.Depth)) + " behind"
	case isOld:
		s.Name, s.Detail = taxonomy.HintsAgainstValue, ""
		if staleness.BoundOf(r.e, s.Culprit) != nil {
			s.Advice = append(s.Advice, staleness.OlderThanItsHints)
		}
	case len(fits) > 0 && fits[0].IsRightLater:
		s.Name = taxonomy.HintsAgainstValue
		s.NextTest = taxonomy.Advice{Text: "The result would be right after a write that the hints put later. " +
			"Check that the client gets the hint and the value from the same state."}
	}
	if othersAreLosses && len(fits) > 1 && (s.Name == taxonomy.StaleRead || s.Name == taxonomy.Impossible) && !s.DoubtsModel {
		s.Detail = phrase.JoinNonEmpty(", ", s.Detail, "or a lost write")
	}
}

// neverWritten returns the story of a culprit that saw a value which no write in the log has, or else nil. No change to
// the log can explain that, and the cause is often in the recording.
func (d *diagnosis) neverWritten() *story.Story {
	e := d.e.Fork()
	if !SuitsPatterns(e) {
		return nil
	}
	e.Core = e.Closure([]int32{d.culprit()})
	s := origins.Unwritten(e)
	if s == nil || s.Culprit != d.culprit() || s.Name == taxonomy.FutureRead {
		return nil
	}
	e.SupportOracles()
	story.AddSupport(s)
	return s
}

// AddRoomInLog says why no timed-out write explains the culprit of s, if the engine has put that into words. A story
// with facts does not come from the engine's proof, and so lacks them.
func AddRoomInLog(s *story.Story) {
	proof := s.Explorer.Proof
	switch {
	case s.Facts != nil && proof.Finding != nil:
		s.Context = append(s.Context, wording.Sentence(proof.Finding.Text))
	case s.Facts != nil && proof.Kind == spec.ProofHints,
		s.Explorer.Part.Engine == engine.WalkEngine && proof.Words != "" && proof.Ops[0] == s.Culprit:
		s.Context = append(s.Context, wording.Sentence(proof.Words))
	}
}
