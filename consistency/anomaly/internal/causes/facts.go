package causes

// This file states the facts of a diagnosis: the last steps of the longest legal order, the state to which they lead,
// and the results that the model refuses there.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/statetext"
)

// How much of the facts is shown.
const (
	shownChanges   = 2
	shownRelevant  = 5
	shownRefusals  = 2
	maxStateLength = 120
	// maxLookBack is how many of the last steps are searched for a right answer to the culprit's call.
	maxLookBack = 2000
	// examinedSteps is how many of the last steps are looked at closely.
	examinedSteps    = 150
	maxExaminedState = 20_000 // bytes
)

// focus tells the steps that seem to bear on the culprit. It only chooses what is shown, and what is tested first.
type focus struct {
	*diagnosis
	// notes says why each of Refused is refused. words has what the culprit and its note mention.
	notes []string
	words statetext.Words
	// isDecisive has the examined changes after which the model says something else about the culprit than before.
	isDecisive map[int32]bool
	// changesNamedPart has those that change a part of the state which the culprit's input names.
	changesNamedPart map[int32]bool
	// wordsOf has the words of the other operations that were refused under some hypothesis.
	wordsOf map[int32]statetext.Words
}

func (d *diagnosis) newFocus() *focus {
	f := &focus{diagnosis: d, words: statetext.Words{}, isDecisive: map[int32]bool{}, wordsOf: map[int32]statetext.Words{}}
	f.notes = algo.Map(d.Refused[:min(len(d.Refused), shownRefusals)], d.noteOnRefusal)
	x := d.Refused[0]
	f.words.Add(d.e.Subject.Text(d.culprit()))
	f.words.Add(f.notes[0])
	delete(f.words, nameOf(d.e.Scope, d.culprit()))
	operands := statetext.Words{}
	operands.Add(d.CallText(x))
	f.changesNamedPart = map[int32]bool{}
	isSmall := len(d.Describe(d.State())) <= maxExaminedState
	reason := d.Why(d.State(), x)
	for _, step := range slices.Backward(d.Steps[max(0, len(d.Steps)-examinedSteps):]) {
		if !step.Changes() {
			continue
		}
		earlier := "it is legal"
		if len(d.Next(step.Before, x)) == 0 {
			earlier = d.Why(step.Before, x)
		}
		f.isDecisive[step.Op] = earlier != reason
		if isSmall {
			f.changesNamedPart[step.Op] = operands.OccurIn(d.change(step.Before, step.After))
		}
		reason = earlier
	}
	return f
}

func (f *focus) isRelevant(step repair.Step) bool {
	return f.isDecisive[step.Op] || f.changesNamedPart[step.Op] || f.words.AreValuesIn(f.e.Subject.Text(f.e.Pool[step.Op]))
}

// isRelevantTo is isRelevant for any refused operation.
func (f *focus) isRelevantTo(refused int32, step repair.Step) bool {
	if refused == f.Refused[0] {
		return f.isRelevant(step)
	}
	if f.wordsOf[refused] == nil {
		f.wordsOf[refused] = statetext.Words{}
		f.wordsOf[refused].Add(f.e.Subject.Text(f.e.Pool[refused]))
		delete(f.wordsOf[refused], nameOf(f.e.Scope, f.e.Pool[refused]))
	}
	const workOfMatching = 80
	f.Spend(workOfMatching)
	return f.wordsOf[refused].AreValuesIn(f.e.Subject.Text(f.e.Pool[step.Op]))
}

// refusalOverlaps returns the last step that overlaps the culprit, and just before which the culprit was legal, or -1.
func (d *diagnosis) refusalOverlaps() int32 {
	x := d.Refused[0]
	for _, step := range slices.Backward(d.Steps[max(0, len(d.Steps)-examinedSteps):]) {
		if d.Rules.View.Ret[step.Op] < d.Rules.View.Call[x] { // all earlier states were gone when x was called
			break
		}
		if step.Changes() && len(d.Next(step.Before, x)) > 0 {
			if d.Overlap(x, step.Op) {
				return step.Op
			}
			break
		}
	}
	return -1
}

// noteOnRefusal returns the model's reason to refuse x at the end of the order. If there is none, it tells what the
// call does there with the right result, or is "".
func (d *diagnosis) noteOnRefusal(x int32) string {
	if why := d.Why(d.State(), x); why != "" {
		return why
	}
	if next := d.Next(d.State(), d.Unanswered(x)); len(next) == 1 && next[0] != d.State() {
		return "with the right result: " + d.change(d.State(), next[0])
	}
	return ""
}

func (d *diagnosis) change(before, after int32) string {
	if before == after {
		return "no change"
	}
	return cmp.Or(statetext.Summary(d.Describe(before), d.Describe(after)), "a change that the state's text does not show")
}

// otherStates returns Facts.OtherStates. It prefers the states whose differences are quickest to read.
func (d *diagnosis) otherStates(f *focus) (differences []string) {
	states := algo.Map(d.OtherStates(d.Refused[0], sampleSize), d.Describe)
	if e := d.e; e.Stuck == d.culprit() && len(e.Hints.Hard) == 0 { // with hints, a sweep allows too many orders
		configurations := e.Part.Explain.Configurations
		for _, c := range configurations[:min(len(configurations), sampleSize)] {
			states = append(states, c.State)
		}
	}
	hasOperands := strings.ContainsAny(d.CallText(d.Refused[0]), " {(")
	for _, state := range states {
		difference := history.Readable(statetext.Summary(d.Describe(d.State()), state))
		matters := !hasOperands || !strings.Contains(difference, ":") || f.words.OccurIn(difference)
		if matters && difference != "" && len(difference) <= 2*wording.MaxQuoted && !slices.Contains(differences, difference) {
			differences = append(differences, difference)
		}
	}
	algo.SortStableFunc(differences, func(a, b string) int { return len(a) - len(b) })
	if len(differences) > 1 && len(differences[1]) <= wording.MaxQuoted/2 {
		return differences[:2]
	}
	return differences[:min(len(differences), 1)]
}

// isUnderBound reports whether the level bounds staleness. An order then has each read wherever it fits, so the reads
// and the other states near its end say little about the fault.
func (d *diagnosis) isUnderBound() bool {
	bound, _ := d.e.Case.Level.StalenessBound()
	return bound != nil
}

// chooseSteps returns the indexes of the Steps to show. If no cause is known, the reader has to find it. It probably
// lies after the last right answer to the culprit's call, so that answer is shown, with the relevant writes since.
func (d *diagnosis) chooseSteps(f *focus, fits []repair.Fit, blamed []int32) (shown []int32) {
	const maxAnswers = 6
	call := d.CallText(d.Refused[0])
	answers := 0
	changes := 0
	relevant := 0
	isSearching := !d.isUnderBound() && (len(fits) == 0 || !algo.All(fits, explainsState))
	mostChanges := shownChanges
	if isSearching {
		mostChanges++
	}
	for at, step := range slices.Backward(d.Steps) {
		distance := len(d.Steps) - at
		isSearching = isSearching && distance <= maxLookBack
		switch {
		case step.Changes() && changes < mostChanges:
			changes++
		case isSearching && relevant == shownRelevant && f.isDecisive[step.Op]:
			relevant++
		case isSearching && !step.Changes() && d.e.Completed(d.e.Pool[step.Op]) && d.CallText(step.Op) == call:
			// One that overlaps the culprit may have been moved before the fault.
			// At a weak level, few reads precede each other, so their number has a limit too.
			answers++
			isSearching = !d.e.Precedes(d.e.Pool[step.Op], d.culprit()) && answers < maxAnswers
		// A write that changes nothing in the model may still have done so in the store.
		case isSearching && relevant < shownRelevant && d.IsWrite(step.Op) && (distance <= cores.MaxOps || f.isRelevant(step)):
			relevant++
		case len(d.Steps) > cores.MaxOps/2 && !slices.Contains(blamed, step.Op):
			continue
		}
		shown = append(shown, int32(at))
	}
	// A pending write is in the order only for the sake of some result, which the reader must see too.
	for _, at := range shown {
		if d.e.Completed(d.e.Pool[d.Steps[at].Op]) {
			continue
		}
		if needing := d.FirstToNeed(int(at)); needing >= 0 {
			shown = append(shown, int32(needing))
		}
	}
	return opset.Union(shown)
}

func (d *diagnosis) facts(s *story.Story, f *focus, shown []int32, otherStates []string) *story.Facts {
	facts := &story.Facts{OtherStates: otherStates}
	facts.Explained, facts.Results = d.Explained()
	s.Reason = history.Readable(f.notes[0])
	for i, at := range shown {
		step := d.stepOf(s, d.Steps[at].Op, d.change(d.Steps[at].Before, d.Steps[at].After))
		if !d.Steps[at].Changes() && d.e.Completed(step.Op.Position) && d.CallText(d.Steps[at].Op) == d.CallText(d.Refused[0]) {
			step.Note = "this result was still right"
		}
		if i+1 < len(shown) {
			step.Omitted = algo.Count(d.Steps[at+1:shown[i+1]], repair.Step.Changes)
		}
		facts.Steps = append(facts.Steps, step)
	}
	for i, note := range f.notes {
		facts.Refused = append(facts.Refused, d.stepOf(s, d.Refused[i], note))
	}
	facts.State = history.Readable(statetext.Shorten(d.Describe(d.State()), f.words, maxStateLength))
	return facts
}

func (d *diagnosis) stepOf(s *story.Story, x int32, note string) story.Step {
	op := story.Describe(d.e.Subject, d.e.Pool[x])
	return story.Step{Op: op, Text: s.Excerpt(op.Text), Place: d.placeOf(op),
		Note: s.Excerpt(note).ShortenTo(4 * wording.MaxQuoted)}
}

// chooseCitations makes the sentences name operations as the drawing of the given ones does.
func (d *diagnosis) chooseCitations(drawn []int32) {
	ops := algo.Map(drawn, func(x int32) story.Op { return story.Describe(d.e.Subject, x) })
	_, d.citesIDs = story.PlacesAndForm(ops)
}

func (d *diagnosis) placeOf(op story.Op) string {
	if d.citesIDs {
		op.Line = 0
	}
	return story.Places([]story.Op{op})[0]
}

func (d *diagnosis) place(x int32) string {
	return d.placeOf(story.Describe(d.e.Subject, d.e.Pool[x]))
}

// cite names x in a sentence, with its place.
func (d *diagnosis) cite(x int32) string {
	text := d.citeOp(story.Describe(d.e.Subject, d.e.Pool[x]))
	if d.e.Completed(d.e.Pool[x]) {
		return text
	}
	return "the pending " + text // it need not have timed out: a call that got an error is pending too
}

func (d *diagnosis) citeOp(op story.Op) string {
	return wording.Quote(wording.PlainExcerpt(op.Text).ShortenTo(wording.MaxQuoted*3/2)) + " (" + d.placeOf(op) + ")"
}
