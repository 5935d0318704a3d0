package recorder

// This file is the interface between the stress tester and the typed functions of package pinyon, such as
// StressMap. Each of those describes its object by an ObjectSpec, whose StepKinds generate Steps. When a step
// runs, it calls the object and records the call through a Caller.

import (
	"pinyon/engine/history"
	"pinyon/internal/govalue"
)

// An ObjectSpec is what the stress tester knows of an object: how to make it, which calls it offers, and what
// model it follows. It has no type parameters, so that a typed wrapper costs its user only the compilation of a
// few closures.
type ObjectSpec struct {
	// Model is the name of a built-in model.
	Model string
	// Initial is the model's initial value, or history.Absent for its default.
	Initial history.Value
	// Timed says that the model itself looks at when calls were made and returned, as for entries that expire. One
	// round's verdict then says nothing about another, and is not cached.
	Timed bool
	// Err, if set, says why the object cannot be tested as it is described.
	Err error
	// WhyVacuous, if set, is the explanation to give if no result could have been wrong.
	WhyVacuous string
	// UnusableMethods, if set, lists the methods of a first object that are not tested although the user may think
	// so.
	UnusableMethods func(object any) []UnusableMethod

	// New makes the object for one round. close may be nil.
	New func() (object any, close func() error)
	// StepKinds lists the kinds of step, given a first object.
	StepKinds func(object any) []StepKind
	// Legal, if set, reports whether a scenario may be run, given the Flow of each step. The first and the last lane
	// run alone. It must refuse the scenarios in which a correct object could block for ever.
	Legal func(lanes [][]Flow) bool

	// custom, if set, is a model in Go that is used in place of Model.
	custom stressModel
	// reference is set if the custom model is a sequential implementation of the object.
	reference *reference
	// returnsZero, if set, makes calls on a custom model in its initial state, and reports for each
	// whether it returns the zero value. It stops before a call that is not possible.
	returnsZero func(calls []*Op) []bool
}

// stressModel is the model of an ObjectSpec, as the stress tester uses it.
type stressModel interface {
	recordedModel[*Op, result]
	// describeCall writes a call of the user's method, and describeResult writes the call with its result.
	describeCall(method string, op *Op) string
	describeResult(method string, op *Op, out result) string
}

// A StepKind is a kind of step, such as the calls of one method.
type StepKind struct {
	Name string
	// Implemented says that the object under test has the method.
	Implemented bool
	// HasResult says that the step has a result that can be wrong. Only such steps go into the last lane.
	HasResult bool
	Generate  func(*Generator) Step

	// unmetNeed, if set, says what else the object must offer for this kind to be tested; see Needing.
	unmetNeed string
}

// Needing returns k with a precondition. If k is implemented and met is false, the test ends with message.
func (k StepKind) Needing(met bool, message string) StepKind {
	if !met {
		k.unmetNeed = message
	}
	return k
}

// A Step is the unit of a scenario: one call, or calls that only go together, such
// as locking and unlocking. It is run many times, so it must keep no state.
type Step struct {
	Run func(object any, c *Caller)
	// Smaller returns simpler variants of the step, for shrinking, always in the same order. It may be nil.
	Smaller func() []Step
	// Flow describes a step on a queue to ObjectSpec.Legal.
	Flow Flow
}

// An Op is the input of an operation, for the stress tester and for EncodingClient.
type Op struct {
	// F is the model's name for the operation, and Key is the key of its object, if any.
	F, Key string
	In     history.Value
	// Model, if set, replaces the model of any history that has this operation, as "list-append" does once a
	// transaction uses a list.
	Model string
	// Spurious says that the call may fail without reason while another call runs, as TryLock may. The result
	// false or null is then not checked.
	Spurious bool
	// Method, if set, is the user's name for the call. The default is the name of its StepKind.
	Method string
	// Unmodeled says that the model has no such operation, so the history leaves it out. It still counts
	// as another call for Spurious.
	Unmodeled bool

	// customIn is the *In of a custom model, which replaces Key and In.
	customIn any
	// timed says that customIn embeds history.Times, so the model sees the times of the call; see
	// ObjectSpec.Timed.
	timed bool
	// lists says that the operation is a transaction on lists.
	lists bool
}

// result is the output of an Op: value for a built-in model, and customOut for a custom one.
type result struct {
	value     history.Value
	customOut any // a *Out
	// fingerprint is that of customOut when the call returned, or 0 if Out has no pointers.
	fingerprint uint64
}

// isModified reports whether the data behind a pointer in r has changed since the call returned.
func (r result) isModified() bool {
	return r.fingerprint != 0 && govalue.Fingerprint(r.customOut) != r.fingerprint
}

// SingleCall returns the step that makes one call.
func SingleCall(op Op, call func(object any) (history.Value, error)) Step {
	return Step{Run: func(object any, c *Caller) {
		_, _ = c.record(&op, func() (result, error) {
			v, err := call(object)
			return result{value: v}, err
		})
	}}
}

// A Caller records the calls of one lane. Its pace (pace.go) varies their timing by small random delays.
type Caller struct {
	log *Client[*Op, result]
	// step is the position of the running step, counted through all lanes of the script. It is the Site of its calls.
	step Site
	pace
}

// Do records that op ran during call, as Client.Do does. op must not change afterwards.
func (c *Caller) Do(op *Op, call func() (history.Value, error)) (history.Value, error) {
	r, err := c.record(op, func() (result, error) {
		v, err := call()
		return result{value: v}, err
	})
	return r.value, err
}

// record is Do for any result. The random delay of stagger lies inside the recorded interval.
func (c *Caller) record(op *Op, call func() (result, error)) (result, error) {
	return c.log.Do("", op, c.step, func() (result, error) {
		c.stagger()
		return call()
	})
}

// ID returns the number of the caller's lane, from 1, or 0 for the steps before and after the concurrent ones.
func (c *Caller) ID() int { return c.log.id }
