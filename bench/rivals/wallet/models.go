package main

import (
	"hash/maphash"
	"slices"
	"strconv"

	"github.com/anishathalye/porcupine"

	"pinyon/engine/spec"
)

const (
	accounts       = 200
	initialBalance = 100
)

// request is a transfer, or else asks for the balance of from.
type request struct {
	isTransfer       bool
	from, to, amount int
}

// The results of a transfer.
const (
	refused = iota
	accepted
)

// balances is the whole state, in the form that is cheapest to copy, compare and hash.
type balances [accounts]int16

func initialBalances() balances { return balances(slices.Repeat([]int16{initialBalance}, accounts)) }

// apply changes b, and returns the result.
func (b *balances) apply(r request) int {
	switch {
	case !r.isTransfer:
		return int(b[r.from])
	case int(b[r.from]) < r.amount:
		return refused
	}
	b[r.from] -= int16(r.amount)
	b[r.to] += int16(r.amount)
	return accepted
}

// porcupineModel cannot be partitioned, since a transfer may join any two accounts.
func porcupineModel() porcupine.Model {
	seed := maphash.MakeSeed()
	return porcupine.Model{
		Init: func() any { return initialBalances() },
		Hash: func(state any) uint64 { return maphash.Comparable(seed, state.(balances)) },
		Step: func(state, in, out any) (bool, any) {
			next := state.(balances)
			r := in.(request)
			isLegal := next.apply(r) == out.(int)
			if !isLegal || !r.isTransfer {
				return isLegal, state // which saves an allocation
			}
			return true, next
		},
	}
}

// onDemandModel is the same wallet for Pinyon, with a key for each account.
func onDemandModel() spec.Model[map[string]int, request, int] {
	var names [accounts]string
	initial := map[string]int{}
	for account := range names {
		names[account] = strconv.Itoa(account)
		initial[names[account]] = initialBalance
	}
	m := spec.ApplyOnDemand(func(keys spec.Keys[int], r request) int {
		balance := keys.Get(names[r.from])
		switch {
		case !r.isTransfer:
			return balance
		case balance < r.amount:
			return refused
		}
		keys.Set(names[r.from], balance-r.amount)
		keys.Set(names[r.to], keys.Get(names[r.to])+r.amount)
		return accepted
	})
	m.Init = func() map[string]int { return initial }
	m.ReadOnly = func(r request, _ *int) bool { return !r.isTransfer }
	return m
}
