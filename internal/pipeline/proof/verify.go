package proof

// This file implements pinyon verify. It loads a proof, reads the history with the proof's definitions and reading
// rules, and gives both to engine/verify, which answers Accepted, Refused or NotCheckable. The verifier must share
// no code with the engine, so what it needs from elsewhere is handed to it here as functions: the order of the
// oracles, that of a custom level, and the reference implementation (package brute), which tries every order of a
// few operations. Of the latter, TryCore checks that the operations of a counterexample have no legal order. The
// others decide a small history: TryOrders at a level with one order of all operations, TryViews at one where each
// process has its own view, and TrySession for session guarantees with oracles.

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/algo"
	"pinyon/internal/coroutine"
	"pinyon/internal/leveldef"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/models"
)

// Verify checks the proof at proofPath against the history at path, and also returns the proof. It implements
// pinyon.VerifyFile.
func Verify(ctx context.Context, path, proofPath string, o pipeline.Options) (verify.Result, *verify.File, error) {
	v := verifier{proofPath: proofPath, options: o}
	if err := spec.Guarded(func() error { return v.load(ctx, path) }); err != nil {
		return failed(v.options.Definitions.Settle(err))
	}
	asRead := *v.proof // the verification changes v.proof
	var result verify.Result
	err := coroutine.ErrGoexit // unless the work returns, since the zero result would accept the proof
	ranOut := runWithinBudget(ctx, &o, func(ctx context.Context) {
		err = spec.Guarded(func() (err error) {
			result, err = v.verify(ctx, path)
			return err
		})
		err = v.options.Definitions.Settle(err)
	})
	if ranOut != "" {
		return verify.Result{Answer: verify.NotCheckable, Reason: budget.Reason(ranOut)}, &asRead, nil
	}
	if err != nil {
		return failed(err)
	}
	leftOut := slices.Concat(algo.Filter(v.Imported.Remarks, remark.TitleSkipped.Is),
		algo.Filter(v.Imported.Remarks, remark.LinesSkipped.Is))
	result.Notes = slices.Concat(spec.Remarks(leftOut).Texts(), v.differences(), result.Notes)
	return result, v.proof, nil
}

// failed returns the results of Verify for an error.
func failed(err error) (verify.Result, *verify.File, error) {
	return verify.Result{Answer: verify.NotCheckable, Reason: err.Error()}, nil, errs.Classify(err)
}

// verifier is one call of Verify.
type verifier struct {
	proofPath string
	options   pipeline.Options
	proof     *verify.File
	*interpret.Input
	// ignoresHintsOfRefusals leaves refused writes unordered by the oracles, and usesEarlierHints changes what the other
	// hints mean; see checkWithEarlierHints.
	ignoresHintsOfRefusals, usesEarlierHints bool
	hasCheckedAgain                          bool // see repeatCheck
	skipsPairs                               bool // see order.Rules.SkipsPairs
	// hasEarlierRewrites says that the proof takes some rewrites for reads; see withRewritesAsChecked.
	hasEarlierRewrites bool
}

// load reads the proof and the history. As in a check, the budget begins afterwards.
func (v *verifier) load(ctx context.Context, path string) (err error) {
	o := &v.options
	d := &v.options.Definitions
	if *d, err = o.Resolve(nil /* header */); err != nil {
		return err
	}
	if err := settings.FromProof.Refuse(o, nil); err != nil {
		return err
	}
	if v.proof, err = readProof(v.proofPath); err != nil {
		return err
	}
	if err := v.adoptOptions(); err != nil {
		return err
	}
	if v.Input, err = interpret.Load(ctx, path, o); err != nil {
		return err
	}
	if err := v.DisputedResult; err != nil && v.proof.Verdict != spec.Violation.String() {
		return err
	}
	// If neither the options nor the proof name a model, take that of the header, but not its level or oracles.
	if !d.HasModel() {
		return d.Fill(v.Raw.Header.Model, "", nil, &v.Raw.About)
	}
	return nil
}

// verify checks the proof against the history. Whatever a pass says that it has skipped, its evidence must show all
// that the history requires. Where it does not, only another check can tell whether better evidence exists.
func (v *verifier) verify(ctx context.Context, path string) (r verify.Result, err error) {
	p := v.proof
	isPass := func(part verify.FilePart) bool { return part.Verdict == spec.Consistent.String() }
	if p.Verdict == spec.Vacuous.String() && slices.ContainsFunc(p.Parts, isPass) {
		const reason = "the check left a part of what was asked unchecked, so this is no proof of a pass"
		return verify.Result{Answer: verify.NotCheckable, Reason: reason}, nil
	}
	r, err = v.verifyAsClaimed(ctx, path)
	if err == nil && r.Answer == verify.Accepted && p.Verdict == spec.Consistent.String() && !v.hasCheckedAgain &&
		v.skipsHints() && !v.showsAllHints(ctx, path) {
		r.Unshown = "all that the hints say"
	}
	// If a violation names no transactions, and the history is too long to try every commit order, the verifier has looked
	// only for a reason that needs no start timestamps.
	namesNone := func(part verify.FilePart) bool { return part.Exhausted && part.Transactions == nil }
	mayRestOnStarts := p.Starts != nil && p.Verdict == spec.Violation.String() &&
		(r.Answer == verify.NotCheckable || r.Answer == verify.Refused && slices.ContainsFunc(p.Parts, namesNone))
	if err == nil && mayRestOnStarts && !v.hasCheckedAgain && !r.DigestDiffers {
		r.Unshown = "start timestamps"
	}
	if err == nil && r.Answer == verify.Accepted && v.hasEarlierRewrites && !v.hasCheckedAgain {
		r.Notes = append(r.Notes, "the proof is from a release that took a write which kept the value for a read")
		return v.repeatCheck(ctx, r, "those writes")
	}
	if err != nil || r.Unshown == "" {
		return r, err
	}
	notes := []string{"not an independent check: the evidence does not account for " + r.Unshown}
	return v.repeatCheck(ctx, verify.Result{Notes: notes, Analyses: r.Analyses}, r.Unshown)
}

// skipsHints reports whether the proof disclaims some rule of its oracles.
func (v *verifier) skipsHints() bool {
	p := v.proof
	return len(p.Oracles) > 0 && (p.IgnoresGaps || p.IgnoresNumbering || !p.ExactHints || !p.FollowsReadHints ||
		!p.ExactPositions && len(p.Positions) > 0 || p.OracleScope != nil)
}

// showsAllHints reports whether the proof is also accepted if it disclaims nothing.
func (v *verifier) showsAllHints(ctx context.Context, path string) bool {
	strict := *v
	strict.proof = new(*v.proof)
	strict.proof.OracleScope = nil
	strict.proof.IgnoresGaps = false
	strict.proof.IgnoresNumbering = false
	strict.proof.ExactHints = true
	strict.proof.ExactPositions = true
	strict.proof.FollowsReadHints = true
	r, err := strict.check(ctx, path)
	return err == nil && r.Answer == verify.Accepted
}

// verifyAsClaimed checks the proof against the history, as it is read today or as the release that wrote the proof read
// it.
func (v *verifier) verifyAsClaimed(ctx context.Context, path string) (r verify.Result, err error) {
	r, err = v.check(ctx, path)
	if err == nil && r.DigestDiffers && v.DisputedResult != nil {
		// The proof may be about a request that ran twice. Only a check can tell, and then puts both runs into v.Input.
		if _, err = v.repeatCheck(ctx, r, "its retries"); err == nil && v.DisputedResult == nil {
			r, err = v.check(ctx, path)
			r.Notes = append(r.Notes, "not an independent check: the history was checked again, to find the request that ran twice")
		}
	}
	if err == nil && r.Answer == verify.Refused {
		return v.checkAsReadEarlier(ctx, path, r)
	}
	return r, err
}

// check checks the proof against the history, which has been loaded from path.
func (v *verifier) check(ctx context.Context, path string) (r verify.Result, err error) {
	d := &v.options.Definitions
	if _, ok := d.Model.Analysis(); ok || v.adoptEventual() {
		return v.reanalyse(ctx)
	}
	if d.Oracles, err = v.oracles(v.proof.OracleScope); err != nil {
		return r, err
	}
	v.AdoptHints(d.Oracles) // as in the check, rename hints that are spelled differently than the oracles expect
	s, err := v.bindAsChecked()
	if err != nil {
		return r, err
	}
	s = v.withHintsAsChecked(v.withRewritesAsChecked(s))
	// Learns says that the initial state is unknown. If the level needs a known one, the check has tried the
	// likeliest values (Guessed). That can prove a pass, but no violation.
	level, err := definitions.Levels.Named(v.proof.Level)
	v.proof.ReadsByHints = err == nil && level.PlacesReadsByHints(s.View, d.Oracles) && !v.passesInRealTime(s)
	// Exact hints put each read at the state that it saw, and exact positions do so for the session guarantees. The
	// model can then learn its state, as at any level with a single order.
	hasPlacedReads := v.proof.ReadsByHints && v.proof.ExactHints ||
		v.proof.ExactPositions && !level.HasSingleOrder() && hasOnlyOrders(v.proof)
	if err == nil && s.Learns && level.NeedsKnownState() && !hasPlacedReads {
		s = s.Guessed()
		if s.Learns || v.proof.Verdict == spec.Violation.String() {
			reason := "level " + level.Name + ": " + consistency.ErrLearns.Error()
			return verify.Result{Answer: verify.NotCheckable, Reason: reason}, nil
		}
	}
	// A custom model may set Doubt by itself. The verifier looks at the answers of real analyses.
	if s.Doubt != nil && s.Analyses == nil && v.proof.Verdict == spec.Consistent.String() {
		return verify.Result{Answer: verify.Refused, Reason: "an analysis leaves a part of the history undecided"}, nil
	}
	s = stoppingWith(ctx, s)
	hinted, err := v.hintOrder(ctx, s)
	if err != nil {
		return r, err
	}
	p := v.proof
	if p.LevelText != "" {
		level, err := definitions.Levels.Stored(v.proofPath, p.Level, p.LevelText)
		if err != nil {
			return r, err
		}
		if err := level.Order(s.View, order.NewRules(s.View)); err != nil { // a condition that this model cannot evaluate
			return r, errs.Located(path, err)
		}
		// A level from a YAML file gives each operation its own guarantee. Entitled tells which.
		p.Entitled = level.Entitled()
	}
	lendReference(p, s)
	if level, ok := definitions.Levels.Registered()[p.Level]; ok && p.LevelText == "" {
		if i := slices.IndexFunc(p.Parts, func(part verify.FilePart) bool { return part.Level != "" }); i >= 0 {
			reason := "only the code of level " + p.Level + " says that it implies " + phrase.Printable(p.Parts[i].Level) +
				"; make the proof at that level instead"
			return verify.Result{Answer: verify.NotCheckable, Reason: reason}, nil
		}
		if err := v.defineLevel(ctx, level, s); err != nil {
			return r, errs.Located(path, err)
		}
		if reason := v.ruleLackedFor(ctx, level, s); reason != "" {
			p.TryCore = nil
			p.TryOrders = nil
			if p.Verdict != spec.Violation.String() {
				return verify.Result{Answer: verify.NotCheckable, Reason: reason}, nil
			}
		}
	}
	if v.skipsPairs && p.Verdict != spec.Violation.String() {
		const reason = "the Go function of an oracle or of the level was not asked about all pairs of operations; " +
			"pinyon check says why"
		return verify.Result{Answer: verify.NotCheckable, Reason: reason}, nil
	}
	r, err = p.Check(s, hinted)
	if p.LevelOrder != nil && level.Validity.OldStates && hinted != nil {
		r.Notes = append(r.Notes, "under a custom validity, the proof does not cover which version a read saw by its hints, "+
			"the numbering of the writes, or the gaps in the log")
	}
	return r, errs.Located(path, err)
}

// passesInRealTime reports whether the proof is of a pass for an object with several keys, and has its reads at their places
// in real time. Such an order counts the versions of all keys together, which is stricter, and so proves the pass too.
func (v *verifier) passesInRealTime(s *spec.Subject) bool {
	return !v.proof.ReadsByHints && v.proof.Verdict != spec.Violation.String() && s.View.JoinsKeys()
}

// lendReference lets the verifier of p call the reference implementation on parts of s.
func lendReference(p *verify.File, s *spec.Subject) {
	p.TryCore = brute.Core
	p.TryOrders = brute.Allows
	p.TryViews = brute.DecideViews
	p.TrySession = func(part *spec.Subject, level string, extra func(a, b int32) bool) (bool, error) {
		return readHintsOf(p, s.View, part.View).DecideSession(part, level, extra)
	}
}

// adoptEventual reports whether the proof is at the level eventual, and then makes that the level of the options.
// Like that of an analysis, such a proof has no evidence, and is verified by repeating the check.
func (v *verifier) adoptEventual() bool {
	level, err := definitions.Levels.Named(v.proof.Level)
	if err != nil || !level.IsEventual() || v.proof.LevelText != "" {
		return false
	}
	v.options.Definitions.Level = level
	return true
}

func readProof(path string) (*verify.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, errs.Unreadable(err)
	}
	defer file.Close()
	p, err := verify.ReadFile(file)
	if err != nil {
		return nil, errs.Malformedf("%s: %w", path, err)
	}
	return p, nil
}

// adoptOptions takes the model and the reading rules from the proof, wherever the options leave them unspecified.
// The proof of an empty history may have no model (interpret.NoModel). The YAML text of a model is in ModelText or,
// for a mix, in ModelTexts under the pattern of its keys.
func (v *verifier) adoptOptions() (err error) {
	o := &v.options
	p := v.proof
	namesModel := p.Model != interpret.NoModel || p.ModelText != ""
	// The check may have chosen a variant of the model that the user names.
	if variant, ok := reconsider.VariantNamed(o.Definitions.Model, p.Model); ok && p.ModelText == "" {
		o.Definitions.Model = variant
	}
	if !o.Definitions.HasModel() && namesModel || o.Definitions.IsProgramIn(p.Model) {
		load := func(r definitions.ModelRule) (models.Entry, error) {
			return definitions.Models.Stored(v.proofPath, r.Model, cmp.Or(p.ModelTexts[r.Pattern], p.ModelText))
		}
		if o.Definitions.Model, err = definitions.EachModel(p.Model, load); err != nil {
			return err
		}
	}
	// This tells package pipeline that the level and the oracles come from the proof.
	o.Verifying = true
	if len(o.Ignore) == 0 {
		o.Ignore = p.Ignore
	}
	o.Parse.Async = o.Parse.Async || p.Async
	o.InitUnknown = o.InitUnknown || o.Init == history.Absent && p.InitialUnknown
	if o.Init == history.Absent && p.Initial != nil && !o.InitUnknown {
		if o.Init, err = history.ParseValue(string(p.Initial)); err != nil {
			return errs.Malformedf("%s: the initial value is not JSON: %w", v.proofPath, err)
		}
	}
	if o.ClockError == nil {
		o.ClockError = new(time.Duration(p.Rules.ClockError))
		o.ClockByNode = p.Rules.ByNode
		o.Parse.ClockErrorIsTotal = true
	}
	// If the proof has no limit, -1 removes that of the header.
	o.PendingExpires = cmp.Or(o.PendingExpires, time.Duration(p.Rules.PendingExpires), -1)
	o.Sessions = cmp.Or(o.Sessions, p.Rules.Sessions, history.SessionsByProcess)
	o.Answers = cmp.Or(o.Answers, p.Answers)
	o.Parse.Keyed = cmp.Or(p.Keyed, o.Parse.Keyed)
	if p.KeyedByField {
		o.Parse.Keyed = "field"
	}
	o.NilRead = cmp.Or(o.NilRead, p.NilRead)
	o.FailCas = cmp.Or(o.FailCas, p.Rules.FailCas)
	o.Ties = cmp.Or(o.Ties, p.Rules.Ties)
	// Order says whether timestamps or the order of the lines give real time.
	o.Parse.Order = cmp.Or(o.Parse.Order, p.Rules.Order)
	o.Numeric = cmp.Or(o.Numeric, p.Rules.Numeric)
	if err := o.Validate(); err != nil {
		return errs.Malformedf("%s: rules: %v", v.proofPath, err)
	}
	return nil
}

// oracles loads the oracles that the proof names, and limits them to the scope, which may be nil.
func (v *verifier) oracles(scope *verify.OracleScope) (list []order.Oracle, err error) {
	for _, t := range v.proof.Oracles {
		o, err := definitions.StoredOracle(v.proofPath, t.Name, t.Text)
		if err != nil {
			return nil, err
		}
		if t.Settings != "" && o.WithSettings == nil {
			return nil, errs.Malformedf("%s: oracle %s has no settings", v.proofPath, t.Name)
		}
		if t.Settings != "" {
			if o, err = o.WithSettings(strings.Split(t.Settings, ",")); err != nil {
				return nil, errs.Malformedf("%s: oracle %s: %w", v.proofPath, t.Name, err)
			}
		}
		if scope != nil {
			o = definitions.OracleScope{
				WithinKeys: scope.WithinKeys, ExceptKeys: scope.ExceptKeys, ExceptRules: scope.ExceptRules,
			}.Limit(o)
		}
		list = append(list, o)
	}
	return list, nil
}

// hintOrder returns a function that tells whether the proof's oracles put operation a before b, or nil if the
// proof has no oracle. It also lets the verifier ask which hints contradict each other, whether an order fits the
// hints that pairs cannot express, and where the operations stand in a log.
func (v *verifier) hintOrder(ctx context.Context, s *spec.Subject) (func(a, b int32) bool, error) {
	if len(v.proof.Oracles) == 0 {
		return nil, nil
	}
	// Without its level, as for a name that this program does not know, an oracle only orders less.
	level, _ := definitions.Levels.Stored(v.proofPath, v.proof.Level, v.proof.LevelText)
	levelOrder, rules, err := level.OrderWith(s.View, v.options.Definitions.Oracles)
	if err != nil {
		return nil, err
	}
	// The verifier compares the positions of a violation by itself. To a pass, the check's findings are one more test.
	if v.proof.Verdict == spec.Violation.String() {
		rules.Findings = slices.DeleteFunc(rules.Findings, func(f order.Finding) bool { return f.Anomaly != "" })
	}
	v.proof.Starts = startsIn(rules.Starts())
	v.proof.Positions = nil
	for i := range rules.Hard {
		if rules.Hard[i].Positions != nil {
			v.proof.Positions = append(v.proof.Positions, &rules.Hard[i])
		}
	}
	namesNothing := func(s order.Source) bool { return !s.NamesSources }
	v.proof.SawByHints = seenIn(rules.Hard)
	v.proof.NamedByHints = seenIn(slices.DeleteFunc(slices.Clone(rules.Hard), namesNothing))
	v.proof.MayBeIdle = new(*rules).MayBeIdle // a copy, which keeps its Numberings
	v.proof.Contradictions = rules.Contradictions
	if v.proof.IgnoresNumbering {
		rules.Numberings = nil
	}
	if v.proof.IgnoresGaps {
		rules.Logs = nil
	}
	v.proof.Logs = nil // they may be from another reading of the history
	if rules.HasConditions() {
		v.proof.FitsHints = consistency.NumberingTest(ctx, s, levelOrder, rules)
	}
	for i := range rules.Logs {
		v.proof.Logs = append(v.proof.Logs, positionsIn(&rules.Logs[i]))
	}
	v.skipsPairs = v.skipsPairs || rules.SkipsPairs
	v.proof.OracleRelations = nil
	precedes := precedesIn(rules)
	if !v.ignoresHintsOfRefusals || s.View.Read == nil {
		v.proof.OracleRelations = relationsIn(rules)
		return precedes, nil
	}
	view := s.View
	isRefused := algo.Map(view.Positions(), func(op int32) bool { return view.Read[op] && view.Effect(op).Refused })
	return func(a, b int32) bool { return !isRefused[a] && !isRefused[b] && precedes(a, b) }, nil
}

// hasOnlyOrders reports whether a proof is of a pass, and has no other evidence than orders of all operations.
func hasOnlyOrders(proof *verify.File) bool {
	hasViews := func(p verify.FilePart) bool { return len(p.Saw)+len(p.Arbitration)+len(p.Views) > 0 }
	return proof.Verdict != spec.Violation.String() && !slices.ContainsFunc(proof.Parts, hasViews)
}

// seenIn returns a function that reports whether one of the sources says that a read saw a write.
func seenIn(sources []order.Source) func(write, read int32) bool {
	return func(write, read int32) bool {
		return slices.ContainsFunc(sources, func(s order.Source) bool { return s.Precedes(write, read) && s.IsSeenBy(read) })
	}
}

// readHintsOf returns what the proof's oracles say about the reads of part, which is a Slice of whole.
func readHintsOf(proof *verify.File, whole, part *history.View) brute.ReadHints {
	inWhole := func(op int32) int32 {
		position, _ := slices.BinarySearch(whole.Ops, part.Ops[op])
		return int32(position)
	}
	return brute.ReadHints{
		Saw:       func(write, read int32) bool { return proof.SawByHints(inWhole(write), inWhole(read)) },
		Names:     func(write, read int32) bool { return proof.NamedByHints(inWhole(write), inWhole(read)) },
		MayBeIdle: func(write int32) bool { return proof.MayBeIdle(inWhole(write)) },
	}
}

// startsIn returns start timestamps in the form that the verifier takes. starts may be nil.
func startsIn(starts *order.Starts) *verify.Starts {
	if starts == nil {
		return nil
	}
	return &verify.Starts{
		Snapshot: func(op int32) (start int64, isOwnCommit, ok bool) {
			start = starts.Snapshot[op]
			return start, start%2 == 0, start != order.InNever
		},
		Commit: func(op int32) (earliest, latest int64) { return starts.EarliestCommit[op], starts.LatestCommit[op] },
	}
}

// positionsIn returns a log in the form that the verifier takes.
func positionsIn(log *order.Log) verify.Log {
	return verify.Log{
		AllKeys: log.AllKeys(),
		Position: func(op int32) (position, free int64, ok bool) {
			return log.Position[op], log.FreeUpTo(op), log.FreeUpTo(op) != order.InNever
		},
		NeedsFree: func(op int32) bool { return log.OwnPositions && log.Need(op) == order.NeedsAny },
	}
}

// defineLevel prepares the verifier for a level that the program registered, and of which the verifier has no
// definition. The proof gets the order that the level requires. If the level also changes which results are legal,
// by wrapping the machine (Validity.Over), s gets that wrapped machine.
func (v *verifier) defineLevel(ctx context.Context, level consistency.Level, s *spec.Subject) error {
	rules := order.NewRules(s.View)
	if err := level.Order(s.View, rules); err != nil {
		return err
	}
	if limit := time.Duration(s.View.PendingExpires); limit > 0 {
		deadlines, err := order.Expiry(s.View, limit, level.Order)
		if err != nil {
			return err
		}
		rules.Hard = append(rules.Hard, deadlines...)
	}
	// Entitled is nil unless the level gives each operation its own guarantee.
	v.proof.Entitled = level.Entitled()
	if v.proof.Entitled == nil {
		v.proof.LevelOrder = precedesIn(rules)
		v.proof.LevelRelations = relationsIn(rules)
		v.skipsPairs = v.skipsPairs || rules.SkipsPairs
		v.proof.LevelOrderHasGuarantees = slices.ContainsFunc(rules.Hard, isSessionGuarantee)
	}
	over := level.Validity.Over
	plain := s.Machine
	if over == nil {
		return nil
	}
	// The checks of a counterexample and of a log rely on the model's own steps.
	v.proof.TryCore = nil
	v.proof.Logs = nil
	s.RefuteLinearizable = nil // whatever its order, such a level is not linearizability
	// Unless the validity promises otherwise, a read may change its state, as in a model that learns.
	s.Learns = s.Learns || !level.Validity.EagerReads
	s.Machine = func(ctx context.Context, v *history.View, debug bool) spec.Machine {
		m, err := over(plain(ctx, v, debug), v)
		if err != nil {
			// spec.Guarded, in Verify, returns this as an error.
			panic(err)
		}
		return m
	}
	// Try the wrapper once, without the machine's debugging checks, so that an error shows here.
	model := plain(ctx, s.View, false)
	wrapped, err := over(model, s.View)
	v.proof.HasOwnValidity = !onlyCountsMisses(wrapped, model)
	return err
}

// onlyCountsMisses reports whether wrapped is the model under a built-in bound on missed writes, which excuses no result.
func onlyCountsMisses(wrapped, model spec.Machine) bool {
	bounded, isBounded := wrapped.(interface {
		MissBound() (spec.Machine, map[int][]order.Source)
	})
	if !isBounded {
		return false
	}
	base, _ := bounded.MissBound()
	return reflect.ValueOf(model).Comparable() && base == model
}

// ruleLackedFor says why the verifier cannot tell whether an order is legal at a level that defineLevel has prepared,
// or returns "". A cycle proves a violation all the same.
func (v *verifier) ruleLackedFor(ctx context.Context, level consistency.Level, s *spec.Subject) string {
	switch {
	case v.proof.LevelOrder != nil && level.BindsConflicts(s):
		return "level " + level.Name + " is written in Go, and orders a read by the keys that it asks for on demand"
	case level.Validity.Over != nil && spec.CapabilitiesOf(s.Machine(ctx, s.View, false)).Watcher != nil:
		return "level " + level.Name + " is written in Go, and its validity depends on which operations come earlier"
	}
	return ""
}

// isSessionGuarantee reports whether a source of a level's order is a session guarantee of a bound on staleness.
func isSessionGuarantee(s order.Source) bool {
	clock, isClock := s.Relation.(*order.Clock)
	return isClock && leveldef.Guarantees[clock.Name] != 0
}

// differences lists, as notes for the user, where the proof's definitions and rules are not those that the
// history's header claims. A valid proof may well be for a weaker claim.
func (v *verifier) differences() (list []string) {
	// Claim is the header as the file has it, without the options applied.
	h := &v.Claim
	p := v.proof
	say := func(what, header, proof string) {
		if header != "" && header != proof {
			const maxShown = 200 // an initial value may be of any length
			list = append(list, fmt.Sprintf("the history's header says %s %s, the proof is for %s",
				what, phrase.Clip(header, maxShown), phrase.Clip(proof, maxShown)))
		}
	}
	// Rewrite the name of the header's model, or of each model of a mix, so that it can be compared with the
	// proof's. The entries only carry these names.
	claim, _ := definitions.EachModel(h.Model, func(r definitions.ModelRule) (models.Entry, error) {
		e := v.options.Definitions.Model
		if i := slices.IndexFunc(e.Rules, func(own models.Rule) bool { return own.Pattern == r.Pattern }); i >= 0 {
			return models.Entry{Name: v.comparableName(r.Model, e.Rules[i].Model.Name, p.ModelTexts[r.Pattern])}, nil
		}
		return models.Entry{Name: v.comparableName(r.Model, p.Model, p.ModelText)}, nil
	})
	say("model", claim.Name, p.Model)
	say("level", v.comparableName(h.Level, p.Level, p.LevelText), p.Level)
	if p.InitialUnknown {
		say("initial", h.Initial.Text(), "unknown")
	} else if h.Initial != history.Absent {
		say("initial", h.Initial.Text(), string(p.Initial))
	}
	// Compare the rule only if the header states it.
	if h.HasTies {
		say("ties", h.Ties.String(), p.Rules.Ties)
	}
	say("nil_read", h.NilRead, cmp.Or(p.NilRead, h.NilRead))
	if h.ClockError.ByNode == nil && h.ClockError.All != p.Rules.ClockError {
		say("clock_error", time.Duration(h.ClockError.All).String(), time.Duration(p.Rules.ClockError).String())
	}
	say("sessions", h.Sessions, cmp.Or(p.Rules.Sessions, history.SessionsByProcess))
	if h.PendingExpires > 0 {
		limit := "no limit"
		if p.Rules.PendingExpires > 0 {
			limit = time.Duration(p.Rules.PendingExpires).String()
		}
		say("pending_expires", time.Duration(h.PendingExpires).String(), limit)
	}
	if len(h.Oracles) > 0 && len(p.Oracles) == 0 {
		say("oracle", strings.Join(h.Oracles, ", "), "none")
	}
	for _, o := range p.Oracles {
		statedInHeader := func(setting string) bool {
			return slices.ContainsFunc(h.Oracles, func(name string) bool { return strings.Contains(name, setting) })
		}
		isComma := func(r rune) bool { return r == ',' }
		if others := slices.DeleteFunc(strings.FieldsFunc(o.Settings, isComma), statedInHeader); len(others) > 0 {
			list = append(list, fmt.Sprintf("the proof uses oracle %s with %s", o.Name, strings.Join(others, " and ")))
		}
	}
	if scope := p.OracleScope; scope != nil && scope.WithinKeys {
		list = append(list, "the proof uses its oracle only within each key")
	}
	if scope := p.OracleScope; scope != nil && len(scope.ExceptKeys) > 0 {
		list = append(list, fmt.Sprintf("the proof does not use its oracle on %d of the keys", len(scope.ExceptKeys)))
	}
	if scope := p.OracleScope; scope != nil && len(scope.ExceptRules) > 0 {
		list = append(list, fmt.Sprintf("the proof does not use %d of its oracle's rules", len(scope.ExceptRules)))
	}
	return list
}

// comparableName rewrites claim, a name in the header, so that it equals name exactly if it means the proof's
// definition with that name and YAML text. A file matches by its text. A built-in definition never matches a text
// of the same name.
func (v *verifier) comparableName(claim, name, text string) string {
	if text != "" && claim == name {
		return "the built-in " + claim
	}
	// A header names a file in the directory of its history. The second argument is only for an error message.
	path, err := definitions.PathBeside(&v.Raw.About, "", claim)
	if err == nil && text != "" && definitions.IsFile(claim) {
		if file, err := os.ReadFile(path); err == nil && string(file) == text {
			return name
		}
	}
	return claim
}

// reanalyse verifies the proof of an analysis. There is no second
// implementation, so it repeats the analysis and says so.
func (v *verifier) reanalyse(ctx context.Context) (verify.Result, error) {
	again := pipeline.Result{Details: pipeline.Details{Ignore: v.proof.Ignore, Async: v.proof.Async}}
	if err := reconsider.ForProof(ctx, &again, v.Input, &v.options); err != nil {
		return verify.Result{}, err
	}
	want, err := Of(&again)
	if err != nil {
		return verify.Result{}, err
	}
	p := v.proof
	r := verify.Result{Answer: verify.Refused}
	// The name of the program that wrote the proof, and the text of the initial value, may differ without harm, so
	// they are left out of the comparison.
	want.Producer = p.Producer
	want.Initial = p.Initial
	want.Answers = p.Answers // the digest covers their effect
	repeated := "the analysis " + p.Model
	if again.Definitions.Level.IsEventual() {
		repeated = "the check at level " + p.Level
	}
	switch {
	// Digest is a hash of the history as it was read.
	case p.Digest != want.Digest:
		r.Reason = verify.DigestMismatch
		r.DigestDiffers = true
	// The analysis ran out of time or memory.
	case slices.ContainsFunc(again.Report.Verdict.Parts, func(p spec.Part) bool { return p.Budget != "" }):
		r.Answer = verify.NotCheckable
		r.Reason = again.Report.Verdict.Parts[0].Reason
	case p.Verdict != want.Verdict:
		r.Reason = fmt.Sprintf("the verdict of %s is %s, but the proof says %s", want.Model, want.Verdict, p.Verdict)
	case !reflect.DeepEqual(p, want):
		r.Reason = fmt.Sprintf("the proof's rules or per-key verdicts differ from those of %s", want.Model)
	case p.Verdict == spec.Unknown.String():
		r.Answer = verify.NotCheckable
		r.Reason = "the verdict is unknown"
	default:
		r.Answer = verify.Accepted
		r.Notes = []string{fmt.Sprintf("not an independent check: the digest matches, "+
			"and running %s again gave the same verdict for every key", repeated)}
		r.Analyses = algo.Map(again.Report.Subject.Analyses, func(a spec.Analysis) string { return a.Name })
		_, r.OnlyAnalyses = again.Definitions.Model.Analysis()
	}
	return r, nil
}

// bindAsChecked binds the history to the model, without the refused conditional writes if the check left those out.
// The check does so only for an explicit --fail-cas drop, but a proof also says drop where that was the default. So
// the digest decides.
func (v *verifier) bindAsChecked() (*spec.Subject, error) {
	o := &v.options
	s, err := v.Bind(o.Definitions.Model, o)
	level, levelErr := definitions.Levels.Named(v.proof.Level)
	mayHaveRefusals := slices.ContainsFunc(v.Raw.OperationNames(), history.IsConditional) // a digest takes long
	if !mayHaveRefusals || levelErr != nil || v.proof.LevelText != "" || err == nil && v.hasDigestOf(s) {
		return s, err
	}
	if notices := v.DropRefusals(level, o); len(notices) == 0 { // there was nothing to drop
		return s, err
	}
	return v.Bind(o.Definitions.Model, o)
}
