package ondemand

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// tableOf returns a table in which the keys "0", "1" and so on have these values, and the value n has the number n.
func tableOf(values int, initial ...int) *Table {
	t := NewTable(func(func(string, any) bool) {}, nil)
	for value := 1; value < values; value++ {
		t.Number(value)
	}
	for key, value := range initial {
		t.Key(fmt.Sprint(key))
		t.initial = append(t.initial, int32(value))
	}
	return t
}

// Equal states must have one number however they were reached, and an old state must keep its values.
func TestStatesEqualPlainMaps(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	// These keys lie at several depths of a trie, and some on the path to others. The first two exist at the start.
	keys := []int32{0, 1, 7, 8, 57, 100_000}
	s := &Service{Table: tableOf(3, 1, 2)}
	plainOf := map[int32]map[int32]int32{InitialState: {0: 1, 1: 2}}
	numberOf := map[string]int32{fmt.Sprint(plainOf[InitialState]): InitialState}
	states := []int32{InitialState}
	for range 10_000 {
		state := states[rng.IntN(len(states))]
		plain := maps.Clone(plainOf[state])
		var changes []Change
		for range rng.IntN(4) {
			c := Change{Key: keys[rng.IntN(len(keys))], Value: rng.Int32N(3)}
			changes = append(changes, c)
			plain[c.Key] = c.Value
		}
		maps.DeleteFunc(plain, func(_, value int32) bool { return value == Absent })
		next := s.After(state, changes)
		if known, isKnown := numberOf[fmt.Sprint(plain)]; isKnown && known != next {
			t.Fatalf("%v has the numbers %d and %d", plain, known, next)
		}
		if other, isKnown := plainOf[next]; isKnown && !maps.Equal(other, plain) {
			t.Fatalf("%v and %v have the same number", plain, other)
		}
		numberOf[fmt.Sprint(plain)] = next
		plainOf[next] = plain
		states = append(states, next)
	}
	for state, plain := range plainOf {
		for _, key := range append(keys, 2, 9, 399) {
			if got := s.ValuesIn(state)(key); got != plain[key] {
				t.Fatalf("key %d has the value %d in %v", key, got, plain)
			}
		}
	}
}

func TestExistingKeysAreSortedAsTheTableGrows(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	table := tableOf(2)
	exists := map[string]bool{}
	for range 100 {
		for range rng.IntN(4) {
			name := fmt.Sprint(rng.IntN(300))
			if table.Key(name)%3 != 0 {
				exists[name] = true
			}
		}
		var got []string
		for name := range table.Existing(func(key int32) int32 { return min(key%3, 1) }) {
			got = append(got, name)
		}
		if want := slices.Sorted(maps.Keys(exists)); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	}
}
