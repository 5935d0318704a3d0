package run

// This file implements --shrink. A schedule that causes a violation usually has many faults, of which few
// matter. harness.Shrink searches for a smaller schedule, by dropping and shortening faults while the violation
// still occurs. This file supplies the trial runs for that search, and saves the best schedule as shrunk.jsonl
// in the run's directory.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness"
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
	f := &Flags{}
	cmd := &cobra.Command{} // never executed; it only parses the recorded flags into f
	f.Add(cmd)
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
		config.Duration = min(s.Duration, f.duration)
		config.Dir = filepath.Join(dir, "shrinking")
		got, err := f.trialRun(ctx, config, open, symptom != "")
		runs++
		if err == nil {
			console.Say("shrink run %d: %s in %v: %s", runs, harness.DescribeFaults(s), config.Duration,
				strings.TrimSpace(got.verdict+" "+got.symptom))
		}
		if symptom != "" {
			return got.symptom == symptom, err
		}
		return got.verdict == spec.Violation.String(), err
	})
	var text bytes.Buffer
	path := filepath.Join(dir, shrunkFile)
	encodeErr := faultnet.Encode(&text, result.Schedule)
	if err := errors.Join(encodeErr, writeAnew(path, text.Bytes())); err != nil {
		return err
	}
	console.Print("shrunk to   %s (was %s)\n", result, harness.DescribeFaults(original))
	// flagsToRetype adds the flags that a repeated run does not take from run.yaml, so that the user must give them.
	replay := cli.Command("run", dir).With("schedule", path)
	replay = replay.With("duration", min(result.Schedule.Duration, f.duration).String())
	console.Print("replay      %s%s\n", replay, f.flagsToRetype())
	return err
}

// writeAnew removes whatever is at path, and writes a new file there. A run's directory may be somebody else's, and
// both os.WriteFile and cli.ReplaceFile would follow a symbolic link in it, and overwrite the file that it leads to.
func writeAnew(path string, data []byte) error {
	if err := os.Remove(path); err != nil && !os.IsNotExist(err) {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644) // O_EXCL refuses a link made meanwhile
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Close())
}

// trialRun records a run in config.Dir, and returns its verdict, and with wantSymptom also its symptom. It removes the
// directory afterwards, unless an error other than an interrupt occurred, which the logs there may explain.
func (f *Flags) trialRun(
	ctx context.Context, config harness.Config, open target.Opener, wantSymptom bool,
) (got outcome, err error) {
	if config.Target, err = open(ctx); err != nil {
		return got, err
	}
	defer func() {
		err = errors.Join(err, target.Close(config.Target))
		if err == nil || ctx.Err() != nil {
			err = errors.Join(ctx.Err(), os.RemoveAll(config.Dir))
		} else {
			err = fmt.Errorf("%s: %w", config.Dir, err)
		}
	}()
	if err := errors.Join(os.RemoveAll(config.Dir), os.Mkdir(config.Dir, 0o755)); err != nil {
		return got, err
	}
	summary, err := harness.Record(ctx, config)
	if errors.Is(err, harness.ErrVain) { // none of the remaining faults can affect the store
		return outcome{verdict: spec.Vacuous.String()}, nil
	}
	if err != nil {
		return got, err
	}
	options := f.checkOptions()
	options.Staleness = false // a measurement that no verdict needs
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
