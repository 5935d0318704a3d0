package sweep

// This file builds the report of recorded sweeps, as text, JSON, JUnit XML or HTML. The verdicts come from
// results.jsonl. For each run that did not pass, the anomalies come from the verdict.json in the run's
// directory. A run is checked again only if that file or the run's own HTML report is missing.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/harness"
	"pinyon/internal/commandline"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/reading"
)

// Report is "pinyon report" for the directories of sweeps. format is "text", "json", "junit" or "html". recheck
// has the options for any run that must be checked again, and the verdict to expect. The error carries the exit
// status.
func Report(ctx context.Context, console *cli.Console, recheck check.Options, format string, dirs []string) error {
	recorded, err := readRecordedSweeps(dirs)
	if err != nil {
		return err
	}
	sweepReport := explainSweeps(ctx, console, recheck, recorded, format == "html")
	switch format {
	case "json":
		err = sweepReport.JSON(console.Stdout)
	case "junit":
		sweepReport.Expectation = recheck.Expectation(recorded.exitCode(recheck.Expect))
		err = sweepReport.JUnit(console.Stdout)
	case "html":
		err = page.WriteSweep(console.Stdout, sweepReport, dirOfOutput(console.Stdout))
	default:
		for _, n := range sweepReport.Notices {
			console.PrintLine("%-10s %s", "notice", n)
		}
		for _, g := range sweepReport.Groups() { // the runs that did not pass, grouped by anomaly or by another cause
			if g.Anomaly { // the group's cause is an anomaly
				console.PrintLine("%-10s %s, in %s", "anomaly", g.Name, g.Where(3)) // names up to three runs
			}
		}
		return printResults(console, recorded, recheck.Expect)
	}
	return cmp.Or(cli.Unwritten(err), cli.Ending(recorded.exitCode(recheck.Expect)))
}

// saveSweepReport writes report.html into the directory of a sweep.
func saveSweepReport(ctx context.Context, console *cli.Console, dir string) {
	path := filepath.Join(dir, run.PageFile)
	recorded, err := readRecordedSweeps([]string{dir})
	if err == nil {
		const writePages = true
		// The flags of a sweep are not those of a check. Each run has its own question in its directory.
		ctx := commandline.NewContext(ctx, cli.Command("check"))
		sweepReport := explainSweeps(ctx, console, check.Options{}, recorded, writePages)
		write := func(w io.Writer) error { return page.WriteSweep(w, sweepReport, dir) }
		err = cli.Unwritten(output.Write(path, output.HTML.Private(), write)) // a crash quotes a node's log
	}
	if err != nil {
		console.Say("%v", err) // only a warning: the results are saved without the report
		return
	}
	console.Say("the HTML report of the sweep is %s", path)
}

// dirOfOutput returns the directory of the file that w writes to, so that links in an HTML report on standard
// output can be relative to it. It returns "" if the directory is not known, as for a pipe, and on systems
// other than Linux.
func dirOfOutput(w io.Writer) string {
	file, ok := cli.FileOf(w)
	if !ok {
		return ""
	}
	path, err := os.Readlink(fmt.Sprint("/proc/self/fd/", file.Fd()))
	info, _ := file.Stat() // nil after an error
	if err != nil || info == nil || !info.Mode().IsRegular() || !cli.IsFile(path) {
		return ""
	}
	return filepath.Dir(path)
}

// explainSweeps builds the report of recorded sweeps, with the anomalies of the runs that did not pass. With
// writePages, it also writes the missing HTML reports of those runs, so that the sweep's report can link to
// them.
func explainSweeps(
	ctx context.Context, console *cli.Console, recheck check.Options, recorded *recordedSweeps, writePages bool,
) *report.Sweep {
	sweepReport := &report.Sweep{Folders: recorded.dirs, Summary: summaryOf(recorded.results), Notices: recorded.notices}
	sweepReport.Verdict = recorded.verdict()
	sweepReport.Findings = findingsOf(recorded.results)
	if n := recorded.expectedRuns() - len(recorded.results); n > 0 {
		sweepReport.Summary += "; " + phrase.Count(n, "more run") + " not completed"
	}
	if recorded.absentShards > 0 {
		sweepReport.Summary += "; " + phrase.Count(recorded.absentShards, "shard") + " not found"
	}
	if recorded.settings != nil {
		sweepReport.Settings = recorded.settingsInEffect()
	}
	var problems []string
	for _, r := range recorded.all() { // the missing runs too
		row := describeRun(r)
		if err := explainRun(ctx, console, recheck, &row, writePages); err != nil {
			problems = append(problems, fmt.Sprintf("run %s: %v", row.Name, err))
			row.Why = cmp.Or(row.Why, err.Error())
		}
		for i, a := range row.Anomalies {
			if advice := reading.AdviceForRun(run.SavedCheckCommand(console, row.Folder), a.Text...); advice != "" {
				row.Anomalies[i].Text = append(a.Text, "Note: "+advice)
			}
		}
		sweepReport.Runs = append(sweepReport.Runs, row)
	}
	sweepReport.Reached = report.ReachOf(sweepReport.Runs)
	if len(problems) > 3 { // show at most three notices about them
		problems = append(problems[:2], phrase.Number(len(problems)-2)+" more runs cannot be shown in full either")
	}
	sweepReport.Notices = append(sweepReport.Notices, problems...)
	return sweepReport
}

// describeRun converts a result to a row of the report. The row's Variant lists what, besides the store, the
// faults and the seed, sets the run apart.
func describeRun(r harness.CaseResult) report.SweepRun {
	var variant []string
	add := func(name string, value any) {
		if text := fmt.Sprint(value); text != "" && text != "0" {
			variant = append(variant, name+" "+text)
		}
	}
	add("bug", r.Bug)
	variant = append(variant, cli.FormatPairs(r.Options)...)
	if r.Level != "" {
		add("level", filepath.Base(r.Level))
	}
	add("clients", r.Clients)
	add("keys", r.Keys)
	add("rate", r.Rate)
	row := report.SweepRun{
		Name:    r.Name(),
		Store:   r.Store,
		Variant: strings.Join(variant, ", "),
		Faults:  r.Faults,
		Seed:    r.Seed,
		Verdict: r.Verdict,
		Why:     cmp.Or(r.Why, r.Caveat),
		Ops:     r.Ops,
		Folder:  r.Bundle,

		Events:     r.Events,
		Statistics: r.Statistics,
		Lost:       r.Lost,
	}
	if r.Level == "" { // without --level, the run was checked against the store's claim
		row.Claim = describeClaim(r.Against)
	}
	return row
}

// describeClaim turns CaseResult.Against, such as "linearizable+etcd", into "linearizable, oracle etcd".
// Against joins a level and its oracles with "+". The level's own name may contain "+" too, as in
// "monotonic-reads+monotonic-writes", so the level is the longest prefix that is the name of a level.
func describeClaim(against string) string {
	parts := strings.Split(against, "+")
	levelParts := 1
	for ; levelParts < len(parts); levelParts++ {
		if _, err := consistency.LookupLevel(strings.Join(parts[:levelParts+1], "+")); err != nil {
			break
		}
	}
	level := strings.Join(parts[:levelParts], "+")
	return strings.TrimPrefix(target.ClaimText(level, parts[levelParts:]...), ", ") // the level may be empty
}

// explainRun adds to the row of a run its anomalies and the path of its HTML report. If the run's directory lacks
// the anomalies, or with writePages the report, it checks the run again. An error says why the row is incomplete.
func explainRun(
	ctx context.Context, console *cli.Console, recheck check.Options, row *report.SweepRun, writePages bool,
) error {
	pagePath := filepath.Join(row.Folder, run.PageFile)
	if row.Folder != "" && isCompleteHTML(pagePath) {
		row.Page = pagePath
	}
	// These runs have nothing to explain. A failed run may not even have a history.
	if row.Passed() || row.Verdict == report.NotCompleted || row.Verdict == report.Failed {
		return nil
	}
	if row.Folder == "" {
		return errors.New("its directory is missing")
	}
	var saved run.SavedVerdict
	if cli.ReadJSON(filepath.Join(row.Folder, run.VerdictFile), &saved) == nil && saved.HasVerdict(row.Verdict) {
		row.Anomalies = saved.Anomalies()
	}
	needsAnomalies := row.Anomalies == nil && row.Verdict == report.Violation
	needsPage := writePages && row.Page == ""
	if !needsAnomalies && !needsPage {
		return nil
	}
	result := run.Recheck(ctx, console, &recheck, row.Folder)
	if ctx.Err() != nil {
		return errors.New("interrupted before it was checked again")
	}
	if result.Err != nil {
		return result.Err
	}
	// Go through JSON, so that the anomalies are exactly those that a verdict.json would give.
	var text bytes.Buffer
	if err := report.JSON(&text, []report.Input{result}); err != nil {
		return err
	}
	var fresh run.SavedVerdict
	if err := json.Unmarshal(text.Bytes(), &fresh); err != nil {
		return err
	}
	if !fresh.HasVerdict(row.Verdict) {
		return fmt.Errorf("the sweep recorded %q, but checking its directory again gives %q", row.Verdict,
			fresh.Files[0].Verdict)
	}
	row.Anomalies = fresh.Anomalies()
	if !needsPage {
		return nil
	}
	if err := check.SavePage(pagePath, &result, run.About(row.Folder)); err != nil {
		return err
	}
	row.Page = pagePath
	return nil
}

// isCompleteHTML reports whether the file at path exists and ends like an HTML document. A sweep that was
// killed may have left half a report.
func isCompleteHTML(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	_, err = file.Seek(-16, io.SeekEnd) // enough for the closing tag and some white space
	end, _ := io.ReadAll(file)
	return err == nil && bytes.Contains(end, []byte("</html>"))
}
