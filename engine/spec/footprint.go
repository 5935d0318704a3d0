package spec

// A search must normally try each pending operation at every point, which doubles its work for each. This file
// lets a model say which parts of its object an operation touches. If a pending write covers bytes 0 to 9 of a
// file, the search need not try it before a read of bytes 20 to 29.

// Places is a range of places in an object: from From up to, but not including, To. The model chooses how places
// are numbered, for example as offsets in a file.
type Places struct{ From, To int64 }

// Footprint describes an object made of independent places, such as the bytes of
// a file. A search then tries a pending operation only when it can matter.
type Footprint[S, In, Out any] struct {
	// Touches lists the places that a pending update reads or writes. Two updates that share no place must have
	// the same effect in either order.
	Touches func(in In) []Places
	// Needs lists the places that matter to a completed operation in state s. One of two things must hold: the
	// operation is illegal until one of these places changes, or any update that touches none of them could just
	// as well come after the operation.
	Needs func(s S, in In, out *Out) []Places
}

// Footprints is a Footprint for a Machine: it takes numbered operations and states.
type Footprints struct {
	Touches func(op int32) []Places
	Needs   func(state, op int32) []Places
}

// FootprintsOf returns the Footprints of m. It returns nil if the model has no Footprint, or if m is a wrapper.
func FootprintsOf(m Machine) *Footprints {
	t := baseMachine(m)
	if t == nil || t.model.touches == nil {
		return nil
	}
	return &Footprints{
		Touches: func(op int32) []Places { return t.model.touches(t.call(op)) },
		Needs:   func(state, op int32) []Places { return t.model.needs(t.load(state), t.call(op)) },
	}
}
