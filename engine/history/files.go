package history

// This file supports histories that were merged from several files, such as one log for each client. It finds the
// file that an operation came from, and makes a history of selected operations.

import "sort"

// File is one of the files that a history was merged from.
type File struct {
	Path string
	// FirstID is the id of the file's first operation. Its operations have the ids below the next file's FirstID.
	FirstID int64
}

// FileOf returns the path of the file that the operation with this id came from, or "" if the history was not
// merged.
func (a *About) FileOf(id int64) string {
	if n := sort.Search(len(a.Files), func(i int) bool { return a.Files[i].FirstID > id }); n > 0 {
		return a.Files[n-1].Path
	}
	return ""
}

// Node returns the name of the server that operation i was sent to, or "" if that was not recorded.
func (h *Raw) Node(i int) string { return h.node.get(i) }

// Select returns a new history with the operations of h whose indexes are ops, in that order. They keep their ids
// and their lines in the file.
func (h *Raw) Select(ops []int32) *Raw {
	part := NewRaw(len(ops))
	part.About = h.About
	part.IDs = make([]int64, len(ops))
	part.Origins = pick(h.Origins, ops)
	part.Indexes = pick(h.Indexes, ops)
	// If the operations of h are pieces of larger ones (see TakeApart), each keeps the link to its original.
	if h.Parts != nil {
		part.Parts = &Parts{Whole: h.Parts.Whole, Of: pick(h.Parts.Of, ops)}
	}
	for j, i := range ops {
		op := h.Op(int(i))
		part.Add(&op)
		part.noteErrorTime(j, 0, h.errorDelays[i])
		part.IDs[j] = h.ID(int(i))
	}
	return part
}
