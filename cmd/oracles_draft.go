package cmd

// This file has the two modes of "pinyon oracles" that read a history. --suggest guesses an oracle from a
// correct history, and prints it as YAML. --try shows how much each rule of an oracle orders in a history.
// Package draft does the work of both.

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/draft"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/internal/remark"
)

// draftFlags are the flags of "pinyon oracles" for --suggest and --try.
type draftFlags struct {
	// readFlags are the flags for reading a history. Its method parse turns them into its field options.
	readFlags
	suggest, try string // the path of the history; exactly one of the two must be set
	maxStaleness []string
	budget       time.Duration
}

func (f *draftFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.StringVar(&f.suggest, "suggest", "", "print a draft of an oracle, inferred from this history of a correct run")
	fs.StringVar(&f.try, "try", "", "show how many operations each rule of the oracle orders in this history")
	fs.StringVar(&f.options.Level, "level", "",
		"consistency level of the history: a name or a YAML file (default: as for check)")
	fs.StringArrayVar(&f.maxStaleness, "max-staleness", nil, cli.MaxStalenessHelp)
	fs.StringArrayVar(&f.options.Allow, "allow", nil, cli.AllowHelp)
	fs.DurationVar(&f.budget, "budget", consistency.DefaultTimeout, "time limit; 0 for no limit")
	f.readFlags.add(cmd)
}

// draft validates the flags, and runs --suggest or --try. names are the arguments: first the oracle, if the
// mode is --try, and then with --together the further files of the history.
func (a *app) draft(cmd *cobra.Command, f *draftFlags, names []string) (err error) {
	if err := f.parse(a.Console, cmd); err != nil {
		return err
	}
	o := &f.options
	if o.MaxStaleness, err = cli.StalenessBound(f.maxStaleness); err != nil {
		return err
	}
	// TimeLimit keeps the flag's meaning of 0, which is no limit.
	o.Budget = cli.TimeLimit(f.budget)
	if f.try != "" && len(names) > 0 {
		o.Oracles = names[:1]
		names = names[1:]
	}
	o.Together = names
	switch {
	case (f.suggest == "") == (f.try == ""):
		return cli.Usagef("give one of --suggest HISTORY and --try HISTORY")
	// "none" is the name that turns all oracles off.
	case f.try != "" && (o.Oracles == nil || o.Oracles[0] == "none"):
		return cli.Usagef("--try needs an oracle, such as pinyon oracles my-store.yaml --try history.jsonl")
	case len(names) > 0 && !f.together:
		return cli.Usagef("unexpected argument %q; --suggest and --try take one history, "+
			"or with --together the files of one", names[0])
	case o.Level == cli.AllLevels:
		return cli.Usagef("--suggest and --try take one level; pinyon check --level all finds those that hold")
	case f.budget < 0:
		return cli.Usagef("--budget cannot be negative")
	case f.try != "":
		return a.tryOracle(cmd.Context(), f.try, *o)
	}
	return a.suggestOracle(cmd.Context(), f.suggest, *o)
}

// suggestOracle prints an oracle that the history at path obeys. If there is none, the error says why.
func (a *app) suggestOracle(ctx context.Context, path string, o pinyon.Options) error {
	suggestion, err := draft.Suggest(ctx, path, o)
	if err != nil {
		return err
	}
	for _, notice := range suggestion.Notices {
		a.Say("%s", notice)
	}
	// Kind is Consistent if an oracle was found, and else the verdict that stands for the reason in Why.
	if suggestion.Kind != pinyon.Consistent {
		return &cli.Status{
			Code: report.OutcomeOf(suggestion.Kind).Status(""),
			Err:  fmt.Errorf("%s: nothing to suggest: %s", path, suggestion.Why),
		}
	}
	_, err = fmt.Fprint(a.Stdout, suggestion.YAML)
	return cli.Unwritten(err)
}

// tryOracle checks the history at path with the oracle in o, and prints a table of what each of the oracle's
// rules orders, followed by the verdict.
func (a *app) tryOracle(ctx context.Context, path string, o pinyon.Options) error {
	policy := remark.PolicyOf(nil, o.Allow)
	o.Allow = remark.AndQuestions(o.Allow) // they come after the table, which helps to answer them
	result := &check.WithProgress(ctx, a.Console, pinyon.CheckFile, path, o).Report
	if result.Err != nil {
		return result.Err
	}
	// An analysis is a model that tests the history directly, without searching for an order of its operations.
	if result.CheckedOracles == nil {
		return cli.Usagef("%s: the model is an analysis, or the level is eventual, and neither takes an oracle; "+
			"choose another with --model or --level", path)
	}
	for _, notice := range result.NoticeTexts() {
		a.Say("%s", notice)
	}
	a.Warn(result)
	table, err := draft.Try(result.CheckedOracles[0], result.Subject.View) // the View is the decoded operations
	if err != nil {
		return err
	}
	if _, err = fmt.Fprint(a.Stdout, table); err != nil {
		return cli.Unwritten(err)
	}
	if _, question := policy.Settle(result.Verdict.Kind, new(result.Verdict.Remarks)); question != nil {
		return cli.Malformedf("%s: %v", path, question)
	}
	// report.Line is the verdict in one line. With "auto", it is colored only on a terminal.
	if _, err = fmt.Fprintln(a.Stdout, report.Line(result, cli.TextOptions("auto", a.Stdout))); err != nil {
		return cli.Unwritten(err)
	}
	return cli.Ending(result.Status(""))
}
