package models

import (
	"fmt"
	"math"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

const transferWant = "{from, to, amount} with an integer amount"

func transferInput(v history.Value) (in BankIn, want string) {
	ms, _ := v.Members()
	parts := map[string]history.Value{}
	for _, m := range ms {
		name, _ := m.Key.Str()
		parts[name] = m.Value
	}
	if parts["from"] == history.Absent || parts["to"] == history.Absent || !isInt(parts["amount"]) {
		return in, transferWant
	}
	return Transfer(parts["from"], parts["to"], parts["amount"]), ""
}

func transferOutput(r recorded) (out BankOut, known bool, want string) {
	if moved, ok := r.out.Bool(); ok {
		return Moved(moved), true, ""
	}
	if _, _, want := noOutput[BankOut](r); want != "" {
		return out, false, "true or false"
	}
	return Moved(true), true, ""
}

// balancesOutput takes balances of any kind: one that is no integer is a wrong
// answer, not a malformed one.
func balancesOutput(r recorded) (out BankOut, known bool, want string) {
	ms, ok := r.out.Members()
	if !ok {
		return out, false, "an object of balances by account"
	}
	return Balances(ms...), true, ""
}

// initialRead finds the read that shows the initial balances: the first to
// return, if no transfer that may have moved anything was invoked before. It
// returns -1 if nothing was read.
func initialRead(h *history.Raw, isRead func(f string) bool) (int, error) {
	w := newWhen(h)
	first, earliest, change := -1, int64(math.MaxInt64), int64(math.MaxInt64)
	for i := range h.Len() {
		op := h.Op(i)
		call, ret := w.call(i), w.ret(i)
		_, isObject := op.Out.Members()
		switch {
		case !isRead(op.F):
			if op.Outcome != history.Fail && op.Out != history.False {
				change = min(change, call)
			}
		case op.Outcome == history.OK && !op.NoOut && isObject && ret < earliest:
			first, earliest = i, ret
		}
	}
	if first >= 0 && change <= earliest+w.slack {
		return 0, h.Errorf(first, "initial value for model bank: a transfer was invoked before this first read returned; give the initial balances with --init")
	}
	return first, nil
}

func bankEntry() Entry { return bankNamed("bank") }

// bankNamed is the entry of bank or of nonnegativeBank.
func bankNamed(name string) Entry {
	ops := []operation[BankIn, BankOut]{{
		OpDoc: OpDoc{F: "transfer", Aliases: []string{"move"}, In: "{from, to, amount}", Out: "true, or false if refused; an ok with no output, or with the input repeated, means true"},
		in:    transferInput, out: transferOutput, completion: isSuccess,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"get", "balances", "read-all"}, Out: "an object of balances by account; a missing account counts as 0"},
		in:    noInput(BankRead()), out: balancesOutput, nilRead: true,
	}}
	e := entry(Entry{
		Name:       name,
		Doc:        "Accounts with atomic transfers. A negative balance that is read is a notice; with bank:nonnegative, a violation.",
		Initial:    "an object of balances by account; the result of the first read, if it returned before any transfer was invoked",
		NeverSplit: true,
	}, ops, func(initial history.Value) (m spec.Model[Map, BankIn, BankOut], err error) {
		ms, ok := initial.Members()
		if !ok && initial != history.Absent && initial != history.Null {
			return m, fmt.Errorf("want an object of balances by account, got %s", got(initial))
		}
		for _, b := range ms {
			if !isInt(b.Value) {
				return m, fmt.Errorf("want integer balances, got %s", got(initial))
			}
		}
		if name == nonnegativeBank {
			return withoutOverdrafts(Bank(initial)), nil
		}
		return Bank(initial), nil
	})
	bind := e.Bind
	isRead := func(f string) bool { return find(ops, f).F == "read" }
	start := func(h *history.Raw, o Options) (*spec.Subject, error) {
		s, err := bind(h, o) // first, so that an invalid operation is what is reported
		if err != nil || o.Initial != history.Absent || h.Header.Initial != history.Absent {
			return s, err
		}
		first, err := initialRead(h, isRead)
		switch {
		case err != nil:
			return nil, err
		case first < 0:
			return s, nil // nothing was seen: any balances fit
		}
		o.Initial = h.Out(first)
		if s, err = bind(h, o); err != nil {
			return nil, err
		}
		refusable := s.Refusable // the read that defines the balances cannot be wrong
		s.Refusable = func(i int32) bool { return (int(s.View.Ops[i]) != first || name == nonnegativeBank) && refusable(i) }
		return s, nil
	}
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		s, err := start(h, o)
		if err == nil && name != nonnegativeBank {
			s.Notices = append(s.Notices, overdraftNotice(h, isRead)...)
		}
		return s, err
	}
	return e
}
