package cmd

import (
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/oracles"
)

const oraclesHelp = `A hint is a value that a store returns with a result, such as a log index or a
revision. An oracle derives the order of operations from these hints, so that
Pinyon need not search for it. Besides using the built-in oracles, you can
define one in YAML. This overview shows many keys; a real oracle needs only a
few of them, and must list each hint that it reads under fields:

  oracle: my-store            # shown in explanations
  version: 1
  fields: {index: int}        # the hints it reads: int, string, [int] or {string: int}
  order_by: index             # or {write: index, read: applied}, or [term, index]
  ties: write_before_read     # concurrent | write_before_read | read_before_write
  reads: exact                # exact | at-least | at-most: which writes a read saw
  scope: key                  # key | all
  idle_writes: new            # new | same | unseen: the number of a write that changes nothing
  deletes: continue           # continue | restart: the numbers of a key after a delete
  hard:                       # rules over two operations a and b
    - a.kind == "write" && b.kind == "read" && a.index <= b.index
    - a.ts + a.err < b.ts - b.err
    - a.clock < b.clock                             # objects compare as vector clocks
    - "all s in a.seqs: a.seqs[s] < b.seqs[s]"      # or some, at least 2 of, at most 2 of
  soft: [a.ts < b.ts]         # what to try first; never changes the verdict
  unique: index               # no two acknowledged writes may share this hint
  reads_from: {read: version, write: index}         # names the write that a read saw
  deps: {replica: replica, inst: inst, deps: deps, seq: seq}   # a dependency graph
  staleness: {write: index, read: applied, entries: 3, time: 100ms}

Use it with pinyon check FILE --oracle my-store.yaml. To turn off the oracles
that a history's header names, use --oracle none. A built-in oracle takes the
store's design after its name, as in --oracle key-version:deletes=restart.
docs/guides/writing-an-oracle.md has a tutorial.

--suggest takes the history of a correct run, and prints the strongest oracle
that it obeys. That is only a guess, so confirm it against the store's
documentation. If there is nothing to suggest, the exit status is 3, or 1 if the
history has a violation even without hints.

--try counts, for each rule of an oracle, the operations that have the hints it
needs, and the concurrent pairs that it orders. It then prints the verdict, and
exits with the status that pinyon check would.

--explain-plan shows how each rule is evaluated. A rule that has to compare
every pair of operations scales to thousands of operations. Other rules scale to
millions.`

func (a *app) oraclesCommand() *cobra.Command {
	plan, f := false, &draftFlags{}
	cmd := &cobra.Command{
		Use:   "oracles [NAME|FILE]",
		Short: "List, draft and try oracles, which order operations by their hints",
		Example: `  pinyon oracles
  pinyon oracles etcd
  pinyon oracles --suggest runs/latest > my-store.yaml
  pinyon oracles my-store.yaml --try runs/latest
  pinyon oracles my-store.yaml     # check that a file loads
  pinyon oracles my-store.yaml --explain-plan`,
		Long: oraclesHelp,
		Args: args(func(cmd *cobra.Command, names []string) error {
			if f.suggest != "" || f.try != "" {
				return nil // draft counts them
			}
			return cobra.MaximumNArgs(1)(cmd, names)
		}, "at most one name"),
		ValidArgsFunction: completeOne(oracleNames, noFile),
		RunE: func(cmd *cobra.Command, names []string) error {
			switch {
			case plan && (f.suggest != "" || f.try != ""):
				return cli.Usagef("--explain-plan reads no history; it cannot be used with --suggest or --try")
			case !plan && cli.Given(cmd).Without("explain-plan").Flags() != "":
				return a.draft(cmd, f, names)
			case plan && (len(names) == 0 || !pinyon.IsFile(names[0])):
				return cli.Usagef("--explain-plan takes a YAML file, such as pinyon oracles my-store.yaml --explain-plan")
			case plan:
				return a.explainPlan(names[0])
			case len(names) == 0:
				a.PrintSections(cli.Section{Title: "Oracles", Rows: oracleLines()})
				return nil
			}
			return a.oracle(names[0])
		},
	}
	cmd.Flags().BoolVar(&plan, "explain-plan", false, "show how each rule of a YAML oracle is evaluated")
	cmd.Flags().SortFlags = false
	f.add(cmd)
	a.completeFlags(cmd)
	return cmd
}

// explainPlan prints the plan of an oracle file.
func (a *app) explainPlan(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return cli.MissingFile(err)
	}
	lines, all, err := oracles.Plan(path, text)
	if err != nil {
		return &cli.Status{Code: cli.ExitMalformed, Err: err}
	}
	var rows [][2]string
	pairs := false
	for _, l := range lines {
		words := l.Class + ": " + l.Why
		if l.Strong != "" {
			words = l.Strong + " " + words
		}
		if l.Pairs {
			pairs = true
			words += "; tries every pair"
		}
		rows = append(rows, [2]string{l.Rule, words})
	}
	a.PrintList(rows)
	switch of := map[bool]string{true: "n operations", false: "n operations of one key"}[all]; {
	case pairs:
		a.Print("pairs tried: n*(n-1) for %s, or %d for 10,000 operations; check warns above %d\n", of, 10_000*9_999, oracles.ManyPairs)
	default:
		a.Print("pairs tried: none; sorting and indexing are enough\n")
	}
	return nil
}

func oracleLines() (rows [][2]string) {
	rows = algo.Map(pinyon.RegisteredOracles(), func(o order.Oracle) [2]string { return [2]string{o.Name, ownDoc} })
	for _, i := range oracles.Infos() {
		rows = append(rows, [2]string{i.Name, firstSentence(i.Doc)})
	}
	return rows
}

// oracle describes one, built in or in a file.
func (a *app) oracle(name string) error {
	if pinyon.IsFile(name) {
		d, err := pinyon.Options{Oracles: []string{name}}.Resolve(nil)
		if err != nil {
			return err
		}
		o := d.Oracles[0]
		a.Print("%s defines the oracle %s:\n\n%s\norders: %s\n", name, o.Name, o.Text, scopeWords(o))
		return nil
	}
	for _, o := range pinyon.RegisteredOracles() {
		if o.Name == name {
			a.Print("%s\n\n%s\n\nhints: %s\norders: %s\n", name, ownDoc, strings.Join(o.Hints, ", "), scopeWords(o))
			a.printAssumptions(o)
			return nil
		}
	}
	o, err := oracles.Lookup(name)
	if err != nil {
		return cli.Usagef("%v; pinyon oracles lists them", err)
	}
	base, _, _ := strings.Cut(name, ":") // bounds may follow
	for _, i := range oracles.Infos() {
		if i.Name == base {
			a.Print("%s\n\n%s\n\nhints: %s\n", i.Name, i.Doc, strings.Join(i.Hints, ", "))
		}
	}
	a.Print("orders: %s\n", scopeWords(o))
	a.printAssumptions(o)
	return nil
}

// printAssumptions lists what an oracle assumes about a store's hints, if it says so.
func (a *app) printAssumptions(o order.Oracle) {
	if len(o.Assumptions) > 0 {
		a.Print("assumes:\n")
	}
	separator := ":"
	if strings.Contains(o.Name, ":") { // settings follow the bounds
		separator = ","
	}
	for _, assumption := range o.Assumptions {
		a.Print("  %s\n", assumption.Text)
		if len(assumption.Alternatives) > 0 {
			outcome := "is checked again as"
			if assumption.Alternatives[0].OnlyIfStated {
				outcome = "says whether it would disappear"
			}
			a.Print("    Unless you state that (%s%s), a violation %s if:\n",
				o.Name+separator, assumption.Setting, outcome)
		}
		for _, other := range assumption.Alternatives {
			a.Print("      %s (%s)\n", other.Text, other.Setting)
		}
	}
	if len(o.Settings) > 0 {
		a.Print("stated: %s\n", strings.Join(o.Settings, ", "))
	}
}

// scopeWords says which operations an oracle compares with each other.
func scopeWords(o order.Oracle) string {
	switch {
	case o.AllKeys && len(o.ShardHints) > 0:
		return "operations with the same " + phrase.And(o.ShardHints) + ", whatever their keys"
	case o.AllKeys:
		return "operations across all keys"
	}
	return "operations of one key"
}

func oracleNames() []string {
	return phrase.Each(append(pinyon.RegisteredOracles(), oracles.Builtin()...), func(x order.Oracle) string { return x.Name })
}
