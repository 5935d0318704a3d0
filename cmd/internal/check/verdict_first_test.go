package check

// This file tests that a verdict does not wait for its explanation, and that output which is not shown is not made.

import (
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/spec"
)

// unexpectedStart is a violation that the advice "--init 7" would remove.
const unexpectedStart = `{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"read","out":7,"invoke":0,"return":10,"outcome":"ok"}
{"process":0,"f":"write","in":2,"invoke":20,"return":30,"outcome":"ok"}
`

func checkUnexpectedStart(t *testing.T, o pinyon.Options) *pinyon.Result {
	o.Stdin = strings.NewReader(unexpectedStart)
	r, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// eventLog is a placeholder and a writer that records what happens to it.
type eventLog []string

func (l *eventLog) Draw(text string) { *l = append(*l, text) }
func (l *eventLog) Clear()           { *l = append(*l, "clear") }

func (l *eventLog) Write(b []byte) (int, error) {
	*l = append(*l, string(b))
	return len(b), nil
}

func TestVerdictComesFirst(t *testing.T) {
	result := &checkUnexpectedStart(t, pinyon.Options{}).Report
	var events eventLog
	excerpt := result.Recording.Excerpt // only an explanation calls it
	result.Recording.Excerpt = func(ops, inFlight []int32) (*spec.Subject, error) {
		events = append(events, "explain")
		return excerpt(ops, inFlight)
	}
	explainBehind(&events, result)
	want := eventLog{"violation: the history is not linearizable; explaining", "explain", "clear"}
	if !slices.Equal(slices.Compact(events), want) {
		t.Errorf("got %q, want %q", events, want)
	}

	// The explanation is kept, and is written before the lines that follow it are made.
	events = nil
	result.Repeat = "pinyon check -"
	if err := report.Text(&events, result, report.Options{}); err != nil {
		t.Fatal(err)
	}
	if len(events) != 2 || !strings.Contains(events[0], "--init 7") || !strings.Contains(events[1], "recheck") {
		t.Errorf("got the writes %q", events)
	}
}

func TestViolationIsShownBeforeFurtherWork(t *testing.T) {
	for _, o := range []pinyon.Options{{Staleness: true}, {Level: "all"}} {
		var events eventLog
		o.Progress = func(consistency.Progress) { events = append(events, "progress") }
		showViolationEarly(&o, &events)
		checkUnexpectedStart(t, o)
		o.Progress(consistency.Progress{}) // later progress must not replace the verdict
		if len(events) == 0 || events[len(events)-1] != "violation: the history is not linearizable; still checking" {
			t.Errorf("%+v: got %q", o, events)
		}
	}
}

func TestQuietNeedsNoAdvice(t *testing.T) {
	full := checkUnexpectedStart(t, pinyon.Options{})
	brief := checkUnexpectedStart(t, pinyon.Options{NoAdvice: true})
	if !strings.Contains(full.String(), "--init 7") || strings.Contains(brief.String(), "--init 7") {
		t.Errorf("with advice:\n%v\nwithout:\n%v", full, brief)
	}
	if a, b := report.Line(&full.Report, report.Options{}), report.Line(&brief.Report, report.Options{}); a != b {
		t.Errorf("the verdict changes from %q to %q", a, b)
	}

	t.Setenv("GITHUB_ACTIONS", "")
	if !(&Options{Quiet: true}).showsOnlyVerdicts() {
		t.Error("--quiet alone asks for advice")
	}
	for _, o := range []Options{{}, {Quiet: true, JSON: true}, {Quiet: true, HTML: "a"}, {Quiet: true, JUnit: "a"}} {
		if o.showsOnlyVerdicts() {
			t.Errorf("%+v would lose the advice", o)
		}
	}
}

func TestQuietPassChecksNoStricterLevel(t *testing.T) {
	const replyWithoutPost = `{"pinyon":"history","version":1,"model":"kv","initial":0}
{"process":0,"f":"put","key":"post","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"process":0,"f":"put","key":"reply","in":1,"invoke":20,"return":30,"outcome":"ok"}
{"process":1,"f":"get","key":"reply","out":1,"invoke":40,"return":50,"outcome":"ok"}
{"process":1,"f":"get","key":"post","out":0,"invoke":60,"return":70,"outcome":"ok"}
`
	for _, quiet := range []bool{false, true} {
		o := pinyon.Options{Level: "session", NoAdvice: quiet, Stdin: strings.NewReader(replyWithoutPost)}
		r, err := pinyon.CheckFile(t.Context(), "-", o)
		if err != nil {
			t.Fatal(err)
		}
		if r.Kind != spec.Consistent || strings.Contains(r.String(), "causal-convergence") == quiet {
			t.Errorf("with NoAdvice %v: %v", quiet, r)
		}
	}
}
