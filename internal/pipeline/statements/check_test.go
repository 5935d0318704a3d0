package statements

// This file runs one check, and collects the failures of many.

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/order"
	"pinyon/internal/remark"
	"pinyon/internal/testkit/effort"
)

var scaleFlag = flag.Int("statements.n", 0, "take this many times the usual number of cases")

// scale says how many times the usual number of cases this run takes.
func scale() int { return max(*scaleFlag, effort.Cases(1, 10)) }

// levels has every built-in level, once for each form of its parameters.
var levels = func() (names []string) {
	examples := strings.NewReplacer("[", "", "]", "", "DURATION", "5ms", "K", "2", "N", "1",
		"GUARANTEE+GUARANTEE...", "read-your-writes+monotonic-reads")
	for _, info := range consistency.Levels() {
		for parameters := range strings.SplitSeq(info.Params, " | ") {
			names = append(names, must(consistency.LookupLevel(info.Name+examples.Replace(parameters))).Name)
		}
	}
	return append(names, "max-staleness:5ms+monotonic-reads", "max-staleness:1,5ms+monotonic-reads+read-your-writes")
}()

const (
	isolationKind = "isolation levels"
	oneOrderKind  = "levels with one order"
	viewsKind     = "levels without one order"
)

// kinds has the kind of each level. Levels of one kind are decided alike, so they tend to fail for one cause.
var kinds = func() map[string]string {
	kinds := map[string]string{}
	for _, name := range levels {
		switch {
		case consistency.IsIsolation(name):
			kinds[name] = isolationKind
		case must(consistency.LookupLevel(name)).HasSingleOrder():
			kinds[name] = oneOrderKind
		default:
			kinds[name] = viewsKind
		}
	}
	return kinds
}()

// A question is everything that one check needs.
type question struct {
	row   row // the zero row stands for no oracle
	level string
	form  form
	ops   []operation
	// passes is a stronger level at which the history passed, or "". It is only for messages.
	passes string
}

type outcome string

const (
	completePass outcome = "complete pass"
	assumingPass outcome = "pass under an assumption"
	partialPass  outcome = "pass with a clause unchecked"
	violation    outcome = "violation"
	refusal      outcome = "refusal"
	undecided    outcome = "unknown or vacuous"
)

func (o outcome) isPass() bool { return o == completePass || o == assumingPass || o == partialPass }

// The budgets are counted in states, so that no outcome depends on the speed of the machine.
const (
	usualStates = 500
	ampleStates = 5000
)

func (q question) check(t *testing.T) outcome { return q.checkWithin(t, usualStates) }

func (q question) checkWithin(t *testing.T, states int64) outcome {
	options := pinyon.Options{Model: q.form.model, Level: q.level, Oracles: []string{"none"}, NoAdvice: true,
		Allow: remark.AllWarnings(), Workers: 1, MaxStates: states,
		Stdin: strings.NewReader(text(q.ops, q.form, q.row.hints))}
	if q.row.name != "" {
		options.Oracles = nil
		options.Definitions.Oracles = []order.Oracle{q.row.oracle}
	}
	result, err := pinyon.CheckFile(t.Context(), "-", options)
	switch {
	case errors.Is(err, pinyon.ErrOptions), errors.Is(err, pinyon.ErrMalformed):
		return refusal
	case err != nil:
		t.Fatalf("%v\n%v", err, q)
	case result.Kind == pinyon.Violation:
		return violation
	case result.Kind != pinyon.Consistent:
		return undecided
	}
	// The options allow every warning, so that the laws can tell which kind a pass has.
	pass := completePass
	for _, warning := range result.Report.Verdict.Warnings() {
		if warning.Clause != "" {
			return partialPass
		}
		pass = assumingPass
	}
	return pass
}

func (q question) describeLevel() string {
	if q.passes == "" {
		return q.level
	}
	return q.level + " (passes " + q.passes + ")"
}

func (q question) String() string {
	return fmt.Sprintf("oracle %s, level %s, model %s\n%s%s",
		q.row.name, q.describeLevel(), q.form.name, q.row.file, text(q.ops, q.form, q.row.hints))
}

// failures holds the questions that broke a law, by their likely cause.
type failures map[string][]question

func (f failures) add(q question, format string, args ...any) {
	cause := fmt.Sprintf(format, args...)
	f[cause] = append(f[cause], q)
}

// report prints for each cause where it occurred, and its shortest history.
func (f failures) report(t *testing.T) {
	t.Helper()
	for _, cause := range slices.Sorted(maps.Keys(f)) {
		list := func(name func(question) string) string {
			var names []string
			for _, q := range f[cause] {
				if !slices.Contains(names, name(q)) {
					names = append(names, name(q))
				}
			}
			if most := 30; len(names) > most {
				names = append(names[:most], fmt.Sprintf("and %d more", len(names)-most))
			}
			return strings.Join(names, "; ")
		}
		t.Errorf("%s (%d cases)\noracles: %s\nlevels: %s\nmodels: %s\nfor example: %v", cause, len(f[cause]),
			list(func(q question) string { return q.row.name }),
			list(question.describeLevel),
			list(func(q question) string { return q.form.name }),
			slices.MinFunc(f[cause], func(a, b question) int { return len(a.ops) - len(b.ops) }))
	}
}
