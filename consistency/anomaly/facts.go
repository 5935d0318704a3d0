package anomaly

// This file has the public form of the facts about the longest legal order.

import (
	"fmt"
	"strings"

	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Facts describe the end of the longest legal order that was found for one object. The order begins with the history,
// and each completed operation in it has its recorded result.
type Facts struct {
	// The order has Explained of the object's Results, which are its completed operations.
	Explained int `json:"explained"`
	Results   int `json:"results"`
	// Keys is set for a model with keys on demand, and has those that went wrong. Steps then has the calls that touched
	// them since a result last confirmed their values, and State has only these keys.
	Keys []string `json:"keys,omitempty"`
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
	keys := phrase.And(algo.Map(f.Keys, func(key string) string { return wording.Clip(key, wording.MaxQuoted) }))
	switch {
	case len(f.Keys) > 0 && len(f.Steps) == 0:
		return length + ", and has no call that touches " + keys + "."
	case len(f.Keys) > 0:
		return length + ". Its last calls on " + keys + " are:"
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

func publicFacts(f *story.Facts) *Facts {
	if f == nil {
		return nil
	}
	publicStep := func(step story.Step) Step {
		op := describe(step.Op.Subject, step.Op.Position, false)
		op.text = step.Text
		return Step{Op: op, Place: step.Place, Note: step.Note, Omitted: step.Omitted}
	}
	return &Facts{
		Explained: f.Explained, Results: f.Results, State: f.State, OtherStates: f.OtherStates, Race: f.Race,
		Keys:    f.Keys,
		Steps:   append([]Step{}, algo.Map(f.Steps, publicStep)...), // never null in JSON
		Refused: algo.Map(f.Refused, publicStep),
	}
}
