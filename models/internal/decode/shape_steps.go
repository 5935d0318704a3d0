package decode

// This file has the shape of a transaction: a list of steps such as ["w", key, value], whose verb says which shapes the
// other two parts have.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// StepKind declares one kind of step.
type StepKind struct {
	// Verbs are its names, the usual one first. A step has one of them exactly, as a string or a keyword.
	Verbs []string
	// Key and Value are the other two parts. An Optional value may be left out. For the shape of the value, Recorded.In
	// is the key of its step.
	Key, Value Field
}

func (k StepKind) form() string {
	return fmt.Sprintf("[%q, %s, %s]", k.Verbs[0], k.Key.name, k.Value.name)
}

// Steps returns the shape of a list of steps of these kinds. Its normal form is the list as it was recorded, since the
// models of transactions work on its text.
func Steps(kinds ...StepKind) Shape {
	forms := algo.Map(kinds, StepKind.form)
	last := len(forms) - 1
	anyStep := strings.Join(forms[:last], ", ") + " or " + forms[last]
	return Shape{form: "a list of " + anyStep, read: func(r Recorded) (history.Value, *mismatch) {
		if r.Out.Kind() != history.KindArray {
			return history.Absent, doesNotFit
		}
		steps, _ := r.Out.Elems()
		for i, step := range steps {
			if problem := checkStep(kinds, step, i); problem != nil {
				return history.Absent, problem
			}
		}
		return r.Out, nil
	}}
}

// OtherVerbs lists the verbs that the form of Steps leaves out, for help.
func OtherVerbs(kinds []StepKind) string {
	var verbs []string
	for _, k := range kinds {
		verbs = append(verbs, k.Verbs[1:]...)
	}
	return `"` + strings.Join(verbs, `", "`) + `"`
}

// checkStep returns why the step at this index fits none of the kinds, or nil.
func checkStep(kinds []StepKind, step history.Value, index int) *mismatch {
	place := func() string { return fmt.Sprintf("step %d", index) }
	parts, _ := step.Elems()
	at := -1
	if step.Kind() == history.KindArray && len(parts) > 0 {
		verb, _ := parts[0].Str()
		at = slices.IndexFunc(kinds, func(k StepKind) bool { return slices.Contains(k.Verbs, verb) })
	}
	if at < 0 {
		return &mismatch{path: place(), got: step, problem: "is " + Brief(step)}
	}
	k := &kinds[at]
	if len(parts) != 3 && (len(parts) != 2 || !k.Value.optional) {
		return &mismatch{path: place(), got: step, want: k.form()}
	}
	if _, problem := k.Key.shape.read(Recorded{Out: parts[1]}); problem != nil {
		return problem.within("the "+k.Key.name+" in "+place(), k.Key.shape, parts[1])
	}
	if len(parts) == 2 {
		return nil
	}
	if _, problem := k.Value.shape.read(Recorded{In: parts[1], Out: parts[2]}); problem != nil {
		return problem.within("the last part of "+place(), k.Value.shape, parts[2])
	}
	return nil
}

// Checked returns a shape whose normal form is the value itself. check returns "" for a valid value, and otherwise
// describes what it should be, which may be more exact than form.
func Checked(form string, check func(r Recorded) (want string)) Shape {
	return Shape{form: form, read: func(r Recorded) (history.Value, *mismatch) { return r.Out, wanting(check(r)) }}
}
