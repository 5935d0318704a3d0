//go:build invariants

package invariant

// Enabled says whether assertions are checked. This build has the tag "invariants".
const Enabled = true
