package reconsider

// This file turns guesses into changes for alternatives.go. The decoder of the model, the inference of the model and the
// importer each record what they guessed (reading.Guess). Every alternative is the value of a flag, so to try one is to
// check a copy of the history as if that flag had been given.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
	"pinyon/internal/remark"
)

// maxCombinations limits the readings that are tried.
const maxCombinations = 64

// adviceBesidePath ends a question to a user who has selected a part of some results. The question quotes only that
// part, so its flags would change nothing beside the path.
const adviceBesidePath = "Statements are about whole results. If the question is about a part that your path " +
	`selects, put the statement in place of the path, and name the whole result, as in put:{"rows":1}=ok`

// otherReading departs from the chosen reading in one or more guesses.
type otherReading struct {
	basis        guessed.Basis
	alternatives []guessed.Alternative
	operations   []string // the Operation of each guess
	misread      string
	isUnit       bool // it is another unit of the times
}

// change returns the change that checks the history under this reading.
func (other otherReading) change(first answer) change {
	c := change{reading: other, effort: allowance.Fair}
	differs, untried := other.warningKinds()
	if other.basis == guessed.Inferred || first.Options.Refuses(differs) || first.Options.Refuses(untried) {
		c.effort = allowance.Decisive // the other verdict would change the exit status
	}
	c.condition = conditionOf(other.choices(false))
	c.advice = fmt.Sprintf("say which reading is right. If %s, pass %s. If %s, pass %s",
		conditionOf(other.choices(true)), flagsOf(other.choices(true)), c.condition, flagsOf(other.choices(false)))
	c.edit = func(input *interpret.Input, o *settings.Options) error { return input.Choose(other.choices(false), o) }
	return c
}

// warningKinds returns the warnings that this reading gives another verdict, and that it was not decided.
func (other otherReading) warningKinds() (differs, untried remark.Kind) {
	switch {
	case other.isUnit:
		return remark.DefaultUnit, remark.UnitUntried
	case other.basis == guessed.Defined:
		return remark.DefaultReading.Excused(), remark.ReadingUntried.Excused()
	}
	return remark.DefaultReading, remark.ReadingUntried
}

// errTooManyReadings is the failure of the readings beyond maxCombinations.
var errTooManyReadings = errors.New("too many readings")

// changesOfBasis returns a change for each reading whose guesses have one of the bases.
func (a answer) changesOfBasis(bases ...guessed.Basis) (changes []change) {
	for _, other := range combinations(a.guesses) {
		if !slices.Contains(bases, other.basis) {
			continue
		}
		changes = append(changes, other.change(a))
		if len(changes) > maxCombinations {
			changes[maxCombinations].failure = errTooManyReadings
			break
		}
	}
	return changes
}

func otherReadings(_ context.Context, a answer) []change {
	return a.changesOfBasis(guessed.Inferred, guessed.Default, guessed.Defined)
}

func advisedReadings(_ context.Context, a answer) []change { return a.changesOfBasis(guessed.Advice) }

// disagrees reports whether there is a violation either with the change or without it, but not both.
func (t trial) disagrees() bool {
	return (t.other.Report.Verdict.Kind == spec.Violation) != (t.first.Report.Verdict.Kind == spec.Violation)
}

// compareReadings reports a reading that gives the opposite verdict.
func compareReadings(_ context.Context, t trial) amendment {
	if !t.disagrees() || t.other.Report.Verdict.Kind == spec.Vacuous && t.reading.basis != guessed.Inferred {
		return amendment{}
	}
	outcome := t.reportDisagreement()
	if outcome.err != nil && t.first.Input.AnswerRemarks.HasPath {
		outcome.err = fmt.Errorf("%w\n  %s", outcome.err, adviceBesidePath)
	}
	if outcome.err != nil && t.first.Options.Resume != nil { // later lines of a growing history may settle the question
		t.current.Ambiguity = outcome.err
		return amendment{adopt: &t.current, isFinal: true}
	}
	return outcome
}

// warnOfUntriedReading lets the verdict stand, with a warning.
func warnOfUntriedReading(_ context.Context, t trial) amendment {
	if t.err != nil && !errors.Is(t.err, errTooManyReadings) {
		return warning(t.reading.untriedWarning("ended in an error (" + t.err.Error() + ")"))
	}
	return warning(t.reading.untriedWarning("ran out of budget"))
}

func adviseReading(_ context.Context, t trial) amendment {
	if t.other.Report.Verdict.Kind == spec.Vacuous {
		return amendment{}
	}
	return amendment{notices: remark.LenientModelPasses.Notices(t.reading.alternatives[0].Other.Text)}
}

// warnOfGuesses adds the warnings about guesses that need no second check.
func (a answer) warnOfGuesses() {
	verdict := a.Report.Verdict
	// A wrong unit may well be why the check was undecided.
	if units := otherUnits(context.Background(), a); verdict.Kind == spec.Unknown && units != nil {
		a.Warn(units[0].reading.untriedWarning("ran out of budget"))
	}
	if !isLastWord(&a.Result, a.Options) {
		return
	}
	isAboutReading := func(w spec.Remark) bool { return remark.DefaultReading.Is(w) || remark.ReadingUntried.Is(w) }
	if a.Ambiguity == nil && !slices.ContainsFunc(verdict.Warnings(), isAboutReading) {
		warnOfMisreadResults(&a.Result, a.guesses)
	}
	unchecked := slices.Clone(a.Input.AnswerRemarks.Unchecked)
	for _, g := range a.guesses {
		if g.Unchecked != nil {
			unchecked = append(unchecked, *g.Unchecked)
		}
	}
	warnOfUnchecked(&a.Result, unchecked)
}

// isLastWord reports whether the verdict is a violation, or the pass of more than a window of a growing history.
func isLastWord(r *decide.Result, o *settings.Options) bool {
	return r.Report.Verdict.Kind == spec.Violation || r.Report.Verdict.Kind == spec.Consistent && o.Resume == nil
}

// openGuesses collects the guesses that may have decided the verdict, and that the user has not settled.
func openGuesses(r *decide.Result, input *interpret.Input, o *settings.Options) (guesses []guessed.Guess) {
	if !isLastWord(r, o) {
		return nil
	}
	violated := r.Report.Verdict.Kind == spec.Violation
	if r.Guesser != nil {
		guesses = r.Guesser(violated)
	}
	guesses = append(guesses, guessesOfImport(input, o, r)...)
	if violated && !o.NoAdvice {
		guesses = append(guesses, guessesOfModel(r)...)
	}
	isStated := map[guessed.Flag]bool{
		// SQL's grammar defines what row counts mean.
		guessed.Answer:  AnswersAreDefined(input.Raw, o) || input.Imported.RowCounts,
		guessed.NilRead: input.StatesNilRead(o),
		guessed.Model:   r.Definitions.Model.Rules != nil, // one name cannot stand for a mix of models
	}
	return slices.DeleteFunc(guesses, func(g guessed.Guess) bool {
		if g.Unchecked != nil {
			return isStated[guessed.Answer]
		}
		if g.Reverses && hasLongLegalOrder(r.Report.Verdict) {
			return true
		}
		return isStated[g.Alternatives[0].Chosen.Flag] || isStated[g.Alternatives[0].Other.Flag]
	})
}

// AnswersAreDefined reports whether the results of h leave nothing to guess. The adapter protocol of runs and probes
// defines what they mean, and so do the Go recorders.
func AnswersAreDefined(h *history.Raw, o *settings.Options) bool {
	isSource := func(prefix string) bool { return strings.HasPrefix(h.Header.Source, prefix) }
	return o.ExactAnswers || slices.ContainsFunc([]string{"pinyon run:", "pinyon probe:", "recorder "}, isSource)
}

// AnswerReading is another way to read the answers of some operations. A finished history that passes under it gets a
// question in place of a violation.
type AnswerReading struct {
	Operations []string         // the names of those operations
	Choices    []guessed.Choice // the flags that state the reading
	Flags      string           // the same, as the user would type them
	Advice     string           // says what follows for a violation that the reading might explain, and what to do
}

// AnswerReadings returns the readings of answers that the guesses about a violation leave open. Package follow tries
// them itself, because it has discarded some of the answers.
func AnswerReadings(guesses []guessed.Guess) (readings []AnswerReading) {
	isIrrelevant := func(g guessed.Guess) bool { return g.Operation == "" || g.Basis != guessed.Inferred }
	all := combinations(slices.DeleteFunc(slices.Clone(guesses), isIrrelevant))
	for _, other := range all[:min(len(all), maxCombinations)] {
		choices := other.choices(false)
		readings = append(readings, AnswerReading{
			Operations: other.operations,
			Choices:    choices,
			Flags:      flagsOf(choices),
			Advice: fmt.Sprintf("%s. If %s, there may be none: %s",
				outcomeOf(other.choices(true), spec.Violation), conditionOf(choices), flagsOf(choices)),
		})
	}
	return readings
}

// hasLongLegalOrder reports whether every violation of the verdict comes only after a long order that is legal.
func hasLongLegalOrder(verdict *spec.Verdict) bool {
	const longOrder = 1000
	return algo.All(violatedParts(verdict), func(p *spec.Part) bool {
		return p.Explain != nil && len(p.Explain.Prefix) > longOrder
	})
}

// guessesOfImport returns what the importer assumed about the order of events. r has the verdict.
func guessesOfImport(input *interpret.Input, o *settings.Options, r *decide.Result) (guesses []guessed.Guess) {
	imported := input.Imported
	timesDisagree := imported.Inversions > 0 && imported.Timed && imported.Order == history.ByLine
	if timesDisagree && o.Parse.Order == "" && !passFitsTimes(r.Report.Verdict, r.Report.Subject.View, input.Raw) {
		guesses = append(guesses, guessed.Guess{Basis: guessed.Default, Alternatives: []guessed.Alternative{{
			Question: fmt.Sprintf("the order of events, since the times run backwards at line %d", imported.FirstInversion),
			Chosen:   guessed.Choice{Flag: guessed.Order, Value: "file", Text: "the lines are in order"},
			Other:    guessed.Choice{Flag: guessed.Order, Value: "time", Text: "the times are right"},
		}}})
	}
	return guesses
}

// passFitsTimes reports whether the verdict is a pass whose linearizations also obey the recorded times of h. That
// saves a second check of the many histories whose times run backwards by a few microseconds.
func passFitsTimes(verdict *spec.Verdict, v *history.View, h *history.Raw) bool {
	for _, part := range verdict.Parts {
		if part.Kind == spec.Violation || part.Kind == spec.Consistent && part.Witness == nil {
			return false
		}
		var latestCall int64
		for _, x := range part.Witness {
			i := int(v.Ops[x])
			if !v.Info[x] && h.Return(i) < latestCall {
				return false
			}
			latestCall = max(latestCall, h.Invoke(i))
		}
	}
	return true
}

// guessesOfModel returns the other models that may explain a violation: those that inference passed over, and a variant
// without an assumption that not every correct store meets (traits.Of.Relaxed).
func guessesOfModel(r *decide.Result) (guesses []guessed.Guess) {
	model := &r.Definitions.Model
	choice := func(name string) guessed.Choice {
		return guessed.Choice{Flag: guessed.Model, Value: name, Text: "it is " + name}
	}
	// For Jepsen's formats, the manual says which model is preferred: the one that Jepsen's own tests use.
	inferred := guessed.Guess{}
	if r.Report.Raw.Header.Completions != "" {
		inferred.Basis = guessed.Default
	}
	for _, rival := range r.RivalModels {
		inferred.Alternatives = append(inferred.Alternatives, guessed.Alternative{
			Question: "the model, which nobody named", Chosen: choice(model.Name), Other: choice(rival),
		})
	}
	if len(inferred.Alternatives) > 0 {
		guesses = append(guesses, inferred)
	}
	if relaxed := model.Traits.Relaxed; relaxed.Model != "" {
		other := choice(relaxed.Model)
		other.Text = "the history passes with --model " + relaxed.Model + "; " + relaxed.Advice
		guesses = append(guesses, guessed.Guess{Basis: guessed.Advice, Alternatives: []guessed.Alternative{{Other: other}}})
	}
	return guesses
}

// combinations returns the readings to try. A client may differ from what was inferred in several ways at once, so
// those guesses are combined, and come first. Each of the others is tried by itself.
func combinations(guesses []guessed.Guess) []otherReading {
	combined := []otherReading{{}}
	var single []otherReading
	for _, g := range guesses {
		without := combined[:min(len(combined), maxCombinations)]
		for _, a := range g.Alternatives {
			if g.Basis != guessed.Inferred {
				single = append(single, otherReading{basis: g.Basis, alternatives: []guessed.Alternative{a}})
				continue
			}
			for _, other := range without {
				other.alternatives = append(slices.Clip(other.alternatives), a)
				other.operations = append(slices.Clip(other.operations), g.Operation)
				other.misread = cmp.Or(other.misread, g.Misread)
				combined = append(combined, other)
			}
		}
	}
	algo.SortStableFunc(combined, func(a, b otherReading) int { return len(a.alternatives) - len(b.alternatives) })
	return append(combined[1:], single...)
}

// choices returns the flags that state this reading or, if chosen is set, the first one.
func (other otherReading) choices(chosen bool) (choices []guessed.Choice) {
	var statements, texts, keeps []string // of --answer, which is given only once
	for _, a := range other.alternatives {
		c := a.Other
		if chosen {
			c = a.Chosen
		}
		if c.Flag != guessed.Answer {
			choices = append(choices, c)
			continue
		}
		statements = append(statements, c.Value)
		texts = append(texts, c.Text)
		keeps = append(keeps, c.Keeps...)
	}
	if len(statements) == 0 {
		return choices
	}
	// The first statement about a result counts, so what is merely kept comes last.
	statements = append(statements, slices.Compact(algo.Sorted(keeps))...)
	return append(choices, guessed.Choice{
		Flag: guessed.Answer, Value: strings.Join(statements, ","), Text: strings.Join(slices.Compact(texts), " and "),
	})
}

func (other otherReading) question() string {
	return phrase.Join(other.alternatives, ", and on ", func(a guessed.Alternative) string { return a.Question })
}

func flagsOf(choices []guessed.Choice) string {
	return phrase.Join(choices, " ", func(c guessed.Choice) string {
		return "--" + string(c.Flag) + " " + phrase.ShellWord(c.Value)
	})
}

func conditionOf(choices []guessed.Choice) string {
	return phrase.Join(choices, " and ", func(c guessed.Choice) string { return c.Text })
}

// outcomeOf says what the verdict is under some choices, and how to state them.
func outcomeOf(choices []guessed.Choice, kind spec.Kind) string {
	outcome := "there is no violation"
	if kind == spec.Violation {
		outcome = "there is a violation"
	}
	return fmt.Sprintf("If %s, %s: %s", conditionOf(choices), outcome, flagsOf(choices))
}

// reportDisagreement is for a reading that gives the opposite verdict. There is then no verdict if the guess was
// inferred from the data, and a warning if it is a documented default.
func (t trial) reportDisagreement() amendment {
	other := t.reading
	first := outcomeOf(other.choices(true), t.first.Report.Verdict.Kind)
	second := outcomeOf(other.choices(false), t.other.Report.Verdict.Kind)
	if other.basis == guessed.Inferred {
		request := strings.TrimSpace(other.misread + " Say which reading is right:")
		return amendment{err: errs.Malformedf("%s: the verdict depends on %s. %s\n  %s\n  %s", t.first.Report.Path,
			phrase.Printable(other.question()), phrase.Printable(request), phrase.Printable(first), phrase.Printable(second))}
	}
	kind, _ := other.warningKinds()
	flags := flagsOf(other.choices(false))
	return warning(kind.About(flags).Warning(
		"not with "+flags,
		fmt.Sprintf("the verdict depends on %s. Pinyon assumed that %s (%s). %s", other.question(),
			conditionOf(other.choices(true)), flagsOf(other.choices(true)), second)))
}

// untriedWarning is for a reading that was not decided. why completes the clause "because they ...".
func (other otherReading) untriedWarning(why string) spec.Remark {
	flags := flagsOf(other.choices(false))
	_, kind := other.warningKinds()
	return kind.About(flags).Warning(
		flags+" was not tried",
		fmt.Sprintf("the verdict may depend on %s. Pinyon assumed that %s (%s). Other readings were not tried to the "+
			"end, because they %s. If %s, pass %s", other.question(), conditionOf(other.choices(true)),
			flagsOf(other.choices(true)), why, conditionOf(other.choices(false)), flags))
}

// warnOfMisreadResults is for a violation under every reading. Its explanation may still be about a misread result.
func warnOfMisreadResults(r *decide.Result, guesses []guessed.Guess) {
	for _, g := range guesses {
		if g.Misread != "" {
			likeliest := g.Alternatives[0].Other
			r.Warn(remark.ResultMisread.Warning(
				"a result is probably misread",
				fmt.Sprintf("the explanation may be about the wrong operations. %s %s", g.Misread,
					outcomeOf([]guessed.Choice{likeliest}, spec.Violation))))
		}
	}
}

// warnOfUnchecked adds to a pass one warning about the results that the model did not get in full.
func warnOfUnchecked(r *decide.Result, all []guessed.Unchecked) {
	if len(all) > 0 && r.Report.Verdict.Kind == spec.Consistent {
		r.Warn(WarningOfUnchecked(all))
	}
}

// WarningOfUnchecked returns the warning about one or more such results.
func WarningOfUnchecked(all []guessed.Unchecked) spec.Remark {
	names := phrase.And(slices.Compact(algo.Sorted(algo.Map(all, func(u guessed.Unchecked) string { return u.Operation }))))
	example := all[0]
	return remark.ResultsDiscarded.Warning(
		"results of "+names+" were not fully checked",
		fmt.Sprintf("results of %s were not fully checked, such as %s at %s. If they say more than success or "+
			"refusal, such as a length, a version or an old value, a fault may show only there. If they do not, name them "+
			"in --answer by one value or range, such as 200..299",
			names, anomaly.Clip(example.Example.Text(), 60), example.Where))
}
