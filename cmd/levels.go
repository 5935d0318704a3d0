package cmd

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/docs"
	"pinyon/internal/phrase"
)

func (a *app) levelsCommand() *cobra.Command {
	markdown, svg := false, false
	cmd := &cobra.Command{
		Use:   "levels [NAME|FILE]",
		Short: "List the consistency levels",
		Example: `  pinyon levels
  pinyon levels bounded-staleness
  pinyon levels cached-reads.yaml  # check that a file loads`,
		Long: `A consistency level says in which orders a store may appear to perform
operations. Select one with pinyon check FILE --level NAME.

To limit how stale reads may be, use --max-staleness BOUND instead of --level.
It differs from the level bounded-staleness; docs/reference/levels.md
explains how.

You can join session guarantees with +, as in monotonic-reads+monotonic-writes.
They must then all hold under the same order of writes.

pinyon levels NAME shows a level's parameters, definition and source, and
whether keys can be checked separately. It also lists the next stronger and
weaker levels, with example histories that tell them apart.

docs/guides/choosing-a-level.md helps you choose a level, and
docs/reference/levels.md has a chart of all of them. A YAML file can give each
kind of operation its own level (see docs/reference/custom-levels.md).`,
		Args:              args(cobra.MaximumNArgs(1), "at most one name"),
		ValidArgsFunction: completeOne(levelNames, noFile),
		RunE: func(_ *cobra.Command, names []string) error {
			switch {
			case len(names) == 1 && pinyon.IsFile(names[0]):
				return a.levelFile(names[0])
			case len(names) == 1:
				l, err := levelInfo(names[0])
				if err != nil {
					return err
				}
				a.Print("%s", levelText(l))
			case svg:
				a.Print("%s", docs.LevelsChart)
			case markdown:
				a.Print("%s", docs.Levels)
			default:
				a.PrintSections(levelSections()...)
				a.Print("\n")
				a.PrintParagraph("pinyon levels NAME has the full definition, " +
					"and docs/guides/choosing-a-level.md helps you choose.")
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&markdown, "markdown", false, "print all levels as Markdown (docs/reference/levels.md)")
	cmd.Flags().BoolVar(&svg, "svg", false, "print the hierarchy as SVG (docs/reference/levels.svg)")
	return cmd
}

func levelInfos() (own []consistency.Info) {
	for _, l := range pinyon.RegisteredLevels() {
		own = append(own, consistency.Info{Name: l.Name, Doc: cmp.Or(l.Doc, ownDoc), Source: cmp.Or(l.Source, "this program"), Local: l.Local, WhyLocal: cmp.Or(l.WhyLocal, "its definition says so")})
	}
	return append(own, consistency.Levels()...)
}

func levelNames() []string {
	own := phrase.Each(pinyon.RegisteredLevels(), func(l consistency.Level) string { return l.Name })
	return append(own, consistency.Names()...)
}

// levelInfo describes the level with this name, its parameters given or not.
func levelInfo(name string) (consistency.Info, error) {
	base, _, _ := strings.Cut(name, ":")
	for _, l := range levelInfos() {
		if l.Name == base {
			return l, nil
		}
	}
	if base == "max-staleness" { // consistency.Levels omits it, since it has a flag of its own
		l, err := consistency.MaxStaleness("0")
		return consistency.Info{Name: base, Params: ":N | :DURATION | :N,DURATION", Doc: l.Doc, Source: l.Source, Local: l.Local, WhyLocal: l.WhyLocal}, err
	}
	level, err := consistency.LookupLevel(name) // the short names
	if err != nil {
		return consistency.Info{}, cli.Usagef("%v", err)
	}
	if strings.Contains(level.Name, "+") { // not every conjunction is listed
		return consistency.Info{Name: level.Name, Doc: level.Doc, Source: level.Source, WhyLocal: level.WhyLocal}, nil
	}
	return levelInfo(level.Name)
}

// levelFile describes the level of a file.
func (a *app) levelFile(path string) error {
	d, err := pinyon.Options{Level: path}.Resolve(nil)
	if err != nil {
		return err
	}
	l := d.Level
	a.Print("%s: %s\n\n%s\nlocal: %s\n", path, l.Name, l.Text(), locality(l.Local))
	return nil
}

// levelSections returns the list of levels, grouped by their kind.
func levelSections() []cli.Section {
	own := cli.Section{Title: "Added by this program"}
	singleOrder := cli.Section{Title: "One order for all operations"}
	staleness := cli.Section{
		Title: "Bounded staleness (docs/reference/levels.md has the difference)",
		Rows: [][2]string{{"--max-staleness BOUND", "A flag to use instead of --level. No read is staler than " +
			"BOUND: a time (200ms), a number of acknowledged writes (3), or both. " +
			"Only monotonic-reads and read-your-writes can be added with --level."}},
	}
	causal := cli.Section{Title: "Causal consistency and session guarantees"}
	other := cli.Section{Title: "Other levels for single operations"}
	isolation := cli.Section{Title: "Isolation levels, for transactions"}
	for i, l := range levelInfos() {
		section := &other
		switch l.Name {
		case "linearizable", "sequential", "ordered-sequential", "real-time-writes", "regular-sequential",
			"single-order", "prefix-sequential":
			section = &singleOrder
		case "bounded-staleness", "k-linearizability", "prefix-staleness", "cosmos-docs", "cosmos-tla2018", "cosmos-tla2022":
			section = &staleness
		case "pram", "causal-memory", "causal-convergence", "causal", "session", "read-your-writes",
			"read-your-writes+monotonic-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads":
			section = &causal
		}
		switch {
		case i < len(pinyon.RegisteredLevels()): // levelInfos lists these first
			section = &own
		case consistency.IsIsolation(l.Name):
			section = &isolation
		}
		params, _, _ := strings.Cut(l.Params, " ") // the first form; the full description has all
		section.Rows = append(section.Rows, [2]string{l.Name + params, firstSentence(l.Doc)})
	}
	return []cli.Section{own, singleOrder, staleness, causal, other, isolation}
}

func locality(local bool) string {
	if local {
		return "yes, each key can be checked separately"
	}
	return "no, all keys must be checked together"
}

func levelText(l consistency.Info) string {
	text := fmt.Sprintf("%s%s\n\n%s\n\nsource: %s\nlocal: %s\nbecause: %s\n", l.Name, l.Params, l.Doc, l.Source, locality(l.Local), l.WhyLocal)
	if neighbors := docs.Neighbors(l.Name); neighbors != "" {
		text += "\nEach history below satisfies the weaker of two levels, but not the stronger.\n" +
			"The files are in Pinyon's repository and release archives.\n" + neighbors
	}
	return text
}
