package report

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// shownStale is how many keys and nodes Text lists; the others are counted.
const shownStale = 5

// staleness says how stale the reads were.
func (t *text) staleness() {
	m := t.in.Ladder.Staleness
	if m == nil {
		t.line("stale reads: not measured: %s", t.in.Ladder.NoStaleness)
		return
	}
	t.line("%s", staleSummary(m))
	if m.Total.Stale > 0 {
		t.line("  versions behind  %s", buckets(m.Versions, versionRange))
		if m.Timed {
			t.line("  time behind      %s", buckets(m.Times, timeRange))
		}
		t.staleGroups("key", m, m.Keys)
		t.staleGroups("node", m, m.Nodes)
		t.line("  over time        %s", staleSlices(m))
	}
	if words := unmeasured(m); words != "" {
		t.line("  not measured     %s", words)
	}
	if !m.Timed {
		t.line("  time behind is not measured: %s", m.NoTimes)
	}
}

// staleSummary is the share of stale reads and the worst of them.
func staleSummary(m *consistency.Staleness) string {
	switch {
	case m.Total.Reads == 0:
		return "stale reads: no read could be measured"
	case m.Total.Stale == 0:
		return fmt.Sprintf("stale reads: none found in %s", counted(m.Total.Reads, "read", "reads"))
	}
	return fmt.Sprintf("stale reads: at least %s, at worst %s behind", shareOf(m.Total), worstOf(m, m.Total))
}

// shareOf is how many reads were stale.
func shareOf(c consistency.StaleCount) string {
	return fmt.Sprintf("%s of %s (%.1f %%)", number(c.Stale), counted(c.Reads, "read", "reads"), 100*float64(c.Stale)/float64(c.Reads))
}

// worstOf is the greatest age in versions and in time, which may be of two
// reads.
func worstOf(m *consistency.Staleness, c consistency.StaleCount) string {
	s := counted(c.MaxVersions, "version", "versions")
	if m.Timed {
		s += " and " + time.Duration(c.MaxTime).String()
	}
	return s
}

// buckets lists those that have reads.
func buckets(list []consistency.StaleBucket, name func(b consistency.StaleBucket) string) string {
	filled := algo.Filter(list, func(b consistency.StaleBucket) bool { return b.Count > 0 })
	return phrase.Join(filled, "   ", func(b consistency.StaleBucket) string {
		return name(b) + " (" + counted(b.Count, "read", "reads") + ")"
	})
}

func versionRange(b consistency.StaleBucket) string {
	if b.From == b.To {
		return number(b.From)
	}
	return number(b.From) + "-" + number(b.To)
}

func timeRange(b consistency.StaleBucket) string {
	switch {
	case b.From == 0:
		return "<" + short(b.To+1)
	case b.To+1 < b.To:
		return ">=" + short(b.From)
	}
	return short(b.From) + "-" + short(b.To+1)
}

// short writes a power of ten of nanoseconds in one unit.
func short(ns int64) string {
	if ns >= 1e9 { // a Duration would write minutes
		return fmt.Sprintf("%ds", ns/1e9)
	}
	return time.Duration(ns).String()
}

// staleGroups lists the keys or nodes with stale reads, the worst first. One
// that is all there is says nothing new.
func (t *text) staleGroups(what string, m *consistency.Staleness, groups []consistency.StaleCount) {
	if len(groups) < 2 {
		return
	}
	stale := algo.Count(groups, func(g consistency.StaleCount) bool { return g.Stale > 0 })
	shown := groups[:min(stale, shownStale)]
	name, share := 0, 0
	for _, g := range shown {
		name, share = max(name, length(groupName(g))), max(share, len(shareOf(g)))
	}
	for i, g := range shown {
		head := ""
		if i == 0 {
			head = "worst " + what + "s"
		}
		t.line("  %-15s  %-*s  %*s  %s", head, name, groupName(g), share, shareOf(g), worstOf(m, g))
	}
	rest := phrase.JoinNonEmpty(", ",
		countedIfAny(stale-len(shown), "more "+what+" has stale reads", "more "+what+"s have stale reads"),
		countedIfAny(len(groups)-stale, what+" has none", what+"s have none"))
	if rest != "" {
		t.line("  %-15s  %s", "", rest)
	}
}

func groupName(c consistency.StaleCount) string {
	return cmp.Or(c.Name, "(no key)")
}

// staleSlices lists the stale reads of each part of the run.
func staleSlices(m *consistency.Staleness) string {
	words := phrase.Each(m.Slices, func(s consistency.StaleSlice) string { return number(s.Stale) })
	part := m.Slices[0].To - m.Slices[0].From
	size := counted(part, "event", "events")
	if m.Timed {
		size = about(part).String()
	}
	return fmt.Sprintf("%s   stale reads in each tenth of the run (%s)", strings.Join(words, " "), size)
}

// about rounds ns to three digits.
func about(ns int64) time.Duration {
	unit := int64(1)
	for ns/unit >= 1000 {
		unit *= 10
	}
	return time.Duration(ns).Round(time.Duration(unit))
}

// unmeasured counts the reads that were not measured, by why.
func unmeasured(m *consistency.Staleness) string {
	return phrase.JoinNonEmpty(", ",
		countedIfAny(m.Unwritten, "read of a value nobody wrote", "reads of a value nobody wrote"),
		countedIfAny(m.Unsettled, "read that may have seen an update of unknown effect",
			"reads that may have seen an update of unknown effect"),
		countedIfAny(m.Unnamed, "result that shows no value", "results that show no value"),
		countedIfAny(m.Unanswered, "pending read", "pending reads"))
}
