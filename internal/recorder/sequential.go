package recorder

// This file guards against the faults of a sequential implementation (pinyon.Sequential). That is often the tested
// object itself, which was not written to be a model: it may hang, or answer differently from one run to the next.

import (
	"fmt"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// A reference is the sequential implementation that serves as a model.
type reference struct {
	// apply makes a call in a state, of which the first is nil. succeeds is false if the call returns an error.
	apply func(state any, op *Op) (next any, out result, succeeds bool)
	equal func(a, b result) bool
	// timeout is StressOptions.Timeout.
	timeout time.Duration
	// hang is the message about the first step that hung. No later step waits again.
	hang atomic.Pointer[string]
}

// watch runs a step of the model, and panics if it hangs, which the check reports as an error. A check tries orders
// that no round has had, so it may be the first to meet a deadlock. The step makes count calls, each of
// which may take the timeout, and calls describes them.
func (r *reference) watch(step func(), count int, calls func() string) {
	if hang := r.hang.Load(); hang != nil {
		panic(*hang)
	}
	crash := make(chan string, 1)
	go func() {
		problem := "a call ended its goroutine"
		defer func() {
			if p := recover(); p != nil {
				problem = fmt.Sprintf("%v\n%s", p, userFrames(string(debug.Stack())))
			}
			crash <- problem
		}()
		step()
		problem = ""
	}()
	limit := time.Duration(count) * r.timeout
	// As in runBurst, counting ticks keeps a pause of the whole process from looking like a hang.
	for waited := time.Duration(0); waited < limit; waited += watchdogTick {
		select {
		case problem := <-crash:
			if problem != "" {
				panic(problem)
			}
			return
		case <-time.After(watchdogTick):
		}
	}
	hang := fmt.Sprintf("the calls %s, made one at a time, have not returned after %v (StressOptions.Timeout for each)",
		calls(), limit)
	r.hang.Store(&hang)
	panic(hang)
}

// An answer is what a reference returned for one call.
type answer struct {
	out      result
	succeeds bool
}

// answers makes calls one at a time. It ends early at a call that panics or hangs.
func (r *reference) answers(calls []*Op) (answers []answer) {
	_ = spec.Guarded(func() error {
		var state any
		for _, op := range calls {
			next, out, succeeds := r.apply(state, op)
			state = next
			answers = append(answers, answer{out: out, succeeds: succeeds})
		}
		return nil
	})
	return answers
}

const (
	// minReplays is how often the calls of a failure are repeated at least, given time. The order of a small Go map,
	// for one, can be the same in seven of eight runs.
	minReplays = 100

	unrepeatableAdvice = "Sequential needs results that depend only on the earlier calls. " +
		"Make a new object each time, and keep times, random values, the order of a map and " +
		"background work out of the results, or write a Model."
)

// checkRepeatable returns an error if the model is a sequential implementation whose answers vary, so that the failure
// of e shows nothing. It repeats the failure's calls in each order, as a control for the rounds of e.
func (st *stressTester) checkRepeatable(e *experiment) error {
	ref := st.objectSpec.reference
	f := e.failure
	if ref == nil || f.kind == panicked || f.kind == hung || len(f.calls) == 0 {
		return nil
	}
	orders := f.callOrders()
	first := make([][]answer, len(orders))
	mustEnd := st.experimentLimit()
	// A control that has passed has already compared many sequential runs.
	isControlled := e.finding() == needsOverlap
	replays := 0
	for ; replays < 2 || !mustEnd(replays); replays++ {
		if replays >= minReplays && (isControlled || e.isLongEnough(replays)) {
			break
		}
		for i, calls := range orders {
			if replays == 0 {
				first[i] = ref.answers(calls)
			} else if difference := st.firstDifference(calls, first[i], ref.answers(calls)); difference != "" {
				return fmt.Errorf("the object given to Sequential answered differently in two sequential runs "+
					"of the same calls:\n%s%s", difference, unrepeatableAdvice)
			}
		}
	}
	isRareWithOneClient := e.finding() == needsOneClient && e.again.failed < e.again.decided() && !e.rulesOutChance(replays)
	// Goroutines that take turns are slower than the replays above, which is enough to change a result that depends on time.
	variesInTurn := e.finding() == needsNoOverlap && e.again.failed < e.again.decided() && !st.alwaysFailsInSomeOrder(e)
	if isRareWithOneClient || variesInTurn {
		return fmt.Errorf("the tested object or the one given to Sequential answered differently in two sequential "+
			"runs. They disagreed on these calls, and then in only %d of %s:\n%s"+
			"If the results should not vary, that is a rare bug. %s\nrerun   %s",
			e.again.failed, counted(e.again.decided(), "more round"), st.listing(f), unrepeatableAdvice, st.repeatCommand(f))
	}
	return nil
}

// alwaysFailsInSomeOrder reports whether the order that ended the control of e fails each time that it runs again.
func (st *stressTester) alwaysFailsInSomeOrder(e *experiment) bool {
	t := e.failedInTurn
	if t == nil {
		_, _, tried := e.controlTotals()
		return !e.hasAllOrders || e.isCutShort || tried < len(e.control) // such an order may not have had its turn
	}
	s := st.newShrinker(e.failure)
	p := t.progress
	for range wantedFailures {
		if p.failed == p.decided() && !s.aborted && !e.isCutShort && !st.pastDeadline() {
			s.runCounted(e, t)
		}
	}
	return p.failed == p.decided()
}

// callOrders returns the calls of f in each order of its script, or only as they began if the orders are too many.
func (f *failure) callOrders() (lists [][]*Op) {
	scripts, isAll := f.script.orders()
	if !isAll {
		return [][]*Op{algo.Map(f.calls, func(op loggedOp[*Op, result]) *Op { return op.in })}
	}
	for _, s := range scripts {
		var calls []*Op
		for _, step := range s.stepsInTurn() {
			if i := slices.IndexFunc(f.calls, func(op loggedOp[*Op, result]) bool { return op.site == step }); i >= 0 {
				calls = append(calls, f.calls[i].in)
			}
		}
		lists = append(lists, calls)
	}
	return lists
}

// firstDifference lists calls up to the first for which two runs have different answers. It is "" if there is none.
func (st *stressTester) firstDifference(calls []*Op, one, other []answer) (lines string) {
	equal := st.objectSpec.reference.equal
	text := func(op *Op, a answer) string {
		if !a.succeeds {
			return st.model.text(op) + ": error"
		}
		return st.model.describeResult("", op, a.out)
	}
	for i := range min(len(one), len(other)) {
		if one[i].succeeds != other[i].succeeds || one[i].succeeds && !equal(one[i].out, other[i].out) {
			return fmt.Sprintf("%s  one run    %s\n  the other  %s\n",
				lines, text(calls[i], one[i]), text(calls[i], other[i]))
		}
		lines += "  both runs  " + text(calls[i], one[i]) + "\n"
	}
	return ""
}

// afterCalls begins the text of a state whose contents are not shown.
const afterCalls = "after "

// SequentialState describes an object after so many calls. It shows the contents only of an object that is not built
// for concurrency. In any other, a goroutine of its own may be changing them, and they are mostly locks and buffers.
func SequentialState[Object any](object Object, calls int) string {
	if t := reflect.TypeOf(object); t != nil && synchronizes(t, map[reflect.Type]bool{}) {
		return afterCalls + counted(calls, "call")
	}
	return govalue.Text(object)
}

// dropCallCounts removes from facts the changes of the state, if SequentialState only counts the calls.
func dropCallCounts(facts *anomaly.Facts) {
	if facts == nil || !strings.HasPrefix(facts.State, afterCalls) {
		return
	}
	facts.OtherStates = nil
	for i := range facts.Steps {
		facts.Steps[i].Note = ""
	}
}

// synchronizes reports whether a value of type t leads to a lock, an atomic value or a channel, or may hide one behind
// an interface with methods.
func synchronizes(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Chan:
		return true
	case reflect.Interface:
		return t.NumMethod() > 0
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return synchronizes(t.Elem(), seen)
	case reflect.Struct:
		for field := range t.Fields() {
			if synchronizes(field.Type, seen) {
				return true
			}
		}
	}
	return t.PkgPath() == "sync" || t.PkgPath() == "sync/atomic"
}
