package bench

// This file runs the hints suite, which shows how much hints speed up a check. Its table has a row for each
// scenario, a source of histories (hints_scenarios.go; messages call it a case). It has a column for each
// variant, a way of checking them (hints_variants.go), and one for Porcupine. A scenario embeds its row of the
// table. If its histories are to be recorded from an example store, its field load says what the clients do.

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/hintbench"
	"pinyon/cmd/internal/target"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// HintsSuite is the name of the hints suite on the command line.
const HintsSuite = "hints"

// A check that takes less than shortCheckSeconds is measured shortCheckRepeats times, for a steadier median.
const (
	shortCheckSeconds = .05
	shortCheckRepeats = 5
)

// hintsRun is the state of one execution of the suite.
type hintsRun struct {
	*runner
	variants []variant
	table    hintbench.Table // the results so far
	rows     []benchRow      // the same results in the form of the other suites, for --csv and --svg
	progress *cli.Progress   // the progress line on the terminal
	stage    string          // the start of that line, which names the current scenario
}

// benchHints measures the histories in files, or the suite's own scenarios if there are none, and prints the
// table. missing is how many scenarios an interrupt left unmeasured.
func benchHints(ctx context.Context, r *runner, files []string) (missing int, err error) {
	// The defaults of this suite must not reach the suites that follow, so the runner gets a copy of the options.
	opts := *r.flags
	defer func(shared *Options) { r.flags = shared }(r.flags)
	r.flags = &opts
	opts.applyHintsDefaults(len(files) > 0)
	// --paper and --long add more variants. The progress line belongs to no file, hence the empty path.
	h := &hintsRun{runner: r, variants: hintVariants(opts.Paper || opts.Long), progress: r.console.NewProgress("")}
	defer h.progress.Clear()
	scenarios, err := h.scenarios(ctx, files)
	if err != nil {
		return 0, err
	}
	if !h.progress.Live() { // there is no terminal on which to draw progress
		r.console.Say("measuring %s, with up to %v for each check", phrase.Count(len(scenarios), "case"), opts.Budget)
	}
	h.setUpTable(ctx, scenarios)
	for i := 0; i < len(scenarios) && ctx.Err() == nil; i++ {
		h.stage = fmt.Sprintf("%d of %d: %s", i+1, len(scenarios), scenarios[i].Name)
		if err := h.measureScenario(ctx, &scenarios[i]); err != nil && ctx.Err() == nil {
			return 0, err
		}
	}
	h.progress.Clear()
	if len(h.table.Rows) > 0 {
		err = h.report()
	}
	return len(scenarios) - len(h.table.Rows), err
}

// applyHintsDefaults replaces the defaults of the flags that the user did not set. files says that the user
// named histories. Without any flag, the suite ends within two minutes. --long and --record-for ask for longer
// recordings, which need a larger budget.
func (opts *Options) applyHintsDefaults(files bool) {
	given := opts.Given
	switch {
	case given("budget"):
	case opts.Long || opts.RecordFor > 0:
		opts.Budget = 30 * time.Second
	case files:
		opts.Budget = 10 * time.Second
	default:
		opts.Budget = 1500 * time.Millisecond
	}
	if !given("rival-timeout") {
		opts.RivalTimeout = opts.Budget
	}
	if !given("seeds") {
		opts.Seeds = 1
	}
}

// scenarios returns a scenario for each of the user's files, or else those of the suite.
func (h *hintsRun) scenarios(ctx context.Context, files []string) (list []hintScenario, err error) {
	if len(files) == 0 {
		return suiteScenarios(h.flags)
	}
	for _, path := range files {
		h.progress.Draw("reading " + path)
		scenario, err := h.userScenario(ctx, path)
		if err != nil {
			return nil, err
		}
		list = append(list, scenario)
	}
	return list, nil
}

// note adds a footnote to the table, unless the table already has it.
func (h *hintsRun) note(format string, args ...any) {
	h.table.Notes = algo.AppendNew(h.table.Notes, fmt.Sprintf(format, args...))
}

// setUpTable sets the heading and the columns of the table. Unless --rival names a program, it builds Porcupine
// from a clone of Pinyon's repository. If that fails, the suite runs without Porcupine.
func (h *hintsRun) setUpTable(ctx context.Context, scenarios []hintScenario) {
	_, modelCommand := h.console.ChosenModel()
	clock := "CPU"
	if len(modelCommand) > 0 {
		clock = "Elapsed"
	}
	h.table.Method = fmt.Sprintf(
		"%s time to check each history; a check gives up after %v of elapsed time (%s, %s/%s)", clock, h.flags.Budget,
		phrase.Count(runtime.NumCPU(), "core"), runtime.GOOS, runtime.GOARCH)
	h.table.Columns = []hintbench.Column{hintbench.Porcupine}
	for _, v := range h.variants {
		h.table.Columns = append(h.table.Columns, v.Column)
	}
	custom := algo.Count(scenarios, func(s hintScenario) bool { return s.hasCustomModel })
	if custom > 0 {
		h.note("Porcupine cannot run YAML models or model programs.")
	}
	if h.flags.Rival != "" || custom == len(scenarios) {
		return
	}
	const howToGetPorcupine = "To measure Porcupine too, run the same command in a clone of Pinyon, " +
		"with Go installed."
	source := target.FindModuleSource(rivalsDir)
	if source == "" {
		h.note(howToGetPorcupine)
		return
	}
	h.progress.Draw("building Porcupine")
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	// Build the module's root package as a program named rivals. The callback, for announcing a slow first build,
	// is not needed here.
	program, err := target.BuildCached(ctx, source, ".", "rivals", func() {})
	h.flags.Rival = program // "" after an error
	if err != nil {
		h.note("Porcupine could not be built: %s. You can build it with go build -C %s -o rivals, "+
			"and name that program with --rival.", strings.Join(strings.Fields(err.Error()), " "), rivalsDir)
	}
}

// rivalsDir is the directory, in Pinyon's repository, of the Go module that wraps Porcupine as a program.
const rivalsDir = "bench/rivals"

// measureScenario measures every variant that applies to the scenario, and adds the scenario's row to the
// table. After an error or an interrupt it adds nothing.
func (h *hintsRun) measureScenario(ctx context.Context, scenario *hintScenario) error {
	if scenario.load != nil {
		h.progress.Draw(h.stage + ": recording")
		if err := h.record(ctx, scenario); err != nil {
			return err
		}
	}
	if scenario.recording != nil {
		path, err := scenario.recording.Extract(h.folder)
		if err != nil {
			return err
		}
		scenario.files = []string{path}
	}
	var rows []benchRow
	scenario.Cells = map[hintbench.Column]hintbench.Cell{}
	for _, v := range h.variants {
		c, ok := v.caseFor(scenario)
		if !ok {
			continue
		}
		h.progress.Draw(h.stage + ": " + v.Checker + ", " + v.Variant)
		row, err := h.measureCase(ctx, c)
		// A variant that forces an engine (a checking algorithm) may not support the level of a user's history.
		if err != nil && scenario.isUserHistory() && v.job.Engine != "" && ctx.Err() == nil {
			h.note("--engine %s was not run on %s (%s).", v.job.Engine, scenario.Name, rootCause(err))
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		// Porcupine uses no hints, so it is compared with the variant "Pinyon without hints".
		if v.Column == hintbench.Pinyon && h.flags.Rival != "" && !scenario.hasCustomModel {
			h.progress.Draw(h.stage + ": Porcupine")
			if err := h.measureRival(ctx, scenario, &row); err != nil || ctx.Err() != nil {
				return cmp.Or(err, ctx.Err())
			}
			if len(row.theirs) > 0 {
				scenario.Cells[hintbench.Porcupine] = cellOf(row.theirs)
			}
		}
		scenario.Ops = row.ours[0].Ops
		scenario.Cells[v.Column] = cellOf(row.ours)
		rows = append(rows, row)
	}
	h.table.Rows = append(h.table.Rows, scenario.Row)
	h.rows = append(h.rows, rows...)
	return nil
}

// measureCase measures a case once for each seed. If the checks are short, it goes through the seeds again
// until it has shortCheckRepeats measures.
func (h *hintsRun) measureCase(ctx context.Context, c benchCase) (benchRow, error) {
	row := benchRow{benchCase: c}
	seeds := h.seeds(c)
	worthRepeating := func() bool {
		// After a wrong verdict, a repetition would only count it again. cpuOf selects a measure's processor time.
		return median(row.ours, cpuOf) < shortCheckSeconds && verdictOf(row.ours) != "unknown" && h.wrong == 0
	}
	for n := 0; n < seeds || n < shortCheckRepeats && worthRepeating(); n++ {
		if err := cmp.Or(h.measure(ctx, &row, uint64(n%seeds+1)), ctx.Err()); err != nil {
			return row, err
		}
	}
	return row, nil
}

// rootCause returns the last part of an error message of the form "context: context: cause".
func rootCause(err error) string {
	reasons := strings.Split(err.Error(), ": ")
	return reasons[len(reasons)-1]
}

// cellOf summarizes the measures of one case as a cell of the table: the median of their processor times, and
// their common verdict.
func cellOf(ms []measure) hintbench.Cell {
	return hintbench.Cell{Seconds: median(ms, cpuOf), Verdict: verdictOf(ms)}
}

// measureRival lets Porcupine check the histories of a row, and stores its measures in row.theirs. If Porcupine
// cannot check them, a footnote says why.
func (h *hintsRun) measureRival(ctx context.Context, scenario *hintScenario, row *benchRow) error {
	seeds := h.seeds(row.benchCase)
	for seed := range min(seeds, cmp.Or(h.flags.RivalSeeds, seeds)) {
		job := row.jobFor(uint64(seed + 1))       // seeds count from 1
		raw, err := benchHistory(h.console, &job) // generates or reads the job's history
		if err != nil {
			return err
		}
		if cmp.Or(job.Level, raw.Header.Level, "linearizable") != "linearizable" {
			h.note("Porcupine checks only linearizability.")
			return nil
		}
		job.File = filepath.Join(h.folder, "rival.jsonl")
		if err := writeNative(job.File, withoutClockError(raw)); err != nil {
			return err
		}
		measured, err := h.runRival(ctx, &job)
		if err != nil {
			h.note("Porcupine was not run on %s (%s).", scenario.Name, rootCause(err))
			return nil
		}
		row.theirs = append(row.theirs, *measured)
		// The verdict on a user's history may depend on the order within each client, or on the order of the
		// file's lines. Porcupine knows neither, so a different verdict would prove nothing.
		if scenario.isUserHistory() {
			continue
		}
		thisSeed := benchRow{benchCase: row.benchCase, ours: row.ours[seed : seed+1], theirs: row.theirs[seed:]}
		// compare counts a difference between the two verdicts as a wrong verdict, and keeps the history.
		if err := h.compare(&thisSeed, &job); err != nil {
			return err
		}
	}
	return nil
}

// withoutClockError rewrites h for Porcupine, which assumes exact clocks. Delaying every return by the greatest
// difference between two clocks keeps concurrent operations concurrent. Invoke and Return give an operation's times.
func withoutClockError(h *history.Raw) *history.Raw {
	clock := h.Clock()
	if clock.ByNode() { // no times give the same order, so Porcupine will refuse the history
		return h
	}
	for i := range h.Len() {
		late := h.Return(i) + clock.MaxSkew()
		if late > h.Return(i) { // the sum overflows for a pending operation, which never returns
			h.SetTimes(i, h.Invoke(i), late)
		}
	}
	h.Header.ClockError = history.ClockError{}
	return h
}

// report prints the table, and writes the HTML, CSV and SVG files that the options ask for.
func (h *hintsRun) report() error {
	if _, err := h.console.Stdout.Write([]byte(h.table.Text())); err != nil {
		return cli.Unwritten(err)
	}
	if page := h.flags.HTML; page != "" {
		if err := h.console.WriteTo(context.Background(), page, output.HTML, h.table.WriteHTML); err != nil {
			return err
		}
		if page != "-" {
			h.console.Say("wrote the HTML report to %s", page)
		}
	}
	return writeTables(h.flags, HintsSuite, h.rows)
}
