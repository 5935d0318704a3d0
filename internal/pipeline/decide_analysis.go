package pipeline

// This file checks a history with an analysis, such as set-full, in place of a model and a level. An analysis
// returns findings: the bad ones are violations, and the others are remarks. Result.Decide calls analyse, which
// turns them into the same Verdict and Subject that the engine gives, so that reports need no special case. The
// file also has the last step of a check with a model: noticing that a violation shows only that the model was the
// wrong choice.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/errs"
	"pinyon/models"
)

// maxFindingsShown is how many findings of an analysis a report lists, for each key and among the notices.
const maxFindingsShown = 20

// analyse runs the analysis a on the history of r, and fills in r.Report.
func (r *Result) analyse(a models.Analysis, o *Options) error {
	rep := &r.Report
	d := &r.Definitions
	if o.Level != "" || d.Level.Name != "" || len(d.Oracles) > 0 || o.Anomalies || o.Staleness {
		return errs.Usagef("--model %s is an analysis: "+
			"it cannot be used with --level, --oracle, --anomalies or a staleness flag", a.Name)
	}
	// The analysis gets the reading rules of the history's header, and what is left of the budget.
	result, err := a.Run(rep.Raw, o.withBudget(modelOptions(rep.Raw)))
	if err != nil {
		return err
	}
	// Under --key, drop the results of the other keys.
	if err := keepOnlyKey(result, o); err != nil {
		return err
	}
	// This analysis takes a read of nil for the empty set, unless somebody chose otherwise. Report the rule that
	// it really used.
	if rep.Raw.Header.NilReadAssumed && a.Traits.NilIsEmpty {
		rep.Rules.NilRead = "absent"
	}
	r.findings = result.Findings
	r.guesser = result.Guesses
	rep.Budget.Spent = time.Since(o.started)
	bad := map[string][]models.Finding{}
	var notes []models.Finding
	for _, f := range result.Findings {
		if f.Bad {
			bad[f.Key] = append(bad[f.Key], f)
		} else {
			notes = append(notes, f)
		}
	}
	v := result.Verdict(a.Name)
	rep.Level = "none"
	v.Level = a.Name + " analysis"
	v.Notices = findingLines(notes)
	for i := range v.Parts {
		if p := &v.Parts[i]; p.Kind == spec.Violation {
			// The evidence is a forbidden pattern of operations, described in words.
			p.Proof = &spec.Proof{Kind: spec.ProofPattern, Words: strings.Join(findingLines(bad[p.Key]), "\n")}
		}
	}
	rep.Subject = plainSubject(rep.Raw, a)
	rep.Subject.Output = nil // plainSubject has no real outputs
	if result.Output != nil {
		ops := rep.Subject.View.Ops
		rep.Subject.Output = func(x int32) any { return result.Output(int(ops[x])) }
	}
	rep.Verdict = v
	rep.Rules.Initial = "the analysis'"
	// FName lists the names of the operations.
	if rep.Subject.View.NoRealTime() && !slices.Equal(rep.Subject.View.FName, []string{"txn"}) {
		withdrawUntimedPass(v)
	}
	if rep.Raw.Header.InitialUnknown {
		rep.Rules.Initial = "unknown"
	}
	// This lets an explanation run the analysis again, on a few operations.
	rep.Recording = analysisRecording(rep.Raw, a, result, rep.Subject, v)
	return nil
}

// withdrawUntimedPass makes the pass of an analysis vacuous. In a history without times all operations overlap, so
// the analysis could not tell that a write was lost, for example. Its violations stand, as times only add order.
// The caller exempts transactions, because their analysis, long-fork, compares only what reads saw.
func withdrawUntimedPass(v *spec.Verdict) {
	for i := range v.Parts {
		if part := &v.Parts[i]; part.Kind == spec.Consistent {
			part.Kind = spec.Vacuous
			part.Partly = true // all holds but what Reason names
			part.Reason = "real time was not tested: the history has no times"
		}
	}
	if v.Kind == spec.Consistent {
		v.Kind = spec.Vacuous
	}
}

// findingLines writes the first few findings, one on each line, each cut to 1000 characters.
func findingLines(list []models.Finding) (lines []string) {
	for _, f := range list[:min(len(list), maxFindingsShown)] {
		lines = append(lines, f.Name+": "+anomaly.Clip(f.Text, 1000))
	}
	if more := len(list) - maxFindingsShown; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return lines
}

// plainSubject returns a Subject for the history of an analysis, which reports need in order to name and print
// operations. Its model accepts everything. The input of each operation is just its index in h.
func plainSubject(h *history.Raw, a models.Analysis) *spec.Subject {
	v := history.NewView(h)
	v.Hints = nil
	// Known says, by operation, that it has a result.
	ops := &spec.Decoded[int32, struct{}]{In: v.Ops, Out: make([]struct{}, v.N), Known: make([]bool, v.N)}
	for x, pending := range v.Info {
		ops.Known[x] = !pending
	}
	// To erase is to join operations and their model into a Subject, which hides their Go types.
	s, err := spec.EraseOperations(&h.About, v, ops, spec.Model[int, int32, struct{}]{
		Name: a.Name,
		Init: func() int { return 0 },
		Step: func(s int, _ int32, _ *struct{}) (int, bool) { return s, true },
		Text: func(i int32, completed *struct{}) string {
			op := h.Op(int(i))
			if completed == nil {
				op.Out = history.Absent
			}
			if a.Text != nil {
				return a.Text(op.F, op.In.Literal(), op.Out.Literal())
			}
			return strings.TrimSuffix(strings.TrimSpace(op.F+" "+op.In.Label())+" = "+op.Out.Label(), " = ")
		},
	})
	if err != nil {
		panic(err) // the model above has all that Erase asks for
	}
	s.Traits = a.Traits
	return s
}

// unsuitedModelError returns an error in place of a violation, if the model recognizes from the keys that failed
// that it is the wrong model for this history (traits.Of.Unsuited). Otherwise it returns nil.
func (r *Result) unsuitedModelError() error {
	v := r.Report.Verdict
	unsuited := r.Definitions.Model.Traits.Unsuited
	if v.Kind != spec.Violation || unsuited == nil {
		return nil
	}
	rejected := map[string]bool{}
	for _, p := range v.Parts {
		// A part for all keys has no Key. It may name a Culprit: one key that shows the violation by itself.
		rejected[cmp.Or(p.Key, p.Culprit)] = p.Kind == spec.Violation
	}
	return unsuited(r.Report.Raw, func(key string) bool { return rejected[key] || rejected[""] && !v.Split })
}
