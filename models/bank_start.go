package models

// This file lets the model bank check a history whose initial balances the user did not give. If a read returned before
// any transfer was called, it shows those balances, and the plain model starts from them (firstReads). Otherwise the
// model starts in an unknown state, and takes the balances from the first read in each order that the search tries
// (bankFromUnknown).

import (
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
	"pinyon/models/internal/decode"
)

// totalFromReads is the warning that qualifies a pass in either case, unless the user asked for an unknown start.
var totalFromReads = remark.TotalFromReads.Warning(
	"the total was taken from the reads",
	"the initial balances were not given, so the bank's total was taken from the reads. Money that was lost "+
		"or created before the first read goes unnoticed. Give the balances with --init, or pass --init unknown to "+
		"accept any total")

// firstReads returns the first read to return on each key, by index, and the initial balances that follow from it. They
// follow only if there is one key, and no transfer that may have moved money was called before that read returned;
// otherwise initial is Absent. Without any read, any balances will do, and initial is Null.
func firstReads(h *history.Raw, isRead func(i int) bool) (firsts map[int]bool, initial history.Value) {
	clock := decode.NewClock(h)
	firstOfKey := map[string]int{}
	firstTransfer := int64(history.Never) // the time of its call
	for i := range h.Len() {
		switch first, seen := firstOfKey[h.Key(i)]; {
		case !isRead(i):
			// Declines tests for an answer, such as false, which says that the transfer had no effect.
			if h.Outcome(i) != history.Fail && !decode.Declines(h.Out(i)) {
				firstTransfer = min(firstTransfer, clock.CallTime(i))
			}
		case h.Outcome(i) == history.OK && !h.NoOut(i) && (!seen || clock.ReturnTime(i) < clock.ReturnTime(first)) &&
			!decode.IsNil(h.Out(i)):
			firstOfKey[h.Key(i)] = i
		}
	}
	firsts = map[int]bool{}
	initial = history.Null
	for _, i := range firstOfKey {
		firsts[i] = true
		initial = history.Absent
		balances, ok := balancesIn(h.Out(i))
		if ok && len(firstOfKey) == 1 && firstTransfer > clock.ReturnTime(i)+clock.MaxSkew() && allIntegers(Balances(balances...).Balances) {
			initial = h.Out(i)
		}
	}
	return firsts, initial
}

func allIntegers(balances Map) bool {
	for _, balance := range balances.All() {
		if !decode.IsInt(balance) {
			return false
		}
	}
	return true
}

// totalOf returns the sum of the balances, or Absent if one is not an integer.
func totalOf(balances Map) history.Value {
	n := history.Int(0)
	for _, balance := range balances.All() {
		n, _ = decode.Sum(n, balance)
	}
	return n
}

// unreadBank is the state of a bank whose balances are unknown until they are read.
type unreadBank struct {
	read     bool // a read has shown the balances
	balances Map  // by account, if read is true
}

// bankFromUnknown returns the model Bank for unknown initial balances. It ignores the transfers before the first read,
// which fit any balances. Its Cells give each account the initial value Absent, which the solver takes for unknown.
func bankFromUnknown() spec.Model[unreadBank, BankIn, BankOut] {
	m := Bank(history.Absent)
	return spec.Model[unreadBank, BankIn, BankOut]{
		Name: m.Name, ReadOnly: m.ReadOnly, Refusable: m.Refusable, Text: m.Text, Learns: true,
		Effect: spec.EffectsOf(m),
		Init:   func() (none unreadBank) { return none },
		Step: func(s unreadBank, in BankIn, out *BankOut) (_ unreadBank, ok bool) {
			switch {
			case s.read:
				s.balances, ok = bankStep(s.balances, in, out)
				return s, ok
			case in.F == "read" && out != nil:
				return unreadBank{read: true, balances: out.Balances}, allIntegers(out.Balances)
			}
			return s, true
		},
		Cells: &spec.Cells[BankIn, BankOut]{
			Steps:   m.Cells.Steps,
			Initial: func(string, history.Value) history.Value { return history.Absent },
		},
		Describe: func(s unreadBank) string {
			if !s.read {
				return "unknown"
			}
			return m.Describe(s.balances)
		},
		// Name the anomaly here. The general explanation would call any wrong read stale, as it fits the initial state.
		NamesAnomalies: true,
		// bankWhy, the plain model's reason, names the total or the account that is wrong.
		Why: func(s unreadBank, in BankIn, out *BankOut) string {
			switch {
			case !allIntegers(out.Balances):
				return "wrong balance: a balance is not an integer"
			case totalOf(s.balances) != totalOf(out.Balances):
				return "wrong total: " + bankWhy(s.balances, in, out)
			}
			return "wrong balance: " + bankWhy(s.balances, in, out)
		},
	}.Sealed()
}
