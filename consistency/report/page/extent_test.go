package page_test

// These tests use a split brain. Node n2 is cut off from 3 s to 9 s, and serves an old value from 5.5 s until long
// after that. The write of the old value timed out.

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/engine/history"
	"pinyon/internal/pipeline"
)

// splitBrain checks the history in which n2 serves its stale reads at the given times, in milliseconds.
func splitBrain(t *testing.T, staleAt map[string][]int) *report.Input {
	text := `{"pinyon":"history","version":1,"model":"kv","nodes":["n1","n2","n3"]}
{"note":"drop","from":3000000000,"to":9000000000,"detail":"n1>n2 n2>n1 n3>n2 n2>n3"}
`
	process := 0
	add := func(node, key, fields string, at int) {
		process++
		text += fmt.Sprintf(`{"process":%d,"node":%q,"key":%q,"invoke":%d,%s}`+"\n", process, node, key, at*1e6, fields)
	}
	ok := func(at int) string { return fmt.Sprintf(`"outcome":"ok","return":%d`, (at+10)*1e6) }
	for _, key := range []string{"a", "b"} {
		add("n2", key, `"f":"put","in":1,"outcome":"info"`, 1000)
		add("n2", key, `"f":"get","out":1,`+ok(3100), 3100)
		for i, at := range []int{4000, 4200, 4400} {
			add("n1", key, fmt.Sprintf(`"f":"put","in":%d,%s`, i+2, ok(at)), at)
		}
		for _, at := range staleAt[key] {
			add("n2", key, `"f":"get","out":1,`+ok(at), at)
		}
	}
	h, err := history.ParseNative(t.Context(), "h.jsonl", text)
	if err != nil {
		t.Fatal(err)
	}
	return must(t)(pipeline.Raw(t.Context(), h, pipeline.Options{}))
}

// The key that reports lead with is not the first to be stale.
var longSplit = map[string][]int{"a": {17790}, "b": {5490, 8000, 12000}}

func textOf(t *testing.T, in *report.Input) string {
	var b strings.Builder
	if err := report.Text(&b, in, report.Options{}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestStalenessHasOneValue(t *testing.T) {
	in := splitBrain(t, longSplit)
	got := written(t, in, page.Options{})
	for _, want := range []string{
		"Stale read, 3 versions behind", "returned 14 s before",
		`data-label="stale reads">1<td class="n" data-label="max staleness">14 s`, `data-label="stale reads">3<`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestAnAnomalyThatBeganAfterAFaultDidNotOutlastIt(t *testing.T) {
	got := textOf(t, splitBrain(t, map[string][]int{"a": {17000, 18000}}))
	if !strings.Contains(got, "No fault was active then.") || strings.Contains(got, "outlasted") {
		t.Errorf("want only that the fault had healed before the first stale read, got\n%s", got)
	}
}

func TestUnmeasuredReadsDoNotShowThatStaleReadsEnded(t *testing.T) {
	staleReads := []string{`"f":"put","in":1`, `"f":"put","in":2`, `"f":"get","out":1`, `"f":"get","out":1`}
	for want, later := range map[string][]string{
		"served no read, so nothing shows that the anomaly ended": {`"f":"cas","in":[2,7],"out":false`},
		"served 2 reads, of which Pinyon could not measure 1, so nothing shows that the anomaly ended": {
			`"f":"get","out":2`, `"f":"add","in":5,"out":7`, `"f":"put","in":3`, `"f":"get","out":2`,
		},
	} {
		text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
		for i, fields := range slices.Concat(staleReads, later) {
			text += fmt.Sprintf(`{"process":0,"key":"a",%s,"outcome":"ok","invoke":%d,"return":%d}`+"\n", fields, 10*i, 10*i+5)
		}
		h, err := history.ParseNative(t.Context(), "h.jsonl", text)
		if err != nil {
			t.Fatal(err)
		}
		if got := textOf(t, must(t)(pipeline.Raw(t.Context(), h, pipeline.Options{}))); !strings.Contains(got, want) {
			t.Errorf("want %q, got\n%s", want, got)
		}
	}
}

func TestSentenceAboutAFaultNamesNoOtherRead(t *testing.T) {
	in := splitBrain(t, map[string][]int{"a": {17800}})
	want := `Node n2 served "get = 1" by p2, which overlapped a fault: n2 cut off from n1 and n3. ` +
		`But "get = 1" by p6 was called 8.8 s after that fault had healed.`
	if got := textOf(t, in); !strings.Contains(got, want) {
		t.Errorf("the report lacks %q:\n%s", want, got)
	}
}

func TestReportSaysWhenItBeganAndThatItWentOn(t *testing.T) {
	in := splitBrain(t, longSplit)
	var json strings.Builder
	if err := report.JSON(&json, []report.Input{*in}); err != nil {
		t.Fatal(err)
	}
	text := textOf(t, in)
	markup := html.UnescapeString(written(t, in, page.Options{}))
	for _, want := range []string{
		"The history has 4 stale reads, all at n2.",
		`The first one is "get = 1" on b at n2 (line 14), which returned at 5.500 s.`,
		"That was 2.5 s after this fault began: n2 cut off from n1 and n3 (from 3.000 s to 9.000 s).",
		"The anomaly outlasted that fault by 8.8 s: 2 stale reads began after it had healed, while no fault was active.",
		"After that, n2 served no read, so nothing shows that the anomaly ended.",
	} {
		if !strings.Contains(text, want) || !strings.Contains(markup, want) {
			t.Errorf("the text or the page lacks %q:\n%s", want, text)
		}
	}
	for _, want := range []string{`"count": 4`, `"after_healing": 2`, `"outlasted_ns": 8790000000`, `"later_reads": 0`} {
		if !strings.Contains(json.String(), want) {
			t.Errorf("the JSON lacks %s", want)
		}
	}
}

func TestLogsOpenAtTheFirstCaseAndItsFault(t *testing.T) {
	var lines []report.TimelineLine
	for i := range int64(2000) {
		lines = append(lines, report.TimelineLine{At: i * 1e7, Source: "n2", Text: fmt.Sprintf("chatter %d.", i)})
	}
	got := written(t, splitBrain(t, longSplit), page.Options{Timeline: slices.Values(lines)})
	_, logs, _ := strings.Cut(got, `id="logs"`)
	want := `(?s)chatter 300\.[^.]*"moment".*chatter 301\..*chatter 550\.[^.]*"moment".*chatter 551\.`
	if !regexp.MustCompile(want).MatchString(logs) || strings.Contains(logs, "chatter 1780.") {
		t.Errorf("got %.2000s", logs)
	}
}

// checkedLines checks a history of the model kv.
func checkedLines(t *testing.T, lines string, o pipeline.Options) *report.Input {
	h, err := history.ParseNative(t.Context(), "h.jsonl", `{"pinyon":"history","version":1,"model":"kv"}`+"\n"+lines)
	if err != nil {
		t.Fatal(err)
	}
	return must(t)(pipeline.Raw(t.Context(), h, o))
}

// briefAbsence has a key that reads as absent once, long after its first write.
const briefAbsence = `{"process":0,"node":"n1","f":"put","key":"k","in":1,"invoke":0,"return":1000,"outcome":"ok"}
{"process":1,"node":"n2","f":"get","key":"k","out":1,"invoke":2000,"return":3000,"outcome":"ok"}
{"process":0,"node":"n1","f":"put","key":"k","in":2,"invoke":60000,"return":61000,"outcome":"ok"}
{"process":2,"node":"n2","f":"get","key":"k","out":null,"invoke":63000,"return":64000,"outcome":"ok"}
`

func TestFaultOfAKilledNodeIncludesItsRestart(t *testing.T) {
	for note, restarts := range map[string]bool{
		`"kill","to":65000`: true, `"power","to":65000`: true, `"truncate","to":65000`: true,
		`"kill"`: false, `"pause","to":65000`: false, `"slow-write","to":65000`: false,
	} {
		lines := briefAbsence + `{"from":9000,"detail":"[n2]","note":` + note + "}\n"
		got := textOf(t, checkedLines(t, lines, pipeline.Options{}))
		if !strings.Contains(got, `Node n2 served "get = absent", which overlapped a fault`) {
			t.Errorf("%s: the report does not name the fault:\n%s", note, got)
		}
		for _, text := range []string{"The fault includes the restart", "(from 9 us to 65 us, including the restart)"} {
			if strings.Contains(got, text) != restarts {
				t.Errorf("%s: the report should have %q only after a restart:\n%s", note, text, got)
			}
		}
	}
}

func TestAbsenceIsNotCalledOutOfDate(t *testing.T) {
	got := textOf(t, checkedLines(t, briefAbsence, pipeline.Options{Level: "regular-weak"}))
	want := "A value had been present for 62 us. This does not say for how long reads found none."
	if !strings.Contains(got, want) || strings.Contains(got, "out of date") {
		t.Errorf("the report should say %q:\n%s", want, got)
	}
}

func TestTableOfLagsSaysWhyTheTitleIsGreater(t *testing.T) {
	const why = "The table gives only a lower bound on the lag of each read."
	for oldWrite, differs := range map[string]bool{`"outcome":"info"`: true, `"outcome":"ok","return":5`: false} {
		in := checkedLines(t, `{"process":0,"f":"put","key":"k","in":1,"invoke":0,`+oldWrite+`}
{"process":1,"f":"get","key":"k","out":1,"invoke":20,"return":30,"outcome":"ok"}
{"process":2,"f":"put","key":"k","in":2,"invoke":40,"return":50,"outcome":"ok"}
{"process":2,"f":"put","key":"k","in":3,"invoke":60,"return":70,"outcome":"ok"}
{"process":3,"f":"get","key":"k","out":1,"invoke":200,"return":210,"outcome":"ok"}
{"process":3,"f":"get","key":"other","out":null,"invoke":220,"return":230,"outcome":"ok"}
`, pipeline.Options{Staleness: true})
		markup := written(t, in, page.Options{})
		for _, got := range []string{textOf(t, in), markup} {
			if !strings.Contains(got, "2 versions behind") || !strings.Contains(got, "(lower bounds)") ||
				strings.Contains(got, why) != differs {
				t.Errorf("with an old write of %s:\n%.3000s", oldWrite, got)
			}
		}
		if want := `data-label="max staleness">150 ns`; !strings.Contains(markup, want) {
			t.Errorf("with an old write of %s, the table of keys lacks %s", oldWrite, want)
		}
	}
}
