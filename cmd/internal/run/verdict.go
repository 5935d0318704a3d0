package run

// This file saves the verdict of a run in the run's directory, reads it back, and computes it again.
//
// The verdict of a run can differ from that of its history. A run whose history is consistent has still
// "crashed" if a node exited by itself, and is vacuous if none of its faults took effect. report.Run.Verdict
// combines the history's verdict with these facts.

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"pinyon"

	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/engine/history/importers"
	"pinyon/harness"
	"pinyon/internal/commandline"
	"pinyon/internal/output"
	"pinyon/internal/pipeline/runfacts"
	"pinyon/internal/reading"
	"pinyon/internal/remark"
)

// VerdictFile is the name of the verdict's file in a run's directory.
const VerdictFile = runfacts.VerdictFile

// addRunFacts adds the crashes, faults and remarks of the run in dir to the result of checking its history with the
// options o. The result then stands for the whole run.
func addRunFacts(ctx context.Context, result *report.Input, dir string, o pinyon.Options) {
	// With Durable, the check has added its own losses to the facts that it read.
	if result.Err == nil && (!o.Durable || result.Run == nil) {
		result.Run, result.Err = harness.ReadRun(dir)
		result.ErrCode = cli.CodeOf(result.Err)
	}
	if result.Run != nil {
		result.Run.Require = o.Require
		result.Run.Allow = o.Allow
		harness.ExplainDivergence(ctx, result)
		result.AddRemarks(result.Run.Notices()...)
	}
}

// CompleteAdvice says how to follow advice that names a flag which runs lack. It adds to the error of result, or else
// to its notices. recheck is the run's CheckCommand.
func CompleteAdvice(result *report.Input, recheck string) {
	if result.Err != nil {
		result.Err = reading.ErrorForRun(recheck, result.Err)
		return
	}
	texts := slices.Concat(result.NoticeTexts(), result.WarningLines())
	for i := range result.Verdict.Parts {
		texts = append(texts, result.Verdict.Parts[i].Advice)
	}
	if a := result.Anomaly(result.FirstViolation()); a != nil {
		texts = slices.Concat(texts, a.Context, []string{a.Conclusion}, a.Advice)
	}
	if advice := reading.AdviceForRun(recheck, texts...); advice != "" {
		remark.Run.Note(result, advice)
	}
}

// SaveVerdict writes verdict.json and the HTML report into the run's directory. flags, each NAME=VALUE,
// describe the run in the report if the directory has no run.yaml yet.
func SaveVerdict(console *cli.Console, result *report.Input, dir string, flags ...string) error {
	if result.Err == nil {
		if err := check.SavePage(filepath.Join(dir, PageFile), result, About(dir, flags...)); err != nil {
			console.Say("%v", err) // only a warning: verdict.json does not need the report
		}
	}
	write := func(w io.Writer) error { return report.JSON(w, []report.Input{*result}) }
	return output.Write(filepath.Join(dir, VerdictFile), output.InRun.Private(), write) // a crash quotes a node's log
}

// runDirOf returns the directory that may hold a run, given that directory or the history.jsonl in it. For any
// other path it returns "".
func runDirOf(path string) string {
	if filepath.Base(path) == "history.jsonl" {
		path = filepath.Dir(path)
	}
	if !cli.IsDir(path) {
		return ""
	}
	return path
}

// CheckPath is what "pinyon check" does with one path. The directory of a run gets the verdict of that run. Its history
// file is checked like any other, but with a notice if the run had another verdict.
func CheckPath(ctx context.Context, console *cli.Console, o *check.Options, path string) report.Input {
	if importers.IsRun(path) {
		return Recheck(ctx, console, o, path)
	}
	result := check.File(ctx, console, o, path)
	dir := runDirOf(path)
	var saved SavedVerdict
	if dir == "" || result.Err != nil || cli.ReadJSON(filepath.Join(dir, VerdictFile), &saved) != nil {
		return result
	}
	if len(saved.Files) == 1 && !saved.HasVerdict(report.OutcomeOf(result.Verdict.Kind)) {
		remark.Run.Note(&result, fmt.Sprintf("this checks only the history; the verdict of the whole run (see %s) is %s",
			console.WithModel(cli.Command("report", dir)), cmp.Or(saved.Files[0].Verdict, report.Failed)))
	}
	return result
}

// SavedVerdict is the part of a verdict.json that Pinyon reads back.
type SavedVerdict struct {
	Files []struct { // one element for each history, so a run has one
		Verdict report.Outcome `json:"verdict"` // of the run; "" after an error
		Keys    []struct {     // the results for the store's keys
			Anomaly *report.SweepAnomaly `json:"anomaly"` // the kind of violation, such as a stale read; or nil
			Text    []string             `json:"text"`    // the lines of the explanation
		} `json:"keys"`
	} `json:"files"`
}

// HasVerdict reports whether the document describes exactly one run, and that run has the given verdict.
func (v *SavedVerdict) HasVerdict(verdict report.Outcome) bool {
	return len(v.Files) == 1 && v.Files[0].Verdict == verdict
}

// Anomalies returns the first anomaly of each name, with its explanation. The document must describe a run,
// which HasVerdict confirms.
func (v *SavedVerdict) Anomalies() (list []report.SweepAnomaly) {
	for _, key := range v.Files[0].Keys {
		anomaly := key.Anomaly
		sameName := func(listed report.SweepAnomaly) bool { return listed.Name == anomaly.Name }
		if anomaly != nil && !slices.ContainsFunc(list, sameName) {
			anomaly.Text = key.Text
			list = append(list, *anomaly)
		}
	}
	return list
}

// Recheck checks the history of the run in dir again, and returns the result for the whole run. It applies the
// run's own --require, --budget and --oracle none, unless o sets others. It adds the run's --allow.
func Recheck(ctx context.Context, console *cli.Console, asked *check.Options, dir string) report.Input {
	o := *asked
	f, _ := recordedFlags(dir) // the runs of early releases may lack a run.yaml
	if o.Checker.Require == nil {
		o.Checker.Require = f.Require
	}
	o.Checker.Allow = slices.Concat(f.Allow, o.Checker.Allow)
	if o.Checker.Oracles == nil {
		o.Checker.Oracles = f.checkOptions().Oracles
	}
	given, _ := commandline.Given(ctx)
	if f.given("budget") && !given.Has("budget") {
		o.Checker.Budget = cli.TimeLimit(f.Budget)
	}
	ofRun := o.Checker
	o.Checker.Allow = remark.AndQuestions(ofRun.Allow)
	result := check.File(commandline.NewContext(ctx, withOptions(given, ofRun)), console, &o, dir)
	addRunFacts(ctx, &result, dir, ofRun)
	return result
}
