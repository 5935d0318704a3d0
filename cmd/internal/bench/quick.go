package bench

import (
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"pinyon/bench/gen"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// Budgets of the quick cases. The one of states makes a case that no longer
// ends the same everywhere; the one of time is for machines that stand still.
const (
	quickStates = 500_000
	quickTime   = 60 * time.Second
)

// quickRow is a line of the committed table.
type quickRow struct {
	name, verdict, engine string
	states                int64
}

// quickCases are small cases of every suite, and of what makes histories hard.
func quickCases() []benchCase {
	cases := append(registerGrid("quick", "register, ", matrixValues, []float64{.01, .5, .99}, []int{4, 16, 32}), burstCases()...)
	hard := gen.Shape{Model: "cas-register", Clients: 8, Ops: 2000, Reads: .5, Values: 5, Cas: .3, FailedCas: .5, Ties: true, Crash: .01, Law: "heavy"}
	for _, model := range []string{"register", "cas-register", "queue", "stack", "priority-queue", "set", "counter", "mutex", "log"} {
		for _, stale := range []bool{false, true} {
			s := hard
			if s.Model, s.Stale = model, stale; model == "log" {
				s.Full = .05
			}
			if model != "register" && model != "cas-register" {
				s.Values, s.Reads = 0, .1
			}
			cases = append(cases, shaped("quick", model+", hard, "+staleText(stale), s))
		}
	}
	for _, level := range []string{"linearizable", "sequential", "ordered-sequential", "regular-sequential"} {
		c := shaped("quick", "kv, 10 keys, "+level, gen.Shape{Model: "kv", Clients: 8, Ops: 1000, Reads: .5, Keys: 10})
		c.job.Level = level
		cases = append(cases, c)
	}
	for _, stale := range []bool{false, true} {
		c := shaped("quick", "opaque, "+staleText(stale), gen.Shape{Model: "register", Clients: 6, Ops: 1000, Reads: .5, Stale: stale})
		c.job.Opaque, c.job.Engine = true, "search"
		cases = append(cases, c)
	}
	return cases
}

// Quick compares the quick cases with the committed table.
func Quick(ctx context.Context, console *cli.Console, f *Options) error {
	old, err := readQuick(f.Baseline)
	if err != nil && !f.Update {
		return err
	}
	if f.Update {
		if err := cli.CheckOutputs(nil, output.File{Flag: "--baseline", Path: f.Baseline, Kind: output.BenchBaseline}); err != nil {
			return err
		}
	}
	rows, err := runQuick(ctx, quickCases())
	if err != nil {
		return err
	}
	if f.Update {
		if err := output.WriteBytes(f.Baseline, output.BenchBaseline, []byte(quickCSV(rows))); err != nil {
			return cli.Unwritten(err)
		}
		console.Say("%s written to %s", phrase.Count(len(rows), "case"), f.Baseline)
		return nil
	}
	worse, notes := compareQuick(old, rows)
	for _, line := range append(worse, notes...) {
		console.Print("%s\n", line)
	}
	console.Print("%s, %d worse than in %s\n", phrase.Count(len(rows), "case"), len(worse), f.Baseline)
	if len(worse) > 0 {
		return &cli.Status{Code: cli.ExitViolation}
	}
	return nil
}

// runQuick runs cases in processes of their own, one for each processor at a
// time.
func runQuick(ctx context.Context, cases []benchCase) ([]quickRow, error) {
	self, err := ownProgram()
	if err != nil {
		return nil, err
	}
	rows, errs := make([]quickRow, len(cases)), make([]error, len(cases))
	turns := make(chan struct{}, runtime.NumCPU())
	var wg sync.WaitGroup
	for i, c := range cases {
		turns <- struct{}{}
		wg.Go(func() {
			defer func() { <-turns }()
			c.job.Budget, c.job.MaxStates = quickTime, quickStates
			m, err := runOne(ctx, self, &c.job)
			if err != nil {
				errs[i] = fmt.Errorf("%s: %w", c.name, err)
				return
			}
			rows[i] = quickRow{c.name, m.Verdict, m.Engine, m.States}
			if want := impliedVerdict(&c.job); m.Verdict != "unknown" && m.Verdict != want && want != "" {
				errs[i] = fmt.Errorf("%s: %s, but expected %s", c.name, m.Verdict, want)
			}
		})
	}
	wg.Wait()
	return rows, cmp.Or(errs...)
}

// compareQuick lists what is worse than it was, and what is merely different.
func compareQuick(old, rows []quickRow) (worse, notes []string) {
	was := map[string]quickRow{}
	for _, r := range old {
		was[r.name] = r
	}
	for _, r := range rows {
		o, ok := was[r.name]
		delete(was, r.name)
		switch {
		case !ok:
			worse = append(worse, r.name+": not in the baseline; --update adds it")
		case o.verdict != r.verdict:
			worse = append(worse, fmt.Sprintf("%s: the verdict changed from %s to %s", r.name, o.verdict, r.verdict))
		case 4*r.states > 5*o.states:
			worse = append(worse, fmt.Sprintf("%s: grew from %d states (%s) to %d (%s)", r.name, o.states, o.engine, r.states, r.engine))
		case o.engine != r.engine:
			notes = append(notes, fmt.Sprintf("%s: decided by %s instead of %s", r.name, r.engine, o.engine))
		}
	}
	for _, r := range old {
		if _, left := was[r.name]; left {
			worse = append(worse, r.name+": in the baseline, but no longer a case; --update removes it")
		}
	}
	return worse, notes
}

func quickCSV(rows []quickRow) string {
	var b strings.Builder
	b.WriteString("case,verdict,engine,states\n")
	for _, r := range rows {
		fmt.Fprintf(&b, "%s,%s,%s,%d\n", csvText(r.name), csvWord(r.verdict), csvText(r.engine), r.states)
	}
	return b.String()
}

func readQuick(path string) (rows []quickRow, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, &cli.Status{Code: cli.ExitNoInput, Err: fmt.Errorf("%w: run this in the repository root, or use --baseline", err)}
	}
	defer file.Close()
	records, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, cli.Malformedf("%s: %v", path, err)
	}
	for i, r := range records {
		if i == 0 {
			continue
		}
		if len(r) != 4 {
			return nil, cli.Malformedf("%s:%d: expected 4 columns, got %d", path, i+1, len(r))
		}
		states, err := strconv.ParseInt(r[3], 10, 64)
		if err != nil {
			return nil, cli.Malformedf("%s:%d: states: %v", path, i+1, err)
		}
		rows = append(rows, quickRow{r[0], r[1], r[2], states})
	}
	return rows, nil
}
