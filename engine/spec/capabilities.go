package spec

// This file is how the engine finds out what a Machine can do besides stepping. Each ability is an optional
// interface, which is declared beside the code that implements it.

import "fmt"

// Capabilities are what a Machine can do besides stepping. Each field is the Machine itself if it implements that
// interface, and nil otherwise; only a machine over sets of states has the Watcher, Recent and Replayer of its
// members. Call CapabilitiesOf once, and then read the fields.
//
// A Machine that wraps another has only the capabilities that it implements itself. So a Validity that changes
// what a read may see turns off every fast path and every rule of the search, unless its wrapper implements the
// interface that they need. Nor does a wrapper inherit what the model describes: CellsOf, FootprintsOf,
// RevisionsOf and CanForget answer only for a model's own Machine.
type Capabilities struct {
	// How the Machine steps.
	Nondeterministic Nondeterministic // a step may lead to several states
	Watcher          Watcher          // it must be told which operations the search places and takes back
	Recent           Recent           // a read may see any of the last few versions
	Classer          Classer          // it knows which operations step alike
	Explainer        Explainer        // it can say why a step is illegal

	// Cheaper ways to step.
	Replayer Replayer // it runs a whole order without numbering the states on the way
	Tryer    Tryer    // it steps without caching the result

	// What the Machine knows of its object.
	Tokens     Tokens     // a register: the value that each operation requires and writes
	Avoider    Avoider    // the value that an operation must not find, as for a refused compare-and-set
	Appends    Appends    // the text that an operation appends to a register
	Containers Containers // a queue, stack, priority queue or log
	Effects    Effects    // a lock, a set or a counter
}

// CapabilitiesOf returns the capabilities of m. A nil m has none.
func CapabilitiesOf(m Machine) (can Capabilities) {
	can.Nondeterministic, _ = m.(Nondeterministic)
	can.Watcher, _ = m.(Watcher)
	can.Recent, _ = m.(Recent)
	can.Classer, _ = m.(Classer)
	can.Explainer, _ = m.(Explainer)
	can.Replayer, _ = m.(Replayer)
	can.Tryer, _ = m.(Tryer)
	can.Tokens, _ = m.(Tokens)
	can.Avoider, _ = m.(Avoider)
	can.Appends, _ = m.(Appends)
	can.Containers, _ = m.(Containers)
	can.Effects, _ = m.(Effects)

	// Sets of states have a Watcher only if their members do, since one turns off hints and rules of the search.
	if s, ok := m.(*sets); ok {
		can.Watcher, _ = s.base.(Watcher)
		can.Recent, _ = s.base.(Recent)
		can.Replayer, _ = s.base.(Replayer) // the replay of such a machine keeps the possible states itself
	}
	return can
}

// baseMachine returns the machine inside m if m is a model's own Machine, and otherwise nil. The types that embed
// *machine inherit the method asBaseMachine, and wrappers do not have it.
func baseMachine(m Machine) *machine {
	if t, ok := m.(interface{ asBaseMachine() *machine }); ok {
		return t.asBaseMachine()
	}
	return nil
}

func (t *machine) asBaseMachine() *machine { return t }

// The three functions below stand for capabilities that have a default, and that every wrapper passes on.

// ClassOf returns the class of op: operations of one class step alike in every state. If m is no Classer, every
// operation is a class of its own.
func ClassOf(m Machine, op int32) int32 {
	if c, ok := m.(Classer); ok {
		return c.Class(op)
	}
	return op
}

// BytesOf returns the approximate memory that m holds, in bytes, or 0 if m is no Sizer.
func BytesOf(m Machine) int64 {
	if s, ok := m.(Sizer); ok {
		return s.Bytes()
	}
	return 0
}

// DescribeState returns a state of m as text for people.
func DescribeState(m Machine, state int32) string {
	if d, ok := m.(Describer); ok {
		return d.Describe(state)
	}
	return fmt.Sprintf("state %d", state)
}
