package walk

// This file divides an object into cells, by what its model describes. A cell is a number, whether a set has one
// element, or the contents of a queue or stack. Each legal order of the object is legal for each cell.

import (
	"iter"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// anyValue is the value of a cell of which nothing is known.
const anyValue = math.MinInt64

// action is one thing that an operation does to a cell.
type action struct {
	verb verb
	arg  int64
}

type verb uint8

const (
	finds     verb = iota // requires the value arg, or in a container that the element arg comes out next
	stores                // makes arg the value
	adds                  // adds the amount arg, or to a container the element arg
	removes               // removes the next element of a container, if there is one
	mayRemove             // is removes, unless it takes an element that the cell leaves out
)

// use is an action of one operation.
type use struct {
	action
	op int32
}

// cell is a part of an object that can be followed alone.
type cell struct {
	content
	initial int64
	uses    []use // those of one operation are adjacent, and in their order
}

func (c *cell) add(op int32, v verb, arg int64) { c.uses = append(c.uses, use{action{v, arg}, op}) }

func (c *cell) isContainer() bool {
	_, is := c.content.(container)
	return is
}

// cellsOf yields the cells of the one object of v. There are none if the model describes nothing but its steps, or if
// the level changes what is legal.
func cellsOf(m spec.Machine, v *history.View) iter.Seq[*cell] {
	can := spec.CapabilitiesOf(m)
	if can.Containers != nil {
		return slices.Values(containerCells(can.Containers.Accesses(), v))
	}
	if can.Effects != nil {
		if members := can.Effects.Members(); members != nil {
			return withZeros(memberCells(members))
		}
	}
	return withZeros(numberCells(spec.CellsOf(m)))
}

// withZeros yields the cells, in which each of the listings finds 0 unless it names the cell. Those uses may be far
// more than the history has, so they exist for one cell at a time.
func withZeros(cells []*cell, listings []int32) iter.Seq[*cell] {
	byOp := func(u use, op int32) int { return int(u.op - op) }
	return func(yield func(*cell) bool) {
		for _, named := range cells {
			whole := *named
			for _, op := range listings {
				if _, names := slices.BinarySearchFunc(named.uses, op, byOp); !names {
					whole.add(op, finds, 0)
				}
			}
			if !yield(&whole) {
				return
			}
		}
	}
}

// numberCells returns the cells that a model has listed itself, and the operations that read them all. It follows only
// integers, and leaves the initial values to the first reads.
func numberCells(described *spec.CellUses) (cells []*cell, listings []int32) {
	if described == nil || !described.Numbers {
		return nil, nil
	}
	for _, key := range described.Key {
		name := "the value"
		if len(described.Key) > 1 {
			name = "key " + key.Label()
		}
		cells = append(cells, &cell{content: number{name}, initial: anyValue})
	}
	for op := range int32(len(described.Steps)) {
		for _, step := range described.Steps[op] {
			n, isInteger := step.Value.Int64()
			switch {
			case step.Kind == spec.CellRestZero:
				listings = append(listings, op)
			case isInteger && step.Kind == spec.CellRead:
				cells[step.Cell].add(op, finds, n)
			case isInteger && step.Kind == spec.CellAdd:
				cells[step.Cell].add(op, adds, n)
			case isInteger && step.Kind == spec.CellWrite:
				cells[step.Cell].add(op, stores, n)
			case step.Cell >= 0: // a value that is no integer
				cells[step.Cell].add(op, stores, anyValue)
			}
		}
	}
	return cells, listings
}

// memberActions says what each kind of operation does to its member, whose value is 1 if it is present.
var memberActions = map[spec.MemberKind][]action{
	spec.MemberEnter: {{finds, 0}, {stores, 1}},
	spec.MemberLeave: {{finds, 1}, {stores, 0}},
	spec.MemberIn:    {{finds, 1}},
	spec.MemberOut:   {{finds, 0}},
	spec.MemberPut:   {{stores, 1}},
	spec.MemberDrop:  {{stores, 0}},
}

// memberCells returns a cell for each member of a set, and the operations that read the whole set.
func memberCells(m *spec.Memberships) (cells []*cell, listings []int32) {
	for _, isPresent := range m.Start {
		cells = append(cells, &cell{content: member{}, initial: int64(algo.OneIf(isPresent))})
	}
	for op := range int32(len(m.Kind)) {
		list, isListing := m.List[op]
		if isListing {
			listings = append(listings, op)
		} else if m.Kind[op] == spec.MemberOther {
			return nil, nil
		}
		for _, listed := range list {
			cells[listed].add(op, finds, 1)
		}
		for _, a := range memberActions[m.Kind[op]] {
			cells[m.Member[op]].add(op, a.verb, a.arg)
		}
	}
	return cells, listings
}

// containerCells returns one cell for a queue or a stack. It leaves out all copies of the elements that pending
// operations add, since each place of those would be another value. The other elements still come out in their order.
func containerCells(a *spec.Accesses, v *history.View) []*cell {
	c := &cell{}
	switch a.Discipline {
	case spec.FIFO:
		c.content = &queue{places: map[int64]int64{}}
	case spec.LIFO:
		c.content = &stack{entries: []stackEntry{{top: noElement}}}
	default:
		return nil
	}
	isLeftOut := make([]bool, a.Count)
	for op, kind := range a.Kind {
		if kind == spec.AccessAdd && v.Info[op] {
			isLeftOut[a.Value[op]] = true
		}
	}
	for op := range int32(v.N) {
		element := int64(a.Value[op])
		switch kind := a.Kind[op]; {
		case kind == spec.AccessNothing || element >= 0 && isLeftOut[element]:
		case kind == spec.AccessAdd:
			c.add(op, adds, element)
		case kind == spec.AccessTake:
			c.add(op, finds, element)
			c.add(op, removes, 0)
		case kind == spec.AccessPeek:
			c.add(op, finds, element)
		case kind == spec.AccessEmpty:
			c.add(op, finds, noElement.arg)
		case kind == spec.AccessUnknown:
			c.add(op, mayRemove, 0)
		default:
			return nil
		}
	}
	return []*cell{c}
}
