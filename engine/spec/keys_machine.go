package spec

// This file has the Machine of a model with keys on demand, in Go or in a program. To the rest of Pinyon, the service
// is one object. Only its steps are cheaper, because they neither copy nor compare a whole state.

import (
	"fmt"
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/ondemand"
)

// ServiceOf returns the keys behind m, or nil unless its model has keys on demand. m is a Machine that Subject.Machine
// returned, or Deterministic of one. The states of the service have the numbers that the model's own Machine gives
// them. The type of the result is not public, and may change.
func ServiceOf(m Machine) *ondemand.Service {
	if k := keyedMachineOf(m); k != nil {
		return k.service()
	}
	return nil
}

// keyedMachineOf is like ServiceOf, but builds nothing.
func keyedMachineOf(m Machine) *keyedMachine {
	switch m := WithoutSets(m).(type) {
	case *keyedMachine:
		return m
	case keyedBranching:
		return m.keyedMachine
	}
	return nil
}

// keyedMachine is that Machine. Its cursor converts whole states, and so serves only those who ask for one.
type keyedMachine struct {
	*machine
	built *ondemand.Service // see service
}

// keyedBranching is a keyedMachine whose steps may have several outcomes.
type keyedBranching struct{ *keyedMachine }

func newKeyedMachine(t *machine) Machine {
	k := &keyedMachine{machine: t}
	t.cursor.load = func(state int32) {
		s := k.service()
		t.model.keyed.join(t.cursor.state, s.Existing(s.ValuesIn(state)))
	}
	t.cursor.number = k.numberWholeState
	if t.model.steps != nil {
		return keyedBranching{k}
	}
	return k
}

// service returns the keys of k. They are built on first use, since that goes through all of the initial state.
func (k *keyedMachine) service() *ondemand.Service {
	if k.built != nil {
		return k.built
	}
	initial := k.model.newCursor().state
	name := "" // of the one object
	if len(k.view.KeyName) > 0 {
		name = k.view.KeyName[0]
	}
	k.model.init(initial, k.start, []string{name}, 0)
	k.built = &ondemand.Service{Table: ondemand.NewTable(k.model.keyed.split(initial), k.model.keyed.identity)}
	k.built.Recorded = k.recordedResult
	if k.model.keyed.isLegal != nil {
		k.stepInGo(k.built)
	} else {
		k.stepInProgram(k.built)
	}
	return k.built
}

// numberWholeState returns the number of the state in the cursor.
func (k *keyedMachine) numberWholeState() int32 {
	s := k.service()
	values := map[int32]int32{}
	for name, value := range k.model.keyed.split(k.cursor.state) {
		values[s.Key(name)] = s.Number(value)
	}
	state := ondemand.InitialState
	for key := range s.KeyCount() {
		state = s.After(state, []ondemand.Change{{Key: key, Value: values[key]}})
	}
	return state
}

// charge tells the Meter of the check, if there is one, about some work.
func (k *keyedMachine) charge(work int64) {
	if k.stateMeter.charge != nil {
		k.stateMeter.charge(work)
	}
}

// The work of a step apart from the call of the model, in the units of a budget.Meter.
const (
	workPerNamedKey     = 1
	listedKeysPerUnit   = 2
	workPerChangedKey   = 8 // in a numbered state
	programBytesPerUnit = 2 // of a state that a program has to read
)

// stepInGo gives s its functions for a model in Go.
func (k *keyedMachine) stepInGo(s *ondemand.Service) {
	model := k.model.keyed
	access := ondemand.NewAccess(s.Table)
	s.Step = func(values ondemand.Values, op int32) *ondemand.Step {
		defer BlamePanicOn(op)
		c := k.call(op)
		step := access.Run(values, func() bool { return model.isLegal(access, c) })
		if access.HasChosen() && model.result != nil {
			panic(errChoiceInApply)
		}
		k.chargeForKeys(step, StepWork/3)
		return k.withoutChangesOfRead(step, values, op)
	}
	s.ReadsMoreThan = func(count int, values ondemand.Values, op int32) bool {
		step := s.Step(values, op)
		return step.ReadsAll || len(step.Read) > count
	}
	s.Why = k.ownWhy
	if k.model.why != nil {
		return
	}
	s.Why = func(values ondemand.Values, op int32) (why string) {
		defer BlamePanicOn(op)
		step := access.Run(values, func() bool {
			if model.result != nil {
				why = "it should have returned " + govalue.Text(model.result(access, k.call(op)))
			}
			return false
		})
		k.chargeForKeys(step, StepWork+int64(len(why)))
		return why
	}
}

// ownWhy calls the Why of a model in Go, with a state that has only the keys that the step reads.
func (k *keyedMachine) ownWhy(values ondemand.Values, op int32) string {
	step := k.built.Step(values, op)
	defer BlamePanicOn(op)
	state := k.model.newCursor().state
	k.model.keyed.join(state, k.built.ExistingOf(step, values))
	return k.model.why(state, k.call(op))
}

// recordedResult is Service.Recorded.
func (k *keyedMachine) recordedResult(op int32) string {
	c := k.call(op)
	if both, isProgram := deref(c.in).(interface{ Recorded() (in, out any) }); isProgram {
		_, out := both.Recorded()
		return fmt.Sprint(out)
	}
	if c.out == nil {
		return ""
	}
	return govalue.Text(deref(c.out))
}

// chargeForKeys charges for a step that takes some work besides its keys.
func (k *keyedMachine) chargeForKeys(step *ondemand.Step, work int64) {
	work += workPerNamedKey * int64(len(step.Read))
	if step.ReadsAll {
		work += int64(k.built.KeyCount()) / listedKeysPerUnit
	}
	k.charge(work)
}

// withoutChangesOfRead returns step, but without any changes if op is a read. A read may only set a key to the value
// that it has.
func (k *keyedMachine) withoutChangesOfRead(step *ondemand.Step, values ondemand.Values, op int32) *ondemand.Step {
	hasChanges := func(changes []ondemand.Change) bool { return len(changes) > 0 }
	if k.view.Read == nil || !k.view.Read[op] || !slices.ContainsFunc(step.Next, hasChanges) {
		return step
	}
	for _, c := range slices.Concat(step.Next...) {
		// A program has been checked where it replied, since it may write the same value in another form.
		if c.Value != values(c.Key) && k.model.keyed.isLegal != nil {
			panic(Misuse(fmt.Sprintf("ReadOnly is true for this operation, but it changed the key %q", k.built.Name(c.Key))))
		}
	}
	return &ondemand.Step{Read: step.Read, ReadsAll: step.ReadsAll, Next: [][]ondemand.Change{nil}}
}

// stepInProgram gives s its functions for a model program.
func (k *keyedMachine) stepInProgram(s *ondemand.Service) {
	remote := k.model.remote
	stepOf := func(q ondemand.Question) RemoteStep {
		c := k.call(q.Op)
		return RemoteStep{State: q.State, HasAllKeys: q.HasAll, In: c.in, Completed: c.out != nil}
	}
	program := &ondemand.Program{Table: s.Table, Ops: k.view.N, Class: k.Class}
	program.Ask = func(q ondemand.Question) ondemand.Reply {
		defer BlamePanicOn(q.Op)
		reply, err := remote.OnDemand(k.ctx, stepOf(q))
		k.panicIfGivenUp(err)
		k.charge(k.stateMeter.workOfStep() + int64(len(q.State))/programBytesPerUnit)
		return reply
	}
	s.Step = func(values ondemand.Values, op int32) *ondemand.Step {
		k.checkInterrupt()
		step := program.Step(values, op)
		k.chargeForKeys(step, repeatWork)
		return k.withoutChangesOfRead(step, values, op)
	}
	s.ReadsMoreThan = program.ReadsMoreThan
	s.Why = func(values ondemand.Values, op int32) string { return program.FinalReply(values, op).Why }
	program.Announce = func(questions []ondemand.Question) {
		steps := algo.Map(questions, stepOf)
		remote.Prefetch(k.ctx, steps)
		k.stateMeter.announced = max(0, len(steps)-1) // the first pays for the round trip
	}
	// A step that is only announced may never be taken, so an error of the program in it does not count.
	s.Prefetch = provided(remote.Prefetch != nil, func(requests []ondemand.Request) {
		program.Prefetch(requests, Speculate)
	})
}

// Init implements Machine.
func (k *keyedMachine) Init(int32) int32 { return ondemand.InitialState }

// Step implements Machine.
func (k *keyedMachine) Step(state, op int32) (next int32, isLegal bool) {
	s := k.service()
	step := s.Step(s.ValuesIn(state), op)
	if len(step.Next) == 0 {
		return -1, false
	}
	return k.after(state, step.Next[0]), true
}

// Steps implements Nondeterministic.
func (k keyedBranching) Steps(state, op int32) (next []int32) {
	s := k.service()
	for _, changes := range s.Step(s.ValuesIn(state), op).Next {
		next = append(next, k.after(state, changes))
	}
	return next
}

func (k *keyedMachine) after(state int32, changes []ondemand.Change) int32 {
	k.charge(workPerChangedKey * int64(len(changes)))
	return k.built.After(state, changes)
}

// Why implements Explainer.
func (k *keyedMachine) Why(state, op int32) string {
	s := k.service()
	return s.Why(s.ValuesIn(state), op)
}

// Replay implements Replayer.
func (k *keyedMachine) Replay(order []int32) int { return k.service().Replay(order) }

// Bytes implements Sizer.
func (k *keyedMachine) Bytes() int64 {
	if k.built == nil {
		return 0
	}
	return k.built.Bytes()
}

// prefetcher is Prefetcher for k.
func (k *keyedMachine) prefetcher() func([]Move) {
	return provided(k.model.remote.Prefetch != nil, func(moves []Move) {
		s := k.service()
		s.Prefetch(algo.Map(moves, func(move Move) ondemand.Request {
			return ondemand.Request{Values: s.ValuesIn(move.State), Op: move.Op}
		}))
	})
}
