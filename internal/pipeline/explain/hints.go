package explain

// This file tells the user which hints nothing checked, and why a pass may therefore have missed a bug.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/suggest"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/oracles"
)

// addWarnings adds what the verdict of the engine assumes about the model and the hints.
func addWarnings(ctx context.Context, r *decide.Result, o *settings.Options) {
	if o.Definitions.Oracles == nil { // a header names its oracles for all levels, including those that have no use for one
		excuse(r.Report.Verdict, remark.OracleUnused.Is)
	}
	if r.Guess != nil {
		// Nobody has asked for an inferred oracle, and reads that still match several writes get a warning of their own.
		excuse(r.Report.Verdict, func(w spec.Remark) bool { return w.Weight == spec.Unchecked && w.Clause.IsOfOracle() })
		r.Warn(r.Guess.Warnings()...)
		// If a remark about the guess says why no hints were used, the check's own notice would only repeat the news.
		saysWhy := len(r.Guess.Warnings()) > 0 || remark.InferredOracle.In(r.Report.Notices())
		if saysWhy && r.Report.Verdict.Kind == spec.Consistent {
			r.Report.Verdict.DropRemarks(remark.NoHintsUsed.Is)
		}
	}
	if r.Report.Verdict.Kind == spec.Consistent {
		r.Warn(r.Report.Subject.Warnings...)
		warnOfMissingHints(r)
	}
	if !o.Engine.Mute { // a muted check is only asked for its verdict
		warned := len(r.Report.Verdict.Warnings())
		warnOfUnusedHints(ctx, r)
		if len(r.Report.Verdict.Warnings()) == warned { // such a warning says more than the notice
			noteHintsWithoutOracle(r)
		}
	}
}

// excuse keeps some warnings of v from deciding its verdict.
func excuse(v *spec.Verdict, isExcused func(spec.Remark) bool) {
	v.Remarks = algo.Map(v.Remarks, func(r spec.Remark) spec.Remark {
		if isExcused(r) {
			r.Weight = spec.Caution
		}
		return r
	})
}

// warnOfUnusedHints warns if a bound on staleness holds only as far as values and times can tell,
// although the history has hints that might show a stale read. If it has none, that is only a notice.
func warnOfUnusedHints(ctx context.Context, r *decide.Result) {
	rep := &r.Report
	names := hints.Names(rep.Subject.View.Hints)
	declined := r.Definitions.Oracles != nil && len(r.Definitions.Oracles) == 0 // by --oracle none
	if rep.Verdict.Kind != spec.Consistent || declined || !definitions.BoundsStaleness(r.Definitions.Level) && !hasBoundedClass(r) {
		return
	}
	if names == "" {
		if HasAmbiguousReads(ctx, r) {
			rep.Verdict.DropRemarks(remark.NoHintsUsed.Is)
			NoteRepeatedValues(rep)
		}
		return
	}
	// A warning about a contradicted guess or a misspelled hint has said why hints were not used, and what to do.
	if r.Guess != nil && remark.InferredOracleContradicted.In(r.Guess.Warnings()) || len(MissingHints(r)) > 0 {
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
		advice = fmt.Sprintf("Check that every read and write has the hints that the oracle needs (the history has %s), "+
			"and that they tell the writes of a key apart, also after a delete. A lower bound, as under "+
			"reads=at-least, cannot do that, so write unique values", names)
	}
	r.Warn(remark.AmbiguousReads.Warning(
		reads,
		fmt.Sprintf("%s. Pinyon assumed the newest write, so it may have missed stale reads. %s",
			reads, advice)))
}

// NoteRepeatedValues says why a history without hints may hide a stale read, and what to record.
func NoteRepeatedValues(rep *report.Input) {
	remark.RepeatedValues.Note(rep, "some reads match several writes, and no hints say which one they saw. "+
		"Pinyon assumed the newest write, so it may have missed stale reads. Write unique values, or record "+
		"positions in the store's log as the hints index (on writes) and applied (on reads). "+
		"If a table has them, name their columns in --map, as in hint.index=COLUMN")
}

// hasBoundedClass reports whether a level per operation holds some read to max-staleness.
func hasBoundedClass(r *decide.Result) bool {
	level := r.Report.CheckedLevel
	v := r.Report.Subject.View
	return level.Entitled() != nil && slices.ContainsFunc(v.Positions(), func(x int32) bool {
		_, hasPromise := level.PromiseOf(v, x)
		return hasPromise
	})
}

// HasAmbiguousReads reports whether several writes may have left the value of some completed read. It ignores hints.
func HasAmbiguousReads(ctx context.Context, r *decide.Result) bool {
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

// countAmbiguousReads counts the completed reads whose value several writes may have left, and of
// which none of the oracles can tell whether they were stale.
func countAmbiguousReads(ctx context.Context, s *spec.Subject, oracles []order.Oracle) (count int) {
	v := s.View
	unhinted := slices.Clone(v.Read)
	for _, oracle := range oracles {
		rules := order.NewRules(v)
		if unhinted == nil || oracle.Apply(rules) != nil { // the check has applied it without error
			continue
		}
		for op, placed := range hints.PlacedReads(v, oracle, rules) {
			if placed {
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

// warnOfMissingHints adds the warnings of MissingHints to a pass. A hint that an oracle needs but no operation has is
// usually a misspelling, and the oracle then leaves some operations unordered.
func warnOfMissingHints(r *decide.Result) {
	warnings := MissingHints(r)
	if len(warnings) == 0 {
		return
	}
	// The check may have left a notice about similar names, and a warning that the oracle orders no read or no write.
	// They would now say the same again, without naming the hint that was meant.
	v := r.Report.Verdict
	v.DropRemarks(func(w spec.Remark) bool {
		isOfSameOracle := func(missing spec.Remark) bool { return missing.Oracle == w.Oracle }
		return remark.OperationsUnordered.Is(w) && slices.ContainsFunc(warnings, isOfSameOracle)
	})
	r.Warn(warnings...)
	v.DropRemarks(remark.HintMisspelled.Is)
}

// MissingHints returns a warning for each hint of an oracle that no operation has, provided that the history has some
// unused hint that may have been meant.
func MissingHints(r *decide.Result) (warnings []spec.Remark) {
	if len(r.Report.CheckedOracles) == 0 || r.Guess != nil { // an inferred oracle was chosen by the names of its hints
		return nil
	}
	recorded := r.Report.Subject.View.Hints
	unused := algo.Minus(hints.Ordering(recorded), definitions.HintsOf(r.Report.CheckedOracles))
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
					"so the check may have missed a violation. Give the hint one name in the history and in the oracle",
					oracle.Name, name, instead)))
		}
	}
	return warnings
}

// noteHintsWithoutOracle adds a notice if the history has hints, but the user has neither named an oracle nor
// declined one with --oracle none.
func noteHintsWithoutOracle(r *decide.Result) {
	rep := &r.Report
	switch {
	case r.Definitions.Oracles != nil, // after --oracle none, the list is empty but not nil
		r.Guess != nil, // the guess has its own notices, which say why no oracle fits
		rep.Verdict.Kind == spec.Violation || r.Definitions.Level.IsEventual(): // no oracle could change the verdict
		return
	}
	names := algo.Minus(hints.Ordering(rep.Subject.View.Hints), definitions.WordsOf(r.Definitions.Level))
	if len(names) == 0 {
		return
	}
	remark.NoOracle.Note(rep, fmt.Sprintf("no oracle was named, so nothing checks %s; "+
		"pinyon oracles --suggest FILE can propose one from a correct run", anomaly.Clip(hints.Quoted(names), 80)))
}
