package brute

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// errCore is wrapped by what Core says of operations that refute nothing.
var errCore = errors.New("not a counterexample")

// Core re-checks that the operations ops of s (positions in s.View) alone show
// that s is a violation at the level with this definition; nil: they do. It
// asks for two things.
//
//  1. Nothing that the others do matters. Either s is a history of one container,
//     and for each element in ops all that adds or takes it is in ops: a legal
//     order of all of s, with every operation on the other elements left out, is
//     then a legal order of ops, as elements in a queue, stack or priority queue
//     do not see each other but by their order. Or s is a history of one or more
//     register-like objects, and for each operation of ops that finds a value all
//     that leaves it in its key is in ops: what stands between it and the one that
//     it read from is then of no value to it, and can be left out. Or s is a
//     history of a lock, of members or of a number; see closure.effects. Or ops is one
//     operation that returned an element of a container which nobody adds.
//  2. No order of ops is legal: every one is tried.
//
// A take without an answer may have taken an element of ops that no answered
// take did. So for each such element ops holds one, and none that is left out
// could come anywhere that these could not.
//
// But for registers, all operations of ops are of one key. Only the keys of ops
// are looked at: order that leads through other keys would only forbid more.
// extra, where not nil, is the order of the oracles.
func Core(s *spec.Subject, d leveldef.Definition, extra func(a, b int32) bool, ops []int32) error {
	// With a limit on pending operations, a later take can come where an earlier one cannot, so none may be left out.
	// But a counterexample without the limit is also one with it.
	isLimited := s.View.PendingExpires > 0
	if isLimited {
		unlimited := *s
		unlimited.View = new(*s.View)
		unlimited.View.PendingExpires = 0
		if Core(&unlimited, d, extra, ops) == nil {
			return nil
		}
		d = leveldef.ForHistory(d, s.View)
	}
	if d.Versions > 1 || d.LimitsMisses(s.View) || d.LogVersions != 0 || d.Parts != nil {
		return fmt.Errorf("%w: level %s lets reads see old versions", errCore, d.Name)
	}
	if free := d.Free(s.View); free != nil && slices.ContainsFunc(ops, func(x int32) bool { return free[x] }) {
		return fmt.Errorf("%w: %w: a read among them may return anything", errCore, leveldef.ErrUnclear)
	}
	whole, within, err := oneKey(s, ops)
	if err == nil {
		if err = closed(whole, within, d.Name == "linearizable" && !isLimited, precedes(s, whole, d, extra)); err != nil {
			err = fmt.Errorf("%w: %w", leveldef.ErrUnclear, err)
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errCore, err)
	}
	sub := *s
	sub.View = s.View.Slice(ops)
	hinted := extra
	if extra != nil {
		hinted = func(a, b int32) bool { return extra(ops[a], ops[b]) }
	}
	switch ok, _, err := DecideDefinition(&sub, d, hinted); {
	case errors.Is(err, ErrTooLarge):
		return fmt.Errorf("%w: %w", leveldef.ErrUnclear, err)
	case err != nil:
		return err
	case ok:
		return fmt.Errorf("%w: an order of these operations is legal", errCore)
	}
	return nil
}

// oneKey is the history of the key of ops, with their positions in it; where
// ops are of several register-like objects, the whole.
func oneKey(s *spec.Subject, ops []int32) (whole *spec.Subject, within []int32, err error) {
	if len(ops) == 0 {
		return nil, nil, errors.New("there are no operations")
	}
	var keep []int32
	for x, k := range s.View.Key {
		if k == s.View.Key[ops[0]] {
			keep = append(keep, int32(x))
		}
	}
	for _, x := range ops {
		i, ok := slices.BinarySearch(keep, x)
		if !ok && registerLike(s) {
			return s, ops, nil
		}
		if !ok {
			return nil, nil, fmt.Errorf("operation %d has a different key", x)
		}
		within = append(within, int32(i))
	}
	sub := *s
	sub.View = s.View.Slice(keep)
	return &sub, within, nil
}

// closed checks the first condition.
func closed(s *spec.Subject, ops []int32, realTime bool, before func(a, b int32) bool) error {
	in := make(map[int32]bool, len(ops))
	for _, x := range ops {
		if in[x] {
			return fmt.Errorf("operation %d appears twice", x)
		}
		in[x] = true
	}
	machine := s.Machine(context.Background(), s.View, false)
	if e, ok := machine.(spec.Effects); ok {
		return (&closure{s.View, before, ops, in}).effects(e)
	}
	if t, ok := machine.(spec.Tokens); ok && s.View.Read != nil {
		return closedRegister(s.View, t, ops, in)
	}
	m, ok := machine.(spec.Containers)
	var a *spec.Accesses
	if ok {
		a = m.Accesses()
	} else {
		a = spec.ElementsOf(machine)
	}
	switch {
	case a == nil:
		return errors.New("the model is neither a container nor register-like")
	case a.Discipline == spec.ByIndex:
		return errors.New("the entries of a log have positions, so none can be left out")
	case len(ops) == 1 && returnsStranger(a, ops[0]):
		return nil
	case !ok:
		return errors.New("the elements of this container may depend on each other")
	}
	change := map[spec.AccessKind]int{spec.AccessAdd: 1, spec.AccessTake: -1}
	surplus := map[int32]int{} // by element of ops: how often they add it, less how often they take it
	for _, x := range ops {
		if v := a.Value[x]; v >= 0 {
			surplus[v] += change[a.Kind[x]]
		}
	}
	var inside, outside []int32 // takes without an answer
	for x, kind := range a.Kind {
		op := int32(x)
		left, isOfOps := surplus[a.Value[x]]
		switch {
		case s.View.Key[x] != s.View.Key[0] || kind == spec.AccessOther || kind == spec.AccessUnknown && !s.View.Info[x]:
			return fmt.Errorf("operation %d may do anything", x)
		case kind == spec.AccessUnknown && in[op]:
			inside = append(inside, op)
		case kind == spec.AccessUnknown:
			outside = append(outside, op)
		case !isOfOps || in[op] || kind == spec.AccessPeek:
		case kind == spec.AccessTake && left < 0:
			// What is taken more often than it was added convicts by that alone.
		default:
			return fmt.Errorf("operation %d adds or takes an element of the counterexample and is left out", x)
		}
	}
	open := 0 // elements that nobody took for sure
	for _, left := range surplus {
		open += max(0, left)
	}
	if open == 0 || len(outside) == 0 {
		return nil
	}
	if !realTime {
		return fmt.Errorf("%w: pending removals can be left out only under real-time order, and if they never expire",
			leveldef.ErrUnclear)
	}
	return spared(s.View, inside, outside, open)
}

// returnsStranger reports whether x returned an element that is neither there at the start nor added by any operation.
func returnsStranger(a *spec.Accesses, x int32) bool {
	if slices.Contains(a.Kind, spec.AccessOther) {
		return false
	}
	known := map[int32]bool{-1: true} // the Value of a batch
	for _, element := range a.Initial {
		known[element] = true
	}
	for y, kind := range a.Kind {
		if kind == spec.AccessAdd {
			known[a.Value[y]] = true
		}
	}
	return !known[a.Value[x]] || slices.ContainsFunc(a.List[x], func(element int32) bool { return !known[element] })
}

// spared checks that the takes without an answer that are left out could do no
// more than those inside: there are as many inside as elements that they may
// have taken, and each was invoked no later than any outside.
func spared(v *history.View, inside, outside []int32, elements int) error {
	if len(inside) < elements {
		return errors.New("a pending removal outside the counterexample may have removed one of its elements")
	}
	last := v.Call[inside[0]]
	for _, x := range inside {
		last = max(last, v.Call[x])
	}
	for _, x := range outside {
		if v.Call[x] < last {
			return fmt.Errorf("operation %d could remove an element earlier than the counterexample's own removals", x)
		}
	}
	return nil
}
