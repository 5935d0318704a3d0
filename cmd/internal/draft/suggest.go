package draft

// This file directs the guessing of an oracle. It reads the history, checks it with each candidate in order of
// strength, and keeps the first that both passes and is supported by evidence.

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/oracles"
)

// minEvidence is how many observations must support each thing that a suggestion states. Ten coin tosses all
// come out right once in a thousand times.
const minEvidence = 10

// Suggestion is a guessed oracle, or the reason why there is none.
type Suggestion struct {
	YAML string // the oracle file, with comments; "" if there is none

	// Kind is Consistent if there is an oracle. Otherwise it is Violation if the history fails even without hints,
	// Unknown if the time ran out, and Vacuous if no oracle is supported by the history.
	Kind    spec.Kind
	Why     string   // why there is no oracle
	Notices []string // remarks from reading the history
}

// Suggest guesses an oracle from the history at path, which must come from a store that behaved correctly.
//
//  1. It lists the orders that the hints allow, and drops those that reverse a pair which the level orders.
//  2. It checks the history with each remaining order, starting with the one that orders the most pairs.
//  3. It keeps the first order that passes, provided that this was not luck (see beatsChance).
//  4. It adds the entries unique and reads_from, if the hints support them and the history still passes.
//
// Every check uses the very YAML that would be printed. o.Budget limits the time of all these checks together.
func Suggest(ctx context.Context, path string, o pinyon.Options) (Suggestion, error) {
	// A first check reads the history and finds its model and level. Without hints that check may be hard, so it is
	// cut short: an unknown verdict does no harm.
	o.Oracles = []string{"none"} // not even those that the history's header names
	o.MaxStates = spareStates
	o.Allow = remark.AllWarnings() // only a violation matters
	// With --max-staleness, a bound on how old a read's value may be, the user wants to find reads that are too
	// stale. The right hint is the very one that exposes them, so the bound must not rule it out. The level
	// timeline allows any staleness.
	bounded := o.MaxStaleness != ""
	if bounded {
		if _, err := consistency.MaxStaleness(phrase.JoinNonEmpty("+", o.MaxStaleness, o.Level)); err != nil {
			bounded = false // keep the invalid bound, so that the check below reports it
		} else {
			o.MaxStaleness = ""
			o.Level = "timeline"
		}
	}
	r, err := pinyon.CheckFile(ctx, path, o)
	if err != nil {
		return Suggestion{}, err
	}
	notices := r.Report.Notices().Texts()
	level := r.Report.CheckedLevel
	if bounded {
		notices = append(notices,
			"the draft does not contain your bound; "+
				"to check it, run pinyon check with both --max-staleness and --oracle")
	}
	if level.Name == "" { // an analysis is a model that tests a history directly, without a level or an order
		return Suggestion{
			Kind:    spec.Vacuous,
			Why:     "the model is an analysis, which takes no oracle; choose another with --model",
			Notices: notices,
		}, nil
	}
	if r.Report.Verdict.Kind == spec.Violation { // r.Kind would also count a crash in a run
		why := "the history violates " + level.Name +
			" even without hints; use a history from a correct run, or pass a level that it satisfies with --level"
		return Suggestion{Kind: spec.Violation, Why: why, Notices: notices}, nil
	}
	// Raw is the history as it was read, before the model decoded it.
	parentHint := nestedHints(r.Report.Raw)
	if len(parentHint) > 0 {
		// Make each member of an object a hint of its own. The check that follows serves only to decode the
		// history again with those hints, so it may explore a single state.
		history.AdoptHints(r.Report.Raw, algo.SortedKeys(parentHint))
		r, err = pinyon.CheckRaw(ctx, r.Report.Raw, pinyon.Options{Definitions: r.Definitions, MaxStates: 1, Allow: o.Allow})
		if err != nil {
			return Suggestion{}, err
		}
	}
	if o.Budget >= 0 { // a negative budget means no limit, and 0 the default
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, cmp.Or(o.Budget, consistency.DefaultTimeout))
		defer cancel()
	}
	found, err := newSuggester(r.Report.Subject, level, parentHint).suggest(ctx)
	found.Notices = notices
	return found, err
}

// spareStates is how many states the search of one check may explore, beyond ten for each operation. An oracle
// that leaves more to search is too weak to suggest.
const spareStates = 200_000

// suggester holds the state of guessing an oracle for one history.
type suggester struct {
	subject    *spec.Subject // the decoded history together with its model, ready to be checked
	view       *history.View // the subject's operations
	level      consistency.Level
	hints      []*hint           // the hints that could order operations
	parentHint map[string]string // for a hint that is a member of an object, the name of the object's hint

	levelPairs    []pair           // a sample of the pairs that the level orders, a before b
	sameKeyPairs  *concurrentPairs // the concurrent pairs on the same key
	allPairs      *concurrentPairs // the concurrent pairs on any keys
	crossKeyPairs []pair           // the pairs in allPairs that are on different keys

	err error // the first error of loading or checking a candidate; it ends the guessing
}

// newSuggester surveys the hints of a history, and samples its pairs of operations.
func newSuggester(subject *spec.Subject, level consistency.Level, parentHint map[string]string) *suggester {
	// The bool of findConcurrentPairs says whether pairs on different keys count.
	v := subject.View
	s := &suggester{
		subject:      subject,
		view:         v,
		level:        level,
		parentHint:   parentHint,
		sameKeyPairs: findConcurrentPairs(v, false, maxPairs),
		allPairs:     findConcurrentPairs(v, true, maxPairs),
	}
	s.hints = s.findHints()
	s.crossKeyPairs = algo.Filter(s.allPairs.pairs, func(p pair) bool { return v.Key[p.a] != v.Key[p.b] })
	// Not every level is defined by an order. Without one, no pair can refute a candidate, and only checks can.
	rules := order.NewRules(v)
	if level.Order != nil && level.Order(v, rules) == nil {
		s.levelPairs = nearbyOrderedPairs(v, rules.Hard, s.isRead)
	}
	return s
}

// isRead reports whether op cannot change the state. The View marks completed reads in Read, and pending ones
// in Idle. If the model cannot tell, every operation counts as a write.
func (s *suggester) isRead(op int32) bool {
	return s.view.Read != nil && (s.view.Read[op] || s.view.Idle != nil && s.view.Idle[op])
}

// suggest carries out the steps that Suggest lists.
func (s *suggester) suggest(ctx context.Context) (Suggestion, error) {
	c, why := s.strongestCandidate(ctx)
	// A hint that counts the writes should be unique. Only a model that tells reads from writes can say so.
	if c.isCounter && s.view.Read != nil {
		withUnique := c
		withUnique.unique = true
		if s.hardOrderIfPasses(ctx, &withUnique) != nil {
			c = withUnique
		}
	}
	if c.read != nil && c.ties == oracles.WriteBeforeRead && c.hardRules() == nil {
		withExactReads := c
		withExactReads.exactReads = true
		if s.hardOrderIfPasses(ctx, &withExactReads) != nil {
			c = withExactReads
		}
	}
	for _, match := range s.readsFromHints(c.sortKey) {
		withReadsFrom := c
		withReadsFrom.readsFrom = &match
		hard := s.hardOrderIfPasses(ctx, &withReadsFrom)
		// If no order was found, reads_from is the whole oracle, and must order enough pairs by itself.
		if hard != nil && (c.write != nil || s.sameKeyPairs.countOrdered(hard) >= minEvidence) {
			c = withReadsFrom
			break
		}
	}
	switch {
	case s.err != nil:
		return Suggestion{}, s.err
	case ctx.Err() != nil:
		return Suggestion{
			Kind: spec.Unknown,
			Why:  "the search was interrupted or ran out of time; raise --budget, or use a shorter history",
		}, nil
	case c.write == nil && c.readsFrom == nil:
		return Suggestion{Kind: spec.Vacuous, Why: why}, nil
	}
	return Suggestion{Kind: spec.Consistent, YAML: s.commentedYAML(&c) + s.remarkOnTies(ctx, c)}, nil
}

// remarkOnTies returns a comment for a candidate that lacks the entry ties, although some read has the same hints as a
// write, and the history would pass if the write came first. Otherwise it returns "". That happens if there are few
// such reads. The entry matters all the same: without it, a read may miss the very write that its hint names.
func (s *suggester) remarkOnTies(ctx context.Context, c candidate) string {
	if c.read == nil || c.ties != oracles.Concurrent || c.hardRules() != nil {
		return ""
	}
	_, hard := s.compile(&c)
	if len(hard) == 0 || !s.someReadTies(s.clocks(&c, hard)[0]) {
		return ""
	}
	c.ties = oracles.WriteBeforeRead
	if s.hardOrderIfPasses(ctx, &c) == nil {
		return ""
	}
	return "# This history has too little evidence for the next line. Uncomment it if a read has always seen\n" +
		"# the write with the same number. Without that line, Pinyon can miss bugs.\n" +
		"# ties: write_before_read\n"
}

// someReadTies reports whether the clock gives some read the same place as a write of its key.
func (s *suggester) someReadTies(clock *order.Clock) bool {
	for _, ops := range s.view.Keys() {
		written := map[int64]bool{}
		for _, op := range ops {
			if !s.isRead(op) && clock.In[op] != order.InNever {
				written[clock.In[op]] = true
			}
		}
		if slices.ContainsFunc(ops, func(op int32) bool { return s.isRead(op) && written[clock.In[op]] }) {
			return true
		}
	}
	return false
}

// strongestCandidate returns the strongest candidate with which the history passes, and which passes the test
// against chance. If there is none, it returns a candidate without hints, and why says the reason.
func (s *suggester) strongestCandidate(ctx context.Context) (_ candidate, why string) {
	mayBeChance := map[*sortKey]bool{} // the keys that failed the test against chance; their other variants would too
	for _, c := range s.candidates(ctx) {
		if mayBeChance[c.sortKey] {
			continue
		}
		hard := s.hardOrderIfPasses(ctx, &c)
		if hard == nil {
			continue
		}
		if s.beatsChance(ctx, s.clocks(&c, hard)) {
			return c, ""
		}
		mayBeChance[c.sortKey] = true
		if why == "" && !c.mostWritesTie { // a hint as coarse as a leader's term is not worth a longer recording
			why = "the history obeys " + c.orderText() +
				", but that may be chance, because too few results depend on the order of concurrent operations. " +
				"Record a longer history, in which more operations overlap on the same key"
		}
	}
	names := phrase.Each(s.hints, func(h *hint) string { return yamlName(h.Name) })
	switch {
	case names == nil:
		why = "few or no operations have a hint that is a number, a position, or an array or object of integers; " +
			"see pinyon help formats"
	case why == "":
		why = "no useful order was found in the hints (" + strings.Join(names, ", ") + ") at level " +
			s.level.Name
	}
	return candidate{sortKey: &sortKey{}}, why
}

// clocks returns the order of a candidate as clocks whose intersection it is. hard is the candidate's hard
// order, which is a single clock unless the candidate is a vector clock.
func (s *suggester) clocks(c *candidate, hard []order.Source) []*order.Clock {
	if c.isVectorClock() {
		return s.vectorClocks(c.write[0], c.ties)
	}
	return []*order.Clock{hard[0].Relation.(*order.Clock)}
}

// hardOrderIfPasses checks the history with the candidate as its oracle. It returns the candidate's hard order
// if the history is consistent and all of the oracle was applied, and otherwise nil.
func (s *suggester) hardOrderIfPasses(ctx context.Context, c *candidate) []order.Source {
	o, hard := s.compile(c)
	if hard == nil || s.check(ctx, o) != spec.Consistent {
		return nil
	}
	return hard
}

// compile loads the candidate's YAML, and returns the oracle with the hard order that it gives to the history.
// An error goes to s.err.
func (s *suggester) compile(c *candidate) (order.Oracle, []order.Source) {
	rules := order.NewRules(s.view)
	o, err := oracles.Load("the suggestion", []byte(c.yaml()))
	if err == nil {
		err = o.Apply(rules)
	}
	s.err = cmp.Or(s.err, err)
	return o, rules.Hard
}

// check checks the history with the oracle o, and returns the verdict. After an error, which goes to s.err, or
// an interrupt, the verdict is Unknown. It is Vacuous if "pinyon check" would refuse the pass for a warning about o.
func (s *suggester) check(ctx context.Context, o order.Oracle) spec.Kind {
	if s.err != nil || ctx.Err() != nil {
		return spec.Unknown
	}
	v, err := consistency.CheckSubject(ctx, s.subject, s.level, consistency.Options{
		Oracles:   []order.Oracle{o},
		MaxStates: spareStates + 10*int64(s.view.N),
		Timeout:   -1,   // none: ctx has the deadline
		FailFast:  true, // stop at the first key with a violation
		Mute:      true, // do not explain it
	})
	if err != nil {
		s.err = err
		return spec.Unknown
	}
	aboutOracle := v.Remarks.Without(func(r spec.Remark) bool { return r.Oracle == "" })
	if v.Kind == spec.Consistent && remark.PolicyOf(nil, nil).Ask(aboutOracle) != nil {
		return spec.Vacuous
	}
	return v.Kind
}
