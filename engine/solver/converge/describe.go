package converge

// This file asks the model what kind of object a key is, and what each operation writes and sees.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// The values of the register that stands for one element of a set.
const (
	absent int32 = iota
	present
)

// describeAndCheck hands the key to the check for its kind of object.
func (k *key) describeAndCheck() (Result, error) {
	s := k.subject
	refusal := fmt.Errorf("%w, not the model %s", ErrModel, s.ModelFor(k.view))
	if s.Asks == nil || s.View.Read == nil || s.TransactionalFor(k.view) {
		return Result{}, refusal
	}
	family := s.TraitsFor(k.view).Family
	if family == traits.Register || family == traits.Computed || family == traits.Other {
		r, err := k.describeRegister()
		if err != nil {
			return Result{}, err
		}
		if r != nil {
			return k.checkRegisters([]*register{r}, nil), nil
		}
	}
	effects := spec.CapabilitiesOf(k.machine(k.view)).Effects
	switch {
	case family != traits.Set && family != traits.Counter:
	case effects == nil && s.Learns:
		return Result{}, fmt.Errorf("%w, and the last two only from a known state; give it with --init", ErrModel)
	case effects == nil:
	case family == traits.Set:
		if members := effects.Members(); members != nil {
			return k.checkSet(members)
		}
	default:
		if tallies := effects.Tallies(); tallies != nil {
			return k.checkCounter(tallies), nil
		}
	}
	return Result{}, refusal
}

func (k *key) machine(v *history.View) spec.Machine {
	return spec.Interruptible(k.subject.Machine(k.budget.Context(), v, false))
}

// refuseOperation returns the error for an update that is no plain write.
func (k *key) refuseOperation(x int32) error {
	return fmt.Errorf("%w, and not an operation such as %s, whose effect depends on the order of the updates",
		ErrModel, k.subject.Where(k.ops[x]))
}

// onlyAsks reports whether x is a read whatever its result.
func (k *key) onlyAsks(x int32) bool { return k.subject.Asks(k.ops[x]) }

// describeRegister returns the key as a register, or nil if the model does not describe it as one.
func (k *key) describeRegister() (*register, error) {
	// The model names no written value for a delete that tells whether it found the key, but does for the same delete
	// without its answer. So the machine gets a second, unanswered copy of each completed update.
	ops := append([]int32{}, k.ops...)
	unanswered := make([]bool, len(ops))
	copyOf := make([]int32, len(ops))
	for x := range int32(k.view.N) {
		copyOf[x] = x
		if !k.view.Info[x] && !k.onlyAsks(x) {
			copyOf[x] = int32(len(ops))
			ops = append(ops, k.ops[x])
			unanswered = append(unanswered, true)
		}
	}
	both := k.subject.Cut(ops, unanswered)
	m := k.machine(both)
	isStartKnown := spec.CapabilitiesOf(m).Tokens != nil
	if !isStartKnown {
		m = k.subject.Likeliest(k.budget.Context(), both) // only its description of the operations is used
	}
	can := spec.CapabilitiesOf(m)
	if can.Tokens == nil {
		return nil, nil
	}
	r := &register{start: unknownStart}
	if isStartKnown {
		r.start = can.Tokens.Held(m.Init(k.view.Key[0]))
	}
	for x := range int32(k.view.N) {
		k.budget.Check()
		written := can.Tokens.Write(x)
		isOptional := false
		if written < 0 && can.Tokens.Want(copyOf[x]) < 0 { // not a conditional write that was refused
			written = can.Tokens.Write(copyOf[x])
			isOptional = k.view.Read[x]
		}
		if written >= 0 {
			needs := can.Tokens.Demand(x)
			if k.view.Info[x] {
				needs = can.Tokens.Want(x)
			}
			r.writes = append(r.writes, k.newWrite(x, needs, written, isOptional))
		} else if !k.view.Read[x] && !k.onlyAsks(x) {
			return nil, k.refuseOperation(x)
		}
		if k.view.Info[x] {
			continue
		}
		if seen := can.Tokens.Demand(x); seen >= 0 {
			r.results = append(r.results, result{op: x, value: seen})
			k.isQuery[x] = k.onlyAsks(x)
		} else if can.Avoider != nil && k.onlyAsks(x) && can.Avoider.Avoid(x) >= 0 {
			r.results = append(r.results, result{op: x, value: can.Avoider.Avoid(x), isOther: true})
			k.isQuery[x] = true
		}
	}
	return r, nil
}

// checkSet checks a set as one register for each element.
func (k *key) checkSet(members *spec.Memberships) (Result, error) {
	elements := make([]*register, len(members.Start))
	for i, isPresent := range members.Start {
		elements[i] = &register{start: absent, isElement: true}
		if isPresent {
			elements[i].start = present
		}
	}
	var wholeReads []int32
	for x := range int32(k.view.N) {
		k.budget.Check()
		list, isWholeRead := members.List[x]
		switch kind := members.Kind[x]; {
		case isWholeRead:
			wholeReads = append(wholeReads, x)
			k.isQuery[x] = true
			for _, element := range list {
				elements[element].results = append(elements[element].results, result{op: x, value: present})
			}
		case kind == spec.MemberOther && k.view.Read[x] && k.onlyAsks(x): // such as a list with an element twice
			return violated(&Violation{Flaw: Unwritten, Culprit: x, Missed: -1, Needs: k.updates()}), nil
		case kind == spec.MemberOther:
			return Result{}, k.refuseOperation(x)
		case kind != spec.MemberNothing:
			k.describeUse(x, kind, elements[members.Member[x]])
		}
	}
	r := k.checkRegisters(elements, wholeReads)
	if r.Kind != spec.Violation && len(wholeReads) > 0 && k.lacksInitialElement(elements, members, wholeReads[0]) {
		return violated(&Violation{Flaw: Unwritten, Culprit: wholeReads[0], Missed: -1, Needs: k.updates()}), nil
	}
	return r, nil
}

// describeUse adds an operation on a single element to the register of that element.
func (k *key) describeUse(x int32, kind spec.MemberKind, element *register) {
	found := int32(-1)
	saw := func(value int32) {
		found = value
		element.results = append(element.results, result{op: x, value: value})
	}
	wrote := func(value int32) {
		element.writes = append(element.writes, k.newWrite(x, found, value, k.view.Read[x]))
	}
	switch kind {
	case spec.MemberPut:
		wrote(present)
	case spec.MemberDrop:
		wrote(absent)
	case spec.MemberEnter:
		saw(absent)
		wrote(present)
	case spec.MemberLeave:
		saw(present)
		wrote(absent)
	default:
		value := absent
		if kind == spec.MemberIn {
			value = present
		}
		saw(value)
		k.isQuery[x] = k.onlyAsks(x)
		if !k.isQuery[x] { // an add or a remove that found nothing to change
			wrote(value)
		}
	}
}

// lacksInitialElement reports whether the whole read x lacks an initial element that no operation mentions. Such an
// element has no register, and only the model knows of it. So the model replays a source of each change that x shows,
// and then x itself.
func (k *key) lacksInitialElement(elements []*register, members *spec.Memberships, x int32) bool {
	shown := make([]int32, len(elements))
	for _, element := range members.List[x] {
		shown[element] = present
	}
	var ops []int32
	var unanswered []bool
	for i, element := range elements {
		if shown[i] != element.start {
			source := k.sources(element.writes, result{op: x, value: shown[i]})[0]
			ops = append(ops, k.ops[source.op])
			unanswered = append(unanswered, true)
		}
	}
	replayed := k.subject.Cut(append(ops, k.ops[x]), append(unanswered, false))
	m := k.machine(replayed)
	state := m.Init(k.view.Key[x])
	for op := range int32(replayed.N) {
		next, isLegal := m.Step(state, op)
		if !isLegal {
			return true
		}
		state = next
	}
	return false
}

// updates lists the operations that do not only ask.
func (k *key) updates() []int32 {
	return algo.Filter(k.view.Positions(), func(x int32) bool { return !k.onlyAsks(x) })
}
