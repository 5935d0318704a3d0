package page_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report/page"
	"pinyon/engine/history"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// linearizable makes a history of two keys whose operations overlap, and often tie.
func linearizable(r *rand.Rand, start int64) *history.Raw {
	h, value := &history.Records{}, map[string]history.Value{"x": history.Null, "y": history.Null}
	for i := range int64(2 + r.IntN(20)) {
		at, key := start+10+i, []string{"x", "y"}[r.IntN(2)]
		op := history.Op[history.Value, history.Value]{Process: int(i), Key: key, F: "get", Out: value[key], Invoke: at - r.Int64N(6), Return: at + r.Int64N(6)}
		if i > 0 && r.IntN(2) == 0 {
			op.F, op.In, op.Out, value[key] = "put", history.Int(i), history.Absent, history.Int(i)
			op.Outcome = []history.Outcome{history.OK, history.OK, history.Info}[r.IntN(3)]
		}
		h.Ops = append(h.Ops, op)
	}
	return history.Pack(h)
}

// On both scales, each operation of a witness has a point within its bar, and the points
// ascend in the order of the witness.
func TestPointsLieOnTheBars(t *testing.T) {
	effort.Slow(t)
	r, marked := rand.New(rand.NewPCG(1, 2)), 0
	for seed := range 200 {
		options := pipeline.Options{Model: "kv", Engine: consistency.Options{NoSplit: seed%3 == 0, Workers: 1}}
		options.Allow = []string{"nothing-changed"} // only a pass has points
		in := must(t)(pipeline.Raw(t.Context(), linearizable(r, int64(seed%2)*1.7e18), options))
		ops, at := page.DataOf(in).Ops, map[int64]int{}
		for i, o := range ops {
			at[o.ID] = i
		}
		for _, p := range in.Verdict.Parts {
			var last [2]float64
			for place, x := range p.Witness {
				o := ops[at[in.Subject.ID(x)]]
				if o.Place != place+1 || o.Point == nil || o.Point.Time == nil || o.Point.Order == nil {
					t.Fatalf("seed %d: step %d is %+v", seed, place+1, o)
				}
				for scale, point := range []float64{*o.Point.Time, *o.Point.Order} {
					if bar := o.Spans()[scale]; point < max(float64(bar[0]), last[scale]) || point > float64(bar[1]) {
						t.Fatalf("seed %d, scale %d: step %d is at %v, on the bar %v and after %v", seed, scale, place+1, point, bar, last[scale])
					}
					last[scale] = point
				}
				marked++
			}
		}
	}
	if marked < 1000 {
		t.Errorf("only %d points", marked)
	}
}

func TestNoPointsWithoutLinearization(t *testing.T) {
	stale := []string{"0 write 1 _ 1 2", "1 write 2 _ 3 4", "2 read _ 1 5 6", "0 read _ 2 20 30"}
	for _, test := range []struct {
		o      pipeline.Options
		places int
		points []bool // nil: the level has none
	}{
		{pipeline.Options{Level: "sequential"}, 4, nil},
		{pipeline.Options{Level: "bounded-staleness:k=2"}, 4, nil},
		{pipeline.Options{ClockError: new(time.Duration(1))}, 4, []bool{true, false, false, true}},
		{pipeline.Options{}, 0, nil},
	} {
		test.o.Model = "register"
		var points []bool
		places := 0
		for _, o := range page.DataOf(checked(t, test.o, stale...)).Ops {
			if places += min(o.Place, 1); o.Point != nil {
				points = append(points, o.Point.Time != nil)
			}
		}
		if places != test.places || !slices.Equal(points, test.points) {
			t.Errorf("level %q: %d places and the points %v, want %d and %v", test.o.Level, places, points, test.places, test.points)
		}
	}
}
