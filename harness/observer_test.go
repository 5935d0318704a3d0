package harness

import (
	"strings"
	"testing"

	"pinyon/consistency/report"
)

func TestSummaryAccountsForEveryError(t *testing.T) {
	sum := Summary{Statistics: &report.Statistics{
		Operations: []report.OperationStats{{Name: "get", Unsent: 4}, {Name: "put", Unsent: 5}},
		Errors: []report.MessageCount{
			{Message: "refused", Count: 9}, {Message: "b", Count: 4}, {Message: "c", Count: 3}, {Message: "d", Count: 2},
		},
		OtherErrors: 1,
	}}
	var printed strings.Builder
	sum.Print(&printed)
	for _, want := range []string{"\nnot sent    9 further operations, ", "of this kind: c\nerrors      3 of other kinds"} {
		if !strings.Contains(printed.String(), want) {
			t.Errorf("the summary lacks %q:\n%s", want, &printed)
		}
	}
}

func TestInvalidPatternForLogErrors(t *testing.T) {
	if _, err := (Claim{}).compile("log_errors", []string{"("}); err == nil {
		t.Error("an invalid pattern was accepted")
	}
}
