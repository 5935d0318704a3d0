package order

import (
	"slices"

	"pinyon/internal/algo"
)

// Intervals decides whether all hard order of r is one interval order, and
// returns it: a comes before b exactly when out[a] < in[b], with in[a] <=
// out[a] for every operation, and no operation without an answer comes before
// any. It is so when one clock over all operations orders whatever the other
// sources do; most often that is real time, with the sessions inside it. Where
// ok is true there is no circle. The slices are those of the clock and must
// not be changed.
//
// The question is decided exactly, in O(n log n) for every pair of clocks.
// Where it is not so (a session edge at a tie or within the clock error, an
// oracle, a level that orders some pairs only) ok is false.
func Intervals(r *Rules) (in, out []int64, ok bool) {
	n := r.View.N
	clocks := make([]*Clock, len(r.Hard))
	for i, s := range r.Hard {
		c, isClock := s.Relation.(*Clock)
		if !isClock {
			return nil, nil, false
		}
		clocks[i] = c
	}
	if len(clocks) == 0 {
		return slices.Repeat([]int64{InNever}, n), slices.Repeat([]int64{OutNever}, n), true
	}
	for _, c := range clocks {
		if c.interval(r.View.Info) && !slices.ContainsFunc(clocks, func(d *Clock) bool { return d != c && !c.covers(d) }) {
			return c.In, c.Out, true
		}
	}
	return nil, nil, false
}

// interval reports whether the clock alone orders the operations as intervals.
func (c *Clock) interval(info []bool) bool {
	for i := range c.Out {
		if c.In[i] > c.Out[i] || info[i] && c.Out[i] != OutNever {
			return false
		}
		if c.Within != nil && (c.Within[i] < 0 || c.Within[i] != c.Within[0]) {
			return false
		}
	}
	return true
}

// covers reports whether every edge of d is one of c, a clock over all
// operations. In each group of d the operations are visited by In; of those
// that precede the visited one, the greatest Out of c decides for all. The two
// greatest are kept, for an operation does not precede itself.
func (c *Clock) covers(d *Clock) bool {
	if covers, known := c.coversQueues(d); known {
		return covers
	}
	// Clocks that disagree usually do so about two neighbors, or two operations far apart, which saves the sorting.
	for b := int32(1); int(b) < len(d.In); b++ {
		for _, a := range [...]int32{b - 1, b / 2} {
			if d.Precedes(a, b) && c.Out[a] >= c.In[b] {
				return false
			}
		}
	}
	for _, group := range d.members() {
		byOut := slices.Clone(group)
		SortBy(byOut, d.Out)
		SortBy(group, d.In)
		first, second, next := int32(-1), int32(-1), 0
		for _, b := range group {
			for ; next < len(byOut) && d.Out[byOut[next]] < d.In[b]; next++ {
				switch a := byOut[next]; {
				case first < 0 || c.Out[a] > c.Out[first]:
					first, second = a, first
				case second < 0 || c.Out[a] > c.Out[second]:
					second = a
				}
			}
			last := first
			if last == b {
				last = second
			}
			if last >= 0 && c.Out[last] >= c.In[b] {
				return false
			}
		}
	}
	return true
}

// coversQueues is covers where the operations of each group of d follow each other
// as they stand in the View, as those of sessions mostly do: one pass, and nothing
// is sorted. It is not known where they do not.
func (c *Clock) coversQueues(d *Clock) (covers, known bool) {
	if d.Within == nil {
		return false, false
	}
	within, n := dense(d.Within)
	last := earliestTimes(n) // by group: the greatest In, or Out of what precedes anything
	ends := earliestTimes(n) // by group: the greatest Out on c of what precedes anything
	covers = true
	for x, g := range within {
		in, out := d.In[x], d.Out[x]
		if g < 0 || in == InNever && out == OutNever {
			continue
		}
		if in <= last[g] || out < in || c.Out[x] == InNever {
			return false, false
		}
		covers = covers && (ends[g] == InNever || ends[g] < c.In[x])
		if last[g] = in; out != OutNever {
			last[g], ends[g] = out, max(ends[g], c.Out[x])
		}
	}
	return covers, true
}

// members lists the operations of each group of the clock.
func (c *Clock) members() [][]int32 {
	if c.Within == nil {
		return [][]int32{algo.Identity(len(c.Out))}
	}
	within, n := dense(c.Within)
	lists := algo.GroupIndexes(int(n), within)
	return lists.NonEmpty()
}

// dense returns groups numbered below n, where n is not far above their count;
// those that are so already stay as they are.
func dense(within []int32) (numbers []int32, n int32) {
	for _, w := range within {
		n = max(n, w+1)
	}
	if int(n) <= 4*len(within)+64 {
		return within, n
	}
	numbers = make([]int32, len(within))
	known := map[int32]int32{}
	for i, w := range within {
		numbers[i] = -1
		if w >= 0 {
			numbers[i], _ = algo.Number(known, w)
		}
	}
	return numbers, int32(len(known))
}

// earliestTimes returns InNever for each of so many groups. Every key of a history needs several such lists. The
// compiler inlines this function, so a short list stays on the caller's stack.
func earliestTimes(groups int32) []int64 {
	times := append(make([]int64, 0, 64), make([]int64, groups)...)
	for g := range times {
		times[g] = InNever
	}
	return times
}
