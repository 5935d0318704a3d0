package jit

import "testing"

// LimitFirstJoin lets the first rounds of a Product give a listing only so many rows, until the test ends.
func LimitFirstJoin(t *testing.T, rows int64) {
	usual := firstJoinedRows
	firstJoinedRows = rows
	t.Cleanup(func() { firstJoinedRows = usual })
}
