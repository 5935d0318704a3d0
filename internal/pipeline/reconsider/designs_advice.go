package reconsider

// This file names the settings of an oracle under which a violation would vanish, but which a check must not adopt by
// itself. The violation stands, and gets a warning.

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// unlikelyDesigns returns a change for each departure that a check must not adopt, and then one for all those together
// that are OnlyIfStated.
func unlikelyDesigns(ctx context.Context, a answer) (changes []change) {
	if len(a.Report.CheckedOracles) == 0 {
		return nil
	}
	designs := a.designs()
	// If the hints fit all values once reads may lag, nothing suggests that they mean something else. An unknown
	// counts the same, because advice to turn a check off must rest on a finished test.
	mayOnlyLag := sync.OnceValue(func() bool {
		anyLag := change{level: new(levelWithAnyLag(a.Subject)), oracles: designs.oracles, effort: allowance.Fair}
		lagging, err := a.checkAgain(ctx, anyLag)
		return err == nil && lagging.Report.Verdict.Kind != spec.Violation
	})
	var together []departure
	for _, d := range designs.unlikely {
		if d.NeedsSerialOrder && letsTransactionsOverlap(a.Definitions.Level) || d.OnlyIfStated && mayOnlyLag() {
			continue
		}
		effort := allowance.Fair
		if d.OnlyIfStated { // most violations try one in vain
			effort = allowance.Guided
			together = append(together, d)
		}
		changes = append(changes, designs.changeTo([]departure{d}, effort))
	}
	if len(together) > 1 {
		changes = append(changes, designs.changeTo(together, allowance.Guided))
	}
	return changes
}

// nameSettings warns if the design would excuse a part of the violation, once the user has stated it.
func nameSettings(ctx context.Context, t trial) amendment {
	a := t.current
	design := t.design
	oracles := a.designs().oracles
	excused := excusedParts(a.Report.Verdict, t.other.Report.Verdict)
	if consistency.LeavesResultsUnchecked(t.other.Report.Verdict) { // such a design may only hide the wrong result
		excused = withoutUncheckedSuspects(ctx, a.Subject, excused)
	}
	hasNamedOne := slices.ContainsFunc(a.Report.Verdict.Warnings(), remark.RestsOnAssumption.Is)
	if len(excused) == 0 || len(design) > 1 && hasNamedOne {
		return amendment{}
	}
	objection := ". But"
	if design[0].objection != "" {
		objection = ", but " + design[0].objection + ". So"
	}
	name := oracles[design[0].oracle].Name
	assumed := phrase.Join(design, " ", func(d departure) string { return d.assumption.Text })
	return warning(remark.RestsOnAssumption.OfOracle(name).Warning(
		"the violation rests on an assumption of oracle "+name,
		fmt.Sprintf("the hints fail%s. They would fit if %s%s oracle %s assumes: %s "+
			"If that is not how the store works, %s",
			describeFailures(a.Subject, excused), designText(design), objection, name, assumed, howToAdopt(oracles, design))))
}

// withoutUncheckedSuspects drops the violations that may be due to a result which some levels cannot check, such as a
// refusal. s must have such results.
func withoutUncheckedSuspects(ctx context.Context, s *spec.Subject, parts []*spec.Part) []*spec.Part {
	machine := func(v *history.View) (spec.Machine, error) { return s.Machine(ctx, v, false), nil }
	isUnchecked := algo.Set(views.UncheckedResults(views.Problem{View: s.View, Machine: machine}))
	if len(isUnchecked) == 0 { // the level has asked another form of the model, as for an unknown initial value
		return nil
	}
	return slices.DeleteFunc(parts, func(p *spec.Part) bool {
		ops := suspects(p)
		return len(ops) == 0 || slices.ContainsFunc(ops, func(op int32) bool { return isUnchecked[op] })
	})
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
