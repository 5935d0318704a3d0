package page

// This file adds to the HTML report of a sweep what its runs have in common: the findings, what each kind of fault did
// to the store, and the errors in the nodes' logs.

import (
	"fmt"
	"slices"

	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// A finding is a report.SweepFinding as the page shows it.
type finding struct {
	Title, Class string
	Where        string // how many runs of which store
	Facts        []Fact // what the runs share
	Shortest     groupRun
	Replay       string
	Others       []groupRun
	More         int // the runs that the page omits for lack of room
}

// sweepImpacts is the section on what the faults did.
type sweepImpacts struct {
	Worst string // names the kind of fault that hurt most, or is ""
	Lead  string // what it did, or else that no fault did harm
	Table *impactTable
}

// pagesByRun maps the name of each run to the file of its report, or to "".
func (b sweepBuilder) pagesByRun() map[string]string {
	pages := map[string]string{}
	for i := range b.Runs {
		pages[b.Runs[i].Name] = b.Runs[i].Page
	}
	return pages
}

// findings returns the findings that fit the page.
func (b sweepBuilder) findings() (list []finding) {
	l := b.limits
	pages := b.pagesByRun()
	entry := func(name string) groupRun { return groupRun{Name: l.Short(name), Link: b.link(pages[name])} }
	for _, f := range head(b.Findings, l.Rows/2) {
		style := verdictStyles[severityRank(f.Verdict)]
		runs := phrase.Counted(len(f.Runs), "run", "runs")
		out := finding{
			Title:    clip(capital(f.Title), 2*l.Label),
			Class:    style.class,
			Where:    l.Short(fmt.Sprintf("%s, in %s of %s", capital(style.one), runs, f.Store)),
			Shortest: entry(f.Shortest),
			Replay:   l.Long(f.Replay),
		}
		out.Shortest.Text = l.Long(f.Schedule)
		faults, settings, rest := f.InCommon()
		for _, fact := range []Fact{{"all after", faults}, {"all with", settings}, {"in common", rest}} {
			if fact.Value != "" {
				out.Facts = append(out.Facts, Fact{Name: fact.Name, Value: l.Long(fact.Value)})
			}
		}
		others := slices.DeleteFunc(slices.Clone(f.Runs), func(name string) bool { return name == f.Shortest })
		out.Others = algo.Map(head(others, l.Rows/5), entry)
		out.More = len(others) - len(out.Others)
		list = append(list, out)
	}
	return list
}

// impacts returns the section on what the faults did, or nil if no run has measured a fault.
func (b sweepBuilder) impacts() *sweepImpacts {
	l := b.limits
	kinds := b.Impacts()
	if len(kinds) == 0 {
		return nil
	}
	pages := b.pagesByRun()
	severalStores := slices.ContainsFunc(kinds, func(k report.KindImpact) bool { return k.Store != kinds[0].Store })
	var rows []impactRow
	for _, k := range kinds {
		row := impactRow{Name: l.Short(k.Label), Note: phrase.Counted(k.Faults, "fault", "faults")}
		if severalStores {
			row.Name = l.Short(k.Label + " on " + k.Store)
		}
		if k.WorstFault != "" {
			row.Detail = "worst case: " + l.Short(k.WorstFault)
		}
		if k.Mixed {
			row.Note += "; each overlapped another fault or outage"
		} else if k.Overlapped > 0 {
			row.Note += ", not counting " + phrase.Number(k.Overlapped) + " that overlapped another fault or outage"
		}
		for i, spread := range []report.Spread{k.WritesUnavailable, k.ReadsUnavailable, k.Recovery} {
			row.Bars[i] = newSpreadBar(spread)
			row.Bars[i].Link = b.link(pages[spread.WorstRun])
		}
		rows = append(rows, row)
	}
	section := &sweepImpacts{Lead: "No fault caused an outage of a whole store, or a measurable recovery time."}
	if worst := kinds[0]; worst.Harmful() {
		rows[0].Worst = true
		section.Worst = "The fault that hurt availability most was " + rows[0].Name + "."
		section.Lead = capital(worst.Harm()) + "."
	}
	section.Table = newImpactTable(rows, l)
	return section
}

// logErrors returns the first error in the logs of each run, or nil if no run had one.
func (b sweepBuilder) logErrors() *messageTable {
	runs := b.RunsWithLogErrors()
	if len(runs) == 0 {
		return nil
	}
	shown := head(runs, b.limits.Rows/5)
	table := &messageTable{More: len(runs) - len(shown)}
	for _, r := range shown {
		row := newMessageRow(r.Statistics.LogErrors[0], b.limits)
		row.Where = b.limits.Short(row.Where + " in " + r.Name)
		row.Link = b.link(r.Page)
		table.Rows = append(table.Rows, row)
	}
	return table
}
