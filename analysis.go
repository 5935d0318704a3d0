package pinyon

import (
	"context"
	"fmt"
	"reflect"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/models"
)

// analysisShown is how many findings of an analysis stand in a report.
const analysisShown = 20

// analyse decides a history by an analysis, which needs no level: it knows
// what its findings mean.
func (r *Result) analyse(a models.Analysis, o *Options) error {
	in, d := &r.Report, &r.Definitions
	if o.Level != "" || d.Level.Name != "" || len(d.Oracles) > 0 || o.Key != nil {
		return usagef("--model %s is an analysis: it cannot be used with --level, --oracle or --key", a.Name)
	}
	result, err := a.Run(in.Raw, modelOptions(in.Raw))
	if err != nil {
		return err
	}
	v := result.Verdict(a.Name)
	v.Level = "valid by " + a.Name
	in.Level, v.Notices = "none", nil
	for i := range v.Parts {
		p := &v.Parts[i]
		if p.Kind == spec.Violation {
			p.Proof = &spec.Proof{Kind: spec.ProofPattern, Words: findings(result, p.Key, true)}
		}
	}
	if others := findings(result, "", false); others != "" {
		v.Notices = strings.Split(others, "\n")
	}
	in.Subject, in.Verdict, in.Rules.Initial = plainSubject(in.Raw, a.Name), v, "the analysis'"
	in.Recording = analysisRecording(in.Raw, a, result, in.Subject, v)
	return nil
}

// reanalyse verifies the proof of an analysis. There is no second
// implementation, so it repeats the analysis and says so.
func (v *verifier) reanalyse(ctx context.Context) (verify.Result, error) {
	var again Result
	if err := again.recorded(ctx, v.loaded, &v.options); err != nil {
		return verify.Result{}, err
	}
	want, err := again.Proof()
	if err != nil {
		return verify.Result{}, err
	}
	p, r := v.proof, verify.Result{Answer: verify.Refused}
	want.Producer, want.Initial = p.Producer, p.Initial
	switch {
	case p.Digest != want.Digest:
		r.Reason = "the proof is for a different history, or for different reading rules"
	case p.Verdict != want.Verdict:
		r.Reason = fmt.Sprintf("the verdict of %s is %s, but the proof says %s", want.Model, want.Verdict, p.Verdict)
	case !reflect.DeepEqual(p, want):
		r.Reason = fmt.Sprintf("the proof's rules or per-key verdicts differ from those of %s", want.Model)
	case p.Verdict == Unknown.String():
		r.Answer, r.Reason = verify.NotCheckable, "the verdict is unknown"
	default:
		r.Answer = verify.Accepted
		r.Notes = []string{fmt.Sprintf("not an independent check: the digest matches, and running the analysis %s again gave the same verdict for every key", p.Model)}
	}
	return r, nil
}

// findings writes the findings that convict a key, or all that do not.
func findings(r *models.Result, key string, bad bool) string {
	var lines []string
	more := 0
	for _, f := range r.Findings {
		switch {
		case f.Bad != bad || bad && f.Key != key:
		case len(lines) < analysisShown:
			lines = append(lines, f.Name+": "+report.Clipped(f.Text))
		default:
			more++
		}
	}
	if more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n")
}

// plainSubject is a history whose operations can be named and written, under
// no model.
func plainSubject(h *history.Raw, name string) *spec.Subject {
	plain := &history.Of[string, string]{About: h.About}
	for i := range h.Len() {
		op := h.Op(i)
		plain.Ops = append(plain.Ops, history.Op[string, string]{Process: op.Process, F: op.F, Key: op.Key, In: strings.TrimSpace(op.F + " " + op.In.Label()),
			Out: op.Out.Label(), Invoke: op.Invoke, Return: op.Return, Outcome: op.Outcome, Node: op.Node, Error: op.Error})
	}
	s, err := spec.Erase(plain, spec.Model[int, string, string]{
		Name: name,
		Init: func() int { return 0 },
		Step: func(s int, _ string, _ *string) (int, bool) { return s, true },
		Text: func(in string, out *string) string {
			if out == nil || *out == "" {
				return in
			}
			return in + " = " + *out
		},
	})
	if err != nil {
		panic(err) // the model above has all that Erase asks for
	}
	return s
}
