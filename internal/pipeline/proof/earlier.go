package proof

// This file verifies the proofs of sets and leases that an earlier release wrote. It took a word such as "yes", in answer
// to an add, a remove or a release, for a mere acknowledgement. Today such a word may say that the set changed, or that
// the lease was still held. The answer is part of the digest, so these proofs fit the history only as it was read then.
// Likewise, that release left a refused write unordered if it had only the hints of a write, and did not apply
// --numeric equal to hints.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/reconsider"
	"pinyon/internal/remark"
	"pinyon/internal/traits"
	"pinyon/models"
)

// checkAsReadEarlier is for a proof that was refused. It checks the proof against the history as the earlier release
// read it, and returns the refusal unless that succeeds.
func (v *verifier) checkAsReadEarlier(ctx context.Context, path string, refusal verify.Result) (verify.Result, error) {
	if r, isAccepted := v.checkWithExactTimes(ctx, path); isAccepted {
		return v.repeatCheck(ctx, r, "that resolution")
	}
	today := v.Raw
	if separate := v.WithSeparateTimeouts(); separate != nil {
		v.Raw = separate
		r, err := v.check(ctx, path)
		v.Raw = today
		if err == nil && r.Answer == verify.Accepted {
			r.Notes = append(r.Notes, "the proof is from a release that ignored the request ids of some timeouts")
			return v.repeatCheck(ctx, r, "those ids")
		}
	}
	earlier := withoutWordsOfChange(today, v.options.Definitions.Model)
	if earlier == nil {
		return v.checkWithEarlierHints(ctx, path, refusal)
	}
	v.Raw = earlier
	r, err := v.check(ctx, path)
	v.Raw = today
	if err != nil || r.Answer != verify.Accepted {
		return v.checkWithEarlierHints(ctx, path, refusal)
	}
	r.Notes = append(r.Notes, "the proof is from a release that ignored words such as yes in some answers")
	if v.proof.Verdict == spec.Violation.String() {
		return r, nil // further answers cannot undo a violation
	}
	return v.repeatCheck(ctx, r, "those answers")
}

// checkWithExactTimes checks the proof against a table whose coarse times are taken as they are.
func (v *verifier) checkWithExactTimes(ctx context.Context, path string) (r verify.Result, isAccepted bool) {
	if v.Imported.Resolution == 0 {
		return r, false
	}
	earlier := *v
	earlier.options.Parse.ExactTimes = true
	var err error
	if earlier.Input, err = interpret.Load(ctx, path, &earlier.options); err != nil {
		return r, false
	}
	r, err = earlier.check(ctx, path)
	r.Notes = append(r.Notes, "the proof is from a release that ignored the resolution of the times")
	return r, err == nil && r.Answer == verify.Accepted
}

// withHintsAsChecked returns s, and adapts the oracles, so that the hints mean what they meant to the check that wrote
// the proof. Before FollowsReadHints, a write that kept the value was a read even if the store numbered it, and an
// oracle for one key compared all transactions.
func (v *verifier) withHintsAsChecked(s *spec.Subject) *spec.Subject {
	oracles := v.options.Definitions.Oracles
	checked := *s
	if v.proof.FollowsReadHints {
		checked.View = order.WithNumberedRewrites(s.View, oracles)
		// The digest says which operations are reads, and a proof may have that of the model's own answer.
		if checked.View != s.View && v.proof.Digest == verify.Digest(s) {
			v.proof.Digest = verify.Digest(&checked)
		}
		return &checked
	}
	for i := range oracles {
		oracles[i].Rewrites = nil
		oracles[i].AllKeys = oracles[i].AllKeys || v.usesEarlierHints && s.Transactional && len(s.View.KeyName) == 1
	}
	return s
}

// withRewritesAsChecked returns s with the reads that the check had. An earlier release took a rewrite for a write only
// if it had the hint by which an oracle numbers the writes. The digest shows whether that was so, and which hint it was.
func (v *verifier) withRewritesAsChecked(s *spec.Subject) *spec.Subject {
	v.hasEarlierRewrites = false
	if s.View.Rewrite == nil || v.proof.Digest == verify.Digest(s) {
		return s
	}
	numberings := []*history.Column{nil}
	for _, oracle := range v.options.Definitions.Oracles {
		for _, name := range oracle.Hints {
			numberings = append(numberings, s.View.Hints[name])
		}
	}
	for _, numbering := range numberings {
		numbered := order.Oracle{Rewrites: func(view *history.View) []int32 {
			return algo.Filter(view.Positions(), func(op int32) bool { return s.View.Rewrite[op] && numbering.Has(op) })
		}}
		earlier := *s
		earlier.View = order.WithNumberedRewrites(s.View.WithRewritesAsReads(), []order.Oracle{numbered})
		if v.proof.Digest == verify.Digest(&earlier) {
			v.hasEarlierRewrites = true
			return &earlier
		}
	}
	return s
}

// hasDigestOf reports whether the proof was made for s, whether or not the check counted its rewrites as writes.
func (v *verifier) hasDigestOf(s *spec.Subject) bool {
	s = v.withRewritesAsChecked(s)
	if v.proof.Digest == verify.Digest(s) {
		return true
	}
	checked := *s
	checked.View = order.WithNumberedRewrites(s.View, v.options.Definitions.Oracles)
	return checked.View != s.View && v.proof.Digest == verify.Digest(&checked)
}

// checkWithEarlierHints is for a proof that was refused. Earlier releases ordered other operations by their hints, so
// their evidence may have those elsewhere. They did not read a hint such as 1.0, and those whose proofs lack ExactHints
// did not order a refused write by the hints of a write. See also withHintsAsChecked.
func (v *verifier) checkWithEarlierHints(
	ctx context.Context, path string, refusal verify.Result,
) (verify.Result, error) {
	var ignored []string
	if v.proof.Verdict == spec.Consistent.String() && !v.proof.ExactHints {
		ignored = append(ignored, "the hints of refused writes")
	}
	if v.proof.Verdict == spec.Consistent.String() && v.WithDecimalHints != nil {
		ignored = append(ignored, "hints such as 1.0")
	}
	today := v.Raw
	if ignored != nil {
		v.Raw = cmp.Or(v.WithDecimalHints, today)
		v.ignoresHintsOfRefusals = !v.proof.ExactHints
	} else if v.proof.Verdict == spec.Violation.String() && !v.proof.FollowsReadHints {
		ignored = append(ignored, "the keys of transactions")
		v.usesEarlierHints = true
	}
	defer func() {
		v.Raw = today
		v.ignoresHintsOfRefusals = false
		v.usesEarlierHints = false
	}()
	if ignored == nil || len(v.proof.Oracles) == 0 {
		return refusal, nil
	}
	r, err := v.check(ctx, path)
	if err != nil || r.Answer != verify.Accepted {
		return refusal, nil
	}
	r.Notes = append(r.Notes, "the proof is from a release that ignored "+strings.Join(ignored, " and "))
	v.Raw = today
	if v.usesEarlierHints {
		return v.repeatCheck(ctx, r, "those keys")
	}
	return v.repeatCheck(ctx, r, "those hints")
}

// repeatCheck completes r, which accepts a proof. That proof says nothing about what it ignored, so the history is
// checked again with it.
func (v *verifier) repeatCheck(ctx context.Context, r verify.Result, ignored string) (_ verify.Result, err error) {
	level := &v.options.Definitions.Level
	if v.proof.LevelText != "" {
		*level, err = definitions.Levels.Stored(v.proofPath, v.proof.Level, v.proof.LevelText)
	} else {
		*level, err = definitions.Levels.Named(v.proof.Level)
	}
	if err != nil {
		return r, err
	}
	v.hasCheckedAgain = true
	v.options.SearchAsRequired()
	again, err := v.checkWithOracles(ctx)
	if err != nil {
		return r, err
	}
	claimsViolation := v.proof.Verdict == spec.Violation.String()
	// The proof names the design of the store, so a pass under another one does not confirm it. But an inferred oracle
	// names none, and stored proofs may have left out a rule in place of naming one.
	isDesignOpen := again.Guess != nil || v.proof.OracleScope != nil && v.proof.OracleScope.ExceptRules != nil
	conditions := []spec.ClauseKind{spec.ClausePositions, spec.ClauseGaps, spec.ClauseNumbering, spec.ClauseRules}
	leavesOpen := func(w spec.Remark) bool {
		if remark.OtherDesign.Is(w) {
			return !isDesignOpen
		}
		return slices.Contains(conditions, w.Clause) || remark.RowCountsContradict.Is(w) || remark.InferredOracleContradicted.Is(w)
	}
	remarks := again.Report.Verdict.Remarks
	if again.Guess != nil {
		remarks = slices.Concat(remarks, again.Guess.Warnings())
	}
	open := slices.IndexFunc(remarks, leavesOpen)
	switch kind := again.Report.Verdict.Kind; {
	case kind == spec.Unknown:
		r.Answer = verify.NotCheckable
		r.Reason = "with " + ignored + " the verdict is unknown"
	case kind == spec.Violation && !claimsViolation:
		r.Answer = verify.Refused
		r.Reason = fmt.Sprintf("with %s the history is a violation, but the proof says %s", ignored, v.proof.Verdict)
	case kind != spec.Violation && claimsViolation:
		r.Answer = verify.Refused
		r.Reason = fmt.Sprintf("with %s the history is no violation", ignored)
	case !claimsViolation && open >= 0:
		r.Answer = verify.NotCheckable
		r.Reason = "checking the history again with " + ignored + " leaves a doubt: " + remarks[open].Brief
	case claimsViolation:
		r.Notes = append(r.Notes, "checking the history again with "+ignored+" found a violation too")
	default:
		r.Notes = append(r.Notes, "checking the history again with "+ignored+" found no violation")
	}
	return r, nil
}

// checkWithOracles checks the history with the proof's oracles. A pass does not get to choose their scope: they apply
// in full, unless a check infers the same oracle, and with it a scope.
func (v *verifier) checkWithOracles(ctx context.Context) (again pipeline.Result, err error) {
	p := v.proof
	checkWith := func(oracles []order.Oracle) error {
		again = pipeline.Result{Details: pipeline.Details{Ignore: p.Ignore, Async: p.Async}}
		v.options.Definitions.Oracles = oracles
		return reconsider.ForProof(ctx, &again, v.Input, &v.options)
	}
	scope := p.OracleScope
	if scope != nil && p.Verdict != spec.Violation.String() {
		scope = nil
		isNamed := func(o order.Oracle, t verify.OracleText) bool { return o.Name == t.Name && t.Text == "" }
		if definitions.BoundsStaleness(v.options.Definitions.Level) && checkWith(nil) == nil &&
			slices.EqualFunc(again.Definitions.Oracles, p.Oracles, isNamed) {
			return again, nil
		}
	}
	oracles, err := v.oracles(scope) // the verification may have adapted those of the options to the proof
	if err == nil {
		err = checkWith(oracles)
	}
	return again, err
}

// changingOps returns all names of the operations of the model e whose answers were read differently.
func changingOps(e models.Entry) (names []string) {
	for _, rule := range e.Rules {
		names = append(names, changingOps(rule.Model)...)
	}
	for _, op := range e.Ops {
		if op.F == "release" || e.Traits.Family == traits.Set && (op.F == "add" || op.F == "remove") {
			names = slices.Concat(names, []string{op.F}, op.Aliases)
		}
	}
	return names
}

// withoutWordsOfChange returns a copy of h in which none of the changingOps of the model e answers a word for success.
// It returns nil if none did.
func withoutWordsOfChange(h *history.Raw, e models.Entry) *history.Raw {
	changes := changingOps(e)
	// The value of a Jepsen completion is an element, and no such word.
	if changes == nil || h.Header.Completions != "" {
		return nil
	}
	earlier := history.NewRaw(h.Len())
	earlier.About = h.About
	differs := false
	for i := range h.Len() {
		op := h.Op(i)
		isWord := op.Out != history.True && op.Out != history.Int(1) && op.Out != history.String("1")
		if isWord && history.ResultOf(op.Out) == history.ResultSucceeded &&
			slices.Contains(changes, strings.ToLower(op.F)) {
			op.Out = history.Absent
			differs = true
		}
		earlier.Add(&op)
	}
	if !differs {
		return nil
	}
	return earlier
}
