package pipeline_test

// This file tests the bounds on staleness against a simulated primary with replicas. Many of its compare-and-sets keep
// the value. Each has an index in the log, but a replica that lacks it is not stale.

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// runWithRewrites returns a history of one key, and the greatest lag that its reads truly had.
func runWithRewrites(random *rand.Rand, calls int, readsHaveHints bool) (text string, worst history.Lag) {
	type entry struct{ value, call int }
	log := []entry{{}}
	rows := []string{`0 put a 0 - "term":1,"index":1`}
	for call := 1; call < calls; call++ {
		value := log[len(log)-1].value
		hints := fmt.Sprintf(`"term":1,"index":%d`, len(log)+1)
		switch kind := random.IntN(5); {
		case kind == 0 && call < calls-1:
			log = append(log, entry{call, call})
			rows = append(rows, fmt.Sprintf("0 put a %d - %s", call, hints))
		case kind <= 2 && call < calls-1:
			log = append(log, entry{value, call})
			rows = append(rows, fmt.Sprintf("0 cas a [%d,%[1]d] true %s", value, hints))
		default:
			applied := max(1, len(log)-random.IntN(5))
			hints = "-"
			if readsHaveHints {
				hints = fmt.Sprintf(`"term":1,"index":%d`, applied)
			}
			rows = append(rows, fmt.Sprintf("%d get a - %d %s", call, log[applied-1].value, hints))
			missed := int64(0)
			for i := applied; i < len(log); i++ {
				if log[i].value != log[i-1].value {
					missed++
					// In a callHistory, a call begins every millisecond, and lasts for half of it.
					worst.Time = max(worst.Time, time.Duration(call-log[i].call)*time.Millisecond-time.Millisecond/2)
				}
			}
			worst.Versions = max(worst.Versions, missed)
		}
	}
	return callHistory(strings.Join(rows, "; ")), worst
}

// verdictsAround returns the verdicts that a history with this lag must get, at that bound and just below it.
func verdictsAround(lag history.Lag) map[string]pinyon.Kind {
	want := map[string]pinyon.Kind{}
	for less, kind := range []pinyon.Kind{pinyon.Consistent, pinyon.Violation} {
		versions := lag.Versions - int64(less)
		if versions < 0 {
			break
		}
		levels := []string{
			fmt.Sprint("max-staleness:", versions),
			fmt.Sprint("max-staleness:", lag.Time-time.Duration(less)),
			fmt.Sprint("prefix-staleness:t=", lag.Time-time.Duration(less)),
			fmt.Sprint("prefix-staleness:k=", versions+1),
			fmt.Sprint("k-linearizability:k=", versions+1),
			fmt.Sprint("cosmos-tla2022:k=", versions+1),
		}
		if versions == 0 {
			levels = append(levels, "regular", "safe", "regular-sequential")
		} else {
			levels = append(levels, fmt.Sprint("bounded-staleness:k=", versions+1))
		}
		for _, level := range levels {
			want[level] = kind
		}
	}
	return want
}

func TestNoReadIsStaleForMissingARewrite(t *testing.T) {
	effort.Slow(t)
	path := filepath.Join(t.TempDir(), "history.jsonl")
	seeds := effort.Cases(12, 100)
	caught := 0
	for seed := range seeds {
		calls := []int{7, 9, 70}[seed%3]
		text, lag := runWithRewrites(rand.New(rand.NewPCG(uint64(seed), 1)), calls, seed%4 != 0)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		o := modelAndOracle("kv", "raft:idle-writes=new")
		for level, want := range verdictsAround(lag) {
			o.Level = level
			wantFromEveryChecker(t, o, path, want, calls < 10)
			if want == pinyon.Violation {
				caught++
			}
		}
		o.Level = "timeline"
		o.Staleness = true
		measured := checkText(t, o, text).Report.Staleness
		if measured.Time.Holds != int64(lag.Time) || measured.Versions.Holds != lag.Versions {
			t.Errorf("the smallest bounds are %v and %v, but the lag is %v", measured.Time, measured.Versions, lag)
		}
		if t.Failed() {
			t.Fatalf("seed %d:\n%s", seed, text)
		}
	}
	t.Logf("%d checks found a stale read", caught)
	if caught < 2*seeds {
		t.Error("too few histories have a stale read")
	}
}

// wantFromEveryChecker requires one verdict from a check, the verifier and Follow. For a short history, it also asks
// the general search and the reference implementation.
func wantFromEveryChecker(t *testing.T, o pinyon.Options, path string, want pinyon.Kind, isShort bool) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	o.Stdin = strings.NewReader(string(text))
	o.Allow = []string{"operations-unordered"} // in some histories, no read has a hint
	synctest.Test(t, func(t *testing.T) {      // which spares Follow its pauses
		if r, err := pinyon.Follow(t.Context(), "-", o, nil); err != nil || r.Kind != want {
			t.Errorf("%s, followed: want %v, got %v, %v", o.Level, want, r, err)
		}
	})
	engines := []string{"auto"}
	if isShort {
		engines = append(engines, "search", "brute")
	}
	for _, o.Engine = range engines {
		r, err := pinyon.CheckFile(t.Context(), path, o)
		if err != nil || r.Kind != want {
			t.Errorf("%s, engine %s: want %v, got %v, %v", o.Level, o.Engine, want, r, err)
			continue
		}
		answer := verifyProofOf(t, r, path)
		if answer.Answer == verify.Refused || want == pinyon.Consistent && answer.Answer != verify.Accepted {
			t.Errorf("%s, engine %s: the verifier says %v", o.Level, o.Engine, answer)
		}
	}
}

// Each operation finds 0 and stores 0, long after that value was overwritten. Only a read may be so late.
func TestARewriteCannotBeStale(t *testing.T) {
	effort.Slow(t)
	for _, late := range []string{"cas a [0,0] true", "swap a 0 0"} {
		text := callHistory("0 put a 0 - -; 0 put a 1 - -; 1 " + late + " -; 2 get a - 1 -")
		asRead := strings.Replace(text, `"f":"`+strings.Fields(late)[0]+`","key":"a","in":`+strings.Fields(late)[2]+
			`,"out":`+strings.Fields(late)[3], `"f":"get","key":"a","out":0`, 1)
		for _, model := range []string{"kv", "b=counter,*=kv"} {
			for _, level := range []string{"max-staleness:1ms", "max-staleness:1", "bounded-staleness:k=2", "ordered-sequential"} {
				o := pinyon.Options{Model: model, Level: level}
				wantFromEveryChecker(t, o, writeTemp(t, "h.jsonl", text), pinyon.Violation, true)
				wantFromEveryChecker(t, o, writeTemp(t, "h.jsonl", asRead), pinyon.Consistent, true)
			}
		}
		if got := checkText(t, pinyon.Options{Model: "kv", Level: "max-staleness:1ms"}, text).String(); !strings.Contains(got, "is a write, although") {
			t.Errorf("the explanation does not say why the bound is no excuse: %s", got)
		}
	}
}

// The compare-and-set and the last put were flushed together. As a read, the first would have to see the second.
func TestARewriteIsAWriteToEveryOracle(t *testing.T) {
	text := callHistory(`0 put a 0 - "seq":1; 1 cas a [0,0] true "seq":3; &2 put a 2 - "seq":3; 0 get a - 2 "seq":3`)
	for _, o := range []pinyon.Options{
		seqFile(t, `hard: ['a.kind == "write" && b.kind == "read" && a.seq <= b.seq']`),
		withSeqOracle(false, func(a, b seqOperation) bool { return !a.ReadOnly && b.ReadOnly && a.Hints.Seq <= b.Hints.Seq }),
	} {
		o.Model = "kv"
		wantWarning(t, checkText(t, o, text), pinyon.Consistent, "")
	}
}
