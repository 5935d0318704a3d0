package pipeline

// This file names the settings of an oracle under which a violation would vanish, but which a check must not adopt by
// itself. The violation stands, and gets a warning.

import (
	"fmt"
	"slices"
	"sync"

	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// The states for a design that is only named. Most violations try one in vain, and no verdict depends on it.
const (
	baseStatesForAdvice  = 10_000
	statesPerOpForAdvice = 2
)

// adviser has what it takes to repeat a check that found a violation.
type adviser struct {
	s       *spec.Subject
	level   consistency.Level
	oracles []order.Oracle
	first   *spec.Verdict // under the strictest design
	states  int64         // for one check under another design
	// recheck is at level, and recheckWithAnyLag at levelWithAnyLag.
	recheck, recheckWithAnyLag recheckFunc
}

// nameSettings returns a warning for each of the departures that would excuse a part of the violation. If none does so
// alone, it tries those that are OnlyIfStated together.
func (a adviser) nameSettings(violation *spec.Verdict, departures []departure) (warnings []spec.Warning, _ error) {
	// If the hints fit all values once reads may lag, nothing suggests that they mean something else.
	hintsFitValues := sync.OnceValue(func() bool {
		other, err := a.recheckWithAnyLag(a.s, a.oracles, a.states, nil)
		return err == nil && other.Kind == spec.Consistent
	})
	try := func(design []departure) error {
		excused, err := a.excusedBy(design, violation)
		if len(excused) > 0 && !(design[0].OnlyIfStated && hintsFitValues()) {
			warnings = append(warnings, a.warning(design, excused))
		}
		return err
	}
	var together []departure
	for _, d := range departures {
		if d.OnlyIfStated && isAdviceCostly(a.s, violation) || d.NeedsSerialOrder && letsTransactionsOverlap(a.level) {
			continue
		}
		if err := try([]departure{d}); err != nil {
			return nil, err
		}
		if d.OnlyIfStated {
			together = append(together, d)
		}
	}
	if warnings == nil && len(together) > 1 {
		err := try(together)
		return warnings, err
	}
	return warnings, nil
}

// excusedBy returns the parts of the violation that pass under the design.
func (a adviser) excusedBy(design []departure, violation *spec.Verdict) ([]*spec.Part, error) {
	stated, err := withDepartures(a.oracles, design)
	if err != nil {
		return nil, err
	}
	states := a.states
	if design[0].OnlyIfStated {
		states = min(states, baseStatesForAdvice+statesPerOpForAdvice*int64(a.s.View.N))
	}
	other, err := a.recheck(a.s, stated, states, a.first)
	// The level may refuse the design, as when it needs exact positions. Mere advice must not cost the verdict.
	if err != nil || other.Kind == spec.Unknown {
		return nil, nil
	}
	return excusedParts(violation, other), nil
}

// warning returns the warning for violations that the design would excuse, if the user stated it.
func (a adviser) warning(design []departure, excused []*spec.Part) spec.Warning {
	name := a.oracles[design[0].oracle].Name
	objection := ". But"
	if !design[0].OnlyIfStated {
		objection = ", but " + design[0].WhyNot(a.s.View) + ". So"
	}
	assumed := phrase.Join(design, " ", func(d departure) string { return d.assumption.Text })
	return spec.Warning{
		Brief: "the violation rests on an assumption of oracle " + name,
		Text: fmt.Sprintf("the hints fail%s. They would fit if %s%s oracle %s assumes: %s "+
			"If that is not how the store works, %s",
			describeFailures(a.s, excused), designText(design), objection, name, assumed, howToAdopt(a.oracles, design)),
	}
}

// isAdviceCostly reports whether even a brief check may take several times as long as the one that found the violation.
// Hints that contradict each other are always worth it, since that is how a batch shows.
func isAdviceCostly(s *spec.Subject, violation *spec.Verdict) bool {
	const longHistory = 5000
	isContradiction := func(p *spec.Part) bool { return p.Proof != nil && p.Proof.Kind == spec.ProofHints }
	return s.Unanswered > fewTimeouts && s.View.N > longHistory &&
		!slices.ContainsFunc(violatedParts(violation), isContradiction)
}

// letsTransactionsOverlap reports whether the level is weaker than serializability, apart from phantoms.
func letsTransactionsOverlap(level consistency.Level) bool {
	isolation := txn.LevelNamed(level.Name)
	return isolation != nil && isolation.Strength < txn.Repeatable
}

// levelWithAnyLag returns a level at which each result must fit the model, but a read may be arbitrarily stale.
// It must not let a read see the future, which no late replica can do.
func levelWithAnyLag(s *spec.Subject) consistency.Level {
	name := "timeline"
	if s.Transactional {
		name = "serializable"
	}
	level, _ := consistency.LookupLevel(name)
	return level
}
