package sums

// This file has two checks that look at only one or two reads: of the total of all accounts, and of a counter that
// goes backward. They run before the search, and find the usual bugs even where the search could not get as far as
// the faulty read.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// total returns the sum of the numbers of all cells in terms.
func total(terms []term) (sum int64) {
	for _, t := range terms {
		// Values that were read may be so large that the sum wraps around. That is harmless: totals that differ
		// after wrapping also differ without it.
		sum += t.amount
	}
	return sum
}

// findWrongTotal applies if no operation changes the total of all cells, as with transfers between accounts. It
// refutes a read of all cells that has another total, or returns nil.
func (p *problem) findWrongTotal() *spec.Proof {
	if slices.ContainsFunc(p.effects, func(e effect) bool { return e.resets || total(e.adds) != 0 }) {
		return nil
	}
	var want int64
	for _, n := range p.initial {
		want += n
	}
	// If the initial numbers are unknown, the first read to return gives the total.
	first := -1
	for x, e := range p.effects {
		if p.unknownInitial && len(e.reads) > 0 && (first < 0 || p.v.Ret[x] < p.v.Ret[first]) {
			first = x
			want = total(e.reads)
		}
	}
	for x, e := range p.effects {
		if len(e.reads) == len(p.initial) && total(e.reads) != want {
			const format = "the values read add up to %d, but no update changes the total of %d"
			return arithmeticProof(fmt.Sprintf(format, total(e.reads), want), int32(x))
		}
	}
	return nil
}

// findDecrease applies to a single number that only grows. It refutes two reads of which neither can come first,
// or returns nil. Read a can precede read b only if hard order allows that, and the value after a is at most the
// value that b read. (An operation may both read and add.)
//
// The reads are sorted by value. Each is compared with its neighbor, and with the read that was called last among
// those that are sorted before it.
func (p *problem) findDecrease() *spec.Proof {
	if !p.onlyGrows {
		return nil
	}
	p.assertOnlyGrows()
	valueRead := func(x int32) int64 { return p.effects[x].reads[0].amount }
	valueAfter := func(x int32) int64 { return valueRead(x) + total(p.effects[x].adds) }
	cannotPrecede := func(a, b int32) bool { return valueAfter(a) > valueRead(b) || p.out[b] < p.in[a] }
	reads := slices.DeleteFunc(slices.Clone(p.byIn), func(x int32) bool { return len(p.effects[x].reads) == 0 })
	algo.Sort32StableFunc(reads, func(a, b int32) int {
		return cmp.Or(cmp.Compare(valueRead(a), valueRead(b)), cmp.Compare(valueAfter(a), valueAfter(b)))
	})
	for i, latest := 1, 0; i < len(reads); i++ {
		for _, a := range []int32{reads[i-1], reads[latest]} {
			switch b := reads[i]; {
			case !cannotPrecede(a, b) || !cannotPrecede(b, a):
			case p.out[b] < p.in[a]:
				const format = "the value only grows, but it went back from %d to %d"
				return arithmeticProof(fmt.Sprintf(format, valueAfter(b), valueRead(a)), a, b)
			default:
				const format = "the value only grows, so neither can come first: " +
					"one took it from %d to %d, the other from %d to %d"
				words := fmt.Sprintf(format, valueRead(a), valueAfter(a), valueRead(b), valueAfter(b))
				return arithmeticProof(words, a, b)
			}
		}
		if p.in[reads[i]] > p.in[reads[latest]] {
			latest = i
		}
	}
	return nil
}
