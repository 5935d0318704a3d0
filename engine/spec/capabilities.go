package spec

import "fmt"

// Capabilities are what a Machine can do besides stepping: each field is the Machine
// itself if it implements that interface, and nil otherwise. Whoever works with a Machine
// resolves them once, and then reads the fields.
//
// A Machine that wraps another has only the capabilities that it implements itself. So
// a Validity that changes what a read may see turns off every fast path and rule of the
// search that it does not ask for. Nor does it inherit what the model describes: CellsOf,
// FootprintsOf, RevisionsOf and CanForget answer only for a model's own Machine.
type Capabilities struct {
	// How it steps.
	Nondeterministic Nondeterministic
	Watcher          Watcher
	Recent           Recent
	Classer          Classer
	Explainer        Explainer

	// Cheaper ways to step.
	Replayer Replayer
	Tryer    Tryer

	// What it knows of its object.
	Tokens     Tokens
	Avoider    Avoider
	Appends    Appends
	Containers Containers
	Effects    Effects

	_ struct{}
}

// CapabilitiesOf resolves those of m, which may be nil.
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
	return can
}

// own returns m if Subject.Machine made it for one model, and otherwise nil.
func own(m Machine) *machine {
	if t, ok := m.(interface{ itself() *machine }); ok {
		return t.itself()
	}
	return nil
}

func (t *machine) itself() *machine { return t }

// Three capabilities have a default, and every wrapper passes them on.

// ClassOf is m's Class; without one, every operation is a class of its own.
func ClassOf(m Machine, op int32) int32 {
	if c, ok := m.(Classer); ok {
		return c.Class(op)
	}
	return op
}

// BytesOf is the size of m's tables, 0 where it does not know.
func BytesOf(m Machine) int64 {
	if s, ok := m.(Sizer); ok {
		return s.Bytes()
	}
	return 0
}

// DescribeState writes a state of m for people.
func DescribeState(m Machine, state int32) string {
	if d, ok := m.(Describer); ok {
		return d.Describe(state)
	}
	return fmt.Sprintf("state %d", state)
}
