package workload

import (
	"strings"

	"pinyon/engine/history"
)

// This file defines scripts, which make a client's operations, and has those for the simpler workloads. The mix only
// draws the name of an operation. The script adds a key and an input that make sense, given what the client has seen
// so far. builtin.go says which workload uses which script.

// script makes the operations of one client, or the final reads at one node. Each client has its own.
type script interface {
	// nextOperation returns an operation named f, which the mix has drawn, or another that has to come first.
	nextOperation(f string) Operation
	observe(op Operation, r Result) // learns from the result of every operation, whatever its outcome
	// finalRead returns the next operation of a key's final read, which may take several. f is the claim's Read.
	finalRead(f string, key history.Value) Operation
	// progress says how far a successful operation has brought that final read. It is called before observe.
	progress(op Operation, r Result) Progress
	// needsSameConnection reports whether op, or a later operation, relies on something that the connection holds.
	needsSameConnection(op Operation) bool
}

// Progress is the state of a key's final read after one of its operations.
type Progress uint8

// The states of a final read.
const (
	Finished Progress = iota // the key has been read completely
	Advanced                 // the read got further, and must go on
	Stalled                  // it got no further, and is retried after a pause
)

// basicScript makes operations from their names alone. The other scripts embed it. It goes by an operation's role
// (vocabulary.go): Reads, LooksUp (asks for an element), Writes, Removes (a key or a given element) or Takes
// (removes some element and returns it).
type basicScript struct{ *Generator }

// nextOperation gives a write a new value, a lookup or removal of an element a recently written one, and a
// compare-and-set the value that the client last saw under the key.
func (s basicScript) nextOperation(f string) Operation {
	op := Operation{F: f, Key: s.key(s.Role(f) == Writes)}
	name := s.Name(f)
	role := s.Role(f)
	switch {
	case name == "cas" || f == "cas":
		from := s.seen[op.Key]
		if from == history.Absent { // never read, or read without an output
			from = history.Null
		}
		op.In = history.Array(from, s.value())
	case name == "append" || f == "append":
		op.In = history.String(s.value().Text() + " ")
	case s.addsNumbers && (name == "add" || name == "add-and-get"): // an addition to a counter, not to a set
		op.In = history.Int(1)
	case role == Writes:
		op.In = s.value()
	case (role == LooksUp || role == Removes) && s.Vocabulary[f].In != "": // the model says that f has an input
		op.In = s.element()
	}
	return op
}

// observe remembers the value that the key had after a successful operation, for later compare-and-sets.
func (s basicScript) observe(op Operation, r Result) {
	switch name := s.Name(op.F); {
	case r.Outcome != history.OK:
	case s.Role(op.F) == Reads || name == "add":
		s.seen[op.Key] = r.Out
	case s.Role(op.F) == Writes && name != "append":
		s.seen[op.Key] = op.In
	case name == "delete":
		delete(s.seen, op.Key)
	case name == "cas" || op.F == "cas":
		if pair, _ := op.In.Elems(); len(pair) == 2 && r.Out == history.True {
			s.seen[op.Key] = pair[1]
		}
	}
}

func (basicScript) needsSameConnection(Operation) bool { return false }

func (basicScript) finalRead(f string, key history.Value) Operation { return Operation{F: f, Key: key} }

// progress repeats a final read that took one element, so that a queue is read until it is empty. A broken queue may
// never be empty, so the final reads take at most ten times as many elements as were added.
func (s basicScript) progress(op Operation, r Result) Progress {
	if s.Role(op.F) == Takes && isElement(r.Out) && s.taken.Add(1) <= 10*s.added.Load() {
		return Advanced
	}
	return Finished
}

// isElement reports whether an output is one element, as opposed to the answer of an empty queue, or a batch from a
// log.
func isElement(v history.Value) bool {
	if text, ok := v.Str(); ok {
		return !strings.EqualFold(text, "empty")
	}
	_, ok := v.Int64()
	return ok
}

// logScript appends to a log, and reads at positions near its end, where the order of entries is still being
// decided.
type logScript struct{ basicScript }

func newLogScript(g *Generator) script { return logScript{basicScript{g}} }

func (s logScript) nextOperation(f string) Operation {
	op := Operation{F: f, Key: s.key(false)}
	switch s.Name(f) {
	case "append":
		op.In = s.value()
	case "get", "read":
		op.In = history.Int(max(0, s.length.Load()+2-s.rng.Int64N(8))) // from five before the end to two beyond it
	}
	return op
}

func (s logScript) observe(op Operation, r Result) {
	if r.Outcome == history.OK && s.Name(op.F) == "append" {
		s.length.Add(1)
	}
}

// finalRead reads at the position 0.
func (logScript) finalRead(f string, key history.Value) Operation {
	return Operation{F: f, Key: key, In: history.Int(0)}
}

// txnScript makes the random transactions of Generator.transaction.
type txnScript struct{ basicScript }

func newTxnScript(g *Generator) script { return txnScript{basicScript{g}} }

func (s txnScript) nextOperation(f string) Operation { return s.transaction(f) }
func (txnScript) observe(Operation, Result)          {}

// finalRead returns a transaction whose only step reads the key.
func (txnScript) finalRead(f string, key history.Value) Operation {
	return Operation{F: f, In: history.Array(readStep(key))}
}

// queueScript enqueues and dequeues. If the store has the operation ack, it acknowledges each element that it
// receives, with two exceptions. One element in twenty it drops, as a consumer that crashes does, and one in twenty
// it gives back with nack.
type queueScript struct {
	basicScript
	dueAck Operation // the ack of the last element received; F is "" if there is none
}

func newQueueScript(g *Generator) script { return &queueScript{basicScript: basicScript{g}} }

func (s *queueScript) nextOperation(f string) Operation {
	op := s.dueAck
	// With 0 the element is dropped, and with 1 it is given back.
	roll := s.rng.IntN(20)
	s.dueAck = Operation{}
	switch {
	case op.F != "" && roll == 1 && s.answers("nack"):
		op.F = "nack"
		return op
	case op.F != "" && roll != 0:
		return op
	case f == "ack" || f == "nack": // there is nothing to acknowledge
		f = "dequeue"
	}
	return s.basicScript.nextOperation(f)
}

func (*queueScript) needsSameConnection(op Operation) bool { return op.F == "ack" || op.F == "nack" }

func (s *queueScript) observe(op Operation, r Result) {
	if op.F == "dequeue" && r.Outcome == history.OK && isElement(r.Out) && s.answers("ack") {
		s.dueAck = Operation{F: "ack", Key: op.Key, In: r.Out}
	}
}

// bankScript transfers money between two different random accounts, and reads all balances. Each transfer has a new
// amount, so that no transfer can be mistaken for another.
type bankScript struct{ basicScript }

func newBankScript(g *Generator) script { return bankScript{basicScript{g}} }

func (s bankScript) nextOperation(f string) Operation {
	if f != "transfer" {
		return Operation{F: f}
	}
	// The initial state lists the balance of each account.
	balances, _ := s.Claim.Initial.Elems()
	accounts := max(2, int64(len(balances)))
	from := s.rng.Int64N(accounts)
	to := (from + 1 + s.rng.Int64N(accounts-1)) % accounts
	return Operation{F: f, In: object(fields{"from": history.Int(from), "to": history.Int(to), "amount": s.value()})}
}

func (bankScript) finalRead(f string, _ history.Value) Operation { return Operation{F: f} }
