package combinations

// This file defines the operations of a drawn history, and what they do to an object.

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	ms        = time.Millisecond
	leaseTime = 8 * ms

	maxKeys      = 3
	analyzedKey  = maxKeys // the key that belongs to the analysis
	givenInitial = 2
)

var keyNames = [...]string{"a", "b", "c", analyzedKey: "z"}

// contents has the state of each key. An absent value, a free lock and an unused lease are 0.
type contents [len(keyNames)]int

// An action is an operation on one key, a scan, or a step of a transaction.
type action struct {
	f        string
	key      int
	expected int // by a cas
	argument int
	result   int      // for a cas, 1 if it succeeded
	rows     contents // the result of a scan
}

type operation struct {
	actions       []action // exactly one, unless it is a transaction
	isTransaction bool
	process       int
	// earlierTimeouts counts those of the process, which is 0 unless its session goes on after them.
	earlierTimeouts int
	call, ret       time.Duration
	pending         bool
	number          int // the hint, or 0
	sawNumber       int // the number of the write that a get saw, or 0
}

func (o *operation) key() int { return o.actions[0].key }

func (o *operation) node() string { return [...]string{"n1", "n2"}[o.process%2] }

func (o *operation) hasKey() bool { return !o.isTransaction && o.actions[0].f != "scan" }

// latest returns the latest recorded time at which the operation can have taken effect.
func (o *operation) latest() time.Duration {
	if o.pending {
		return time.Hour
	}
	return o.ret
}

// apply returns the state of the action's key after it, its result, and whether it is possible in that state.
func (a action) apply(state int, call, ret time.Duration) (next, result int, possible bool) {
	switch a.f {
	case "get", "read":
		return state, state, true
	case "put":
		return a.argument, 0, true
	case "delete":
		return 0, 0, true
	case "cas":
		if state == a.expected {
			return a.argument, 1, true
		}
		return state, 0, true
	case "add":
		return state + a.argument, 0, true
	case "acquire":
		return 1, 0, state == 0
	case "release":
		return 0, 0, state == 1
	case "grant": // the state is the earliest time at which the last lease can have expired
		return max(state, int(call+leaseTime)), 0, int(ret) >= state
	case "generate":
		return state + 1, state + 1, true
	case "ping", "scan":
		return state, 0, true
	}
	panic("unknown operation " + a.f)
}

// isRead reports whether the action cannot have changed the state. The result of a pending one is not known.
func (a action) isRead(pending bool) bool {
	switch a.f {
	case "get", "read", "scan", "ping":
		return true
	case "cas":
		return a.expected == a.argument || !pending && a.result == 0
	}
	return false
}

func (o *operation) isRead() bool {
	return !slices.ContainsFunc(o.actions, func(a action) bool { return !a.isRead(o.pending) })
}

// stores reports whether the operation stores a value, even if only the one that was there.
func (o *operation) stores() bool {
	return slices.ContainsFunc(o.actions, func(a action) bool {
		return a.f == "put" || a.f == "cas" && a.result == 1
	})
}

func (o *operation) deletes() bool {
	return slices.ContainsFunc(o.actions, func(a action) bool { return a.f == "delete" })
}

func valueText(value int) string {
	if value == 0 {
		return "null"
	}
	return fmt.Sprint(value)
}

func listText(items []string) string { return "[" + strings.Join(items, ",") + "]" }

// input returns the input as JSON, or "" if there is none.
func (a action) input() string {
	switch a.f {
	case "put", "add":
		return fmt.Sprint(a.argument)
	case "cas":
		return fmt.Sprintf("[%d,%d]", a.expected, a.argument)
	case "scan":
		return "{}"
	}
	return ""
}

// output returns the result as JSON, or "" if there is none.
func (a action) output() string {
	switch a.f {
	case "get":
		return valueText(a.result)
	case "read", "generate":
		return fmt.Sprint(a.result)
	case "cas":
		return fmt.Sprint(a.result == 1)
	case "scan":
		var rows []string
		for key, value := range a.rows {
			if value != 0 {
				rows = append(rows, fmt.Sprintf("[%q,%d]", keyNames[key], value))
			}
		}
		return listText(rows)
	}
	return ""
}

// step returns the action as a step of rw-register, in which a read has the given result.
func (a action) step(result string) string {
	switch a.f {
	case "get":
		return fmt.Sprintf(`["r",%q,%s]`, keyNames[a.key], result)
	case "scan":
		return fmt.Sprintf(`["scan",{},%s]`, result)
	}
	return fmt.Sprintf(`["w",%q,%s]`, keyNames[a.key], valueText(a.argument))
}
