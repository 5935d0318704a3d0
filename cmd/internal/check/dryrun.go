package check

// This file is "pinyon check --dry-run". It prints how each history was understood, for the user to compare with what
// they meant.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/internal/taxonomy"
)

// Without --verbose, these limits keep the text short for any history.
const (
	maxNamesShown   = 20  // names of operations
	maxKindsShown   = 12  // kinds of each name
	maxLinesShown   = 8   // lines of one example
	maxLineLength   = 200 // characters of each
	maxRemarksShown = 20  // notices, and warnings
)

// DryRun prints how each of the files is understood. An error in one file does not stop the others. The returned error
// carries the most severe of their exit statuses.
func DryRun(ctx context.Context, console *cli.Console, opts *Options, files []string) error {
	defer LimitMemory(opts.Checker.MaxMemory)()
	var runs []*report.DryRun
	code := cli.ExitConsistent
	for _, path := range files {
		run := &report.DryRun{Path: path, Err: RefuseProbe(path)}
		if run.Err == nil {
			run, _ = pinyon.DryRun(opts.contextFor(ctx, path), path, opts.Checker) // the error is also in run.Err
		}
		runs = append(runs, run)
		if !opts.JSON && run.Format != "" {
			(&dryRunPrinter{Console: console, run: run, verbose: opts.Verbose}).print()
		}
		if run.Err != nil {
			run.ErrCode = cli.CodeOf(run.Err)
			code = cli.Worse(code, run.ErrCode)
			console.Exit(run.Err) // prints the error; the program goes on
		}
		if ctx.Err() != nil {
			code = cli.Worse(code, cli.ExitUnknown)
			break
		}
	}
	if opts.JSON {
		if err := report.DryRunJSON(console.Stdout, runs); err != nil {
			return cli.Unwritten(err)
		}
	}
	if code == cli.ExitConsistent && !opts.JSON {
		console.PrintLine("Nothing was checked. If this is what you meant, run the command again without --dry-run.")
	}
	return cli.Ending(code)
}

// suggestDryRun points to --dry-run if a result is typical of a misread history: a value that nobody wrote, or a check
// that tested nothing. The native format leaves little to misread, so its users are not told.
func suggestDryRun(console *cli.Console, result *report.Input) {
	isTypical := result.Verdict.Kind == spec.Vacuous && remark.Unmet(result.Verdict.Remarks) == nil
	if result.Verdict.Kind == spec.Violation {
		explained := result.Anomaly(result.FirstViolation())
		isTypical = explained != nil && explained.Name == taxonomy.NeverWritten
	}
	if isTypical && result.Format != "native" {
		console.Say("if that is a surprise, the file may have been misread; --dry-run shows how it is understood")
	}
}

// dryRunPrinter prints the dry run of one history as text.
type dryRunPrinter struct {
	*cli.Console
	run     *report.DryRun
	verbose bool
}

// limit returns how many of n items to show.
func (p *dryRunPrinter) limit(n, most int) int {
	if p.verbose {
		return n
	}
	return min(n, most)
}

func (p *dryRunPrinter) print() {
	run := p.run
	size := phrase.Counted(run.Operations, "operation", "operations") + " by " + phrase.Counted(run.Processes, "process", "processes")
	if run.Keys > 0 {
		size += " on " + phrase.Counted(run.Keys, "key", "keys")
	}
	p.PrintLine("%s: %s", run.Path, size)
	p.PrintList(p.settings())
	p.printKinds()
	if len(run.Unused) > 0 {
		section := cli.Section{Title: "Not used"}
		for _, unused := range run.Unused {
			section.Rows = append(section.Rows, [2]string{unused.What, unused.Text})
		}
		p.Print("\n")
		p.PrintSections(section)
	}
	if remarks := slices.Concat(p.remarks("warning", run.Warnings), p.remarks("notice", run.Notices)); remarks != nil {
		p.Print("\n")
		p.PrintList(remarks)
	}
	p.Print("\n")
}

// settings returns the rows that say what holds for the whole history.
func (p *dryRunPrinter) settings() (rows [][2]string) {
	run := p.run
	add := func(name, text string) {
		if text != "" {
			rows = append(rows, [2]string{"  " + name, text})
		}
	}
	add("format", run.Format+" ("+run.FormatReason+")")
	add("mapping", run.Mapping)
	source := map[string]string{
		"flag": " (from --model)", "file": " (from the file)", "inferred": " (inferred; --model chooses another)",
	}[run.ModelSource]
	if run.IsAnalysis {
		add("analysis", run.Model+source)
	} else {
		add("model", run.Model+source)
	}
	if run.LevelIsAssumed {
		add("level", run.Level+" (assumed; --level chooses another)")
	} else {
		add("level", run.Level)
	}
	if run.Time != nil {
		add("times", run.Time.Text)
	}
	for _, oracle := range run.Oracles {
		text := fmt.Sprintf("%s, which orders %s", oracle.Name, phrase.Counted(oracle.Ordered, "operation", "operations"))
		if len(oracle.Hints) > 0 {
			text += " by " + phrase.And(oracle.Hints)
		}
		add("oracle", text)
	}
	if len(run.Oracles) == 0 && run.Level != "" {
		add("oracle", "none")
	}
	add("assuming", strings.Join(run.Assumptions, "; "))
	return rows
}

// printKinds prints a paragraph for each name of an operation.
func (p *dryRunPrinter) printKinds() {
	var groups [][]report.OperationKind
	for i, kind := range p.run.Kinds {
		if i == 0 || kind.Name != p.run.Kinds[i-1].Name || kind.Model != p.run.Kinds[i-1].Model {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], kind)
	}
	shown := p.limit(len(groups), maxNamesShown)
	for _, kinds := range groups[:shown] {
		p.Print("\n")
		p.printGroup(kinds)
	}
	if more := len(groups) - shown; more > 0 {
		p.Print("\nand operations with %s (-v shows all)\n", phrase.Count(more, "other name"))
	}
}

// printGroup prints the kinds of one name. Kinds that have the same example, as the steps of a transaction may, are
// printed together above it.
func (p *dryRunPrinter) printGroup(kinds []report.OperationKind) {
	title := anomaly.Clip(kinds[0].Name, maxLineLength)
	if kinds[0].Model != "" {
		title += " (model " + kinds[0].Model + ")"
	}
	p.PrintLine("%s", title)
	noun := "call"
	if kinds[0].Name == "txn" {
		noun = "transaction"
	}
	shown := kinds[:p.limit(len(kinds), maxKindsShown)]
	for i, kind := range shown {
		sharesExample := func(other report.OperationKind) bool {
			return other.File == kind.File && other.Meaning == kind.Meaning && slices.Equal(other.Written, kind.Written)
		}
		if slices.ContainsFunc(shown[:i], sharesExample) {
			continue
		}
		for _, other := range shown[i:] {
			if sharesExample(other) {
				p.PrintLine("  %s %s", phrase.Counted(other.Count, noun, noun+"s"), other.Answer)
			}
		}
		p.printExample(kind)
	}
	if more := len(kinds) - len(shown); more > 0 {
		p.PrintLine("  and %s (-v shows all)", phrase.Count(more, "more kind"))
	}
}

// printExample prints one operation of a kind as it was written, as it was decoded, and what it means.
func (p *dryRunPrinter) printExample(kind report.OperationKind) {
	var rows [][2]string
	if kind.File != "" {
		rows = append(rows, [2]string{"file", kind.File})
	}
	shown := p.limit(len(kind.Written), maxLinesShown)
	for _, line := range kind.Written[:shown] {
		label := "imported"
		if line.Number > 0 {
			label = fmt.Sprint("line ", line.Number)
		}
		rows = append(rows, [2]string{label, line.Text})
	}
	if more := len(kind.Written) - shown; more > 0 {
		rows = append(rows, [2]string{"", "and " + phrase.Count(more, "more line")})
	}
	if kind.Decoded != "" && kind.Key != "" {
		rows = append(rows, [2]string{"read as", "key " + kind.Key + ": " + kind.Decoded})
	} else if kind.Decoded != "" {
		rows = append(rows, [2]string{"read as", kind.Decoded})
	}
	if kind.Meaning != "" {
		rows = append(rows, [2]string{"meaning", kind.Meaning})
	}
	width := len("line 123")
	for _, row := range rows {
		width = max(width, len(row[0]))
	}
	for _, row := range rows {
		// A tab separates the columns of some formats, and would otherwise be shown as an escape.
		text := strings.ReplaceAll(row[1], "\t", "  ")
		p.PrintLine("      %-*s  %s", width, row[0], anomaly.Clip(text, p.limit(len(text), maxLineLength)))
	}
}

// remarks returns a row for each of the first notices or warnings.
func (p *dryRunPrinter) remarks(label string, texts []string) (rows [][2]string) {
	shown := p.limit(len(texts), maxRemarksShown)
	rows = algo.Map(texts[:shown], func(text string) [2]string { return [2]string{label + ":", text} })
	if more := len(texts) - shown; more > 0 {
		rows = append(rows, [2]string{"", fmt.Sprintf("and %d more (-v shows all)", more)})
	}
	return rows
}
