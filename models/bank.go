package models

import (
	"fmt"
	"math"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// BankIn is an input of bank; Transfer and BankRead make one.
type BankIn struct {
	F                string
	From, To, Amount history.Value
}

// BankOut is an output of bank; Moved or Balances makes one.
type BankOut struct {
	Moved    history.Value // of transfer: true or false
	Balances Map           // of read: by account, without those of 0
}

// Transfer moves amount, an integer, from one account to another, and says
// whether it did.
func Transfer(from, to, amount history.Value) BankIn {
	return BankIn{"transfer", account(from), account(to), amount}
}

// BankRead asks for the balances of all accounts.
func BankRead() BankIn { return BankIn{F: "read"} }

// Moved is the output of transfer.
func Moved(yes bool) BankOut { return BankOut{Moved: history.Bool(yes)} }

// Balances is the output of read.
func Balances(ms ...history.Member) (out BankOut) {
	for _, m := range ms {
		out.Balances = setBalance(out.Balances, account(m.Key), m.Value)
	}
	return out
}

// account is the one name of an account. Objects of JSON can only name
// accounts by strings, so "7" means 7 and a keyword its name.
func account(v history.Value) history.Value {
	word, ok := v.Str()
	if !ok {
		return v
	}
	if n, err := history.Number(word); err == nil && isInt(n) && n.Text() == word {
		return n
	}
	return history.String(word)
}

// setBalance keeps states canonical: an account of balance 0 is not there.
func setBalance(m Map, account, balance history.Value) Map {
	if balance == history.Int(0) {
		return m.remove(account)
	}
	return m.put(account, balance)
}

// Bank is a set of accounts with integer balances of any size; initial is an
// object or map of balances, and every other account holds 0. A transfer that
// answered true moved the amount, even where that leaves less than 0; one that
// answered false moved nothing, for whatever reason. One whose answer is not
// known moved it: refused ones must be recorded as such, and one that got no
// answer at all may be left out anyway.
func Bank(initial history.Value) spec.Model[Map, BankIn, BankOut] {
	members, _ := initial.Members()
	first := Balances(members...).Balances
	return spec.Model[Map, BankIn, BankOut]{
		Name: "bank",
		Init: func() Map { return first },
		Step: bankStep,
		ReadOnly: func(in BankIn, out *BankOut) bool {
			return in.F == "read" || in.From == in.To || in.Amount == history.Int(0) || out != nil && out.Moved == history.False
		},
		Cells: bankCells(first),
		Text:  bankText,
		Describe: func(s Map) string {
			return listed("{", s.Len(), s.pairs, ", ", "}")
		},

		Refusable: func(in BankIn, out *BankOut) bool { return out != nil && in.F == "read" },
		Why:       bankWhy,
	}.Sealed()
}

// pairs yields keys with their values as people write them.
func (m Tree[V]) pairs(yield func(string) bool) {
	for k, v := range m.All() {
		if !yield(k.Label() + ": " + label(v)) {
			return
		}
	}
}

func bankStep(s Map, in BankIn, out *BankOut) (next Map, ok bool) {
	switch {
	case in.F == "read":
		return s, out == nil || out.Balances == s
	case in.F != "transfer":
		panic(noSuch("bank", in.F))
	case out != nil && out.Moved == history.False:
		return s, true
	}
	less, ok := negated(in.Amount)
	if !ok {
		return s, false
	}
	return deposit(deposit(s, in.From, less), in.To, in.Amount), true
}

// deposit adds an amount, which may be negative, to an account.
func deposit(s Map, account, amount history.Value) Map {
	balance := s.Get(account)
	if balance == history.Absent {
		balance = history.Int(0)
	}
	balance, _ = sum(balance, amount)
	return setBalance(s, account, balance)
}

func bankText(in BankIn, out *BankOut) string {
	switch {
	case in.F == "transfer":
		text := "transfer " + in.Amount.Label() + " from " + in.From.Label() + " to " + in.To.Label()
		if out == nil || out.Moved == history.True {
			return text
		}
		return text + " = refused"
	case out == nil:
		return "read (no answer)"
	}
	return "read = " + listed("{", out.Balances.Len(), out.Balances.pairs, ", ", "}")
}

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

func bankEntry() Entry {
	ops := []operation[BankIn, BankOut]{{
		OpDoc: OpDoc{F: "transfer", Aliases: []string{"move"}, In: "{from, to, amount}", Out: "true, or false if refused; an ok with no output, or with the input repeated, means true"},
		in:    transferInput, out: transferOutput, completion: isSuccess,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"get", "balances", "read-all"}, Out: "an object of balances by account; a missing account counts as 0"},
		in:    noInput(BankRead()), out: balancesOutput, nilRead: true,
	}}
	e := entry(Entry{
		Name:       "bank",
		Doc:        "Accounts with atomic transfers. A balance may be negative.",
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
		return Bank(initial), nil
	})
	bind := e.Bind
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		s, err := bind(h, o) // first, so that an invalid operation is what is reported
		if err != nil || o.Initial != history.Absent || h.Header.Initial != history.Absent {
			return s, err
		}
		first, err := initialRead(h, func(f string) bool { return find(ops, f).F == "read" })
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
		s.Refusable = func(i int32) bool { return int(s.View.Ops[i]) != first && refusable(i) }
		return s, nil
	}
	return e
}
