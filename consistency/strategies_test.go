package consistency_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/internal/strategy"
	"pinyon/engine"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/manual"
)

// mistake returns an error if a strategy proposed a witness that does not hold. The plan
// then asks the next one, so the verdict would not show it.
func mistake(v *spec.Verdict) error {
	attempts := slices.Clone(v.Plan)
	for _, p := range v.Parts {
		attempts = append(attempts, p.Plan...)
	}
	for _, a := range attempts {
		if strings.Contains(a.Reason, "does not hold") {
			return errors.New(a.Decider + ": " + a.Reason)
		}
	}
	return nil
}

func table[P plan.Problem](t *testing.T, of string, rows []plan.Strategy[P]) string {
	text := "| strategy for " + of + " | proves | `--engine` | when it applies: what it does |\n|---|---|---|---|\n"
	for i, r := range rows {
		if r.Doc == "" || r.Proves == 0 || slices.IndexFunc(rows, func(o plan.Strategy[P]) bool { return o.Name == r.Name }) != i {
			t.Errorf("the strategy %q needs a name of its own, a Doc, and something that it Proves", r.Name)
		}
		text += fmt.Sprintf("| `%s` | %v | %v | %s |\n", r.Name, r.Proves, r.Engines, r.Doc)
	}
	return text
}

func TestManualHasStrategies(t *testing.T) {
	manual.Generated(t, "strategies",
		table(t, "a history", strategy.Strategies),
		table(t, "a subhistory", engine.Strategies))
}
