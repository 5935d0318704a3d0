package cmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/sweep"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/engine/history/importers"
	"pinyon/harness"
	"pinyon/internal/phrase"
)

// reportFlags are those of `pinyon report`.
type reportFlags struct {
	checkFlags
	as string
}

func (a *app) reportCommand() *cobra.Command {
	f := &reportFlags{}
	cmd := &cobra.Command{
		Use:   "report DIR...",
		Short: "Show the results of an earlier run or sweep",
		Example: `  pinyon report runs/latest
  pinyon report runs/latest --as junit > run.xml
  pinyon report runs/latest --as html > run.html
  pinyon report sweep/kvsplit-halves-seed1 --explain
  pinyon report sweep --as html > sweep.html
  pinyon report sweeps/* --as junit > sweep.xml`,
		Long: `For the directory of a run, shows how the run was started and which faults took
effect, then checks its history again. The exit status is the verdict of the
whole run, which also depends on its crashes and faults (see pinyon help
exit-codes).

For the directory of a sweep, or the directories of its shards, shows the
recorded verdicts, grouped by anomaly. The HTML report has a table of stores and
faults, and links to the report of each run. Any of those reports that are
missing are written too.`,
		Args: args(cobra.MinimumNArgs(1), "at least one directory of a run or sweep"),
		RunE: func(cmd *cobra.Command, dirs []string) error {
			if err := f.parse(a.Console, cmd); err != nil {
				return err
			}
			f.Options.Checker = f.options
			if i := slices.IndexFunc(ofCheck, cmd.Flags().Changed); i >= 0 {
				return cli.Usagef("--%s is a flag of pinyon check; use --as text, json, junit or html", ofCheck[i])
			}
			if slices.ContainsFunc(dirs, sweep.IsSweepDir) {
				if err := onlySweeps(cmd, dirs); err != nil {
					return err
				}
				return sweep.Report(cmd.Context(), a.Console, f.Options, f.as, dirs)
			}
			if f.as == "html" && len(dirs) > 1 {
				return cli.Usagef("--as html takes one run; for several, use pinyon check DIR... --html reports")
			}
			return a.report(cmd.Context(), f, dirs)
		},
	}
	cli.AddChoice(cmd.Flags(), &f.as, "as", "text", "output format", "text", "json", "junit", "html")
	f.add(cmd)
	for _, other := range ofCheck {
		_ = cmd.Flags().MarkHidden(other)
	}
	a.completeFlags(cmd)
	return cmd
}

// onlySweeps refuses other folders beside those of sweeps, and flags that ask for another check.
func onlySweeps(cmd *cobra.Command, dirs []string) (err error) {
	for _, dir := range dirs {
		if _, err := os.Stat(dir); err != nil {
			return cli.MissingFile(err)
		} else if !sweep.IsSweepDir(dir) {
			return cli.Usagef("%s is not the directory of a sweep (it has no %s); report runs and sweeps separately",
				dir, sweep.ResultsFile)
		}
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains([]string{"as", "expect", "budget", "color"}, f.Name) {
			err = cli.Usagef("--%s cannot be used with a sweep, whose report shows the recorded verdicts; "+
				"to check its runs again, name their directories", f.Name)
		}
	})
	return err
}

// ofCheck are flags of check that report has no use for.
var ofCheck = []string{"json", "html", "junit", "proof", "together"}

// report checks the bundles one after the other; text tells of each at once.
func (a *app) report(ctx context.Context, f *reportFlags, dirs []string) error {
	for _, dir := range dirs {
		if err := isBundle(dir); err != nil {
			return err
		}
	}
	if err := f.CheckOutputs(dirs); err != nil {
		return err
	}
	defer check.LimitMemory(f.options.MaxMemory)()
	var ins []report.Input
	code := cli.ExitConsistent
	for i, dir := range dirs {
		in := run.Recheck(ctx, a.Console, &f.Options, dir)
		in.Expectation = f.Expectation(f.ExitCode(&in))
		ins = append(ins, in)
		code = cli.Worse(code, f.ExitCode(&in))
		a.Warn(&in)
		switch {
		case in.Err != nil:
			a.Exit(in.Err)
		case f.as == "text":
			if err := a.tellRun(dir, in.Run, i > 0); err != nil {
				return err
			}
			if err := check.PrintText(a.Console, &f.Options, &in, false); err != nil {
				return err
			}
		}
	}
	check.AnnotateGitHub(a.Console, ins, f.ExitCode)
	var err error
	switch f.as {
	case "json":
		err = report.JSON(a.Stdout, ins)
	case "html":
		if ins[0].Err == nil {
			err = page.Write(a.Stdout, &ins[0], run.About(dirs[0]))
		}
	case "junit":
		err = report.JUnit(a.Stdout, ins)
	}
	return cmp.Or(cli.Unwritten(err), cli.Ending(code))
}

// isBundle refuses what pinyon run did not make.
func isBundle(dir string) error {
	if _, err := os.Stat(dir); err != nil {
		return cli.MissingFile(err)
	}
	if err := check.RefuseProbe(dir); err != nil {
		return err
	}
	if importers.IsRun(dir) || cli.IsFile(filepath.Join(dir, "history.jsonl")) {
		return nil
	}
	return cli.Usagef("%s is not the directory of a run (it has no history.jsonl) or of a sweep (no results.jsonl); "+
		"for other histories, use pinyon check", dir)
}

// tellRun says how the run was made, and what became of its faults and nodes.
func (a *app) tellRun(dir string, facts *report.Run, gap bool) error {
	if gap {
		a.Print("\n")
	}
	made := filepath.Join(dir, "run.yaml")
	if text, err := os.ReadFile(made); err == nil { // a sweep's bundle has none
		command := a.runCommand()
		if err := run.SetFromYAML(command, made, text); err != nil {
			return err
		}
		a.PrintLine("run     %s", cli.Repeat(cli.Given(command), "run"))
	}
	faults, err := harness.ReadFaults(dir)
	for _, e := range faults {
		a.PrintLine("fault   %s", faultWords(&e))
	}
	if facts.Replicas != nil {
		a.PrintLine("replicas %s", facts.Replicas.Summary())
	}
	for _, failure := range facts.NodeFailures() {
		label := string(failure.Verdict)
		if failure.Allowed {
			label = "notice"
		}
		text := failure.Text
		if failure.Log != "" {
			text += "; see " + filepath.Join(dir, failure.Log)
		}
		a.PrintLine("%-7s %s", label, text)
	}
	return err
}

// faultWords says of one fault what it hit, when, and whether it worked.
func faultWords(e *harness.Evidence) string {
	text := fmt.Sprintf("%s of %s", e.Label(), e.Hits)
	switch {
	case e.Unrecorded():
		text += ": planned"
	case !e.Applied:
		text += ": not applied"
	case e.Verified:
		text += fmt.Sprintf(" from %v to %v: verified", about(e.From), about(e.To))
	default:
		text += fmt.Sprintf(" from %v to %v: applied but not verified", about(e.From), about(e.To))
	}
	if e.Error != "" {
		text += ": " + e.Error
	}
	if e.Packets > 0 { // only a private network counts them
		text += "; " + phrase.Count(int(e.Packets), "packet") + " affected"
	}
	if e.Inside != nil {
		// The times above include the healing, which is long if a node restarts slowly. The count does not.
		text += "; operations that succeeded before it began to heal: " + e.Inside.String()
	}
	return text
}

// about rounds a time of a run.
func about(ns int64) time.Duration { return time.Duration(ns).Round(time.Millisecond) }
