package pinyon_test

import (
	"context"
	"fmt"
	"slices"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
)

// anyOfTheLast is linearizability, except that a read may return any of the last k values of its register.
func anyOfTheLast(k int) consistency.Level {
	linearizable, _ := consistency.LookupLevel("linearizable")
	isLegal := func(earlier []int, read pinyon.Operation[any, int, struct{}]) bool {
		return slices.Contains(earlier, read.Output)
	}
	return consistency.Level{
		Name:     fmt.Sprint("any-of-the-last-", k),
		Order:    linearizable.Order,
		Validity: pinyon.NewValidity("recent", k, isLegal),
		Local:    true, // each key can be checked alone
	}
}

func ExampleNewValidity() {
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{F: "write", In: call{write: true, value: 1}, Invoke: 0, Return: 10},
		{F: "write", In: call{write: true, value: 2}, Invoke: 20, Return: 30},
		{F: "read", Out: 1, Invoke: 40, Return: 50},
	}}
	for _, k := range []int{1, 2} {
		options := pinyon.Options{Definitions: pinyon.Definitions{Level: anyOfTheLast(k)}}
		result, err := pinyon.Check(context.Background(), h, register, options)
		fmt.Println(k, result.Kind, err)
	}
	// Output:
	// 1 violation <nil>
	// 2 consistent <nil>
}
