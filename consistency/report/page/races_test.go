package page

import (
	"regexp"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
)

func TestRacesShowViolationsFirstAndEachWarningInOnePiece(t *testing.T) {
	pair := func(name string, verdict spec.Kind) report.RacePair {
		example := &report.RaceExample{Kind: "state", Orders: []string{"at once", "A, then B"}}
		example.Calls[0].Outcomes = []string{"200", "200"}
		example.Calls[1].Outcomes = []string{"200", "200"}
		example.Fields = []report.RaceField{{Read: name, Values: []string{"1", "2"}}}
		return report.RacePair{Operations: [2]string{name, name}, Verdict: verdict, Example: example}
	}
	var text strings.Builder
	err := WriteRaces(&text, &report.Races{
		Pairs:   []report.RacePair{pair("rare", spec.Unknown), pair("plain", spec.Violation)},
		Remarks: []spec.Remark{{Code: "effect-unseen", Text: "no effect\n  request: POST /\n  reply: <b>"}},
	})
	inOrder := regexp.MustCompile(`(?s)<h2>Wrong data in plain.*<h2>Wrong data in rare.*no effect \[effect-unseen\]<code>[^<]*POST /[^<]*&lt;b&gt;`)
	if err != nil || !inOrder.MatchString(text.String()) {
		t.Errorf("%v: %s", err, text.String())
	}
}
