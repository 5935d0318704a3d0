package harness

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/nemesis"
	"pinyon/internal/algo"
	"pinyon/kvstores"
)

// Row is one line of the detection matrix: a store, correct or with one bug,
// and what the demo asserts of it.
type Row struct {
	Store, Bug string
	Options    map[string]string
	Columns    []string // the profiles that it runs under; "none" is healthy
	// Correct: never accused and never unknown, under any column.
	Correct bool
	// Clean are columns under which a store that is wrong is never accused.
	Clean []string
	// Always are columns under which every run must be accused.
	Always []string
	// Majority: nodes that reach a majority go on answering during a cut.
	Majority bool
	// Unavailable: the verdict unavailable counts as catching its bug.
	Unavailable bool
	// A row that is not correct must be accused in at least one run.
}

func (r Row) name() string {
	s := r.Store
	for _, k := range slices.Sorted(maps.Keys(r.Options)) {
		s += " " + k + "=" + r.Options[k]
	}
	if r.Bug != "" {
		s += " +" + r.Bug
	}
	return s
}

// variants are the settings under which a store appears more than once.
var variants = map[string][]map[string]string{"kvfollower": {{"k": "3"}, {"t": "300ms"}}}

// surest are the mistakes that show in nearly every run: those of the quick
// matrix.
var surest = map[string]bool{"skip-uncommitted-dependency": true, "blind-write-no-conflict": true, "no-tie-break": true,
	"read-backwards-after-reconnect": true, "unbounded-lag": true, "ack-before-commit": true, "no-read-index": true, "lose-buffered-log": true}

// diskProfiles are the fault profiles that need simulated disks, which not every machine has. Those that are named
// after a kind of fault are not listed, since the kind's definition says what it needs.
var diskProfiles = []string{"slow-disk", "disk-error", "kill-on-disk"}

// canApply reports whether this machine can apply the faults of a profile to a fixture.
func canApply(profile string) bool {
	if profile == "drift" {
		return nemesis.CanPatchClocks() == nil
	}
	needsDisk := slices.Contains(diskProfiles, profile) || faultnet.Kind(profile).NeedsDisk()
	return !needsDisk || cluster.CanCutPower() == nil
}

// Rows are those of the detection matrix: every store, and every bug that this
// machine can expose.
func Rows(quick bool) []Row {
	columns, shown := []string{"none", "halves", "isolate-leader", "kill", "kill-all", "chaos"}, 3
	if quick {
		columns, shown = []string{"halves"}, 1
	}
	var rows []Row
	for _, s := range kvstores.Stores() {
		for _, options := range variantsOf(s.Name) {
			rows = append(rows, correctRow(s, options, columns))
			for _, b := range s.Bugs {
				if quick && !surest[b.Name] || !canApply(b.Faults[0]) {
					continue
				}
				rows = append(rows, Row{Store: s.Name, Bug: b.Name, Options: options, Unavailable: b.Unavailable,
					Columns: b.Faults[:min(len(b.Faults), shown)]})
			}
		}
	}
	return rows
}

// variantsOf are the settings that a store appears under; at least none.
func variantsOf(store string) []map[string]string {
	if list, ok := variants[store]; ok {
		return list
	}
	return []map[string]string{nil}
}

// correctRow is the row of a store without a bug.
func correctRow(s kvstores.Store, options map[string]string, columns []string) Row {
	r := Row{Store: s.Name, Options: options, Correct: s.Wrong == "", Columns: columns, Majority: s.Majority}
	if s.Apart { // to cut a link that nobody uses is no fault
		r.Columns = []string{"none", "pause", "kill", "kill-all"}
	}
	if i := slices.Index(r.Columns, "isolate-leader"); i >= 0 && s.Leaderless {
		r.Columns = slices.Clone(r.Columns)
		r.Columns[i] = "isolate-one"
	}
	if r.Correct {
		return r
	}
	r.Columns = s.Faults[:min(len(s.Faults), 2)]
	if !slices.Contains(r.Columns, "none") {
		r.Columns = append([]string{"none"}, r.Columns...)
		r.Clean, r.Always = []string{"none"}, s.Faults[:1]
	}
	return r
}

// Cell is what came of one row under one profile. Its Violations are the runs that were caught.
type Cell struct {
	Tally
	Why  string // of the first that is unknown, vacuous or an error
	Mute int    // runs with cuts in which nobody on the majority side got an answer
}

func (c Cell) String() string {
	mark := func(s string, n int) string { return s[:min(n, 1)] }
	return fmt.Sprintf("%d/%d", c.Violations, c.Runs) + mark("?", c.Unknown) + mark("-", c.Vacuous) + mark("!", c.Errors) + mark("x", c.Crashed) +
		mark("u", c.Unavailable)
}

// Matrix is the detection matrix.
type Matrix struct {
	Rows  []Row
	Cells []map[string]*Cell // by row, by profile
	// Against and Strongest are, by row, the level that was checked and, of
	// violations, the strongest levels that still held.
	Against   []string
	Strongest [][]string
}

// Demo runs every row under each of its columns with as many seeds, and a bug
// that got away with more, up to four times as many: whether a mistake shows in
// a run is a matter of chance, whether a correct store is accused is not.
func Demo(ctx context.Context, c *Campaign, rows []Row, seeds int) (*Matrix, error) {
	m := &Matrix{Rows: rows, Against: make([]string, len(rows)), Strongest: make([][]string, len(rows))}
	m.Cells = algo.Map(rows, func(Row) map[string]*Cell { return map[string]*Cell{} })
	for round := range 4 {
		var cases []Case
		var of []int
		for i, r := range rows {
			if round > 0 && (r.Correct || m.caught(i)) {
				continue
			}
			for _, p := range r.Columns {
				for s := range seeds {
					cases = append(cases, Case{Store: r.Store, Bug: r.Bug, Options: r.Options, Faults: p, Seed: uint64(round*seeds + s + 1)})
					of = append(of, i)
				}
			}
		}
		results, err := c.Run(ctx, cases)
		// The results are in the order of the cases, but an interrupt leaves gaps.
		next := 0
		for _, r := range results {
			for cases[next].Name() != r.Name() {
				next++
			}
			m.add(of[next], r)
			next++
		}
		if err != nil || len(results) < len(cases) {
			return m, cmp.Or(err, context.Cause(ctx))
		}
	}
	return m, nil
}

func (m *Matrix) caught(row int) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(m.Cells[row])), func(c *Cell) bool { return c.Violations > 0 })
}

func (m *Matrix) add(row int, r CaseResult) {
	c := cmp.Or(m.Cells[row][r.Faults], &Cell{})
	m.Cells[row][r.Faults] = c
	if r.Cuts > 0 && r.Served == 0 {
		c.Mute++
	}
	if r.Verdict != report.Violation {
		c.Why = cmp.Or(c.Why, r.Why)
	}
	if r.Verdict == report.Unavailable && m.Rows[row].Unavailable {
		r.Verdict = report.Violation
	}
	c.add(r)
	m.Against[row] = cmp.Or(r.Against, m.Against[row])
	if m.Strongest[row] == nil && len(r.Strongest) > 0 {
		m.Strongest[row] = r.Strongest
	}
}

// Broken lists what the matrix asserts and does not show. Vacuous: faults were
// asked for, and in no run of a column was one seen to work.
func (m *Matrix) Broken() (broken []string, vacuous bool) {
	say := func(format string, args ...any) { broken = append(broken, fmt.Sprintf(format, args...)) }
	for i, r := range m.Rows {
		for _, p := range r.Columns {
			c := m.Cells[i][p]
			if c == nil {
				say("%s under %s did not run", r.name(), p)
				continue
			}
			switch {
			case c.Errors > 0:
				say("%s under %s: %d of %d runs failed: %s", r.name(), p, c.Errors, c.Runs, c.Why)
			case c.Unknown > 0:
				say("%s under %s: %d of %d runs undecided: %s", r.name(), p, c.Unknown, c.Runs, c.Why)
			case c.Crashed > 0 && r.Bug == "":
				say("%s under %s: %d of %d runs crashed: %s", r.name(), p, c.Crashed, c.Runs, c.Why)
			case c.Unavailable > 0 && r.Bug == "":
				say("%s under %s: %d of %d runs did not recover: %s", r.name(), p, c.Unavailable, c.Runs, c.Why)
			case c.Violations > 0 && (r.Correct || slices.Contains(r.Clean, p)):
				say("%s under %s: unexpected violation in %d of %d runs", r.name(), p, c.Violations, c.Runs)
			case c.Violations < c.Runs && slices.Contains(r.Always, p):
				say("%s under %s: caught in only %d of %d runs, expected all", r.name(), p, c.Violations, c.Runs)
			}
			if r.Majority && c.Mute > 0 {
				say("%s under %s: the majority side of the partitions got no response in %d of %d runs", r.name(), p, c.Mute, c.Runs)
			}
			if c.Vacuous == c.Runs {
				vacuous = true
				say("%s under %s is vacuous: %s", r.name(), p, c.Why)
			}
		}
		if !r.Correct && !m.caught(i) {
			say("%s was never caught", r.name())
		}
	}
	return broken, vacuous
}

// Print writes the matrix: rows by store and bug, columns by profile. It leaves out the rows and columns
// in which no run has ended, as after an interrupt.
func (m *Matrix) Print(out io.Writer) error {
	var columns []string
	for i, r := range m.Rows {
		for _, p := range r.Columns {
			if m.Cells[i][p] != nil && !slices.Contains(columns, p) {
				columns = append(columns, p)
			}
		}
	}
	if len(columns) == 0 {
		return nil
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w,
		"store\t%s\tchecked against\tstill holds\n", strings.ReplaceAll(strings.Join(columns, "\t"), "none", "healthy"))
	for i, r := range m.Rows {
		if len(m.Cells[i]) == 0 {
			continue
		}
		fmt.Fprintf(w, "%s", r.name())
		for _, p := range columns {
			fmt.Fprint(w, "\t")
			if c := m.Cells[i][p]; c != nil {
				fmt.Fprint(w, c)
			}
		}
		fmt.Fprintf(w, "\t%s\t%s\n", inWords(m.Against[i]), strings.Join(m.Strongest[i], " "))
	}
	return w.Flush()
}

// inWords writes CaseResult.Against for people. The name of a level may have a + too.
func inWords(against string) string {
	for i := len(against); i > 0; i = strings.LastIndex(against[:i], "+") {
		if _, err := consistency.LookupLevel(against[:i]); err == nil && i < len(against) {
			return against[:i] + ", with oracle " + strings.ReplaceAll(against[i+1:], "+", " and ")
		} else if err == nil {
			break
		}
	}
	return against
}
