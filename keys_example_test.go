package pinyon_test

import (
	"context"
	"fmt"

	"pinyon"
	"pinyon/engine/history"
)

func ExampleApplyOnDemand() {
	type request struct {
		op       string // "transfer", or "balance" of from
		from, to string
		amount   int
	}
	// Each call returns the balance of from, after the call.
	wallet := pinyon.ApplyOnDemand(func(balances pinyon.Keys[int], r request) int {
		if r.op == "transfer" && balances.Get(r.from) >= r.amount {
			balances.Set(r.from, balances.Get(r.from)-r.amount)
			balances.Set(r.to, balances.Get(r.to)+r.amount)
		}
		return balances.Get(r.from)
	})
	wallet.Init = func() map[string]int { return map[string]int{"ann": 100, "bob": 100, "cy": 100} }
	wallet.ReadOnly = func(r request, _ *int) bool { return r.op == "balance" }

	for _, balance := range []int{130, 110} { // 110 lacks the transfer from bob
		h := &history.Of[request, int]{Ops: []history.Op[request, int]{
			{Process: 0, F: "transfer", In: request{"transfer", "ann", "cy", 10}, Out: 90, Invoke: 0, Return: 10},
			{Process: 1, F: "transfer", In: request{"transfer", "bob", "cy", 20}, Out: 80, Invoke: 5, Return: 15},
			{Process: 0, F: "balance", In: request{op: "balance", from: "cy"}, Out: balance, Invoke: 20, Return: 30},
		}}
		r, err := pinyon.Check(context.Background(), h, wallet, pinyon.Options{})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(balance, r.Kind)
	}
	// Output:
	// 130 consistent
	// 110 violation
}
