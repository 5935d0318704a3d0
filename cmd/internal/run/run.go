package run

// This file carries out one run: it opens the store, lets the test harness record a history, checks the
// history, and prints the verdict. Package cmd calls Main.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"pinyon"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/harness"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Main carries out the run that the parsed command line describes: cmd, with its flags bound to f. args is empty,
// or names an earlier run to repeat. The error carries the exit status.
func Main(console *cli.Console, cmd *cobra.Command, f *Flags, args []string) error {
	if f.json {
		return runWithJSON(console, cmd, f, args)
	}
	return runWithText(console, cmd, f, args)
}

// runWithText is Main without --json.
func runWithText(console *cli.Console, cmd *cobra.Command, f *Flags, args []string) error {
	f.typedFlags = flagsToRecord(cmd)
	f.draws = f.faults.hasSwarm() && f.schedule == "" // the settings of an earlier run have been drawn already
	if len(args) == 1 {
		// --metrics opens a port. The earlier run's directory may come from somebody else, so only the command
		// line may set that flag, and not its run.yaml.
		typedMetrics := f.Metrics
		if err := loadEarlierRun(console, cmd, f, args[0]); err != nil {
			return err
		}
		f.Metrics = typedMetrics
	} else if err := loadSettingsOfSchedule(console, cmd, f); err != nil {
		return err
	}
	if err := f.validateRepeat(); err != nil {
		return err
	}
	if err := f.startModel(console); err != nil {
		return err
	}
	if err := f.adoptClusterAllow(cmd); err != nil {
		return err
	}
	if f.draws && !f.IsRunningStore() {
		if err := drawSettings(cmd.Context(), console, cmd, f); err != nil {
			return err
		}
	}
	f.givenFlags = flagsToRecord(cmd)
	return recordAndCheck(cmd.Context(), console, f)
}

// startModel starts the model program that a flag or the cluster file names, if any, and makes it the run's model.
func (f *Flags) startModel(console *cli.Console) (err error) {
	var cluster *target.Cluster
	if f.Cluster != "" {
		if cluster, err = f.LoadCluster(); err != nil {
			return err
		}
	}
	f.Model, err = console.StartModel(f.Model, cluster.ModelCommandUnless(f.Model, f.ModelCommand), false)
	return err
}

// recordAndCheck finds the store, and carries out the run as often as --repeat says.
func recordAndCheck(ctx context.Context, console *cli.Console, f *Flags) error {
	config, err := f.config()
	if err != nil {
		return err
	}
	open, err := target.Resolve(ctx, console, f.Selection, f.Nodes)
	if err != nil {
		return err
	}
	if f.Upgrades != nil && f.schedule == "" && !f.faults.has("upgrade") && !f.faults.hasSwarm() {
		console.Say("only the first --server is started; the others are for --faults upgrade")
	}
	if f.repeat > 1 {
		return recordRepeatedly(ctx, console, f, config, open)
	}
	return recordOnce(ctx, console, f, config, open)
}

// recordOnce records one run in a new directory and checks it. With --shrink, it then shrinks a violation.
func recordOnce(
	ctx context.Context, console *cli.Console, f *Flags, config harness.Config, open target.Opener,
) (err error) {
	if config.Target, err = open(ctx); err != nil {
		return err
	}
	defer func() {
		// Shrinking opens the store anew for each of its runs, so it comes after closing.
		err = errors.Join(err, target.Close(config.Target))
		switch {
		case f.shrink && f.faults.hasSwarm() && f.outcome.symptom != "": // its other faults may show other bugs
			Shrink(ctx, console, config.Dir, f.givenFlags, open, f.outcome.symptom)
		case f.shrink && f.violated:
			Shrink(ctx, console, config.Dir, f.givenFlags, open, "")
		case f.shrink && (f.outcome.verdict == report.Violation || f.outcome.symptom == report.SymptomStuck):
			// The history passed, but writes were lost, or a replica is wrong or stuck.
			Shrink(ctx, console, config.Dir, f.givenFlags, open, f.outcome.symptom)
		case f.shrink && f.outcome.symptom != "":
			console.Say("--shrink had no effect: without --faults swarm, it needs a violation or a stuck replica")
		}
	}()
	beforeFitting := Flags{givenFlags: slices.Clone(f.givenFlags)} // fits may add a longer duration
	if err := f.fits(&config); err != nil {
		return err
	}
	if err := console.ModelErr(); err != nil { // fits has tried some operations on the model
		return err
	}
	if f.verbose {
		f.saySettings(console, config, beforeFitting.given)
		config.Revised = func(setting harness.Setting) { saySetting(console, setting) }
	}
	updateMetrics, stop, err := check.ServeMetrics(console, f.Metrics)
	if err != nil {
		return err
	}
	defer stop()
	if err := target.CreateTestData(ctx, console, config.Target); err != nil {
		return err
	}
	if config.Dir, err = NewRunDir(f.out, f.seed); err != nil {
		return err
	}
	f.outcome.dir = config.Dir
	if f.repeat == 1 {
		config.Say = console.Say
	}
	// Pinyon cannot freeze a running store, and the Ctrl-C that ends an inspection would also end the shrinking.
	if !f.shrink && !f.IsRunningStore() && f.repeat == 1 {
		config.Hold = func(s *harness.Stop) { holdForInspection(ctx, console, s) }
	}
	console.Say("%s in %s", config.Target.Claim().Name, config.Dir)
	if err := f.keep(&config); err != nil { // writes run.yaml
		return err
	}
	if f.continuous {
		watchContinuous(console, f, &config, updateMetrics)
	}
	summary, err := harness.Record(ctx, config) // carries out the run; summary is nil if nothing was recorded
	if summary == nil && ctx.Err() != nil {
		console.Say("interrupted before anything was recorded: %v", err)
		return &cli.Status{Code: cli.ExitUnknown}
	}
	if summary == nil {
		return err
	}
	if err != nil {
		console.Say("%v", err) // what was recorded is checked all the same
		f.keepData = true
	}
	code, reportErr := checkAndReport(console, f, &config, summary)
	if reportErr != nil || err != nil {
		// summary.Left says what could not be removed from a running store. The user must act on it, so it comes last.
		return &cli.Status{Code: cli.ExitFailure, Err: errors.Join(reportErr, summary.Left)}
	}
	return cli.Ending(code)
}

// holdForInspection is called when a run with --online, which is checked while it goes, has found a violation and
// the harness has frozen the nodes. It says which processes they are. At a terminal it then waits for Ctrl-C, so
// that the user can attach a debugger. stop.Where names the operation with the impossible result.
func holdForInspection(ctx context.Context, console *cli.Console, stop *harness.Stop) {
	var nodes []string
	for id, pid := range stop.Process {
		nodes = append(nodes, fmt.Sprintf("%s is process %d", id, pid))
	}
	slices.Sort(nodes)
	console.Say("stopped at %s; the nodes are frozen: %s", stop.Where, strings.Join(nodes, ", "))
	if stdin, ok := console.Stdin.(*os.File); ok && term.IsTerminal(int(stdin.Fd())) {
		console.Say("inspect them now; press Ctrl-C to stop them")
		<-ctx.Done()
	}
}

// checkHistory returns the result of checking the recorded history. The model, the level and the oracles come
// from the history's header, where the harness wrote them.
func checkHistory(console *cli.Console, f *Flags, config *harness.Config, summary *harness.Summary) report.Input {
	if f.continuous {
		return continuousResult(console, f, config.Dir, summary)
	}
	o := f.checkOptions()
	o.Allow = remark.AndQuestions(o.Allow)
	ctx := cli.AfterLoadContext(console.Context) // a Ctrl-C that has ended the load does not cancel the check
	result := check.WithProgress(ctx, console, pinyon.CheckFile, summary.History, o).Report
	result.Context = ctx // after an interrupt, the check and its explanations share one deadline
	result.Repeat = CheckCommand(console, summary.History, f.checkOptions())
	check.VerdictFirst(console, &result)
	return result
}

// checkAndReport checks the recorded history, saves and prints the verdict of the run, and returns its exit
// status. It deletes the nodes' data if the run passed. An error means that no verdict could be reached or
// written.
func checkAndReport(console *cli.Console, f *Flags, config *harness.Config, summary *harness.Summary) (int, error) {
	result := checkHistory(console, f, config, summary)
	addRunFacts(cli.AfterLoadContext(console.Context), &result, config.Dir, f.checkOptions())
	CompleteAdvice(&result, CheckCommand(console, config.Dir, f.checkOptions()))
	if result.Err != nil {
		result.ErrCode = cli.ExitFailure
		check.AnnotateGitHub(console, []report.Input{result}, func(*report.Input) int { return cli.ExitFailure })
	}
	if err := errors.Join(result.Err, SaveVerdict(console, &result, config.Dir)); err != nil {
		return cli.ExitFailure, err
	}
	summary.Print(console.Stdout)
	alreadyPrinted := func(notice spec.Remark) bool { return slices.Contains(summary.Notices, notice.Text) }
	result.DropRemarks(alreadyPrinted)
	if s := summary.Stopped; s != nil { // the harness ended the run at a violation
		console.PrintLine("stopped     at %s, whose result violates the level", s.Where)
	}
	console.Warn(&result)                            // prints the assumptions on which the verdict rests
	style := cli.TextOptions("auto", console.Stdout) // color only on a terminal
	style.Told = f.printer.AlreadyExplained(&result) // a continuous run may have printed the violation already
	page := filepath.Join(config.Dir, PageFile)
	style.HasPage = cli.IsFile(page)
	style.NoticeColumn = len("operations  ") // as in the summary
	if err := cli.Unwritten(report.Text(console.Stdout, &result, style)); err != nil {
		return cli.ExitFailure, err
	}
	f.violated = result.Verdict.Kind == spec.Violation
	f.outcome.verdict, _ = result.Outcome()
	f.outcome.faults = summary.Faults
	if f.repeat > 1 || f.shrink {
		f.outcome.symptom, _ = harness.Symptom(&result)
	}
	allowedFailure := len(result.Run.Failures()) > 0
	if result.Status("") == cli.ExitConsistent && !f.keepData && !allowedFailure {
		if err := harness.DropData(config.Dir); err != nil {
			console.Say("%v", err)
		}
	}
	console.PrintLine("kept in     %s", config.Dir)
	// flagsToRetype adds the flags that a repetition does not take from run.yaml (see repeat.go).
	console.Print("rerun       %s%s\n", phrase.Printable(cli.Command("run", config.Dir).String()), f.flagsToRetype())
	if style.HasPage {
		console.PrintLine("report      %s", page)
	}
	code := result.Status(report.Outcome(f.expect))
	check.AnnotateGitHub(console, []report.Input{result}, func(*report.Input) int { return code })
	return code, nil
}
