// This program checks a history file with an oracle that is written in Go.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"

	"pinyon"
	"pinyon/engine/order"
)

// hints has a field for each hint. A pointer is nil if the operation lacks that hint.
type hints struct {
	Epoch   int
	Slot    *int // of a write
	Applied *int // of a read
}

// The oracle looks at neither inputs nor outputs, so their types are any.
type operation = pinyon.Operation[any, any, hints]

// position numbers the operations of an epoch. A read that has applied slot 7 comes after the write in slot 7.
func position(h hints) int {
	if h.Slot != nil {
		return *h.Slot * 2
	}
	return *h.Applied*2 + 1
}

func compare(a, b operation) pinyon.Ordering {
	switch cmp.Or(cmp.Compare(a.Hints.Epoch, b.Hints.Epoch), cmp.Compare(position(a.Hints), position(b.Hints))) {
	case -1:
		return pinyon.HardBefore
	case +1:
		return pinyon.HardAfter
	}
	return pinyon.Unordered
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run . HISTORY")
	}
	tally := pinyon.NewOracle("tally-go", compare)
	tally.Transitive = true // as any comparison of numbers is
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
