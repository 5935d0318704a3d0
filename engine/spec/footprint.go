package spec

// Places are those of an object from From up to, but not including, To.
type Places struct{ From, To int64 }

// Footprint describes an object made of independent places, such as the bytes of
// a file. A search then tries a pending operation only when it can matter.
type Footprint[S, In, Out any] struct {
	// Touches lists the places that a pending update reads or writes. Two that
	// share no place must commute.
	Touches func(in In) []Places
	// Needs lists the places that matter to a completed operation in s. Either it is
	// illegal until one of them changes, or updates that touch none of them might as
	// well follow it.
	Needs func(s S, in In, out *Out) []Places

	_ struct{}
}

// Footprints is the Footprint of a Machine.
type Footprints struct {
	Touches func(op int32) []Places
	Needs   func(state, op int32) []Places
}

// FootprintsOf returns nil if the model of m has no Footprint.
func FootprintsOf(m Machine) *Footprints {
	t := own(m)
	if t == nil || t.model.touches == nil {
		return nil
	}
	return &Footprints{
		Touches: func(op int32) []Places { return t.model.touches(t.call(op)) },
		Needs:   func(state, op int32) []Places { return t.model.needs(t.load(state), t.call(op)) },
	}
}
