package txn_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// replicated simulates a store with parallel snapshot isolation: sites that learn of each
// other's commits now and then, and update a key only if they have its latest version.
type replicated struct {
	model      string
	txns, keys int
	scans      bool // a read is a scan of four keys, and some writes are deletes
	timeless   bool
	loses      int // the transaction that overwrites a version which it has not seen; 0: none
}

// siteWrite is an entry in the log of a key. A value of 0 is a delete.
type siteWrite struct{ site, commit, value int }

const sites = 4

func (s replicated) run() string {
	rng, logs, text := rand.New(rand.NewPCG(1, 5)), map[int][]siteWrite{}, &strings.Builder{}
	fmt.Fprintf(text, `{"pinyon":"history","version":1,"model":%q}`+"\n", s.model)
	var known [sites][sites]int // by site: the last commit of each site that it has
	for commit := 1; commit <= s.txns; commit++ {
		site, from := rng.IntN(sites), rng.IntN(8*sites)
		for i := 0; from < sites && i < sites; i++ {
			known[site][i] = max(known[site][i], known[from][i])
		}
		known[site][site] = commit
		seen := func(key int) (values []int) {
			for _, w := range logs[key] {
				if w.commit <= known[site][w.site] {
					values = append(values, w.value)
				}
			}
			return values
		}
		var in, out [][]any
		write := func(key, value int) {
			step := []any{map[string]string{"rw-register": "w", "list-append": "append"}[s.model], key, value}
			if s.scans && rng.IntN(3) == 0 && key >= 0 {
				step, value = []any{"delete", key, nil}, 0
			}
			in, out, logs[key] = append(in, step), append(out, step), append(logs[key], siteWrite{site, commit, value})
		}
		for i, key := range rng.Perm(s.keys)[:1+rng.IntN(4)] {
			if key += s.keys * (commit / 500); rng.IntN(2) == 0 && len(seen(key)) == len(logs[key]) {
				write(key, 8*commit+i)
			} else {
				call, answer := s.read(key, seen)
				in, out = append(in, call), append(out, answer)
			}
		}
		if s.loses > 0 && (commit == s.loses || commit == s.loses+1) {
			in, out = append(in, []any{"r", -1, nil}), append(out, []any{"r", -1, nil})
			write(-1, commit)
		}
		op := map[string]any{"process": site, "f": "txn", "in": in, "out": out, "outcome": "ok", "invoke": 2 * commit, "return": 2*commit + 1}
		if s.timeless {
			op["invoke"], op["return"], op["process"] = 0, 1, commit
		}
		line, _ := json.Marshal(op)
		fmt.Fprintf(text, "%s\n", line)
	}
	return text.String()
}

func (s replicated) read(key int, seen func(key int) []int) (call, answer []any) {
	if s.scans {
		bounds, rows := map[string]int{"from": key, "to": key + 4}, [][]int{}
		for k := key; k < key+4; k++ {
			if values := seen(k); values != nil && values[len(values)-1] != 0 {
				rows = append(rows, []int{k, values[len(values)-1]})
			}
		}
		return []any{"scan", bounds, nil}, []any{"scan", bounds, rows}
	}
	var result any = seen(key)
	if values := seen(key); s.model == "rw-register" && values != nil {
		result = values[len(values)-1]
	}
	return []any{"r", key, nil}, []any{"r", key, result}
}

// A store with long forks passes in few states, and one lost update in it is found.
func TestLongForkedHistories(t *testing.T) {
	effort.Slow(t)
	for _, s := range []replicated{
		{model: "list-append", keys: 20},
		{model: "rw-register", keys: 20},
		{model: "rw-register", keys: 20, timeless: true},
		{model: "rw-register", keys: 20, scans: true},
	} {
		s.txns = *long
		subject, o := bind(t, s.run(), ""), consistency.Options{MaxStates: 100 * int64(s.txns)}
		levels := []string{"parallel-snapshot-isolation", "strong-session-parallel-snapshot-isolation"}
		for _, level := range levels {
			v := decide(t, subject, level, o)
			if t.Logf("%+v, %s: %d states", s, level, v.Parts[0].States); v.Kind != spec.Consistent {
				t.Errorf("%+v, %s: %v", s, level, v.Kind)
			} else if r := verified(t, subject, level, v, nil); r.Answer != verify.Accepted {
				t.Errorf("%+v, %s: the proof is %v: %s", s, level, r.Answer, r.Reason)
			}
		}
		if !s.timeless && decide(t, subject, "strong-session-snapshot-isolation", o).Kind != spec.Violation {
			t.Errorf("%+v has no long fork", s)
		}
		s.loses = s.txns * 3 / 4
		r := check(t, s.run(), pinyon.Options{Level: "consistent-view", MaxStates: o.MaxStates})
		if a := r.Report.Anomaly(r.Report.FirstViolation()); a == nil || a.Name != "lost update" {
			t.Errorf("%+v: %v", s, r)
		}
	}
}

// Each name of Elle's is a level, or gets an error that names ours.
func TestNamesOfElle(t *testing.T) {
	const names = `1SR PL-1 PL-2 PL-2+ PL-2.99 PL-2L PL-3 PL-3U PL-CS PL-FCV PL-MSR PL-SI PL-SS PRAM causal causal-cerone
		conflict-serializable consistent-view cursor-stability forward-consistent-view linearizable monotonic-atomic-view
		monotonic-reads monotonic-snapshot-read monotonic-view monotonic-writes parallel-snapshot-isolation prefix read-atomic
		read-committed read-uncommitted read-your-writes repeatable-read sequential serializable session-serializable
		snapshot-isolation strict-serializable strong-PL-1 strong-PL-2 strong-read-committed strong-read-uncommitted
		strong-serializable strong-session-PL-1 strong-session-PL-2 strong-session-read-committed strong-session-read-uncommitted
		strong-session-serializable strong-session-snapshot-isolation strong-snapshot-isolation update-atomic
		update-serializable view-serializable writes-follow-reads`
	for name := range strings.FieldsSeq(names) {
		_, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Model: "list-append", Level: name, Stdin: strings.NewReader(edn("[[:append :x 1]]; [[:r :x [1]]]"))})
		if err == nil {
			continue
		}
		words := strings.Fields(strings.NewReplacer(",", "", ";", "").Replace(err.Error()))
		if strings.Contains(err.Error(), "unknown level") || !slices.ContainsFunc(words, consistency.IsIsolation) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
