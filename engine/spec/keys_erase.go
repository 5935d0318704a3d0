package spec

// This file removes the type parameters from a model with keys on demand, and refuses one that cannot be checked so.

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/govalue"
	"pinyon/internal/ondemand"
)

// keyedFunctions is a keyedModel without its type parameters. The functions are nil for a model program.
type keyedFunctions struct {
	keyedStates
	isLegal func(*ondemand.Access, call) bool
	result  func(*ondemand.Access, call) any // nil unless the model computes results
	misuse  error                            // why the model cannot be used, or nil
}

// eraseKeyed wraps the description of m, or returns nil if it has none.
func eraseKeyed[S, In, Out any](m *Model[S, In, Out]) *keyedFunctions {
	keyed := m.keyed
	if keyed == nil {
		return nil
	}
	f := &keyedFunctions{keyedStates: keyed.keyedStates, misuse: checkKeyedFields(m, keyed.of)}
	f.result = provided(keyed.apply != nil, func(access *ondemand.Access, c call) any {
		return keyed.apply(access, *c.in.(*In))
	})
	equal := m.Equal
	if equal == nil && govalue.PartsOf[Out]() != 0 {
		equal = govalue.Equal[Out]
	}
	f.isLegal = func(access *ondemand.Access, c call) bool {
		in, out := unpack[In, Out](c)
		if keyed.apply == nil {
			return keyed.step(access, in, out)
		}
		switch result := keyed.apply(access, in); {
		case out == nil:
			return true
		case equal != nil:
			return equal(result, *out)
		default:
			return any(result) == any(*out)
		}
	}
	return f
}

// keyedModelFields are the fields of Model that a model with keys on demand may have. The others number or describe the
// states of a whole object, which its check never builds.
var keyedModelFields = []string{
	"Name", "Init", "InitFor", "Apply", "Steps", "Equal", "ReadOnly", "Effect", "Refusable", "Text", "Describe", "Why",
	"NamesAnomalies",
}

// checkKeyedFields returns an error if a check with keys on demand would ignore a field of model, which is a *Model.
func checkKeyedFields(model any, seal *behavior) error {
	if *seal != *stepsOf(model) {
		return errors.New("its Apply, Step, StepContext or Steps has been changed; " +
			"change the function that you pass to ApplyOnDemand or StepOnDemand instead")
	}
	for field, value := range reflect.ValueOf(model).Elem().Fields() {
		if field.IsExported() && !value.IsZero() && !slices.Contains(keyedModelFields, field.Name) {
			return fmt.Errorf("it sets the field %s, which such a model cannot use; leave it unset", field.Name)
		}
	}
	return nil
}

// checkKeyed returns an error if m, which has keys on demand, cannot check the View v of h.
func checkKeyed(h *history.About, v *history.View, m *untyped) error {
	if m.keyed.misuse != nil {
		return fmt.Errorf("%w %s has keys on demand, but %v", errModel, m.name, m.keyed.misuse)
	}
	if len(v.KeyName) <= 1 {
		return nil
	}
	// Each key of the View would be a service of its own, which would hide every conflict between them.
	msg := fmt.Sprintf("the operations have different keys, such as %q and %q, but model %s is one service that asks "+
		"for its keys on demand; name the keys in the input of each operation instead", v.KeyName[0], v.KeyName[1], m.name)
	if op := slices.Index(v.Key, 1); op >= 0 {
		return h.Errorf(int(v.Ops[op]), "%s", msg)
	}
	return &history.Error{Path: h.Path, Msg: msg} // only failed operations have the second key
}
