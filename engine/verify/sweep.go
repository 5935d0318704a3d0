package verify

// This file decides a long history by going through it once (Lowe, "Testing for linearizability", 2017). It takes the
// completed operations in the order of their returns. After each, it has the configuration of every legal beginning of
// an order that is just long enough to include the operations taken so far. If none is left, there is no order.
//
// The sweep knows only the model's steps and the pairs of hard order. It ignores the conditions on a whole order, such
// as how many writes a read may miss, and so allows more than some levels do. It therefore cannot confirm a false
// violation, but an order that it finds must still be checked as a witness.

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// A sweep pays for its work from a credit, in units of about one comparison. Each operation adds to the credit, up to
// a maximum. So its time is at most linear in the length of the history, and it stops soon after the configurations
// begin to multiply, wherever that is.
const (
	maxSweepCredit     = 20_000_000
	creditPerOperation = 100_000
	costOfPair         = 5
	costOfSuccessor    = 20
	costOfModelStep    = 200 // the model may be another program
)

var (
	errManyOrders     = errors.New("too many orders stay possible")
	errNeedsCondition = errors.New("the order of pairs of operations alone does not show it")
)

// configuration is what remains to be known of the beginning of an order.
type configuration struct {
	// pasts has, for each key, the versions that a read may see, the newest last.
	pasts [][]int32
	// settled are the open operations that are in the order, or that are pending and can no longer be. It is ascending.
	settled []int32
	order   *trail
}

// trail is an order as a linked list, from its end.
type trail struct {
	op       int32
	previous *trail
}

// sweep is one pass through a piece.
type sweep struct {
	*piece
	machine  spec.Machine
	free     []bool        // see Definition.Free
	keyIndex map[int32]int // by key code: its index in the pasts of a configuration
	credit   int
	// byCall has the operations in the order of their calls. Only byCall[:opened] can have taken effect so far.
	byCall []int32
	opened int
	// waiting has a queue for each kin, with the indexes in byCall of its operations that may not have been opened.
	waiting [][]int
	// open has the operations that have been opened, and are not yet settled in every configuration.
	open []*openOperation
}

type openOperation struct {
	op           int32
	predecessors []int32              // the open operations that hard order puts before it
	nextPasts    map[string][][]int32 // the results of piece.follow, by the encoded past
}

// allowsBySweep reports whether the level d and extra allow the operations ops of s. It fails if it cannot tell.
func allowsBySweep(d Definition, s *spec.Subject, extra func(a, b int32) bool, ops []int32) (ok bool, err error) {
	defer func() { err = caught(recover(), err) }()
	w := &sweep{piece: newPiece(d, s, extra, ops), credit: maxSweepCredit}
	// What a key held after one of the last k writes of all keys is among its own last k versions.
	w.Versions = max(w.Versions, w.LogVersions)
	w.LogVersions = 0
	possible := []configuration{w.start()}
	for _, op := range w.completedByReturn() {
		w.credit = min(w.credit+creditPerOperation, maxSweepCredit)
		w.openUntilReturnOf(op)
		possible = w.extendTo(op, possible)
		if w.credit < 0 { // some configurations may be missing
			return false, errManyOrders
		}
		if len(possible) == 0 {
			return false, nil
		}
		w.closeSettled(possible)
	}
	var order []int32
	for t := possible[0].order; t != nil; t = t.previous {
		order = append(order, ops[t.op])
	}
	slices.Reverse(order)
	if sampled, err := checkWitness(d, s, extra, ops, order); sampled || err != nil {
		return false, errNeedsCondition
	}
	return true, nil
}

func (w *sweep) completedByReturn() []int32 {
	completed := slices.DeleteFunc(slices.Clone(w.view.Positions()), func(op int32) bool { return w.view.Info[op] })
	slices.SortStableFunc(completed, func(a, b int32) int { return cmp.Compare(w.view.Ret[a], w.view.Ret[b]) })
	return completed
}

// start prepares the sweep, and returns the configuration of the empty order.
func (w *sweep) start() (initial configuration) {
	v := w.view
	w.machine = w.subject.Machine(context.Background(), v, false)
	w.free = w.Free(v)
	w.keyIndex = map[int32]int{}
	isIdle := func(op int32) bool { return v.Idle != nil && v.Idle[op] }
	w.byCall = slices.DeleteFunc(slices.Clone(v.Positions()), isIdle)
	leveldef.SortByCall(v, w.byCall)
	queueOf := map[kin]int{}
	clocksDisagree := w.clocksDisagree(w.promises())
	for i, op := range w.byCall {
		if _, known := w.keyIndex[v.Key[op]]; !known {
			w.keyIndex[v.Key[op]] = len(initial.pasts)
			initial.pasts = append(initial.pasts, []int32{w.machine.Init(v.Key[op])})
		}
		k := w.kinOf(op)
		if _, known := queueOf[k]; !known || clocksDisagree {
			queueOf[k] = len(w.waiting)
			w.waiting = append(w.waiting, nil)
		}
		w.waiting[queueOf[k]] = append(w.waiting[queueOf[k]], i)
	}
	return initial
}

// openUntilReturnOf opens every operation that real time does not put after the given one. What precedes the first
// operation of a queue precedes the whole queue. It also opens all that were called earlier, since they may be
// predecessors.
func (w *sweep) openUntilReturnOf(returned int32) {
	w.credit -= costOfPair * len(w.waiting)
	for i, queue := range w.waiting {
		for len(queue) > 0 && !w.Timely(w.view, returned, w.byCall[queue[0]]) {
			for ; w.opened <= queue[0] && w.credit >= 0; w.opened++ {
				w.addOpen(w.byCall[w.opened])
			}
			queue = queue[1:]
		}
		w.waiting[i] = queue
	}
}

func (w *sweep) addOpen(op int32) {
	precedes := func(a, b int32) bool { return w.Holds(w.view, a, b) || w.extra != nil && w.extra(a, b) }
	added := &openOperation{op: op, nextPasts: map[string][][]int32{}}
	w.credit -= 2 * costOfPair * len(w.open)
	for _, other := range w.open {
		if precedes(other.op, op) {
			added.predecessors = append(added.predecessors, other.op)
		}
		if precedes(op, other.op) {
			other.predecessors = append(other.predecessors, op)
		}
	}
	w.open = append(w.open, added)
}

// extendTo continues the configurations in every legal way until they include op, and returns the different results.
func (w *sweep) extendTo(op int32, todo []configuration) (extended []configuration) {
	if !slices.ContainsFunc(w.open, func(o *openOperation) bool { return o.op == op }) {
		return todo // all include it already
	}
	seen := map[string]bool{}
	for len(todo) > 0 && w.credit >= 0 {
		c := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		identity := encode(c.pasts...) + encode(c.settled)
		w.credit -= len(identity)
		if seen[identity] {
			continue
		}
		seen[identity] = true
		if isMember(c.settled, op) {
			extended = append(extended, c)
			continue
		}
		for _, next := range w.open {
			todo = append(todo, w.successors(c, next)...)
		}
	}
	return extended
}

// successors returns the configurations that can result if an operation comes right after c.
func (w *sweep) successors(c configuration, next *openOperation) (results []configuration) {
	isMissing := func(op int32) bool {
		w.credit--
		return !w.view.Info[op] && !isMember(c.settled, op)
	}
	w.credit--
	if w.credit < 0 || isMember(c.settled, next.op) || slices.ContainsFunc(next.predecessors, isMissing) {
		return nil
	}
	// A pending predecessor that has not taken effect by now never will.
	settled := slices.Concat(c.settled, next.predecessors, []int32{next.op})
	slices.Sort(settled)
	settled = slices.Compact(settled)
	w.credit -= costOfSuccessor + len(settled)
	key := w.keyIndex[w.view.Key[next.op]]
	for _, past := range w.pastsAfter(c.pasts[key], next) {
		if w.view.Info[next.op] && slices.Equal(past, c.pasts[key]) {
			continue // leaving the operation out allows at least as much
		}
		pasts := slices.Clone(c.pasts)
		pasts[key] = past
		w.credit -= costOfSuccessor + len(pasts)
		results = append(results, configuration{pasts, settled, &trail{next.op, c.order}})
	}
	return results
}

// pastsAfter returns the pasts to which an operation can lead from one past of its key.
func (w *sweep) pastsAfter(past []int32, o *openOperation) [][]int32 {
	if w.free != nil && w.free[o.op] {
		return [][]int32{past}
	}
	identity := encode(past)
	next, known := o.nextPasts[identity]
	if !known {
		w.credit -= costOfModelStep
		next = w.follow(w.machine, [][]int32{past}, o.op, 0 /* window */)
		o.nextPasts[identity] = next
	}
	return next
}

// closeSettled forgets the operations that are settled in all the configurations.
func (w *sweep) closeSettled(all []configuration) {
	closed := slices.Clone(all[0].settled)
	for _, c := range all[1:] {
		closed = slices.DeleteFunc(closed, func(op int32) bool { return !isMember(c.settled, op) })
	}
	isClosed := func(op int32) bool { return isMember(closed, op) }
	for i := range all {
		all[i].settled = slices.DeleteFunc(slices.Clone(all[i].settled), isClosed) // configurations may share the slice
	}
	w.open = slices.DeleteFunc(w.open, func(o *openOperation) bool { return isClosed(o.op) })
	for _, o := range w.open {
		w.credit -= len(o.predecessors)
		o.predecessors = slices.DeleteFunc(o.predecessors, isClosed)
	}
}

// encode returns a text that differs for different lists, for use as the key of a map.
func encode(lists ...[]int32) string {
	text := make([]byte, 0, 64)
	for _, list := range lists {
		text = binary.AppendVarint(text, int64(len(list)))
		for _, n := range list {
			text = binary.AppendVarint(text, int64(n))
		}
	}
	return string(text)
}
