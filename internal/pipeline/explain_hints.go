package pipeline

// This file tells the user what became of their hints: which oracle Pinyon guessed (oracle_guess.go), which hints
// nothing checked, and why a pass may have missed a bug. answer.measure calls addWarnings once there is a verdict.
// Each warning has a Brief, for the verdict line, and a full Text.

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/oracles"
)

// Notice says which oracle was guessed, or why none was, for a history with these hints.
// It is "" if there are no hints, or if Warnings says it all.
func (g *OracleGuess) Notice(hints history.Columns) string {
	const override = "override with --oracle NAME or --oracle none"
	if c := g.Used(); c != nil && c.WithinKeys {
		return fmt.Sprintf("using oracle %s, inferred from the hint names, but only within each key, "+
			"since the hints do not order different keys; %s", c.Oracle, override)
	} else if c != nil {
		return fmt.Sprintf("using oracle %s, inferred from the hint names; %s", c.Oracle, override)
	}
	names := hintNames(hints)
	switch {
	case len(g.Warnings()) > 0:
		return ""
	case len(g.Candidates) > 0 && len(g.Candidates[0].Untested) > 0:
		return fmt.Sprintf("oracle %s fits the hint names, but was not used: "+
			"it cannot be confirmed on a history that fails even without hints",
			g.Candidates[0].Oracle)
	case len(g.Candidates) > 0:
		return g.Candidates[0].unconfirmedNotice(hints)
	case names != "":
		return fmt.Sprintf("the hints (%s) were not used, because no oracle says what they mean; "+
			"name one with --oracle (pinyon oracles --suggest FILE can propose one), "+
			"or call your hints index (on writes) and applied (on reads)", names)
	}
	return ""
}

// measuringNotice says that the candidate is used to measure staleness, but not for the verdict.
func (c *Candidate) measuringNotice() string {
	scope := ""
	if c.WithinKeys {
		scope = ", and only within each key"
	}
	return fmt.Sprintf("using oracle %s (inferred from the hint names) only to measure staleness%s; "+
		"to use it for the verdict too, name it with --oracle", c.Oracle, scope)
}

// unconfirmedNotice says which hints a history lacks in which no key confirms or contradicts the candidate. It puts
// the condition of keysWithHintedRead into words.
func (c *Candidate) unconfirmedNotice(hints history.Columns) string {
	oracle, _ := oracles.Lookup(c.Oracle) // candidates are built in
	var lack string
	switch {
	case oracle.Name == "applied-index":
		lack = "no key has both a completed write with an integer index and a completed read with an integer applied"
	case oracle.AllKeys:
		lack = "no key has both a completed write and a completed read with usable hints (it reads " +
			strings.Join(oracle.Hints, ", ") + ")"
	default:
		lack = "no read has the same " + phrase.And(oracle.Hints) + " as a write of its key"
	}
	notice := fmt.Sprintf("oracle %s fits the hint names, but was not used, because %s", c.Oracle, lack)
	unknown := slices.DeleteFunc(orderingHints(hints), func(name string) bool {
		return slices.Contains(oracle.Hints, name)
	})
	if len(unknown) > 0 {
		return notice + ". That oracle does not know " + anomaly.Clip(quotedHints(unknown), 80) +
			"; to write your own, see pinyon help oracles"
	}
	return notice + "; to use it anyway, pass --oracle " + c.Oracle
}

// quotedHints returns 'the hint "a"' or 'the hints "a" and "b"'.
func quotedHints(names []string) string {
	list := phrase.And(phrase.Each(names, strconv.Quote))
	if len(names) == 1 {
		return "the hint " + list
	}
	return "the hints " + list
}

// Warnings has a warning for each candidate that was dropped, on some keys or on all. A candidate's Objection is
// the place of the first operation that contradicts it, such as "line 7". Contradicting and Untested are sets of
// keys, and Undecided says that the check of the candidate ran out of states or time on some key.
func (g *OracleGuess) Warnings() (warnings []spec.Warning) {
	for _, c := range g.Candidates {
		warnings = append(warnings, c.Breaches...)
		var why, where string
		switch {
		case len(c.Contradicting) > 0:
			why = c.Objection + " contradicts it"
			where = onKeys(c.Contradicting)
		case c.KeysClash:
			why = "the hints of different keys contradict it"
			where = " across keys"
		case c.Undecided:
			why = "a brief check could not confirm that the history agrees with it"
			where = onKeys(c.Untested)
		default:
			continue
		}
		if c != g.Used() {
			where = ""
		}
		advice := "If that oracle is right for your store, this is a bug, and --oracle " + c.Oracle + " reports it"
		if len(c.Contradicting) == 0 && !c.KeysClash {
			advice = "If that oracle is right for your store, pass --oracle " + c.Oracle
		}
		warnings = append(warnings, remark.InferredOracleDropped.OfOracle(c.Oracle).Warning(
			fmt.Sprintf("the inferred oracle %s was not used%s", c.Oracle, where),
			fmt.Sprintf("oracle %s fits the hint names, but %s, so it was not used%s. "+
				"Pinyon may therefore miss stale reads. %s. If not, pass --oracle none",
				c.Oracle, why, where, advice)))
	}
	return warnings
}

// onKeys is " on key a", or " on 3 keys". It is "" for the one object of a history without keys.
func onKeys(keys map[string]bool) string {
	if len(keys) != 1 {
		return " on " + phrase.Count(len(keys), "key")
	}
	if key := algo.SortedKeys(keys)[0]; key != "" {
		return " on key " + anomaly.Clip(key, 40)
	}
	return ""
}

// hintNames lists the hints that may say something about order, or is "" if there are none.
func hintNames(hints history.Columns) string {
	return anomaly.Clip(strings.Join(orderingHints(hints), ", "), 80)
}

// orderingHints returns the names of the hints that may say something about order.
func orderingHints(hints history.Columns) []string {
	// Pinyon's clients for stores record the node that served a request as the hint "server", and "final" marks the
	// last reads of a test.
	return slices.DeleteFunc(hints.Names(), func(name string) bool { return name == "server" || name == "final" })
}

// addWarnings adds what the verdict of the engine assumes about the model and the hints. guess computes the evidence
// about guessed oracles when it is first called, so it is available even if the check has left r.Guess nil.
func (r *Result) addWarnings(ctx context.Context, o *Options, guess func() *OracleGuess) {
	r.warn(r.OracleScope.Warnings...)
	if r.Guess != nil {
		r.warn(r.Guess.Warnings()...)
		if r.Report.Verdict.Kind == spec.Consistent {
			r.dropNoticeOfNoHints()
		}
	}
	if r.Report.Verdict.Kind == spec.Consistent {
		r.warn(r.Report.Subject.Warnings...)
		r.warnOfMissingHints()
	}
	if !o.Engine.Mute { // a muted check is only asked for its verdict
		warned := len(r.Report.Verdict.Warnings)
		r.warnOfUnusedHints(ctx, guess)
		if len(r.Report.Verdict.Warnings) == warned { // such a warning says more than the notice
			r.noteHintsWithoutOracle()
		}
	}
}

// warnOfUnusedHints warns if a bound on staleness holds only as far as values and times can tell,
// although the history has hints that might show a stale read. If it has none, that is only a notice.
func (r *Result) warnOfUnusedHints(ctx context.Context, guess func() *OracleGuess) {
	rep := &r.Report
	names := hintNames(rep.Subject.View.Hints)
	declined := r.Definitions.Oracles != nil && len(r.Definitions.Oracles) == 0 // by --oracle none
	if rep.Verdict.Kind != spec.Consistent || declined || !boundsStaleness(rep.Level) {
		return
	}
	if names == "" {
		if r.HasAmbiguousReads(ctx) {
			rep.Verdict.DropNotices(remark.NoHintsUsed.IsNotice)
			NoteRepeatedValues(rep)
		}
		return
	}
	// exact is false for a level that bounds staleness, but is not --max-staleness itself, and so guesses no
	// oracle.
	if bound, exact := rep.CheckedLevel.StalenessBound(); !exact && len(rep.CheckedOracles) == 0 {
		if c := guess().Used(); c != nil {
			r.warn(ignoredHintsWarning(rep.Level, bound, c.Oracle))
			return
		}
	}
	// A warning about a dropped guess or a misspelled hint has said why hints were not used, and what to do.
	if r.Guess != nil && len(r.Guess.Warnings()) > 0 || len(r.missingHints()) > 0 {
		return
	}
	n := countAmbiguousReads(ctx, rep.Subject, rep.CheckedOracles)
	if n == 0 {
		return
	}
	reads := fmt.Sprintf("%d reads match several writes and have no usable hint", n)
	if n == 1 {
		reads = "1 read matches several writes and has no usable hint"
	}
	advice := fmt.Sprintf("To use the hints (%s), name an oracle for them with --oracle; see pinyon help oracles", names)
	if len(r.Definitions.Oracles) > 0 {
		advice = fmt.Sprintf("Check that every read has the hints that the oracle needs (the history has %s), "+
			"and that they tell the writes of a key apart, also after a delete", names)
	}
	r.warn(remark.AmbiguousReads.Warning(
		reads,
		fmt.Sprintf("%s. Pinyon assumed the newest write, so it may have missed stale reads. %s",
			reads, advice)))
}

// NoteRepeatedValues says why a history without hints may hide a stale read, and what to record.
func NoteRepeatedValues(rep *report.Input) {
	remark.RepeatedValues.Note(rep, "some reads match several writes, and no hints say which one they saw. "+
		"Pinyon assumed the newest write, so it may have missed stale reads. Write unique values, or record "+
		"positions in the store's log as the hints index (on writes) and applied (on reads)")
}

// dropNoticeOfNoHints removes the check's own notice that it used no hints, if the notice or a warning about the
// guess already says why. Otherwise the user would read the same news twice.
func (r *Result) dropNoticeOfNoHints() {
	rep := &r.Report
	if len(r.Guess.Warnings()) > 0 || slices.ContainsFunc(rep.NoticeCodes.Label(rep.Notices), remark.InferredOracle.IsNotice) {
		rep.Verdict.DropNotices(remark.NoHintsUsed.IsNotice)
	}
}

// boundsStaleness reports whether a level is one of those that limit how stale a read may be.
func boundsStaleness(level string) bool {
	family, _, _ := strings.Cut(level, ":")
	return strings.HasSuffix(family, "-staleness")
}

// ignoredHintsWarning is for a level that was checked without the hints that the oracle can read.
// bound is the nearest bound of --max-staleness, or nil.
func ignoredHintsWarning(level string, bound *history.Lag, oracle string) spec.Warning {
	flag := "--max-staleness"
	if bound != nil && bound.Time >= 0 {
		flag += " " + strings.Replace(bound.Time.String(), "µ", "u", 1)
	} else if bound != nil {
		flag += fmt.Sprintf(" %d", bound.Versions)
	}
	return remark.HintsIgnored.Warning(
		"the hints were not used",
		fmt.Sprintf("level %s was checked without the hints, so it may have missed stale reads. "+
			"%s would use them (oracle %s); to check without hints, pass --oracle none", level, flag, oracle))
}

// HasAmbiguousReads reports whether several writes may have left the value of some completed read. It ignores hints.
func (r *Result) HasAmbiguousReads(ctx context.Context) bool {
	return repeatsValues(r.Report.Subject.View) && countAmbiguousReads(ctx, r.Report.Subject, nil) > 0
}

// repeatsValues reports whether two updates of one key have the same input, or one has none. It is a
// quick test that spares histories of unique values the search for ambiguous reads.
func repeatsValues(v *history.View) bool {
	type update struct {
		key int32
		in  history.Value
	}
	seen := map[update]bool{}
	// v.In has the inputs as they were recorded.
	for x := 0; v.Read != nil && v.In != nil && x < v.N; x++ {
		if v.Read[x] || v.Idle != nil && v.Idle[x] {
			continue
		}
		u := update{v.Key[x], v.In.At(x)}
		if seen[u] || u.in == history.Absent {
			return true
		}
		seen[u] = true
	}
	return false
}

// countAmbiguousReads counts the completed reads whose value several writes may have left, and on
// which none of the oracles finds a hint.
func countAmbiguousReads(ctx context.Context, s *spec.Subject, oracles []order.Oracle) (count int) {
	v := s.View
	unhinted := slices.Clone(v.Read)
	for _, oracle := range oracles {
		rules := order.NewRules(v)
		if oracle.Apply(rules) != nil { // the check has applied it without error
			continue
		}
		// placed says that the oracle found a hint on the operation that it can use.
		for op, placed := range placedByHints(v, oracle, rules) {
			if placed && unhinted != nil {
				unhinted[op] = false
			}
		}
	}
	if !slices.Contains(unhinted, true) {
		return 0
	}
	for _, ops := range v.Keys() {
		if !slices.ContainsFunc(ops, func(op int32) bool { return unhinted[op] }) {
			continue
		}
		key := v.Slice(ops)
		// Package lag finds the writes that each read of one key may have seen. Its last argument says that the
		// initial value is known, which it is not if the model Learns it from reads.
		for i, read := range lag.New(key, s.Machine(ctx, key, false), !s.Learns).Reads {
			if read.Ambiguous && unhinted[ops[i]] {
				count++
			}
		}
	}
	return count
}

// warnOfMissingHints adds the warnings of missingHints to a pass. A hint that an oracle needs but no operation has is
// usually a misspelling, and the oracle then leaves some operations unordered.
func (r *Result) warnOfMissingHints() {
	warnings := r.missingHints()
	if len(warnings) == 0 {
		return
	}
	// The check may have left a notice about similar names, and a warning that the oracle orders no read or no write.
	// They would now say the same again, without naming the hint that was meant.
	v := r.Report.Verdict
	v.Warnings = slices.DeleteFunc(v.Warnings, func(w spec.Warning) bool {
		isOfSameOracle := func(missing spec.Warning) bool { return missing.Oracle == w.Oracle }
		return remark.OperationsUnordered.Is(w) && slices.ContainsFunc(warnings, isOfSameOracle)
	})
	r.warn(warnings...)
	v.DropNotices(remark.HintMisspelled.IsNotice)
}

// missingHints returns a warning for each hint of an oracle that no operation has, provided that the history has some
// unused hint that may have been meant.
func (r *Result) missingHints() (warnings []spec.Warning) {
	if len(r.Report.CheckedOracles) == 0 || r.Guess != nil { // an inferred oracle was chosen by the names of its hints
		return nil
	}
	recorded := r.Report.Subject.View.Hints
	unused := orderingHints(recorded)
	for _, oracle := range r.Report.CheckedOracles {
		unused = slices.DeleteFunc(unused, func(name string) bool { return slices.Contains(oracle.Hints, name) })
	}
	for _, oracle := range r.Report.CheckedOracles {
		for _, name := range oracle.Hints {
			if recorded[name] != nil || len(unused) == 0 {
				continue
			}
			instead := "it does not use " + anomaly.Clip(strings.Join(unused, ", "), 80)
			if nearest := suggest.Closest(name, unused); nearest != "" {
				instead = fmt.Sprintf("did you mean %q?", nearest)
			} else if _, err := oracles.Lookup(oracle.Name); err == nil {
				continue // some hints of the built-in oracles are optional, such as etcd's mod_revision
			}
			warnings = append(warnings, remark.HintMissing.OfOracle(oracle.Name).About(name).Warning(
				fmt.Sprintf("no operation has the hint %q", name),
				fmt.Sprintf("oracle %s needs the hint %q, but no operation has it (%s), "+
					"so the check may have missed a violation", oracle.Name, name, instead)))
		}
	}
	return warnings
}

// noteHintsWithoutOracle adds a notice if the history has hints, but the user has neither named an oracle nor
// declined one with --oracle none.
func (r *Result) noteHintsWithoutOracle() {
	rep := &r.Report
	switch {
	case r.Definitions.Oracles != nil: // after --oracle none, the list is empty but not nil
		return
	case r.Guess != nil: // the guess has its own notices, which say why no oracle fits
		return
	case rep.Verdict.Kind == spec.Violation || r.Definitions.Level.IsEventual(): // no oracle could change the verdict
		return
	}
	// A level from a YAML file reads hints too, to choose the class of each operation.
	wordsOfLevel := strings.FieldsFunc(r.Definitions.Level.Text(), func(c rune) bool {
		return c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c)
	})
	names := slices.DeleteFunc(orderingHints(rep.Subject.View.Hints), func(name string) bool {
		return slices.Contains(wordsOfLevel, name)
	})
	if len(names) == 0 {
		return
	}
	remark.NoOracle.Note(rep, fmt.Sprintf("no oracle was named, so nothing checks %s; "+
		"pinyon oracles --suggest FILE can propose one from a correct run", anomaly.Clip(quotedHints(names), 80)))
}
