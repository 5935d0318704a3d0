package brute

import (
	"encoding/binary"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// object is one key's state, as a number, under a level's validity.
type object interface {
	init(key int32) int32
	step(state, op int32) (next int32, ok bool)
}

// objectFor returns the object over m. versions is K of bounded staleness, or
// 0 for the plain validity.
func objectFor(m spec.Machine, v *history.View, versions int) object {
	nd, many := m.(spec.Nondeterministic)
	if versions == 0 && !many {
		return plain{m}
	}
	steps := func(state, op int32) []int32 {
		if next, ok := m.Step(state, op); ok {
			return []int32{next}
		}
		return nil
	}
	if many {
		steps = nd.Steps
	}
	return &pasts{machine: m, steps: steps, view: v, versions: versions, numbers: map[string]int32{}}
}

// plain is a model that has one state at a time.
type plain struct{ spec.Machine }

func (p plain) init(key int32) int32                       { return p.Init(key) }
func (p plain) step(state, op int32) (next int32, ok bool) { return p.Step(state, op) }

// lenient is an object some of whose reads may return anything.
type lenient struct {
	object
	free []bool
}

func (l lenient) step(state, op int32) (int32, bool) {
	if l.free[op] {
		return state, true
	}
	return l.object.step(state, op)
}

// past is one possible past of a key: the versions of it that still count,
// oldest first. The last one is the state.
type past []int32

// pasts is an object that may have several pasts (a nondeterministic model)
// and whose reads may see older versions (bounded staleness). Its state is the
// number of a set of pasts; equal sets have equal numbers.
type pasts struct {
	machine  spec.Machine
	steps    func(state, op int32) []int32
	view     *history.View
	versions int
	numbers  map[string]int32
	sets     [][]past
}

func (p *pasts) init(key int32) int32 { return p.number([]past{{p.machine.Init(key)}}) }

// step follows each past on its own; the operation is legal when one remains.
func (p *pasts) step(state, op int32) (int32, bool) {
	var next []past
	for _, h := range p.sets[state] {
		if p.versions > 0 && p.view.Read[op] {
			// A read sees any version that still counts, and changes none.
			if slices.ContainsFunc(h, func(version int32) bool { return len(p.steps(version, op)) > 0 }) {
				next = append(next, h)
			}
			continue
		}
		for _, version := range p.steps(h[len(h)-1], op) {
			if p.versions > 0 && p.view.IsRewrite(op) {
				next = append(next, h)
			} else {
				next = append(next, p.then(h, version))
			}
		}
	}
	if len(next) == 0 {
		return 0, false
	}
	return p.number(next), true
}

// age is what op, which has another key, does to a state at a level that counts
// the writes of all keys: a write makes a new version with the same value.
func (p *pasts) age(state, op int32) int32 {
	if !p.view.MakesVersion(op) {
		return state
	}
	var next []past
	for _, h := range p.sets[state] {
		next = append(next, p.then(h, h[len(h)-1]))
	}
	return p.number(next)
}

// then is h followed by one more version.
func (p *pasts) then(h past, version int32) past {
	if p.versions > p.view.N { // no version ever expires, so their order does not matter
		sorted := slices.Sorted(slices.Values(h))
		return append(slices.Compact(sorted), version)
	}
	longer := append(slices.Clone(h), version)
	return longer[max(0, len(longer)-max(1, p.versions)):]
}

// number gives a set of pasts its number, whatever its order and repetitions.
func (p *pasts) number(set []past) int32 {
	slices.SortFunc(set, slices.Compare)
	set = slices.CompactFunc(set, slices.Equal)
	var key []byte
	for _, h := range set {
		for _, n := range append(past{int32(len(h))}, h...) { // the length first: no two sets share a text
			key = binary.LittleEndian.AppendUint32(key, uint32(n))
		}
	}
	n, ok := p.numbers[string(key)]
	if !ok {
		n = int32(len(p.sets))
		p.numbers[string(key)] = n
		p.sets = append(p.sets, set)
	}
	return n
}
