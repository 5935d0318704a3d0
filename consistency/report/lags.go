package report

// This file writes the report of --staleness as text. Its input is the lag of every read, which
// consistency.MeasureLags has measured. The report has a table with a row for each node, sentences on how far
// the figures can be trusted, and the smallest bounds for which --max-staleness would pass.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Staleness is how far the reads of a history were behind the acknowledged writes.
type Staleness struct {
	*consistency.Lags        // nil if they were not measured
	Why               string // why they could not be measured
	Asked             bool   // the user asked for them, so all reports show them; otherwise only the HTML report does
	// Guess returns the oracles that were guessed from the names of the hints. It is nil if the user named
	// oracles, or turned them off. It is a pointer because Staleness must stay comparable.
	Guess *func() []order.Oracle
	// WhyPasses says why the history passes although the tables show stale reads. It may be "".
	WhyPasses string
}

// WhyUnmeasured says why there is neither a read's lag nor a bound, or returns "".
func (m Staleness) WhyUnmeasured() string {
	if m.Lags != nil && m.Key.Total.Reads == 0 && (m.Unmeasured == 0 || m.Versions == nil && m.Time == nil) {
		return "the history has no read whose lag can be told"
	}
	return m.Why
}

// StalenessOracles returns the oracles with which to measure staleness: those that the user named, or
// else a guess. All reports use the same ones, so that their figures agree.
func (in *Input) StalenessOracles() []order.Oracle {
	if in.Staleness.Guess == nil {
		return in.CheckedOracles
	}
	return (*in.Staleness.Guess)()
}

// maxShownNodes is the most nodes that a table of lags lists.
const maxShownNodes = 20

// lags writes the tables of lags and the sentences below them, if the user asked for them.
func (t *text) lags() {
	switch m := t.in.Staleness; {
	case !m.Asked:
	case m.Lags == nil:
		t.line("staleness was not measured: %s", m.Why)
	default:
		t.lagTable(m.Title()+":", m.Lags, &m.Key)
		if m.Replica != nil {
			t.lagTable("Replica lag across all keys (from hints):", m.Lags, m.Replica)
		}
		for _, s := range t.in.LagSentences(m) {
			t.wrapped("", s)
		}
	}
}

// Title returns the heading of the table Key. m.Lags must not be nil.
func (m Staleness) Title() string {
	const title = "Read lag behind the acknowledged writes of the same key"
	switch {
	case len(m.Unconfirmed) > 0:
		return title + " (estimates)"
	case m.Estimated > 0 && m.Versions == nil:
		return title + " (estimates; each max in time is a lower bound)"
	case m.Estimated > 0:
		return title + " (estimates; each max is a lower bound)"
	}
	return title + " (lower bounds)"
}

// lagTable writes one of the tables of l, with the names of nodes aligned left and the figures right.
func (t *text) lagTable(title string, l *consistency.Lags, table *consistency.LagTable) {
	if table.Total.Reads == 0 {
		return
	}
	headings := []string{"node", "reads", "stale", "time: median", "p99", "max", "versions: median", "p99", "max"}
	rows := append([][]string{headings}, LagRows(l, table)...)
	widths := make([]int, len(headings))
	for _, row := range rows {
		for c, cell := range row {
			widths[c] = max(widths[c], length(cell))
		}
	}
	t.line("%s", title)
	for _, row := range rows {
		line := pad(row[0], widths[0])
		for c := 1; c < len(row); c++ {
			line += pad("", 2+widths[c]-length(row[c])) + row[c]
		}
		t.line("  %s", line)
	}
	if n := len(table.Nodes) - maxShownNodes; n > 0 {
		t.line("  and %s, which lagged less (--json lists them)", counted(n, "more node", "more nodes"))
	}
}

// LagRows returns the cells of one of the tables of l. A row has a node, its number of reads, the share of
// stale ones, and the median, 99th percentile and maximum of the lag, in time and then in versions. The
// last row is the total. Of more than 20 nodes, only those that lagged most are listed.
func LagRows(l *consistency.Lags, table *consistency.LagTable) (rows [][]string) {
	nodes := slices.Clone(table.Nodes)
	if len(nodes) > maxShownNodes {
		algo.SortStableFunc(nodes, func(a, b consistency.LagRow) int { return int(b.Versions.Max - a.Versions.Max) })
		nodes = nodes[:maxShownNodes]
	}
	total := table.Total
	total.Node = "all"
	if len(nodes) == 1 && nodes[0].Reads == total.Reads { // one node served all reads, so one row is enough
		total = nodes[0]
		nodes = nil
	}
	duration := func(ns int64) string {
		if l.NoTimes != "" {
			return "-"
		}
		return OutageText(ns)
	}
	const maxNameLength = 24
	nodes = append(nodes, total)
	names := algo.Map(nodes, func(r consistency.LagRow) string { return r.Node })
	labels := phrase.ClipApart(names, maxNameLength, anomaly.Clip, "...")
	for _, r := range nodes {
		rows = append(rows, []string{
			printable(labels[r.Node]), number(r.Reads), percent(r.Stale, r.Reads),
			duration(r.Time.Median), duration(r.Time.P99), duration(r.Time.Max),
			number(r.Versions.Median), number(r.Versions.P99), number(r.Versions.Max),
		})
	}
	return rows
}

// percent writes part/whole as a percentage. It writes 0% and 100% only if they are exact.
func percent(part, whole int) string {
	switch share := 100 * float64(part) / float64(whole); {
	case part == 0:
		return "0%"
	case share < 0.05:
		return "<0.1%"
	case share >= 99.95 && part < whole:
		return ">99.9%"
	default:
		return fmt.Sprintf("%.1f%%", share)
	}
}

// promisesSessions reports whether the level gives some read a session guarantee together with its bound.
func (in *Input) promisesSessions() bool {
	if in.Subject == nil {
		return false
	}
	v := in.Subject.View
	return slices.ContainsFunc(v.Positions(), func(x int32) bool {
		promise, _ := in.CheckedLevel.PromiseOf(v, x)
		return promise.MonotonicReads || promise.ReadYourWrites
	})
}

// LagSentences returns m.Sentences. If the explanation of the violation has greater figures than the tables of m, a
// sentence that says why comes first. If the level joins a bound with session guarantees, the last sentence says that
// they were not measured. m.Lags must not be nil.
func (in *Input) LagSentences(m Staleness) []string {
	list := m.Sentences()
	hasReads := m.Key.Total.Reads+m.Unmeasured > 0
	holds := func(s *consistency.Smallest) bool { return hasReads && s != nil && s.Holds >= 0 }
	if (holds(m.Time) || holds(m.Versions)) && in.promisesSessions() {
		list = append(list, "These figures are for a bound alone. With the session guarantees of the level, "+
			"the history may need a greater bound, or fail at every bound.")
	}
	if m.Key.Total.Reads == 0 || m.Estimated > 0 || m.Unhinted != nil || !in.explainsGreaterLag(&m.Key) {
		return list
	}
	return slices.Insert(list, 0, "The table gives only a lower bound on the lag of each read. The "+
		"explanation of the violation considers several operations together, and so finds greater lags.")
}

// explainsGreaterLag reports whether the leading violation's title or extent rests on a lag that the table lacks.
func (in *Input) explainsGreaterLag(table *consistency.LagTable) bool {
	a := in.Anomaly(in.FirstViolation())
	if a != nil && a.Stale != nil && int64(a.Stale.Versions) > table.Total.Versions.Max {
		return true
	}
	for x, age := range in.ReadAges() {
		if inTable := table.Reads[x]; inTable.Sight == consistency.Measured && age.Versions > inTable.Versions {
			return true
		}
	}
	return false
}

// Sentences returns the text below the tables: what hints added to the lags, what is uncertain, and which
// bounds hold. m.Lags must not be nil.
func (m Staleness) Sentences() (list []string) {
	measured := m.Key.Total.Reads > 0
	switch {
	case measured:
		list = append(m.sentencesOnHints(), m.sentencesOnEstimates()...)
	case m.Unmeasured > 0 && m.Versions == nil && m.Time != nil && m.Time.Holds >= 0:
		list = append(list, "There is no table of lags, because they depend on which choices the model has made.")
	case m.Unmeasured > 0 && cmp.Or(m.Versions, m.Time) != nil && cmp.Or(m.Versions, m.Time).Holds < 0:
		list = append(list, "There is no table of lags, because no read identifies a single write that it saw (as "+
			"with a counter or a set). Such reads are measured in an order that passes at some bound, and none was found.")
	default:
		list = append(list, "No read could be measured.")
	}
	if m.Unhinted != nil {
		list = append(list, fmt.Sprintf("The hints of %s were left out, because they contradict the history at every bound.",
			counted(len(m.Unhinted), "key", "keys")))
	}
	if m.Ambiguous > 0 {
		noHint := ", and no hint says which"
		if m.Ignored != nil || m.Unhinted != nil { // their hints may well say which
			noHint = ""
		}
		list = append(list, fmt.Sprintf("%s returned a value that may come from several writes%s. Pinyon assumed the "+
			"newest write, so the true lags may be greater.", counted(m.Ambiguous, "read", "reads"), noHint))
	}
	if measured && m.Unmeasured > 0 {
		list = append(list, fmt.Sprintf("Not measured: %s whose result does not show which write was seen, "+
			"such as a refused compare-and-set.", counted(m.Unmeasured, "operation", "operations")))
	}
	if m.NoTimes != "" {
		list = append(list, "Time is not measured: "+m.NoTimes+".")
	}
	if m.Key.Total.Reads+m.Unmeasured == 0 { // without reads every bound holds, but none was tested
		return list
	}
	list = append(list, m.sentencesOnBounds()...)
	if m.WhyPasses != "" {
		list = append(list, m.WhyPasses)
	}
	return list
}

// sentencesOnHints says which hints the tables use, and what difference they made.
func (m Staleness) sentencesOnHints() (list []string) {
	if m.Oracles != nil || m.Replica != nil {
		list = append(list, m.compareHintsWithValues())
	}
	if m.Ignored != nil {
		list = append(list, "The table ignores the hints of oracle "+phrase.And(m.Ignored)+
			", because they do not number the operations in one sequence. "+
			"The verdict and the smallest bounds do use these hints.")
	}
	if list == nil && m.Unhinted == nil {
		return []string{"No hints were used."}
	}
	return list
}

// sentencesOnEstimates says which figures of the table are only estimates.
func (m Staleness) sentencesOnEstimates() []string {
	if m.Estimated == 0 {
		return nil
	}
	how := fmt.Sprintf("For %s, the result does not identify a write, so Pinyon took the freshest state that it "+
		"found to fit.", counted(m.Estimated, "read", "reads"))
	itsMax := "its max."
	if m.Versions == nil { // as with keys on demand
		itsMax = "its max in time."
	}
	if len(m.Unconfirmed) == 0 {
		return []string{how + " In every possible order of the writes, each node lagged by at least " + itsMax}
	}
	names := algo.Map(m.Unconfirmed, func(node string) string {
		return cmp.Or(printable(node), "the reads without a node")
	})
	return []string{how + " The budget ran out before it had confirmed the max of " + phrase.And(names) +
		", so the true lag there may be smaller. Any other node lagged by at least " + itsMax}
}

// compareHintsWithValues says how many stale reads the values alone show, and how many more the hints do. It speaks only
// of the table, which takes each read on its own. A check without hints may find more.
func (m Staleness) compareHintsWithValues() string {
	byValues := m.staleReads(m.ByValues)
	s := "Without hints, the table would show " + byValues
	if m.Oracles != nil && m.ByValues.Reads == 0 { // values alone identify no write, so there is nothing to compare
		s = "With hints (oracle " + phrase.And(m.Oracles) + "), the table shows " + m.staleReads(m.Key.Total)
	} else if m.Oracles != nil {
		byHints := m.staleReads(m.Key.Total)
		if byHints == byValues {
			byHints = "the same"
		}
		s += ". With hints (oracle " + phrase.And(m.Oracles) + "), it shows " + byHints
	}
	if m.Replica == nil {
		return s + "."
	}
	freshFromLaggingReplica := 0
	for op, replicaLag := range m.Replica.Reads {
		if replicaLag.Versions > 0 && m.Key.Reads[op].Versions == 0 {
			freshFromLaggingReplica++
		}
	}
	if freshFromLaggingReplica == 0 {
		return s + "."
	}
	return fmt.Sprintf("%s. The hints also show %s up to date, but came from a replica that lagged on other keys.",
		s, counted(freshFromLaggingReplica, "read that was", "reads that were"))
}

// staleReads summarizes a row in words: "12 stale reads, up to 35 ms behind".
func (m Staleness) staleReads(r consistency.LagRow) string {
	switch s := counted(r.Stale, "stale read", "stale reads"); {
	case r.Stale == 0:
		return "no stale read"
	case m.NoTimes != "":
		return s + ", up to " + counted(r.Versions.Max, "version", "versions") + " behind"
	default:
		return s + ", up to " + anomaly.Duration(r.Time.Max) + " behind"
	}
}

// sentencesOnBounds gives the smallest bounds for which --max-staleness passes, in time and in versions.
func (m Staleness) sentencesOnBounds() (list []string) {
	timeText := func(ns int64) string { return strings.Replace(time.Duration(ns).String(), "µ", "u", 1) }
	versionsText := func(n int64) string { return fmt.Sprint(n) }
	measures := []struct {
		*consistency.Smallest                    // nil if it was not searched for
		name                  string             // of the measure
		hugeBound             string             // under which any violation has a cause other than staleness
		maxInTable            int64              // the greatest lag of a read
		text                  func(int64) string // writes a bound as the flag takes it
	}{
		{Smallest: m.Time, name: "time", hugeBound: "24h", maxInTable: m.Key.Total.Time.Max, text: timeText},
		{Smallest: m.Versions, name: "versions", hugeBound: "1000000", maxInTable: m.Key.Total.Versions.Max,
			text: versionsText},
	}
	var exactFlags []string // the bounds that are known exactly, as flags
	var aboveTable []string // the measures whose exact bound exceeds every lag in the table
	for _, b := range measures {
		switch {
		case b.Smallest == nil:
		case b.None:
			return []string{"No bound holds, because the history also has a violation other than staleness. " +
				"To see it, use --max-staleness " + b.hugeBound + "."}
		case b.Holds == b.AtLeast:
			exactFlags = append(exactFlags, "--max-staleness "+b.text(b.Holds))
			if b.Holds > b.maxInTable {
				aboveTable = append(aboveTable, "in "+b.name)
			}
		case b.Holds < 0:
			list = append(list, fmt.Sprintf("The smallest bound in %s is undecided: it is at least %s.",
				b.name, b.text(b.AtLeast)))
		default:
			list = append(list, fmt.Sprintf("The smallest bound in %s is undecided: it is at least %s, and %s holds.",
				b.name, b.text(b.AtLeast), b.text(b.Holds)))
		}
	}
	if aboveTable != nil && m.Key.Total.Reads > 0 {
		list = append(list, "The table shows the smallest possible lag of each read on its own. The smallest bound "+
			phrase.And(aboveTable)+
			" is greater, since a single order of the writes must fit all reads, including any that were not measured.")
	}
	if exactFlags != nil {
		list = append(list, "The smallest bound that holds is "+strings.Join(exactFlags, ", or ")+".")
	}
	return list
}
