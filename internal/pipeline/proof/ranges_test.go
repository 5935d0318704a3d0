package proof_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

var rangesN = flag.Int("ranges.n", effort.Cases(120, 600), "random histories of kv with scans and listings")

// kvState is the values of the keys 0, 1 and 2; 0 is absent.
type kvState [3]int

// atom is one atomic step of a random history of kv.
type atom struct {
	op, process, call, ret int
	pending                bool
	step                   func(kvState) (kvState, bool)
}

// possible tries every order of the atoms.
func possible(s kvState, left []atom, realTime bool) bool {
	for i, a := range left {
		waits := slices.ContainsFunc(left, func(b atom) bool {
			return !b.pending && (b.process == a.process && b.op < a.op || realTime && b.ret < a.call)
		})
		if next, ok := a.step(s); ok && !waits && possible(next, slices.Delete(slices.Clone(left), i, i+1), realTime) {
			return true
		}
	}
	return !slices.ContainsFunc(left, func(a atom) bool { return !a.pending })
}

// randomRange makes a scan or listing that saw each key in one of the recent states.
func randomRange(r *rand.Rand, a atom, recent []kvState) (fields string, atoms []atom) {
	f, from, limit, reverse, odd := []string{"scan", "list", "list"}[r.IntN(3)], r.IntN(4)/3, r.IntN(5)-2, r.IntN(3) == 0, r.IntN(4) == 0
	in, rows, keys := map[string]any{"from": from, "reverse": reverse}, [][2]int{}, []int{0, 1, 2}[from:]
	if limit > 0 {
		in["limit"] = limit
	}
	if odd {
		in["where"] = "value % 2 == 1"
	}
	if reverse {
		slices.Reverse(keys)
	}
	shown := func(v int) int { return map[bool]int{false: v, true: v * (v % 2)}[odd] }
	for _, key := range keys {
		saw := shown(recent[r.IntN(len(recent))][key])
		a.step = func(s kvState) (kvState, bool) { return s, shown(s[key]) == saw }
		if atoms = append(atoms, a); saw != 0 {
			if rows = append(rows, [2]int{key, saw}); len(rows) == limit {
				break
			}
		}
	}
	if reads := atoms; f == "scan" {
		a.step = func(s kvState) (kvState, bool) {
			return s, !slices.ContainsFunc(reads, func(read atom) bool { _, ok := read.step(s); return !ok })
		}
		atoms = []atom{a}
	}
	text, _ := json.Marshal(map[string]any{"f": f, "in": in, "out": rows})
	return string(text[1 : len(text)-1]), atoms
}

func randomRanges(r *rand.Rand) (text string, atoms []atom) {
	text = `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	states, clocks, who := []kvState{{}}, [3]int{}, [3]int{0, 1, 2}
	for op := range 4 + r.IntN(4) {
		p := r.IntN(3)
		a := atom{op: op, process: who[p], call: max(clocks[p], op-r.IntN(3))}
		a.ret = a.call + 1 + r.IntN(3)
		clocks[p] = a.ret + r.IntN(2)
		fields, key, v := "", r.IntN(3), (op+1)*min(1, r.IntN(5))
		if r.IntN(5) < 2 && op > 1 {
			var reads []atom
			fields, reads = randomRange(r, a, states[max(0, len(states)-3):])
			atoms = append(atoms, reads...)
		} else {
			a.step, a.pending = func(s kvState) (kvState, bool) { s[key] = v; return s, true }, r.IntN(6) == 0
			next, _ := a.step(states[len(states)-1])
			states, atoms = append(states, next), append(atoms, a)
			if fields = fmt.Sprintf(`"f":"put","key":%d,"in":%d`, key, v); v == 0 {
				fields = fmt.Sprintf(`"f":"delete","key":%d`, key)
			}
		}
		end := fmt.Sprintf(`"return":%d,"outcome":"ok"`, a.ret)
		if a.pending {
			end, who[p] = `"outcome":"info"`, who[p]+3
		}
		text += fmt.Sprintf(`{"process":%d,%s,"invoke":%d,%s}`+"\n", a.process, fields, a.call, end)
	}
	return text, atoms
}

func TestScansAndListingsOfKV(t *testing.T) {
	effort.Slow(t)
	dir, violations := t.TempDir(), map[string]int{}
	for seed := range *rangesN {
		text, atoms := randomRanges(rand.New(rand.NewPCG(uint64(seed), 27)))
		path := writeFile(t, dir, "h.jsonl", text)
		for _, level := range []string{"linearizable", "sequential"} {
			r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: level})
			want := possible(kvState{}, atoms, level == "linearizable")
			if err != nil || r.Kind == pinyon.Unknown || (r.Kind != pinyon.Violation) != want {
				t.Fatalf("seed %d, %s: %v, error %v; by definition it is possible: %v\n%s", seed, level, r.Kind, err, want, text)
			}
			if r.Kind != pinyon.Vacuous {
				wantAnswer(t, dir, path, proofOf(t, r), verify.Accepted)
			}
			if !want {
				violations[level]++
				if _, err := r.WriteCounterexample(t.Context(), filepath.Join(dir, "small.jsonl")); err != nil {
					t.Fatalf("seed %d, %s: %v\n%s", seed, level, err, text)
				}
			}
		}
	}
	if n := *rangesN; violations["sequential"] < n/20 || violations["linearizable"] > n*3/4 {
		t.Errorf("of %d histories, these are violations: %v", n, violations)
	}
}

func TestDoubtfulListings(t *testing.T) {
	const put = `{"pinyon":"history","version":1,"model":"kv"}` + "\n" + `{"process":0,"f":"put","key":1,"in":5,"invoke":0,"return":1,"outcome":"ok"}` + "\n"
	for _, c := range []struct{ fields, level, says string }{
		{`"f":"list","out":[]`, "", "list = absent"},
		{`"f":"list","out":[[1,5],[1,5]]`, "", "returned key 1 twice"},
		{`"f":"scan","in":{"from":2},"out":[[1,5]]`, "", "outside its range"},
		{`"f":"list","in":{"limit":1},"out":[[1,5],[2,5]]`, "", "beyond its limit"},
		{`"f":"list","out":[["1",5]]`, "", "write both alike"},
		{`"f":"scan","key":"bucket","out":[]`, "", "spans keys"},
		{`"f":"list","out":[[1,5]]`, "causal", "in which order"},
	} {
		path := writeFile(t, t.TempDir(), "h.jsonl", put+`{"process":1,`+c.fields+`,"invoke":2,"return":3,"outcome":"ok"}`)
		r, _ := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: c.level})
		if said := r.String(); r.Kind == pinyon.Consistent || !strings.Contains(said, c.says) {
			t.Errorf("%s: want %q in\n%s", c.fields, c.says, said)
		}
	}
}
