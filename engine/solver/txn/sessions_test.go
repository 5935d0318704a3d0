package txn_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// continuedSessions returns the first random history from a seed on in which a client goes on after a timeout. Its
// text names the clients, and its transactions have them as their processes, which is what the reference goes by.
func continuedSessions(t *testing.T, seed int) (*spec.Subject, []isolation.Txn, isolation.State, string) {
	for next := uint64(seed) << 16; ; next++ {
		var initial isolation.State
		txns, kind := isolation.Random(next, 4+seed%3)
		options := pinyon.Options{Model: modelOf[kind], Level: "read-uncommitted", Sessions: "client"}
		if seed%4 == 0 {
			txns, initial = isolation.WithScans(next, 4+seed%2)
			options.Model = "rw-register"
			options.Init = initialOf(t, initial.JSON())
		}
		if !slices.ContainsFunc(txns, func(x isolation.Txn) bool { return x.Process != x.Client }) {
			continue
		}
		text := isolation.EDN(txns)
		for i, x := range txns {
			process := fmt.Sprintf(":process %d, :type", x.Process)
			withClient := fmt.Sprintf(":process %d, :pinyon/client %d, :type", x.Process, x.Client)
			text = strings.ReplaceAll(text, process, withClient)
			txns[i].Process = x.Client
		}
		return check(t, text, options).Report.Subject, txns, initial, text
	}
}

func TestSessionsByClientAgainstReference(t *testing.T) {
	effort.Slow(t)
	compare(t, *small/5, func(seed int) (*spec.Subject, []isolation.Txn, isolation.State) {
		s, txns, initial, _ := continuedSessions(t, seed)
		return s, txns, initial
	})
	evidence(t, *explained/3, func(seed int) (*spec.Subject, string) {
		s, _, _, text := continuedSessions(t, seed)
		return s, text
	})
}
