package verify

// This file checks a violation of any length whose operations have positions in a store's log. It walks along the log,
// and keeps every state that each key can have. If no state is left that allows an operation, there is no order.
//
// The walk is simple because it allows more than the history does. It may therefore fail to confirm a violation, but
// cannot confirm a false one:
//
//   - It follows only a chain of completed operations, each of which hard order puts before the next.
//   - It ignores the reads outside the chain.
//   - Any other write may take effect, even several times, or not at all. It is limited only by the level's order
//     against the chain and, if it is pending, by the free positions of the log. Keys do not compete for those.

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// Log is what an oracle says about the positions of the operations in a store's log.
type Log struct {
	// AllKeys says that all keys share the log. Otherwise each key has its own.
	AllKeys bool
	// Position returns the position of a completed operation, and how many positions up to and including that one no
	// completed write occupies, counted from any start. ok is false if the operation has no position.
	Position func(op int32) (position, free int64, ok bool)
	// NeedsFree reports whether a pending write can take effect only at a free position.
	NeedsFree func(op int32) bool
}

// maxWalkSteps returns how many steps of the model the walks over a subhistory of n operations may take.
func maxWalkSteps(n int) int { return 5_000_000 + 50*n }

// refutesAlongLog reports whether a walk along one of the file's logs shows that the operations members have no order.
// It reports false once it has taken maxWalkSteps.
func (c *checker) refutesAlongLog(members []int32) bool {
	// The walk needs each read to see the state at its place in the order.
	if len(c.file.Logs) == 0 || c.Versions > 1 || c.LogVersions > 0 {
		return false
	}
	v := c.subject.View.Slice(members)
	if v.Read == nil || c.Free(v) != nil {
		return false
	}
	w := &logWalk{checker: c, members: members, view: v, stepsLeft: maxWalkSteps(v.N)}
	w.machine = c.subject.Machine(context.Background(), v, false)
	for _, w.log = range c.file.Logs {
		groups := [][]int32{v.Positions()}
		if !w.log.AllKeys {
			groups = v.Keys()
		}
		if slices.ContainsFunc(groups, w.refutes) {
			return true
		}
	}
	return false
}

// logWalk walks along the logs of a subhistory. Its operations are positions in view.
type logWalk struct {
	*checker
	members   []int32 // by operation: its position in the whole history
	view      *history.View
	machine   spec.Machine
	log       Log
	stepsLeft int
	keys      map[int32]*walkedKey
	// looseKeys has the keys that have loose writes now.
	looseKeys map[int32]*walkedKey
}

// stage is one link of the chain: a write, or some reads that have the same position.
type stage struct {
	ops            []int32
	position, free int64
}

// stateSet is a set of states of the model, in ascending order.
type stateSet []int32

// walkedKey is what the walk knows of one key.
type walkedKey struct {
	states stateSet
	// These are the writes outside the chain that can take effect now. Those in loose need no free position. Of the
	// others, which are counted by pending, kinds has one of each class.
	loose   []int32
	kinds   map[int32]int32
	pending int64
}

// refutes reports whether the operations of one log have no order.
func (w *logWalk) refutes(ops []int32) bool {
	chain, others := w.chain(ops)
	released := w.releases(chain, others)
	w.keys = map[int32]*walkedKey{}
	w.looseKeys = map[int32]*walkedKey{}
	w.release(released[0])
	for i, next := range chain {
		room := int64(len(ops)) // before the first position, there is room for all
		if i > 0 {
			room = next.free - chain[i-1].free
		}
		keys := w.looseKeys
		if room > 0 {
			keys = w.keys
		}
		for _, key := range keys {
			w.fillGap(key, room)
		}
		w.release(released[i+1])
		isPossible := w.pass(next)
		if w.stepsLeft < 0 { // the sets may lack some states
			return false
		}
		if !isPossible {
			return true
		}
		w.retire(next.ops[0])
	}
	return false
}

// chain returns stages such that every operation of one precedes every operation of the next, and the writes that are
// in none. The positions only suggest the stages: their order is checked pair by pair.
func (w *logWalk) chain(ops []int32) (chain []stage, others []int32) {
	v := w.view
	var candidates []stage
	for _, op := range ops {
		position, free, hasPosition := w.log.Position(w.members[op])
		if hasPosition && !v.Info[op] {
			candidates = append(candidates, stage{[]int32{op}, position, free})
		} else if !v.Read[op] && (v.Idle == nil || !v.Idle[op]) {
			others = append(others, op)
		}
	}
	readsLast := map[bool]int{true: 1}
	slices.SortStableFunc(candidates, func(a, b stage) int {
		return cmp.Or(cmp.Compare(a.position, b.position), readsLast[v.Read[a.ops[0]]]-readsLast[v.Read[b.ops[0]]])
	})
	for _, next := range candidates {
		op := next.ops[0]
		at := len(chain) // the stage that op would be in
		if at > 0 && v.Read[op] && v.Read[chain[at-1].ops[0]] && chain[at-1].position == next.position {
			at--
		}
		switch {
		case at > 0 && !w.allPrecede(chain[at-1].ops, op):
			if !v.Read[op] {
				others = append(others, op)
			}
		case at < len(chain):
			chain[at].ops = append(chain[at].ops, op)
		default:
			chain = append(chain, next)
		}
	}
	return chain, others
}

// allPrecede reports whether hard order puts each of ops before another operation.
func (w *logWalk) allPrecede(ops []int32, later int32) bool {
	w.stepsLeft -= len(ops)
	return w.stepsLeft >= 0 && !slices.ContainsFunc(ops, func(op int32) bool {
		return !w.Holds(w.view, op, later) && (w.extra == nil || !w.extra(w.members[op], w.members[later]))
	})
}

// releases groups the writes by how many stages must have begun before they can take effect. That number may be too
// low.
func (w *logWalk) releases(chain []stage, writes []int32) [][]int32 {
	// firstToReturn has, for each stage, the operation that returned first in that stage or a later one.
	firstToReturn := make([]int32, len(chain))
	first := int32(-1)
	for i, s := range slices.Backward(chain) {
		for _, op := range s.ops {
			if first < 0 || w.view.Ret[op] < w.view.Ret[first] {
				first = op
			}
		}
		firstToReturn[i] = first
	}
	released := make([][]int32, len(chain)+1)
	for _, write := range writes {
		// Whatever the level, the result is 0, or one more than an index at which Holds was true.
		begun := sort.Search(len(chain), func(i int) bool { return !w.Holds(w.view, firstToReturn[i], write) })
		released[begun] = append(released[begun], write)
	}
	return released
}

func (w *logWalk) keyOf(op int32) *walkedKey {
	code := w.view.Key[op]
	if w.keys[code] == nil {
		w.keys[code] = &walkedKey{states: stateSet{w.machine.Init(code)}, kinds: map[int32]int32{}}
	}
	return w.keys[code]
}

// release lets the writes take effect from now on.
func (w *logWalk) release(writes []int32) {
	for _, op := range writes {
		key := w.keyOf(op)
		if w.view.Info[op] && w.log.NeedsFree(w.members[op]) {
			key.kinds[spec.ClassOf(w.machine, op)] = op
			key.pending++
		} else {
			key.loose = append(key.loose, op)
			w.looseKeys[w.view.Key[op]] = key
		}
	}
}

// retire drops the loose writes that must have taken effect before op.
func (w *logWalk) retire(op int32) {
	for code, key := range w.looseKeys {
		key.loose = slices.DeleteFunc(key.loose, func(write int32) bool { return w.Holds(w.view, write, op) })
		if len(key.loose) == 0 {
			delete(w.looseKeys, code)
		}
	}
}

// fillGap adds the states that a key can reach between two stages, with room free positions between them.
func (w *logWalk) fillGap(key *walkedKey, room int64) {
	w.stepsLeft -= 1 + len(key.kinds)
	key.states = w.afterLoose(key, key.states)
	kinds := slices.Collect(maps.Values(key.kinds))
	key.states = w.repeat(key.states, min(room, key.pending), func(from stateSet) stateSet {
		return w.afterLoose(key, w.after(from, kinds))
	})
}

// pass applies the operations of a stage, and reports whether each is legal in some state.
func (w *logWalk) pass(s stage) bool {
	if write := s.ops[0]; !w.view.Read[write] {
		key := w.keyOf(write)
		key.states = w.after(key.states, s.ops)
		return len(key.states) > 0
	}
	// The reads may come in any order, with loose writes between them. Whatever state follows the last of them can be
	// reached from a state that each of them saw.
	during := map[*walkedKey]stateSet{}
	for _, read := range s.ops {
		key := w.keyOf(read)
		if during[key] == nil {
			key.states = w.afterLoose(key, key.states)
			during[key] = key.states
		}
		seen := slices.DeleteFunc(slices.Clone(during[key]), func(state int32) bool {
			return len(w.after(stateSet{state}, []int32{read})) == 0
		})
		reachable := w.afterLoose(key, seen)
		key.states = slices.DeleteFunc(slices.Clone(key.states), func(state int32) bool { return !reachable.has(state) })
		if len(key.states) == 0 {
			return false
		}
	}
	return true
}

// afterLoose returns the states that the loose writes of a key can lead to, including those that they start from.
func (w *logWalk) afterLoose(key *walkedKey, from stateSet) stateSet {
	return w.repeat(from, int64(len(key.loose)), func(from stateSet) stateSet { return w.after(from, key.loose) })
}

// repeat returns the states that can be reached by taking a step up to the given number of times.
func (w *logWalk) repeat(from stateSet, times int64, step func(stateSet) stateSet) stateSet {
	all, newest := from, from
	for ; times > 0 && len(newest) > 0; times-- {
		newest = slices.DeleteFunc(step(newest), all.has)
		all = slices.Concat(all, newest)
		slices.Sort(all)
		w.stepsLeft -= len(all)
	}
	return all
}

// after returns the states that any one of ops can lead to. The result is incomplete if stepsLeft is then negative.
func (w *logWalk) after(from stateSet, ops []int32) (next stateSet) {
	w.stepsLeft -= len(from) * len(ops)
	if w.stepsLeft < 0 {
		return nil
	}
	for _, state := range from {
		for _, op := range ops {
			next = append(next, steps(w.machine, state, op)...)
		}
	}
	slices.Sort(next)
	return slices.Compact(next)
}

func (s stateSet) has(state int32) bool { return isMember(s, state) }
