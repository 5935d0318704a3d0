package simulated

// This file has the History that a simulation records, the variants of it that tests check, and its text in
// Pinyon's native file format.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// Op is one call as its client recorded it.
type Op struct {
	// Client is the number of the client, which also names the node that it talks to.
	Client       int
	Process      int             // the client's current identity, which changes after each of its calls that times out
	F            string          // the name of the operation
	Key, In, Out string          // JSON; "" is none. Out counts only if the outcome is OK
	Call, Return int             // in milliseconds; for a pending operation, Return is when its client gave up
	Outcome      history.Outcome // OK, Fail, or Info for a pending operation
	Arrival      int             // when it took effect, in milliseconds; 0 if it did not, and in a script
	// Unseen says that the call never reached the store, and that no other call has its values.
	Unseen bool
}

// History is what the clients of a store recorded.
type History struct {
	Store        *Store
	Ops          []Op // in the order of their invocations
	UnknownStart bool // the initial state is unknown

	now int // in milliseconds; each event advances it by 1
	// unseenCalls are the calls that WithUnseenCalls appends.
	unseenCalls []Op
}

// firstScriptedClient is the first of the clients that perform scripts. They make no random calls.
const firstScriptedClient = 90

// invoke records the invocation of op. A process must not call again while its previous call may still take
// effect, so after a pending call a client continues as a new process.
func (h *History) invoke(op Op) {
	h.now++
	op.Call = h.now
	op.Process = op.Client
	for _, earlier := range slices.Backward(h.Ops) {
		if earlier.Client != op.Client {
			continue
		}
		op.Process = earlier.Process
		if earlier.Outcome == history.Info {
			op.Process += 100 // more than any client's number, so no two clients share a process
		}
		break
	}
	h.Ops = append(h.Ops, op)
}

// complete records the end of op.
func (h *History) complete(op *Op, outcome history.Outcome) {
	h.now++
	op.Return = h.now
	op.Outcome = outcome
}

// followedBy returns a copy of h with more operations, which run one after the other and end with the outcome.
func (h History) followedBy(ops []Op, outcome history.Outcome) *History {
	h.Ops = slices.Clone(h.Ops)
	for _, op := range ops {
		h.invoke(op)
		h.complete(&h.Ops[len(h.Ops)-1], outcome)
	}
	return &h
}

// WithViolation returns h, followed by operations that no correct store allows.
func (h *History) WithViolation() *History { return h.followedBy(h.Store.violation, history.OK) }

// WithUnseenCalls returns h, followed by pending operations that never reached the store.
func (h *History) WithUnseenCalls() *History { return h.followedBy(h.unseenCalls, history.Info) }

// Without returns h without the operations for which drop is true.
func (h History) Without(drop func(Op) bool) *History {
	h.Ops = slices.DeleteFunc(slices.Clone(h.Ops), drop)
	return &h
}

// Event is the call of an operation, or its end.
type Event struct {
	Op   int // index into History.Ops
	Time int // in milliseconds
	End  bool
}

// Events returns the events of h by time.
func (h *History) Events() (events []Event) {
	for i, op := range h.Ops {
		events = append(events, Event{Op: i, Time: op.Call}, Event{Op: i, Time: op.Return, End: true})
	}
	slices.SortFunc(events, func(a, b Event) int { return cmp.Compare(a.Time, b.Time) })
	return events
}

// String returns h in the native format, with a line for each event. Every prefix
// of it is what a live recording would have held.
func (h *History) String() string {
	var b strings.Builder
	field := func(name, value string) {
		if value != "" {
			b.WriteString(`,"` + name + `":` + value)
		}
	}
	fmt.Fprintf(&b, `{"pinyon":"history","version":1,"model":%q`, h.Store.Model)
	if h.UnknownStart {
		field("initial_unknown", "true")
	} else {
		field("initial", h.Store.Initial)
	}
	if h.Store.Answers != "" {
		field("answers", `"`+h.Store.Answers+`"`)
	}
	// Each record first closes the previous one. Six zeros turn milliseconds into the format's nanoseconds.
	for _, e := range h.Events() {
		op := &h.Ops[e.Op]
		if !e.End {
			fmt.Fprintf(&b, "}\n"+`{"event":"invoke","id":%d,"time":%d000000,"process":%d`, e.Op, e.Time, op.Process)
			fmt.Fprintf(&b, `,"client":%d,"node":"n%d","f":"%s"`, op.Client, op.Client, op.F)
			field("key", op.Key)
			field("in", op.In)
			continue
		}
		fmt.Fprintf(&b, "}\n"+`{"event":"complete","id":%d,"time":%d000000,"outcome":"%v"`, e.Op, e.Time, op.Outcome)
		if op.Outcome == history.OK {
			field("out", op.Out)
		}
	}
	return b.String() + "}\n"
}
