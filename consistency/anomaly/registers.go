package anomaly

import (
	"slices"
	"sort"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// registers is what operations find in, and leave in, objects like registers.
// Values are the model's tokens; -1 is none, or one that the model cannot name.
type registers struct {
	spec.Tokens
	avoider       spec.Avoider // may be nil
	appends       spec.Appends // may be nil
	machine       spec.Machine
	finds, leaves []int32
	values        []any                // by token; made when first needed
	needs         map[int32][]int32    // of sources, by operation
	scans         int                  // how often writers scanned all updates of a key
	byValue       map[[2]int32][]int32 // updates by key and what they leave; made once scans add up
}

func newRegisters(m spec.Machine, v *history.View) *registers {
	can := spec.CapabilitiesOf(m)
	if can.Tokens == nil || v.Read == nil {
		return nil
	}
	r := &registers{Tokens: can.Tokens, avoider: can.Avoider, appends: can.Appends, machine: m, needs: map[int32][]int32{}}
	r.finds, r.leaves = spec.TokenColumns(can.Tokens, v)
	return r
}

// accepts reports whether x may run where value is held.
func (r *registers) accepts(x, value int32) bool {
	if r.finds[x] >= 0 {
		return r.finds[x] == value
	}
	return r.avoider == nil || r.avoider.Avoid(x) != value
}

// comparedWith returns the value that x found or, if it was refused, the value that it did not find.
// ok is false if the model does not name it, or not as a recorded value.
func (r *registers) comparedWith(x int32) (value history.Value, ok bool) {
	token := r.finds[x]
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

// supplies reports whether x may run right after the update w.
func (r *registers) supplies(w, x int32) bool {
	if r.leaves[w] >= 0 {
		return r.accepts(x, r.leaves[w])
	}
	if a := r.appends; a != nil && r.finds[x] >= 0 {
		if piece, ok := a.Piece(w); ok {
			text, _ := a.Text(r.finds[x])
			return strings.HasSuffix(text, piece)
		}
	}
	return true
}

// blind reports whether x does the same in every state.
func (sc *scope) blind(x int32) bool {
	r := sc.registers
	if !sc.isUpdate(x) {
		return !sc.completed(x) || r.finds[x] < 0 && !r.Observes(x)
	}
	return r.finds[x] < 0 && r.leaves[x] >= 0
}

// acceptsInitial reports whether x may run in the initial state.
func (sc *scope) acceptsInitial(x int32) bool {
	r := sc.registers
	return r.accepts(x, r.Held(r.machine.Init(sc.v.Key[x])))
}

// writers lists the updates that may leave what x finds, by call.
func (e *explainer) writers(x int32) []int32 {
	const fewScans = 32
	r, key := e.registers, e.v.Key[x]
	all := e.updates[key]
	if r.scans++; r.scans == fewScans {
		r.byValue = map[[2]int32][]int32{}
		for k, ops := range e.updates {
			for _, w := range ops {
				id := [2]int32{k, r.leaves[w]}
				r.byValue[id] = append(r.byValue[id], w)
			}
		}
	}
	if r.byValue != nil && r.finds[x] >= 0 && r.byValue[[2]int32{key, -1}] == nil {
		all = r.byValue[[2]int32{key, r.finds[x]}]
	}
	e.work -= len(all) / scansPerUnit
	return filter(all, func(w int32) bool { return w != x && e.registers.supplies(w, x) })
}

// withSources adds to ops every update that one of them may have read from, and
// so on. In a linearization of the history, restricted to the result, whatever
// looks at the state still follows the same update.
func (e *explainer) withSources(seeds []int32) []int32 {
	ops, in, sources := slices.Clone(seeds), make([]bool, e.v.N), e.sources
	if e.makers != nil {
		sources = e.stringSources
	}
	for _, x := range ops {
		in[x] = true
	}
	for i := 0; i < len(ops); i++ {
		if e.spent() {
			return e.withUpdates(seeds)
		}
		for _, w := range sources(ops[i]) {
			if !in[w] {
				in[w], ops = true, append(ops, w)
			}
		}
	}
	return union(ops)
}

// sources lists the updates that x may have read from. If all were overwritten
// before x, it lists the last of them and what overwrote it: without these two a
// stale value would look like one that nobody wrote.
func (e *explainer) sources(x int32) []int32 {
	if ops, ok := e.registers.needs[x]; ok || e.blind(x) {
		e.work -= len(ops) / scansPerUnit
		return ops
	}
	ops := e.writers(x)
	if e.plain {
		earlier := filter(ops, func(w int32) bool { return !e.precedes(x, w) })
		ops = e.notBefore(earlier, e.latestBefore(x, e.isUpdate))
		if len(ops) == 0 && e.completed(x) && (len(earlier) > 0 || e.acceptsInitial(x)) {
			ops = e.lastVersion(last(e.returns(earlier), 1), x)
		}
	}
	e.registers.needs[x] = ops
	return ops
}

// notBefore keeps those of ops that precede none of the walls.
func (sc *scope) notBefore(ops, walls []int32) []int32 {
	return filter(ops, func(w int32) bool { return every(walls, func(u int32) bool { return !sc.precedes(w, u) }) })
}

// latestBefore lists a few of the last completed updates that precede x and fit.
func (sc *scope) latestBefore(x int32, fits func(u int32) bool) (ops []int32) {
	const few, reach = 3, 500
	all := sc.updates[sc.v.Key[x]]
	end := sort.Search(len(all), func(i int) bool { return sc.v.Call[all[i]] > sc.v.Call[x] })
	for _, u := range slices.Backward(last(all[:end], reach)) {
		if sc.completed(u) && fits(u) && sc.precedes(u, x) {
			if ops = append(ops, u); len(ops) == few {
				break
			}
		}
	}
	return ops
}

// between lists, by return, the completed updates that follow all of from and
// precede x.
func (e *explainer) between(from []int32, x int32) []int32 {
	all := e.updates[e.v.Key[x]]
	e.work -= len(all) / scansPerUnit
	return e.returns(filter(all, func(u int32) bool {
		return e.precedes(u, x) && every(from, func(w int32) bool { return e.precedes(w, u) })
	}))
}

// lastVersion returns the write w (none: the initial value) and an update that
// replaced it before x: the first that needs no further operations, if any.
func (e *explainer) lastVersion(w []int32, x int32) []int32 {
	newer, r := e.between(w, x), e.registers
	if len(newer) == 0 {
		return w
	}
	i := slices.IndexFunc(newer, func(u int32) bool { return e.blind(u) || r.finds[u] >= 0 && r.finds[u] == r.finds[x] })
	return append(w, newer[max(i, 0)])
}
