package run

// This file implements --shrink. A schedule that causes a violation usually has many faults, of which few
// matter. harness.Shrink searches for a smaller schedule, by dropping and shortening faults while the violation
// still occurs. This file supplies the trial runs for that search, and saves the best schedule as shrunk.jsonl
// in the run's directory.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/internal/output"
	"pinyon/internal/remark"
)

// shrunkFile is the name of the shrunk schedule in a run's directory.
const shrunkFile = "shrunk.jsonl"

// Shrink shrinks the schedule of the run in dir, which failed. flags are those of that run, each NAME=VALUE, and open
// opens the store for each trial run. A trial run must fail with the given symptom (see harness.Symptom), or with any
// violation if that is "". The failure stands whatever happens here, so errors are only printed.
func Shrink(ctx context.Context, console *cli.Console, dir string, flags []string, open target.Opener, symptom string) {
	if ctx.Err() != nil {
		return
	}
	err := shrinkRun(ctx, console, dir, flags, open, symptom)
	if ctx.Err() != nil {
		console.Say("shrinking was interrupted")
	} else if err != nil {
		console.Say("--shrink: %v", err)
	}
}

// shrinkRun is Shrink, but returns its error.
// After an error or an interrupt it still saves the smallest schedule found so far.
func shrinkRun(
	ctx context.Context, console *cli.Console, dir string, flags []string, open target.Opener, symptom string,
) error {
	f, cmd := newFlags()
	for _, flag := range flags {
		name, value, _ := strings.Cut(flag, "=")
		// inRun replaces the name of a model, level, oracle or schedule file by the path of its copy in dir.
		if err := cmd.Flags().Set(name, inRun(dir, name, value)); err != nil {
			return err
		}
	}
	f.givenFlags = flagsToRecord(cmd)
	f.schedule = dir                              // start from the schedule that the run saved
	if err := f.startModel(console); err != nil { // it is running already
		return err
	}
	config, err := f.config()
	if err != nil {
		return err
	}
	original := *config.Schedule
	runs := 0
	original.Duration = max(original.Duration, config.Duration) // the load may have outlasted the schedule
	console.Say("shrinking %s; press Ctrl-C to keep the best schedule so far", dir)
	result, err := harness.Shrink(original, func(s faultnet.Schedule) (bool, error) {
		config.Schedule = &s
		config.Duration = min(s.Duration, f.Duration)
		config.Dir = filepath.Join(dir, "shrinking")
		got, err := f.trialRun(ctx, config, open, symptom != "")
		runs++
		if err == nil {
			console.Say("shrink run %d: %s in %v: %s", runs, harness.DescribeFaults(s), config.Duration,
				strings.TrimSpace(string(got.verdict)+" "+got.symptom))
		}
		if symptom != "" {
			return got.symptom == symptom, err
		}
		return got.verdict == report.Violation, err
	})
	path := filepath.Join(dir, shrunkFile)
	write := func(w io.Writer) error { return faultnet.Encode(w, result.Schedule) }
	if err := output.Write(path, output.InRun, write); err != nil {
		return err
	}
	console.Print("shrunk to   %s (was %s)\n", result, harness.DescribeFaults(original))
	// flagsToRetype adds the flags that a repeated run does not take from run.yaml, so that the user must give them.
	replay := cli.Command("run", dir).With("schedule", path)
	replay = replay.With("duration", min(result.Schedule.Duration, f.Duration).String())
	console.Print("replay      %s%s\n", replay, f.flagsToRetype())
	return err
}

// trialRun records a run in config.Dir, and returns its verdict, and with wantSymptom also its symptom. It removes the
// directory afterwards, unless an error other than an interrupt occurred, which the logs there may explain.
func (f *Flags) trialRun(
	ctx context.Context, config harness.Config, open target.Opener, wantSymptom bool,
) (got outcome, err error) {
	discard, err := output.MakeRunDir(config.Dir)
	if err != nil {
		return got, err
	}
	if config.Target, err = open(ctx); err != nil {
		return got, errors.Join(err, discard())
	}
	defer func() {
		err = errors.Join(err, target.Close(config.Target))
		if err == nil || ctx.Err() != nil {
			err = errors.Join(ctx.Err(), discard())
		} else {
			err = fmt.Errorf("%s: %w", config.Dir, err)
		}
	}()
	summary, err := harness.Record(ctx, config)
	if errors.Is(err, harness.ErrVain) { // none of the remaining faults can affect the store
		return outcome{verdict: report.Vacuous}, nil
	}
	if err != nil {
		return got, err
	}
	options := f.checkOptions()
	options.Staleness = false            // a measurement that no verdict needs
	options.Allow = remark.AllWarnings() // only a failure counts
	checked, err := pinyon.CheckFile(ctx, summary.History, options)
	if err != nil {
		return got, err
	}
	result := &checked.Report
	if result.Run, err = harness.ReadRun(config.Dir); err != nil {
		return got, err
	}
	if wantSymptom {
		result.Context = ctx
		// If the only failure is that the nodes' final reads never came to agree, result has no anomaly yet. This
		// replaces it by the result of the level eventual, whose anomaly Symptom can name.
		harness.ExplainDivergence(ctx, result)
		got.symptom, _ = harness.Symptom(result)
	}
	got.verdict, _ = result.Run.Verdict(result.Verdict)
	return got, nil
}
