package paths

import (
	"cmp"
	"slices"

	"pinyon/internal/algo"
)

// fill gives each write the earliest slot that the order allows, and each read
// the first place at which its version is there. line starts with the initial
// value.
func (s *stale) fill(line []int32) Answer {
	slot := make([]int64, len(line))
	reads := make([][]int32, len(line)) // by place: what stands behind the write there
	at := make([]int64, s.v.N)
	for i, w := range line {
		slot[i] = s.writes[w].in
		if i > 0 {
			slot[i] = max(slot[i], slot[i-1])
		}
		if i >= s.k {
			slot[i] = max(slot[i], s.writes[line[i-s.k]].hold)
		}
	}
	stand := func(x int32, p int) { // at place p or later
		at[x] = max(s.in[x], slot[p])
		for p+1 < len(line) && slot[p+1] < at[x] {
			p++
		}
		reads[p] = append(reads[p], x)
	}
	for p, w := range line {
		for _, r := range s.writes[w].readers {
			stand(r, p)
		}
	}
	for i, x := range s.aside.ops {
		p, _ := slices.BinarySearch(slot, s.in[x])
		p = max(p-1, 0)
		for p < len(line) && !s.lacks(line, p, s.aside.avoid[i]) {
			p++
		}
		if p == len(line) || max(s.in[x], slot[p]) > s.out[x] {
			return cannotTell(misplaced)
		}
		stand(x, p)
	}
	var whole []int32
	for p, w := range line {
		if p > 0 {
			whole = append(whole, s.writes[w].op)
		}
		algo.Sort32StableFunc(reads[p], func(a, b int32) int { return cmp.Compare(at[a], at[b]) })
		whole = append(whole, reads[p]...)
	}
	return accept(whole)
}

// lacks reports whether one of the last versions at place p is another value.
func (s *stale) lacks(line []int32, p int, value int32) bool {
	for q := p; q >= 0 && q > p-s.k; q-- {
		if s.value(line[q]) != value {
			return true
		}
	}
	return false
}

// value is what a write leaves.
func (s *stale) value(w int32) int32 {
	if op := s.writes[w].op; op >= 0 {
		return s.can.Tokens.Write(op)
	}
	return s.initial
}
