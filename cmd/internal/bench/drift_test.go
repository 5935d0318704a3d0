package bench

// This file notices when the checks in the README's table of times grow more costly. It compares with recorded values
// instead of the last commit, so that many small steps add up.

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"testing"
	"time"

	"pinyon"
	"pinyon/bench/gen"
	"pinyon/bench/replicas"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

var update = flag.Bool("update", false, "record the costs in "+driftFile+" anew")

const (
	driftFile = "../../../bench/testdata/drift.json"
	// maxDrift leaves room for other versions of Go. It holds both ways, or a gain could be lost again unnoticed.
	maxDrift = 1.1
)

// countedCost is the cost of a check in units that do not depend on the speed of the machine.
type countedCost struct {
	Verdict string
	Bytes   int64 // allocated, including those that were freed again
	Work    int64 // as a budget.Meter counts it
}

// preparer makes a history, and returns its check under ctx.
type preparer func(ctx context.Context) (benchedCheck, error)

// driftCases are the README's rows (see bench/tables) at a small size, the long register at its other two levels,
// violations with their explanations, passes of transactions with all that precedes and follows their verdicts, and a
// history on which a test of hints could easily take quadratic time.
func driftCases() map[string]preparer {
	register := gen.Shape{Model: "register", Clients: 16, Ops: 2000}
	long := gen.Shape{Model: "register", Clients: 16, Ops: 100_000}
	bank := gen.Shape{Model: "own-bank", Clients: 16, Ops: 2000, Crash: .1}
	hinted := bank
	hinted.Hint = "instance"
	appends := gen.Shape{Model: "kv", Clients: 50, Ops: 2000, Keys: 10, Appends: .95, Stale: true}
	counter := gen.Shape{Model: "counter", Clients: 5, Ops: 2000, Slip: "lost"}
	transactions := gen.Shape{Model: "rw-register", Clients: 50, Ops: 20_000, Keys: 1000}
	return map[string]preparer{
		"register":                         generated(register, benchJob{}),
		"long register":                    generated(long, benchJob{}),
		"long register, sequential":        generated(long, benchJob{Level: "sequential"}),
		"long register, bounded staleness": generated(long, benchJob{Level: "bounded-staleness:t=1ms"}),
		"bank with hints":                  generated(hinted, benchJob{Oracles: []string{"holipaxos"}}),
		"bank without hints":               generated(bank, benchJob{MaxStates: 2000}),
		"replicas":                         stockBehindReplicas,
		"easy":                             generated(gen.Shape{Model: "kv", Clients: 20, Ops: 1000, Keys: 100}, benchJob{}),
		"appends, explained":               explained(appends, ""),
		"counter, explained":               explained(counter, ""),
		"log, explained":                   explained(gen.Shape{Model: "log", Clients: 5, Ops: 10_000, Stale: true}, ""),
		"mutex, explained":                 explained(gen.Shape{Model: "mutex", Clients: 5, Ops: 10_000, Stale: true}, ""),
		"ids, explained":                   repeatedID,
		"YAML counter, explained": func(ctx context.Context) (benchedCheck, error) {
			h, _, err := counterThatGoesBack(1, 10_000)
			return explainedRaw(ctx, h, pinyon.Options{Model: counterModel}, io.Discard), err
		},
		"long counter, explained": func(ctx context.Context) (benchedCheck, error) {
			h, _, err := counterThatGoesBack(1, 60_000)
			return explainedRaw(ctx, h, pinyon.Options{}, io.Discard), err
		},
		"Elle's JSON":                 elleJSON,
		"nested table":                nestedTable,
		"converted to EDN":            convertedToEDN,
		"transactions, explained":     explained(transactions, "strong-session-read-committed"),
		"transactions, dry run":       dryRun(transactions),
		"polls before an older write": pollsBeforeOlderWrite(1000),
		"pram":                        generated(gen.Shape{Model: "kv", Clients: 16, Ops: 20_000, Keys: 100}, benchJob{Level: "pram"}),
		"hints with timeouts": generated(gen.Shape{Model: "kv", Clients: 16, Ops: 20_000, Keys: 100, Crash: .01, Hint: "commit_ts"},
			benchJob{Oracles: []string{"commit-order"}}),
		"lists, with a proof": proved(gen.Shape{Model: "list-append", Clients: 10, Ops: 2000, Keys: 20}),
	}
}

func generated(s gen.Shape, job benchJob) preparer {
	s.Seed = 1
	s.Reads = .5
	job.Budget = time.Hour // so that no share of it runs out on a slow machine
	return func(ctx context.Context) (benchedCheck, error) {
		h, err := s.History()
		if err != nil {
			return nil, err
		}
		if typedChecks[s.Model] != nil {
			return prepareCustomCheck(ctx, h, &job)
		}
		return builtinCheck(ctx, h, &job)
	}
}

// explained does the work of "pinyon check" on a history that has been read: the verdict, and the text that explains it.
func explained(s gen.Shape, level string) preparer {
	s.Seed = 1
	s.Reads = .5
	return func(ctx context.Context) (benchedCheck, error) {
		h, err := s.History()
		return explainedRaw(ctx, h, pinyon.Options{Level: level}, io.Discard), err
	}
}

func explainedRaw(ctx context.Context, h *history.Raw, o pinyon.Options, text io.Writer) benchedCheck {
	o.Budget = time.Hour
	return func() (*spec.Verdict, error) {
		r, err := pinyon.CheckRaw(ctx, h, o)
		if err != nil {
			return nil, err
		}
		r.Report.Context = ctx
		return r.Report.Verdict, report.Text(text, &r.Report, report.Options{})
	}
}

// elleJSON reads and checks a register whose events are in the JSON of elle-cli.
func elleJSON(ctx context.Context) (benchedCheck, error) {
	var events bytes.Buffer
	for i := range 10_000 {
		f, kind := []string{"write", "read"}[i/2%2], []string{"invoke", "ok"}[i%2]
		fmt.Fprintf(&events, `{"type":%q,"process":0,"f":%q,"value":%d,"index":%d}`+"\n", kind, f, i/4, i)
	}
	return func() (*spec.Verdict, error) {
		r, err := pinyon.CheckFile(ctx, "-", pinyon.Options{Stdin: &events, Model: "register", Budget: time.Hour})
		if err != nil {
			return nil, err
		}
		return r.Report.Verdict, nil
	}, nil
}

// repeatedID has a generator whose last id is its first again, and so is lower than all the others before it.
func repeatedID(ctx context.Context) (benchedCheck, error) {
	const ids = 10_000
	file := bytes.NewBufferString(`{"pinyon":"history","version":1,"model":"monotonic-ids"}` + "\n")
	for i := range ids + 1 {
		fmt.Fprintf(file, `{"process":0,"f":"generate","out":%d,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n", i%ids, 2*i, 2*i+1)
	}
	h, err := history.ReadNative("-", file)
	return explainedRaw(ctx, h, pinyon.Options{}, io.Discard), err
}

const counterModel = "testdata/counter.yaml"

// counterThatGoesBack returns a long history with one late read that is far too low, and the value of that read.
func counterThatGoesBack(seed uint64, ops int) (h *history.Raw, wrong int64, err error) {
	h, err = gen.Shape{Model: "counter", Clients: 5, Ops: ops, Reads: .5, Seed: seed}.History()
	if err != nil {
		return nil, 0, err
	}
	records := h.Records()
	late := records.Ops[ops*9/10:]
	read := &late[slices.IndexFunc(late, func(op history.Op[history.Value, history.Value]) bool { return op.F == "read" })]
	right, _ := read.Out.Int64()
	wrong = right - 200
	read.Out = history.Int(wrong)
	return history.Pack(records), wrong, nil
}

// The engine names two reads: the wrong one, and the first that saw more. The explanation takes a shortcut to them,
// and must blame neither the right one, nor later reads whose order is hard to find.
func TestLongCustomHistoryBlamesTheWrongRead(t *testing.T) {
	effort.Slow(t)
	for seed, ops := range []int{10_000, 10_000, 10_000, 10_000, 3000, 3000, 1000, 1000, 300} {
		h, wrong, err := counterThatGoesBack(uint64(seed), ops)
		if err != nil {
			t.Fatal(err)
		}
		var text bytes.Buffer
		if _, err := explainedRaw(t.Context(), h, pinyon.Options{Model: counterModel}, &text)(); err != nil {
			t.Fatal(err)
		}
		blames := bytes.Contains(text.Bytes(), fmt.Appendf(nil, "read = %d  it should have returned", wrong))
		if !blames || bytes.Contains(text.Bytes(), []byte("wrong results")) {
			t.Errorf("seed %d: want only the read of %d blamed, got\n%s", seed, wrong, &text)
		}
	}
}

// dryRun does the work of "pinyon check --dry-run". That has no verdict, so the result is always unknown.
func dryRun(s gen.Shape) preparer {
	s.Seed = 1
	s.Reads = .5
	return func(ctx context.Context) (benchedCheck, error) {
		h, err := s.History()
		if err != nil {
			return nil, err
		}
		var file bytes.Buffer
		err = history.WriteNative(&file, h)
		return func() (*spec.Verdict, error) {
			_, err := pinyon.DryRun(ctx, "-", pinyon.Options{Stdin: &file})
			return &spec.Verdict{Kind: spec.Unknown}, err
		}, err
	}
}

// proved does the work of "pinyon check --proof" on a history that has been read.
func proved(s gen.Shape) preparer {
	s.Seed = 1
	s.Reads = .5
	return func(ctx context.Context) (benchedCheck, error) {
		h, err := s.History()
		return func() (*spec.Verdict, error) {
			r, err := pinyon.CheckRaw(ctx, h, pinyon.Options{Budget: time.Hour})
			if err != nil {
				return nil, err
			}
			_, err = r.Proof()
			return r.Report.Verdict, err
		}, err
	}
}

// nestedTable reads and checks a table whose mapping has paths, and a column for each operation.
func nestedTable(ctx context.Context) (benchedCheck, error) {
	var rows bytes.Buffer
	for i := range 10_000 {
		fmt.Fprintf(&rows, `{"request":{"op":%q,"at":%d},"response":{"value":%d,"status":"OK","at":%d}}`+"\n",
			[]string{"write", "read"}[i%2], 2*i, i/2, 2*i+1)
	}
	const mapping = "f=request.op,in.write=response.value,out.read=response.value,outcome=response.status," +
		"invoke=request.at,return=response.at"
	return func() (*spec.Verdict, error) {
		r, err := pinyon.CheckFile(ctx, "-", pinyon.Options{Stdin: &rows, Model: "register", Map: mapping, Budget: time.Hour})
		if err != nil {
			return nil, err
		}
		return r.Report.Verdict, nil
	}, nil
}

// convertedToEDN writes a history of several keys as EDN. It checks nothing.
func convertedToEDN(context.Context) (benchedCheck, error) {
	h, err := gen.Shape{Model: "kv", Clients: 16, Ops: 10_000, Keys: 100, Reads: .5, Seed: 1}.History()
	return func() (*spec.Verdict, error) { return &spec.Verdict{}, importers.WriteEDN(io.Discard, h) }, err
}

// pollsBeforeOlderWrite has a client that reads a register many times, and then writes it with an older timestamp. The
// hints put that write before all the reads, so each of them must be shown to do without it.
func pollsBeforeOlderWrite(polls int) preparer {
	return func(ctx context.Context) (benchedCheck, error) {
		file := bytes.NewBufferString(`{"pinyon":"history","version":1,"model":"register"}` + "\n")
		add := func(process int, fields string, time, timestamp int) {
			fmt.Fprintf(file, `{"process":%d,%s,"invoke":%d,"return":%d,"outcome":"ok","hints":{"commit_ts":%d}}`+"\n",
				process, fields, 2*time, 2*time+1, timestamp)
		}
		add(0, `"f":"write","in":1`, 0, 10)
		for i := range polls {
			add(1, `"f":"read","out":1`, 1+i, 10)
		}
		add(1, `"f":"write","in":2`, 1+polls, 5)
		return func() (*spec.Verdict, error) {
			o := pinyon.Options{Stdin: file, Level: "monotonic-reads", Oracles: []string{"commit-order"}, Budget: time.Hour}
			r, err := pinyon.CheckFile(ctx, "-", o)
			if err != nil {
				return nil, err
			}
			return r.Report.Verdict, nil
		}, nil
	}
}

func stockBehindReplicas(ctx context.Context) (benchedCheck, error) {
	m := replicas.Models[slices.IndexFunc(replicas.Models, func(m replicas.Model) bool { return m.Name == "stock" })]
	h := m.Simulate(replicas.Options{Calls: 2000, Clients: 5, Seed: 1})
	level, err := consistency.LookupLevel("bounded-staleness:t=100ms")
	return func() (*spec.Verdict, error) {
		return consistency.Check(ctx, h, m.Spec(), level, consistency.Options{Timeout: time.Hour, Mute: true})
	}, err
}

// This test must not be parallel, because it counts the allocations of the whole process.
func TestCostsDoNotDrift(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // the number of workers follows this
	costs := map[string]countedCost{}
	for name, prepare := range driftCases() {
		countCost(t, prepare) // fills the tables that are built on first use
		costs[name] = countCost(t, prepare)
	}
	if *update {
		recordCosts(t, costs)
	}
	text, err := os.ReadFile(driftFile)
	if err != nil {
		t.Fatal(err)
	}
	var recorded map[string]countedCost
	if err := json.Unmarshal(text, &recorded); err != nil {
		t.Fatal(err)
	}
	for name, got := range costs {
		want := recorded[name]
		t.Logf("%s: %+v", name, got)
		bytesDrifted := allocatesAsRecorded() && drifted(got.Bytes, want.Bytes)
		if got.Verdict != want.Verdict || drifted(got.Work, want.Work) || bytesDrifted {
			t.Errorf("%s: got %+v, but %+v is recorded", name, got, want)
		}
	}
	if t.Failed() {
		t.Log("if that is intended, run this test with -update, and go run ./bench/tables for the published figures")
	}
}

func drifted(a, b int64) bool { return float64(max(a, b)) > maxDrift*float64(min(a, b)) }

// allocatesAsRecorded is false with 32-bit words, and with the race detector, which turns off optimizations that save
// allocations.
func allocatesAsRecorded() bool {
	info, ok := debug.ReadBuildInfo()
	hasRace := ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
	return !hasRace && strconv.IntSize == 64
}

func countCost(t *testing.T, prepare preparer) countedCost {
	meter := &budget.Meter{Limit: math.MaxInt64, StepWork: spec.StepWork}
	check, err := prepare(budget.WithMeter(t.Context(), meter))
	if err != nil {
		t.Fatal(err)
	}
	// Two collections empty every sync.Pool. A further one during the check would do so at a random moment.
	runtime.GC()
	runtime.GC()
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	v, err := check()
	runtime.ReadMemStats(&after)
	if err != nil {
		t.Fatal(err)
	}
	return countedCost{Verdict: v.Kind.String(), Bytes: int64(after.TotalAlloc - before.TotalAlloc), Work: meter.Used()}
}

func recordCosts(t *testing.T, costs map[string]countedCost) {
	if !allocatesAsRecorded() {
		t.Fatal("-update needs a 64-bit build without -race")
	}
	text, err := json.MarshalIndent(costs, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(driftFile, append(text, '\n'), 0o666); err != nil {
		t.Fatal(err)
	}
}
