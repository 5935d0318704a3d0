package laws

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
	"pinyon/models"
)

// doors checks a history in the ways that need a model in Go, and returns the verdicts by door.
type doors func(x *trial, h *simulated.History, level string) map[string]*spec.Verdict

// typed makes the doors of a model from functions that turn recorded values into its types.
// An output that is not known is Absent; out then returns false.
func typed[S, In, Out any](m spec.Model[S, In, Out], in func(recordedOp) In, out func(recordedOp) (Out, bool)) doors {
	return func(x *trial, h *simulated.History, name string) map[string]*spec.Verdict {
		if e, _ := models.Lookup(x.store.Model); e.Traits.Family != m.Family {
			x.Fatalf("the model has family %d, but its entry %d", m.Family, e.Traits.Family)
		}
		ops := &history.Of[In, Out]{}
		for _, op := range h.Ops {
			r := recorded(op)
			o := history.Op[In, Out]{Process: op.Process, F: op.F, Key: r.key, In: in(r), Invoke: int64(op.Call) * 1e6, Return: int64(op.Return) * 1e6, Outcome: op.Outcome}
			o.Node = fmt.Sprint("n", op.Client)
			if known := false; op.Outcome == history.OK {
				o.Out, known = out(r)
				o.NoOut = !known
			}
			ops.Ops = append(ops.Ops, o)
		}
		level, _ := consistency.LookupLevel(name)
		o := pinyon.Options{Level: name, Workers: 1, Budget: -1, MaxStates: 200_000}
		plain, errPlain := consistency.Check(context.Background(), ops, m, level, consistency.Options{Workers: 1, Timeout: -1, MaxStates: o.MaxStates})
		r, err := pinyon.Check(context.Background(), ops, m, o)
		if err := errors.Join(errPlain, err); err != nil {
			x.fail(h, "level %q: %v", name, err)
		}
		all := map[string]*spec.Verdict{"consistency.Check": plain, "Check": r.Report.Verdict}
		// A recorder has its own clock, no nodes, and no way to say that an output is unknown.
		if !strings.HasPrefix(name, "cosmos") && !slices.ContainsFunc(ops.Ops, func(op history.Op[In, Out]) bool { return op.NoOut }) {
			all["Record"] = record(x, h, ops, m, o)
		}
		return all
	}
}

// brief is a test that ends with its one recording.
type brief struct {
	pinyon.TB
	cleanups []func()
}

func (b *brief) Cleanup(f func()) { b.cleanups = append(b.cleanups, f) }

// The law judges the verdict, which may be any. The history of a skipped test is not saved if it is vacuous.
func (b *brief) Errorf(string, ...any) {}
func (b *brief) Skipped() bool         { return true }

func (b *brief) end() {
	for _, f := range slices.Backward(b.cleanups) {
		f()
	}
}

// record makes the calls of h through a recorder, each in a coroutine.
func record[S, In, Out any](x *trial, h *simulated.History, ops *history.Of[In, Out], m spec.Model[S, In, Out], o pinyon.Options) *spec.Verdict {
	t := &brief{TB: x.T}
	defer t.end()
	recorder, clients, finish := pinyon.Record(t, m, o), map[int]pinyon.Client[In, Out]{}, map[int]func(){}
	failure := map[history.Outcome]error{history.Info: errors.New("timeout"), history.Fail: pinyon.Failed(errors.New("refused"))}
	for _, e := range h.Events() {
		op, id := &ops.Ops[e.Op], h.Ops[e.Op].Client
		if e.End {
			finish[e.Op]()
			continue
		}
		if _, ok := clients[id]; !ok {
			clients[id] = recorder.Client()
		}
		var start func() (int, bool)
		start, finish[e.Op] = iter.Pull(func(wait func(int) bool) {
			clients[id].Key(op.Key).Do(op.In, func() (Out, error) { wait(0); return op.Out, failure[op.Outcome] })
		})
		start()
	}
	r := recorder.Result()
	if r.Kind == pinyon.Violation {
		recorder.ExpectViolation()
	}
	if r.Report.Err != nil {
		x.fail(h, "Record: %v", r)
	}
	return r.Report.Verdict
}

// agree checks h through every door. The command has its turn in cmd/laws_test.go.
func (x *trial) agree(h *simulated.History, level string) {
	want := x.check(h, level)
	if want == nil {
		return
	}
	file, err := pinyon.CheckFile(x.Context(), "-", pinyon.Options{
		Stdin: strings.NewReader(h.String()), Level: level, Workers: 1, MaxStates: 200_000, Allow: endsAnywhere,
	})
	if err != nil || file.Kind != want.Kind {
		x.fail(h, "level %q: CheckRaw: %v\nbut CheckFile: %v", level, want, file)
	}
	x.count[want.Kind.String()]++
	open := typedModels[x.store.Model]
	if open == nil || h.UnknownStart || x.store.InfersFormat {
		return
	}
	got := open(x, h, level)
	for door, v := range got {
		if v.Kind != want.Kind {
			x.fail(h, "level %q: CheckRaw: %v\nbut %s: %+v", level, want, door, v)
		}
		if a, b := deciders(v), deciders(got["consistency.Check"]); !slices.Equal(a, b) {
			x.fail(h, "level %q: %s used %v, but consistency.Check %v", level, door, a, b)
		}
	}
}

// deciders says how a verdict was reached. A door that loses a fast path or a solver
// gives the right verdict on small histories, and none on large ones.
func deciders(v *spec.Verdict) (names []string) {
	for _, p := range v.Parts {
		if p.Engine != "" { // else it had nothing to decide
			names = append(names, p.Engine)
		}
	}
	return names
}

func TestEveryDoorGivesTheSameVerdict(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) { x.agree(x.mixed(), x.level()) }, func(x *trial) {
		x.often("consistent", 10)
		long := x.store.Run(simulated.Shape{Calls: 300, Clients: 1, Reliable: true})
		if r := x.check(long, ""); r.Kind != pinyon.Consistent {
			x.fail(long, "%v", r)
		}
		x.agree(long, "")
		x.agree(long.WithViolation(), "")
	})
}

func TestEveryModelInGoHasItsDoors(t *testing.T) {
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	files, _ := filepath.Glob("../../*.go")
	constructor, table, n := regexp.MustCompile(`(?m)^func ([A-Z]\w*)\(.*\) spec\.Model\[`), read("typed_test.go"), 0
	for _, file := range files {
		for _, m := range constructor.FindAllStringSubmatch(read(file), -1) {
			if n++; !strings.Contains(table, "typed(models."+m[1]+"(") {
				t.Errorf("add models.%s to typedModels", m[1])
			}
		}
	}
	if n != len(typedModels) {
		t.Errorf("found %d constructors, but typedModels has %d", n, len(typedModels))
	}
}
