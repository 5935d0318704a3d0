package sums

// Two checks of single reads. They find the usual bugs even where the search could
// not get as far as the read.

import (
	"slices"

	"pinyon/engine/order"
)

func total(terms []term) (sum int64) {
	for _, t := range terms {
		sum += t.n // may wrap around: totals that differ then still do without it
	}
	return sum
}

// wrongTotal returns a read of all cells whose total is not the initial one though
// no operation changes the total, or -1.
func (p *problem) wrongTotal() int32 {
	if slices.ContainsFunc(p.ops, func(e effect) bool { return e.resets || total(e.adds) != 0 }) {
		return -1
	}
	var want int64
	for _, n := range p.initial {
		want += n
	}
	return int32(slices.IndexFunc(p.ops, func(e effect) bool { return len(e.sees) == len(p.initial) && total(e.sees) != want }))
}

// outOfBounds returns a read that is too large or too small, or -1. At most it
// finds the increases that do not follow it and the decreases that precede it; at
// least, the reverse.
func (p *problem) outOfBounds() int32 {
	if slices.ContainsFunc(p.ops, func(e effect) bool { return e.resets }) {
		return -1
	}
	byOut := order.Places(p.rank, p.v.N)
	for _, sign := range []int64{1, -1} {
		room := make([][]int64, p.v.N) // by read and term
		// sweep gives each read the amounts of one sign that count for it.
		sweep := func(reads, adds []int32, up bool, counts func(u, r int32) bool) {
			sum := make([]int64, len(p.initial))
			for _, r := range reads {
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
		if r := slices.IndexFunc(room, func(room []int64) bool { return len(room) > 0 && slices.Min(room) < 0 }); r >= 0 {
			return int32(r)
		}
	}
	return -1
}
