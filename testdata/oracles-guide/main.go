// This program checks a history file with an oracle that is written in Go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"slices"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/order"
)

// position returns the place of an operation in Tally's order. ok is false if it lacks a hint.
// A place is three numbers: the epoch, the slot, and a tie-breaker. The tie-breaker is 0 for a
// write and 1 for a read, so a read that has applied slot 7 comes after the write in slot 7.
func position(v *history.View, op int32) (place []int64, ok bool) {
	epoch, hasEpoch := v.Hints["epoch"].Int(op)
	if slot, isWrite := v.Hints["slot"].Int(op); isWrite {
		return []int64{epoch, slot, 0}, hasEpoch
	}
	applied, isRead := v.Hints["applied"].Int(op)
	return []int64{epoch, applied, 1}, hasEpoch && isRead
}

// addOrder tells Pinyon which operations must come before which.
func addOrder(v *history.View, rules *order.Rules) error {
	rules.AddHard("log order", &order.Pair{
		Before: func(a, b int32) bool {
			first, okA := position(v, a)
			second, okB := position(v, b)
			return okA && okB && slices.Compare(first, second) < 0
		},
		Reason: func(a, b int32) string {
			first, _ := position(v, a)
			second, _ := position(v, b)
			return fmt.Sprintf("position %v < %v", first, second)
		},
	})
	return nil
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run . HISTORY")
	}
	tally := order.Oracle{Name: "tally-go", Hints: []string{"epoch", "slot", "applied"}, Order: addOrder}
	options := pinyon.Options{Definitions: pinyon.Definitions{Oracles: []order.Oracle{tally}}}
	result, err := pinyon.CheckFile(context.Background(), os.Args[1], options)
	if err != nil {
		log.Fatal(err) // There is no verdict: the file or the oracle has a mistake.
	}
	fmt.Println(result) // The verdict, with an explanation if it is a violation.
	if result.Kind != pinyon.Consistent {
		os.Exit(1)
	}
}
