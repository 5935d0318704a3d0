package proof

// This file turns the result of a check into a proof, for pinyon.Result.Proof and the flag that writes one.
// verify.NewFile takes the evidence from the verdict, and Of adds the definitions and the reading rules.

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/models"
)

// Of returns the evidence for a verdict, with all that Verify needs to read the
// history the same way.
func Of(r *pipeline.Result) (*verify.File, error) {
	report := &r.Report
	d := &r.Definitions
	if report.Verdict == nil {
		return nil, errors.New("there is no verdict to prove")
	}
	if r.Partial {
		return nil, errs.Usagef("a proof covers every key; it cannot be made with --key or --fail-fast")
	}
	v := *report.Verdict
	// A proof is not about requirements, so if only those have made a pass vacuous, restore the verdict from those of the
	// keys. Of a vacuous verdict and a pass, Worse returns the pass.
	isUnchecked := func(w spec.Remark) bool { return w.Weight == spec.Unchecked }
	missesOnlyRequirements := remark.Unmet(v.Remarks) != nil && !slices.ContainsFunc(v.Remarks, isUnchecked)
	for i := 0; missesOnlyRequirements && i < len(v.Parts); i++ {
		v.Kind = spec.Worse(v.Kind, v.Parts[i].Kind)
	}
	p := verify.NewFile(report.Subject, report.Level, &v)
	if report.Raw != nil && report.Raw.Header.Initial != history.Absent {
		p.Initial = json.RawMessage(report.Raw.Header.Initial.Text())
	}
	p.NilRead = report.Rules.NilRead
	p.Rules.FailCas = report.Rules.FailCas
	p.Rules.Numeric = report.Rules.Numeric
	// NilReadAssumed says that the rule NilRead was only the format's default, which some analyses override. In a
	// proof, it would count as chosen. Raw, the history as recorded values, is nil for a history of Go values.
	if report.Raw != nil && report.Raw.Header.NilReadAssumed {
		p.NilRead = ""
	}
	p.InitialUnknown = report.Raw != nil && report.Raw.Header.InitialUnknown
	p.Ignore = r.Ignore
	p.Answers = r.Answers
	p.KeyedByField = r.Keyed.String() == settings.KeyedByField
	if r.Keyed.Fields != nil && !p.KeyedByField {
		p.Keyed = r.Keyed.String()
	}
	p.ModelTexts = modelTexts(d.Model)
	p.LevelText = d.Level.Text()
	p.ModelText = d.Model.Text
	p.Async = r.Async
	for _, o := range d.Oracles {
		text := verify.OracleText{Name: o.Name, Text: definitions.OracleSource(o)}
		text.Settings = strings.Join(o.Settings, ",")
		p.Oracles = append(p.Oracles, text)
	}
	// A guessed oracle may have been in force on only a part of the history.
	scope := r.OracleScope
	if len(p.Oracles) > 0 && (scope.WithinKeys || len(scope.ExceptKeys) > 0) {
		p.OracleScope = &verify.OracleScope{WithinKeys: scope.WithinKeys, ExceptKeys: scope.ExceptKeys}
	}
	if _, ok := d.Model.Analysis(); ok || d.Level.IsEventual() {
		for i, part := range p.Parts { // these have no evidence but their verdicts
			p.Parts[i] = verify.FilePart{Key: part.Key, Verdict: part.Verdict}
		}
	}
	return p, nil
}

// modelTexts is for a mix of several models, each of which takes the operations that match a pattern. It returns
// the YAML texts of those models by pattern, or nil if there are none.
func modelTexts(e models.Entry) (texts map[string]string) {
	for _, r := range e.Rules {
		if r.Model.Text == "" {
			continue
		}
		if texts == nil {
			texts = map[string]string{}
		}
		texts[r.Pattern] = r.Model.Text
	}
	return texts
}
