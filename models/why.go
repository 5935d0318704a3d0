package models

// This file has the reasons that the basic models give for refusing an operation. Each function whose name ends in Why
// is the spec.Model.Why of one model. It gets the state s in which the operation was refused, with its input and its
// recorded output, and returns a clause such as "the lock is already held". An explanation of a violation shows that
// clause after the operation. The functions are called only for operations that were refused, so they need not check
// that again.

import (
	"cmp"
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

func shouldReturn(text string) string { return "it should have returned " + text }

// lockWhy says who holds a lock, or that it is free if holder is Absent.
func lockWhy(holder history.Value) string { return "the lock is " + holderText(holder) }

func mutexWhy(held bool, _ MutexIn, _ *history.Value) string {
	if held {
		return "the lock is already held"
	}
	return lockWhy(history.Absent)
}

// rwWhy is for the read-write lock, whose state has its writer and its readers.
func rwWhy(s RWHold, _ OwnedIn, _ *history.Value) string {
	if s.Readers.empty() {
		return lockWhy(s.Writer)
	}
	return "the lock is held for reading by " + listed("", s.Readers.Len(), keyLabels(s.Readers), ", ", "")
}

// fencedWhy is for the lock with fencing tokens. If it is free, an acquire can only be wrong by its token, which must
// exceed the last one issued.
func fencedWhy(s Fence, in OwnedIn, out *history.Value) string {
	if s.Owner == history.Absent && in.F != "release" && out != nil && decode.IsInt(*out) {
		return "its token must be greater than " + s.Last.Label()
	}
	return lockWhy(s.Owner)
}

func counterWhy(s Count, _ CounterIn, _ *history.Value) string {
	return "the count is " + s.Value().Label()
}

// differingKey returns a key under which two maps differ, or Absent if they are equal.
func differingKey(a, b Map) (key history.Value) {
	for _, m := range []Map{a, b} {
		for k := range m.All() {
			if a.Get(k) != b.Get(k) {
				return k
			}
		}
	}
	return history.Absent
}

// bankWhy is for the bank, whose state has the balances by account. It names a wrong total before a wrong balance.
func bankWhy(s Map, in BankIn, out *BankOut) string {
	// The model rejects a transfer only for its amount, and never for a lack of funds.
	if in.F != "read" {
		return "the amount is not an integer"
	}
	want := totalOf(s)
	got := totalOf(out.Balances)
	if got != want && decode.IsInt(got) {
		return fmt.Sprintf("the balances add up to %s, not %s", got.Label(), want.Label())
	}
	k := differingKey(s, out.Balances)
	balance := func(m Map) string { return cmp.Or(m.Get(k), history.Int(0)).Label() }
	return fmt.Sprintf("account %s holds %s, not %s", k.Label(), balance(s), balance(out.Balances))
}

// setWhy is for the set, whose state has the elements as its keys.
func setWhy(s Map, in SetIn, out *SetOut) string {
	elem := in.Elem
	if in.F == "read" {
		if out.Answer != history.Absent { // a read that lists an element twice is decoded into that field
			return "a set holds no element twice"
		}
		elem = differingKey(s, out.Elems)
	}
	if s.has(elem) {
		return elem.Label() + " is in the set"
	}
	return elem.Label() + " is not in the set"
}

// why is for transactions on registers, sets and counters. The last of the steps done is a read with a wrong result.
func (t txns) why(s Map, _ history.Literal, done []spec.CellStep) string {
	key := done[len(done)-1].Key
	return "its read of " + key.Label() + " should have returned " + t.get(s, key).Label()
}

// why is for the transactions of list-append.
func (l lists) why(s listsByKey, _ history.Literal, done []spec.CellStep) string {
	key := done[len(done)-1].Key
	return "its read of " + key.Label() + " should have returned " + label(l.get(s, key))
}

// logWhy is for the log: an append returns its position, a get returns one entry, and a read returns all entries from
// in.Index on.
func logWhy(s LogState, in LogIn, out *LogOut) string {
	switch in.F {
	case "append":
		return fmt.Sprintf("the next position is %d", s.nextPosition())
	case "get":
		return shouldReturn(s.get(in.Index).Label())
	}
	// the entries from in.Index on
	tail := s.trim(in.Index).entries
	if tail.n > maxShown { // too many to list
		return firstDifference(Run{all: out.List, n: out.List.Len()}, tail)
	}
	return shouldReturn(listed("[", tail.n, tail.words(), " ", "]"))
}

// firstDifference says where the list that was read first differs from the list want.
func firstDifference(read, want Run) string {
	i := 0
	for i < read.n && i < want.n && read.At(i) == want.At(i) {
		i++
	}
	switch i {
	case read.n:
		return fmt.Sprintf("it ends before %s, after %d of %d elements", want.At(i).Label(), i, want.n)
	case want.n:
		return fmt.Sprintf("it goes on with %s after all %d elements", read.At(i).Label(), i)
	}
	return fmt.Sprintf("it has %s in place of %s, after %d elements", read.At(i).Label(), want.At(i).Label(), i)
}

// unorderedWhy is for a dequeue or a peek of the unordered queue, which returns null if it found the queue empty.
func unorderedWhy(_ Tree[Pile], _ QueueIn, out *history.Value) string {
	if *out == history.Null {
		return "the queue is not empty"
	}
	return out.Label() + " is not in the queue"
}
