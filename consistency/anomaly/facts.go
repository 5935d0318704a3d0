package anomaly

// This file states the facts of a diagnosis: the last steps of the longest legal order, the state to which they lead,
// and the results that the model refuses there.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/statetext"
)

// Facts describe the end of the longest legal order that was found for one object. The order begins with the history,
// and each completed operation in it has its recorded result.
type Facts struct {
	// The order has Explained of the object's Results, which are its completed operations.
	Explained int `json:"explained"`
	Results   int `json:"results"`
	// Steps are the last steps of the order that change the state, and other steps that seem to matter.
	Steps []Step `json:"steps"`
	// State is the state after the order. A large one is shortened.
	State string `json:"state"`
	// Refused are operations that may come next, but whose results are impossible in State.
	Refused []Step `json:"refused"`
	// OtherStates are examples of states in which other legal orders meet the first of Refused, and refuse it too. Each
	// is given by its differences from State.
	OtherStates []string `json:"other_states,omitempty"`
	// Race is a sentence which says that the first of Refused was legal just before a step that it overlaps, or "".
	Race string `json:"race,omitempty"`

	_ struct{}
}

// Step is an operation in Facts.
type Step struct {
	Op    Op     `json:"operation"`
	Place string `json:"place"` // "line 7"
	// Note says what the step changed or, if it is refused, why. The latter may be "".
	Note string `json:"note"`
	// Omitted counts the changes of the state between this step and the next that is listed.
	Omitted int `json:"omitted,omitempty"`

	_ struct{}
}

// StepsSentence introduces the Steps.
func (f *Facts) StepsSentence() string {
	length := fmt.Sprintf("The longest legal order found explains %s of the %s results",
		phrase.Number(f.Explained), phrase.Number(f.Results))
	switch {
	case f.Explained == 0:
		return "No result was found that can come first."
	case len(f.Steps) == 0:
		return length + ", and never changes the state."
	}
	return length + ". It ends with these steps:"
}

// OtherStatesSentence lists the OtherStates, or is "".
func (f *Facts) OtherStatesSentence() string {
	if len(f.OtherStates) == 0 {
		return ""
	}
	return fmt.Sprintf("The model also refuses %s in the states of other orders, which differ from this one by (%s).",
		f.Refused[0].Place, strings.Join(f.OtherStates, ") or ("))
}

// How much of the facts is shown.
const (
	shownChanges   = 2
	shownRelevant  = 5
	shownRefusals  = 2
	maxStateLength = 120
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
	f.words.Add(d.e.s.Text(d.culprit()))
	f.words.Add(f.notes[0])
	delete(f.words, d.e.v.FName[d.e.v.F[d.culprit()]])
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
	return f.isDecisive[step.Op] || f.changesNamedPart[step.Op] || f.words.AreValuesIn(f.e.s.Text(f.e.pool[step.Op]))
}

// isRelevantTo is isRelevant for any refused operation.
func (f *focus) isRelevantTo(refused int32, step repair.Step) bool {
	if refused == f.Refused[0] {
		return f.isRelevant(step)
	}
	if f.wordsOf[refused] == nil {
		f.wordsOf[refused] = statetext.Words{}
		f.wordsOf[refused].Add(f.e.s.Text(f.e.pool[refused]))
		delete(f.wordsOf[refused], f.e.v.FName[f.e.v.F[f.e.pool[refused]]])
	}
	const workOfMatching = 8
	f.Work -= workOfMatching
	return f.wordsOf[refused].AreValuesIn(f.e.s.Text(f.e.pool[step.Op]))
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
	if e := d.e; e.stuck == d.culprit() && len(e.hints.Hard) == 0 { // with hints, a sweep allows too many orders
		configurations := e.part.Explain.Configurations
		for _, c := range configurations[:min(len(configurations), sampleSize)] {
			states = append(states, c.State)
		}
	}
	hasOperands := strings.ContainsAny(d.CallText(d.Refused[0]), " {(")
	for _, state := range states {
		difference := history.Readable(statetext.Summary(d.Describe(d.State()), state))
		matters := !hasOperands || !strings.Contains(difference, ":") || f.words.OccurIn(difference)
		if matters && difference != "" && len(difference) <= 2*quoted && !slices.Contains(differences, difference) {
			differences = append(differences, difference)
		}
	}
	algo.SortStableFunc(differences, func(a, b string) int { return len(a) - len(b) })
	if len(differences) > 1 && len(differences[1]) <= quoted/2 {
		return differences[:2]
	}
	return differences[:min(len(differences), 1)]
}

// chooseSteps returns the indexes of the Steps to show. If no cause is known, the reader has to find it. It probably
// lies after the last right answer to the culprit's call, so that answer is shown, with the relevant writes since.
func (d *diagnosis) chooseSteps(f *focus, fits []repair.Fit, blamed []int32) (shown []int32) {
	const maxLookBack = 2000
	call := d.CallText(d.Refused[0])
	changes := 0
	relevant := 0
	isSearching := len(fits) == 0 || !algo.All(fits, explainsState)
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
		case isSearching && !step.Changes() && d.e.completed(d.e.pool[step.Op]) && d.CallText(step.Op) == call:
			// One that overlaps the culprit may have been moved before the fault.
			isSearching = !d.e.precedes(d.e.pool[step.Op], d.culprit())
		// A write that changes nothing in the model may still have done so in the store.
		case isSearching && relevant < shownRelevant && d.IsWrite(step.Op) && (distance <= MaxOps || f.isRelevant(step)):
			relevant++
		case len(d.Steps) > MaxOps/2 && !slices.Contains(blamed, step.Op):
			continue
		}
		shown = append(shown, int32(at))
	}
	slices.Reverse(shown)
	return shown
}

func (d *diagnosis) facts(s *story, f *focus, shown []int32, otherStates []string) *Facts {
	facts := &Facts{Steps: []Step{}, OtherStates: otherStates}
	facts.Explained, facts.Results = d.Explained()
	s.reason = history.Readable(f.notes[0])
	stepOf := func(x int32, note string) Step {
		op := describe(d.e.s, d.e.pool[x], false)
		op.text = s.excerpt(op.Text)
		return Step{Op: op, Place: d.placeOf(op), Note: s.excerpt(note).shortenTo(4 * quoted)}
	}
	for i, at := range shown {
		step := stepOf(d.Steps[at].Op, d.change(d.Steps[at].Before, d.Steps[at].After))
		if !d.Steps[at].Changes() && step.Op.Outcome == "ok" && d.CallText(d.Steps[at].Op) == d.CallText(d.Refused[0]) {
			step.Note = "this result was still right"
		}
		if i+1 < len(shown) {
			step.Omitted = algo.Count(d.Steps[at+1:shown[i+1]], repair.Step.Changes)
		}
		facts.Steps = append(facts.Steps, step)
	}
	for i, note := range f.notes {
		facts.Refused = append(facts.Refused, stepOf(d.Refused[i], note))
	}
	facts.State = history.Readable(statetext.Shorten(d.Describe(d.State()), f.words, maxStateLength))
	return facts
}

// chooseCitations makes the sentences name operations as the drawing of the given ones does.
func (d *diagnosis) chooseCitations(drawn []int32) {
	ops := algo.Map(drawn, func(x int32) Op { return describe(d.e.s, x, false) })
	d.citesIDs = strings.HasPrefix(Places(ops)[0], "op ")
}

func (d *diagnosis) placeOf(op Op) string {
	if d.citesIDs {
		op.Line = 0
	}
	return Places([]Op{op})[0]
}

func (d *diagnosis) place(x int32) string { return d.placeOf(describe(d.e.s, d.e.pool[x], false)) }

// cite names x in a sentence, with its place.
func (d *diagnosis) cite(x int32) string {
	text := d.citeOp(describe(d.e.s, d.e.pool[x], false))
	if !d.e.completed(d.e.pool[x]) {
		return "the timed-out " + text
	}
	return text
}

func (d *diagnosis) citeOp(op Op) string {
	return quote(op.Brief(quoted*3/2)) + " (" + d.placeOf(op) + ")"
}
