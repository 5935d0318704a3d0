package jsonstate

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
)

// randomValue returns the compact JSON of a random value, with the members of its objects in a random order.
func randomValue(r *rand.Rand, depth int) string {
	scalars := []string{`null`, `true`, `1`, `1.0`, `-0.0`, `123456789012345678901234567890`, `1e400`,
		`""`, `"a,b"`, `"\""`, `"\\"`, `"{[:"`, `"}]"`}
	var parts []string
	switch kind := r.IntN(3); {
	case kind == 0 || depth == 0:
		return scalars[r.IntN(len(scalars))]
	case kind == 1:
		for range r.IntN(4) {
			parts = append(parts, randomValue(r, depth-1))
		}
		return "[" + strings.Join(parts, ",") + "]"
	}
	names := []string{`"$set"`, `"a"`, `"b,\""`, `"c:{"`}
	for _, i := range r.Perm(len(names))[:r.IntN(len(names)+1)] {
		parts = append(parts, names[i]+":"+randomValue(r, depth-1))
	}
	return "{" + strings.Join(parts, ",") + "}"
}

// Package json also sorts members, and with UseNumber keeps the digits of numbers.
func TestSortMembersAgreesWithPackageJSON(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		text := randomValue(r, 4)
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		var value any
		if err := decoder.Decode(&value); err != nil {
			t.Fatal(err)
		}
		want, _ := json.Marshal(value)
		if got, err := SortMembers(text); err != nil || got != string(want) {
			t.Fatalf("SortMembers(%s) = %s, %v; want %s", text, got, err, want)
		}
	}
}
