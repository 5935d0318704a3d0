package sums

// Checks of one or two reads. They find the usual bugs even where the search could
// not get as far as the read.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/algo"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

func total(terms []term) (sum int64) {
	for _, t := range terms {
		sum += t.n // may wrap around: totals that differ then still do without it
	}
	return sum
}

// wrongTotal refutes a read of all cells whose total is not the initial one though
// no operation changes the total.
func (p *problem) wrongTotal() *spec.Proof {
	if slices.ContainsFunc(p.ops, func(e effect) bool { return e.resets || total(e.adds) != 0 }) {
		return nil
	}
	var want int64
	for _, n := range p.initial {
		want += n
	}
	first := -1 // the read that stands for the initial numbers
	for x, e := range p.ops {
		if p.blind && len(e.sees) > 0 && (first < 0 || p.v.Ret[x] < p.v.Ret[first]) {
			first, want = x, total(e.sees)
		}
	}
	for x, e := range p.ops {
		if len(e.sees) == len(p.initial) && total(e.sees) != want {
			return proof(fmt.Sprintf("the values read add up to %d, but no update changes the total of %d", total(e.sees), want), int32(x))
		}
	}
	return nil
}

// outOfBounds refutes a read that is too large or too small. At most it
// finds the increases that do not follow it and the decreases that precede it; at
// least, the reverse. Unknown initial numbers have the bounds that the first read gives.
func (p *problem) outOfBounds() *spec.Proof {
	if slices.ContainsFunc(p.ops, func(e effect) bool { return e.resets }) {
		return nil
	}
	byOut := order.Places(p.rank, p.v.N)
	var first *spec.Proof
	for _, sign := range []int64{1, -1} {
		room := p.room(byOut, sign)
		if k := slices.IndexFunc(byOut, func(r int32) bool { return len(p.ops[r].sees) > 0 }); p.blind && k >= 0 {
			initial := p.room(byOut, -sign)[byOut[k]]
			for _, terms := range room {
				for i := range terms {
					terms[i] += initial[i]
				}
			}
		}
		for _, r := range byOut {
			i := slices.IndexFunc(room[r], func(n int64) bool { return n < 0 })
			if i >= 0 && (first == nil || p.rank[r] < p.rank[first.Ops[0]]) {
				first = p.beyond(r, p.ops[r].sees[i], sign*room[r][i])
			}
		}
	}
	return first
}

// room says, by read and term, how much more it could have found; with sign -1, less.
func (p *problem) room(byOut []int32, sign int64) [][]int64 {
	room := make([][]int64, p.v.N)
	// sweep gives each read the amounts of one sign that count for it.
	sweep := func(reads, adds []int32, up bool, counts func(u, r int32) bool) {
		sum := make([]int64, len(p.initial))
		for _, r := range reads {
			p.budget.Check()
			for ; len(adds) > 0 && counts(adds[0], r); adds = adds[1:] {
				for _, t := range p.ops[adds[0]].adds {
					if (sign*t.n > 0) == up {
						sum[t.cell] += sign * t.n
					}
				}
			}
			for i, t := range p.ops[r].sees {
				if up {
					room[r] = append(room[r], sign*(p.initial[t.cell]-t.n))
				}
				room[r][i] += sum[t.cell]
			}
		}
	}
	sweep(byOut, p.byIn, true, func(u, r int32) bool { return p.in[u] <= p.out[r] })
	sweep(p.byIn, byOut, false, func(u, r int32) bool { return p.out[u] < p.in[r] })
	return room
}

// beyond refutes r, which found t where the bound is t.n+off.
func (p *problem) beyond(r int32, t term, off int64) *spec.Proof {
	what, bound := "the value", "at most"
	if len(p.keys) > 1 {
		what = "key " + p.keys[t.cell].Label()
	}
	if off > 0 {
		bound = "at least"
	}
	return proof(fmt.Sprintf("%s was found at %d, but it was %s %d, however the concurrent and pending updates turned out", what, t.n, bound, t.n+off), r)
}

// backward refutes two reads of a single number that only grows. a can come before b
// only if it leaves no more than b finds, and hard order allows it.
func (p *problem) backward() *spec.Proof {
	if len(p.initial) != 1 || slices.ContainsFunc(p.ops, func(e effect) bool { return e.resets || total(e.adds) < 0 }) {
		return nil
	}
	finds := func(x int32) int64 { return p.ops[x].sees[0].n }
	leaves := func(x int32) int64 { return finds(x) + total(p.ops[x].adds) }
	cannotPrecede := func(a, b int32) bool { return leaves(a) > finds(b) || p.out[b] < p.in[a] }
	reads := slices.DeleteFunc(slices.Clone(p.byIn), func(x int32) bool { return len(p.ops[x].sees) == 0 })
	algo.Sort32StableFunc(reads, func(a, b int32) int {
		return cmp.Or(cmp.Compare(finds(a), finds(b)), cmp.Compare(leaves(a), leaves(b)))
	})
	for i, latest := 1, 0; i < len(reads); i++ {
		for _, a := range []int32{reads[i-1], reads[latest]} {
			switch b := reads[i]; {
			case !cannotPrecede(a, b) || !cannotPrecede(b, a):
			case p.out[b] < p.in[a]:
				return proof(fmt.Sprintf("the value only grows, but it went back from %d to %d", leaves(b), finds(a)), a, b)
			default:
				return proof(fmt.Sprintf("the value only grows, so neither can come first: one took it from %d to %d, the other from %d to %d",
					finds(a), leaves(a), finds(b), leaves(b)), a, b)
			}
		}
		if p.in[reads[i]] > p.in[reads[latest]] {
			latest = i
		}
	}
	return nil
}
