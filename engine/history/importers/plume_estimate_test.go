package importers

// This file tests the estimate by which the reader of Plume's format reserves memory.

import (
	"fmt"
	"strings"
	"testing"
)

// The steps of concurrent transactions may alternate in a file. That must not count as one transaction for each line.
func TestPlumeEstimateIsNearTheTruth(t *testing.T) {
	const transactions, steps = 3000, 50
	for _, concurrent := range []int{1, 10} {
		var text strings.Builder
		for first := 0; first < transactions; first += concurrent {
			for step := range steps {
				for session := range concurrent {
					fmt.Fprintf(&text, "r(%d,0,%d,%d)\n", step, session, first+session)
				}
			}
		}
		if got := estimatePlumeTransactions(text.String()); got < transactions || got > 5*transactions {
			t.Errorf("with %d at once, the estimate is %d for %d transactions", concurrent, got, transactions)
		}
	}
}
