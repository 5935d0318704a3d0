package reconsider

// This file asks whether a field that the check has not used is a key. If it is, several objects have been checked as
// one. Package fields says which fields may be keys, and the best of them get a check each. There is no verdict if
// such a check passes. Nor is there if it fails but the values show that the field is a key, because the explanation
// might then blame correct operations.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history/importers"
	"pinyon/engine/history/importers/table"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/logtext"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/fields"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
)

// These limit the fields that get a check. A short history gets more, until they have so many operations in all.
const (
	minFieldsToTry  = 2
	maxFieldsToTry  = 32
	operationsToTry = 100_000
)

// keyReading takes some unused fields for the key, or for further parts of it.
type keyReading struct {
	fields  []fields.Candidate
	verdict spec.Kind // under this reading, once it has been checked
}

func (r keyReading) names() []string {
	return algo.Map(r.fields, func(c fields.Candidate) string { return c.Name })
}

// askAboutUnusedFields returns the question as an error. Otherwise it returns the answer, whose verdict is unknown if
// a check of a field that fits the results was undecided.
func (a answer) askAboutUnusedFields(ctx context.Context) (answer, error) {
	candidates, err := a.candidatesForKey(ctx)
	if err != nil || len(candidates) == 0 {
		return a, err
	}
	if !a.canAddToKey(candidates[0].Name) {
		return a, a.askToSplit(candidates)
	}
	toTry := min(max(minFieldsToTry, operationsToTry/a.Report.Raw.Len()), maxFieldsToTry, len(candidates))
	singles := algo.Map(candidates[:toTry], func(c fields.Candidate) keyReading {
		return keyReading{fields: []fields.Candidate{c}}
	})
	after, plausible := a.tryKeys(ctx, singles)

	// A key may have several parts, none of which explains the violation alone.
	const maxParts = 3
	fitting := algo.Filter(candidates, func(c fields.Candidate) bool { return !c.Crosses })
	disagrees := func(r keyReading) bool { return r.verdict != a.Report.Verdict.Kind }
	if len(fitting) > 1 && !slices.ContainsFunc(plausible, disagrees) {
		var joined []keyReading
		after, joined = after.tryKeys(ctx, []keyReading{{fields: fitting[:min(len(fitting), maxParts)]}})
		plausible = append(joined, plausible...)
	}
	if len(plausible) == 0 {
		return after, nil
	}
	return a, a.questionAboutKeys(plausible)
}

// canAddToKey reports whether a flag can make a field part of the key. None can if the rows of a table are statements or
// whole transactions, which name their own keys.
func (a answer) canAddToKey(name string) bool {
	how := a.Options.Parse
	if mapping, _ := table.MappingOf(how); !mapping.HasColumns() {
		return true
	}
	how.Map = withKeyColumns(how.Map, []string{name})
	mapping, err := table.MappingOf(how)
	return err == nil && !mapping.Has("statement")
}

// askToSplit returns a question if the values show that a column names the objects, although it cannot be tried as a key.
func (a answer) askToSplit(candidates []fields.Candidate) error {
	likely := algo.Filter(candidates, func(c fields.Candidate) bool { return c.IsLikely })
	if len(likely) == 0 {
		return nil
	}
	names := keyReading{fields: likely}.names()
	asUnused := outcomeOf([]guessed.Choice{choiceAsUnused(a.Options.Parse.Map, names)}, a.Report.Verdict.Kind)
	return errs.Malformedf("%s: which operations conflict depends on the meaning of %s, as at %s. Say which reading is "+
		"right:\n  If objects differ in %[2]s, check the rows of each value separately, or write that value into their "+
		"keys\n  %[4]s", a.Report.Path, phrase.Printable(phrase.And(names)), likely[0].Where, phrase.Printable(asUnused))
}

// candidatesForKey returns the unused fields that may have decided the verdict, the best first.
func (a answer) candidatesForKey(ctx context.Context) ([]fields.Candidate, error) {
	// Only a file takes the flags that answer the question. A counterexample comes from a check that has settled it,
	// and is too short to show again that a field is no key.
	if a.Input == nil || a.Path == "" {
		return nil, nil
	}
	h := a.Report.Raw
	if output.Counterexample.Mark(h.Header.Source) == h.Header.Source {
		return nil, nil
	}
	o := a.Options
	mapping, _ := table.MappingOf(o.Parse) // the file has been read with it
	settled := slices.Concat(mapping.Unused(), definitions.HintsOf(a.Definitions.Oracles), a.Keyed.Fields)
	isJepsen := h.Header.Completions != ""
	if o.Parse.Keyed == "no" {
		if isJepsen && a.Report.Verdict.Kind == spec.Violation {
			a.noteIgnoredKey(settled)
		}
		settled = append(settled, fields.UsualKey)
	}
	var unused []*fields.Field
	var err error
	switch verdict := a.Report.Verdict.Kind; {
	case verdict == spec.Violation && mapping.HasColumns():
		unused, err = a.unusedColumns(ctx)
	case verdict == spec.Violation && isJepsen:
		unused = fields.OfEvents(h, a.Input.Imported, settled)
	// Objects that are checked as one may also hide a violation. To look for that in every field would slow down every
	// pass, but a field with the usual name of a key is worth it.
	case verdict == spec.Consistent && isJepsen:
		unused = fields.UsualKeyOfEvents(h, settled)
	}
	return fields.Candidates(h, a.Report.Subject.View, unused), err
}

// noteIgnoredKey says that --keyed no has kept a field "key" from naming the objects. The user may have meant only that
// the values are no pairs.
func (a answer) noteIgnoredKey(settled []string) {
	h := a.Report.Raw
	for _, c := range fields.Candidates(h, a.Report.Subject.View, fields.UsualKeyOfEvents(h, settled)) {
		remark.FileReading.Note(a.Report.Verdict,
			c.Where+" has the field :key, which --keyed no ignores; if it names the object, pass --keyed field")
	}
}

// unusedColumns reads the table again, for the cells that the check has not used.
func (a answer) unusedColumns(ctx context.Context) ([]*fields.Field, error) {
	if !a.Options.CanReadAgain(a.Path) && a.Input.Imported.Table == "" { // several files, of which some are pipes
		return nil, nil
	}
	// The user will be asked about such a doubt, and a table that is misread says little about its keys.
	if doubts := a.Input.Imported.Doubts(remark.ColumnGuessed, spec.Violation); a.Options.Policy().Ask(doubts) != nil {
		return nil, nil
	}
	var statements *importers.Transcript
	if mapping, _ := table.MappingOf(a.Options.Parse); a.Report.Subject.Transactional && mapping.Columns("key", "") != nil {
		statements = &importers.Transcript{}
		o := *a.Options
		o.Parse.Transcript = statements
		if _, err := a.readAgain(ctx, o); err != nil {
			return nil, err
		}
	}
	how := a.withKeptTable(a.Options.Parse)
	how.Context = ctx
	return fields.OfTable(a.Report.Raw, how, statements)
}

// withKeptTable lets options read the table from memory, if it came from a pipe.
func (a answer) withKeptTable(how importers.Options) importers.Options {
	if text := a.Input.Imported.Table; text != "" {
		how.Content = strings.NewReader(text)
	}
	return how
}

func (a answer) readAgain(ctx context.Context, o settings.Options) (*interpret.Input, error) {
	o.Parse = a.withKeptTable(o.Parse)
	return interpret.Load(ctx, a.Path, &o)
}

// tryKeys checks some readings, and returns those about which the user must be asked.
func (a answer) tryKeys(ctx context.Context, readings []keyReading) (_ answer, plausible []keyReading) {
	judge := func(_ context.Context, t trial) amendment {
		r := t.keys
		r.verdict = t.other.Report.Verdict.Kind
		isLikely := algo.All(r.fields, func(c fields.Candidate) bool { return c.IsLikely })
		bothFail := r.verdict == spec.Violation && !t.disagrees()
		testsNothing := r.verdict == spec.Vacuous && (r.fields[0].Crosses || !t.disagrees())
		if bothFail && isLikely || t.disagrees() && !testsNothing {
			plausible = append(plausible, r)
		}
		return amendment{}
	}
	row := alternative{
		purpose: "in case an unused field is a key",
		after:   []spec.Kind{spec.Violation, spec.Consistent},
		changes: func(ctx context.Context, a answer) []change {
			return algo.Map(readings, func(r keyReading) change { return a.changeOfKeys(ctx, r) })
		},
		ifPass: judge, ifViolation: judge,
	}
	// These checks draw on a copy, so that a log with many columns gets the same explanation as one without them.
	shared := a.allowance
	a.allowance = new(*shared)
	a, _ = row.try(ctx, a) // judge returns no error
	a.allowance = shared
	return a, plausible
}

// changeOfKeys returns the change that checks the history under a reading.
func (a answer) changeOfKeys(ctx context.Context, r keyReading) change {
	asKey := a.choiceAsKey(r.names())
	c := change{keys: r, effort: allowance.Decisive, condition: asKey.Text}
	if r.fields[0].Crosses && a.Report.Verdict.Kind == spec.Violation { // only a coincidence could let it pass
		c.effort = allowance.Fair
	}
	c.advice = fmt.Sprintf("say which reading is right. If %s, pass %s. If not, pass %s", asKey.Text,
		flagsOf([]guessed.Choice{asKey}), flagsOf([]guessed.Choice{choiceAsUnused(a.Options.Parse.Map, r.names())}))
	c.edit = func(input *interpret.Input, o *settings.Options) error {
		o.Key = nil // the objects get other names
		if asKey.Flag == guessed.Keyed {
			return input.Choose([]guessed.Choice{asKey}, o)
		}
		o.Parse.Map = asKey.Value
		o.Parse.Transcript = nil
		reread, err := a.readAgain(ctx, *o)
		if err != nil {
			return errNotApplicable
		}
		*input = *reread
		return nil
	}
	return c
}

// choiceAsKey returns the flag that adds some fields to the key.
func (a answer) choiceAsKey(names []string) guessed.Choice {
	text := phrase.Printable(phrase.And(names)) + " names the object"
	if len(names) > 1 {
		text = phrase.Printable(phrase.And(names)) + " together name the object"
	}
	if mapping, _ := table.MappingOf(a.Options.Parse); mapping.HasColumns() {
		return guessed.Choice{Flag: guessed.Map, Value: withKeyColumns(a.Options.Parse.Map, names), Text: text}
	}
	keyed := settings.Keyed{Fields: slices.Concat(a.Keyed.Fields, names)}
	if a.Input.Imported.Keyed {
		keyed.Pairs = "yes"
	}
	return guessed.Choice{Flag: guessed.Keyed, Value: keyed.String(), Text: text}
}

// withKeyColumns adds columns to the key of every operation. One that has its own key.OP= does not follow key=.
func withKeyColumns(mapping string, names []string) string {
	columns := phrase.Join(names, "+", logtext.Escape)
	assignments := logtext.SplitEscaped(mapping, ',')
	for i, assignment := range assignments {
		if strings.HasPrefix(strings.TrimSpace(assignment), "key.") {
			assignments[i] += "+" + columns
		}
	}
	return strings.Join(assignments, ",") + ",key=" + columns
}

// choiceAsUnused returns the flag that adds to a mapping that some fields are no part of the key.
func choiceAsUnused(mapping string, names []string) guessed.Choice {
	text := phrase.Printable(names[0]) + " does not name the object"
	if len(names) > 1 {
		text = phrase.Printable(phrase.And(names)) + " do not name the object"
	}
	value := phrase.JoinNonEmpty(",", mapping, "unused="+phrase.Join(names, "|", logtext.Escape))
	return guessed.Choice{Flag: guessed.Map, Value: value, Text: text}
}

// choicesFor returns the flags that state a reading. If it has a violation, they also settle the other fields in
// question, or the next check would ask about those.
func (a answer) choicesFor(r keyReading, inQuestion []string) []guessed.Choice {
	asKey := a.choiceAsKey(r.names())
	others := algo.Minus(inQuestion, r.names())
	switch {
	case r.verdict != spec.Violation || len(others) == 0:
		return []guessed.Choice{asKey}
	case asKey.Flag == guessed.Keyed:
		return []guessed.Choice{asKey, choiceAsUnused(a.Options.Parse.Map, others)}
	}
	both := choiceAsUnused(asKey.Value, others)
	both.Text = asKey.Text + " and " + both.Text
	return []guessed.Choice{both}
}

// questionAboutKeys returns the error that offers a flag for each reading, and one for none of them.
func (a answer) questionAboutKeys(readings []keyReading) error {
	var names, outcomes []string
	topic := "which operations conflict"
	for _, r := range readings {
		names = algo.AppendNew(names, r.names()...)
		if r.verdict != a.Report.Verdict.Kind {
			topic = "the verdict"
		}
	}
	for _, r := range readings {
		outcomes = append(outcomes, outcomeOf(a.choicesFor(r, names), r.verdict))
	}
	asUnused := choiceAsUnused(a.Options.Parse.Map, names)
	outcomes = append(outcomes, outcomeOf([]guessed.Choice{asUnused}, a.Report.Verdict.Kind))
	meaning := "what the field " + names[0] + " means"
	if len(names) > 1 {
		meaning = "what the fields " + phrase.And(names) + " mean"
	}
	return errs.Malformedf("%s: %s depends on %s, as at %s. Say which reading is right:\n  %s", a.Report.Path, topic,
		phrase.Printable(meaning), readings[0].fields[0].Where, phrase.Join(outcomes, "\n  ", phrase.Printable))
}
