package cli

import "testing"

// TestWorse: statuses outrank one another as `pinyon help exit-codes` says.
func TestWorse(t *testing.T) {
	for i, a := range outranks {
		for _, b := range outranks[i:] {
			if Worse(a, b) != a || Worse(b, a) != a {
				t.Errorf("%d and %d: got %d and %d, want %d", a, b, Worse(a, b), Worse(b, a), a)
			}
		}
	}
}
