package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/consistency"
)

const isolationIntro = `
# Isolation levels

These apply to transactions; [TRANSACTIONS.md](TRANSACTIONS.md) is the guide. At every level a transaction sees its own
writes. "Older" refers to the commit order, which begins with the initial state. None of these levels is local.

![The hierarchy of isolation levels, stronger ones higher](isolation.svg)
`

// isolation is what the part on isolation levels is made from.
type isolation struct {
	chart   *consistency.Chart
	between map[consistency.ChartEdge]string // a history that only the weaker level allows
}

// newIsolation reads the examples, each of which names the strongest levels that it keeps.
func newIsolation(root string) (*isolation, error) {
	c, err := consistency.DrawIsolationChart()
	if err != nil {
		return nil, err
	}
	d := &isolation{c, map[consistency.ChartEdge]string{}}
	paths, _ := filepath.Glob(filepath.Join(root, "testdata", "isolation", "*.edn"))
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		_, holds, _ := strings.Cut(string(text), "; holds:")
		holds, _, _ = strings.Cut(holds, "\n")
		allows := func(node int) bool {
			return slices.ContainsFunc(strings.Fields(holds), func(l string) bool { return consistency.Implies(l, d.name(node)) })
		}
		for _, e := range c.Edges {
			if allows(e.To) && !allows(e.From) && d.between[e] == "" {
				d.between[e] = filepath.Base(path)
			}
		}
	}
	for _, e := range c.Edges {
		if d.between[e] == "" {
			return nil, fmt.Errorf("no history in testdata/isolation separates %s from %s", d.name(e.From), d.name(e.To))
		}
	}
	return d, nil
}

func (d *isolation) name(node int) string { return d.chart.Nodes[node].Levels[0] }

func (d *isolation) markdown() string {
	link := func(file string) string {
		return fmt.Sprintf("[%s](../testdata/isolation/%s)", strings.TrimSuffix(file, ".edn"), file)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nAll of them allow %s, and none allows %s.\n", isolationIntro, link("serial.edn"), link("write-cycle.edn"))
	for _, l := range consistency.Levels() {
		if !consistency.IsIsolation(l.Name) {
			continue
		}
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\nSource: %s.\n\n", l.Name, l.Doc, l.Source)
		for _, e := range d.chart.Edges {
			switch l.Name {
			case d.name(e.To):
				fmt.Fprintf(&b, "- `%s` is stronger. Allowed here and not there: %s.\n", d.name(e.From), link(d.between[e]))
			case d.name(e.From):
				fmt.Fprintf(&b, "- `%s` is weaker. Allowed there and not here: %s.\n", d.name(e.To), link(d.between[e]))
			}
		}
	}
	return b.String()
}
