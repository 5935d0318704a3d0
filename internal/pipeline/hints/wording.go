package hints

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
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
	names := Names(hints)
	switch {
	case len(g.Warnings()) > 0:
		return ""
	case len(g.Candidates) > 0 && len(g.Candidates[0].Untested) > 0:
		return fmt.Sprintf("oracle %s fits the hint names, but was not used: "+
			"it cannot be confirmed on a history that fails even without hints",
			g.Candidates[0].Oracle)
	case len(g.Candidates) > 0:
		return g.Candidates[0].unconfirmedNotice(hints)
	case hints["index"] != nil && hints["applied"] != nil:
		return "oracle applied-index fits the hint names, but cannot use their values; to see why, pass --oracle applied-index"
	case names != "":
		return fmt.Sprintf("the hints (%s) were not used, because no oracle says what they mean; "+
			"name one with --oracle (pinyon oracles --suggest FILE can propose one), "+
			"or call your hints index (on writes) and applied (on reads)", names)
	}
	return ""
}

// MeasuringNotice says that the candidate is used to measure staleness, but not for the verdict.
func (c *Candidate) MeasuringNotice() string {
	scope := ""
	if c.WithinKeys {
		scope = ", and only within each key"
	}
	return fmt.Sprintf("using oracle %s (inferred from the hint names) only to measure staleness%s; "+
		"to use it for the verdict too, name it with --oracle", c.Oracle, scope)
}

// unconfirmedNotice says which hints a history lacks in which no key confirms or contradicts the candidate. It puts
// the condition of KeysWithHintedRead into words.
func (c *Candidate) unconfirmedNotice(hints history.Columns) string {
	oracle, _ := oracles.Lookup(c.Oracle) // candidates are built in
	lack := "no read has the same " + phrase.And(oracle.Hints) + " as a write of its key"
	switch {
	case oracle.Name == "applied-index":
		lack = "no key has both a completed write with an integer index and a completed read with an integer applied"
	case oracle.AllKeys:
		lack = "no key has both a completed write and a completed read with usable hints (it reads " +
			strings.Join(oracle.Hints, ", ") + ")"
	}
	notice := fmt.Sprintf("oracle %s fits the hint names, but was not used, because %s", c.Oracle, lack)
	if unknown := algo.Minus(Ordering(hints), oracle.Hints); len(unknown) > 0 {
		return notice + ". That oracle does not know " + anomaly.Clip(Quoted(unknown), 80) +
			"; to write your own, see pinyon help oracles"
	}
	return notice + "; to use it anyway, pass --oracle " + c.Oracle
}

// Quoted returns 'the hint "a"' or 'the hints "a" and "b"'.
func Quoted(names []string) string {
	list := phrase.And(phrase.Each(names, strconv.Quote))
	if len(names) == 1 {
		return "the hint " + list
	}
	return "the hints " + list
}

// Warnings has a warning for each candidate that was dropped, on some keys or on all. A candidate's Objection is
// the place of the first operation that contradicts it, such as "line 7". Contradicting and Untested are sets of
// keys, and Undecided says that the check of the candidate ran out of states or time on some key.
func (g *OracleGuess) Warnings() (warnings []spec.Remark) {
	for _, c := range g.Candidates {
		warnings = append(warnings, c.Breaches...)
		warn := func(kind remark.Kind, why, where, advice string) {
			if c != g.Used() {
				where = ""
			}
			warnings = append(warnings, kind.OfOracle(c.Oracle).Warning(
				fmt.Sprintf("the inferred oracle %s was not used%s", c.Oracle, where),
				fmt.Sprintf("oracle %s fits the hint names, but %s, so it was not used%s. "+
					"Pinyon may therefore miss stale reads. If that oracle is right for your store, %s. If not, pass --oracle none",
					c.Oracle, why, where, advice)))
		}
		isBug := "this is a bug, and --oracle " + c.Oracle + " reports it"
		if len(c.Contradicting) > 0 {
			warn(remark.InferredOracleContradicted, c.Objection+" contradicts it", OnKeys(c.Contradicting), isBug)
		} else if c.KeysClash {
			warn(remark.InferredOracleContradicted, "the hints of different keys contradict it", " across keys", isBug)
		}
		// If the oracle is not used at all, one reason is enough.
		isContradicted := len(c.Contradicting) > 0 || c.KeysClash
		if c.Undecided && (!isContradicted || c == g.Used() && len(c.Untested) > 0) {
			warn(remark.InferredOracleUntested, "a brief check could not confirm that the history agrees with it",
				OnKeys(c.Untested), "pass --oracle "+c.Oracle)
		}
	}
	return warnings
}

// OnKeys is " on key a", or " on 3 keys". It is "" for the one object of a history without keys.
func OnKeys(keys map[string]bool) string {
	if len(keys) != 1 {
		return " on " + phrase.Count(len(keys), "key")
	}
	if key := algo.SortedKeys(keys)[0]; key != "" {
		return " on key " + anomaly.Clip(key, 40)
	}
	return ""
}

// Names lists the hints that may say something about order, or is "" if there are none.
func Names(hints history.Columns) string {
	return anomaly.Clip(strings.Join(Ordering(hints), ", "), 80)
}

// Ordering returns the names of the hints that may say something about order.
func Ordering(hints history.Columns) []string {
	// Pinyon's clients for stores record the node that served a request as the hint "server", and "final" marks the
	// last reads of a test.
	return slices.DeleteFunc(hints.Names(), func(name string) bool { return name == "server" || name == "final" })
}
