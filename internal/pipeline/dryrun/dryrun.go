package dryrun

// This file is a check that stops before the search: it reads a history and lets the model decode it, by the same steps
// as a check, and then reports what was understood. kinds.go sorts the operations into kinds for that report.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/explain"
	"pinyon/internal/pipeline/hints"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
	"pinyon/models"
)

// dryRun is the state of one call of Describe.
type dryRun struct {
	out *report.DryRun
	// Check is as it would be just before the search. Its subject is nil unless the history could be decoded.
	decide.Check
}

// Describe fills in out. The input must have been read with a Parse.Transcript. If it cannot be decoded, out still
// lists the operations, since they show best what is wrong.
func Describe(ctx context.Context, out *report.DryRun, input *interpret.Input, o *settings.Options) (err error) {
	d := &dryRun{Check: decide.Check{Input: input, Options: o}, out: out}
	d.describeFile()
	err = d.decode(ctx)
	if err == nil && d.out.Level != "" {
		err = d.describeOracles()
	}
	var idle []spec.Remark
	if d.Subject != nil {
		d.Report.Format = d.out.Format
		idle = explain.WarnOfIdleSettings(&d.Result, d.Options, &d.Input.Claim, d.Subject.View)
	}
	d.listKinds()
	d.listUnused()
	d.listRemarks(idle)
	return err
}

// describeFile reports what is known without a model.
func (d *dryRun) describeFile() {
	h := d.Input.Raw
	d.out.Format = d.Input.Imported.Format
	d.out.FormatReason = d.Input.Imported.Why
	d.out.Operations = h.Len()
	if d.out.Keys = h.KeyCount(); d.out.Keys == 1 && h.Key(0) == "" {
		d.out.Keys = 0 // the operations name no key
	}
	processes := map[int]bool{}
	for i := range h.Len() {
		processes[h.Process(i)] = true
	}
	d.out.Processes = len(processes)
	file := d.Options.Parse.Transcript.Files[h.Path]
	if file == nil {
		file = &importers.WrittenFile{}
	}
	d.out.Mapping = cmp.Or(file.Mapping, d.Options.Parse.Map)
	if h.Len() > 0 {
		d.out.Time = describeTime(h, file)
	}
}

// timeUnits has the short and the long name of each unit that times may have.
var timeUnits = map[time.Duration][2]string{
	time.Nanosecond:  {"ns", "nanoseconds"},
	time.Microsecond: {"us", "microseconds"},
	time.Millisecond: {"ms", "milliseconds"},
	time.Second:      {"s", "seconds"},
}

// describeTime says how the times of h were read from file. It gives their span, which makes a wrong unit obvious.
func describeTime(h *history.Raw, file *importers.WrittenFile) *report.DryRunTime {
	switch {
	case history.NewView(h).NoRealTime():
		return &report.DryRunTime{Text: "no real time: only the order of each client's operations is known"}
	case h.Untimed:
		return &report.DryRunTime{Text: "none recorded: the order of the lines stands for real time"}
	}
	first := h.Invoke(0)
	last := first
	for i := range h.Len() {
		first = min(first, h.Invoke(i))
		last = max(last, h.Invoke(i))
		if h.Outcome(i) != history.Info {
			last = max(last, h.Return(i))
		}
	}
	t := &report.DryRunTime{SpanNS: last - first, IsAssumed: file.TimeUnitAssumed || h.Header.UnitAssumed}
	names := timeUnits[cmp.Or(file.TimeUnit, time.Nanosecond)]
	t.Unit = names[0]
	switch {
	case file.TimeForm != "":
		t.Unit = ""
		t.Text = "each is " + file.TimeForm
	case t.IsAssumed:
		t.Text = names[1] + " (assumed; unit= in the mapping gives another)"
	case file.TimeUnit != 0:
		t.Text = names[1] + " (from the mapping)"
	default:
		t.Text = names[1] + " (from the format)"
	}
	t.Text += "; the history lasts " + strings.Replace(time.Duration(t.SpanNS).String(), "µ", "u", 1)
	return t
}

// decode finds the definitions and sets d.Subject, as a check does.
func (d *dryRun) decode(ctx context.Context) error {
	o := d.Options
	o.Started = time.Now()
	if err := d.Define(ctx); err != nil {
		return err
	}
	d.out.Model = cmp.Or(d.Definitions.Model.Name, interpret.NoModel)
	switch {
	case d.Inferred:
		d.out.ModelSource = "inferred"
	case o.Definitions.HasModel():
		d.out.ModelSource = "flag"
	case d.out.Model != interpret.NoModel:
		d.out.ModelSource = "file"
	}
	if a, ok := d.Definitions.Model.Analysis(); ok {
		d.out.IsAnalysis = true
		return d.decodeForAnalysis(a)
	}
	if err := d.Bind(); err != nil {
		return err
	}
	d.out.Level = d.Definitions.Level.Name
	d.out.LevelIsAssumed = o.Definitions.Level.Name == "" && d.Input.Raw.Header.Level == ""
	if o.Level == definitions.AllLevels {
		d.out.Level += ", and all others"
	}
	return nil
}

// decodeForAnalysis sets d.Subject. An analysis decodes and judges in one pass, without a search, so it is run and its
// findings are dropped.
func (d *dryRun) decodeForAnalysis(a models.Analysis) error {
	if err := d.Analyse(a); err != nil {
		return err
	}
	d.Report.Rules.Initial = "" // the report has only a placeholder
	if header := &d.Input.Raw.Header; header.InitialUnknown {
		d.Report.Rules.Initial = "unknown"
	} else if a.Initial != "" {
		d.Report.Rules.Initial = header.Initial.Text()
	}
	return nil
}

// describeOracles applies each oracle to the history, and reports how many operations it orders.
func (d *dryRun) describeOracles() error {
	v := d.Subject.View
	d.Report.Subject = d.Subject
	d.Report.CheckedOracles = d.Definitions.Oracles
	// This refuses a --key that the history lacks.
	if _, err := d.Options.EngineOptions(v, nil); err != nil {
		return err
	}
	for _, oracle := range d.Definitions.Oracles {
		rules := order.NewRules(v)
		err := oracle.Apply(rules)
		if hint, ok := errors.AsType[*order.UnreadableHint](err); ok {
			return errs.Malformedf("oracle %s: %s. %s", oracle.Name, hint.At(d.Subject.Where(hint.Op)), hint.Advice)
		} else if err != nil {
			return errs.Located(d.out.Path, err)
		}
		remark.Ordering.Note(&d.Report, rules.Notices...)
		isMissing := func(name string) bool { return v.Hints[name] == nil }
		d.out.Oracles = append(d.out.Oracles, report.DryRunOracle{
			Name:    oracle.Name,
			Hints:   slices.DeleteFunc(append([]string{}, oracle.Hints...), isMissing),
			Ordered: algo.Count(hints.Placed(v, oracle, rules), func(placed bool) bool { return placed }),
		})
	}
	return nil
}

// addUnused adds an entry to the list of what is not used.
func (d *dryRun) addUnused(what string, names []string, format string, args ...any) {
	text := history.Readable(fmt.Sprintf(format, args...))
	d.out.Unused = append(d.out.Unused, report.Unused{What: what, Names: names, Text: text})
}

// listUnused lists the parts of the files that no verdict would depend on.
func (d *dryRun) listUnused() {
	imported := d.Input.Imported
	var columns []string
	for _, file := range d.Options.Parse.Transcript.Files {
		columns = append(columns, file.UnusedColumns...)
	}
	if columns = slices.Compact(algo.Sorted(columns)); len(columns) > 0 {
		d.addUnused("columns", columns, "%s (not in the mapping)", interpret.SomeNames(columns))
	}
	for _, path := range algo.SortedKeys(d.Options.Parse.Transcript.Files) {
		unusedFor := d.Options.Parse.Transcript.Files[path].UnusedFor
		for _, column := range algo.SortedKeys(unusedFor) {
			d.addUnused("columns", []string{column}, "%s in the rows of %s (mapped only for other operations)",
				anomaly.Clip(column, 60), interpret.SomeNames(unusedFor[column]))
		}
	}
	if fields := algo.SortedKeys(imported.Dropped); len(fields) > 0 {
		d.addUnused("fields", fields, "%s", interpret.SomeCounts(imported.Dropped))
	}
	d.listUnusedHints()
	if imported.Skipped > 0 {
		d.addUnused("lines", nil, "%d skipped, starting with %s", imported.Skipped,
			strings.Join(imported.SkippedFirst[:min(1, len(imported.SkippedFirst))], ""))
	}
	if notes := d.Input.Raw.Notes; len(notes) > 0 {
		names := slices.Compact(algo.Sorted(phrase.Each(notes, func(n history.Note) string { return n.Name })))
		d.addUnused("notes", names, "%s that no client made, which only explanations show: %s",
			phrase.Count(len(notes), "event"), interpret.SomeNames(names))
	}
	if imported.UnreadWatches > 0 {
		d.addUnused("operations", nil, "the watches, which are checked on their own; --model watch shows them")
	}
	d.listUncheckedResults()
}

// listUnusedHints lists the hints that neither an oracle nor the level reads.
func (d *dryRun) listUnusedHints() {
	if d.Subject == nil {
		return
	}
	set := &d.Definitions
	converges := func(rule models.Rule) bool { return rule.Model.Traits.Workload.Converging }
	judgesFinalReads := set.Level.IsEventual() || set.Model.Traits.Workload.Converging ||
		slices.ContainsFunc(set.Model.Rules, converges)
	used := slices.Concat(definitions.WordsOf(set.Level), definitions.HintsOf(set.Oracles))
	unused := slices.DeleteFunc(history.NewView(d.Input.Raw).Hints.Names(), func(name string) bool {
		return name == "final" && judgesFinalReads || slices.Contains(used, name)
	})
	if len(unused) == 0 {
		return
	}
	why := "no oracle reads them"
	if definitions.BoundsStaleness(set.Level) && set.Oracles == nil {
		why = "unless the check can infer an oracle from them"
	}
	d.addUnused("hints", unused, "%s (%s)", interpret.SomeNames(unused), why)
}

// listUncheckedResults lists the recorded results that nothing checks.
func (d *dryRun) listUncheckedResults() {
	count := map[string]int{}
	for _, kind := range d.out.Kinds {
		if kind.Effect == effectUnchecked {
			count[kind.Name] += kind.Count
		}
	}
	if names := algo.SortedKeys(count); len(names) > 0 {
		d.addUnused("results", names, "those of %s", interpret.SomeCounts(count))
	}
	imported := d.Input.Imported
	if n := imported.AbortedReads; n > 0 {
		d.addUnused("results", nil, "%s in transactions that were rolled back or failed", phrase.Count(n, "read"))
	}
	if lines := imported.UnfinishedReads; len(lines) > 0 {
		d.addUnused("results", nil, "%s in transactions that are not known to have committed (see line %d)",
			phrase.Count(len(lines), "read"), slices.Min(lines))
	}
}

// relevantRules returns the reading rules without those that have nothing to apply to, or that surprise nobody.
func (d *dryRun) relevantRules() report.Rules {
	rules := d.Report.Rules
	if !slices.ContainsFunc(d.Input.Raw.OperationNames(), history.IsConditional) {
		rules.FailCas = ""
	}
	if rules.Numeric == "exact" {
		rules.Numeric = ""
	}
	if d.Subject.View.NoRealTime() {
		rules.Order = ""
		rules.Ties = ""
	}
	return rules
}

// listRemarks reports the assumptions, notices and warnings of reading. A check warns only of what its verdict may rest
// on. There is no verdict here, so whatever could decide either verdict is a warning.
func (d *dryRun) listRemarks(warnings []spec.Remark) {
	imported := d.Input.Imported
	d.Report.DropRemarks(remark.DefaultLevel.Is) // LevelIsAssumed says that
	notices := append(imported.Notices(), d.Report.Notices()...)
	warnings = append(warnings, explain.ImportWarnings(imported)...)
	if d.Subject != nil {
		d.out.Assumptions = append(d.out.Assumptions, phrase.Each(d.relevantRules().Meanings(), history.Readable)...)
		notices = append(notices, remark.ModelReading.Notices(d.Subject.Notices...)...)
		warnings = slices.Concat(warnings, d.Subject.Warnings, explain.MissingHints(&d.Result))
	}
	if imported.Keyed {
		d.out.Assumptions = append(d.out.Assumptions, "values are pairs [key value]")
	}
	told := map[string]bool{}
	tellOnce := func(texts, codes *[]string, text, code string) {
		if !told[text] {
			told[text] = true
			*texts = append(*texts, history.Readable(text))
			*codes = append(*codes, remark.KindOf(code).Code)
		}
	}
	for _, w := range warnings {
		tellOnce(&d.out.Warnings, &d.out.WarningCodes, w.Text, w.Code)
	}
	for _, n := range notices {
		tellOnce(&d.out.Notices, &d.out.NoticeCodes, n.Text, n.Code)
	}
}
