package probe

import (
	"strings"
	"testing"
)

func TestSummaryCountsViolations(t *testing.T) {
	held := Finding{State: Held, Claimed: true}
	violated := Finding{State: Broken, Claimed: true}
	unclaimed := Finding{State: Broken}
	refused := Finding{Name: "cas", State: Unsupported, Required: true}
	fileHeld := Finding{NeededBy: "locks", State: Held, Required: true}
	fileViolated := Finding{NeededBy: "queues", State: Broken}
	fileUntested := Finding{Name: "flock", NeededBy: "locks", State: Untested, Required: true}
	for want, findings := range map[string][]Finding{
		"s3: 2 of 3 guarantees violated (1 held)":                                         {held, violated, violated},
		"s3: 2 of 2 guarantees violated, 1 of them claimed by the store":                  {violated, unclaimed},
		"s3: no claimed guarantee was violated (1 held and 1 violated but not claimed)":   {held, unclaimed},
		"s3: --require is not met, because cas is unsupported (1 held and 1 unsupported)": {held, refused},
		"s3: --require is not met, because flock is untested (1 violated and 1 untested)": {fileViolated, fileUntested},
		"s3: every required guarantee held (1 held and 1 violated)":                       {fileHeld, fileViolated},
		"s3: no guarantee was violated (1 held)":                                          {fileHeld},
	} {
		if got := (&Report{Store: "s3", Findings: findings}).Summary(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestOnlyABrokenGuaranteeIsCalledAViolation(t *testing.T) {
	for state, want := range map[State]string{
		Held: "consistent", Broken: "violation", Untested: "unmet", Unsupported: "unmet",
	} {
		r := &Report{Findings: []Finding{{State: Held, Claimed: true}, {Name: "cas", State: state, Required: true}}}
		var document strings.Builder
		if err := r.WriteJSON(&document); err != nil {
			t.Fatal(err)
		}
		all := document.String() + r.Text(false) + r.Summary()
		if !strings.Contains(all, `"verdict": "`+want+`"`) || want == "unmet" && strings.Contains(all, "violat") {
			t.Errorf("a required guarantee is %s; want the verdict %s:\n%s", state, want, all)
		}
	}
}

func TestAProbeThatLeftAnEndpointUntestedIsVacuous(t *testing.T) {
	r := &Report{Store: "s", Findings: []Finding{{Name: "linearizable", State: Held, Claimed: true}}, IsPartial: true}
	const want = "s: a part of the store could not be tested (1 held)"
	if status := r.Outcome().Status(""); status != 3 || r.Summary() != want {
		t.Errorf("the status is %d, and the summary %q", status, r.Summary())
	}
}
