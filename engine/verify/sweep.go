package verify

// This file decides a long history by going through it once (Lowe, "Testing for linearizability", 2017). It takes the
// completed operations in the order of their returns. After each, it has the configuration of every legal beginning of
// an order that is just long enough to include the operations taken so far. If none is left, there is no order.
//
// Where reads may be stale, dozens of them can come next, and each would double the configurations. So the sweep
// prunes: it places a read as soon as that costs nothing (placeReads), and keeps no configuration that another one
// covers (sweep_frontier.go). Both rules rely on the model's word that a read leaves the state as it is.
//
// The sweep knows only the model's steps, the pairs of hard order, and how many writes each read may miss. It ignores
// other conditions on a whole order, such as the numbering of writes, and so allows more than some levels do. It
// therefore cannot confirm a false violation, but an order that it finds must still be checked as a witness.
// For keys on demand, a second sweep adds the pairs that bind only in a conflict, as the check of a witness does.

import (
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
	maxSweepCredit      = 20_000_000
	creditPerOperation  = 100_000
	costOfPair          = 5
	costOfLookup        = 3
	costOfKeyState      = 20
	costOfConfiguration = 36
	costOfModelStep     = 200 // the model may be another program
	costOfStaleRead     = 40  // it makes no state, and the reads of one state can often share a call of the model
)

var (
	errManyOrders     = errors.New("too many orders stay possible")
	errNeedsCondition = errors.New("the order of pairs of operations alone does not show it")
)

// configuration is what remains to be known of the beginning of an order.
type configuration struct {
	pasts []*keyPast // for each key; configurations may share the slice
	// settled are the open operations that are in the order, or that are pending and can no longer be.
	settled     slotSet
	order       *trail
	isRedundant bool // another configuration covers it
}

// keyPast has the versions of a key that a read may see, the newest last.
type keyPast struct {
	versions []int32
	code     string // the same as text, for use as the key of a map
}

func newKeyPast(versions []int32) *keyPast {
	code := binary.AppendVarint(make([]byte, 0, 32), int64(len(versions)))
	for _, state := range versions {
		code = binary.AppendVarint(code, int64(state))
	}
	return &keyPast{versions: versions, code: string(code)}
}

// trail is an order as a linked list, from its end.
type trail struct {
	op       int32
	previous *trail
}

// sweep is one pass through a piece.
type sweep struct {
	*window
	machine  spec.Machine
	free     []bool // see leveldef.Definition.Free
	keyIndex []int  // by operation: the index of its key in the pasts of a configuration
	prunes   bool
	// prunedWrongly says that the sweep prunes, although a read has changed the state.
	prunedWrongly bool
	// bindsConflicts adds the pairs of OnConflict, for a model with keys on demand.
	bindsConflicts bool
}

// allowsBySweep reports whether the level d and extra allow the operations ops of s. It fails if it cannot tell.
func allowsBySweep(d leveldef.Definition, s *spec.Subject, extra func(a, b int32) bool, ops []int32) (ok bool, err error) {
	defer func() { err = caught(recover(), err) }()
	p := newPiece(d, s, extra, ops)
	// What a key held after one of the last k writes of all keys is among its own last k versions.
	p.Versions = max(p.Versions, p.LogVersions)
	p.LogVersions = 0
	// At linearizable, few reads are open at once, so the answer need not depend on what the model calls a read.
	w := &sweep{window: newWindow(p), prunes: !s.Learns && !p.IsLinearizable(p.view)}
	ok, err = w.allows(d, extra)
	// With the marks for conflicts, each read changes the state. So they are worth adding only if nothing else decides.
	if err == errNeedsCondition && p.HasConflicts(p.view) {
		w = &sweep{window: newWindow(p), bindsConflicts: true}
		return w.allows(d, extra)
	}
	return ok, err
}

// allows runs the sweep, and tests the order that it finds. The arguments are those of allowsBySweep.
func (w *sweep) allows(d leveldef.Definition, extra func(a, b int32) bool) (bool, error) {
	possible := w.run()
	if w.prunedWrongly {
		w = &sweep{window: newWindow(w.piece)}
		possible = w.run()
	}
	if w.credit < 0 {
		return false, errManyOrders
	}
	if len(possible) == 0 {
		return false, nil
	}
	var order []int32
	for t := possible[0].order; t != nil; t = t.previous {
		order = append(order, w.part[t.op])
	}
	slices.Reverse(order)
	if checkWitness(d, w.subject, extra, nil, w.part, order) != nil {
		return false, errNeedsCondition
	}
	return true, nil
}

// run returns the configurations that include all completed operations. The result means nothing if the credit is
// negative, or if prunedWrongly is set.
func (w *sweep) run() []*configuration {
	possible := []*configuration{w.start()}
	for _, op := range w.completedByReturn() {
		w.advanceTo(op)
		if !w.wasOpened[op] { // it would have to come after itself
			return nil
		}
		returned := w.find(op)
		if returned == nil { // it is closed, so all configurations include it
			continue
		}
		possible = w.extendTo(returned, possible)
		if len(possible) == 0 || w.credit < 0 || w.prunedWrongly {
			return nil
		}
		w.closeSettled(possible)
	}
	return possible
}

// start prepares the sweep, and returns the configuration of the empty order.
func (w *sweep) start() *configuration {
	v := w.view
	w.machine = w.subject.Machine(context.Background(), v, false)
	if service := spec.ServiceOf(w.machine); w.bindsConflicts && service != nil {
		w.machine = markedMachine{w.withConflicts(service)}
	}
	w.free = w.Free(v)
	w.keyIndex = make([]int, v.N)
	initial := &configuration{}
	indexOfKey := map[int32]int{}
	for _, op := range w.byCall {
		key := v.Key[op]
		if _, known := indexOfKey[key]; !known {
			indexOfKey[key] = len(initial.pasts)
			initial.pasts = append(initial.pasts, newKeyPast([]int32{w.machine.Init(key)}))
		}
		w.keyIndex[op] = indexOfKey[key]
	}
	return initial
}

// extendTo continues the configurations in every legal way until they include the returned operation.
func (w *sweep) extendTo(returned *openOperation, possible []*configuration) (extended []*configuration) {
	reached := w.newFrontier()
	for _, c := range possible {
		w.placeReads(c) // some may just have been opened
		reached.add(c)
	}
	for c := range reached.all {
		if w.credit < 0 {
			return nil
		}
		if c.settled.has(returned.slot) {
			extended = append(extended, c)
			continue
		}
		for _, next := range w.open {
			if w.isReady(c, next) {
				w.addSuccessors(reached, c, next)
			}
		}
	}
	return slices.DeleteFunc(extended, func(c *configuration) bool { return c.isRedundant })
}

// isReady reports whether the level and the hints let an operation come right after c.
func (w *sweep) isReady(c *configuration, next *openOperation) bool {
	w.credit--
	if w.credit < 0 || c.settled.has(next.slot) {
		return false
	}
	w.credit -= len(next.predecessors)
	isBroken := func(limit missLimit) bool { return limit.missable.countOutside(c.settled) > limit.mayMiss }
	return c.settled.includes(next.predecessors, w.completed) && !slices.ContainsFunc(next.limits, isBroken)
}

// addSuccessors adds the configurations that can result if a ready operation comes right after c.
func (w *sweep) addSuccessors(reached *frontier, c *configuration, next *openOperation) {
	key := w.keyIndex[next.op]
	for _, past := range w.pastsAfter(c, next) {
		pasts := c.pasts
		if past.code != pasts[key].code {
			pasts = slices.Clone(pasts)
			pasts[key] = past
		} else if w.view.Info[next.op] {
			continue // leaving the operation out allows at least as much
		}
		w.credit -= costOfConfiguration + len(pasts)
		// A pending predecessor that has not taken effect by now never will.
		successor := &configuration{pasts: pasts, settled: c.settled.union(next.predecessors), order: c.order}
		successor.place(next)
		w.placeReads(successor)
		reached.add(successor)
	}
}

func (c *configuration) place(o *openOperation) {
	c.settled.add(o.slot)
	c.order = &trail{o.op, c.order}
}

// placeReads appends to c the reads that are ready and fit its state, if the sweep prunes. That only frees their
// successors. But a read stays a choice if it would end the chance of a pending predecessor. One pass is enough, since
// a read that it overlooks stays a choice too.
func (w *sweep) placeReads(c *configuration) {
	if !w.prunes {
		return
	}
	for _, o := range w.open {
		if !w.reads.has(o.slot) || !w.isReady(c, o) {
			continue
		}
		if c.settled.includes(o.predecessors, w.pending) && len(w.pastsAfter(c, o)) > 0 {
			c.place(o)
		}
	}
}

// pastsAfter returns the pasts that the key of an operation can have if the operation comes right after c.
func (w *sweep) pastsAfter(c *configuration, o *openOperation) []*keyPast {
	past := c.pasts[w.keyIndex[o.op]]
	w.credit -= costOfLookup
	if w.free != nil && w.free[o.op] {
		return []*keyPast{past}
	}
	next, known := o.nextPasts[past.code]
	if known {
		return next
	}
	mustKeepState := w.prunes && w.reads.has(o.slot)
	if mustKeepState {
		w.credit -= costOfStaleRead
	} else {
		w.credit -= costOfModelStep
	}
	for _, versions := range w.follow(w.machine, [][]int32{past.versions}, o.op, 0 /* window */) {
		if slices.Equal(versions, past.versions) {
			next = append(next, past)
			continue
		}
		next = append(next, newKeyPast(versions))
		if mustKeepState {
			w.prunedWrongly = true
		}
	}
	o.nextPasts[past.code] = next
	return next
}

// closeSettled forgets the operations that are settled in all the configurations.
func (w *sweep) closeSettled(all []*configuration) {
	closed := slices.Clone(all[0].settled)
	for _, c := range all[1:] {
		closed.keepOnly(c.settled)
	}
	for _, c := range all {
		c.settled.removeAll(closed)
	}
	w.closeAll(closed)
}
