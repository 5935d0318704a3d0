package models

// This file decodes the operations of the model bank, and makes its entry. A bank has accounts with integer balances. A
// transfer moves an amount between two of them, and a read returns all balances at once. The model is in bank.go,
// bank_start.go handles initial balances that the user did not give, and bank_negative.go the rule against negative
// balances.

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// transferShape is the input of a transfer. Recordings often have more fields, such as a timestamp.
var transferShape = decode.OpenRecord(
	decode.Required("from", decode.Anything),
	decode.Required("to", decode.Anything),
	decode.Required("amount", decode.Integer),
).Called("{from, to, amount} with an integer amount")

// transferOf makes the input of a transfer from the normal form of transferShape.
func transferOf(normal history.Value) BankIn {
	parts := transferShape.Fields(normal)
	return Transfer(parts[0], parts[1], parts[2])
}

// balanceRow is one account in a list of balances. Its normal form is [account, balance], or the bare balance.
var balanceRow = func() decode.Shape {
	account := decode.Required("id", decode.NotNull, "account")
	balance := decode.Required("balance", decode.Anything)
	record := decode.OpenRecord(account, balance)
	bare := decode.Anything.Where("", func(v history.Value) bool {
		return !decode.IsList(v) && !decode.HasFields(v.Literal())
	})
	return decode.OneOf(bare, decode.Tuple(account, balance), record.Then(func(row history.Value) history.Value {
		return history.Array(record.Fields(row)...)
	})).Called("a balance, [id, balance] or {id, balance}")
}()

// balancesShape is the result of a read. It accepts balances of any type, because a balance that is no integer is a
// violation by the store, not a mistake of the recorder.
var balancesShape = decode.OneOf(
	decode.Anything.Where("", func(v history.Value) bool { return decode.HasFields(v.Literal()) }),
	decode.ListOf(balanceRow).NotNull(),
).Called(balancesWant).Noting("a list of bare balances is of the accounts from 0 on, and a missing account counts as 0")

const balancesWant = "an object of balances by account, or a list of them"

// balancesIn reads balances as pairs of an account (Key) and its balance (Value).
func balancesIn(v history.Value) (balances []history.Member, ok bool) {
	normal, ok := balancesShape.Read(v)
	return balancesOf(normal), ok
}

// balancesOf is balancesIn for the normal form of balancesShape.
func balancesOf(normal history.Value) []history.Member {
	balances, _ := normal.Members()
	rows, _ := normal.Elems()
	for i, row := range rows {
		account := history.Int(int64(i))
		balance := row
		if decode.IsList(row) {
			account, balance = decode.Pair(row)
		}
		balances = append(balances, history.Member{Key: account, Value: balance})
	}
	return balances
}

// checkAccountNumbers returns an error if reads list bare balances, for the accounts 0, 1, 2 and so on, but money moved
// to or from any other account. Such a history would fail through no fault of the store.
func checkAccountNumbers(h *history.Raw, isRead func(i int) bool) error {
	accounts := int64(0) // the length of the longest list of bare balances
	for i := range h.Len() {
		// Bare balances are an array with no array or object inside.
		if out := h.OutLiteral(i); out.Kind() == history.KindArray && isRead(i) &&
			!strings.ContainsAny(string(out[1:]), "[{") {
			rows, _ := h.Out(i).Elems()
			accounts = max(accounts, int64(len(rows)))
		}
	}
	for i := 0; accounts > 0 && i < h.Len(); i++ {
		normal, isTransfer := transferShape.Read(h.In(i))
		if !isTransfer || h.Outcome(i) != history.OK || decode.Declines(h.Out(i)) {
			continue // it is no transfer that certainly moved money
		}
		transfer := transferOf(normal)
		for _, account := range []history.Value{transfer.From, transfer.To} {
			if n, isNumber := account.Int64(); !isNumber || n < 0 || n >= accounts {
				return h.Errorf(i, "%s names the account %s, but reads list the accounts 0 to %d; record balances as "+
					"an object by account", h.F(i), decode.Brief(account), accounts-1)
			}
		}
	}
	return nil
}

// bankOps returns the operations transfer and read.
func bankOps() []decode.Operation[BankIn, BankOut] {
	return []decode.Operation[BankIn, BankOut]{{
		OpDoc: OpDoc{F: "transfer", Aliases: []string{"move"}},
		Takes: transferShape, Input: decode.From(transferOf),
		Returns:    decode.OptionalAnswer().Noting("an ok with no output, or with the input repeated, means true"),
		Output:     decode.To(func(moved history.Value) BankOut { return BankOut{Moved: history.Bool(moved == history.True)} }),
		Completion: decode.CompletionIsSuccess, Asks: decode.WhetherDone,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"get", "balances", "read-all"}},
		Takes: decode.Nothing, Input: decode.Always(BankIn{F: "read"}),
		Returns: balancesShape, NilRead: true,
		Output: decode.To(func(normal history.Value) BankOut { return Balances(balancesOf(normal)...) }),
	}}
}

func bankEntry() Entry {
	e := bankWith("bank", false)
	e.options = []option{wordOption("nonnegative", func(name string) Entry { return bankWith(name, true) })}
	return e
}

// bankWith returns the entry called name. If nonnegative is true, a read of a negative balance is a violation. The
// entry chooses between two models for each history: the plain one if the initial balances are given or the first read
// shows them, and otherwise one that learns them.
func bankWith(name string, nonnegative bool) Entry {
	e := Entry{
		Name: name,
		Doc: "Accounts with atomic transfers. A negative balance that is read is a notice; with " +
			"bank:nonnegative, a violation.",
		Initial: "By default, the balances are whatever explains the first read. " +
			"To set them, give --init an object or a list of balances.",
		NeverSplit: true,
		Traits:     traits.Of{Family: traits.Computed},
	}
	// unreadBank is the state of the model that learns the balances. bankAs adds the rule against negative
	// balances to a model, if nonnegative is true.
	bindUnknown := entry(e, bankOps(), func(history.Value) (spec.Model[unreadBank, BankIn, BankOut], error) {
		return bankAs(nonnegative, bankFromUnknown()), nil
	}).Bind
	e = entry(e, bankOps(), func(initial history.Value) (m spec.Model[Map, BankIn, BankOut], err error) {
		if ms, ok := balancesIn(initial); !ok && !decode.IsNil(initial) {
			return m, fmt.Errorf("want %s, got %s", balancesWant, decode.Brief(initial))
		} else if !allIntegers(Balances(ms...).Balances) {
			return m, fmt.Errorf("want integer balances, got %s", decode.Brief(initial))
		}
		return bankAs(nonnegative, Bank(initial)), nil
	})
	bindKnown := e.Bind
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		nameOf := decode.Namer(bankOps())
		isRead := func(i int) bool { return nameOf(h.F(i)) == "read" }
		bind := bindKnown
		var startReads map[int]bool // the reads from which the balances are taken; nil if they are given
		declaredUnknown := o.startsUnknown(h)
		if o.initial(h) == history.Absent {
			// The first read of each key shows the initial balances, unless a transfer may have preceded it; they
			// then stay Absent.
			startReads, o.Initial = firstReads(h, isRead)
			if declaredUnknown || o.Initial == history.Absent {
				bind = bindUnknown
				o.Initial = history.Null // so that bind does not reject the unknown start
			}
		}
		s, err := bind(h, o)
		if err != nil {
			return nil, err
		}
		s.Separable = s.Separable && startReads == nil
		if !declaredUnknown && len(startReads) > 0 {
			// This warns that money which was lost before the first read goes unnoticed.
			s.Warnings = append(s.Warnings, totalFromReads)
		}
		if !nonnegative {
			// A read from which the balances were taken cannot be wrong, so it tests nothing.
			refusable := s.Refusable
			s.Refusable = func(x int32) bool { return !startReads[int(s.View.Ops[x])] && refusable(x) }
			s.Notices = append(s.Notices, overdraftNotice(h, isRead)...)
		}
		return s, checkAccountNumbers(h, isRead)
	}
	return e
}
