package txn_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// randomPrefixReads returns some writers that append their number to lists, and a reader of a prefix of each list.
func randomPrefixReads(rng *rand.Rand) (txns []isolation.Txn) {
	var lists [3][]int
	for _, writer := range rng.Perm(5) { // the order of the appends is not that of the calls
		t := isolation.Txn{Process: writer, Call: writer, Return: 10 + writer}
		for _, key := range rng.Perm(len(lists))[:1+rng.IntN(2)] {
			lists[key] = append(lists[key], writer+1)
			t.Steps = append(t.Steps, isolation.Step{Kind: isolation.List, Key: key, Value: writer + 1})
		}
		txns = append(txns, t)
	}
	reader := isolation.Txn{Process: 9, Call: 20, Return: 21}
	for _, key := range rng.Perm(len(lists)) {
		prefix := lists[key][:rng.IntN(len(lists[key])+1)]
		reader.Steps = append(reader.Steps, isolation.Step{Kind: isolation.List, Read: true, Key: key, Elems: prefix})
	}
	return append(txns, reader)
}

// isFractured reports whether the last transaction has one append of another and lacks a second. With laterOnly, the
// read that lacks it must be the later one.
func isFractured(txns []isolation.Txn, laterOnly bool) bool {
	reads := txns[len(txns)-1].Steps
	for _, writer := range txns[:len(txns)-1] {
		for i, seen := range reads {
			for j, missed := range reads {
				element := writer.Steps[0].Value
				wrote := slices.ContainsFunc(writer.Steps, func(s isolation.Step) bool { return s.Key == missed.Key })
				if wrote && slices.Contains(seen.Elems, element) && !slices.Contains(missed.Elems, element) &&
					(i < j || !laterOnly) {
					return true
				}
			}
		}
	}
	return false
}

// fractureWarnings counts the warnings of v, apart from the one about session order. These histories have none, since
// each transaction has a process of its own.
func fractureWarnings(v *spec.Verdict) (count int) {
	for _, w := range v.Warnings() {
		if w.Brief != "the order within sessions was not tested" {
			count++
		}
	}
	return count
}

func TestEveryFracturedPassGetsAWarning(t *testing.T) {
	warned := 0
	for seed := range uint64(400) {
		txns := randomPrefixReads(rand.New(rand.NewPCG(seed, 3)))
		s := bind(t, isolation.EDN(txns), "list-append")
		for _, level := range []string{"monotonic-atomic-view", "read-atomic", "transactional-causal"} {
			v := decide(t, s, level, consistency.Options{})
			want := v.Kind == spec.Consistent && isFractured(txns, level == "monotonic-atomic-view")
			if (fractureWarnings(v) > 0) != want {
				t.Fatalf("seed %d, %s: %v with the warnings %v\n%s", seed, level, v.Kind, v.Warnings(), isolation.EDN(txns))
			}
			if want && isolation.Allows(txns, "consistent-view") {
				t.Fatalf("seed %d: the level that the warning names allows\n%s", seed, isolation.EDN(txns))
			}
			warned += fractureWarnings(v)
		}
	}
	if warned < 20 {
		t.Errorf("only %d passes got a warning", warned)
	}
}

// randomSumReads returns some transactions that add a power of two to counters, and a reader that finds the sum of
// some of the additions to each. The sums therefore show which additions they include, as the elements of a list do.
func randomSumReads(rng *rand.Rand) (txns []isolation.Txn) {
	var amounts [3][]int
	for writer := range 4 {
		t := isolation.Txn{Process: writer, Call: writer, Return: 10 + writer}
		for _, key := range rng.Perm(len(amounts))[:1+rng.IntN(2)] {
			amounts[key] = append(amounts[key], 1<<writer)
			t.Steps = append(t.Steps, isolation.Step{Kind: isolation.Counter, Key: key, Value: 1 << writer})
		}
		txns = append(txns, t)
	}
	reader := isolation.Txn{Process: 9, Call: 20, Return: 21}
	for _, key := range rng.Perm(len(amounts)) {
		read := isolation.Step{Kind: isolation.Counter, Read: true, Key: key}
		read.Elems = amounts[key][:rng.IntN(len(amounts[key])+1)]
		for _, amount := range read.Elems {
			read.Value += amount
		}
		reader.Steps = append(reader.Steps, read)
	}
	return append(txns, reader)
}

func TestEveryFracturedSumGetsAWarning(t *testing.T) {
	effort.Slow(t)
	warned := 0
	for seed := range uint64(200) {
		txns := randomSumReads(rand.New(rand.NewPCG(seed, 4)))
		s := bind(t, isolation.EDN(txns), "txn-counter")
		for _, level := range []string{"monotonic-atomic-view", "read-atomic", "transactional-causal"} {
			v := decide(t, s, level, consistency.Options{})
			want := v.Kind == spec.Consistent && isFractured(txns, level == "monotonic-atomic-view")
			if (fractureWarnings(v) > 0) != want {
				t.Fatalf("seed %d, %s: %v, warnings %v\n%s", seed, level, v.Kind, v.Warnings(), isolation.EDN(txns))
			}
			if want && decide(t, s, "consistent-view", consistency.Options{}).Kind != spec.Violation {
				t.Fatalf("seed %d: the level that the warning names allows\n%s", seed, isolation.EDN(txns))
			}
			warned += fractureWarnings(v)
		}
	}
	if warned < 20 {
		t.Errorf("only %d passes got a warning", warned)
	}
}
