package models

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// isPossible tries every order of the changes that respects their times. inState says whether the row is in the state.
func isPossible(changes []rowChange, inState bool) bool {
	for i, next := range changes {
		waits := slices.ContainsFunc(changes, func(other rowChange) bool { return other.to < next.from })
		if waits || next.role.needs() && inState {
			continue
		}
		if isPossible(slices.Delete(slices.Clone(changes), i, i+1), next.role == leavesState || next.role == entersState) {
			return true
		}
	}
	return len(changes) == 0
}

func TestExcessOfRowChangesIsImpossible(t *testing.T) {
	roles := []rowRole{undoesState, undoesState, entersState, entersState, leavesState, needsUndone}
	rng := rand.New(rand.NewPCG(1, 2))
	found, missed := 0, 0
	for round := range 10000 {
		isSerial := round%4 == 0
		changes := make([]rowChange, 2+rng.IntN(6))
		for i := range changes {
			from := rng.Int64N(12)
			changes[i] = rowChange{op: i, role: roles[rng.IntN(len(roles))], from: from, to: from + rng.Int64N(6)}
			if isSerial {
				changes[i].from = int64(i)
				changes[i].to = int64(i)
			}
		}
		excess := findExcess(changes, 0)
		possible := isPossible(changes, false)
		switch {
		case excess == nil && countRole(changes, entersState)-countRole(changes, undoesState) > 1:
			t.Fatalf("%v: the entries outnumber the undos, but no excess was found", changes)
		case excess == nil && !possible && isSerial:
			t.Fatalf("%v is serial and impossible, but no excess was found", changes)
		case excess == nil && !possible:
			missed++
		case excess == nil:
		case possible:
			t.Fatalf("%v is possible, but has the excess %v", changes, excess)
		case len(excess)-2*countRole(excess, undoesState) < 2 || isPossible(excess, false):
			t.Fatalf("%v: %v has enough undos", changes, excess)
		default:
			found++
		}
	}
	t.Logf("counting found %d impossible cases, and missed %d", found, missed)
	if found < 1000 || missed*20 > found {
		t.Errorf("counting found only %d impossible cases, and missed %d", found, missed)
	}
}
