package models

// This file binds a history to an analysis, whether that stands alone or is one of the models of Mixed. The analysis
// runs while the history is bound, and its answers go into Subject.Analyses. The rest of the Subject comes from a
// standIn, which refuses the last completed operation of each violation.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// maxFindingsShown is how many findings of an analysis a report lists, for each key and among the notices.
const maxFindingsShown = 20

// Bind runs the analysis on h. It returns a Subject that has the answers in its field Analyses, and the Result that
// they come from.
func (a Analysis) Bind(h *history.Raw, o Options) (*spec.Subject, *Result, error) {
	return a.bind(h, o, standIn{text: a.Text})
}

// bindAmongModels binds one group of a mix to e, which may stand for an analysis.
func (e Entry) bindAmongModels(h *history.Raw, o Options) (*spec.Subject, error) {
	if e.Bind != nil {
		return e.Bind(h, o)
	}
	a, ok := e.Analysis()
	if !ok {
		return nil, fmt.Errorf("%w %q", errUnknown, e.Name)
	}
	a.Name = e.Name
	// a.Text cannot be used here, because the digests in stored proofs of a mix cover the plain text.
	s, r, err := a.bind(h, o, standIn{allReads: true})
	// Refusing a pending operation would not fail the check, since the engine may leave it out.
	if err == nil && r.Kind == spec.Violation && len(refusalsOf(h, r.Findings)) == 0 {
		return nil, &history.Error{Path: h.Path, Msg: "the verdict of " + a.Name +
			" (violation) cannot be combined with other models; check it alone, using --ignore"}
	}
	return s, err
}

// bind implements Bind. model says how the operations are presented, and bind fills in the rest of it.
func (a Analysis) bind(h *history.Raw, o Options, model standIn) (*spec.Subject, *Result, error) {
	if err := a.CanStart(h); err != nil {
		return nil, nil, err
	}
	r, err := a.Run(h, o)
	if err != nil {
		return nil, nil, err
	}
	model.name = a.Name
	model.refused = refusalsOf(h, r.Findings)
	s, err := model.bind(h)
	if err != nil {
		return nil, nil, err
	}
	v := s.View
	answers := answersOf(a.Name, r, h, v)
	s.Analyses = []spec.Analysis{answers}
	s.Traits = a.Traits
	s.Guesses = r.Guesses
	s.Notices = findingLines(algo.Filter(r.Findings, func(f Finding) bool { return !f.Bad && f.Unchecked == "" }))
	s.Warnings = warningsOfUnchecked(r.Findings)
	s.Refusable = func(x int32) bool {
		part := answers.PartOf(x)
		return part.Kind != spec.Vacuous || part.Partly
	}
	if r.Output != nil {
		s.Output = func(x int32) any { return r.Output(int(v.Ops[x])) }
	}
	if r.Kind == spec.Unknown || r.Kind == spec.Violation {
		s.Doubt = func(x int32) string {
			if part := answers.PartOf(x); part.Kind == spec.Unknown {
				return a.Name + ": " + part.Reason
			}
			// A level that ignores some results may overlook a refusal. That must not become a pass.
			return model.refused[int(v.Ops[x])]
		}
	}
	return s, r, nil
}

// warningsOfUnchecked returns a warning for each kind of thing that an analysis could not check. It describes the first
// key that has it.
func warningsOfUnchecked(findings []Finding) (warnings spec.Remarks) {
	for _, f := range findings {
		if kind := remark.AnalysisIncomplete.About(f.Name); f.Unchecked != "" && !kind.In(warnings) {
			warnings = append(warnings, kind.Warning(f.Unchecked, history.Readable(f.Text)))
		}
	}
	return warnings
}

// refusalsOf returns the last completed operation of each violation among the findings, with the reason.
func refusalsOf(h *history.Raw, findings []Finding) map[int]string {
	refused := map[int]string{}
	for _, f := range slices.Backward(findings) { // so that the first finding about an operation wins
		for _, i := range slices.Backward(f.Ops) {
			if f.Bad && h.Outcome(i) == history.OK {
				refused[i] = f.Name + ": " + f.Text
				break
			}
		}
	}
	return refused
}

// answersOf converts r, the result of the named analysis on the history h, whose View is v.
func answersOf(name string, r *Result, h *history.Raw, v *history.View) spec.Analysis {
	violations := map[string][]Finding{} // by key
	isInvolved := map[string]bool{}      // by the recorded key of an operation
	for _, f := range r.Findings {
		if !f.Bad {
			continue
		}
		violations[f.Key] = append(violations[f.Key], f)
		for _, i := range f.Ops {
			isInvolved[h.Key(i)] = true
		}
	}
	results := r.Parts
	if len(results) == 0 && r.Kind != spec.Vacuous { // a custom analysis need not answer by key
		results = []ResultPart{{Kind: r.Kind, Reason: r.Reason, Ops: v.N}}
	}
	// Without times all operations overlap, so an analysis cannot tell that a write was lost, for example. Its
	// violations stand, as times only add order. long-fork, the analysis of transactions, compares only what reads saw.
	lacksTimes := v.NoRealTime() && !slices.Equal(v.FName, []string{"txn"})
	parts := make([]spec.Part, len(results))
	byKey := make(map[string]*spec.Part, len(results))
	worst := &spec.Part{Kind: spec.Vacuous, Reason: r.Reason}
	for i, p := range slices.Backward(results) { // so that the first of the worst parts wins
		part := &parts[i]
		*part = spec.Part{Key: p.Key, Kind: p.Kind, Ops: p.Ops, Engine: "analysis", Reason: p.Reason, Budget: r.Budget}
		byKey[p.Key] = part
		if p.Kind == r.Kind {
			worst = part
		}
		switch {
		case p.Kind == spec.Violation:
			part.Proof = proofOfFindings(violations[p.Key], v)
		case p.Kind == spec.Consistent && lacksTimes:
			part.Kind = spec.Vacuous
			part.Partly = true
			part.Reason = "real time was not tested: the history has no times"
		}
	}
	bystander := &spec.Part{Kind: spec.Vacuous, Reason: "the analysis found a violation on other keys"}
	partOfKey := algo.Map(v.KeyName, func(key string) *spec.Part {
		if r.Kind == spec.Violation && !isInvolved[key] {
			return cmp.Or(byKey[key], bystander)
		}
		return cmp.Or(byKey[key], worst)
	})
	return spec.Analysis{Name: name, Parts: parts, PartOf: func(x int32) *spec.Part { return partOfKey[v.Key[x]] }}
}

// proofOfFindings describes the violations of one key. Its operations are those of the first, as positions in v.
func proofOfFindings(violations []Finding, v *history.View) *spec.Proof {
	proof := &spec.Proof{Kind: spec.ProofPattern, Words: strings.Join(findingLines(violations), "\n")}
	if len(violations) == 0 {
		return proof
	}
	first := violations[0]
	proof.Finding = &spec.Finding{Name: first.Name, Text: first.Text, Others: len(violations) - 1}
	for _, i := range first.Ops {
		if x, ok := slices.BinarySearch(v.Ops, int32(i)); ok { // v lacks the failed operations
			proof.Ops = append(proof.Ops, int32(x))
		}
	}
	return proof
}

// findingLines writes the first few findings, one on each line, each cut to 1000 characters.
func findingLines(list []Finding) (lines []string) {
	for _, f := range list[:min(len(list), maxFindingsShown)] {
		lines = append(lines, f.Name+": "+phrase.Clip(history.Readable(f.Text), 1000))
	}
	if more := len(list) - maxFindingsShown; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return lines
}
