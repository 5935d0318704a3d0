package isolation

// This file defines the histories that the package works on, and formats them in EDN, the format of the
// testing tool Jepsen, which Pinyon can read.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// MaxTxns is the most transactions that a history may have.
const MaxTxns = 8

// Status is what the client knows about its transaction: it committed (OK), failed, or timed out (Pending) and may
// commit later or never.
type Status uint8

// An OK transaction committed, and one with the status Fail did not. A Pending transaction timed out: it may
// commit at any later time, or never. Only the reads of an OK transaction count.
const (
	OK Status = iota
	Fail
	Pending
)

// Kind is the type of a key.
type Kind uint8

// A Register starts as Nil. A List or Set starts empty, and a Counter at 0.
const (
	Register Kind = iota
	List
	Set
	Counter
)

// Nil is the value of a register that is absent. It may also be written.
const Nil = 0

// Verb distinguishes the steps on a register that are written in different ways in a history. Insert is a write under
// another name. Delete is a write of Nil or, if it reports that it found no row, a read of Nil.
type Verb uint8

// A Plain step is an ordinary read or write. An Insert is a write under another name. A Delete writes Nil or,
// if it reports that it found no row, is a read of Nil.
const (
	Plain Verb = iota
	Insert
	Delete
)

// Step reads or updates one key, or is a Scan.
type Step struct {
	Kind  Kind
	Read  bool
	Key   int
	Value int   // what is written, appended or added, or read from a register or counter
	Elems []int // what is read from a list or set
	Verb  Verb
	Scan  *Scan // if not nil, Read is set, and Key is unused

	// The search replaces a scan by a read of each key in its range (scans.go), and then sets these fields.
	omittedBy     *Scan // the scan did not return this key, so its value is absent or does not match
	continuesStep bool  // this read and the previous one are parts of one step, so neither is earlier
}

// Txn is a transaction. All calls and returns of a history are at distinct times.
// A Pending transaction is the last of its process; Return is when it timed out.
type Txn struct {
	Process      int
	Client       int // the same for all processes of a client; only the random histories set it
	Call, Return int
	Status       Status
	Steps        []Step
}

// appendUpdates appends to values those with which the steps update key.
func appendUpdates(values []int, steps []Step, key int) []int {
	for i := range steps {
		if s := &steps[i]; !s.Read && s.Key == key {
			values = append(values, s.Value)
		}
	}
	return values
}

// ednTypes are Jepsen's names for the event that ends a transaction, by Status.
var ednTypes = [...]string{OK: "ok", Fail: "fail", Pending: "info"}

// EDN formats a history as Jepsen does: a line for each call and each return, in the order of time.
func EDN(txns []Txn) string {
	type event struct {
		*Txn
		time int
		kind string
	}
	var events []event
	for i := range txns {
		t := &txns[i]
		events = append(events, event{Txn: t, time: t.Call, kind: "invoke"})
		events = append(events, event{Txn: t, time: t.Return, kind: ednTypes[t.Status]})
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.time, b.time) })
	var b strings.Builder
	for i, e := range events {
		steps := make([]string, len(e.Steps))
		for k, s := range e.Steps {
			steps[k] = s.edn(e.kind == "ok")
		}
		fmt.Fprintf(&b, "{:index %d, :time %d, :process %d, :type :%s, :f :txn, :value [%s]}\n",
			i, e.time, e.Process, e.kind, strings.Join(steps, " "))
	}
	return b.String()
}

// edn formats a step as [:verb key value]. The result of a read is shown only if completed is set, which is the
// case in the return of an OK transaction.
func (s Step) edn(completed bool) string {
	verb := "r"
	value := "nil"
	if !s.Read {
		verb = [...]string{Register: "w", List: "append", Set: "add", Counter: "add"}[s.Kind]
	}
	if s.Verb != Plain {
		verb = [...]string{Insert: "insert", Delete: "delete"}[s.Verb]
	}
	switch {
	case s.Scan != nil:
		return s.Scan.edn(completed)
	case s.Verb == Delete && completed && s.Read:
		value = "false" // true would be a claim about the row, which Allows does not check
	case s.Read && !completed: // the result is unknown
	case s.Read && s.Kind == List:
		value = fmt.Sprint(s.Elems)
	case s.Read && s.Kind == Set:
		value = "#{" + strings.Trim(fmt.Sprint(s.Elems), "[]") + "}"
	case s.Value != Nil || s.Kind != Register:
		value = strconv.Itoa(s.Value)
	}
	return "[:" + verb + " " + strconv.Itoa(s.Key) + " " + value + "]"
}
