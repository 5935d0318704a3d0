package harness

import (
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/harness/adapter"
)

func TestAnAdaptersCaveatIsShownWithAnyVerdict(t *testing.T) {
	const caveat = "the server evicted keys"
	adapter := &program{}
	attached := &Attached{Target: adapter, program: adapter, closed: true, caveat: caveat}
	var summary Summary
	attached.finish(&Config{}, &summary)
	for history, want := range map[spec.Kind]report.Outcome{spec.Consistent: report.Vacuous, spec.Violation: report.Violation} {
		in := report.Input{Verdict: &spec.Verdict{Kind: history}, Run: summary.toRun(nil)}
		got, _ := in.Outcome()
		if lines := in.WarningLines(); got != want || !slices.Equal(lines, []string{"warning: " + caveat + " [caveat]"}) {
			t.Errorf("the verdict is %s, and the warnings are %q", got, lines)
		}
	}
}

func TestOnlyAClusterMayHaveANodeThatServesNothing(t *testing.T) {
	for disposable, want := range map[bool]report.Outcome{false: report.Vacuous, true: report.Consistent} {
		adapter := &program{}
		attached := &Attached{Target: adapter, program: adapter, closed: true, disposable: disposable,
			Endpoints: []Endpoint{{Node: "n2"}}}
		var summary Summary
		attached.finish(&Config{}, &summary)
		run := summary.toRun(nil)
		if got, _ := run.Verdict(&spec.Verdict{Kind: spec.Consistent}); got != want || run.Remarks[0].Code != "node-untested" {
			t.Errorf("disposable %v: the verdict is %s, with %v", disposable, got, run.Remarks)
		}
	}
}

func TestAdviceAboutReplicasSuitsAClusterFile(t *testing.T) {
	for disposable, want := range map[bool]string{false: "give only the primary", true: "--level"} {
		adapter := &program{claim: Claim{Claim: adapter.Claim{Level: "read-committed"}}}
		attached := &Attached{Target: adapter, program: adapter, closed: true, disposable: disposable,
			levelBeforeAttach: "serializable", Endpoints: []Endpoint{{Node: "n2", Replica: "timeline"}}}
		var summary Summary
		attached.finish(&Config{}, &summary)
		if !strings.Contains(strings.Join(summary.Notices, "\n"), want) {
			t.Errorf("the notices %q lack %q", summary.Notices, want)
		}
	}
}

func TestTallyCountsOnlyCaveatsAboutWrites(t *testing.T) {
	for caveat, want := range map[string]int{
		"n2 served no operation":                         0,
		"n2 became the primary during the run":           0,
		noOperationInFaults:                              1,
		noWriteInFaults + ", and n2 served no operation": 1,
	} {
		if got := TallyOf([]CaseResult{{Verdict: "consistent", Caveat: caveat}}).Caveats; got != want {
			t.Errorf("%q: got %d, want %d", caveat, got, want)
		}
	}
}

func TestSweepNamesTheLevelThatWasChecked(t *testing.T) {
	claimed := Config{Target: &program{claim: Claim{Claim: adapter.Claim{Level: "serializable", Oracles: []string{"postgres"}}}}}
	chosen := Config{Level: "levels/mine.yaml", Oracles: []string{"oracles/mine.yaml"}}
	for want, got := range map[string]string{
		"read-committed":                     claimed.against("read-committed", "read-committed", nil),
		"except-replicas+raft":               claimed.against("replicas.yaml", "except-replicas", []string{"raft"}),
		"levels/mine.yaml+oracles/mine.yaml": chosen.against("level.yaml", "mine", []string{"oracle.yaml"}),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
