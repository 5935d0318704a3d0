package cmd

// This file lays out the flags in --help. Some subcommands have dozens of flags, so their help lists the most
// used ones first, and the others under headings by topic. The usage template in root.go calls flagHelp.

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
)

// helpGroup is a heading of --help with its flags or subcommands.
type helpGroup struct {
	title string
	names string // in the order of the help, separated by spaces
}

// commonFlags maps each subcommand that has too many flags for one list to the flags that its help shows first.
var commonFlags = map[string]string{
	"bench":   "only html budget oracle level max-staleness model",
	"check":   "model level dry-run oracle max-staleness staleness init key html json verbose",
	"convert": "out to model map",
	"oracles": "suggest try explain-plan model level",
	"report":  "as level oracle max-staleness staleness verbose",
	"run":     "store cluster url target workload faults duration seed expect out",
	"sweep":   "store cluster target workload faults seeds time-limit duration parallel expect out",
	"verify":  "model-command map budget",
}

// flagGroups are the headings for the other flags of those subcommands. A subcommand shows the flags that it
// has.
var flagGroups = []helpGroup{
	{"The store", "endpoint disposable bug option server nodes"},
	{"Load", "clients moving-clients keys values mix rate ops think timeout"},
	{"Faults", "schedule repeat network strict-fsync allow-crashes recover-within allow-unavailable converge"},
	{"Measuring", "seeds rival rival-seeds rival-timeout quick update baseline one"},
	{"Measuring hints", "paper long record-for record"},
	{"Reading the history", "format map together ignore keyed async strict"},
	{"What the history means", "init answer nil-read fail-cas numeric order ties clock-error sessions"},
	{"Checking", "model model-command level oracle max-staleness pending-expires key " +
		"durable require allow expect online shrink fail-fast"},
	{"Continuous checking", "follow keep-going metrics max-history"},
	{"Output", "json verbose quiet explain anomalies staleness junit counterexample proof color keep-data csv svg out"},
	{"Limits and algorithms", "budget max-memory max-states workers engine split debug"},
	{"Shards and schedulers", "shard on shards max-running sbatch image volume"},
}

func init() { cobra.AddTemplateFunc("flagHelp", flagHelp) }

// flagHelp returns the text that lists the flags of cmd. A flag appears in the first group that names it. Flags
// that no group names come last.
func flagHelp(cmd *cobra.Command) string {
	// While cobra builds this text, it points the output of cmd at a buffer, so only the root has the terminal.
	width := cli.TextWidth(cmd.Root().OutOrStdout())
	var sections []string
	listed := map[string]bool{}
	addSection := func(title string, names []string) {
		set := pflag.NewFlagSet(title, pflag.ContinueOnError)
		set.SortFlags = false
		for _, name := range names {
			if f := cmd.Flags().Lookup(name); f != nil && !listed[name] {
				listed[name] = true
				set.AddFlag(forHelp(cmd, f))
			}
		}
		if set.HasAvailableFlags() {
			sections = append(sections, fmt.Sprintf("%s:\n%s", title, set.FlagUsagesWrapped(width)))
		}
	}
	lastTitle := "Flags"
	if common, ok := commonFlags[cmd.Name()]; ok {
		addSection("Common flags", strings.Fields(common))
		for _, g := range flagGroups {
			addSection(g.title, strings.Fields(g.names))
		}
		lastTitle = "Other flags"
	}
	var all []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { all = append(all, f.Name) })
	addSection(lastTitle, all)
	return strings.TrimRight(strings.Join(sections, "\n"), "\n")
}
