//go:build !invariants

package invariant

// Enabled says whether assertions are checked. They are only in a build with the tag "invariants".
const Enabled = false
