package txn_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/cellgen"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

var cellsN = flag.Int("cells.n", effort.Cases(1800, 3600), "histories of each model in TestCellsAgainstReference")

var cellsModel = flag.String("cells.model", "", "test only the models whose name contains this")

func bindCells(t *testing.T, h *history.Raw) *spec.Subject {
	t.Helper()
	entry, err := models.Lookup(h.Header.Model)
	if err != nil {
		t.Fatal(err)
	}
	s, err := entry.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func checkCells(t *testing.T, s *spec.Subject, level string, o consistency.Options) spec.Part {
	t.Helper()
	l, err := consistency.LookupLevel(level)
	if err != nil {
		t.Fatal(err)
	}
	o.Mute, o.Workers = true, 1
	v, err := consistency.CheckSubject(context.Background(), s, l, o)
	if err != nil {
		t.Fatal(err)
	}
	return v.Parts[0]
}

func byCellSolver(p spec.Part) bool { return p.Engine == "transactions" || p.Engine == "sums" }

// compareCells checks n random histories of each model against a reference.
func compareCells(t *testing.T, n, size int, reference func(s *spec.Subject, level string) spec.Kind) {
	levels := []string{"linearizable", "linearizable", "linearizable", "sequential", "ordered-sequential"}
	for _, model := range cellgen.Models {
		if !strings.Contains(model, *cellsModel) {
			continue
		}
		t.Run(model, func(t *testing.T) {
			solved := map[spec.Kind]int{}
			for seed := range n {
				h, level := cellgen.History(rand.New(rand.NewPCG(uint64(seed), 1)), model, size), levels[seed%len(levels)]
				s := bindCells(t, h)
				got, want := checkCells(t, s, level, consistency.Options{}), reference(s, level)
				if want == spec.Unknown {
					continue
				}
				// The description of kv is not exact, so its orders may not hold.
				gaveUp := model != "kv" && (strings.Contains(got.Tried, "sums:") || strings.Contains(got.Tried, "transactions:"))
				if (got.Kind == spec.Violation) != (want == spec.Violation) || gaveUp {
					for x := range int32(s.View.N) {
						t.Log(s.View.Process[x], s.View.Call[x], s.View.Ret[x], s.Text(x))
					}
					t.Fatalf("seed %d, %s: %v by %s (%s), want %v", seed, level, got.Kind, got.Engine, got.Tried, want)
				}
				if byCellSolver(got) {
					solved[got.Kind]++
				}
			}
			if t.Log(solved); 5*min(solved[spec.Consistent], solved[spec.Violation]) < n {
				t.Errorf("the solver must give each verdict for 20 %% of %d histories", n)
			}
		})
	}
}

func TestCellsAgainstReference(t *testing.T) {
	effort.Slow(t)
	compareCells(t, *cellsN, 9, func(s *spec.Subject, level string) spec.Kind {
		ok, _, err := brute.Decide(s, level, nil)
		if err != nil {
			panic(err)
		}
		if ok {
			return spec.Consistent
		}
		return spec.Violation
	})
}

// A bank that starts unknown passes exactly if the reference, which steps the model, says so.
func TestCellsFromUnknownBalances(t *testing.T) {
	effort.Slow(t)
	levels, solved := []string{"linearizable", "linearizable", "sequential"}, map[spec.Kind]int{}
	for seed := range *cellsN {
		h, level := cellgen.History(rand.New(rand.NewPCG(uint64(seed), 3)), "bank", 9), levels[seed%len(levels)]
		h.Header.Initial, h.Header.InitialUnknown = history.Absent, true
		s := bindCells(t, h)
		want, _, err := brute.Decide(s, level, nil)
		got := checkCells(t, s, level, consistency.Options{})
		if err != nil || (got.Kind == spec.Violation) == want || strings.Contains(got.Tried, "sums:") {
			t.Fatalf("seed %d, %s: %v by %s (%s), want consistent = %v (%v)", seed, level, got.Kind, got.Engine, got.Tried, want, err)
		}
		if byCellSolver(got) {
			solved[got.Kind]++
		}
	}
	if t.Log(solved); 10*min(solved[spec.Consistent], solved[spec.Violation]) < *cellsN {
		t.Errorf("the solver must give each verdict for 10 %% of %d histories", *cellsN)
	}
}

// Learning and the tables of sums need larger histories than the reference can take.
func TestCellsAgainstSearch(t *testing.T) {
	effort.Slow(t)
	compareCells(t, *cellsN/24, 22, func(s *spec.Subject, level string) spec.Kind {
		return checkCells(t, s, level, consistency.Options{Engine: "search", MaxStates: 5000}).Kind
	})
}

// Other levels, and hints that order any two operations, pending ones too.
func TestCellsUnderOtherOrders(t *testing.T) {
	effort.Slow(t)
	levels := []string{"sequential", "linearizable", "regular-sequential", "real-time-writes", "bounded-staleness:t=5ns", "bounded-staleness:k=2", "pram"}
	solved := 0
	for seed := range *cellsN {
		r, level := rand.New(rand.NewPCG(uint64(seed), 2)), levels[seed%len(levels)]
		s := bindCells(t, cellgen.History(r, cellgen.Models[seed%len(cellgen.Models)], 7))
		var o consistency.Options
		var hinted func(a, b int32) bool
		if pair := r.Perm(s.View.N); seed%len(levels) < 2 {
			hinted = func(a, b int32) bool { return int(a) == pair[0] && int(b) == pair[1] }
			o.Oracles = []order.Oracle{{Name: "pair", Order: func(_ *history.View, rules *order.Rules) error {
				rules.AddHard("pair", &order.Pair{Before: hinted})
				return nil
			}}}
		}
		want, _, err := brute.Decide(s, level, hinted)
		if level == "pram" {
			want, err = brute.DecideViews(s, level)
		}
		got := checkCells(t, s, level, o)
		if err != nil || (got.Kind == spec.Violation) == want || got.Kind == spec.Unknown {
			t.Fatalf("seed %d, %s: %v by %s, want consistent = %v (%v)", seed, level, got.Kind, got.Engine, want, err)
		}
		if byCellSolver(got) {
			solved++
		}
	}
	if 3*solved < *cellsN {
		t.Errorf("the solvers decided only %d histories", solved)
	}
}

// A user's model gets the solver from its description, and a description that omits a
// read does not make a violation pass.
func TestCellsOfOwnModel(t *testing.T) {
	h := &history.Of[int64, int64]{}
	for i := range 8 {
		h.Ops = append(h.Ops, history.Op[int64, int64]{Process: i, F: "add", In: 2 << i, Invoke: 1, Outcome: history.Info})
	}
	h.Ops = append(h.Ops, history.Op[int64, int64]{Process: 8, F: "add", In: 2, Out: 101, Invoke: 2, Return: 3})
	for _, describesRead := range []bool{true, false} {
		s, err := spec.Erase(h, spec.Model[int64, int64, int64]{
			Init:  func() int64 { return 0 },
			Apply: func(s, in int64) (int64, int64, bool) { return s + in, s + in, true },
			Cells: &spec.Cells[int64, int64]{Steps: func(steps []spec.CellStep, in int64, out *int64) ([]spec.CellStep, bool) {
				steps = append(steps, spec.CellStep{Kind: spec.CellAdd, Value: history.Int(in)})
				if out != nil && describesRead {
					steps = append(steps, spec.CellStep{Kind: spec.CellRead, Value: history.Int(*out)})
				}
				return steps, true
			}},
		})
		if err != nil {
			t.Fatal(err)
		}
		if p := checkCells(t, s, "linearizable", consistency.Options{}); p.Kind != spec.Violation || byCellSolver(p) != describesRead {
			t.Errorf("read described: %v; got %v by %s", describesRead, p.Kind, p.Engine)
		}
	}
}

// Sums beyond an int64 are left to the search.
func TestCellsDoNotOverflow(t *testing.T) {
	h := &history.Records{}
	h.Header.Model = "counter"
	for i := range int64(9) {
		h.Ops = append(h.Ops, history.Op[history.Value, history.Value]{F: "add", In: history.Int(1<<60 - i), Invoke: 2 * i, Return: 2*i + 1})
	}
	sum, _ := history.Number(fmt.Sprint(uint64(9<<60 - 36)))
	h.Ops = append(h.Ops, history.Op[history.Value, history.Value]{F: "read", Out: sum, Invoke: 20, Return: 21})
	if p := checkCells(t, bindCells(t, history.Pack(h)), "linearizable", consistency.Options{}); p.Kind != spec.Consistent {
		t.Errorf("got %v by %s", p.Kind, p.Engine)
	}
}

func TestCellsAtScale(t *testing.T) {
	effort.Slow(t)
	shapes := []gen.Shape{
		{Model: "rw-register", Keys: 10, Values: 5, Crash: .25},
		{Model: "counter", Burst: 48, Look: "sum"},
		{Model: "counter", Burst: 48, Look: "sum", Stale: true},
		{Model: "counter", Values: 5, Reads: .5, Crash: .1},
		{Model: "counter", Values: 5, Reads: .5, Crash: .1, Stale: true},
	}
	for _, s := range []gen.Shape{
		{Model: "rw-register", Keys: 10, Crash: .25},
		{Model: "list-append", Keys: 10, Crash: .25},
		{Model: "bank", Keys: 8, Reads: .5, Crash: .02},
	} {
		stale, lost := s, s
		stale.Stale, lost.Lost = true, true
		shapes = append(shapes, s, stale, lost)
	}
	for i, s := range shapes {
		if !strings.Contains(s.Model, *cellsModel) {
			continue
		}
		t.Run(fmt.Sprint(s.Model, i), func(t *testing.T) {
			s.Clients, s.Ops = 20, 1000
			for s.Seed = 1; s.Seed <= 2; s.Seed++ {
				h, err := s.History()
				if err != nil {
					t.Fatal(err)
				}
				p := checkCells(t, bindCells(t, h), "linearizable", consistency.Options{MaxStates: 100_000})
				if !byCellSolver(p) || (p.Kind == spec.Violation) != s.Impossible() {
					t.Fatalf("%+v: %v by %s (%s)", s, p.Kind, p.Engine, p.Tried)
				}
			}
		})
	}
}

// The sums take an absent key for 0. Where that matters they say so, and the search decides.
func TestZeroIsNotAbsent(t *testing.T) {
	h, err := history.ReadNative("zero", strings.NewReader(`{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"get","key":"x","out":0,"invoke":1,"return":2,"outcome":"ok"}
{"process":0,"f":"add","key":"x","in":3,"out":3,"invoke":3,"return":4,"outcome":"ok"}
`))
	if err != nil {
		t.Fatal(err)
	}
	p := checkCells(t, bindCells(t, h), "linearizable", consistency.Options{})
	if p.Kind != spec.Violation || !strings.Contains(fmt.Sprint(p.Plan), "0 and an absent key") {
		t.Errorf("%v by %v", p.Kind, p.Plan)
	}
}
