package main

// This file has the building blocks from which cases.go makes its histories, models and oracles.

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/bench/replicas"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
	"pinyon/oracles"
)

// source makes the history of a case.
type source func() (*history.Raw, error)

// generated is the history that package gen makes for the shape, changed by each of the edits.
func generated(shape gen.Shape, edits ...func(*history.Raw)) source {
	return func() (*history.Raw, error) {
		h, err := shape.History()
		if err != nil {
			return nil, err
		}
		for _, edit := range edits {
			edit(h)
		}
		return h, nil
	}
}

// unknownStart is an edit that makes a history say nothing about the initial state.
func unknownStart(h *history.Raw) {
	h.Header.Initial = history.Absent
	h.Header.InitialUnknown = true
}

// oneTie is an edit that lets a process call on another key at the instant at which its previous call returned. Real
// time then no longer implies session order, so the keys cannot be decided apart even at linearizable.
func oneTie(h *history.Raw) {
	previous := 0
	for i := 1; i < h.Len(); i++ {
		if h.Process(i) != h.Process(previous) {
			continue
		}
		if h.Op(i).Key != h.Op(previous).Key {
			h.SetTimes(i, h.Return(previous), h.Return(i))
			return
		}
		previous = i
	}
}

// skewedClocks is an edit that gives each process a clock of its own, 50 microseconds ahead of that of
// the previous process. A linearizable history then stays sequential, but ceases to be linearizable.
func skewedClocks(h *history.Raw) {
	for i := range h.Len() {
		skew := 50_000 * int64(h.Process(i))
		h.SetTimes(i, h.Invoke(i)+skew, h.Return(i)+skew)
	}
}

// recorded is a history of the model with these records, which are JSON objects without the enclosing braces.
func recorded(model string, records []string) source {
	return func() (*history.Raw, error) {
		header := fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}`, model)
		text := header + "\n{" + strings.Join(records, "}\n{") + "}\n"
		return history.ParseNative(context.Background(), model, text)
	}
}

// stalledCounter is the history of a counter behind read replicas, one of which stalls.
func stalledCounter() (*history.Raw, error) {
	var records []string
	for _, op := range replicas.Counter.Simulate(replicas.Options{Calls: 800, Clients: 5, Stall: true}).Ops {
		call := fmt.Sprintf(`"f":"add","in":%d`, op.In.Value)
		if op.In.IsRead {
			call = fmt.Sprintf(`"f":"read","out":%d`, op.Out[0])
		}
		records = append(records,
			fmt.Sprintf(`"process":%d,"outcome":"ok","invoke":%d,"return":%d,%s`, op.Process, op.Invoke, op.Return, call))
	}
	return recorded("counter", records)()
}

// inRounds returns the records of one client that repeats some operations for a number of rounds. Each
// operation is given by its fields in JSON, in which # stands for the number of the round, from 1.
func inRounds(rounds int, operations ...string) (records []string) {
	for round := 1; round <= rounds; round++ {
		for _, fields := range operations {
			now := 2 * len(records)
			fields = strings.ReplaceAll(fields, "#", fmt.Sprint(round))
			times := fmt.Sprintf(`"invoke":%d,"return":%d,`, now, now+1)
			records = append(records, `"process":0,"outcome":"ok",`+times+fields)
		}
	}
	return records
}

// binding decodes a history by a model. The result is what the strategies check.
type binding func(h *history.Raw) (*spec.Subject, error)

// transactionsAndRegister binds the operations named txn to one model, and all others to a second model.
func transactionsAndRegister(h *history.Raw) (*spec.Subject, error) {
	transactions, errTransactions := models.Lookup("rw-register")
	register, errRegister := models.Lookup("register")
	if err := cmp.Or(errTransactions, errRegister); err != nil {
		return nil, err
	}
	// An operation gets the model of the first rule that it matches.
	both := models.Mixed(
		models.Rule{Pattern: "op:txn", Model: transactions},
		models.Rule{Pattern: "*", Model: register})
	return both.Bind(h, models.Options{})
}

// customRegister binds the history of a register to a model that has only a step function. A write has an
// input, and a read has none.
func customRegister(h *history.Raw) (*spec.Subject, error) {
	// Erase joins a history and a model into a Subject. Step returns the next state, and whether the output is
	// legal; out is nil for a pending operation. history.Absent means no value.
	return spec.Erase(h.Records(), spec.Model[history.Value, history.Value, history.Value]{
		Name: "custom register",
		Init: func() history.Value { return history.Int(0) },
		Step: func(held, in history.Value, out *history.Value) (history.Value, bool) {
			if in != history.Absent {
				return in, true
			}
			return held, out == nil || *out == held
		},
	})
}

// loggingRegister is like customRegister, but its state also holds all earlier writes. Each order of the
// writes therefore leads to a different state, which defeats the memo of the search. The model can also
// start from an unknown state, in which any read is legal.
func loggingRegister(h *history.Raw) (*spec.Subject, error) {
	type state struct {
		held   history.Value // history.Absent if unknown
		writes string
	}
	return spec.Erase(h.Records(), spec.Model[state, history.Value, history.Value]{
		Name: "logging register",
		Init: func() state { return state{held: history.Int(0)} },
		Step: func(s state, in history.Value, out *history.Value) (state, bool) {
			if in != history.Absent {
				return state{held: in, writes: s.writes + in.Text()}, true
			}
			return s, s.held == history.Absent || out == nil || *out == s.held
		},
		Learns:  true,     // a state may be only what is known of the object
		Unknown: &state{}, // the state in which nothing is known
	})
}

// slowChecksum binds a history to the checksum of package own, as a model whose steps may be slow. Its keys then get no
// first try, which would pass the easier ones before any strategy.
func slowChecksum(h *history.Raw) (*spec.Subject, error) {
	typed, err := own.Decode(h)
	if err != nil {
		return nil, err
	}
	return spec.Erase(typed, withStepContext(own.Checksum.Typed("checksum")))
}

func withStepContext[S, In, Out any](m spec.Model[S, In, Out]) spec.Model[S, In, Out] {
	step := m.Step
	m.Step = nil
	m.StepContext = func(_ context.Context, s S, in In, out *Out) (S, bool) { return step(s, in, out) }
	return m
}

// customChecksum binds a history to a model whose state is a checksum of all inputs so far. An operation without
// an input reads the checksum, which depends on the order of the inputs but does not reveal it.
func customChecksum(h *history.Raw) (*spec.Subject, error) {
	return spec.Erase(h.Records(), spec.Model[int64, history.Value, history.Value]{
		Name: "checksum",
		Init: func() int64 { return 0 },
		Step: func(sum int64, in history.Value, out *history.Value) (int64, bool) {
			if n, isUpdate := in.Int64(); isUpdate {
				return addToChecksum(sum, n), true
			}
			return sum, out == nil || *out == history.Int(sum)
		},
	})
}

// addToChecksum is a step of a polynomial hash. The constants are arbitrary primes.
func addToChecksum(sum, n int64) int64 { return (sum*101 + n) % 1_000_000_000_039 }

// executionOrder is the oracle for a gen.Shape with the Hint "zxid": it orders all completed operations
// as the store executed them.
func executionOrder() []order.Oracle {
	oracle, err := oracles.Lookup("zookeeper")
	if err != nil {
		panic(err) // the oracle is built in
	}
	return []order.Oracle{oracle}
}

// preferCallOrder returns an oracle that forbids nothing, and only suggests trying operations in the order of their
// calls.
func preferCallOrder() []order.Oracle {
	suggest := func(v *history.View, r *order.Rules) error {
		// Soft order is only a suggestion. In a Clock, a precedes b if Out[a] < In[b].
		r.AddSoft("call order", &order.Clock{In: v.Call, Out: v.Call})
		return nil
	}
	return []order.Oracle{{Name: "calls", Order: suggest}}
}

// lastElementIs returns an edit that gives another result to the last operation named f that returned an element.
func lastElementIs(f string, result history.Value) func(*history.Raw) {
	return func(h *history.Raw) {
		for i := h.Len() - 1; i >= 0; i-- {
			if op := h.Op(i); op.F == f && op.Out.Kind() == history.KindInt {
				op.Out = result
				h.Set(i, &op)
				return
			}
		}
	}
}

// timeoutsExpire states a limit that the pending writes of package gen keep.
func timeoutsExpire(h *history.Raw) { h.Header.PendingExpires = 8000 }
