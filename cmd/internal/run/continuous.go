package run

// This file has what is particular to a continuous run (--duration 0). Such a run goes on until Ctrl-C, a
// violation or a crash. The harness checks it while it goes, and keeps only the latest part of its history on
// disk.

import (
	"path/filepath"
	"sync"

	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
)

// minMaxHistory is the smallest value of --max-history, in bytes.
const minMaxHistory = 64 << 10

// configureContinuous sets config.Endless if the run is continuous. It refuses the flags that do not suit a
// continuous run, and in any other run it refuses the flags that need one.
func (f *Flags) configureContinuous(config *harness.Config) error {
	f.continuous = f.Duration == 0
	if !f.continuous {
		// FollowFlagNames are --keep-going and --metrics, which "pinyon check --follow" has too.
		for _, name := range append([]string{"max-history"}, check.FollowFlagNames...) {
			// f.given knows only the flags that run.yaml records, and --metrics is not among them.
			if f.given(name) || name == "metrics" && f.Metrics != "" {
				return cli.Usagef("--%s needs --duration 0", name)
			}
		}
		return nil
	}
	switch {
	case f.shrink:
		return cli.Usagef("--shrink repeats a run many times, so it cannot be used with --duration 0")
	case f.schedule != "":
		return cli.Usagef("a schedule has a fixed length, so --schedule cannot be used with --duration 0; use --faults")
	case f.Require != nil:
		return cli.Usagef("--require needs the whole history, so it cannot be used with --duration 0")
	case f.staleness: // the flag that measures how stale the reads were
		return cli.Usagef("--staleness needs the whole history, so it cannot be used with --duration 0; " +
			"--metrics measures staleness as the run goes")
	case config.Converge && config.Ops == 0:
		return cli.Usagef("--converge needs a run that ends by itself, so with --duration 0 it needs --ops")
	case f.Online && f.KeepGoing:
		return cli.Usagef("--online freezes the nodes at the first violation, so it cannot be used with --keep-going")
	}
	size, err := cli.ParseSize(f.maxHistory)
	if err != nil || size < minMaxHistory {
		return cli.Usagef("--max-history %s: expected a size of at least 64KiB, such as 1GiB", f.maxHistory)
	}
	config.Endless = &harness.Endless{
		KeepGoing:  f.KeepGoing,
		MaxHistory: size,
		Allow:      f.Allow,
		Budget:     cli.TimeLimit(f.Budget),
	}
	return nil
}

// watchContinuous makes the harness print violations as it finds them, and pass its running totals to
// updateMetrics, which may be nil. The first certain violation gets its HTML report at once, since the run may
// go on for days. A violation is not yet certain if operations that are still to be recorded may explain it.
func watchContinuous(console *cli.Console, f *Flags, config *harness.Config, updateMetrics func(*report.Stream)) {
	var firstViolation sync.Once
	f.printer = check.NewViolationPrinter(console)
	config.Endless.Totals = updateMetrics
	config.Endless.Violation = func(result *report.Input, certain bool) {
		f.printer.Print(result, certain)
		if !certain {
			return
		}
		firstViolation.Do(func() {
			path := filepath.Join(config.Dir, PageFile)
			if err := check.SavePage(path, result, About(config.Dir)); err != nil {
				console.Say("%v", err)
			}
		})
	}
	console.Say("running until Ctrl-C")
}

// continuousResult returns the result that the harness reached during the continuous run in dir, and adds the
// command line that repeats the check. The first violation may have dropped out of the history on disk, so that
// command names the counterexample (the few operations that show the violation), if the harness saved one.
func continuousResult(console *cli.Console, f *Flags, dir string, summary *harness.Summary) report.Input {
	result := *summary.Checked // the harness sets this only for a continuous run
	path := filepath.Join(dir, harness.Counterexample)
	if !cli.IsFile(path) {
		path = dir
	}
	result.Repeat = CheckCommand(console, path, f.checkOptions())
	return result
}
