package history

// This file is about rewrites. A rewrite is an operation whose result shows that it stored the value which it found,
// such as a successful compare-and-set from 1 to 1. Its model may call it read-only, but the store handles it as a
// write. So it is a write to every level and oracle, and cannot be stale. But a replica that lacks it still has the
// latest value, so no read is stale for missing it.

import "slices"

// IsRewrite reports whether a read-only operation with this effect is a rewrite. A delete that finds no key is none,
// and neither is an operation that concerns no data.
func (e Effect) IsRewrite() bool {
	stores := e.Stores != Absent || e.Change == Writes
	return stores && e.Removal != Removes && !e.Incidental
}

// IsRewrite reports whether View.Rewrite marks operation i.
func (v *View) IsRewrite(i int32) bool { return v.Rewrite != nil && v.Rewrite[i] }

// MakesVersion reports whether operation i is a write that a read can miss. v.Read must not be nil.
func (v *View) MakesVersion(i int32) bool { return !v.Read[i] && !v.IsRewrite(i) }

// WithRewritesAsReads returns the View in which every write makes a version. That is v itself if it has no rewrites.
func (v *View) WithRewritesAsReads() *View {
	if !slices.Contains(v.Rewrite, true) {
		return v
	}
	w := *v
	w.Rewrite = nil
	w.Read = make([]bool, v.N)
	for i := range int32(v.N) {
		w.Read[i] = !v.MakesVersion(i)
	}
	return &w
}
