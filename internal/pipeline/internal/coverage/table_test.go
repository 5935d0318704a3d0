package coverage_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

// plannedCall says in its input which keys it touches.
type plannedCall struct {
	Read, Change string // or ""
	Scans        bool
}

func (c plannedCall) seesChangeOf(other plannedCall) bool {
	return other.Change != "" && (c.Scans || c.Read == other.Change || c.Change == other.Change)
}

type plannedOp = history.Op[plannedCall, bool]

func countOverlapsByPairs(ops []plannedOp) map[string]int {
	counts := map[string]int{}
	for _, a := range ops {
		if slices.ContainsFunc(ops, func(b plannedOp) bool {
			return a.Process != b.Process && a.Invoke < b.Return && b.Invoke < a.Return &&
				(a.In.seesChangeOf(b.In) || b.In.seesChangeOf(a.In))
		}) {
			counts[a.F]++
		}
	}
	return counts
}

func TestOverlapsAgainstReference(t *testing.T) {
	service := pinyon.ApplyOnDemand(func(keys pinyon.Keys[int], c plannedCall) bool {
		if c.Scans {
			for range keys.All() {
			}
		}
		keys.Get(c.Read)
		if c.Change != "" {
			keys.Set(c.Change, keys.Get(c.Change)+1)
		}
		return true
	})
	seen := map[bool]int{}
	for seed := range effort.Cases(40, 1000) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		keys := []string{"", "", "a", "b", "c"}
		h := &history.Of[plannedCall, bool]{}
		serialCalls := r.IntN(400)
		for i := range serialCalls + 20 {
			c := plannedCall{Read: keys[r.IntN(5)], Change: keys[r.IntN(5)], Scans: r.IntN(8) == 0}
			op := plannedOp{Process: i, F: fmt.Sprint("f", i%7), In: c, Out: true, Invoke: int64(4 * i), Outcome: history.OK}
			op.Return = op.Invoke + 4
			if i >= serialCalls {
				op.Return += r.Int64N(int64(1 + seed%4*3))
			}
			h.Ops = append(h.Ops, op)
		}
		result, err := pinyon.Check(t.Context(), h, service, pinyon.Options{})
		if err != nil || result.Kind != pinyon.Consistent {
			t.Fatal(seed, result, err)
		}
		want := countOverlapsByPairs(h.Ops)
		for _, row := range result.Report.CountTested() {
			if *row.Overlapping != want[row.F] {
				t.Errorf("seed %d: %d calls of %s overlap, want %d", seed, *row.Overlapping, row.F, want[row.F])
			}
		}
		if (codesOf(result) == "no-overlap") != (len(want) == 0) {
			t.Errorf("seed %d: the overlaps are %v, but: %v", seed, want, result)
		}
		seen[len(want) == 0]++
	}
	if len(seen) < 2 {
		t.Errorf("the histories lack variety: %v", seen)
	}
}

func TestTableOfBuiltInModels(t *testing.T) {
	const early, late = `"invoke":0,"return":5,"outcome":"ok",`, `"invoke":10,"return":15,"outcome":"ok",`
	for _, c := range []struct {
		model string
		ops   []string
		want  string
	}{
		{"kv", []string{
			early + `"f":"put","key":"a","in":1`, early + `"f":"get","key":"a","out":1`, early + `"f":"get","key":"b","out":null`,
			late + `"f":"get","key":"a","out":1`, late + `"f":"get","key":"a","out":1`,
			`"invoke":6,"outcome":"info","f":"put","key":"a","in":2,"error":"reset"`,
			`"invoke":7,"outcome":"info","f":"put","key":"a","in":3,"error":"busy"`,
			`"invoke":8,"return":12,"outcome":"fail","f":"put","key":"a","in":4,"error":"busy"`,
		}, "get 4 0 0 1 \nput 4 1 2 1 busy\n"},
		{"rw-register", []string{
			early + `"f":"txn","in":[["w",1,1]],"out":[["w",1,1]]`, early + `"f":"txn","in":[["w",2,1]],"out":[["w",2,1]]`,
			early + `"f":"txn","in":[["r",1,null]],"out":[["r",1,1]]`,
		}, "txn 3 0 0 2 \n"},
	} {
		text := `{"pinyon":"history","version":1}` + "\n"
		for i, op := range c.ops {
			text += fmt.Sprintf(`{"process":%d,%s}`+"\n", i, op)
		}
		r, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Model: c.model, Stdin: strings.NewReader(text)})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, row := range r.Report.CountTested() {
			got += fmt.Sprintln(row.F, row.Calls, row.Failed, row.Pending, *row.Overlapping, row.CommonestError)
		}
		if got != c.want {
			t.Errorf("%s: got\n%swant\n%s", c.model, got, c.want)
		}
	}
}
