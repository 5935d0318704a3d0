package page

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Index lists several histories, worst first. The zero value is empty.
type Index struct{ entries []entry }

type entry struct {
	Path, Link string
	Kind, Text string
	Ops, Bad   int // operations, and keys with a violation
}

// Add lists a history, and keeps no reference to it. file is the path of its page
// relative to the index, with slashes; "" if it has none, as when in.Err is set.
func (x *Index) Add(in *report.Input, file string) {
	e := entry{Path: in.Path, Kind: "error", Text: fmt.Sprint(in.Err)}
	if file != "" {
		e.Link = (&url.URL{Path: "./" + file}).EscapedPath()
	}
	if v := in.Verdict; v != nil {
		verdict, summary := in.Outcome()
		e.Kind = verdict.Kind().String()
		e.Text = strings.TrimPrefix(summary, e.Kind+": ")
		counts := in.CheckedCounts()
		e.Ops = counts.OK + counts.Fail + counts.Info
		e.Bad = algo.Count(v.Parts, func(p spec.Part) bool { return p.Kind == spec.Violation })
	}
	if p := in.FirstViolation(); p != nil {
		e.Text = in.Headline(p) + ": " + in.Anomaly(p).Title
	}
	x.entries = append(x.entries, e)
}

// Write writes the index.
func (x *Index) Write(w io.Writer) error {
	all := slices.Clone(x.entries)
	algo.SortStableFunc(all, func(a, b entry) int { return cmp.Or(severity[b.Kind]-severity[a.Kind], b.Bad-a.Bad) })
	failed := algo.Count(all, func(e entry) bool { return e.Kind != spec.Consistent.String() })
	title := fmt.Sprintf("%s of %s histories did not pass", phrase.Number(failed), phrase.Number(len(all)))
	if failed == 0 {
		title = fmt.Sprintf("%s of %[1]s histories passed", phrase.Number(len(all)))
	}
	return renderWithin(MaxSize, w, "index.html", func(l limits) (any, error) {
		rows := slices.Clone(head(all, l.Ops))
		for i, e := range rows {
			rows[i].Path, rows[i].Text = l.Short(e.Path), l.Long(e.Text)
		}
		return map[string]any{"Title": title, "Rows": rows, "More": len(all) - len(rows)}, nil
	})
}
