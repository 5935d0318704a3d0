package harness

import (
	"encoding/json"
	"testing"

	"pinyon/harness/internal/nemesis"
)

func TestStoredCaveatsCountWhateverTheirWords(t *testing.T) {
	for stored, want := range map[string]Untested{
		`{}`: {},
		`{"caveat":"no write succeeded during any fault"}`:               {WritesInFaults: true},
		`{"caveat":"no write succeeded during any fault","untested":{}}`: {},
		`{"caveat":"other words","untested":{"failover":true}}`:          {Failover: true},
	} {
		var r CaseResult
		if err := json.Unmarshal([]byte(stored), &r); err != nil || r.LeftUntested() != want {
			t.Errorf("%s: got %+v, %v", stored, r.LeftUntested(), err)
		}
	}
	onlyReads := &Summary{Evidence: []Evidence{{Inside: &nemesis.Inside{OK: 1}}}}
	run := onlyReads.toRun(nil)
	if got := *untestedBy(run); got != (Untested{WritesInFaults: true}) || run.Remarks[0].Code != "faults-without-writes" {
		t.Errorf("only a read succeeded during the fault, but got %+v", got)
	}
}
