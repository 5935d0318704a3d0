package sweep

import (
	"strings"
	"testing"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
)

func TestProgressHasNoEscapedLineBreaks(t *testing.T) {
	for want, r := range map[string]harness.CaseResult{
		"error (node n1 did not come up waiting for: the server)": {
			Verdict: report.Failed, Why: "node n1 did not come up\n  waiting for: the server",
		},
		`crash ({"stacktrace":"main.run main.go:7"})`: {
			Verdict: report.Crashed, Why: `{"stacktrace":"main.run\n\tmain.go:7"}`,
		},
	} {
		var progress strings.Builder
		sayResult(&cli.Console{Stderr: &progress}, 1, 2, r, 0)
		if got := progress.String(); !strings.HasSuffix(got, ": "+want+"\n") {
			t.Errorf("got %q, want it to end with %q", got, want)
		}
	}
}

func TestSummaryCountsPassesWithoutFailover(t *testing.T) {
	got := summaryOf([]harness.CaseResult{{Verdict: "consistent", Caveat: report.NoFailover}, {Verdict: "consistent"}})
	if !strings.HasSuffix(got, "0 failed to run; in 1 run that passed, no failover was tested") {
		t.Error(got)
	}
}
