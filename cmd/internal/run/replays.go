package run

// This file implements --repeat. A schedule fixes the faults, but not the timing inside the store, so a failure may
// show in only some replays. Counting them tells a release that has the bug from one that does not.

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/consistency/report"
	"pinyon/harness"
)

// outcome is what became of one run.
type outcome struct {
	verdict report.Outcome // "" if the run reached none
	symptom string         // see harness.Symptom
	dir     string
	faults  []harness.FaultCount
}

// validateRepeat refuses the flags that do not go with --repeat.
func (f *Flags) validateRepeat() error {
	switch {
	case f.repeat < 1:
		return cli.Usagef("--repeat %d: expected a number of at least 1", f.repeat)
	case f.repeat > 1 && f.Duration == 0:
		return cli.Usagef("--repeat cannot be used with --duration 0, because the first run would never end")
	case f.repeat > 1 && f.shrink:
		return cli.Usagef("--repeat cannot be used with --shrink, which repeats the run by itself")
	}
	return nil
}

// recordRepeatedly carries out the same run f.repeat times. It prints a line for each run in place of its report, and
// then counts the verdicts. The exit status is the worst of the runs, except that one violation is enough to meet
// --expect violation.
func recordRepeatedly(
	ctx context.Context, console *cli.Console, f *Flags, config harness.Config, open target.Opener,
) error {
	quiet := new(*console)
	quiet.Stdout = io.Discard
	var results []harness.CaseResult
	worst := cli.ExitConsistent
	metOnce := false
	for len(results) < f.repeat && ctx.Err() == nil {
		own := *f // a run changes its flags, as when it lengthens the duration
		own.givenFlags = slices.Clone(f.givenFlags)
		err := recordOnce(ctx, quiet, &own, config, open)
		if own.outcome.dir == "" && ctx.Err() == nil { // the flags do not suit the store, so no run can start
			return err
		}
		if ctx.Err() != nil && own.outcome.symptom == "" { // a run that was cut short is no pass
			break
		}
		code := console.Exit(err)
		worst = cli.Worse(worst, code)
		metOnce = metOnce || code == cli.ExitConsistent
		result := harness.CaseResult{Verdict: cmp.Or(own.outcome.verdict, report.Failed), Effects: own.outcome.faults}
		results = append(results, result)
		console.PrintLine("%-11s %s", result.Verdict, strings.TrimSpace(own.outcome.dir+"  "+own.outcome.symptom))
	}
	if missing := f.repeat - len(results); missing > 0 {
		console.Print("%d of %s not completed\n", missing, cli.CountWithVerb(f.repeat, "run"))
		worst = cli.Worse(worst, cli.ExitUnknown)
	}
	console.Print("%s\n", harness.TallyOf(results))
	if worst == cli.ExitConsistent || f.expect == "violation" && metOnce && worst != cli.ExitFailure {
		return nil
	}
	return &cli.Status{Code: worst}
}
