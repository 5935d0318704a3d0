package algo

import "slices"

// Ring is a doubly linked list of numbers, whose removals can be undone in reverse order (Knuth, "Dancing Links",
// 2000). A number that was never in the list links to itself, so removing it changes nothing.
type Ring struct {
	next, previous []int32
	// End is an extra entry that stands before the first number and after the last.
	End int32
}

// NewRing returns the list of members. It has room for the numbers below n.
func NewRing(n int, members []int32) Ring {
	r := Ring{next: Identity(n + 1), previous: Identity(n + 1), End: int32(n)}
	for _, x := range members {
		r.Append(x)
	}
	return r
}

// Fill makes r the list of all numbers below n, and reuses its memory.
func (r *Ring) Fill(n int) {
	r.next = slices.Grow(r.next[:0], n+1)[:n+1]
	r.previous = slices.Grow(r.previous[:0], n+1)[:n+1]
	r.End = int32(n)
	for x := range r.End {
		r.next[x] = x + 1
		r.previous[x+1] = x
	}
	r.next[n] = 0
	r.previous[0] = r.End
}

// First returns the first number, or End if the list is empty.
func (r *Ring) First() int32 { return r.next[r.End] }

// Next returns the number after x, or End.
func (r *Ring) Next(x int32) int32 { return r.next[x] }

// Append adds x after the last number.
func (r *Ring) Append(x int32) {
	r.previous[x] = r.previous[r.End]
	r.next[x] = r.End
	r.Restore(x)
}

// Remove takes x out of the list.
func (r *Ring) Remove(x int32) {
	r.next[r.previous[x]] = r.next[x]
	r.previous[r.next[x]] = r.previous[x]
}

// Restore undoes the removal of x, which has kept its own links.
func (r *Ring) Restore(x int32) {
	r.next[r.previous[x]] = x
	r.previous[r.next[x]] = x
}
