package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// A LevelRow is the verdict of one level, in the table of --level all.
type LevelRow struct {
	Level string // with the oracles that it was checked with
	Kind  spec.Kind
	Note  string // how the verdict was reached, or why there is none; may be ""
}

// LevelTable returns the verdict of every level, and the lines that sum them up. Both are nil without a Ladder.
func (in *Input) LevelTable() (rows []LevelRow, summary []string) {
	l := in.Ladder
	if l == nil {
		return nil, nil
	}
	if in.transactional() {
		l = isolationOnly(*l)
	}
	for _, r := range l.Rungs {
		rows = append(rows, LevelRow{Level: rungName(r), Kind: r.Kind, Note: rungNote(r)})
	}
	summary = ladderSummary(l)
	if in.transactional() { // the other lines are about single operations
		summary = summary[:1]
	}
	return rows, summary
}

// ladder lists every level's verdict, the strongest that allow the history, and
// by how much the bounded ones must be relaxed.
func (t *text) ladder() {
	l := t.in.Ladder
	if l == nil {
		return
	}
	rows, summary := t.in.LevelTable()
	width := 0
	for _, r := range rows {
		width = max(width, len(r.Level))
	}
	t.line("every level:")
	for _, r := range rows {
		verdict := r.Kind.String()
		if r.Kind == spec.Violation {
			verdict = strings.ToUpper(verdict)
		}
		t.line("  %-*s  %s", width, r.Level, phrase.JoinNonEmpty("  ", verdict, r.Note))
	}
	for _, s := range summary {
		t.line("%s", s)
	}
	if t.in.transactional() {
		return
	}
	t.staleness()
	if m := t.in.Staleness; len(l.Oracles) == 0 && m.Lags != nil && len(m.Oracles) > 0 && !m.Asked {
		t.wrapped("", "The stale reads were measured with hints (oracle "+phrase.And(m.Oracles)+"). The levels above "+
			"were checked without hints.")
		for _, sentence := range m.sentencesOnBounds() {
			t.wrapped("", sentence)
		}
	}
}

// rungName names a level with the oracles that it was checked with.
func rungName(r consistency.Rung) string { return claim{level: r.Level, oracles: r.Oracles}.String() }

// rungNote says how one level got its verdict, or is "".
func rungNote(r consistency.Rung) string {
	switch {
	case r.Level == "repeatable-read" && r.By == "serializable" && r.Kind != spec.Consistent:
		return "the same as serializable, since there are no scans"
	case r.By != "":
		return "follows from " + r.By
	case r.Reason != "":
		return r.Reason
	case r.States == 0: // no search was needed
		return ""
	}
	return counted(r.States, "state", "states")
}

func ladderSummary(l *consistency.Ladder) (lines []string) {
	var names []string
	for _, r := range l.Rungs {
		if slices.Contains(l.Strongest, r.Level) {
			names = append(names, claim{level: glossed(r.Level), oracles: r.Oracles}.String())
		}
	}
	separator := ", "
	if l.Oracles != nil { // their names have commas
		separator = "; "
	}
	strongest := cmp.Or(strings.Join(names, separator), "none")
	lines = append(lines, "strongest levels that hold: "+strongest+undecided(l))
	if words := sessionGuarantees(l); words != "" {
		label := "session guarantees: "
		if slices.ContainsFunc(l.Rungs, func(r consistency.Rung) bool { return strings.HasPrefix(r.Level, "max-staleness:") }) {
			label = "session guarantees without a bound: "
		}
		lines = append(lines, label+words)
	}
	const bounded = "bounded-staleness:"
	with := claim{oracles: l.Oracles}.qualifiers()
	hints := "without hints"
	if len(l.Oracles) > 0 {
		hints = "with hints"
	}
	smallest := "smallest bound on staleness, " + hints + ": "
	switch {
	case l.SmallestK == 1 && l.Staleness != nil && l.Staleness.Total.Stale > 0:
		lines = append(lines, bounded+"k=1 holds "+hints+", but measuring by the hints finds stale reads")
	case l.SmallestK == 1:
		lines = append(lines, "no stale read was found "+hints)
	case l.SmallestK > 1:
		lines = append(lines, fmt.Sprintf("%s%s (%sk=%d holds, k=%d does not%s)",
			smallest, counted(l.SmallestK-1, "version", "versions"), bounded, l.SmallestK, l.SmallestK-1, with))
	default:
		lines = append(lines, bounded+"k"+with+": "+l.NoK)
	}
	switch {
	case l.SmallestT > 0:
		lines = append(lines, fmt.Sprintf("%s%v (%st=%[2]v holds%[4]s)", smallest, l.SmallestT, bounded, with))
	case l.SmallestT < 0:
		lines = append(lines, bounded+"t"+with+": "+l.NoT)
	}
	return lines
}

// undecided says of how many levels the strongest may be one. The other unknown levels cannot judge this history.
func undecided(l *consistency.Ladder) string {
	var n, unsuited int
	for _, r := range l.Rungs {
		if r.Undecided {
			n++
		} else if r.Kind == spec.Unknown {
			unsuited++
		}
	}
	if n == 0 {
		return ""
	}
	text := counted(n, "level is", "levels are") + " undecided"
	if unsuited > 0 {
		text += fmt.Sprintf(", and %d more cannot be checked", unsuited)
	}
	return " (" + text + ")"
}

// sessionGuarantees says which of the session guarantees hold. Each may do so under an
// order of the writes of its own; only the level session says that all hold.
func sessionGuarantees(l *consistency.Ladder) string {
	var hold, fail, open, broken []string
	together := spec.Unknown
	for _, r := range l.Rungs {
		switch r.Level {
		case "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads":
			switch r.Kind {
			case spec.Consistent:
				hold = append(hold, r.Level)
			case spec.Violation:
				fail = append(fail, r.Level)
			default:
				open = append(open, r.Level)
			}
		case "session", "read-your-writes+monotonic-writes":
			if r.Level == "session" {
				together = r.Kind
			}
			if r.Kind == spec.Violation {
				broken = append(broken, r.Level)
			}
		}
	}
	switch each := len(hold) > 0 && len(fail)+len(open) == 0; {
	case together == spec.Consistent && l.Swapped != "":
		return "all hold, but " + l.Swapped
	case together == spec.Consistent:
		return "all hold"
	case each && broken != nil:
		return "each holds alone, but together they FAIL: " +
			"no single order of the writes satisfies " + broken[len(broken)-1]
	case each:
		return "each holds alone; together they are not decided"
	}
	var parts []string
	for _, g := range []struct {
		names    []string
		one, all string
	}{{hold, "hold", ""}, {fail, "FAIL", "all FAIL"}, {open, "not decided", "none is decided"}} {
		switch {
		case len(g.names) == 0:
		case len(g.names) == len(hold)+len(fail)+len(open):
			return g.all
		default:
			parts = append(parts, strings.Join(g.names, ", ")+" "+g.one)
		}
	}
	return strings.Join(parts, "; ")
}
