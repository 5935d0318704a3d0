package cmd

// This file defines "pinyon simulate". A protocol is a model of a distributed algorithm, written in Go as a
// state machine. Package simulate explores the protocol's executions, and checks the history of each. No real
// store is involved.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/harness/simulate"
	"pinyon/internal/output"
)

// protocols are the protocols that the command knows: the built-in ones, and those from WithProtocol.
var protocols = simulate.Builtin()

// WithProtocol adds a protocol to "pinyon simulate", under its Name, or under "custom" if it has none.
func WithProtocol[S any](p simulate.Protocol[S]) Option {
	return Option{
		register: func() error {
			if name, _ := p.About(); slices.Contains(protocolNames(), name) {
				return fmt.Errorf("duplicate protocol %q", name)
			}
			p.Doc = cmp.Or(p.Doc, ownDoc) // a stock description: "Defined by this program."
			protocols = append(protocols, p)
			return nil
		},
	}
}

func protocolNames() (names []string) {
	for _, p := range protocols {
		name, _ := p.About()
		names = append(names, name)
	}
	return names
}

// simulateFlags are the flags of "pinyon simulate".
type simulateFlags struct {
	simulate.Options               // the flags that package simulate takes as they are
	budget           time.Duration // the time limit; 0: none
	json             bool
	counterexample   string // the file for the history of a violation; "": none
}

func (a *app) simulateCommand() *cobra.Command {
	var f simulateFlags
	c := &cobra.Command{
		Use:   "simulate [PROTOCOL]",
		Short: "Search for a violation in a protocol design written in Go",
		Long: `Explores the possible runs of a protocol that is written as a state machine in
Go, and checks the history of each run. No real store is involved. By default it
tries every run of up to --depth steps, shortest first. With --walks, it samples
random runs.

Without an argument, it lists the protocols. To write your own, see
docs/guides/simulating-a-protocol.md.`,
		Example: `  pinyon simulate redis-wait
  pinyon simulate redis-wait --walks 400000 --depth 15 --seed 7
  pinyon simulate redis-wait --level all`,
		Args:              args(cobra.MaximumNArgs(1), "at most one protocol"),
		ValidArgsFunction: completeOne(protocolNames, noFile),
		RunE: func(c *cobra.Command, names []string) error {
			switch given := c.Flags().Changed; {
			case len(names) == 0 && c.Flags().NFlag() == 0:
				a.listProtocols()
				return nil
			case len(names) == 0:
				return cli.Usagef("missing protocol; pinyon simulate lists them")
			case given("walks") && f.Walks < 1, given("depth") && f.Depth < 1, f.MaxStates < 1:
				return cli.Usagef("--walks, --depth and --max-states must be positive")
			case f.budget < 0:
				return cli.Usagef("--budget must not be negative")
			case given("seed") && !given("walks"):
				return cli.Usagef("--seed requires --walks, e.g. --walks 100000")
			case given("max-states") && given("walks"):
				return cli.Usagef("--max-states does not apply to --walks")
			}
			return a.simulate(names[0], &f)
		},
	}
	fs := c.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.Level, "level", "",
		"consistency level: a name from pinyon levels, a YAML file, or all (default: the protocol's)")
	fs.StringVar(&f.NilRead, "nil-read", "absent", "what a read of null means: absent or unknown")
	fs.IntVar(&f.Depth, "depth", 0, fmt.Sprintf("take at most N steps in a run (default %d, or %d with --walks)",
		simulate.DefaultDepth, simulate.DefaultWalkDepth))
	fs.IntVar(&f.Walks, "walks", 0, "sample N random runs instead of trying all runs")
	fs.Uint64Var(&f.Seed, "seed", 1, "random seed for the walks")
	fs.DurationVar(&f.budget, "budget", consistency.DefaultTimeout, "time limit; 0 for no limit")
	fs.IntVar(&f.MaxStates, "max-states", simulate.DefaultMaxStates,
		"keep at most N explored states in memory; states with different histories count separately")
	fs.IntVar(&f.Workers, "workers", 0, "use N goroutines (default: one per CPU)")
	fs.BoolVar(&f.json, "json", false, "print the result as one JSON document")
	fs.StringVar(&f.counterexample, "counterexample", "",
		"write the history of the violation to FILE, for pinyon check")
	return c
}

// listProtocols prints the name and the description of each protocol.
func (a *app) listProtocols() {
	var rows [][2]string
	for _, p := range protocols {
		name, doc := p.About()
		rows = append(rows, [2]string{name, doc})
	}
	a.PrintList(rows)
}

// simulate explores the protocol with the given name, and prints the result. The error carries the exit status,
// which may be 0.
func (a *app) simulate(name string, f *simulateFlags) error {
	i := slices.Index(protocolNames(), name)
	if i < 0 {
		return cli.Usagef("unknown protocol %q%s", name,
			cli.DidYouMean(name, protocolNames(), "pinyon simulate lists them; add your own with cmd.WithProtocol"))
	}
	file := output.File{Flag: "--counterexample", Path: f.counterexample, Kind: output.Counterexample}
	if err := cli.CheckOutputs(nil, file); err != nil {
		return err
	}
	ctx := a.Context
	if f.budget > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, f.budget, fmt.Errorf("reached --budget %v", f.budget))
		defer cancel()
	}
	result, err := protocols[i].Run(ctx, f.Options)
	if err != nil {
		return err
	}
	if f.json {
		err = cli.WriteJSON(a.Stdout, result)
	} else {
		_, err = fmt.Fprintln(a.Stdout, result)
	}
	if err != nil {
		return cli.Unwritten(err)
	}
	if found := result.Counterexample; found != nil && f.counterexample != "" {
		found.History.Header.Source = file.Kind.Mark(found.History.Header.Source)
		write := func(w io.Writer) error { return history.WriteNative(w, found.History) }
		// Write the file even if the budget has run out or the user has interrupted the search.
		if err := a.WriteTo(context.WithoutCancel(ctx), file.Path, file.Kind, write); err != nil {
			return err
		}
	}
	return &cli.Status{Code: report.OutcomeOf(result.Kind).Status("")}
}
