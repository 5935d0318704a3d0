package dropin

// This file has the law for models as people write them. Each model is a bounded list, in one of several representations,
// and is checked on random histories with each kind of Equal and Hash. The drop-in must give the right verdict, which is
// Porcupine's on a model that modifies nothing. If the representation modifies nothing either, Porcupine must agree on it.

import (
	"container/list"
	"fmt"
	"maps"
	"math"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	theirs "github.com/anishathalye/porcupine"

	ours "pinyon/consistency/porcupine"
	"pinyon/internal/testkit/effort"
)

// content is what a state stands for. Its revision counts the updates, so the operations so far determine it.
type content struct {
	items    []int
	bound    int
	revision int
}

// A request is a push, pop, shift, grow or read. A push of item to a full list does nothing, and grow raises the bound.
type request struct {
	verb string
	item int
}

// A representation stores the items and the bound in a value of its own type.
type representation struct {
	name     string
	modifies bool // its updates write to memory that an earlier state has too
	empty    func(bound int) any
	read     func(state any) (items []int, bound int)
	// with returns the state that has these items and this bound. It may reuse the memory of state if modifies is set.
	with func(state any, items []int, bound int) any
}

func copyWithCapacity(items []int, bound int) []int { return append(make([]int, 0, bound), items...) }

// reusing returns a slice of these items with this capacity, in the array of s if that has it.
func reusing(s, items []int, bound int) []int {
	if cap(s) != bound {
		return copyWithCapacity(items, bound)
	}
	return append(s[:0], items...)
}

type (
	boxed struct{ items []int }
	link  struct {
		item int
		next *link
	}
	chain struct {
		first *link
		bound int
	}
	linked struct {
		items *list.List
		bound *big.Int
	}
)

// inSlice returns the two representations that keep the items in a slice, whose capacity is the bound. wrap and unwrap
// convert between that slice and a state.
func inSlice(name string, wrap func([]int) any, unwrap func(any) []int) []representation {
	pure := representation{
		name:  name,
		empty: func(bound int) any { return wrap(make([]int, 0, bound)) },
		read:  func(s any) ([]int, int) { return unwrap(s), cap(unwrap(s)) },
		with:  func(_ any, items []int, bound int) any { return wrap(copyWithCapacity(items, bound)) },
	}
	sharing := pure
	sharing.name += ", with a shared array"
	sharing.modifies = true
	sharing.with = func(s any, items []int, bound int) any { return wrap(reusing(unwrap(s), items, bound)) }
	return []representation{pure, sharing}
}

// inMap returns the representation that has the items by their indexes, and the bound at -1.
func inMap(name string, modifies bool) representation {
	return representation{
		name: name, modifies: modifies,
		empty: func(bound int) any { return map[int]int{-1: bound} },
		read: func(state any) (items []int, bound int) {
			s := state.(map[int]int)
			for i := range len(s) - 1 {
				items = append(items, s[i])
			}
			return items, s[-1]
		},
		with: func(state any, items []int, bound int) any {
			s := state.(map[int]int)
			if !modifies {
				s = maps.Clone(s)
			}
			clear(s)
			maps.Insert(s, slices.All(items))
			s[-1] = bound
			return s
		},
	}
}

var representations = slices.Concat(
	inSlice("slice", func(s []int) any { return s }, func(s any) []int { return s.([]int) }),
	inSlice("slice behind a pointer", func(s []int) any { return &boxed{s} }, func(s any) []int { return s.(*boxed).items }),
	inSlice("slice in a map of interfaces", func(s []int) any { return map[string]any{"items": s} },
		func(s any) []int { return s.(map[string]any)["items"].([]int) }),
	[]representation{inMap("map", false), inMap("modified map", true), {
		name:  "persistent list",
		empty: func(bound int) any { return &chain{bound: bound} },
		read: func(s any) (items []int, bound int) {
			for l := s.(*chain).first; l != nil; l = l.next {
				items = append(items, l.item)
			}
			return items, s.(*chain).bound
		},
		with: func(_ any, items []int, bound int) any {
			s := &chain{bound: bound}
			for _, item := range slices.Backward(items) {
				s.first = &link{item, s.first}
			}
			return s
		},
	}, {
		name: "container/list and big.Int", modifies: true,
		empty: func(bound int) any { return linked{list.New(), big.NewInt(int64(bound))} },
		read: func(s any) (items []int, bound int) {
			for e := s.(linked).items.Front(); e != nil; e = e.Next() {
				items = append(items, e.Value.(int))
			}
			return items, int(s.(linked).bound.Int64())
		},
		with: func(state any, items []int, bound int) any {
			s := state.(linked)
			s.items.Init()
			for _, item := range items {
				s.items.PushBack(item)
			}
			s.bound.SetInt64(int64(bound))
			return s
		},
	}},
)

// apply is the definition of the object. It modifies nothing.
func apply(c content, r request) (next content, output string) {
	switch last := len(c.items) - 1; {
	case r.verb == "read":
		return c, fmt.Sprint(c)
	case r.verb == "grow":
		c.bound++
	case r.verb == "push" && len(c.items) < c.bound:
		c.items = append(slices.Clone(c.items), r.item)
		output = "accepted"
	case r.verb == "pop" && last >= 0:
		output = fmt.Sprint(c.items[last])
		c.items = c.items[:last]
	case r.verb == "shift" && last >= 0:
		output = fmt.Sprint(c.items[0])
		c.items = c.items[1:]
	}
	c.revision++
	return c, output
}

// revised is a state of a model.
type revised struct {
	stored   any
	revision int
}

func (r representation) contentOf(state any) content {
	items, bound := r.read(state.(revised).stored)
	return content{slices.Clone(items), bound, state.(revised).revision}
}

// written has the functions of a model, for either package.
type written struct {
	init  func() any
	step  func(state, input, output any) (bool, any)
	equal func(a, b any) bool
	hash  func(state any) uint64
}

// write returns the model. A coarse Equal ignores the bound and the revision. A nil output is unknown.
func (r representation) write(isCoarse, hasHash bool) (w written) {
	w.init = func() any { return revised{stored: r.empty(2)} }
	w.step = func(state, input, output any) (bool, any) {
		c, want := apply(r.contentOf(state), input.(request))
		if input.(request).verb != "read" {
			state = revised{r.with(state.(revised).stored, c.items, c.bound), c.revision}
		}
		return output == nil || output == want, state
	}
	w.equal = func(a, b any) bool {
		x, y := r.contentOf(a), r.contentOf(b)
		return slices.Equal(x.items, y.items) && (isCoarse || x.bound == y.bound && x.revision == y.revision)
	}
	if hasHash {
		w.hash = func(state any) uint64 { return uint64(len(r.contentOf(state).items)) }
	}
	return w
}

// steps is the step of a nondeterministic model, in which an operation with an unknown output may also have had no effect.
// It is only for a representation that modifies nothing.
func (w written) steps(state, input, output any) (next []any) {
	if isLegal, s := w.step(state, input, output); isLegal {
		next = append(next, s)
	}
	if output == nil {
		next = append(next, state)
	}
	return next
}

func (w written) ours(isNondeterministic bool) ours.Model {
	if isNondeterministic {
		init := func() []any { return []any{w.init()} }
		return (&ours.NondeterministicModel{Init: init, Step: w.steps, Equal: w.equal, Hash: w.hash}).ToModel()
	}
	return ours.Model{Init: w.init, Step: w.step, Equal: w.equal, Hash: w.hash}
}

func (w written) theirs(isNondeterministic bool) theirs.Model {
	if isNondeterministic {
		init := func() []any { return []any{w.init()} }
		return (&theirs.NondeterministicModel{Init: init, Step: w.steps, Equal: w.equal, Hash: w.hash}).ToModel()
	}
	return theirs.Model{Init: w.init, Step: w.step, Equal: w.equal, Hash: w.hash}
}

// randomHistory returns a history of the object, in which some calls time out. Half of the time it has one output that was
// right at another moment. One in eight has so many overlaps that the drop-in's first search gives up.
func randomHistory(r *rand.Rand) (a []theirs.Operation, b []ours.Operation) {
	verbs := []string{"push", "push", "push", "pop", "shift", "grow", "read"}
	count, width := 2+r.IntN(12), int64(4)
	if r.IntN(8) == 0 {
		count, width = 14, 12
	}
	c := content{bound: 2}
	states := []content{c}
	for i := range int64(count) {
		in := request{verbs[r.IntN(len(verbs))], r.IntN(3)}
		op := ours.Operation{Input: in, Call: i - r.Int64N(width), Return: i + r.Int64N(width)}
		c, op.Output = apply(c, in)
		states = append(states, c)
		if r.IntN(10) == 0 {
			op.Output = nil
			op.Return = math.MaxInt64
		}
		b = append(b, op)
	}
	if op := &b[r.IntN(count)]; r.IntN(2) == 0 && op.Output != nil {
		_, op.Output = apply(states[r.IntN(len(states))], op.Input.(request))
	}
	if r.IntN(2) == 0 { // a last read, of a state that the history has passed through
		_, output := apply(states[count-r.IntN(2)], request{verb: "read"})
		b = append(b, ours.Operation{Input: request{verb: "read"}, Output: output, Call: 100, Return: 101})
	}
	for _, op := range b {
		a = append(a, theirs.Operation{Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return})
	}
	return a, b
}

func TestModelsAsPeopleWriteThem(t *testing.T) {
	seen := map[bool]int{}
	cases := effort.Cases(400, 20_000)
	for seed := range uint64(cases) {
		r := rand.New(rand.NewPCG(seed, 1))
		a, b := randomHistory(r)
		kind := representations[r.IntN(len(representations))]
		isNondeterministic := !kind.modifies && r.IntN(4) == 0
		// Members of a set may differ in their revisions, so its Equal cannot ignore those.
		isCoarse := !isNondeterministic && r.IntN(2) == 0
		hasHash := r.IntN(2) == 0
		w := kind.write(isCoarse, hasHash)
		name := fmt.Sprintf("seed %d (%s; nondeterministic %v, coarse %v, Hash %v)", seed, kind.name, isNondeterministic, isCoarse, hasHash)

		want := theirs.CheckOperations(representations[0].write(false, false).theirs(isNondeterministic), a)
		seen[want]++
		if !kind.modifies && theirs.CheckOperations(w.theirs(isNondeterministic), a) != want {
			t.Fatalf("%s: the model is wrong, since Porcupine's verdict on it is not %v", name, want)
		}
		if got := ours.CheckOperations(w.ours(isNondeterministic), b); got != want {
			t.Errorf("%s: linearizable is %v", name, got)
		}
		if seed%10 == 0 {
			got, info := ours.CheckOperationsVerbose(w.ours(isNondeterministic), b, 0)
			if (got == ours.Ok) != want || info.String() == "" {
				t.Errorf("%s: a verbose check gives %s", name, got)
			}
		}
	}
	if min(seen[true], seen[false]) < cases/8 {
		t.Errorf("one-sided: %v", seen)
	}
}
