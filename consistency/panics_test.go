package consistency_test

// This file tests that a custom model may panic in a state which no legal order reaches, although some strategies
// leave out hints or other keys, and so lead it there.

import (
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// account is a number that cannot be added to until it has been opened.
type account struct {
	isOpen  bool
	balance int
}

type accountCall struct {
	verb   string
	amount int
}

type accountOp = history.Op[accountCall, int]

var accountModel = spec.Model[account, accountCall, int]{
	Name: "account",
	Init: func() account { return account{} },
	Step: func(a account, in accountCall, out *int) (account, bool) {
		switch in.verb {
		case "open":
			a.isOpen = true
		case "set":
			a.balance = in.amount
		case "add":
			if !a.isOpen {
				panic("the account is not open")
			}
			a.balance += in.amount
		case "read":
			return a, out == nil || *out == a.balance
		}
		return a, true
	},
}

// openComesFirst is an oracle that puts "open" before every "add".
var openComesFirst = order.Oracle{Name: "open-first", Order: func(v *history.View, r *order.Rules) error {
	clock := &order.Clock{
		In:  slices.Repeat([]int64{order.InNever}, v.N),
		Out: slices.Repeat([]int64{order.OutNever}, v.N),
	}
	for x := range v.N {
		switch v.FName[v.F[x]] {
		case "open":
			clock.Out[x] = 0
		case "add":
			clock.In[x] = 1
		}
	}
	r.AddHard("opened", clock)
	return nil
}}

// onAccount returns a completed operation. amount is also the result of a read.
func onAccount(process int, verb string, amount int, call, ret int64) accountOp {
	in := accountCall{verb: verb, amount: amount}
	return accountOp{Process: process, F: verb, In: in, Out: amount, Invoke: call, Return: ret, Outcome: history.OK}
}

// pendingAddsBeforeOpen has two additions that time out long before the account is opened, and take effect after.
func pendingAddsBeforeOpen() (ops []accountOp) {
	for process := 1; process <= 2; process++ {
		add := onAccount(process, "add", process, int64(process), 0)
		add.Outcome = history.Info
		ops = append(ops, add)
	}
	for i := range int64(60) {
		ops = append(ops, onAccount(0, "read", 0, 10+2*i, 11+2*i))
	}
	return append(ops, onAccount(0, "open", 0, 200, 201), onAccount(0, "read", 3, 202, 203))
}

// hardViolationAfterOpen takes the search longer than its first turn.
func hardViolationAfterOpen() []accountOp {
	ops := []accountOp{onAccount(0, "add", 1, 1, 10), onAccount(1, "open", 0, 2, 10)}
	for process := range 12 {
		ops = append(ops, onAccount(process, "set", process, 20, 30))
	}
	return append(ops, onAccount(0, "read", 99, 40, 41))
}

// openedByWayOfAnotherKey orders "open" before "add" only through a second key, at a level without real time.
func openedByWayOfAnotherKey() []accountOp {
	ops := []accountOp{
		onAccount(1, "read", 5, 1, 2), onAccount(1, "add", 1, 3, 4),
		onAccount(0, "open", 0, 5, 6), onAccount(0, "set", 5, 7, 8),
	}
	for i, key := range []string{"flag", "a", "a", "flag"} {
		ops[i].Key = key
	}
	return ops
}

func TestPanicOutsideHardOrderEndsOnlyItsStrategy(t *testing.T) {
	hints := []order.Oracle{openComesFirst}
	for _, c := range []struct {
		strategy, level string
		ops             []accountOp
		oracles         []order.Oracle
		want            spec.Kind
	}{
		{"search-along-hints", "linearizable", pendingAddsBeforeOpen(), hints, spec.Consistent},
		{"ignoring-hints", "linearizable", hardViolationAfterOpen(), hints, spec.Violation},
		{"each-key", "sequential", openedByWayOfAnotherKey(), nil, spec.Consistent},
	} {
		h := &history.Of[accountCall, int]{Ops: c.ops}
		v, err := consistency.Check(t.Context(), h, accountModel, must(c.level), consistency.Options{Oracles: c.oracles})
		if err != nil || v.Kind != c.want {
			t.Errorf("%s: got %v and the error %v, want %v", c.strategy, v, err, c.want)
			continue
		}
		attempts := slices.Concat(v.Plan, v.Parts[0].Plan)
		if !slices.ContainsFunc(attempts, func(a spec.Attempt) bool {
			return a.Decider == c.strategy && strings.Contains(a.Reason, "panicked")
		}) {
			t.Errorf("%s did not meet the panic: %+v", c.strategy, attempts)
		}

		// Without the hints, or without the other key, a legal order does lead to the panic.
		h.Ops = slices.DeleteFunc(c.ops, func(op accountOp) bool { return op.Key == "flag" })
		_, err = consistency.Check(t.Context(), h, accountModel, must(c.level), consistency.Options{})
		if err == nil || !strings.Contains(err.Error(), "the account is not open") {
			t.Errorf("%s: a panic in a legal order gave the error %v", c.strategy, err)
		}
	}
}
