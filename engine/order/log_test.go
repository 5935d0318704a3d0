package order

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon/engine/history"
)

// randomLog returns a View with two keys and a pending write, and a position from -5 to 9 for most of its operations.
func randomLog(r *rand.Rand) (*history.View, []int64) {
	h := &history.Of[int, int]{}
	var read []bool
	var positions []int64
	for i := range 10 {
		op := history.Op[int, int]{Process: i, Key: fmt.Sprint(r.IntN(2)), Invoke: 1, Return: 2, Outcome: history.OK}
		if i == 0 || r.IntN(5) == 0 {
			op.Outcome = history.Info
		}
		h.Ops = append(h.Ops, op)
		read = append(read, op.Outcome == history.OK && r.IntN(2) == 0)
		positions = append(positions, r.Int64N(15)-5)
		if r.IntN(6) == 0 {
			positions[i] = InNever
		}
	}
	v := history.NewView(h)
	v.Read = read
	return v, positions
}

func TestFreePositionsEqualCounting(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 70))
	batches := 0
	const cases = 2000
	for range cases {
		v, positions := randomLog(r)
		oracle := Oracle{Name: "log", AllKeys: r.IntN(2) == 0, Order: func(_ *history.View, r *Rules) error {
			r.Logs = append(r.Logs, Log{Position: positions, OwnPositions: true})
			return nil
		}}
		rules := NewRules(v)
		if err := oracle.Apply(rules); err != nil {
			t.Fatal(err)
		}
		log := &rules.Logs[0]
		// writesAt counts the completed writes at a position of the log that op is in.
		writesAt := func(op int32, position int64) (n int) {
			for other := range int32(v.N) {
				inLog := oracle.AllKeys || v.Key[other] == v.Key[op]
				if inLog && !v.Read[other] && !v.Info[other] && positions[other] == position {
					n++
				}
			}
			return n
		}
		hasBatch := false
		for op := range int32(v.N) {
			if v.Info[op] || positions[op] == InNever {
				if log.FreeUpTo(op) != InNever {
					t.Fatalf("operation %d has no position, but FreeUpTo is %d", op, log.FreeUpTo(op))
				}
				continue
			}
			hasBatch = hasBatch || writesAt(op, positions[op]) > 1
			count := log.FreeUpTo(op)
			for position := positions[op] + 1; position < 12; position++ {
				if writesAt(op, position) > 0 {
					continue
				}
				count++
				if got := log.FreePosition(v.Key[op], count); got != position {
					t.Fatalf("positions %v: after operation %d, the free position %d is given as %d",
						positions, op, position, got)
				}
			}
		}
		if log.OwnPositions == hasBatch {
			t.Fatalf("positions %v: OwnPositions is %v", positions, log.OwnPositions)
		}
		if hasBatch {
			batches++
		}
	}
	if 10*batches < cases || 10*batches > 9*cases {
		t.Errorf("%d of %d logs have a batch", batches, cases)
	}
}
