package spec

import "pinyon/engine/history"

// CellKind is what one step of an operation does to a cell.
type CellKind uint8

// The steps. A cell is a register (read, write), a list (read list, append) or a
// number (read, add).
const (
	CellRead     CellKind = iota // finds Value
	CellWrite                    // stores Value
	CellReadList                 // finds the elements List
	CellAppend                   // appends the element Value
	CellAdd                      // adds the integer Value
	CellRestZero                 // finds 0 in every number that the operation has not read; no Key
)

// CellStep is one step of an operation, on the cell named Key.
type CellStep struct {
	Kind       CellKind
	Key, Value history.Value
	List       []history.Value

	_ struct{}
}

// Cells describes an object as named cells, and each operation as an atomic
// sequence of steps on them. Violations are derived from the description alone, so
// it must list every change, and no read that the model does not insist on.
type Cells[In, Out any] struct {
	// Initial is what a cell holds at first, an array for a list. object is the key
	// column of the history. If Initial is nil or returns null, a register holds null,
	// a list is empty and a number is 0.
	Initial func(object string, key history.Value) history.Value
	// Steps appends the steps of an operation to steps. If out is nil, there are no
	// reads. It reports false if steps cannot express the operation, as for a
	// conditional write whose outcome is unknown; the search then decides.
	Steps func(steps []CellStep, in In, out *Out) ([]CellStep, bool)

	of *behavior // see Model.Sealed
}

// CellUse is a step with the number of its cell.
type CellUse struct {
	CellStep
	Cell int32
}

// CellUses are the steps of all operations of a View of one object.
type CellUses struct {
	Steps        [][]CellUse     // by position
	Key, Initial []history.Value // by cell
	Numbers      bool            // some step applies to numbers only
}

// CellsOf returns the steps of m's operations, which are of one object. It returns
// nil unless the model describes them all.
func CellsOf(m Machine) *CellUses {
	if c, ok := m.(interface{ cells() *CellUses }); ok {
		return c.cells()
	}
	return nil
}

func (t *typed[S, In, Out]) cells() *CellUses {
	d := t.model.Cells
	if d == nil || t.model.changedSince(d.of) {
		return nil
	}
	c := &CellUses{Steps: make([][]CellUse, t.view.N)}
	var keys numbering
	var steps []CellStep
	op, ok := int32(0), false
	defer t.blameLast(&op)
	for ; int(op) < t.view.N; op++ {
		in, out := t.call(op)
		if steps, ok = d.Steps(steps[:0], *in, out); !ok {
			return nil
		}
		c.Steps[op] = make([]CellUse, len(steps))
		for i, s := range steps {
			if t.view.Info[op] && (s.Kind == CellRead || s.Kind == CellReadList || s.Kind == CellRestZero) {
				return nil // a condition
			}
			cell, fresh := int32(-1), false
			if s.Kind != CellRestZero {
				cell, fresh = keys.ofValue(s.Key)
			}
			if fresh {
				c.Key, c.Initial = append(c.Key, s.Key), append(c.Initial, history.Null)
				if d.Initial != nil {
					c.Initial[cell] = d.Initial(t.view.KeyName[t.view.Key[op]], s.Key)
				}
			}
			c.Steps[op][i] = CellUse{s, cell}
			c.Numbers = c.Numbers || s.Kind == CellAdd || s.Kind == CellRestZero
		}
	}
	return c
}
