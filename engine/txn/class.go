package txn

import "slices"

// Class is the kind of an anomaly.
type Class struct {
	Name string // in words: "write skew"
	Code string // as Adya (1999) or Elle call it: "G2-item"; may be empty
}

// Class names the flaw. aborted says that a failed transaction wrote its Value.
func (f *Flaw) Class(aborted bool) Class {
	if f.Kind == Unwritten && aborted {
		return Class{"aborted read", "G1a"}
	}
	return [...]Class{
		Internal:     {"internal inconsistency", ""},
		Unrepeatable: {"non-repeatable read", "G-single"},
		Unwritten:    {"value nobody wrote", ""},
		Intermediate: {"intermediate read", "G1b"},
		Interleaved:  {"write cycle", "G0"},
		Duplicate:    {"duplicate element", ""},
		Diverged:     {"reads disagree", "incompatible-order"},
		Truncated:    {"lost element", ""},
	}[f.Kind]
}

// Classify names a cycle that History.Cycle returned.
func (h *History) Classify(cycle []*Edge) Class {
	if cycle == nil {
		return Class{Name: "impossible result"}
	}
	var count [Overwrote + 1]int
	adjacent := false
	for i, e := range cycle {
		count[e.Kind]++
		adjacent = adjacent || e.Kind == Missed && cycle[(i+1)%len(cycle)].Kind == Missed
	}
	variant := needs(cycle).suffix()
	switch {
	case count[Missed] > 0 && h.losesUpdate(cycle):
		return Class{"lost update", "G-single" + variant}
	case !adjacent && slices.ContainsFunc(cycle, restsOnMissed): // a narrower name might blame a level that holds
		return Class{"cycle of dependencies", "G2-item" + variant}
	case count[Missed]+count[Saw] == 0:
		return Class{"write cycle", "G0" + variant}
	case count[Missed] == 0 && len(cycle) == 2 && count[Hard] == 1:
		return Class{"read from the future", "G1c" + variant}
	case count[Missed] == 0:
		return Class{"circular information flow", "G1c" + variant}
	case count[Missed] == 1:
		return Class{h.nameSingle(cycle, count[Hard] > 0, count[Overwrote] > 0), "G-single" + variant}
	case adjacent:
		return Class{"write skew", "G2-item" + variant}
	case count[Overwrote] == 0:
		return Class{"long fork", "G-nonadjacent" + variant}
	}
	return Class{"cycle of dependencies", "G-nonadjacent" + variant}
}

// restsOnMissed reports whether the reasons for e include a read that missed a write.
func restsOnMissed(e *Edge) bool {
	return slices.ContainsFunc(e.Because, func(b *Edge) bool { return b.Kind == Missed || restsOnMissed(b) })
}

// nameSingle names a cycle in which one read missed a write.
func (h *History) nameSingle(cycle []*Edge, hard, overwrote bool) string {
	switch first, pair := cycle[0], len(cycle) == 2; {
	case hard && needs(cycle) != byProcess:
		return "stale read"
	case hard && pair:
		return "session broken"
	case !pair && !overwrote && (hard || h.Strength == Causal):
		return "causality broken"
	case pair && first.Kind == Saw && first.Cell == cycle[1].Cell:
		return "non-repeatable read"
	case pair && first.Kind == Saw && h.Strength == ReadAtomic:
		return "fractured read"
	}
	return "read skew"
}

// losesUpdate reports whether one of two writers of a cell read it without the
// other's write, and yet cannot have come first.
func (h *History) losesUpdate(cycle []*Edge) bool {
	if len(cycle) != 2 {
		return false
	}
	r := cycle[1].Read
	same := func(q *Access) bool { return q.Cell == r.Cell && q.Value == r.Value && q.Version == r.Version }
	return h.Cells[r.Cell].WriteBy(r.Txn) != nil &&
		(r.source != several && slices.ContainsFunc(h.Reads[cycle[1].To], same) || cycle[0].Kind == Overwrote && cycle[0].Cell == r.Cell)
}
