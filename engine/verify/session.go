package verify

// This file has what is particular to the session guarantees: read-your-writes, monotonic-reads, monotonic-writes
// and writes-follow-reads. They are levels without a single order, so weak.go checks their proofs. The evidence of
// a pass is the source of each read, and one order of all writes. The file says which evidence each guarantee
// admits, and adds two checks of that write order.
//
// A leveldef.Classes is a set of guarantees, each named after the pair of operations that it orders within a
// session: WriteRead, ReadRead, WriteWrite and ReadWrite, in the order of the list above.

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// sessionLevel returns the definition of the level with this name: one guarantee, several joined by +, or
// "session" for all four. The definition lists the evidence that a pass needs, and the patterns and kinds of step
// that the proof of a violation may use (see spec.Pattern). ok is false for any other name.
func sessionLevel(name string) (l weakLevel, ok bool) {
	for word := range strings.SplitSeq(name, "+") {
		// Guarantees maps the name of each guarantee to its class.
		if leveldef.Guarantees[word] == 0 && name != "session" {
			return l, false
		}
		l.promises |= leveldef.Guarantees[word]
	}
	if name == "session" {
		l.promises = leveldef.AllClasses
	}
	l.evidence = hasSaw | hasArbitration // the source of each read, and the order of the writes
	// A violation is a cycle in what the order of the writes must keep. Each step of it has a reason why one operation
	// comes before the next: at any of these levels, that the next one saw it, or that hints say so.
	// By the guarantees or by its hints, a read may have to see certain writes. It is a violation if it saw the initial
	// value instead (ForgottenWrite). If it saw another write, that one must come later (StepConflict).
	l.patterns = []spec.Pattern{spec.CyclicWrites, spec.ForgottenWrite}
	l.steps = []spec.StepKind{spec.StepSaw, spec.StepHint, spec.StepConflict}
	if l.has(leveldef.WriteWrite | leveldef.WriteRead) {
		l.steps = append(l.steps, spec.StepSession) // one process issued the two in this order
	}
	if l.has(leveldef.ReadWrite) {
		l.steps = append(l.steps, spec.StepFollows) // a process read the first write, and then made the second
	}
	return l, true
}

// has reports whether the level promises one of these session guarantees.
func (l weakLevel) has(some leveldef.Classes) bool { return l.promises&some != 0 }

// readsOwnWrite reports whether read-your-writes makes a read see a write.
func (l weakLevel) readsOwnWrite(t *sights, write, read int32) bool {
	return l.has(leveldef.WriteRead) && t.view.Read[read] && t.rival(write, read) && leveldef.Session(t.view, write, read)
}

// maxHinted is the longest history whose write order is checked against oracles, which
// takes quadratic time.
const maxHinted = 30_000

var errManyHinted = fmt.Errorf("a write order is checked against oracles only for up to %d operations", maxHinted)

// obeysHints checks that the order from hints, the order of the writes and the sources of the reads together have no
// cycle. It is a topological sort: it removes operations that no remaining operation precedes, until none is left.
func (w *witness) obeysHints() error {
	// A pending operation took effect only if it has a place in the order of the writes.
	all := slices.DeleteFunc(slices.Clone(w.view.Positions()), func(x int32) bool {
		return w.view.Info[x] && w.place[x] == 0
	})
	switch {
	case w.extra == nil:
		return nil
	// An oracle has found hints that contradict each other whatever the order is.
	case w.contradicted(w.view.Positions()):
		return errors.New("hints contradict each other, so no order is possible")
	case len(all) > maxHinted:
		return errManyHinted
	}
	precedes := func(a, b int32) bool {
		isSeen := (w.saw[b] == a || w.readsOwnWrite(w.sights, a, b)) && w.file.precedesItsReads(a)
		return w.place[a] > 0 && w.place[b] == w.place[a]+1 || a != b && w.extra(a, b) || isSeen
	}
	// unremoved counts, by operation, its predecessors that have not been removed.
	unremoved := make([]int, w.view.N)
	for _, a := range all {
		for _, b := range all {
			if precedes(a, b) {
				unremoved[b]++
			}
			if err := w.seesByHints(a, b); err != nil {
				return err
			}
		}
	}
	removed := slices.DeleteFunc(slices.Clone(all), func(x int32) bool { return unremoved[x] > 0 })
	for i := 0; i < len(removed); i++ {
		for _, b := range all {
			if unremoved[b] == 0 || !precedes(removed[i], b) {
				continue
			}
			unremoved[b]--
			if unremoved[b] == 0 {
				removed = append(removed, b)
			}
		}
	}
	if len(removed) < len(all) {
		return errors.New("the write order and the hints form a cycle")
	}
	return nil
}

// seesByHints checks that the source of a read is what the hints say about it and a write.
func (w *witness) seesByHints(write, read int32) error {
	if w.view.Info[write] || !w.rival(write, read) || !w.file.sawByHints(write, read) {
		return nil
	}
	if names := w.file.NamedByHints; names != nil && names(write, read) && w.saw[read] != write && w.saw[read] != nothing {
		return fmt.Errorf("the hints of %s name %s, but it is said to have seen another write", w.name(read), w.name(write))
	}
	return w.reflects(read, write)
}

// afterOwnReads checks a consequence of read-your-writes and writes-follow-reads together, for the session ops. If
// the session writes key k, reads k, and then writes any key, the write order must keep the two writes in that
// order. The read must have seen the first write or a later one, so this holds even if its result was not
// recorded.
func (w *witness) afterOwnReads(ops []int32) error {
	if !w.has(leveldef.WriteRead) || !w.has(leveldef.ReadWrite) {
		return nil
	}
	written := map[int32]int{} // by key: the greatest place among the session's writes so far
	read := 0                  // the greatest place among the session's writes that it must have read
	for _, x := range ops {
		switch key := w.view.Key[x]; {
		case w.view.Read[x]:
			read = max(read, written[key])
		case w.place[x] > 0 && w.place[x] < read:
			return fmt.Errorf("the write order puts %s before a write that its process must have read earlier", w.name(x))
		case !w.view.Info[x]: // a pending write binds no later read
			written[key] = max(written[key], w.place[x])
		}
	}
	return nil
}
