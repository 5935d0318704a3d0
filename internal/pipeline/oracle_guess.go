package pipeline

// This file guesses an oracle from the hints of a history. guessOracle returns the evidence as an OracleGuess, and
// staleness.go uses it. Staleness is measured with hints even if the user names no oracle, so Pinyon has to guess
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
// If keys fail only because the store has another design than the candidate assumes (oracle_designs.go), the candidate
// is tested and used with the settings for that design.
//
// The first candidate that some key confirms is used, on every key that does not contradict it. So a second bug on
// one key does not hide a stale read on another.

import (
	"cmp"
	"context"
	"fmt"
	"maps"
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
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/remark"
	"pinyon/oracles"
)

// positionOracles are the candidates, in order of preference: the built-in oracles whose hints are positions in a
// store's log. The first is Pinyon's own convention, in which a write has the hint index, and a read the hint
// applied.
var positionOracles = []string{
	"applied-index", "etcd", "zookeeper", "raft", "postgres", "redis", "mongodb", "nats", "key-version",
}

const (
	// maxStatesForGuess limits the search with which one key tests a candidate.
	maxStatesForGuess = 10_000
	// minReadsOfCounter is how many reads must raise a hint before it looks like a request counter.
	minReadsOfCounter = 5
)

// OracleGuess is what a history says for and against each oracle that fits the names of its hints.
type OracleGuess struct {
	Candidates []*Candidate // in order of preference
	// ranOut is the limit on time or memory that cut the test of a candidate short, or "". Add does not copy it.
	ranOut string
}

// Candidate is an oracle that nobody named, but that fits the names of the hints, with the evidence about it.
// No key is in more than one of its sets.
type Candidate struct {
	Oracle string

	Confirming    map[string]bool // keys with a read that carries the hints and agrees with them
	Contradicting map[string]bool // keys that pass without the oracle, but not with it
	// Untested has the keys that fail without the oracle too, or that a brief check left undecided.
	Untested map[string]bool

	// Settings describe the store's design, if the history breaks assumptions of the oracle. Breaches are the warnings
	// that say so.
	Settings []string
	Breaches []spec.Warning

	// Objection names the first operation that contradicts the oracle, such as "line 7".
	Objection string
	// Undecided is set if the brief check ran out of states or time on some key.
	Undecided bool
	// WithinKeys is set if the oracle orders all keys, but the hints fit only within each key, as
	// with one log for each shard.
	WithinKeys bool
	// KeysClash is set if the oracle finds a contradiction between the hints of different keys.
	KeysClash bool

	// RisingReads counts the reads whose hint is greater than that of their client's previous
	// operation. Stalls is set if some operation's hint is not. A position in a log stalls whenever
	// nobody writes in between, while a client's request counter never does.
	RisingReads int
	Stalls      bool

	ranOut string // see OracleGuess
}

// Used returns the candidate whose hints are used, or nil if no key confirms any. g may be nil.
func (g *OracleGuess) Used() *Candidate {
	if g == nil {
		return nil
	}
	for _, c := range g.Candidates {
		if len(c.Confirming) > 0 {
			return c
		}
	}
	return nil
}

// Oracles returns the oracle of the candidate that is used, limited to its scope, or nil.
func (g *OracleGuess) Oracles() []order.Oracle {
	c := g.Used()
	if c == nil {
		return nil
	}
	return []order.Oracle{c.Limited()}
}

// Limited returns the candidate's oracle, limited to its scope.
func (c *Candidate) Limited() order.Oracle {
	oracle, _ := oracles.Lookup(c.Oracle) // candidates are built in
	if c.Settings != nil {
		oracle, _ = oracle.WithSettings(c.Settings) // they came from this oracle
	}
	return c.Scope().Limit(oracle)
}

// Scope returns the part of the history on which the candidate's hints may be used.
func (c *Candidate) Scope() definitions.OracleScope {
	except := slices.Concat(algo.SortedKeys(c.Contradicting), algo.SortedKeys(c.Untested))
	return definitions.OracleScope{WithinKeys: c.WithinKeys, ExceptKeys: except}
}

// Doubt says why the keys that confirm the candidate may do so only by chance, or is "". A violation
// that needs a doubtful guess is not believed.
func (c *Candidate) Doubt() string {
	switch {
	case len(c.Contradicting) > 1: // one contradiction may be a bug in the store, but several suggest a wrong guess
		return fmt.Sprintf("the history contradicts it on %d keys (see %s)", len(c.Contradicting), c.Objection)
	case c.RisingReads >= minReadsOfCounter && !c.Stalls:
		return "the hint grows with every request of each client, as a request counter would"
	}
	return ""
}

// Add adds the evidence from another part of the same history to g. A key that has contradicted a
// candidate, in either part, never confirms it again. other may be nil, and is not changed.
func (g *OracleGuess) Add(other *OracleGuess) {
	if other == nil {
		return
	}
	for _, theirs := range other.Candidates {
		at := slices.IndexFunc(g.Candidates, func(c *Candidate) bool { return c.Oracle == theirs.Oracle })
		if at < 0 {
			at = len(g.Candidates)
			g.Candidates = append(g.Candidates, newCandidate(theirs.Oracle))
		}
		g.Candidates[at].add(theirs)
	}
	algo.SortFunc(g.Candidates, func(a, b *Candidate) int {
		return slices.Index(positionOracles, a.Oracle) - slices.Index(positionOracles, b.Oracle)
	})
}

func newCandidate(oracle string) *Candidate {
	return &Candidate{
		Oracle:        oracle,
		Confirming:    map[string]bool{},
		Contradicting: map[string]bool{},
		Untested:      map[string]bool{},
	}
}

// add merges other's evidence into c. Of a key's results, a contradiction wins, and then "untested".
func (c *Candidate) add(other *Candidate) {
	maps.Copy(c.Contradicting, other.Contradicting)
	maps.Copy(c.Untested, other.Untested)
	maps.Copy(c.Confirming, other.Confirming)
	for _, keys := range []map[string]bool{other.Contradicting, other.Untested, other.Confirming} {
		for key := range keys {
			if c.Contradicting[key] {
				delete(c.Untested, key)
			}
			if c.Contradicting[key] || c.Untested[key] {
				delete(c.Confirming, key)
			}
		}
	}
	if c.Objection == "" {
		c.Objection = other.Objection
	}
	for _, setting := range other.Settings {
		if !slices.Contains(c.Settings, setting) {
			c.Settings = append(slices.Clip(c.Settings), setting)
			c.Breaches = other.Breaches
		}
	}
	c.Undecided = c.Undecided || other.Undecided
	c.WithinKeys = c.WithinKeys || other.WithinKeys
	c.KeysClash = c.KeysClash || other.KeysClash
	c.RisingReads += other.RisingReads
	c.Stalls = c.Stalls || other.Stalls
}

// guessOracle tests the candidates on s, up to the first that is confirmed. earlier is the evidence
// from discarded operations of the same history, or nil; the result includes it.
func guessOracle(ctx context.Context, s *spec.Subject, o consistency.Options, earlier *OracleGuess) *OracleGuess {
	guess := &OracleGuess{}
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
	for _, name := range positionOracles {
		oracle, _ := oracles.Lookup(name)
		if !fitsHintNames(oracle, s.View.Hints) {
			continue
		}
		if c := testCandidate(ctx, s, oracle, brief); c != nil {
			guess.Add(&OracleGuess{Candidates: []*Candidate{c}})
			guess.ranOut = cmp.Or(guess.ranOut, c.ranOut)
		}
		if used := guess.Used(); used != nil && used.Oracle == name {
			break
		}
	}
	return guess
}

// fitsHintNames reports whether the history has the oracle's main hint, the first that it lists. The oracle raft
// reads a hint named index too. So applied-index is no candidate if the history also has a term, and no read
// reports what it had applied.
func fitsHintNames(oracle order.Oracle, hints history.Columns) bool {
	if oracle.Name == "applied-index" && hints["applied"] == nil && hints["term"] != nil {
		return false
	}
	return hints[oracle.Hints[0]] != nil || oracle.Name == "applied-index" && hints["applied"] != nil
}

// testCandidate lets each key of s test the oracle. It returns nil if the oracle can use none of
// the hints, for example because they have another type.
func testCandidate(ctx context.Context, s *spec.Subject, oracle order.Oracle, o consistency.Options) *Candidate {
	rules := order.NewRules(s.View)
	if oracle.Apply(rules) != nil {
		return nil
	}
	placed := placedByHints(s.View, oracle, rules)
	if !slices.Contains(placed, true) {
		return nil
	}
	c := newCandidate(oracle.Name)
	// Each key must be judged by its own hints, whatever the oracle makes of the others.
	o.Oracles = []order.Oracle{definitions.OracleScope{WithinKeys: true}.Limit(oracle)}
	// This level lets a read miss any number of writes.
	anyLag, _ := consistency.MaxStaleness(strconv.Itoa(math.MaxInt32))
	test := answer{Check: Check{options: &Options{Engine: o}, subject: s}}
	test.Definitions = definitions.Set{Level: anyLag, Oracles: o.Oracles}
	test, err := test.firstCheck(ctx)
	if err == nil {
		test, err = otherDesign().try(ctx, test)
	}
	if err != nil {
		return nil
	}
	hinted := test.Report.Verdict
	c.noteLimit(hinted)
	c.Settings = test.measuringOracles[0].Settings
	c.Breaches = slices.DeleteFunc(hinted.Warnings, func(w spec.Warning) bool { return !remark.OtherDesign.Is(w) })
	withHintedRead := keysWithHintedRead(s.View, oracle, placed)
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
		c.testAcrossKeys(s.View)
	}
	c.compareWithCounter(s.View, s.View.Hints[oracle.Hints[0]])
	return c
}

// compareWithCounter sets RisingReads and Stalls, which tell whether the hint looks like a client's request
// counter.
func (c *Candidate) compareWithCounter(v *history.View, hint *history.Column) {
	byCall := algo.Identity(v.N)
	// Sort the operations by the time of their call.
	order.SortBy(byCall, v.Call)
	previous := map[int32]int64{} // by process
	for _, op := range byCall {
		value, hinted := hint.Int(op)
		if !hinted {
			continue
		}
		before, known := previous[v.Process[op]]
		if known && value <= before {
			c.Stalls = true
			return
		}
		if known && v.Read[op] {
			c.RisingReads++
		}
		previous[v.Process[op]] = value
	}
}

// classifyFailedKeys sorts the keys that failed with the oracle into those that contradict it, and those that fail
// without it too and so say nothing about it. a is the check that failed.
func (a answer) classifyFailedKeys(ctx context.Context, c *Candidate, failed map[string]*spec.Part) {
	if len(failed) == 0 {
		return
	}
	var withoutOracle map[string]*spec.Part
	if plain, err := a.checkAgain(ctx, change{oracles: noOracles, effort: allowance.Whole}); err == nil {
		withoutOracle = partsByKey(a.subject.View, plain.Report.Verdict)
		c.noteLimit(plain.Report.Verdict)
	}
	check := anomaly.Case{Subject: a.subject, Level: a.Definitions.Level, Oracles: a.measuringOracles}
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
func (c *Candidate) noteLimit(v *spec.Verdict) {
	if dependsOnMachine(v) {
		c.ranOut = limitThatRanOut(v)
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

// testAcrossKeys finds out whether the hints also order operations of different keys, as the
// oracle claims. Keys whose hints are not used take no part.
func (c *Candidate) testAcrossKeys(v *history.View) {
	if len(v.KeyName) < 2 {
		return
	}
	rules := order.NewRules(v)
	limited := c.Limited()
	if limited.Apply(rules) != nil {
		c.WithinKeys = true
		return
	}
	// Findings are contradictions that the oracle itself has noticed, such as two writes with one index.
	c.KeysClash = len(rules.Findings) > 0
	c.WithinKeys = c.KeysClash || !agreesWithRealTime(v, rules)
}

// agreesWithRealTime reports whether the clocks among the rules put no write before an operation,
// of any key, that returned before the write was called.
func agreesWithRealTime(v *history.View, rules *order.Rules) bool {
	// Real time as a clock: In is the call of an operation, and Out its return. The empty Span means all
	// operations, unshifted. The first relation is the one that holds for all pairs; a second would be for pairs
	// on one node.
	realTime := order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
	byCall := algo.Identity(v.N)
	byReturn := algo.Identity(v.N)
	order.SortBy(byCall, realTime.In)
	order.SortBy(byReturn, realTime.Out)
	for _, source := range rules.Hard {
		clock, ok := source.Relation.(*order.Clock)
		if !ok || clock.Within != nil {
			continue
		}
		// Go through the calls in time order. running has the operations that have not returned before the current
		// call.
		running := byReturn
		latest := int64(order.InNever) // the greatest position of an operation that has returned
		for _, op := range byCall {
			for len(running) > 0 && realTime.Out[running[0]] < realTime.In[op] {
				latest = max(latest, clock.In[running[0]])
				running = running[1:]
			}
			if !v.Read[op] && clock.Out[op] < latest {
				return false
			}
		}
	}
	return true
}

// placedByHints says for each operation of v whether the oracle, which has been applied to rules,
// found a hint on it that it can use. A clock shows that exactly. For an oracle with any other kind
// of relation, it is enough that the operation has one of the oracle's hints.
func placedByHints(v *history.View, oracle order.Oracle, rules *order.Rules) []bool {
	placed := make([]bool, v.N)
	hasHint := func(op int32) bool {
		return len(oracle.Hints) == 0 ||
			slices.ContainsFunc(oracle.Hints, func(name string) bool { return v.Hints[name].Has(op) })
	}
	for _, source := range rules.Hard {
		clock, isClock := source.Relation.(*order.Clock)
		if isClock && source.Name == oracle.Name+": "+order.RealTimeName { // some oracles repeat real time
			continue
		}
		for op := range int32(v.N) {
			switch {
			case placed[op]:
			case isClock:
				// A negative group also means that the clock does not order the operation.
				placed[op] = clock.Out[op] != order.OutNever && (clock.Within == nil || clock.Within[op] >= 0)
			default:
				placed[op] = hasHint(op)
			}
		}
	}
	return placed
}

// keysWithHintedRead returns the keys on which the hints tie a completed read to a write.
//
// Under an oracle for all keys, a read reports how far its replica had come, so any hinted write of
// its key will do. Under the others, a read reports the version that it saw, so a write of its key
// must have the very same hints.
func keysWithHintedRead(v *history.View, oracle order.Oracle, placed []bool) map[string]bool {
	version := func(op int32) (text string) {
		if oracle.AllKeys {
			return ""
		}
		for _, name := range oracle.Hints {
			value, _ := v.Hints[name].Text(op)
			text += fmt.Sprintf("%q", value)
		}
		return text
	}
	keys := map[string]bool{}
	for key, ops := range v.Keys() {
		written := map[string]bool{}
		read := map[string]bool{}
		for _, op := range ops {
			if !placed[op] || v.Info[op] {
				continue
			}
			id := version(op)
			if v.Read[op] {
				read[id] = true
			} else {
				written[id] = true
			}
			if read[id] && written[id] {
				keys[v.KeyName[key]] = true
				break
			}
		}
	}
	return keys
}
