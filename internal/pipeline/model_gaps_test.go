package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

// checkCalls checks calls on one key that ran one after the other. Each is "PROCESS F INPUT OUTPUT", with - for no
// value, and info as the output of a pending call.
func checkCalls(t *testing.T, model, calls string, allow ...string) (pinyon.Kind, string) {
	text := fmt.Sprintf(`{"pinyon":"history","version":1,"model":%q}`+"\n", model)
	for i, call := range strings.Split(calls, "; ") {
		parts := strings.Fields(call)
		text += fmt.Sprintf(`{"process":%s,"f":%q,"key":"k","invoke":%d`, parts[0], parts[1], 10*i)
		if parts[2] != "-" {
			text += `,"in":` + parts[2]
		}
		switch parts[3] {
		case "info":
			text += `,"outcome":"info"}` + "\n"
		case "-":
			text += fmt.Sprintf(`,"return":%d,"outcome":"ok"}`+"\n", 10*i+5)
		default:
			text += fmt.Sprintf(`,"out":%s,"return":%d,"outcome":"ok"}`+"\n", parts[3], 10*i+5)
		}
	}
	r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text), Allow: allow})
	if err != nil {
		t.Fatalf("%s: %v", calls, err)
	}
	return r.Kind, r.String()
}

func TestAnalysisGivesNoPassForWhatItCannotCheck(t *testing.T) {
	const sent = `0 send "a" 0; 0 send "b" 1; `
	const delivered = `0 enqueue 1 -; 0 enqueue 2 -; 1 dequeue - 1; 1 ack 1 -; 1 dequeue - 2; `
	const written = `0 open - -; 0 write [0,"a"] -; 0 close - -; 1 open - -; 1 read [0,1] "a"; 1 close - -; 2 open - -; `
	const watched = `1 watch - -; 0 put "a" 2; 1 events - [{"revision":2,"value":"a"}]; `
	for _, c := range []struct{ model, calls, warning string }{
		{"stream", sent + `1 subscribe ["k"] -; 1 poll - [[0,"a"]]; 1 poll - []`, "may be lost or only unread"},
		{"stream", sent + `1 poll - [[0,"a"]]`, "may be lost or only unread"},
		{"stream", sent + `1 subscribe ["k"] -; 1 poll - [[0,"a"],[1,"b"]]`, ""},
		{"stream", sent + `1 poll 1 [[1,"b"]]`, ""},
		{"stream", sent + `0 send "c" 2; 1 poll 1 [[1,"b"]]`, "may be lost or only unread"},
		{"stream", sent + `1 subscribe ["k"] -; 1 poll - [[0,"a"]]; 1 poll - []; 2 poll 2 []`, "may be lost or only unread"},
		{"at-least-once-queue", delivered + `1 dequeue - null`, "got neither ack nor nack"},
		{"at-least-once-queue", delivered + `1 ack 2 -; 1 dequeue - null`, ""},
		{"at-least-once-queue", delivered + `1 drain - [2]`, ""},
		{"close-to-open", written + `2 write [0,"b"] info; 1 open - -; 1 read [0,1] "z"`, "may arrive at any time"},
		{"close-to-open", written + `2 write [0,"b"] -; 1 open - -; 1 read [0,1] "a"`, ""},
		{"watch", watched + `0 put "b" 3; 1 events - []`, "The event may be lost, or only late"},
		{"watch", watched + `1 events - []; 0 put "b" 3`, ""},
		{"watch", watched + `2 watch - -; 0 put "b" 3; 2 events - [{"revision":3,"value":"b"}]; 1 events - []`, ""},
		{"watch", watched + `0 put "b" 3; 1 events - []; 1 events - [{"revision":3,"value":"b"}]`, ""},
		{"watch", watched + `2 watch {"prefix":""} -; 0 put "b" 3; 2 events - [{"bookmark":3}]; 1 events - []`, ""},
		{"watch", watched + `2 watch {"prefix":"j"} -; 0 put "b" 3; 2 events - [{"bookmark":3}]; 1 events - []`, "only late"},
		{"watch", `1 watch - -; 0 put "a" 2; 1 events - [{"type":"ADDED","revision":2}]`, "only keys and revisions"},
	} {
		want := pinyon.Consistent
		if c.warning != "" {
			want = pinyon.Vacuous
		}
		if got, report := checkCalls(t, c.model, c.calls); got != want || !strings.Contains(report, c.warning) {
			t.Errorf("%s: want %v and %q, got\n%s", c.calls, want, c.warning, report)
		}
		if got, report := checkCalls(t, c.model, c.calls, "analysis-incomplete"); got != pinyon.Consistent {
			t.Errorf("%s: with the warning allowed, got\n%s", c.calls, report)
		}
	}
}

func TestMissingRecordMentionsRetention(t *testing.T) {
	const sent = `0 send "a" 1; 0 send "b" 2; `
	for calls, isMissing := range map[string]bool{
		sent + `1 poll - [[2,"b"]]`:                           true,
		sent + `1 poll - [[1,"a"]]; 2 poll 1 [[2,"b"]]`:       true,
		sent + `1 poll - []; 1 get 2 "b"; 1 poll - []`:        true,
		sent + `1 poll - [[1,"a"],[2,"b"]]; 1 poll - [[2,1]]`: false,
	} {
		got, report := checkCalls(t, "stream", calls)
		if got != pinyon.Violation || strings.Contains(report, "retention") != isMissing {
			t.Errorf("%s: got\n%s", calls, report)
		}
	}
}

func TestWrongSizeIsExplained(t *testing.T) {
	for calls, want := range map[string]string{
		`0 truncate 1 -; 1 read [1,1] [0]`:                          "data at offset 1, but the size of the file was 1",
		`0 write [8,[0]] -; 1 read [0,4] ""`:                        "nothing at offset 0, but the size of the file was at least 9",
		`0 truncate 1 -; 0 fallocate [0,2] -; 1 read [0,3] [0,0,0]`: "the size of the file was between 1 and 2",
	} {
		if got, report := checkCalls(t, "extent", calls); got != pinyon.Violation || !strings.Contains(report, want) {
			t.Errorf("%s: want %q, got\n%s", calls, want, report)
		}
	}
}

// Without a mkdir, nothing shows that create makes only files.
func TestCreateThatMayMakeADirectory(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"namespace"}
{"process":0,"f":"create","in":"a","invoke":0,"return":1,"outcome":"ok"}
{"process":0,"f":"rmdir","in":"a","invoke":2,"return":3,"outcome":"ok"}
`
	_, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text)})
	if err == nil || !strings.Contains(err.Error(), "whether create may make a directory") {
		t.Errorf("got the error %v", err)
	}
}
