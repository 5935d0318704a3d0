package history

import "pinyon/engine/algo"

// Positions are the positions in the View, from 0 on. It must not be changed: it is
// the column Ops where no operation of the history is missing in the View, as then
// the two are the same.
func (v *View) Positions() []int32 {
	if v.complete() {
		return v.Ops
	}
	return algo.Identity(v.N)
}

// complete reports whether Ops is known to be the positions. A copy of the View may
// have replaced the column.
func (v *View) complete() bool {
	return v.N > 0 && len(v.Ops) == v.N && len(v.counting) == v.N && &v.Ops[0] == &v.counting[0]
}
