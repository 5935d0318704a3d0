package history

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"pinyon/internal/algo"
)

// Validate reports the first thing that makes h no history of sequential
// clients, as an *Error that names the operations at fault:
//
//   - slices beside Ops of another length, a process without a name, an outcome
//     that does not exist, a line order without lines;
//   - a time beyond ±MaxTime, a clock error that is negative or beyond it, an
//     operation on a node whose clock error is not given though others' are;
//   - an id that stands for two operations;
//   - an operation that returns before it is invoked, or whose Return was left at 0
//     in a history built in Go (one without Format and Origins);
//   - a process that invokes an operation while another of its own is in
//     flight, or after one that got no answer. A process's operations follow
//     each other by call, return and position; one may be called at the very
//     instant at which the one before returned;
//   - where a return precedes a call at the same instant (TiesPrecede), two
//     operations of one key that both take no time at one instant: neither
//     comes first.
//
// Calls and returns are compared by the clock in force, times or lines; where
// it is lines, times may run backwards. Failed operations count throughout,
// but for the last rule: they are dropped and need no order.
func Validate(h History) error { return validate(h.parts()) }

func validate(about *About, calls *calls) error {
	h := &recording{about, calls}
	for _, check := range []func() error{h.lengths, h.ranges, h.clockErrors, h.uniqueIDs, h.intervals, h.sessions, h.instants} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

func (h *recording) lengths() error {
	n := h.n
	fail := func(format string, args ...any) error {
		return &Error{Path: h.Path, Msg: fmt.Sprintf(format, args...)}
	}
	switch {
	case h.IDs != nil && len(h.IDs) != n:
		return fail("there are %d operations but %d ids; give each operation one, or set IDs to nil", n, len(h.IDs))
	case h.Origins != nil && len(h.Origins) != n:
		return fail("there are %d operations but %d origins; give each operation one, or set Origins to nil", n, len(h.Origins))
	case h.Order == ByLine && h.Origins == nil && n > 0:
		return fail("cannot order by file: the operations have no line numbers; set Origins, or order by time")
	}
	for i, code := range h.process.code {
		if p := h.process.numberOf(code); h.Processes != nil && (p < 0 || p >= len(h.Processes)) {
			return fail("operation %d belongs to process %d, but %d processes have names; name them all, or set Processes to nil", i, p, len(h.Processes))
		}
	}
	return nil
}

const outOfRange = "more than 54 years from the start of the run; all times must be nanoseconds on one clock"

func (h *recording) ranges() error {
	origin, builtInGo := h.Header.TimeOrigin, h.Format == "" && h.Origins == nil
	for i, outcome := range h.outcome {
		switch {
		case outcome > Info:
			return h.Errorf(i, "invalid outcome %d; must be ok, fail or info", uint8(outcome))
		case beyond(h.invoke[i]):
			return h.Errorf(i, "invoke time %d is %s", origin+h.invoke[i], outOfRange)
		case builtInGo && outcome != Info && origin+h.ret[i] == 0:
			return h.Errorf(i, "it returns at 0, as if Return were never set; set Return, or set Outcome to history.Info if the call is pending")
		case outcome != Info && beyond(h.ret[i]):
			return h.Errorf(i, "return time %d is %s (a pending operation has outcome info)", origin+h.ret[i], outOfRange)
		}
	}
	return nil
}

func (h *recording) clockErrors() error {
	e := h.Header.ClockError
	fail := func(what string, ns int64) error {
		return &Error{Path: h.Path, Msg: fmt.Sprintf("the clock error%s is %d ns; it must be between 0 and %d", what, ns, int64(MaxTime))}
	}
	if e.All < 0 || e.All > MaxTime {
		return fail("", e.All)
	}
	if e.ByNode == nil {
		return nil
	}
	nodes := algo.SortedKeys(e.ByNode)
	for _, node := range nodes {
		if ns := e.ByNode[node]; ns < 0 || ns > MaxTime {
			return fail(fmt.Sprintf(" of node %q", node), ns)
		}
	}
	for i := range h.n {
		node := h.node.get(i)
		if _, known := e.ByNode[node]; known {
			continue
		}
		if node == "" {
			return h.Errorf(i, "it names no node, but the clock error is given by node, for %s", strings.Join(nodes, ", "))
		}
		return h.Errorf(i, "no clock error is given for its node %q, only for %s", node, strings.Join(nodes, ", "))
	}
	return nil
}

func (h *recording) uniqueIDs() error {
	ascending := true
	for i := 1; ascending && i < len(h.IDs); i++ {
		ascending = h.IDs[i-1] < h.IDs[i]
	}
	if ascending {
		return nil
	}
	seen := make(map[int64]int, len(h.IDs))
	for i, id := range h.IDs {
		first, known := seen[id]
		if known {
			return h.Errorf(i, "duplicate id: %s and %s", h.position(first), h.position(i))
		}
		seen[id] = i
	}
	return nil
}

// position names an operation without its id.
func (h *recording) position(i int) string {
	if h.Origins != nil && h.Origins[i].Line > 0 {
		return h.lineName(i)
	}
	return fmt.Sprintf("operation %d of the list", i)
}

// interval is the operation's call and return by the clock in force.
func (h *recording) interval(i int) (call, ret int64) {
	call, ret = h.invoke[i], h.ret[i]
	if h.Order == ByLine {
		call, ret = int64(h.Origins[i].Seq), int64(h.Origins[i].DoneSeq)
	}
	if h.outcome[i] == Info {
		ret = Never
	}
	return call, ret
}

// at writes a time of the clock in force.
func (h *recording) at(t int64) string {
	if h.Order == ByLine {
		return fmt.Sprintf("event %d", t)
	}
	return fmt.Sprintf("%d ns", h.Header.TimeOrigin+t)
}

func (h *recording) intervals() error {
	for i := range h.n {
		call, ret := h.interval(i)
		switch {
		case ret >= call:
		case h.Order == ByLine && ret < 0:
			return h.Errorf(i, "it is %s, but no line completes it; only an info operation has no completion", h.outcome[i])
		default:
			return h.Errorf(i, "the operation returns at %s, before it is invoked at %s%s",
				h.at(ret), h.at(call), h.stepAdvice(call-ret))
		}
	}
	return nil
}

// inTurn reports whether each process has its operations one after the other in
// the list, and waits for its answers. What it does not see to be so may still
// be: sessions looks closer.
func (h *recording) inTurn() bool {
	free := make([]int64, h.process.count) // by process: since when it may call again
	called := make([]bool, len(free))
	for i, p := range h.process.code {
		call, ret := h.interval(i)
		if called[p] && (call < free[p] || free[p] == Never) {
			return false
		}
		free[p], called[p] = ret, true
	}
	return true
}

// sessions checks that each process waits for its answers.
func (h *recording) sessions() error {
	if h.inTurn() {
		return nil
	}
	order := algo.Identity(h.n)
	algo.Sort32Func(order, func(a, b int32) int {
		p, q := h.process.numberOf(h.process.code[a]), h.process.numberOf(h.process.code[b])
		if p != q {
			return cmp.Compare(p, q)
		}
		callA, retA := h.interval(int(a))
		callB, retB := h.interval(int(b))
		return cmp.Or(cmp.Compare(callA, callB), cmp.Compare(retA, retB), cmp.Compare(a, b))
	})
	for k := 1; k < len(order); k++ {
		a, b := int(order[k-1]), int(order[k])
		if h.process.code[a] != h.process.code[b] {
			continue
		}
		_, ret := h.interval(a)
		call, _ := h.interval(b)
		switch {
		case h.outcome[a] == Info:
			return h.Errorf(b, "process %s continues at %s while its %s is pending; use a new process after a timeout, and give both the same client field%s",
				h.processName(h.process.code[b]), h.at(call), h.Where(a), h.inFile("; if the client is asynchronous, use --async", ""))
		case ret > call:
			return h.Errorf(b, "process %s invokes this operation at %s, while its %s is in flight until %s; "+
				"if the client is asynchronous, %s%s%s", h.processName(h.process.code[b]), h.at(call), h.Where(a),
				h.at(ret), h.inFile("use --async", "give each concurrent call its own process"), h.stepAdvice(ret-call),
				h.joinAdvice())
		}
	}
	return nil
}

// joinAdvice is for a table in which the calls of one process overlap.
func (a *About) joinAdvice() string {
	if a.Format != "table" {
		return ""
	}
	return "; if several clients have this name, join the columns that tell them apart, as in process=host+thread; " +
		"if rows have a latency and one time, see whether that time belongs in invoke= or in return="
}

// inFile chooses between advice for a file, where flags apply, and for a history built in Go.
func (h *recording) inFile(file, inGo string) string {
	if h.Format == "" || h.Path == "" {
		return inGo
	}
	return file
}

// stepAdvice says how to accept a clock that stepped back by ns, and what is then no longer checked.
func (h *recording) stepAdvice(ns int64) string {
	if h.Order == ByLine || ns <= h.Header.ClockError.All {
		return ""
	}
	return fmt.Sprintf("; if the clock stepped back, set --clock-error to at least %v, "+
		"which hides stale reads and other misorderings within that error", time.Duration(ns))
}

// instants checks that TiesPrecede decides every order on a key.
func (h *recording) instants() error {
	if h.Header.Ties != TiesPrecede {
		return nil
	}
	type instant struct {
		key string
		at  int64
	}
	first := map[instant]int{}
	for i := range h.n {
		call, ret := h.interval(i)
		if call != ret || h.outcome[i] == Fail {
			continue
		}
		at := instant{h.key.get(i), call}
		other, known := first[at]
		if !known {
			first[at] = i
			continue
		}
		return h.Errorf(i, "it has zero duration at %s, as does %s on the same key; with ties precede neither comes first, so use ties concurrent",
			h.at(call), h.Where(other))
	}
	return nil
}
