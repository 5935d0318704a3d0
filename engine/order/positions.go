package order

// This file describes hints that say what a read saw. Hard order only puts a read between two writes. That says nothing
// at a level where a read may miss the writes before it, nor about a write that has no hints.

// Positions says of a Source that the positions of its reads are exact: a read at position p returned the state after
// exactly the writes up to p.
//
// The Relation of that Source must be a Clock. Its In is 2p for a write at position p, and 2p+1 for a read. Its Out is
// even only for a write that certainly has a position of its own, or one of its batch.
type Positions struct {
	// IsExact selects the completed reads of which that is true. It is asked about any operation with a position. It is
	// false of a read if the state may have changed there without a new position.
	IsExact func(op int32) bool
	// IsNumbered selects the writes that get a new position whenever they change something. It is asked about those that
	// are pending or have no position. If it is nil, that is known of none.
	IsNumbered func(op int32) bool
	// Describe returns the hints of an operation for people, such as "index 5".
	Describe func(op int32) string

	_ struct{}
}

// AddPositions adds a clock that every order must obey, and whose reads have exact positions.
func (r *Rules) AddPositions(name string, c *Clock, p *Positions) {
	r.Hard = append(r.Hard, Source{Relation: c, Name: name, Positions: p})
}

// PositionOf returns the position of op under a Source with Positions. Only the positions of one group can be compared.
// ok is false if op has none, or is a write with only a lower bound.
func (s *Source) PositionOf(op int32) (group int32, position int64, ok bool) {
	c, isClock := s.Relation.(*Clock)
	if s.Positions == nil || !isClock || c.In[op] == InNever || c.Out[op] == OutNever && c.In[op]&1 == 0 {
		return 0, 0, false
	}
	group = c.GroupOf(op)
	return group, c.In[op] >> 1, group >= 0
}

// HasPosition reports whether PositionOf has a position for op.
func (s *Source) HasPosition(op int32) bool {
	_, _, ok := s.PositionOf(op)
	return ok
}

// OccupiesPosition reports whether op is a write that certainly needed its position, if it took effect. Any other write
// may have changed nothing, and then reports its position as a read does.
func (s *Source) OccupiesPosition(op int32) bool {
	return s.HasPosition(op) && s.Relation.(*Clock).Out[op]&1 == 0
}

// IsExactRead reports whether op is a read that returned the state after exactly the writes up to its position.
func (s *Source) IsExactRead(op int32) bool {
	return s.HasPosition(op) && s.Positions.IsExact(op)
}

// LogOfUnplacedWrite returns the group of a write, or -1 if that is unknown. isNumbered says that the write is pending
// or has no position, but got a new one in that group if it changed something.
func (s *Source) LogOfUnplacedWrite(op int32) (group int32, isNumbered bool) {
	group = s.Relation.(*Clock).GroupOf(op)
	return group, group >= 0 && s.Positions.IsNumbered != nil && s.Positions.IsNumbered(op)
}

// slice returns the Positions of the operations keep. p may be nil.
func (p *Positions) slice(keep []int32) *Positions {
	if p == nil {
		return nil
	}
	return &Positions{
		IsExact:    func(op int32) bool { return p.IsExact(keep[op]) },
		IsNumbered: func(op int32) bool { return p.IsNumbered != nil && p.IsNumbered(keep[op]) },
		Describe:   func(op int32) string { return p.Describe(keep[op]) },
	}
}
