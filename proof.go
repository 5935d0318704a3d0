package pinyon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/models"
	"pinyon/oracles"
)

// Proof returns the evidence for the verdict, with all that VerifyFile needs to
// read the history the same way. Write it with verify.WriteFile.
func (r *Result) Proof() (*verify.File, error) {
	in, d := &r.Report, &r.Definitions
	if in.Verdict == nil {
		return nil, errors.New("there is no verdict to prove")
	}
	if r.partial {
		return nil, usagef("a proof covers every key; it cannot be made with --key or --fail-fast")
	}
	v := *in.Verdict
	for i := 0; v.Unmet != nil && i < len(v.Parts); i++ { // a proof is not about requirements
		v.Kind = spec.Worse(v.Kind, v.Parts[i].Kind)
	}
	p := verify.NewFile(in.Subject, in.Level, &v)
	if in.Raw != nil && in.Raw.Header.Initial != history.Absent {
		p.Initial = json.RawMessage(in.Raw.Header.Initial.Text())
	}
	p.NilRead, p.Rules.FailCas, p.Rules.Numeric = in.Rules.NilRead, in.Rules.FailCas, in.Rules.Numeric
	if in.Raw != nil && in.Raw.Header.NilReadAssumed { // a proof's rule would count as chosen
		p.NilRead = ""
	}
	p.InitialUnknown, p.Ignore, p.ModelTexts = in.Raw != nil && in.Raw.Header.InitialUnknown, r.ignored, modelTexts(d.Model)
	p.LevelText, p.ModelText = d.Level.Text(), d.Model.Text
	p.Async = r.async
	for _, o := range d.Oracles {
		p.Oracles = append(p.Oracles, verify.OracleText{Name: o.Name, Text: oracleSource(o)})
	}
	if _, ok := d.analysis(); ok {
		for i, part := range p.Parts { // an analysis has no evidence but its verdicts
			p.Parts[i] = verify.FilePart{Key: part.Key, Verdict: part.Verdict}
		}
	}
	return p, nil
}

// VerifyFile checks the proof at proofPath against the history at path, without
// the engine, and returns the outcome and the proof. The options override the
// proof's model and reading rules; its level and oracles cannot be changed.
func VerifyFile(ctx context.Context, path, proofPath string, o Options) (verify.Result, *verify.File, error) {
	v := verifier{proofPath: proofPath, options: o}
	var result verify.Result
	err := guarded(func() (err error) {
		result, err = v.verify(ctx, path)
		return err
	})
	if err != nil {
		return verify.Result{Answer: verify.NotCheckable, Reason: err.Error()}, nil, classify(err)
	}
	result.Notes = append(v.differences(), result.Notes...)
	return result, v.proof, nil
}

// verifier is one call of VerifyFile.
type verifier struct {
	proofPath string
	options   Options
	proof     *verify.File
	*loaded
}

func (v *verifier) verify(ctx context.Context, path string) (r verify.Result, err error) {
	o, d := &v.options, &v.options.Definitions
	if *d, err = o.Resolve(nil); err != nil {
		return r, err
	}
	if err := unsupported("a proof", []setting{{"Options.Level", d.Level.Name != ""}, {"Options.Oracles", d.Oracles != nil}, {"Options.Key", o.Key != nil}}); err != nil {
		return r, err
	}
	if v.proof, err = readProof(v.proofPath); err != nil {
		return r, err
	}
	if err := v.adopt(); err != nil {
		return r, err
	}
	if v.loaded, err = load(ctx, path, o); err != nil {
		return r, err
	}
	if err := d.fill(v.raw.Header.Model, "", nil, &v.raw.About); err != nil {
		return r, err
	}
	if _, ok := d.analysis(); ok {
		return v.reanalyse(ctx)
	}
	if d.Oracles, err = v.oracles(); err != nil {
		return r, err
	}
	v.adoptHints(d.Oracles)
	s, err := v.bind(d.Model, o)
	if err != nil {
		return r, err
	}
	if level, err := levelKind.named(v.proof.Level); err == nil && s.Learns && level.NeedsKnownState() {
		if s = s.Guessed(); s.Learns || v.proof.Verdict == Violation.String() {
			return verify.Result{Answer: verify.NotCheckable, Reason: "level " + level.Name + ": " + consistency.ErrLearns.Error()}, nil
		}
	}
	if s.Doubt != nil && v.proof.Verdict == Consistent.String() {
		return verify.Result{Answer: verify.Refused, Reason: "an analysis leaves a part of the history undecided"}, nil
	}
	hinted, err := v.hinted(s)
	if err != nil {
		return r, err
	}
	p := v.proof
	if p.LevelText != "" {
		level, err := levelKind.ofProof(v.proofPath, p.Level, p.LevelText)
		if err != nil {
			return r, err
		}
		if err := level.Order(s.View, order.NewRules(s.View)); err != nil { // a condition that this model cannot evaluate
			return r, located(path, err)
		}
		p.Entitled = level.Entitled()
	}
	p.TryCore, p.TryOrders, p.TryViews, p.TrySession = brute.Core, brute.Allows, brute.DecideViews, brute.DecideSession
	if level, ok := levelKind.own.snapshot()[p.Level]; ok && p.LevelText == "" {
		if err := v.define(ctx, level, s); err != nil {
			return r, located(path, err)
		}
	}
	r, err = p.Check(s, hinted)
	return r, located(path, err)
}

func readProof(path string) (*verify.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, unreadable(err)
	}
	defer file.Close()
	p, err := verify.ReadFile(file)
	if err != nil {
		return nil, malformedf("%s: %w", path, err)
	}
	return p, nil
}

// ofProof returns a definition of the proof at path: its text, if it has one.
func (k kind[T]) ofProof(path, name, text string) (T, error) {
	if text != "" {
		return k.parse(fmt.Sprintf("%s: %s %s", path, k.flag, name), text)
	}
	def, err := k.named(name)
	if err != nil {
		err = malformedf("%s: %w", path, err)
	}
	return def, err
}

// adopt takes from the proof what the options leave unspecified.
func (v *verifier) adopt() (err error) {
	o, p := &v.options, v.proof
	if !o.Definitions.hasModel() && (p.Model != noModel || p.ModelText != "") {
		load := func(r modelRule) (models.Entry, error) {
			return modelKind.ofProof(v.proofPath, r.model, cmp.Or(p.ModelTexts[r.pattern], p.ModelText))
		}
		if o.Definitions.Model, err = eachModel(p.Model, load); err != nil {
			return err
		}
	}
	if o.verifying = true; len(o.Ignore) == 0 {
		o.Ignore = p.Ignore
	}
	o.Async = o.Async || p.Async
	o.InitUnknown = o.InitUnknown || o.Init == history.Absent && p.InitialUnknown
	if o.Init == history.Absent && p.Initial != nil && !o.InitUnknown {
		if o.Init, err = history.ParseValue(string(p.Initial)); err != nil {
			return malformedf("%s: the initial value is not JSON: %w", v.proofPath, err)
		}
	}
	if o.ClockError == nil {
		o.ClockError, o.clockByNode = new(time.Duration(p.Rules.ClockError)), p.Rules.ByNode
	}
	o.NilRead, o.FailCas = cmp.Or(o.NilRead, p.NilRead), cmp.Or(o.FailCas, p.Rules.FailCas)
	o.Ties, o.Order, o.Numeric = cmp.Or(o.Ties, p.Rules.Ties), cmp.Or(o.Order, p.Rules.Order), cmp.Or(o.Numeric, p.Rules.Numeric)
	if err := o.validate(); err != nil {
		return malformedf("%s: rules: %v", v.proofPath, err)
	}
	return nil
}

// oracles returns those of the proof.
func (v *verifier) oracles() (list []order.Oracle, err error) {
	lenient := oracleKind
	lenient.lookup = oracles.Lookup // old proofs may omit a bound
	for _, t := range v.proof.Oracles {
		o, err := lenient.ofProof(v.proofPath, t.Name, t.Text)
		if err != nil {
			return nil, err
		}
		list = append(list, o)
	}
	return list, nil
}

// hinted rebuilds the order of the proof's oracles; nil if it has none.
func (v *verifier) hinted(s *spec.Subject) (func(a, b int32) bool, error) {
	if len(v.proof.Oracles) == 0 {
		return nil, nil
	}
	rules := order.NewRules(s.View)
	v.proof.Contradictions = rules.Contradictions
	for _, o := range v.options.Definitions.Oracles {
		if err := o.Apply(rules); err != nil {
			return nil, err
		}
	}
	return hardOrder(rules), nil
}

// define gives the proof the order of a registered level, and s its validity.
func (v *verifier) define(ctx context.Context, level consistency.Level, s *spec.Subject) error {
	rules := order.NewRules(s.View)
	if err := level.Order(s.View, rules); err != nil {
		return err
	}
	if v.proof.Entitled = level.Entitled(); v.proof.Entitled == nil {
		v.proof.LevelOrder = hardOrder(rules)
	}
	over, plain := level.Validity.Over, s.Machine
	if over == nil {
		return nil
	}
	v.proof.TryCore = nil // it relies on the model's own steps
	s.Machine = func(ctx context.Context, v *history.View, debug bool) spec.Machine {
		m, err := over(plain(ctx, v, debug), v)
		if err != nil {
			panic(err) // guarded reports it
		}
		return m
	}
	_, err := over(plain(ctx, s.View, false), s.View)
	return err
}

func hardOrder(rules *order.Rules) func(a, b int32) bool {
	return func(a, b int32) bool {
		for _, r := range rules.Hard {
			if r.Precedes(a, b) {
				return true
			}
		}
		return false
	}
}

// differences lists where the proof's rules are not those the history claims.
func (v *verifier) differences() (list []string) {
	h, p := &v.claim, v.proof
	say := func(what, header, proof string) {
		if header != "" && header != proof {
			list = append(list, fmt.Sprintf("the history's header says %s %s, the proof is for %s", what, header, proof))
		}
	}
	claim, _ := eachModel(h.Model, func(r modelRule) (models.Entry, error) {
		e := v.options.Definitions.Model
		if i := slices.IndexFunc(e.Rules, func(own models.Rule) bool { return own.Pattern == r.pattern }); i >= 0 {
			return models.Entry{Name: v.claimed(r.model, e.Rules[i].Model.Name, p.ModelTexts[r.pattern])}, nil
		}
		return models.Entry{Name: v.claimed(r.model, p.Model, p.ModelText)}, nil
	})
	say("model", claim.Name, p.Model)
	say("level", v.claimed(h.Level, p.Level, p.LevelText), p.Level)
	if p.InitialUnknown {
		say("initial", h.Initial.Text(), "unknown")
	} else if h.Initial != history.Absent {
		say("initial", h.Initial.Text(), string(p.Initial))
	}
	if h.HasTies {
		say("ties", h.Ties.String(), p.Rules.Ties)
	}
	say("nil_read", h.NilRead, cmp.Or(p.NilRead, h.NilRead))
	if h.ClockError.ByNode == nil && h.ClockError.All != p.Rules.ClockError {
		say("clock_error", time.Duration(h.ClockError.All).String(), time.Duration(p.Rules.ClockError).String())
	}
	if len(h.Oracles) > 0 && len(p.Oracles) == 0 {
		say("oracle", strings.Join(h.Oracles, ", "), "none")
	}
	return list
}

// claimed makes a name in the header comparable with a definition in the proof.
// A file matches by its text; a built-in never matches a text of the same name.
func (v *verifier) claimed(claim, name, text string) string {
	if text != "" && claim == name {
		return "the built-in " + claim
	}
	if path, err := beside(&v.raw.About, "", claim); err == nil && text != "" && IsFile(claim) {
		if file, err := os.ReadFile(path); err == nil && string(file) == text {
			return name
		}
	}
	return claim
}
