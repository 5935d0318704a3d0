package history

// This file supports operations that are not one atomic step. For example, a listing of a bucket may read each key
// at a different moment. A model replaces such an operation by several parts, here one read for each key, and the
// check treats the parts as concurrent.

// Parts says that a history was made from another by TakeApart. The parts of one operation are called siblings.
// They are adjacent in the history, and have the process, times and id of the operation. Each is ordered against
// other operations as the whole operation was, and no sibling precedes another.
type Parts struct {
	// Whole is the original history.
	Whole *Raw
	// Of has, for each operation of the new history, the index of its original in Whole.
	Of []int32
}

// Whole returns the history from which the last TakeApart made h, or h itself if it was not made that way.
func (h *Raw) Whole() *Raw {
	if h.Parts != nil {
		return h.Parts.Whole
	}
	return h
}

// TakeApart returns a new history in which each operation of h is replaced by its parts. It calls parts with the
// index of each operation, and parts calls add once for each part. A part may differ from its operation only in
// name, key, input and output.
func TakeApart(h *Raw, parts func(i int, add func(*Op[Value, Value]))) *Raw {
	all := NewRaw(h.Len())
	of := []int32{}
	all.About = h.About
	all.IDs = []int64{}
	for i := range h.Len() {
		parts(i, func(op *Op[Value, Value]) {
			all.Add(op)
			of = append(of, int32(i))
			all.IDs = append(all.IDs, h.ID(i))
		})
	}
	all.Origins = pick(h.Origins, of)
	all.Indexes = pick(h.Indexes, of)
	all.Parts = &Parts{Whole: h, Of: of}
	return all
}

// Siblings reports whether the operations at positions a and b are parts of the same original operation. PartOf is
// indexed by position, and has equal numbers for siblings. It is nil if no operation was taken apart.
func (v *View) Siblings(a, b int32) bool { return v.PartOf != nil && v.PartOf[a] == v.PartOf[b] }
