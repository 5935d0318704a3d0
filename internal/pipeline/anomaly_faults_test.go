package pipeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
)

// faultsIn lists the faults of a file as "from-to text nodes".
func faultsIn(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	raw, _, err := importers.Load(path, importers.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, f := range anomaly.Faults(&raw.About) {
		list = append(list, fmt.Sprintf("%d-%d %s %v", f.From, f.To, f.Text, f.Nodes))
	}
	return strings.ReplaceAll(strings.Join(list, " | "), fmt.Sprint(int64(history.Never)), "")
}

func TestFaultsWithDuration(t *testing.T) {
	for _, c := range [][3]string{
		{"drop", `"n1>n2 n1>n3 n2>n1 n3>n1"`, "n1 cut off from n2 and n3 [n1]"},
		{"refuse", `"n1>n3 n2>n3 n3>n1 n3>n2"`, "n3 cut off from n1 and n2 [n3]"},
		{"stall", `"n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2"`, "n1, n2 and n3 cut off from each other []"},
		{"drop", `"n1>n2 n1>n3"`, "connections from n1 to n2 and n3 blocked [n1]"},
		{"delay", `"n1>n2 n2>n1"`, "connections between n1 and n2 delayed [n1]"},
		{"throttle", `"n1>n2 n1>n3 n2>n1 n3>n1"`, "connections of n1 with n2 and n3 throttled [n1]"},
		{"reset", `"c10>n1 c4>n1"`, "connections from c4 and c10 to n1 reset [n1]"},
		{"loss", `"n1>n2 n1>n3 n2>n1 n3>n1"`, "packets lost on connections of n1 with n2 and n3 [n1]"},
		{"duplicate", `"n1>n2 n2>n1"`, "packets duplicated on connections between n1 and n2 [n1]"},
		{"reorder", `"n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2"`, "packets reordered on connections between n1, n2 and n3 []"},
		{"power", `"[n2]"`, "power failure on n2 [n2]"},
		{"kill", `"[n2]"`, "n2 killed [n2]"},
		{"pause", `"[a b]"`, "a and b paused [a b]"},
		{"clock", `"[n3]"`, "clock shifted on n3 [n3]"},
		{"partition", `{"sides":[["a","b"],["c"]]}`, "c cut off from a and b [c]"},
		{"kill-leader", `{"node":"east"}`, "east killed [east]"},
		{"power failure", `"rack 4"`, "power failure: rack 4 []"},
		{"leader", `"n1"`, ""},
		{"upgrade", `"[n2]"`, "n2 upgraded [n2]"},
		{"torn-power", `"[n1 n2]"`, "power failure with torn writes on n1 and n2 [n1 n2]"},
		{"truncate", `{"nodes":["n3"],"effect":"cut a>b"}`, "n3 killed and a file truncated (cut a>b) [n3]"},
		{"truncate", `{"node":"n3"}`, "truncate on n3 [n3]"},
		{"action", `{"action":"compact","nodes":["n1"],"effect":""}`, ""},
	} {
		got := faultsIn(t, "h.jsonl", fmt.Sprintf(`{"pinyon":"history","version":1}`+"\n"+`{"note":%q,"from":1,"to":9,"detail":%s}`+"\n", c[0], c[1]))
		if strings.TrimPrefix(got, "1-9 ") != c[2] {
			t.Errorf("%s %s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}

func TestFaultsEndWithHeal(t *testing.T) {
	got := faultsIn(t, "h.jsonl", `{"pinyon":"history","version":1}
{"note":"heal","from":7}
{"note":"start","from":0}
{"note":"kill","from":1,"detail":"n1"}
{"note":"isolate","from":2,"detail":["n2"]}
{"note":"leader-change","from":3,"detail":"n3"}
{"note":"pause","from":8,"detail":"n3"}
`)
	if want := "1-7 n1 killed [n1] | 2-7 n2 cut off [n2] | 8- n3 paused [n3]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFaultsOfJepsen(t *testing.T) {
	for _, c := range [][2]string{
		{`start nil; start [:isolated {"n1" #{"n3"} "n2" #{"n3"} "n3" #{"n1" "n2"}}]; stop nil; stop :network-healed`, "0-3 n3 cut off from n1 and n2 [n3]"},
		{`start nil; start "Cut off {:n1 #{:n2}, :n2 #{:n1}}"`, "0- n1 cut off from n2 [n1]"},
		{`start-partition :one; start-partition [:isolated {"n1" #{"n2"}}]; kill :one; kill {"n3" ""}; stop-partition nil; stop-partition :network-healed; start :all; start {"n3" :started}`,
			"0-5 connections from n2 to n1 blocked [n2] | 2-7 n3 killed [n3]"},
		{`pause nil; pause {"n1" :paused "n2" :paused}; resume nil; resume {"n1" :resumed}`, "0-3 n1 and n2 paused [n1 n2] | 3- n2 paused [n2]"},
		{`start nil; start {"n1" [:paused "db"]}; stop nil; stop {"n1" [:resumed "db"]}`, "0-3 n1 paused [n1]"},
		{`check-clock-offsets nil; check-clock-offsets nil; bump-clock {"n1" 80}; bump-clock {"n1" 80}; reset-clock ["n1"]; reset-clock ["n1"]`, "2-5 clock shifted on n1 [n1]"},
		{`torn-write nil; torn-write {:victim "n5"}; torn-restart nil; torn-restart nil`, "0-3 torn-write on n5 [n5]"},
		{`isolate-rejoin nil; isolate-rejoin nil`, "0-1 isolate-rejoin []"},
		{`start nil; start nil; stop nil; stop nil; stop nil; stop nil`, "0-3 nemesis active []"},
		{`transfer nil; transfer {:target "n2"}; restart nil; restart {"n1" :already-running}`, ""},
	} {
		var text strings.Builder
		for i, event := range strings.Split(c[0], "; ") {
			f, value, _ := strings.Cut(event, " ")
			fmt.Fprintf(&text, "{:process :nemesis, :type :info, :time %d, :f :%s, :value %s}\n", i, f, value)
		}
		if got := faultsIn(t, "h.edn", text.String()); got != c[1] {
			t.Errorf("%s:\n got %q\nwant %q", c[0], got, c[1])
		}
	}
}
