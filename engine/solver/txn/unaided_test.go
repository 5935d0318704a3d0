package txn_test

// A wrong order from this solver is rejected, and a small history then gets its verdict from the exhaustive search.
// That hides the mistake from tests that compare verdicts, while a long history would stay undecided. The tests in
// this file require that the solver is right without such help.

import (
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// decideUnaided returns the verdict, and fails the test if another solver has reached it.
func decideUnaided(t *testing.T, s *spec.Subject, level string, oracles ...order.Oracle) spec.Kind {
	t.Helper()
	v := decide(t, s, level, consistency.Options{Mute: true, Oracles: oracles})
	if engine := v.Parts[0].Engine; engine != "transactions" {
		t.Errorf("%s was decided by %q, after the attempts %+v", level, engine, v.Plan)
	}
	return v.Kind
}

func TestImpossibleReadsOfSets(t *testing.T) {
	for name, calls := range map[string]string{
		"neither read contains the other": "[[:add :x 1]]; [[:add :x 2]]; [[:r :x [1]]]; [[:r :x [2]]]",
		"half of a transaction":           "[[:add :x 1] [:add :x 2]]; [[:r :x [1]]]",
	} {
		if got := decideUnaided(t, bind(t, edn(calls), "txn-set"), "snapshot-isolation"); got != spec.Violation {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// A trial with real time alone would commit the two writes in the order of their calls.
func TestTrialsKeepTheHints(t *testing.T) {
	alwaysStronger(t)
	backwards := order.Oracle{Name: "hints", AllKeys: true, Order: func(v *history.View, r *order.Rules) error {
		edges, err := order.NewEdges(v.N, [][2]int32{{1, 0}}, nil)
		r.AddHard("hints", edges)
		return err
	}}
	s := bind(t, edn("[[:w :x 1]]; [[:w :x 2]]; [[:r :x 2]]"), "rw-register")
	if got := decideUnaided(t, s, "snapshot-isolation", backwards); got != spec.Consistent {
		t.Errorf("got %v", got)
	}
}

// The commit order must alternate between the models, as the session does.
func TestOneSessionWithTwoModels(t *testing.T) {
	text := edn("[[:w :x 1]]; :write 1; [[:r :x 1]]")
	text = strings.NewReplacer(":process 1", ":process 0", ":process 2", ":process 0").Replace(text)
	s := check(t, text, pinyon.Options{Model: "op:txn=rw-register,op:write=register"}).Report.Subject
	if got := decideUnaided(t, s, "strong-session-snapshot-isolation"); got != spec.Consistent {
		t.Errorf("got %v", got)
	}
}
