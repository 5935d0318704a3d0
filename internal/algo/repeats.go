package algo

import "slices"

// Repeats finds a name that comes twice, as among the fields of an object. It allocates nothing for a few names, and
// takes linear time for many.
type Repeats struct {
	few  [16]string
	n    int // how many of few are there
	many map[string]bool
}

// Again adds name and reports whether it was there.
func (r *Repeats) Again(name string) bool {
	switch {
	case r.many != nil:
		known := r.many[name]
		r.many[name] = true
		return known
	case slices.Contains(r.few[:r.n], name):
		return true
	case r.n < len(r.few):
		r.few[r.n] = name
		r.n++
		return false
	}
	r.many = map[string]bool{name: true}
	for _, n := range r.few {
		r.many[n] = true
	}
	return false
}
