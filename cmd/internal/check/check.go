package check

// This file checks histories and hands each result to the outputs that the options ask for. Files is the whole
// of "pinyon check", File checks one history, and WithProgress is the innermost step, which other commands also
// call.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/probe"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/engine/spec"
	"pinyon/internal/commandline"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Options say how to check histories, and where the results go. Most fields hold the flag of the same name.
type Options struct {
	Checker     pinyon.Options // the model, the level, the budget, and how to read a history
	Follow      bool           // check the history while it grows
	FollowFlags                // --keep-going and --metrics

	Expect report.Outcome // the verdict that exits with 0; "" means consistent
	Color  string         // "auto", "always" or "never"

	JSON, Explain, Verbose, Quiet bool

	// The paths of further outputs; "" for none.
	HTML, Proof, JUnit, Counterexample string

	// These two hooks serve a history that belongs to a run. They come from package run, which imports this package.
	// CheckPath is File, except that it adds what is known of the run. AboutRun is called only with HTML, and returns
	// the facts about the run for the HTML report.
	CheckPath func(ctx context.Context, console *cli.Console, opts *Options, path string) report.Input
	AboutRun  func(path string) page.Options

	printer *ViolationPrinter // set by File with Follow, unless Quiet; else nil
}

// Files checks the files one after the other, and prints each result as soon as it is known. An error in one
// file does not stop the others. The returned error carries the most severe of their exit statuses.
func Files(ctx context.Context, console *cli.Console, opts *Options, files []string) error {
	pages, err := placeSite(opts.HTML, files)
	if err == nil {
		err = opts.CheckOutputs(files, pages.outputs()...)
	}
	if err != nil {
		return err
	}
	// Each of these adjusts the garbage collector now, and returns the function that undoes the
	// adjustment.
	defer LimitMemory(opts.Checker.MaxMemory)()
	if opts.Follow {
		defer collectRarely()()
	} else {
		defer TuneCollector(files, opts.Checker.MaxMemory)()
	}
	opts.Checker.NoAdvice = opts.showsOnlyVerdicts()
	var results []report.Input
	code := cli.ExitConsistent
	tally := &tally{of: map[report.Outcome]int{}}
	for i, path := range files {
		result := opts.CheckPath(ctx, console, opts, path)
		fileCode := opts.ExitCode(&result)
		result.Expectation = opts.Expectation(fileCode)
		results = append(results, result)
		code = cli.Worse(code, fileCode)
		tally.add(&result, fileCode == cli.ExitConsistent)
		console.Warn(&result) // prints the assumptions on which the verdict rests
		if result.Err != nil {
			console.Exit(result.Err) // prints the error; the program goes on
		} else if !opts.JSON {
			if err := PrintText(console, opts, &result, len(files) > 1); err != nil {
				return err
			}
			if len(files) == 1 && !opts.Quiet && fileCode != cli.ExitConsistent {
				suggestDryRun(console, &result)
			}
		}
		if ctx.Err() != nil && i+1 < len(files) {
			console.Say("interrupted: %d of %d files were not checked", len(files)-i-1, len(files))
			code = cli.Worse(code, cli.ExitUnknown)
			break
		}
	}
	AnnotateGitHub(console, results, opts.ExitCode)
	if err := writeSite(pages, results, opts.AboutRun); err != nil {
		return err
	}
	if !opts.Quiet {
		pages.sayWritten(console, results)
	}
	if opts.JUnit != "" {
		if err := writeJUnit(opts, results, files[len(results):]); err != nil {
			return err
		}
	}
	if opts.JSON {
		if err := report.JSON(console.Stdout, results); err != nil {
			return cli.Unwritten(err)
		}
	} else if len(files) > 1 && !opts.Quiet {
		console.Print("%s\n", tally)
	}
	return cli.Ending(code)
}

// CheckOutputs refuses bad paths for the outputs of checking histories, before any time is spent on checking. pages
// are the HTML reports.
func (opts *Options) CheckOutputs(histories []string, pages ...output.File) error {
	aboutOne := []output.File{
		{Flag: "--proof", Path: opts.Proof, Kind: output.Proof},
		{Flag: "--counterexample", Path: opts.Counterexample, Kind: output.Counterexample},
	}
	for _, f := range aboutOne {
		if f.Path != "" && len(histories) > 1 {
			return cli.Usagef("%s takes one history, got %d", f.Flag, len(histories))
		}
	}
	outputs := slices.Concat(aboutOne, pages, []output.File{{Flag: "--junit", Path: opts.JUnit, Kind: output.JUnit}})
	for _, f := range outputs {
		if f.Path == "-" { // standard output has the verdict
			return cli.Usagef("%s needs a file name, not -", f.Flag)
		}
	}
	return cli.CheckOutputs(slices.Concat(histories, opts.Checker.Together), outputs...)
}

// showsOnlyVerdicts reports whether no output has more of a violation than its one line, or the notices of a pass.
func (opts *Options) showsOnlyVerdicts() bool {
	return opts.Quiet && !opts.JSON && opts.HTML == "" && opts.JUnit == "" && !onGitHub()
}

// writeJUnit writes the verdicts to a file as JUnit XML, which CI systems display as test results.
// unchecked are the files that an interrupt left out.
func writeJUnit(opts *Options, results []report.Input, unchecked []string) error {
	if opts.Expect != "" { // the interrupted check may itself meet the expectation, and the report must not pass
		for _, path := range unchecked {
			results = append(results, report.Input{Path: path, Err: errors.New("not checked: interrupted")})
		}
	}
	err := output.Write(opts.JUnit, output.JUnit, func(w io.Writer) error { return report.JUnit(w, results) })
	if err != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: fmt.Errorf("--junit: %w", err)}
	}
	return nil
}

// ExitCode returns the exit status of one result, given the verdict that opts expects.
func (opts *Options) ExitCode(result *report.Input) int { return result.Status(opts.Expect) }

// Expectation tells a JUnit report what --expect asks for, and whether a result with this exit status meets it.
func (opts *Options) Expectation(code int) report.Expectation {
	return report.Expectation{Verdict: opts.Expect, Met: code == cli.ExitConsistent}
}

// PrintText prints the result of one history as text. several says that the command checks more than one. In that
// case, unless a flag asks for more, standard output gets one line for a history that does not have the expected
// verdict or that coversLittle, and nothing for any other. Notices are then only counted, on standard error.
func PrintText(console *cli.Console, opts *Options, result *report.Input, several bool) (err error) {
	style := cli.TextOptions(opts.Color, console.Stdout)
	style.Verbose = opts.Verbose
	style.Explain = opts.Explain
	style.Told = opts.printer.AlreadyExplained(result) // if so, the text only names the first violation
	allLevels := result.Ladder != nil                  // --level all, which has a verdict for each level
	// Staleness is the flag --staleness, which measures how stale the reads were. Only the full text shows that.
	if !opts.Quiet && (!several || opts.Verbose || opts.Explain || allLevels || opts.Checker.Staleness) {
		err = report.Text(console.Stdout, result, style)
		if several {
			console.Print("\n")
		}
		return cli.Unwritten(err)
	}
	// That the test which recorded the history reached another verdict is too important to be only counted.
	for _, notice := range result.Remarks {
		if remark.Dispute.Is(notice) && !opts.Quiet {
			console.Say("%s: %s", result.Path, notice.Text)
		}
	}
	if n := len(result.NoticeTexts()); n > 0 && !opts.Quiet {
		console.Say("%s: %s (-v shows more)", result.Path, phrase.Count(n, "notice"))
	}
	if opts.ExitCode(result) != cli.ExitConsistent || !opts.Quiet && coversLittle(result) {
		_, err = fmt.Fprintln(console.Stdout, report.Line(result, style))
	}
	return cli.Unwritten(err)
}

// coversLittle reports whether a mere count of passes would overstate this one: it is about one key, or most calls failed.
func coversLittle(result *report.Input) bool {
	v := result.Verdict
	return v != nil && (v.OnlyKey != nil || v.Counts.Fail > v.Counts.OK)
}

// File checks one history, and writes its proof and counterexample if opts asks for them. If there is no
// verdict, the result's Err says why.
func File(ctx context.Context, console *cli.Console, opts *Options, path string) report.Input {
	if err := RefuseProbe(path); err != nil {
		return report.Input{Path: path, Err: err, ErrCode: cli.ExitUsage}
	}
	check := pinyon.CheckFile
	if opts.Follow {
		updateMetrics, stop, err := ServeMetrics(console, opts.Metrics)
		if err != nil {
			return report.Input{Path: path, Err: err, ErrCode: cli.CodeOf(err)}
		}
		defer stop()
		check = func(ctx context.Context, path string, o pinyon.Options) (*pinyon.Result, error) {
			o.Progress = nil // no progress line: Follow reports through the function below
			o.Following = followOptions(console, opts, updateMetrics)
			o.Following.PendingExpires = max(0, o.PendingExpires) // the flag also limits the wait for a silent file
			return pinyon.Follow(ctx, path, o, func(text string) { console.Say("%s", text) })
		}
	}
	checked := WithProgress(opts.contextFor(ctx, path), console, check, path, opts.Checker)
	result := &checked.Report
	if opts.Follow {
		// Ctrl-C is the normal way to end --follow, so it must not cancel the explanation.
		result.Context = cli.FinishingContext(ctx)
	}
	// An expected violation may not be printed at all, and a single line does not need the whole explanation.
	if cmp.Or(opts.Expect, report.Consistent) == report.Consistent && !opts.showsOnlyVerdicts() {
		VerdictFirst(console, result)
	}
	if result.Err == nil && opts.Proof != "" {
		result.Err = writeProof(opts.Proof, checked)
	}
	if result.Err == nil && opts.Counterexample != "" {
		result.Err = writeCounterexample(ctx, console, opts.Counterexample, checked)
	}
	result.ErrCode = cli.CodeOf(result.Err)
	return *result
}

// contextFor narrows the command in ctx to the history at path. Other histories may need other flags.
func (opts *Options) contextFor(ctx context.Context, path string) context.Context {
	given, _ := commandline.Given(ctx)
	given.Args = append([]string{path}, opts.Checker.Together...)
	return commandline.NewContext(ctx, given)
}

// VerdictFirst shows a violation on the terminal, if there is one, for as long as it takes to explain it. The line
// that a report starts with names the anomaly, and so cannot be printed until then. The result keeps the
// explanation.
func VerdictFirst(console *cli.Console, result *report.Input) {
	if line := console.NewPlaceholder(); line.Live() {
		explainBehind(line, result)
	}
}

// placeholder is a line on a terminal that is removed again.
type placeholder interface {
	Draw(text string)
	Clear()
}

// explainBehind explains the first violation of result, if any, while line shows the verdict.
func explainBehind(line placeholder, result *report.Input) {
	if result.Err != nil || result.Verdict.Kind != spec.Violation {
		return
	}
	line.Draw(report.Summary(result.Verdict) + "; explaining")
	defer line.Clear()
	result.Anomaly(result.FirstViolation())
}

// showViolationEarly changes o so that its progress is shown only until a violation is known. From then on line has
// the verdict, while the check goes on with the other levels, the count of anomalies or the measurement of staleness.
func showViolationEarly(o *pinyon.Options, line placeholder) {
	isKnown := false
	showProgress := o.Progress
	o.Progress = func(at consistency.Progress) {
		if !isKnown {
			showProgress(at)
		}
	}
	o.ViolationFound = func(v *spec.Verdict) {
		isKnown = true
		line.Draw(report.Summary(v) + "; still checking")
	}
}

// followOptions returns the options for pinyon.Follow. Unless the output is quiet, it creates opts.printer to
// print violations as they are found.
func followOptions(console *cli.Console, opts *Options, updateMetrics func(*report.Stream)) pinyon.Following {
	following := pinyon.Following{KeepGoing: opts.KeepGoing, Totals: updateMetrics}
	if opts.Quiet {
		return following
	}
	printer := &ViolationPrinter{Console: console, out: console.Stdout}
	if opts.JSON { // standard output must hold nothing but the JSON document
		printer.out = console.Stderr
	}
	printer.style = cli.TextOptions(opts.Color, printer.out)
	printer.style.Explain = opts.Explain || opts.Verbose
	opts.printer = printer
	ctx := cli.FinishingContext(console.Context)
	// A violation is not yet certain if lines of the history that have not arrived may still explain it.
	following.Violation = func(r *pinyon.Result, certain bool) {
		r.Report.Context = ctx
		printer.Print(&r.Report, certain)
	}
	return following
}

// checkFunc is pinyon.CheckFile, or a function that follows a growing history in its place.
type checkFunc func(context.Context, string, pinyon.Options) (*pinyon.Result, error)

// WithProgress calls check, and shows a progress line meanwhile. It prepares the result for output: it sets the
// context for explanations, and the command line that repeats the check, from the one in ctx.
func WithProgress(
	ctx context.Context, console *cli.Console, check checkFunc, path string, o pinyon.Options,
) *pinyon.Result {
	progress := console.NewProgress(path)
	defer progress.Clear()
	o.Progress = progress.Show
	if progress.Live() {
		showViolationEarly(&o, progress)
	}
	r, _ := check(ctx, path, o) // the error is also in r.Report.Err
	r.Report.Context = cli.ExplanationContext(ctx)
	given, _ := commandline.Given(ctx)
	files := append([]string{path}, o.Together...)
	r.Report.Repeat = cli.Repeat(given, "check", files...).Without(FollowFlagNames...).String()
	return r
}

// RefuseProbe returns a usage error if dir is the directory of a probe, which users may mistake for that of a
// run.
func RefuseProbe(dir string) error {
	if !cli.IsFile(filepath.Join(dir, probe.JSONFile)) {
		return nil
	}
	return cli.Usagef("%s is the directory of a probe, not of a run. Its results are in %s and %s. "+
		"Use pinyon check on one of its .jsonl files, or pinyon probe URL to rerun the probe",
		dir, probe.PageFile, probe.JSONFile)
}
