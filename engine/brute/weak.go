package brute

import (
	"slices"

	"pinyon/internal/leveldef"
)

// weak: every answered operation that saw something saw, by itself, a write of
// its value that was not invoked after it returned, with no other answered
// write of the key between the two in real time; or the initial value, with no
// answered write before it.
func (r *registers) weak() bool {
	v := r.view
	before := func(a, b int32) bool { return a != b && leveldef.Before(v, a, b) }
	for x := range r.n {
		if !r.looks[x] || v.Info[x] {
			continue
		}
		if !slices.ContainsFunc(append([]int32{nobody}, r.updates...), func(w int32) bool {
			if w == x || w != nobody && (v.Key[w] != v.Key[x] || before(x, w)) || !r.fits(x, w) {
				return false
			}
			return !slices.ContainsFunc(r.updates, func(z int32) bool {
				return z != x && z != w && v.Key[z] == v.Key[x] && (w == nobody || before(w, z)) && before(z, x)
			})
		}) {
			return false
		}
	}
	return true
}
