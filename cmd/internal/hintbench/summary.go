package hintbench

// This file says in words what a table shows, as in "With hints, Pinyon is 1.9 to 120 times faster". It
// computes the speed-up of each row, and describes the range of the speed-ups.

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// ratio is a speed-up: the time without hints, divided by the time with hints.
type ratio struct {
	times float64 // 0: not known
	bound string  // ">" or "<" if one of the two checks did not finish, so that times is only a bound; else ""
}

// speedUp compares the cells of one checker without and with hints.
func speedUp(without, with Cell) ratio {
	switch {
	case without.Verdict == "" || with.Verdict == "" || without.unfinished() && with.unfinished() || with.Seconds <= 0:
		return ratio{}
	case without.unfinished():
		return ratio{times: without.Seconds / with.Seconds, bound: ">"}
	case with.unfinished():
		return ratio{times: without.Seconds / with.Seconds, bound: "<"}
	}
	return ratio{times: without.Seconds / with.Seconds}
}

// String writes the ratio for the table, as in "> 120x".
func (r ratio) String() string {
	if r.times == 0 {
		return "-"
	}
	return strings.TrimSpace(r.bound + " " + twoDigits(r.times) + "x")
}

// twoDigits writes a positive number, rounded to two significant digits.
func twoDigits(x float64) string {
	if x < 9.95 { // anything greater rounds to 10 or more
		return fmt.Sprintf("%#.2g", x)
	}
	// Adding .05 makes a number from 9.95 to 10 count as 10.
	unit := math.Pow(10, math.Floor(math.Log10(x+.05))-1) // the place value of the second digit
	return phrase.Number(int64(math.Round(x/unit) * unit))
}

// noiseFactor is the factor within which two times count as equal.
const noiseFactor = 1.1

// words writes the ratio for a sentence, as in "over 120 times faster".
func (r ratio) words() string {
	switch {
	case r.times > noiseFactor && r.bound == ">":
		return "over " + twoDigits(r.times) + " times faster"
	case r.times > noiseFactor:
		return twoDigits(r.times) + " times faster"
	case r.times < 1/noiseFactor && r.bound == "<":
		return "over " + twoDigits(1/r.times) + " times slower"
	case r.times < 1/noiseFactor:
		return twoDigits(1/r.times) + " times slower"
	}
	return "about as fast as without them"
}

// describeEffect completes the sentence "With hints, the checker is ...". It gives the range from the
// smallest to the greatest speed-up among the rows. without and with are the checker's two columns.
func describeEffect(rows []Row, without, with Column) string {
	var all []ratio
	for _, r := range rows {
		if x := speedUp(r.Cells[without], r.Cells[with]); x.times > 0 {
			all = append(all, x)
		}
	}
	if all == nil {
		return "not measurably faster within the time limit"
	}
	slices.SortStableFunc(all, func(a, b ratio) int { return cmp.Compare(a.times, b.times) })
	least := all[0]
	most := all[len(all)-1]
	switch {
	case least.words() == most.words():
		return most.words()
	case least.times > noiseFactor:
		return twoDigits(least.times) + " to " + most.words()
	case most.times < 1/noiseFactor:
		return twoDigits(1/most.times) + " to " + least.words()
	case least.times >= 1/noiseFactor:
		return "between unchanged and " + most.words()
	case most.times <= noiseFactor:
		return "between unchanged and " + least.words()
	}
	return "between " + least.words() + " and " + most.words()
}

// Summary says in a few sentences what the table shows. The table must have a row.
func (t Table) Summary() []string {
	ownHistories := t.Rows[0].Group == ""
	var sentences []string
	for _, group := range []struct{ name, opening string }{
		{name: "", opening: "With hints, Pinyon is "},
		{name: UniqueValues, opening: "If values are unique, there is little to search for: with hints, Pinyon is "},
		{name: NeedsSearch, opening: "If reads do not identify their writes, Pinyon must search: with hints, it is "},
	} {
		rows := algo.Filter(t.Rows, func(r Row) bool { return r.Group == group.name })
		if len(rows) > 0 {
			sentences = append(sentences, group.opening+describeEffect(rows, Pinyon, PinyonHints)+".")
		}
	}
	// The baseline search is missing if it does not support the level of a user's history.
	if slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Cells[Baseline].Verdict != "" }) {
		baseline := "With hints, the baseline search (Wing-Gong) is " + describeEffect(t.Rows, Baseline, BaselineHints)
		without := t.finished(Baseline)
		with := t.finished(BaselineHints)
		if without != with && !ownHistories {
			baseline += fmt.Sprintf(", and finishes %d of %s instead of %d", with, phrase.Count(len(t.Rows), "case"),
				without)
		}
		sentences = append(sentences, baseline+".")
	}
	if ownHistories {
		sentences = append(sentences, t.describeVerdicts())
	}
	return sentences
}

// finished counts the rows in which the column's check did not reach its time limit.
func (t Table) finished(c Column) int {
	return algo.Count(t.Rows, func(r Row) bool { return !r.Cells[c].unfinished() })
}

// describeVerdicts says whether hints change Pinyon's verdicts. Hints only add order, so a history that is
// consistent without them can be a violation with them.
func (t Table) describeVerdicts() string {
	var changes, onlyWith, onlyWithout []string
	advice := "."
	for _, r := range t.Rows {
		without := r.Cells[Pinyon]
		with := r.Cells[PinyonHints]
		switch {
		case without.Verdict == with.Verdict:
		case without.unfinished():
			onlyWith = append(onlyWith, fmt.Sprintf("%s (%s)", r.Name, with.Verdict))
		case with.unfinished():
			onlyWithout = append(onlyWithout, fmt.Sprintf("%s (%s)", r.Name, without.Verdict))
		default:
			changes = append(changes, fmt.Sprintf("on %s from %s to %s", r.Name, without.Verdict, with.Verdict))
		}
		if r.failsOnlyWithHints() {
			advice = ", so either the store or the oracle is wrong."
		}
	}
	var sentences []string
	if changes != nil {
		sentences = append(sentences, "Hints change the verdict "+phrase.And(changes)+advice)
	}
	if onlyWith != nil {
		sentences = append(sentences, "Pinyon reached a verdict on "+phrase.And(onlyWith)+" only with hints.")
	}
	if onlyWithout != nil {
		sentences = append(sentences, "Pinyon reached a verdict on "+phrase.And(onlyWithout)+" only without hints.")
	}
	switch {
	case sentences != nil:
		return strings.Join(sentences, " ")
	case t.finished(Pinyon)+t.finished(PinyonHints) == 0:
		return "Pinyon reached no verdict in time; raise --budget."
	case len(t.Rows) == 1:
		return "The verdict is the same with and without hints: " + t.Rows[0].Cells[Pinyon].Verdict + "."
	}
	return "Hints change no verdict."
}

func (r Row) failsOnlyWithHints() bool {
	return r.Cells[Pinyon].Verdict == "consistent" && r.Cells[PinyonHints].Verdict == "violation"
}

// Rechecks returns a command for each violation that only hints reveal.
func (t Table) Rechecks() (commands []string) {
	for _, r := range t.Rows {
		if r.failsOnlyWithHints() && r.Recheck != "" {
			commands = append(commands, r.Recheck)
		}
	}
	return commands
}
