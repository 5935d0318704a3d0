package scope

// This file records which values the operations of a register find and write.

import (
	"slices"
	"sort"
	"strings"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Registers is what operations find in, and leave in, objects like registers.
// Values are the model's tokens, which are small integers; -1 is none, or one that the model cannot name.
type Registers struct {
	spec.Tokens
	avoider        spec.Avoider // may be nil
	Appends        spec.Appends // the texts of a string that is appended to; may be nil
	Machine        spec.Machine
	Found, Written []int32              // by operation, the value that it read and the value that it wrote
	values         []any                // by token; made when first needed
	texts          map[int32]string     // by token, the results of Appends.Text so far, which takes as long as the text is
	Needs          map[int32][]int32    // the results of cores.Explorer.Sources, by operation
	Scans          int                  // how often cores.Explorer.Writers scanned all updates of a key
	ByValue        map[[2]int32][]int32 // updates by key and Written value; made once Scans is large
}

// NewRegisters returns nil unless the model says which values the operations of v find and write.
func NewRegisters(m spec.Machine, v *history.View) *Registers {
	can := spec.CapabilitiesOf(m)
	if can.Tokens == nil || v.Read == nil {
		return nil
	}
	r := &Registers{Tokens: can.Tokens, avoider: can.Avoider, Appends: can.Appends, Machine: m, Needs: map[int32][]int32{}}
	r.texts = map[int32]string{}
	r.Found, r.Written = spec.TokenColumns(can.Tokens, v)
	if v.Rewrite != nil {
		r.Written = slices.Clone(r.Written)
		for x := range int32(v.N) {
			if leavesNoTrace(v, x) {
				r.Written[x] = -1
			}
		}
	}
	return r
}

// Accepts reports whether x may run where value is held.
func (r *Registers) Accepts(x, value int32) bool {
	if r.Found[x] >= 0 {
		return r.Found[x] == value
	}
	return r.avoider == nil || r.avoider.Avoid(x) != value
}

// ComparedWith returns the value that x found or, if it was refused, the value that it did not find.
// ok is false if the model does not name it, or not as a recorded value.
func (r *Registers) ComparedWith(x int32) (value history.Value, ok bool) {
	token := r.Found[x]
	if token < 0 && r.avoider != nil {
		token = r.avoider.Avoid(x)
	}
	if int(token) >= len(r.values) {
		r.values = spec.TokenValues(r.Tokens)
	}
	if token < 0 || int(token) >= len(r.values) {
		return history.Absent, false
	}
	value, ok = r.values[token].(history.Value)
	return value, ok
}

// Supplies reports whether x may run right after the update w.
func (r *Registers) Supplies(w, x int32) bool {
	if r.Written[w] >= 0 {
		return r.Accepts(x, r.Written[w])
	}
	if a := r.Appends; a != nil && r.Found[x] >= 0 {
		if piece, ok := a.Piece(w); ok {
			text, isKnown := r.texts[r.Found[x]]
			if !isKnown {
				text, _ = a.Text(r.Found[x])
				r.texts[r.Found[x]] = text
			}
			return strings.HasSuffix(text, piece)
		}
	}
	return true
}

// Blind reports whether x does the same in every state.
func (sc *Scope) Blind(x int32) bool {
	r := sc.Registers
	if !sc.IsUpdate(x) {
		return !sc.Completed(x) || r.Found[x] < 0 && !r.Observes(x)
	}
	return r.Found[x] < 0 && r.Written[x] >= 0
}

// AcceptsInitial reports whether x may run in the initial state.
func (sc *Scope) AcceptsInitial(x int32) bool {
	r := sc.Registers
	return r.Accepts(x, r.Held(r.Machine.Init(sc.View.Key[x])))
}

// NotBefore keeps those of ops that precede none of the walls.
func (sc *Scope) NotBefore(ops, walls []int32) []int32 {
	return algo.Filter(ops, func(w int32) bool { return algo.All(walls, func(u int32) bool { return !sc.Precedes(w, u) }) })
}

// LatestBefore lists a few of the last completed updates that precede x and fit.
func (sc *Scope) LatestBefore(x int32, fits func(u int32) bool) (ops []int32) {
	const few, reach = 3, 500
	all := sc.Updates[sc.View.Key[x]]
	end := sort.Search(len(all), func(i int) bool { return sc.View.Call[all[i]] > sc.View.Call[x] })
	for _, u := range slices.Backward(opset.Last(all[:end], reach)) {
		if sc.Completed(u) && fits(u) && sc.Precedes(u, x) {
			if ops = append(ops, u); len(ops) == few {
				break
			}
		}
	}
	return ops
}

// IsAppend reports whether x appends to a string. r.Appends must be set.
func (r *Registers) IsAppend(x int32) bool {
	_, ok := r.Appends.Piece(x)
	return ok
}
