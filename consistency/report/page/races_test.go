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

func TestTheStatementsOfARoundStayText(t *testing.T) {
	step := report.RaceStep{Number: 1, Phase: report.BeforePause, Connection: 2, Rows: new(0), IsUndone: true, IsExtra: true}
	step.Text = `UPDATE "<b>" SET n = ?`
	pair := report.RacePair{
		Operations: [2]string{"a", "b"}, Verdict: spec.Violation, Window: &report.RaceWindow{Round: []report.RaceStep{step}, OtherWaits: true},
		Example: &report.RaceExample{Kind: "state", Orders: []string{"at once"}, Calls: [2]report.RaceCall{{Outcomes: []string{"200"}}, {Outcomes: []string{"200"}}}},
	}
	var page strings.Builder
	if err := WriteRaces(&page, &report.Races{Pairs: []report.RacePair{pair}}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"1. UPDATE &#34;&lt;b&gt;&#34; SET", "0 rows; rolled back; on its connection 2; not sent if the call is alone", "since the other call has to wait",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}
