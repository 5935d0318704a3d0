//go:build full

package effort

import "testing"

// If the tag went unnoticed, the full run would skip every slow test and still pass.
func TestFullRunSkipsNothing(t *testing.T) {
	if !hasFullTag() || Quick() {
		t.Error("the tests were built with the tag full, but slow tests are skipped")
	}
}
