package page

// This file writes the HTML report of a sweep: many runs of the test harness, of several stores under
// several fault profiles, each with several seeds. The page has a grid of stores against fault
// profiles. Each cell counts its runs, and shows a small colored square, a mark, for each of them,
// which links to the run's own report. Below the grid, the runs that did not pass are listed in
// groups, by their anomaly or their verdict.
//
// The code turns a report.Sweep into a sweepDocument, which the template sweep.html prints. A field named
// Class is a CSS class, which chooses the color of a verdict.

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// WriteSweep writes the HTML report of a sweep, which links to the reports of its runs. dir is the directory
// that will hold it, so that the links can be relative. If dir is "", they are absolute.
func WriteSweep(w io.Writer, s *report.Sweep, dir string) error {
	return renderWithin(MaxSize, w, "sweep.html", func(l limits) (any, error) {
		return sweepBuilder{Sweep: s, dir: realPath(dir), limits: l}.document(), nil
	})
}

// sweepDocument is what sweep.html prints.
type sweepDocument struct {
	Title          string
	Verdict, Class string // of the whole sweep
	Source         string // the directories of the sweep
	Lead           string // the first paragraph
	Caveat         string // what the runs that passed did not test, and what to change
	Notices        []string

	Corner  string      // the heading of the grid's first column, which says what the rows are
	Tables  []gridTable // the grid
	Legend  []mark      // a sample of each verdict that the grid has
	Partial bool        // some runs have no mark, for lack of room

	Findings     []finding
	MoreFindings int // those that the page omits for lack of room
	Impacts      *sweepImpacts
	LogErrors    *messageTable

	Reached  []Fact // the events that the runs reached, and those that they never did
	Sections []groupSection
	Facts    []Fact // on how the sweep was run
}

// A heading labels a row or a column of the grid: a store or a fault profile. Only a store has a Variant, such
// as its options, and a Claim, the level that it was checked against.
type heading struct{ Name, Variant, Claim string }

// A gridTable has all rows of the grid, and some of its columns. A wide grid is printed as several such tables.
type gridTable struct {
	Columns []heading
	Rows    []gridRow
}

// maxTableColumns is the most columns of a gridTable, so that it fits the width of the page.
const maxTableColumns = 5

type gridRow struct {
	heading
	Cells []cell
}

// A cell has the runs of one store under one fault profile.
type cell struct {
	Column heading // repeated in the cell for narrow screens
	Class  string  // of its worst verdict
	Counts string  // such as "2 violations, 1 crash"; passes are counted only if all runs passed
	Total  int     // the number of all its runs if Counts leaves out passes, and otherwise 0
	Marks  []mark
	More   int // the runs without a mark
}

// A mark is the square that stands for one run in a cell. Text is the seed, and Label is for screen readers.
type mark struct{ Class, Text, Label, Link string }

// A groupSection has either the groups of anomalies, or those of other verdicts.
type groupSection struct {
	Title  string
	Groups []group
}

// A group lists the runs that have one kind of anomaly, or one verdict.
type group struct {
	Name, Class string
	Meaning     string     // a sentence that explains Name
	Where       string     // under which stores and faults the runs occurred
	Runs        []groupRun // those that are visible at first
	Folded      []groupRun // those that a click reveals
	More        int        // the runs that the page omits for lack of room
	Hidden      int        // len(Folded) + More
}

// A groupRun is a run in the list of a group. Text says what went wrong.
type groupRun struct{ Name, Link, Text string }

// A sweepBuilder makes the sweepDocument of a sweep within limits.
type sweepBuilder struct {
	*report.Sweep
	dir    string // where the page will be: an absolute path, or ""
	limits limits
}

// A verdictStyle says how the page shows a verdict of runs.
type verdictStyle struct {
	verdict   report.Outcome
	class     string // in the style sheet
	one, many string // the words after the count of one run, and of several
}

// verdictStyles has every verdict that a run can have, worst first.
var verdictStyles = []verdictStyle{
	{verdict: report.Violation, class: "violation", one: "violation", many: "violations"},
	{verdict: report.Crashed, class: "error", one: "crash", many: "crashes"},
	{verdict: report.Unavailable, class: "error unavailable", one: "unavailable", many: "unavailable"},
	{verdict: report.Failed, class: "error", one: "failed to run", many: "failed to run"},
	{verdict: report.Unknown, class: "unknown", one: "unknown", many: "unknown"},
	{verdict: report.Vacuous, class: "vacuous", one: "vacuous", many: "vacuous"},
	{verdict: report.NotCompleted, class: "missing", one: "not completed", many: "not completed"},
	{verdict: report.Consistent, class: "consistent", one: "passed", many: "passed"},
}

// severityRank returns the index of a verdict in verdictStyles, so 0 is the worst. A verdict that is not listed
// there counts as a run that failed.
func severityRank(verdict report.Outcome) int {
	if i := slices.IndexFunc(verdictStyles, func(s verdictStyle) bool { return s.verdict == verdict }); i >= 0 {
		return i
	}
	return severityRank(report.Failed)
}

// document returns the contents of the whole page.
func (b sweepBuilder) document() *sweepDocument {
	l := b.limits
	folders := strings.Join(b.Folders, ", ")
	d := &sweepDocument{
		Title:    b.title(),
		Verdict:  l.Short(string(b.Verdict)),
		Class:    verdictStyles[severityRank(b.Verdict)].class,
		Source:   l.Short(folders),
		Lead:     l.Long(b.Summary + "."),
		Notices:  l.Sentences(phrase.Each(b.Notices, capital)...),
		Sections: b.groupSections(),
	}
	b.addMissingFailover(d)
	b.addLosses(d)
	d.Findings = b.findings()
	d.MoreFindings = len(b.Findings) - len(d.Findings)
	d.Impacts = b.impacts()
	d.LogErrors = b.logErrors()
	// If there is no room for all, the events that never happened matter most, and they come last.
	for _, reach := range b.Reached[max(0, len(b.Reached)-l.Rows):] {
		d.Reached = append(d.Reached, Fact{Name: reach.Heading(), Value: l.Long(reach.String())})
	}
	if omitted := len(b.Reached) - len(d.Reached); omitted > 0 {
		d.Reached = append(d.Reached, Fact{Name: "not listed", Value: phrase.Count(omitted, "more event")})
	}
	b.addGrid(d)
	ops := int64(0)
	for i := range b.Runs {
		ops += b.Runs[i].Ops
	}
	d.Facts = []Fact{
		{Name: "directories", Value: l.Long(folders)},
		{Name: "operations", Value: phrase.Number(ops)},
	}
	if b.Settings != nil {
		d.Facts = append(d.Facts, Fact{Name: "settings", Value: l.Long(strings.Join(b.Settings, " "))})
	}
	return d
}

// title returns the heading of the page, such as "3 of 40 runs found a violation".
func (b sweepBuilder) title() string {
	count := map[report.Outcome]int{} // of runs, by verdict
	for i := range b.Runs {
		count[b.Runs[i].Verdict]++
	}
	violations := count[report.Violation]
	passed := count[report.Consistent]
	completed := len(b.Runs) - count[report.NotCompleted]
	ofCompleted := func(n int) string { return phrase.Number(n) + " of " + phrase.Counted(completed, "run", "runs") }
	switch {
	case violations > 0:
		return ofCompleted(violations) + " found a violation"
	case completed == 0:
		return "No run was completed"
	case passed < completed:
		return ofCompleted(completed-passed) + " did not pass"
	case b.Verdict != report.Consistent:
		return "Incomplete: " + ofCompleted(passed) + " passed so far"
	}
	return ofCompleted(passed) + " passed"
}

// addMissingFailover says beside the verdict if a store passed all its runs with faults although its leader never
// changed. Many bugs show only in a failover, and short faults cause none.
func (b sweepBuilder) addMissingFailover(d *sweepDocument) {
	var stores []string
	for _, reach := range b.Reached {
		didNotPass := func(r report.SweepRun) bool {
			return r.Store == reach.Store && !r.Passed() && r.Verdict != report.NotCompleted
		}
		passed := func(r report.SweepRun) bool { return r.Store == reach.Store && r.Passed() }
		passedAll := slices.ContainsFunc(b.Runs, passed) && !slices.ContainsFunc(b.Runs, didNotPass)
		if reach.Kind == report.EventLeaderChange && reach.Runs == 0 && passedAll {
			stores = append(stores, reach.Store)
		}
	}
	if stores == nil {
		return
	}
	names := b.limits.Short(phrase.And(stores))
	if b.Verdict == report.Consistent {
		d.Title += ", but no failover of " + names + " was tested"
	}
	d.Caveat = "In the runs of " + names + ", the leader was never seen to change. If the store should fail over, " +
		"make the faults last longer with --duration"
	if !slices.ContainsFunc(b.Runs, func(r report.SweepRun) bool { return r.Faults == "isolate-leader" }) {
		d.Caveat += ", and aim them at the leader with --faults isolate-leader"
	}
	d.Caveat += "."
}

// A gridAxis collects the stores, or the fault profiles, in the order in which they first appear.
type gridAxis struct {
	headings    []heading
	indexByName map[string]int32
}

// add returns the index of the store or profile with this name. If that is new, it gets the heading h.
func (a *gridAxis) add(name string, h heading) int {
	i, isNew := algo.Number(a.indexByName, name)
	if isNew {
		a.headings = append(a.headings, h)
	}
	if a.headings[i].Claim == "" { // a run that never ended has no claim, so a later run may have to supply it
		a.headings[i].Claim = h.Claim
	}
	return int(i)
}

// sortIntoCells returns the headings of the stores and of the fault profiles, and the runs of each pair of
// indexes into them.
func (b sweepBuilder) sortIntoCells() (stores, profiles []heading, runs map[[2]int][]*report.SweepRun) {
	storeAxis := gridAxis{indexByName: map[string]int32{}}
	profileAxis := gridAxis{indexByName: map[string]int32{}}
	runs = map[[2]int][]*report.SweepRun{}
	short := b.limits.Short
	for i := range b.Runs {
		r := &b.Runs[i]
		profileName := r.Faults
		if profileName == "none" {
			profileName = "no faults"
		}
		storeHeading := heading{Name: short(r.Store), Variant: short(r.Variant), Claim: short(r.Claim)}
		pair := [2]int{
			storeAxis.add(r.Subject(), storeHeading), // Subject is the store with its variant
			profileAxis.add(r.Faults, heading{Name: short(profileName)}),
		}
		runs[pair] = append(runs[pair], r)
	}
	return storeAxis.headings, profileAxis.headings, runs
}

// addGrid sets the fields of d that describe the grid.
func (b sweepBuilder) addGrid(d *sweepDocument) {
	stores, profiles, runs := b.sortIntoCells()
	// A page has more room downward than across. The stores get the rows, unless there are more profiles,
	// and more than the four that fit across comfortably.
	transposed := len(profiles) > max(len(stores), 4)
	rows := stores
	columns := profiles
	d.Corner = "store"
	if transposed {
		rows, columns = columns, rows
		d.Corner = "fault profile"
	}
	maxRows := b.limits.Rows
	maxColumns := maxRows / 4
	d.Partial = len(rows) > maxRows || len(columns) > maxColumns
	rows = head(rows, maxRows)
	columns = head(columns, maxColumns)
	for tableColumns := range slices.Chunk(columns, maxTableColumns) {
		d.Tables = append(d.Tables, gridTable{Columns: tableColumns})
	}

	// The grid has at most limits.Ops marks, which the cells that have runs share equally.
	usedCells := max(1, min(len(runs), len(rows)*len(columns)))
	marksPerCell := min(b.limits.Rows, b.limits.Ops/usedCells)
	ranksSeen := map[int]bool{}
	for i, rowHeading := range rows {
		var cells []cell
		for j, column := range columns {
			pair := [2]int{i, j}
			if transposed {
				pair = [2]int{j, i}
			}
			c := b.cell(runs[pair], marksPerCell, ranksSeen)
			c.Column = column
			d.Partial = d.Partial || c.More > 0
			cells = append(cells, c)
		}
		for k := range d.Tables {
			row := gridRow{heading: rowHeading, Cells: head(cells[k*maxTableColumns:], maxTableColumns)}
			d.Tables[k].Rows = append(d.Tables[k].Rows, row)
		}
	}
	for _, rank := range algo.SortedKeys(ranksSeen) {
		d.Legend = append(d.Legend, mark{Class: verdictStyles[rank].class, Text: verdictStyles[rank].one})
	}
}

// cell returns the cell that has these runs. The worst of them, up to maxMarks, get marks, which are sorted by
// seed. It adds the severityRank of every run to ranksSeen, for the legend.
func (b sweepBuilder) cell(runs []*report.SweepRun, maxMarks int, ranksSeen map[int]bool) (c cell) {
	countByRank := make([]int, len(verdictStyles))
	for _, r := range runs {
		countByRank[severityRank(r.Verdict)]++
	}
	var counts []string
	for rank, n := range countByRank {
		if n == 0 {
			continue
		}
		style := verdictStyles[rank]
		c.Class = cmp.Or(c.Class, style.class) // the first is the worst
		ranksSeen[rank] = true
		if style.verdict == report.Consistent && counts != nil {
			c.Total = len(runs) // "2 violations of 10" is shorter than "2 violations, 8 passed"
			break
		}
		counts = append(counts, phrase.Counted(n, style.one, style.many))
	}
	c.Counts = strings.Join(counts, ", ")
	c.More = max(0, len(runs)-maxMarks)

	worstFirst := func(x, y *report.SweepRun) int { return severityRank(x.Verdict) - severityRank(y.Verdict) }
	algo.SortStableFunc(runs, worstFirst)
	marked := slices.Clone(head(runs, maxMarks))
	algo.SortStableFunc(marked, func(x, y *report.SweepRun) int { return cmp.Compare(x.Seed, y.Seed) })
	for _, r := range marked {
		style := verdictStyles[severityRank(r.Verdict)]
		label := fmt.Sprintf("seed %d: %s", r.Seed, style.one)
		if r.Lost != nil {
			label += "; " + b.limits.Long(r.Lost.String())
		}
		c.Marks = append(c.Marks, mark{Class: style.class, Text: fmt.Sprint(r.Seed), Label: label, Link: b.link(r.Page)})
	}
	return c
}

// groupSections returns the lists of the runs that did not pass: first those with anomalies, then the others.
func (b sweepBuilder) groupSections() (sections []groupSection) {
	l := b.limits
	// Groups sorts the runs that did not pass into groups, and returns those of anomalies first.
	groups := head(b.Groups(), l.Rows)
	for _, g := range groups {
		title := "Runs that did not pass"
		if g.Anomaly {
			title = "Anomalies"
		} else if groups[0].Anomaly {
			title = "Other runs that did not pass"
		}
		if len(sections) == 0 || sections[len(sections)-1].Title != title {
			sections = append(sections, groupSection{Title: title})
		}
		// To bound the size of the page, all groups together list at most a third of limits.Ops runs.
		maxRuns := min(2*l.Rows, l.Ops/3/len(groups))
		last := &sections[len(sections)-1]
		last.Groups = append(last.Groups, b.group(g, maxRuns))
	}
	return sections
}

// addLosses adds a warning and a list of the runs that passed despite a loss to d, if there are any. They would
// appear in no other list.
func (b sweepBuilder) addLosses(d *sweepDocument) {
	lossy := report.SweepGroup{
		Name: string(report.Unknown), // for the color of a warning
		Meaning: "After recovery, no node showed some acknowledged writes. These runs passed " +
			"because the store's claim or a flag allows that.",
	}
	for _, r := range b.Runs {
		if r.Passed() && r.Lost != nil {
			r.Why = r.Lost.String()
			lossy.Runs = append(lossy.Runs, &r)
		}
	}
	if lossy.Runs == nil {
		return
	}
	list := b.group(lossy, b.limits.Rows)
	list.Name = "Lost writes"
	d.Sections = append(d.Sections, groupSection{Title: "Runs that passed with a warning", Groups: []group{list}})
	d.Notices = append(d.Notices, phrase.Counted(len(lossy.Runs), "run", "runs")+
		" passed although acknowledged writes were missing afterwards.")
}

const (
	initiallyShownRuns = 5 // of a group
	maxNamedCells      = 6 // in the sentence that says where a group's runs occurred
)

// group returns g for the page, with at most maxRuns of its runs.
func (b sweepBuilder) group(g report.SweepGroup, maxRuns int) group {
	l := b.limits
	out := group{
		Name:    l.Short(capital(g.Name)),
		Class:   "violation",
		Meaning: g.Meaning,
		Where:   l.Long(g.Where(maxNamedCells)),
		More:    max(0, len(g.Runs)-maxRuns),
	}
	if !g.Anomaly { // its name is a verdict
		style := verdictStyles[severityRank(report.Outcome(g.Name))]
		out.Name = capital(style.one)
		out.Class = style.class
	}
	out.Runs = algo.Map(head(g.Runs, maxRuns), func(r *report.SweepRun) groupRun { return b.groupRun(r, g.Name) })
	if len(out.Runs) > initiallyShownRuns+1 { // folding a single run would save no room
		out.Folded = out.Runs[initiallyShownRuns:]
		out.Runs = out.Runs[:initiallyShownRuns]
	}
	out.Hidden = len(g.Runs) - len(out.Runs)
	return out
}

// groupRun returns the entry of r in the group with this name. It describes the run's anomaly of that name, or
// else gives the reason for its verdict.
func (b sweepBuilder) groupRun(r *report.SweepRun, groupName string) groupRun {
	l := b.limits // l.Label is the most bytes of a name
	entry := groupRun{Name: l.Short(r.Name), Link: b.link(r.Page), Text: clip(r.Why, 2*l.Label)}
	i := slices.IndexFunc(r.Anomalies, func(a report.SweepAnomaly) bool { return a.Name == groupName })
	if i < 0 {
		return entry
	}
	a := r.Anomalies[i]
	entry.Text = l.Short(a.Title)
	if a.Key != "" {
		entry.Text += ", on key " + l.Short(a.Key)
		if entry.Link != "" && len(a.Key) <= l.Label {
			entry.Link += "#" + url.Values{"key": {a.Key}}.Encode() // opens the run's report at that key
		}
	}
	return entry
}

// link returns the URL of a file as seen from the page: a relative one if possible. It returns "" for "".
func (b sweepBuilder) link(file string) string {
	file = realPath(file)
	if file == "" {
		return ""
	}
	path := "/" + strings.TrimPrefix(filepath.ToSlash(file), "/") // a Windows path lacks the first slash
	if relative, err := filepath.Rel(b.dir, file); err == nil {
		path = "./" + filepath.ToSlash(relative)
	}
	return (&url.URL{Path: path}).EscapedPath()
}

// realPath makes a path absolute and resolves its symbolic links, so that a relative link
// between two such paths leads to the right file. It returns "" for "".
func realPath(path string) string {
	if path == "" {
		return ""
	}
	abs, _ := filepath.Abs(path)
	resolved, _ := filepath.EvalSymlinks(abs)
	return cmp.Or(resolved, abs)
}
