package pipeline

// This file turns guesses into readings for readings.go. The decoder of the model, the inference of the model and the
// importer each record what they guessed (reading.Guess). Every alternative is the value of a flag, so to try one is to
// check a copy of the history as if that flag had been given.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	guessed "pinyon/internal/reading"
	"pinyon/models"
)

// The cost of a check is its operations plus its states. All other readings together may cost as much as the first
// check did, and baseCostOfReadings more, so that a short history gets all of its readings.
const (
	baseCostOfReadings    = 500_000
	baseStatesForReading  = 20_000 // for each key
	statesPerOpForReading = 20     // enough for a search that hardly backtracks
	maxCombinations       = 64
	longHistory           = 5000 // operations
)

// adviceBesidePath ends a question to a user who has selected a part of some results. The question quotes only that
// part, so its flags would change nothing beside the path.
const adviceBesidePath = "Statements are about whole results. If the question is about a part that your path " +
	`selects, put the statement in place of the path, and name the whole result, as in put:{"rows":1}=ok`

// otherReading departs from the chosen reading in one or more guesses.
type otherReading struct {
	basis        guessed.Basis
	alternatives []guessed.Alternative
	misread      string
}

// tryOtherReadings checks the history again under the alternatives of each guess that may have decided the verdict. It
// returns an error if an inferred guess did, and otherwise adds warnings.
func (r *Result) tryOtherReadings(ctx context.Context, input *Input, o *Options) error {
	r.warnOfUnusedAnswers(input, o)
	first := r.Report.Verdict
	isWindow := o.Resume != nil // of a growing history, whose pass is not the last word
	if first.Kind != spec.Violation && (first.Kind != spec.Consistent || isWindow) {
		return nil
	}
	guesses := r.guesses(input, o)
	unchecked := slices.Clone(input.answerRemarks.unchecked)
	for _, g := range guesses {
		if g.Unchecked != nil {
			unchecked = append(unchecked, *g.Unchecked)
		}
	}
	defer r.warnOfUnchecked(unchecked) // after the warnings about other readings, which are more specific
	others := combinations(guesses)
	if len(others) == 0 {
		return nil
	}
	if isWindow && r.bound != nil {
		defer o.Resume(r.bound) // package follow remembers the Subject that it was given last
	}
	costLeft := baseCostOfReadings + costOf(first, input.Raw)
	var readings []reading
	for n, other := range others {
		if other.basis == guessed.Costly {
			r.warn(other.untriedWarning("would take longer than the check itself"))
			continue
		}
		why := "ran out of budget"
		readings = append(readings, reading{
			check: func() (*spec.Verdict, error) {
				if costLeft <= 0 || n >= maxCombinations {
					return other.untried(), nil
				}
				v, err := r.checkUnder(ctx, input, *o, other)
				costLeft -= costOf(v, input.Raw)
				if err != nil {
					why = "ended in an error (" + err.Error() + ")"
					return other.untried(), nil
				}
				return v, nil
			},
			disagrees: func(v *spec.Verdict) error { return r.reportDisagreement(other, v) },
			undecided: func(string) spec.Warning { return other.untriedWarning(why) },
		})
	}
	warned := len(first.Warnings)
	_, err := bestReading(r.Report.Subject, first, readings)
	if err != nil && input.answerRemarks.hasPath {
		err = fmt.Errorf("%w\n  %s", err, adviceBesidePath)
	}
	if err != nil && isWindow { // later lines may settle the question
		r.Ambiguity = err
		return nil
	}
	if err == nil && len(first.Warnings) == warned {
		r.warnOfMisreadResults(guesses)
	}
	return err
}

// guesses collects the guesses that may have decided the verdict, and that the user has not settled.
func (r *Result) guesses(input *Input, o *Options) (guesses []guessed.Guess) {
	violated := r.Report.Verdict.Kind == spec.Violation
	h := input.Raw
	if r.guesser != nil {
		guesses = r.guesser(violated)
	}
	guesses = append(guesses, input.guessesOfImport(o, r)...)
	if violated && !o.NoAdvice {
		guesses = append(guesses, r.guessesOfModel()...)
	}
	isOwnRecording := slices.ContainsFunc([]string{"pinyon run:", "pinyon probe:", "recorder "}, func(prefix string) bool {
		return strings.HasPrefix(h.Header.Source, prefix)
	})
	isStated := map[guessed.Flag]bool{
		// SQL's grammar, the adapter protocol of runs and probes, and the Go recorders define what results mean.
		guessed.Answer:  o.ExactAnswers || input.imported.RowCounts || isOwnRecording,
		guessed.NilRead: o.NilRead != "" || input.Claim.NilRead != "" && !input.Claim.NilReadAssumed,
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

// hasLongLegalOrder reports whether every violation of the verdict comes only after a long order that is legal.
func hasLongLegalOrder(verdict *spec.Verdict) bool {
	const longOrder = 1000
	return algo.All(violatedParts(verdict), func(p *spec.Part) bool {
		return p.Explain != nil && len(p.Explain.Prefix) > longOrder
	})
}

// guessesOfImport returns what the importer assumed about keys and about the order of events. r has the verdict.
func (input *Input) guessesOfImport(o *Options, r *Result) (guesses []guessed.Guess) {
	imported := input.imported
	if imported.KeyField != "" && o.Parse.Keyed != "no" && o.Parse.Keyed != keyedByField {
		guesses = append(guesses, guessed.Guess{Alternatives: []guessed.Alternative{{
			Question: "what the field key means, as at " + imported.KeyField,
			Chosen:   guessed.Choice{Flag: guessed.Keyed, Value: "no", Text: "all operations are on one object"},
			Other:    guessed.Choice{Flag: guessed.Keyed, Value: keyedByField, Text: "the field names the object"},
		}}})
	}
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
func (r *Result) guessesOfModel() (guesses []guessed.Guess) {
	model := &r.Definitions.Model
	choice := func(name string) guessed.Choice {
		return guessed.Choice{Flag: guessed.Model, Value: name, Text: "it is " + name}
	}
	// For Jepsen's formats, the manual says which model is preferred: the one that Jepsen's own tests use.
	inferred := guessed.Guess{}
	if r.Report.Raw.Header.Completions != "" {
		inferred.Basis = guessed.Default
	}
	for _, rival := range r.rivalModels {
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
				other.misread = cmp.Or(other.misread, g.Misread)
				combined = append(combined, other)
			}
		}
	}
	algo.SortStableFunc(combined, func(a, b otherReading) int { return len(a.alternatives) - len(b.alternatives) })
	return append(combined[1:], single...)
}

// costOf returns the cost of the check of h that gave the verdict v, which may be nil.
func costOf(v *spec.Verdict, h *history.Raw) int64 {
	cost := int64(h.Len())
	for i := 0; v != nil && i < len(v.Parts); i++ {
		cost += v.Parts[i].States
	}
	return cost
}

// checkUnder returns the verdict under another reading, or nil if the history cannot be read in that way. An error says
// that the check failed for another reason, and so shows nothing about the reading.
func (r *Result) checkUnder(ctx context.Context, input *Input, o Options, other otherReading) (*spec.Verdict, error) {
	h := *input.Raw.Whole()
	copied := *input
	copied.Raw = &h
	o.Engine.Timeout = o.timeLeft() // the budget of the first check is for all
	var states, firstStates int64
	parts := r.Report.Verdict.Parts
	for _, part := range parts {
		firstStates = max(firstStates, part.States)
		states = max(states, part.States+statesPerOpForReading*int64(part.Ops))
	}
	states += max(baseStatesForReading, baseCostOfReadings/int64(max(len(parts), 1)))
	// In a long history with many timeouts, that allowance would take far longer than a check that hints made easy.
	if s := r.Report.Subject; s != nil && s.View != nil && s.Unanswered > fewTimeouts && s.View.N > longHistory {
		states = firstStates + consistency.BriefStates(s.View, 2*int64(s.View.N))
	}
	o.askOnlyForVerdict(min(states, cmp.Or(o.Engine.MaxStates, states)))
	var again Result
	err := errs.Guarded(func() error {
		if err := copied.choose(other.choices(false), &o); err != nil {
			return err
		}
		return again.Decide(ctx, &copied, &o)
	})
	err = errs.Classify(err)
	// The options may rule out another model.
	isOtherModel := len(other.alternatives) > 0 && other.alternatives[0].Other.Flag == guessed.Model
	if errors.Is(err, errs.ErrMalformed) || isOtherModel && errors.Is(err, errs.ErrOptions) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	v := again.Report.Verdict
	if again.endsTooEarly() { // that is no violation either
		v.Kind = spec.Vacuous
	}
	switch {
	case v.Kind == spec.Unknown:
		return other.untried(), nil
	case v.Kind == spec.Vacuous && other.basis != guessed.Inferred:
		return nil, nil
	}
	return v, nil
}

// askOnlyForVerdict turns off all work that a second check does not need, and limits the states of each key.
func (o *Options) askOnlyForVerdict(maxStates int64) {
	if o.Level == definitions.AllLevels {
		o.Level = ""
	}
	o.Anomalies = false
	o.Staleness = false
	o.Engine.Mute = true
	o.Engine.FailFast = true
	o.Engine.Progress = nil
	o.Engine.MaxStates = maxStates
}

// choose changes the input and the options as the flags of some choices would have. It may change the header of
// input.Raw, but copies the operations before it changes them.
func (input *Input) choose(choices []guessed.Choice, o *Options) error {
	for _, c := range choices {
		if c.Flag == guessed.Answer || c.Flag == guessed.Keyed || c.Flag == guessed.Map {
			input.Raw = input.Raw.Select(algo.Identity(input.Raw.Len()))
		}
		h := input.Raw
		h.Processes = slices.Clone(h.Processes) // an operation that becomes pending gets a process of its own
		h.Clients = slices.Clone(h.Clients)
		switch c.Flag {
		case guessed.Answer:
			if _, err := applyAnswers(h, guessed.Join(h.Header.Answers, c.Value)); err != nil {
				return err
			}
		case guessed.Init:
			initial, err := history.ParseValue(c.Value)
			if err != nil {
				return err
			}
			h.Header.Initial = initial
			h.Header.InitialUnknown = false
		case guessed.Keyed:
			takeKeysFromField(h)
		case guessed.Map:
			renameOperation(h, c.Value)
		case guessed.Model:
			o.Model = c.Value
			o.Definitions.Model = models.Entry{}
		case guessed.NilRead:
			h.Header.NilRead = c.Value
			h.Header.NilReadAssumed = false
		case guessed.Order:
			h.Order = history.ByTime
			if err := history.Validate(h); err != nil {
				return err
			}
		}
	}
	return nil
}

// renameOperation applies a guessed.Renaming to h.
func renameOperation(h *history.Raw, renaming string) {
	from, to := guessed.ParseRenaming(renaming)
	for i := range h.Len() {
		if h.F(i) == from {
			op := h.Op(i)
			op.F = to
			h.Set(i, &op)
		}
	}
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

// untried returns the verdict of a reading that the budget did not cover. Mere advice is dropped.
func (other otherReading) untried() *spec.Verdict {
	if other.basis == guessed.Advice {
		return nil
	}
	return &spec.Verdict{Kind: spec.Unknown}
}

func (other otherReading) question() string {
	return phrase.Join(other.alternatives, ", and on ", func(a guessed.Alternative) string { return a.Question })
}

func flagsOf(choices []guessed.Choice) string {
	return phrase.Join(choices, " ", func(c guessed.Choice) string {
		return "--" + string(c.Flag) + " " + report.ShellWord(c.Value)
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

// reportDisagreement is for a reading that gives the verdict v, of which the opposite was found first.
func (r *Result) reportDisagreement(other otherReading, v *spec.Verdict) error {
	first := outcomeOf(other.choices(true), r.Report.Verdict.Kind)
	second := outcomeOf(other.choices(false), v.Kind)
	switch other.basis {
	case guessed.Inferred:
		request := strings.TrimSpace(other.misread + " Say which reading is right:")
		return errs.Malformedf("%s: the verdict depends on %s. %s\n  %s\n  %s", r.Report.Path,
			phrase.Printable(other.question()), phrase.Printable(request), phrase.Printable(first), phrase.Printable(second))
	case guessed.Default:
		r.warn(spec.Warning{
			Brief: "not with " + flagsOf(other.choices(false)),
			Text: fmt.Sprintf("the verdict depends on %s. Pinyon assumed that %s (%s). %s", other.question(),
				conditionOf(other.choices(true)), flagsOf(other.choices(true)), second),
		})
	default:
		r.Report.Notices = append(r.Report.Notices, other.alternatives[0].Other.Text)
	}
	return nil
}

// untriedWarning is for a reading that was not decided. why completes the clause "because they ...".
func (other otherReading) untriedWarning(why string) spec.Warning {
	flags := flagsOf(other.choices(false))
	return spec.Warning{
		Brief: flags + " was not tried",
		Text: fmt.Sprintf("the verdict may depend on %s. Pinyon assumed that %s (%s). Other readings were not tried to the "+
			"end, because they %s. If %s, pass %s", other.question(), conditionOf(other.choices(true)),
			flagsOf(other.choices(true)), why, conditionOf(other.choices(false)), flags),
	}
}

// warnOfMisreadResults is for a violation under every reading. Its explanation may still be about a misread result.
func (r *Result) warnOfMisreadResults(guesses []guessed.Guess) {
	for _, g := range guesses {
		if g.Misread != "" {
			likeliest := g.Alternatives[0].Other
			r.warn(spec.Warning{
				Brief: "a result is probably misread",
				Text: fmt.Sprintf("the explanation may be about the wrong operations. %s %s", g.Misread,
					outcomeOf([]guessed.Choice{likeliest}, spec.Violation)),
			})
		}
	}
}
