package follow

// This file lets a stream use an oracle that nobody named. Under --max-staleness, such a history is checked with
// an oracle that is guessed from the names of its hints (hints.OracleGuess). Each oracle that fits the names is
// a candidate. A key confirms a candidate if a read of that key agrees with the hints. A key contradicts the
// candidate if it fails with it even when reads may be as stale as they like; the hints of that key are then not
// used. The guess is doubtful if, for example, several keys contradict it. A guessed oracle has nothing to do with a
// guessed cut.
//
// The guess depends on the whole history: the first read that confirms it may come after hours of writes, and the
// last line may contradict it. So a stream never settles on a guess. It hands the evidence of earlier windows to
// each check, and it keeps these rules:
//
//   - A key is cut only if it passes with the oracle that fits the hints, even one that no read has confirmed yet.
//     Its discarded operations then pass whether or not the oracle is used in the end.
//   - A violation that needs the guess stays provisional until the input ends, because a later contradiction would
//     take the oracle off that key. The key keeps its lines meanwhile.
//   - A very stale read seems to contradict the oracle if the write that it saw was discarded. So on a key that
//     was cut, a contradiction counts only if no discarded write could explain it. Until one does, the key is
//     "disputed" and keeps its lines; at the end it is unknown.
//
// stream.checkAndPrune calls takeEvidence after each check, and judgeGuess at its end. stream.prune calls
// checkForCut and noteCut. The parameter final always says that no more lines will come.
//
// A hints.Candidate has the name of its Oracle, and the sets of keys that are Contradicting or Untested. Limited
// returns the oracle without the hints of those keys. WithinKeys also limits it to operations of the same key, and
// Doubt says why the guess is doubtful, or is "".

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline"
	"pinyon/internal/pipeline/hints"
)

// Reasons for the user: why a violation is provisional, and why a key is undecided.
const (
	guessMayBeRefuted = "it rests on an inferred oracle, which later hints may refute " +
		"(name the oracle with --oracle to stop here)"
	hintsOutOfReach = "its hints point to writes that were discarded, so it is not known whether they show " +
		"a stale read or refute the inferred oracle; decide with --oracle NAME or --oracle none"
)

// guessState is what a stream knows of the oracles that fit its hints.
type guessState struct {
	// evidence is that of all windows so far, without the contradictions that are still disputed.
	evidence *hints.OracleGuess
	// unsureKeys are the keys that were given up because they may contradict a candidate.
	unsureKeys map[string]bool
	// hintsInCuts has the names of the hints in the windows that were cut, by the name of the oracle that was in
	// force ("" for none).
	hintsInCuts map[string]map[string]bool
}

func newGuessState() guessState {
	return guessState{
		evidence:    &hints.OracleGuess{},
		unsureKeys:  map[string]bool{},
		hintsInCuts: map[string]map[string]bool{},
	}
}

// isGuessing reports whether the check c had to guess the oracle of its verdict.
func (s *stream) isGuessing(c *windowCheck) bool { return c.Guess != nil && s.level.Bound != nil }

// candidateNamed returns the evidence about an oracle, which is empty if there is none.
func candidateNamed(g *hints.OracleGuess, oracle string) *hints.Candidate {
	for _, candidate := range g.Candidates {
		if candidate.Oracle == oracle {
			return candidate
		}
	}
	return &hints.Candidate{Oracle: oracle}
}

// favorite returns the candidate that is used, or else the one that would be if a read confirmed it.
// It is nil if no oracle fits the hints.
func favorite(g *hints.OracleGuess) *hints.Candidate {
	if used := g.Used(); used != nil || len(g.Candidates) == 0 {
		return used
	}
	return g.Candidates[0]
}

// withOracles makes a check use the given oracles, or none, instead of a guess.
func withOracles(oracles ...order.Oracle) func(*pipeline.Options) {
	return func(o *pipeline.Options) {
		o.Definitions.Oracles = append([]order.Oracle{}, oracles...) // not nil, which would ask for a guess
	}
}

// checkForCut returns the check by which the keys of c may be cut. That is c, unless c has left out an oracle only
// because no read has confirmed it so far. Then the window is checked again, with that oracle.
func (s *stream) checkForCut(ctx context.Context, c *windowCheck) *windowCheck {
	if !s.isGuessing(c) || !s.isLong || s.whyKeepAll != "" {
		return c
	}
	if len(c.Definitions.Oracles) > 0 || len(c.plainSubject.View.Hints) == 0 {
		return c
	}
	candidate := favorite(c.Guess)
	// Keys that fail with an oracle that no read ever confirms must not fill the memory. If one does
	// confirm it after all, whyGuessChanged notices the cuts that were made without it.
	if candidate == nil || s.outOfMemory() {
		return c
	}
	hinted := &windowCheck{
		ops:          c.ops,
		recordedEnds: c.recordedEnds,
		unknownStart: c.unknownStart,
		adjust:       withOracles(candidate.Limited()), // limited to the keys that do not contradict it
	}
	s.runCheck(ctx, c.window, hinted, true /* quiet */)
	if hinted.Report.Err != nil {
		return c
	}
	return hinted
}

// noteCut records that some keys were cut after the check c: which oracle was in force, and which hints it had
// seen.
func (s *stream) noteCut(c *windowCheck, keys map[*keyState]cutState) {
	if s.windowOptions.Definitions.Oracles != nil || s.level.Bound == nil {
		return
	}
	oracle := ""
	if len(c.Definitions.Oracles) > 0 {
		oracle = c.Definitions.Oracles[0].Name
		for k := range keys {
			k.cutWithGuessedOracle = true
		}
	}
	if s.guess.hintsInCuts[oracle] == nil {
		s.guess.hintsInCuts[oracle] = map[string]bool{}
	}
	for name := range c.plainSubject.View.Hints {
		s.guess.hintsInCuts[oracle][name] = true
	}
}

// whyGuessChanged says why the oracle that c has guessed cannot be used, or returns "". The oracle must have
// seen all the discarded operations that carry its hints.
func (s *stream) whyGuessChanged(c *windowCheck) string {
	if !s.isGuessing(c) || c.Guess.Used() == nil {
		return ""
	}
	oracle := c.Guess.Used().Limited()
	for other, hints := range s.guess.hintsInCuts {
		if other != oracle.Name && slices.ContainsFunc(oracle.Hints, func(name string) bool { return hints[name] }) {
			return fmt.Sprintf("the latest hints call for oracle %s, but earlier operations were checked without it "+
				"and discarded (try --oracle %[1]s)", oracle.Name)
		}
	}
	return ""
}

// takeEvidence adds what c has shown about the candidates to the stream's evidence. A key that passed only because
// it newly contradicts a candidate, so that its hints were not used, becomes a dispute. The other keys that passed
// are returned as undisputed.
func (s *stream) takeEvidence(c *windowCheck, passedKeys []passedKey) (undisputed []passedKey, disputes []problem) {
	if !s.isGuessing(c) {
		return passedKeys, nil
	}
	passed := algo.SetOf(passedKeys, func(p passedKey) string { return p.name })
	evidence := &hints.OracleGuess{}
	evidence.Add(c.Guess) // a copy
	disputed := map[*keyState]bool{}
	for _, candidate := range evidence.Candidates {
		earlier := candidateNamed(s.guess.evidence, candidate.Oracle)
		// An untested key is one that fails without the oracle too, or is undecided. That is recorded for good
		// only if the key passed. Otherwise it may just lack a write that is withheld, or that is yet to be read.
		maps.DeleteFunc(candidate.Untested, func(name string, _ bool) bool {
			return !earlier.Untested[name] && !passed[name]
		})
		for _, name := range algo.SortedKeys(candidate.Contradicting) {
			if earlier.Contradicting[name] {
				continue
			}
			// A new contradiction counts only once judgeGuess has confirmed it.
			delete(candidate.Contradicting, name)
			if k := s.keys[name]; passed[name] {
				disputed[k] = true
				part := &spec.Part{Kind: spec.Unknown, Key: name, Reason: hintsOutOfReach}
				dispute := problem{windowCheck: c, part: part, keys: []*keyState{k}, disputedOracle: candidate.Oracle}
				disputes = append(disputes, dispute)
			}
		}
		// The Objection names the place of the first contradiction, and none has been confirmed.
		if len(earlier.Contradicting) == 0 {
			candidate.Objection = ""
		}
	}
	s.guess.evidence = evidence
	for _, p := range passedKeys {
		if !disputed[p.keyState] {
			// No dispute is open, and all operations that are certainly complete by now agree with the oracle.
			p.disputedAt = longAgo
			p.agreedUntil = s.settledBefore()
			undisputed = append(undisputed, p)
		}
	}
	return undisputed, disputes
}

// judgeGuess finds out what the guess has to do with each problem, whose keys have no withheld or recently
// discarded lines left to bring back. It returns the problems without the disputes that turn out to be true
// contradictions.
func (s *stream) judgeGuess(ctx context.Context, problems []problem, final bool) (left []problem) {
	for _, p := range problems {
		switch {
		case !s.isGuessing(p.windowCheck):
		case p.disputedOracle != "" && s.contradicts(ctx, p, final):
			s.noteContradiction(p)
			continue
		case p.part.Kind == spec.Violation:
			p.needsGuess = s.needsGuess(ctx, p, final)
		}
		left = append(left, p)
	}
	if final || s.outOfMemory() {
		s.doubtGuess(left)
	}
	return left
}

// noteContradiction takes the disputed oracle off the key of p, for good.
func (s *stream) noteContradiction(p problem) {
	s.guess.evidence.Add(&hints.OracleGuess{Candidates: []*hints.Candidate{{
		Oracle:        p.disputedOracle,
		Contradicting: map[string]bool{p.keys[0].name: true},
		Objection:     candidateNamed(p.Guess, p.disputedOracle).Objection,
	}}})
}

// contradicts reports whether the disputed key of p contradicts the oracle, whatever was discarded. The key must
// fail with the oracle and any lag, from an unknown state, even if all that may have seen a discarded write is
// pending.
func (s *stream) contradicts(ctx context.Context, p problem, final bool) bool {
	k := p.keys[0]
	if k.disputedAt == longAgo {
		k.disputedAt = s.present()
	}
	// The line of a write that would explain the hints may still come, if it is written only when the write ends.
	if !final && s.awaitsOneLineOps(k.disputedAt) {
		return false
	}
	if !k.isCut() {
		return true
	}
	// Prepare a check of this key alone. adjust changes the options of that check.
	c := s.newCheckOfKeys(p.keys, true /* lenient */, final)
	if c == nil {
		return false
	}
	oracle := (&hints.Candidate{Oracle: p.disputedOracle, WithinKeys: true}).Limited()
	c.adjust = func(o *pipeline.Options) {
		withOracles(oracle)(o)
		limitSearch(o, len(c.ops))
		o.Level = ""
		o.Definitions.Level = consistency.Level{}
		// A read may miss any number of writes, as when package pipeline tests a candidate.
		o.MaxStaleness = strconv.Itoa(math.MaxInt32)
	}
	// This first check also gives makePendingForAnyLag the View and the oracle that it needs.
	s.runCheck(ctx, c.window, c, true /* quiet */)
	if c.Kind != spec.Violation {
		return false
	}
	s.makePendingForAnyLag(ctx, c, k)
	s.runCheck(ctx, c.window, c, true /* quiet */)
	return c.Kind == spec.Violation
}

// makePendingForAnyLag makes those operations of k pending that may have seen a discarded one, if reads
// may be as stale as they like. What is left passes from an unknown state if the whole key passes.
func (s *stream) makePendingForAnyLag(ctx context.Context, c *windowCheck, k *keyState) {
	v := c.plainSubject.View
	cutAt := k.lastCutReturn
	if k.restart != nil {
		cutAt = max(cutAt, k.restart.skipUntil)
	}
	afterCut := func(x int32) bool { return c.window.call(c.windowOp(x)) > cutAt+s.skew }
	ops := c.opsOf(k)
	// Blind writes need no earlier state, so they can stay unless another update depends on them. Package discard
	// can tell which writes are blind, unless newCutter returns nil.
	registers := s.newCutter(ctx, c)
	allBlind := registers != nil && !slices.ContainsFunc(ops, func(x int32) bool {
		return !v.Read[x] && !v.Idle[x] && !registers.IsBlindWrite(x)
	})
	hints := newHintOrder(c, ops, afterCut)
	// A read stays only if its hints put it after a write that was certainly called after the cut.
	for _, x := range ops {
		if v.Read[x] && !hints.followsWrite(x) || !v.Read[x] && !allBlind && !afterCut(x) {
			for _, i := range c.window.attemptsOf(c.windowOp(x)) {
				s.makePending(c.window, i)
			}
		}
	}
}

// needsGuess reports whether the violation of p might be none without the guessed oracle.
func (s *stream) needsGuess(ctx context.Context, p problem, final bool) bool {
	k := p.keys[0]
	used := p.Guess.Used()
	if len(p.Definitions.Oracles) == 0 || used.Contradicting[k.name] || used.Untested[k.name] {
		// Without the oracle, an operation may have seen a write that only the oracle had ruled out. So a cut that
		// was made with it counts as guessed.
		k.guessed = k.guessed || k.cutWithGuessedOracle && k.isCut()
		return false
	}
	if !s.failsWithoutHints(ctx, p.keys, false /* lenient */, final) {
		return true
	}
	// The key also fails without hints. But if its start rests on a guess, it must fail from any start.
	unsureStart := slices.ContainsFunc(p.keys, func(k *keyState) bool {
		return k.guessed || k.cutWithGuessedOracle && k.isCut()
	})
	return unsureStart && !s.failsWithoutHints(ctx, p.keys, true /* lenient */, final)
}

// failsWithoutHints reports whether a brief check of some keys, without any oracle, is a violation. A lenient
// check allows for anything that discarded operations can have done; see confirm.go.
func (s *stream) failsWithoutHints(ctx context.Context, keys []*keyState, lenient, final bool) bool {
	c := s.newCheckOfKeys(keys, lenient, final)
	if c == nil {
		return false
	}
	if lenient {
		s.makeDependentsPending(c.window, keys)
	}
	c.adjust = func(o *pipeline.Options) {
		withOracles()(o)
		limitSearch(o, len(c.ops))
	}
	s.runCheck(ctx, c.window, c, true /* quiet */)
	return c.Kind == spec.Violation
}

// limitSearch limits the states that the search may visit, for the checks that are repeated in every round while a
// key waits. If such a check is left undecided, the key just waits longer.
func limitSearch(o *pipeline.Options, ops int) {
	const statesPerOp = 20
	limit := int64(statesPerOp * (ops + 1))
	o.Engine.MaxStates = min(cmp.Or(o.Engine.MaxStates, limit), limit)
}

// doubtGuess is called when the problems can wait no longer, because the input has ended or memory is full. It
// makes each dispute unknown, and each violation that the check of the whole history might not report.
func (s *stream) doubtGuess(problems []problem) {
	giveUp := func(p *problem, why string) {
		p.part = &spec.Part{Kind: spec.Unknown, Key: p.part.Key, Reason: why}
		p.needsGuess = false
		p.disputedOracle = ""
	}
	for i := range problems {
		if p := &problems[i]; p.disputedOracle != "" || p.needsGuess && s.readsOutOfReach(*p) {
			s.guess.unsureKeys[p.keys[0].name] = true
			giveUp(p, hintsOutOfReach)
		}
	}
	for i := range problems {
		p := &problems[i]
		if !p.needsGuess {
			continue
		}
		// The keys that may contradict the oracle count against it too.
		worst := *candidateNamed(s.guess.evidence, p.Guess.Used().Oracle)
		worst.Contradicting = maps.Clone(worst.Contradicting)
		maps.Copy(worst.Contradicting, s.guess.unsureKeys)
		worst.Objection = cmp.Or(worst.Objection, p.Guess.Used().Objection, "the undecided keys")
		if doubt := worst.Doubt(); doubt != "" {
			giveUp(p, fmt.Sprintf("oracle %s fits the hint names and shows a stale read, but %s; "+
				"decide with --oracle %[1]s or --oracle none", worst.Oracle, doubt))
		}
	}
}

// readsOutOfReach reports whether the key of p has a new read whose hints point to before all the writes in the
// window. Such a read agrees with the oracle only by the luck of returning the state that the key starts in. A
// read is new if it had not returned by k.agreedUntil, up to which the key has passed without a dispute.
func (s *stream) readsOutOfReach(p problem) bool {
	k := p.keys[0]
	if !k.isCut() {
		return false
	}
	v := p.plainSubject.View
	ops := p.opsOf(k)
	hints := newHintOrder(p.windowCheck, ops, func(int32) bool { return true })
	return slices.ContainsFunc(ops, func(x int32) bool {
		isNew := p.window.end(p.windowOp(x)) >= k.agreedUntil
		return v.Read[x] && isNew && hints.isHinted(x) && !hints.followsWrite(x)
	})
}

// firstWrites is how many writes of a key a hintOrder looks at. The very first is not enough, because the hints of
// writes that overlap can be in any order.
const firstWrites = 16

// hintOrder tells which reads of one key an oracle puts after the first writes in a window.
type hintOrder struct {
	view   *history.View
	oracle order.Oracle
	rules  *order.Rules
	writes []int32
}

// newHintOrder finds the first completed writes with hints among those of ops that are eligible. c must have been
// checked with exactly one oracle.
func newHintOrder(c *windowCheck, ops []int32, eligible func(int32) bool) *hintOrder {
	v := c.plainSubject.View
	h := &hintOrder{view: v, oracle: c.Definitions.Oracles[0], rules: c.hintRules()}
	h.writes = algo.Filter(ops, func(x int32) bool { return !v.Read[x] && !v.Info[x] && h.isHinted(x) && eligible(x) })
	order.SortBy(h.writes, v.Invoke)
	h.writes = h.writes[:min(len(h.writes), firstWrites)]
	return h
}

// isHinted reports whether x has any of the hints that the oracle reads.
func (h *hintOrder) isHinted(x int32) bool {
	return slices.ContainsFunc(h.oracle.Hints, func(name string) bool { return h.view.Hints[name].Has(x) })
}

// followsWrite reports whether the hints put the read x after one of the writes.
func (h *hintOrder) followsWrite(x int32) bool {
	for _, source := range h.rules.Hard { // each is one relation "a must precede b"
		if source.Name == h.oracle.Name+": "+order.RealTimeName { // some oracles repeat real time
			continue
		}
		if slices.ContainsFunc(h.writes, func(write int32) bool { return source.Precedes(write, x) }) {
			return true
		}
	}
	return false
}
