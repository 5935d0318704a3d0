package spec

// Contents are the Go values behind the numbers of a Machine. Each is valid until the
// Machine is next used, and must not be modified.
type Contents struct {
	Operation func(op int32) (in, out any) // out is nil if it is not known
	State     func(state int32) any

	_ struct{}
}

// ContentsOf returns the Contents of m, or nil if it does not have them.
func ContentsOf(m Machine) *Contents {
	if s, ok := m.(*sets); ok {
		return s.contents()
	}
	t := own(m)
	if t == nil {
		return nil
	}
	return &Contents{State: t.load, Operation: func(op int32) (in, out any) {
		c := t.call(op)
		if both, ok := deref(c.in).(interface{ Recorded() (in, out any) }); ok {
			return both.Recorded() // a Porcupine model takes them together
		}
		return c.in, c.out
	}}
}

func (s *sets) contents() *Contents {
	base := ContentsOf(s.base)
	if base == nil {
		return nil
	}
	return &Contents{Operation: base.Operation, State: func(set int32) any {
		var states []any
		for _, state := range s.lists[set] {
			states = append(states, deref(base.State(state)))
		}
		return states
	}}
}
