package reconsider

// This file guesses an oracle from the hints of a history. guessOracle returns the evidence as an OracleGuess, and
// oracle_choice.go uses it. Staleness is measured with hints even if the user names no oracle, so Pinyon has to guess
// what the hints mean. A wrong guess can fail a correct store, and without a guess a faulty one may pass.
//
// The names of the hints only nominate a candidate: a hint called "sequence" may be the position in a NATS stream,
// or a client's request counter. Each key of the history then tests the candidate, with reads allowed to be as
// stale as they like:
//
//   - A key that fails that test contradicts the candidate. Either the hints mean something else or the store has
//     a bug, and Pinyon cannot tell which. The hints of that key are not used.
//   - A key that passes confirms the candidate, if one of its reads carries the hints and so could have
//     contradicted it. Hints on writes alone confirm nothing.
//
// If keys fail only because the store has another design than the candidate assumes (designs.go), the candidate
// is tested and used with the settings for that design.
//
// The first candidate that some key confirms is used, on every key that does not contradict it. So a second bug on
// one key does not hide a stale read on another.

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/oracles"
)

// maxStatesForGuess limits the search with which one key tests a candidate.
const maxStatesForGuess = 10_000

// guessOracle tests the candidates on s, up to the first that is confirmed. earlier is the evidence
// from discarded operations of the same history, or nil; the result includes it.
func guessOracle(
	ctx context.Context, s *spec.Subject, o consistency.Options, earlier *hints.OracleGuess,
) *hints.OracleGuess {
	guess := &hints.OracleGuess{}
	guess.Add(earlier)
	// Read is nil if the model cannot tell reads from writes.
	if len(s.View.Hints) == 0 || s.View.Read == nil {
		return guess
	}
	if o.Timeout > 0 { // one limit for all the checks that follow
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	brief := consistency.Options{
		Timeout:   o.Timeout,
		MaxStates: maxStatesForGuess,
		MaxMemory: o.MaxMemory,
		Workers:   o.Workers,
		Mute:      true,
	}
	for _, name := range hints.PositionOracles {
		oracle, _ := oracles.Lookup(name)
		// With keys on demand, an oracle orders the whole service, which the numbers of single keys do not.
		if !hints.FitsNames(oracle, s.View.Hints) || s.OnDemand && !oracle.AllKeys {
			continue
		}
		if c := testCandidate(ctx, s, oracle, brief); c != nil {
			guess.Add(&hints.OracleGuess{Candidates: []*hints.Candidate{c}})
			guess.RanOut = cmp.Or(guess.RanOut, c.RanOut)
		}
		if used := guess.Used(); used != nil && used.Oracle == name {
			break
		}
	}
	return guess
}

// testCandidate lets each key of s test the oracle. It returns nil if the oracle can use none of
// the hints, for example because they have another type.
func testCandidate(ctx context.Context, s *spec.Subject, oracle order.Oracle, o consistency.Options) *hints.Candidate {
	rules := order.NewRules(s.View)
	if oracle.Apply(rules) != nil {
		return nil
	}
	placed := hints.Placed(s.View, oracle, rules)
	if !slices.Contains(placed, true) {
		return nil
	}
	c := hints.NewCandidate(oracle.Name)
	// Each key must be judged by its own hints, whatever the oracle makes of the others.
	o.Oracles = []order.Oracle{definitions.OracleScope{WithinKeys: true}.Limit(oracle)}
	// This level lets a read miss any number of writes.
	anyLag, _ := consistency.MaxStaleness(strconv.Itoa(math.MaxInt32))
	if s.OnDemand { // a bound in versions is refused
		anyLag, _ = consistency.LookupLevel("timeline")
	}
	test := answer{Check: decide.Check{Options: &settings.Options{Engine: o}, Subject: s}}
	test.Definitions = definitions.Set{Level: anyLag, Oracles: o.Oracles}
	err := test.RunEngine(ctx)
	if err == nil {
		test, err = otherDesign().try(ctx, test.withDesigns(ctx))
	}
	if err != nil {
		return nil
	}
	hinted := test.Report.Verdict
	noteLimit(c, hinted)
	c.Settings = test.MeasuringOracles[0].Settings
	c.Breaches = slices.DeleteFunc(hinted.Warnings(), func(w spec.Remark) bool { return !remark.OtherDesign.Is(w) })
	withHintedRead := hints.KeysWithHintedRead(s.View, oracle, placed)
	failed := map[string]*spec.Part{}
	for key, part := range partsByKey(s.View, hinted) {
		switch {
		case part.Kind == spec.Violation:
			failed[key] = part
		case part.Kind == spec.Unknown:
			c.Untested[key] = true
			c.Undecided = true
		case withHintedRead[key]:
			c.Confirming[key] = true
		}
	}
	test.classifyFailedKeys(ctx, c, failed)
	if oracle.AllKeys {
		c.TestAcrossKeys(s.View)
	}
	c.CompareWithCounter(s.View, s.View.Hints[oracle.Hints[0]])
	return c
}

// classifyFailedKeys sorts the keys that failed with the oracle into those that contradict it, and those that fail
// without it too and so say nothing about it. a is the check that failed.
func (a answer) classifyFailedKeys(ctx context.Context, c *hints.Candidate, failed map[string]*spec.Part) {
	if len(failed) == 0 {
		return
	}
	var withoutOracle map[string]*spec.Part
	if plain, err := a.checkAgain(ctx, change{oracles: noOracles, effort: allowance.Whole}); err == nil {
		withoutOracle = partsByKey(a.Subject.View, plain.Report.Verdict)
		noteLimit(c, plain.Report.Verdict)
	}
	check := anomaly.Case{Subject: a.Subject, Level: a.Definitions.Level, Oracles: a.MeasuringOracles}
	for _, key := range algo.SortedKeys(failed) {
		if part := withoutOracle[key]; part != nil && part.Kind == spec.Violation {
			c.Untested[key] = true
			continue
		}
		c.Contradicting[key] = true
		if c.Objection == "" {
			c.Objection = blamedPlace(check.Explain(ctx, failed[key]))
		}
	}
}

// noteLimit records in c if time or memory has cut short the test that gave the verdict v.
func noteLimit(c *hints.Candidate, v *spec.Verdict) {
	if dependsOnMachine(v) {
		c.RanOut = LimitThatRanOut(v)
	}
}

// partsByKey returns, for each key, the part of the verdict that decides it.
func partsByKey(v *history.View, verdict *spec.Verdict) map[string]*spec.Part {
	parts := map[string]*spec.Part{}
	if !verdict.Split {
		for _, key := range v.KeyName {
			parts[key] = &verdict.Parts[0]
		}
		return parts
	}
	for i := range verdict.Parts {
		parts[verdict.Parts[i].Key] = &verdict.Parts[i]
	}
	return parts
}

// blamedPlace names the place, such as "line 7", of the operation that an explanation blames.
func blamedPlace(a *anomaly.Anomaly) string {
	at := slices.IndexFunc(a.Ops, func(op anomaly.Op) bool { return op.Culprit })
	if at < 0 {
		return "the history"
	}
	return anomaly.Places(a.Ops)[at]
}
