package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
)

// quickCases are three runs of one store.
func quickCases() (cases []Case) {
	for seed := range 3 {
		cases = append(cases, Case{Store: "kvforward", Faults: "none", Seed: uint64(seed + 1)})
	}
	return cases
}

// A campaign that was interrupted goes on where it stopped: what has a result
// is not run again, and a last line that was cut off is.
func TestCampaignGoesOn(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var mutex sync.Mutex
	var ran []string
	campaign := func(dir string) *Campaign {
		return &Campaign{Each: Config{Duration: 300 * time.Millisecond, Rate: 100}, Dir: dir, Program: nodeProgram(t), Parallel: 2, Done: func(r CaseResult) {
			mutex.Lock()
			defer mutex.Unlock()
			ran = append(ran, r.Name())
		}}
	}
	dir := t.TempDir()
	results := filepath.Join(dir, "results.jsonl")
	early := `{"store":"kvforward","faults":"none","seed":2,"verdict":"violation","why":"as it was"}` + "\n" + `{"store":"kvforward","fau`
	must(t, os.WriteFile(results, []byte(early), 0o644))
	list, err := campaign(dir).Run(t.Context(), quickCases())
	must(t, err)
	if len(list) != 3 || list[1].Why != "as it was" || !list[0].Passed() || !list[2].Passed() {
		t.Errorf("results %+v", list)
	}
	if len(ran) != 2 {
		t.Errorf("ran %v, want the two without a result", ran)
	}
	again, err := campaign(dir).Run(t.Context(), quickCases())
	must(t, err)
	if len(ran) != 2 || describeResults(t, again) != describeResults(t, list) {
		t.Errorf("once more: ran %v, results %+v, want %+v", ran, again, list)
	}
	files, err := os.ReadDir(dir)
	must(t, err)
	if len(files) != 1 {
		t.Errorf("%d entries in the folder: runs that passed were kept", len(files))
	}
}

// A run that did not pass keeps its folder, which says the same once more.
func TestCampaignKeepsWhatDidNotPass(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	c := &Campaign{Each: Config{Duration: 1200 * time.Millisecond, Rate: 300}, Dir: t.TempDir(), Program: nodeProgram(t), First: true, Budget: 20 * time.Second}
	list, err := c.Run(t.Context(), []Case{{Store: "kvquorum", Faults: "halves", Keys: 1, Seed: 1}, {Store: "nobody", Faults: "none", Seed: 1}})
	must(t, err)
	if len(list) != 2 || list[0].Verdict != "violation" || list[1].Verdict != "error" || !strings.Contains(list[1].Why, "nobody") {
		t.Fatalf("results %+v", list)
	}
	r := list[0]
	v, err := checkFile(t, filepath.Join(r.Bundle, "history.jsonl"))
	must(t, err)
	if v.Kind != spec.Violation || r.FirstOps < 2 || r.FirstOps > r.Ops || r.FirstTime <= 0 {
		t.Errorf("verdict %s of the bundle, result %+v", v.Kind, r)
	}
	tally := TallyOf(list)
	if tally.Runs != 2 || tally.Violations != 1 || tally.Errors != 1 {
		t.Errorf("tally %+v", tally)
	}
}

// What an interrupt leaves out has no result, and the rest is all there.
func TestCampaignEndsWithItsContext(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	c := &Campaign{Each: Config{Duration: 200 * time.Millisecond, Rate: 50}, Program: nodeProgram(t), Done: func(CaseResult) { cancel() }}
	list, err := c.Run(ctx, quickCases())
	must(t, err)
	if len(list) == 0 || len(list) == 3 {
		t.Errorf("%d results, want some and not all", len(list))
	}
}

// Of a violation a campaign says which levels still hold: of one stale read, all
// that do not go by real time between clients.
func TestStrongest(t *testing.T) {
	h := parsed(t, []byte(`{"pinyon":"history","version":1,"model":"kv"}
{"id":0,"process":0,"f":"put","key":"k0","in":1,"invoke":0,"return":10,"outcome":"ok"}
{"id":1,"process":0,"f":"put","key":"k0","in":2,"invoke":20,"return":30,"outcome":"ok"}
{"id":2,"process":1,"f":"get","key":"k0","out":1,"invoke":40,"return":50,"outcome":"ok"}
`))
	r, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{})
	must(t, err)
	list, err := strongest(t.Context(), r.Report.Subject, 20*time.Second)
	must(t, err)
	if r.Kind != spec.Violation || fmt.Sprint(list) != "[ordered-sequential]" {
		t.Errorf("%s, and %v still hold; want a violation and ordered-sequential", r.Kind, list)
	}
}

func TestCaseNames(t *testing.T) {
	k := Case{Store: "kvfollower", Bug: "unbounded-lag", Options: map[string]string{"k": "3"}, Faults: "kill", Level: "bounded-staleness:k=3", Clients: 25, Rate: 0.5, Seed: 4}
	if got, want := k.Name(), "kvfollower-unbounded-lag-k3-kill-bounded-staleness-k3-clients25-rate0.5-seed4"; got != want {
		t.Errorf("name %q, want %q", got, want)
	}
	if got := (Tally{Runs: 30, Passed: 30, Verified: 7}).String(); !strings.Contains(got, "below 0.1 ") {
		t.Errorf("30 runs that passed: %q, want the rule of three", got)
	}
	if got, want := (Tally{Runs: 1, Passed: 1, Verified: 1}).String(), "1 run, 1 fault verified: 1 passed, 0 violations, 0 unknown, 0 vacuous, 0 failed to run"; got != want {
		t.Errorf("%q, want %q: three runs or fewer bound nothing", got, want)
	}
}

func TestShrunkInWords(t *testing.T) {
	cases := map[string]error{"no faults, 10 of 10 runs": nil, "no faults, not measured": context.Canceled}
	for want, err := range cases {
		got, gotErr := Shrink(faultnet.Schedule{}, func(faultnet.Schedule) (bool, error) { return true, err })
		if got.String() != want || gotErr != err {
			t.Errorf("got %v and the error %v, want %s", got, gotErr, want)
		}
	}
}

// describeResults returns a text that is the same for equal results. Package fmt would print the addresses of their
// optional parts, such as what a short run has left untested.
func describeResults(t *testing.T, results []CaseResult) string {
	t.Helper()
	text, err := json.Marshal(results)
	must(t, err)
	return string(text)
}
