package pinyon_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/models"
)

type registerHistory = history.Of[models.RegisterIn, history.Value]

// staleRead is a write of 1 and a later read of 0, in that order by their hints too.
func staleRead(h history.Header) *registerHistory {
	index := func(n int64) []history.Hint { return []history.Hint{{Name: "n", Value: history.Int(n)}} }
	return &registerHistory{About: history.About{Header: h}, Ops: []history.Op[models.RegisterIn, history.Value]{
		{Process: 0, F: "write", In: models.Write(history.Int(1)), Invoke: 0, Return: 10, Hints: index(1)},
		{Process: 1, F: "read", In: models.Read(), Out: history.Int(0), Invoke: 20, Return: 30, Hints: index(2)},
	}}
}

const byN = "oracle: by-n\nversion: 1\nfields: {n: int}\norder_by: n\n"

func TestCheckHonoursHeaderAndOptions(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir, "n.yaml", byN)
	hinted := history.Header{Level: "sequential", Oracles: []string{"n.yaml"}}
	vague := history.Header{ClockError: history.ClockError{All: 50}}
	for name, c := range map[string]struct {
		header  history.Header
		options pinyon.Options
		want    pinyon.Kind
	}{
		"defaults":             {want: pinyon.Violation},
		"level of the header":  {history.Header{Level: "sequential"}, pinyon.Options{}, pinyon.Consistent},
		"level overridden":     {history.Header{Level: "sequential"}, pinyon.Options{Level: "linearizable"}, pinyon.Violation},
		"level in Go":          {history.Header{Level: "sequential"}, pinyon.Options{Definitions: pinyon.Definitions{Level: edgeReads}}, pinyon.Violation},
		"all levels":           {history.Header{Level: "sequential"}, pinyon.Options{Level: "all"}, pinyon.Consistent},
		"oracle of the header": {hinted, pinyon.Options{}, pinyon.Violation},
		"no oracle":            {hinted, pinyon.Options{Level: "causal", Oracles: []string{"none"}}, pinyon.Consistent},
		"clock of the header":  {vague, pinyon.Options{}, pinyon.Consistent},
		"clock overridden":     {vague, pinyon.Options{ClockError: new(time.Duration(0))}, pinyon.Violation},
	} {
		h := staleRead(c.header)
		h.Path = filepath.Join(dir, "h")
		c.options.Allow = []string{"sessions-untested", "clock-error-too-long"} // the history has only two operations
		r, _ := pinyon.Check(t.Context(), h, models.Register(history.Int(0)), c.options)
		if r.Kind != c.want || !strings.Contains(r.String(), h.Path) {
			t.Errorf("%s: want %v, got\n%v", name, c.want, r)
		}
		if !reflect.DeepEqual(h.Header, c.header) {
			t.Errorf("%s: the caller's header became %+v", name, h.Header)
		}
	}
}

func TestErrorsAreNeverAPass(t *testing.T) {
	want := func(class error) func(*pinyon.Result, error) {
		return func(r *pinyon.Result, err error) {
			t.Helper()
			if !errors.Is(err, class) || r.Kind != pinyon.Unknown || !strings.Contains(r.String(), err.Error()) {
				t.Errorf("want %v, got error %v and\n%v", class, err, r)
			}
		}
	}
	ctx, m := t.Context(), models.Register(history.Int(0))
	for _, o := range []pinyon.Options{
		{Model: "kv"}, {Format: "native"}, {Keyed: "yes"}, {Order: "file"}, {Strict: true}, {Init: history.Int(1)}, {NilRead: "unknown"},
		{FailCas: "observe"}, {Numeric: "equal"}, {Ties: "before"}, {Level: "serial"}, {Oracles: []string{"x"}}, {Key: new("k")}, {Workers: -1},
	} {
		want(pinyon.ErrOptions)(pinyon.Check(ctx, staleRead(history.Header{}), m, o))
	}
	want(pinyon.ErrOptions)(pinyon.Check(ctx, staleRead(history.Header{NilRead: "unknown"}), m, pinyon.Options{}))
	want(pinyon.ErrMalformed)(pinyon.Check(ctx, staleRead(history.Header{Level: "../level.yaml"}), m, pinyon.Options{}))
	want(pinyon.ErrMalformed)(pinyon.Check(ctx, nil, m, pinyon.Options{}))
	want(pinyon.ErrOptions)(pinyon.CheckRaw(ctx, &history.Raw{}, pinyon.Options{Keyed: "yes"}))
	want(pinyon.ErrUnreadable)(pinyon.CheckFile(ctx, "missing.edn", pinyon.Options{}))
	want(fs.ErrNotExist)(pinyon.CheckFile(ctx, "missing.edn", pinyon.Options{}))

	blocked, w := io.Pipe()
	defer w.Close()
	ctx, cancel := context.WithCancel(ctx)
	cancel()
	want(context.Canceled)(pinyon.CheckFile(ctx, "-", pinyon.Options{Stdin: blocked}))
}

// A random history has one verdict as Go values, as a native file and as EDN. The
// Go model is the generator's own, so it shares nothing with the files' decoders.
func TestOneVerdictInEveryForm(t *testing.T) {
	effort.Slow(t)
	g := histgen.New(1, histgen.Options{})
	levels := []string{"", "sequential", "bounded-staleness:k=2"}
	kinds := map[pinyon.Kind]int{}
	// Only a custom model is probed, and only in a file does a failed call count for the length of the history.
	allowed := []string{"model-accepts-anything", "clock-error-too-long"}
	for i := range 1500 {
		c := writable(g)
		c.Raw.Header.Level = levels[i%len(levels)]
		typed := &history.Of[histgen.Call, history.Value]{About: c.Raw.About}
		for _, op := range c.Raw.Ops {
			typed.Ops = append(typed.Ops, history.Op[histgen.Call, history.Value]{Process: op.Process, F: op.F, Key: op.Key, Node: op.Node,
				In: histgen.Call{F: op.F, In: op.In}, Out: op.Out, NoOut: op.NoOut, Invoke: op.Invoke, Return: op.Return, Outcome: op.Outcome})
		}
		m := histgen.Model(c.Model, c.Raw.Header.Initial)
		m.Refusable = func(in histgen.Call, out *history.Value) bool {
			return in.F == "acquire" || in.F == "release" || out != nil && *out != history.Absent && (in.F != "txn" || strings.Contains(in.In.Text(), `"r"`))
		}
		want, err := pinyon.Check(t.Context(), typed, m, pinyon.Options{Allow: allowed})
		raw, _, unread := pinyon.ReadFile(t.Context(), "-", pinyon.Options{Stdin: bytes.NewReader(c.Text())})
		if err := errors.Join(err, unread); err != nil {
			t.Fatalf("%v\n%s", err, c.Text())
		}
		var edn bytes.Buffer
		if err := importers.WriteEDN(&edn, raw); err != nil {
			t.Fatal(err)
		}
		for _, text := range [][]byte{c.Text(), edn.Bytes()} {
			got, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: bytes.NewReader(text), Allow: allowed})
			if got.Kind != want.Kind && !(suggestsStream(err) && want.Kind == pinyon.Violation) {
				t.Fatalf("in Go:\n%v\nfrom the file:\n%v\n%s", want, got, text)
			}
		}
		kinds[want.Kind]++
	}
	if kinds[pinyon.Consistent] < 100 || kinds[pinyon.Violation] < 100 {
		t.Errorf("too few of one verdict: %v", kinds)
	}
}

// suggestsStream reports whether a recorded log was refused for gaps in its positions.
func suggestsStream(err error) bool {
	return err != nil && strings.Contains(err.Error(), "--model stream")
}

func writeFile(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

// The oracle of docs/guides/writing-an-oracle.md in Go orders the pairs that its file orders.
func TestOracleOfTheDocsIsTheSameInGo(t *testing.T) {
	r, err := pinyon.CheckFile(t.Context(), "testdata/oracles-docs/tally.jsonl", pinyon.Options{Oracles: []string{"testdata/oracles-docs/tally.yaml"}})
	if err != nil {
		t.Fatal(err)
	}
	v, file := r.Report.Subject.View, r.Definitions.Oracles[0]
	inFile, inGo := order.NewRules(v), order.NewRules(v)
	if err := file.Apply(inFile); err != nil {
		t.Fatal(err)
	}
	if err := tally.Apply(inGo); err != nil {
		t.Fatal(err)
	}
	ordered := 0
	for a := range int32(v.N) {
		for b := range int32(v.N) {
			x, y := inFile.Hard[0].Precedes(a, b), inGo.Hard[0].Precedes(a, b)
			if a != b && x != y {
				t.Errorf("operation %d before %d: %v in the file, %v in Go", a, b, x, y)
			}
			if a != b && x {
				ordered++
			}
		}
	}
	if ordered != 3 {
		t.Errorf("%d pairs are ordered, want 3", ordered)
	}
}

// writable returns the next history that the native format can express.
func writable(g *histgen.Gen) *histgen.Case {
	for {
		if c := g.Next(); history.WriteNative(io.Discard, history.Pack(c.Raw)) == nil {
			return c
		}
	}
}

// These tests check oracles and validities that are Go functions, against all pairs and against the built-in level.

// stamp is what the simulated store returns. Seq counts the operations of all shards, and Skewed is a bad clock.
type stamp struct{ Seq, Shard, Skewed int }

type stampedOp = pinyon.Operation[call, int, stamp]

// stampedStore describes a history of registers.
type stampedStore struct {
	ops, clients, keys int
	// These are the shares of operations that time out, lack hints, have a wrong Seq, and read an old value.
	pending, unhinted, wrongHints, stale float64
}

// run returns a history, and the stamp of each operation that has one.
func (s stampedStore) run(r *rand.Rand) (*history.Of[call, int], map[int32]stamp) {
	h := &history.Of[call, int]{}
	stamps := map[int32]stamp{}
	versions := slices.Repeat([][]int{{0}}, s.keys)
	for i := range s.ops {
		// Operation i takes effect at the time 10*i, and overlaps neither neighbor in its process.
		key, reach := r.IntN(s.keys), int64(5*s.clients-1)
		op := history.Op[call, int]{Process: i % s.clients, F: "read", Key: fmt.Sprint(key)}
		op.Invoke = 1000 + int64(10*i) - r.Int64N(reach)
		op.Return = 1001 + int64(10*i) + r.Int64N(reach)
		if r.Float64() < s.pending {
			op.Outcome = history.Info
			op.Process = s.clients + i
		}
		if r.IntN(2) == 0 {
			op.F = "write"
			op.In = call{write: true, value: r.IntN(4)}
			if op.Outcome == history.OK || r.IntN(2) == 0 {
				versions[key] = append(versions[key], op.In.value)
			}
		} else if op.Out = versions[key][len(versions[key])-1]; r.Float64() < s.stale {
			op.Out = versions[key][max(0, len(versions[key])-1-r.IntN(5))]
		}
		if r.Float64() >= s.unhinted && (op.Outcome == history.OK || r.IntN(2) == 0) {
			st := stamp{Seq: i, Shard: r.IntN(4), Skewed: i + r.IntN(8)}
			if r.Float64() < s.wrongHints {
				st.Seq += r.IntN(17) - 8
			}
			stamps[int32(i)] = st
			op.Hints = []history.Hint{
				{Name: "seq", Value: history.Int(int64(st.Seq))},
				{Name: "shard", Value: history.Int(int64(st.Shard))},
				{Name: "skewed", Value: history.Int(int64(st.Skewed))},
			}
		}
		h.Ops = append(h.Ops, op)
	}
	return h, stamps
}

var stampOrders = []struct {
	name   string
	before func(a, b stamp) bool
}{
	{"one log", func(a, b stamp) bool { return a.Seq < b.Seq }},
	{"four shards", func(a, b stamp) bool { return a.Shard == b.Shard && a.Seq < b.Seq }},
	{"ties", func(a, b stamp) bool { return a.Seq/3 < b.Seq/3 }},
	{"vectors", func(a, b stamp) bool { return a.Seq < b.Seq && a.Skewed < b.Skewed }},
	{"not transitive", func(a, b stamp) bool { return a.Seq < b.Seq && b.Seq < a.Seq+4 }},
}

// stampOracle has the hard order before. If soft is set, it suggests the order of the bad clock for other pairs.
func stampOracle(before func(a, b stamp) bool, soft bool) order.Oracle {
	return pinyon.NewOracle("stamps", func(a, b stampedOp) pinyon.Ordering {
		switch {
		case before(a.Hints, b.Hints):
			return pinyon.HardBefore
		case before(b.Hints, a.Hints):
			return pinyon.HardAfter
		case soft && a.Hints.Skewed < b.Hints.Skewed:
			return pinyon.SoftBefore
		case soft && a.Hints.Skewed > b.Hints.Skewed:
			return pinyon.SoftAfter
		}
		return pinyon.Unordered
	})
}

func withOracle(o order.Oracle) pinyon.Options {
	return pinyon.Options{Definitions: pinyon.Definitions{Oracles: []order.Oracle{o}}, NoAdvice: true}
}

func verdictOf(t *testing.T, h *history.Of[call, int], o pinyon.Options) pinyon.Kind {
	t.Helper()
	result, err := pinyon.Check(t.Context(), h, register, o)
	if err != nil || result.Kind == pinyon.Unknown {
		t.Fatalf("%v, %v", result, err)
	}
	return result.Kind
}

func TestOracleFunctionEqualsAllPairs(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	for _, rule := range stampOrders {
		counts := map[pinyon.Kind]int{}
		cases := effort.Cases(150, 3000)
		for i := range cases {
			n := 10 + r.IntN([]int{15, 15, 150}[i%3])
			store := stampedStore{ops: n, clients: 2 + r.IntN(4), keys: 1 + r.IntN(2), wrongHints: 3 / float64(n)}
			store.pending = float64(r.IntN(2)*3) / float64(n)
			store.unhinted = 0.2 * float64(r.IntN(2))
			h, stamps := store.run(r)
			function := stampOracle(rule.before, r.IntN(2) == 0)
			function.AllKeys = r.IntN(2) == 0
			pairs := order.Oracle{Name: "pairs", AllKeys: function.AllKeys}
			pairs.Order = func(v *history.View, rules *order.Rules) error {
				rules.AddHard("", &order.Pair{Before: func(a, b int32) bool {
					x, hasX := stamps[v.Ops[a]]
					y, hasY := stamps[v.Ops[b]]
					return hasX && hasY && rule.before(x, y)
				}})
				return nil
			}
			got, want := verdictOf(t, h, withOracle(function)), verdictOf(t, h, withOracle(pairs))
			if (got == pinyon.Violation) != (want == pinyon.Violation) {
				t.Fatalf("%s, case %d: got %v, but all pairs give %v", rule.name, i, got, want)
			}
			counts[got]++
		}
		t.Log(rule.name, counts)
		if min(counts[pinyon.Consistent], counts[pinyon.Violation]) < cases/10 {
			t.Errorf("%s: one verdict is rare: %v", rule.name, counts)
		}
	}
}

func TestOracleFunctionIsCalledFewTimes(t *testing.T) {
	effort.Slow(t)
	n := effort.Cases(20_000, 200_000)
	h, _ := stampedStore{ops: n, clients: 16, keys: 1}.run(rand.New(rand.NewPCG(1, 2)))
	for _, rule := range stampOrders[:3] {
		var calls atomic.Int64
		oracle := pinyon.NewOracle("counted", func(a, b stampedOp) pinyon.Ordering {
			calls.Add(1)
			switch {
			case rule.before(a.Hints, b.Hints):
				return pinyon.HardBefore
			case rule.before(b.Hints, a.Hints):
				return pinyon.HardAfter
			}
			return pinyon.Unordered
		})
		oracle.Transitive = true
		got := verdictOf(t, h, withOracle(oracle))
		if perOp := calls.Load() / int64(n); got != pinyon.Consistent || perOp > 40 {
			t.Errorf("%s: %v after %d calls for each operation", rule.name, got, perOp)
		}
	}
}

// unordered returns an oracle that orders nothing, to test how operations are read into these types.
func unordered[In, Hints any]() order.Oracle {
	return pinyon.NewOracle("mine", func(_, _ pinyon.Operation[In, int, Hints]) pinyon.Ordering {
		return pinyon.Unordered
	})
}

func TestFaultyOracleFunctionGivesNoVerdict(t *testing.T) {
	h, _ := stampedStore{ops: 10, clients: 2, keys: 1}.run(rand.New(rand.NewPCG(1, 2)))
	for _, c := range []struct {
		want   string
		oracle order.Oracle
	}{
		{"contradicts itself", stampOracle(func(a, b stamp) bool { return a.Seq/2 <= b.Seq/2 }, false)},
		{"panicked: oops; a is ", stampOracle(func(_, _ stamp) bool { panic("oops") }, false)},
		{"but the function takes string", unordered[string, stamp]()},
		{"must be a struct", unordered[call, int]()},
		{"must be exported", unordered[call, call]()},
		{"hint seq: cannot read 0 as []int", unordered[call, struct{ Seq []int }]()},
	} {
		result, err := pinyon.Check(t.Context(), h, register, withOracle(c.oracle))
		if result.Kind != pinyon.Unknown || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v and %v, want an error with %q", result.Kind, err, c.want)
		}
	}
	if got := verdictOf(t, h, withOracle(unordered[call, struct{ Sequence int }]())); got != pinyon.Vacuous {
		t.Errorf("with a misspelled hint, the verdict is %v", got)
	}
}

// The oracle of a file gets decoded values and hints of any type.
func TestOracleFunctionOnAFile(t *testing.T) {
	type hints struct {
		Clock map[string]int `json:"vector-clock"`
		Time  float64
		Path  []int
		Zone  *string
	}
	var seen atomic.Value
	oracle := pinyon.NewOracle("file-function", func(a, b pinyon.Operation[string, string, hints]) pinyon.Ordering {
		if a.Input == "red" {
			seen.Store(fmt.Sprintln(a.Name, a.Process, a.Hints, b.Hints.Zone != nil))
		}
		switch {
		case a.Hints.Time < b.Hints.Time:
			return pinyon.HardBefore
		case a.Hints.Time > b.Hints.Time:
			return pinyon.HardAfter
		}
		return pinyon.Unordered
	})
	const line = `{"process":%q,%s,"invoke":0,"return":9,"outcome":"ok",` +
		`"hints":{"vector-clock":{"n1":4},"path":[1,2],%s}}` + "\n"
	file := `{"pinyon":"history","version":1,"model":"register"}` + "\n" +
		fmt.Sprintf(line, "ann", `"f":"write","in":"red"`, `"time":2.5`) +
		fmt.Sprintf(line, "bob", `"f":"read","out":"red"`, `"time":1.5,"zone":"west"`)
	options := withOracle(oracle)
	options.Stdin = strings.NewReader(file)
	result, err := pinyon.CheckFile(t.Context(), "-", options)
	if err != nil || result.Kind != pinyon.Violation {
		t.Errorf("%v, %v", result, err)
	}
	if want := "write ann {map[n1:4] 2.5 [1 2] <nil>} true\n"; seen.Load() != want {
		t.Errorf("the function saw %q, want %q", seen.Load(), want)
	}
}

// The second call has the lower number, although it began after the first had returned.
func TestOracleFunctionInARecorder(t *testing.T) {
	type op = pinyon.Operation[call, int, struct{}]
	byValue := pinyon.NewOracle("by-value", func(a, b op) pinyon.Ordering {
		if a.Input.value < b.Input.value {
			return pinyon.HardBefore
		}
		return pinyon.HardAfter
	})
	recorder := pinyon.Record(t, register, withOracle(byValue))
	client := recorder.Client()
	for _, value := range []int{2, 1} {
		_, _ = client.Do(call{write: true, value: value}, func() (int, error) { return 0, nil })
	}
	recorder.ExpectViolation()
}

func TestOracleFunctionInARecorderOfABuiltInModel(t *testing.T) {
	bySeq := pinyon.NewOracle("by-seq", func(a, b pinyon.Operation[any, any, struct{ Seq int }]) pinyon.Ordering {
		if a.Hints.Seq < b.Hints.Seq {
			return pinyon.HardBefore
		}
		return pinyon.HardAfter
	})
	recorder := pinyon.RecordKV[string, int](t, withOracle(bySeq))
	client := recorder.Client()
	for _, seq := range []int64{2, 1} {
		_ = client.Put("k", 1, func() error { return nil })
		client.Hint("seq", seq)
	}
	recorder.ExpectViolation()
}

func TestValidityFunctionEqualsBoundedStaleness(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 2))
	counts := map[pinyon.Kind]int{}
	cases := effort.Cases(300, 5000)
	for i := range cases {
		k := 1 + r.IntN(3)
		store := stampedStore{ops: 10 + r.IntN(50), clients: 1 + r.IntN(3), keys: 1 + r.IntN(2), stale: 0.4}
		store.pending = 0.05 * float64(r.IntN(2))
		store.unhinted = 1
		h, _ := store.run(r)
		got := verdictOf(t, h, pinyon.Options{Definitions: pinyon.Definitions{Level: anyOfTheLast(k)}})
		builtIn := pinyon.Options{Level: fmt.Sprint("bounded-staleness:k=", k), Allow: []string{"bound-too-long"}}
		if want := verdictOf(t, h, builtIn); got != want {
			t.Fatalf("case %d, k=%d: got %v, but the built-in level gives %v", i, k, got, want)
		}
		counts[got]++
	}
	if min(counts[pinyon.Consistent], counts[pinyon.Violation]) < cases/10 {
		t.Errorf("one verdict is rare: %v", counts)
	}
}

// The read overlaps most writes. The validity accepts it after the last, but not near the version that its hint names.
func TestValidityFunctionIsAskedAtTheHintedVersion(t *testing.T) {
	h := &history.Of[call, int]{}
	for i, value := range []int64{1, 2, 3, 4, 5, 6, 7, 1} {
		h.Ops = append(h.Ops, history.Op[call, int]{
			F: "write", In: call{write: true, value: int(value)}, Invoke: int64(20 * i), Return: int64(20*i + 10),
			Hints: []history.Hint{{Name: "index", Value: history.Int(int64(i + 1))}},
		})
	}
	h.Ops = append(h.Ops, history.Op[call, int]{
		Process: 1, F: "read", Out: 1, Invoke: 15, Return: 155, Hints: []history.Hint{{Name: "applied", Value: history.Int(1)}},
	})
	for refused, want := range map[string]pinyon.Kind{"[0 1] [0 1 2] [1 2 3]": pinyon.Vacuous, "": pinyon.Consistent} {
		options := pinyon.Options{Oracles: []string{"applied-index"}}
		options.Definitions.Level = anyOfTheLast(3)
		options.Definitions.Level.Validity = pinyon.NewValidity("nearly", 3,
			func(states []int, r pinyon.Operation[any, int, struct{}]) bool {
				return slices.Contains(states, r.Output) && !strings.Contains(refused, fmt.Sprint(states))
			})
		if result, err := pinyon.Check(t.Context(), h, register, options); err != nil || result.Kind != want {
			t.Errorf("without the states %v: got %v, %v", refused, result, err)
		}
	}
}

func TestValidityFunctionUsesHints(t *testing.T) {
	at := func(name string, position int64) []history.Hint {
		return []history.Hint{{Name: name, Value: history.Int(position)}}
	}
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{F: "write", In: call{write: true, value: 1}, Invoke: 0, Return: 10, Hints: at("index", 1)},
		{F: "write", In: call{write: true, value: 2}, Invoke: 20, Return: 30, Hints: at("index", 2)},
		{F: "write", In: call{write: true, value: 1}, Invoke: 40, Return: 50, Hints: at("index", 3)},
		{Process: 1, F: "read", Out: 1, Invoke: 60, Return: 70, Hints: at("applied", 1)},
	}}
	for k, want := range map[int]string{2: "2 versions behind", 3: "consistent: any-of-the-last-3 holds"} {
		options := pinyon.Options{Oracles: []string{"applied-index"}, Require: []string{"complete"}}
		options.Definitions.Level = anyOfTheLast(k)
		result, err := pinyon.Check(t.Context(), h, register, options)
		if err != nil || !strings.Contains(result.String(), want) {
			t.Errorf("k=%d: got %v, %v; want %q", k, result, err, want)
		}
	}
	// None of these says whether the read may have seen the first write.
	type read = pinyon.Operation[any, int, struct{}]
	for _, validity := range []spec.Validity{
		pinyon.NewValidity("newest", 3, func(states []int, r read) bool { return r.Output == states[len(states)-1] }),
		pinyon.NewValidity("last two", 3, func(states []int, r read) bool {
			return slices.Contains(states[max(0, len(states)-2):], r.Output)
		}),
		pinyon.NewValidity("at most", 2, func(states []int, r read) bool { return r.Output <= slices.Max(states) }),
	} {
		options := pinyon.Options{Oracles: []string{"applied-index"}}
		options.Definitions.Level = anyOfTheLast(1)
		options.Definitions.Level.Validity = validity
		result, err := pinyon.Check(t.Context(), h, register, options)
		if err != nil || result.Kind != pinyon.Vacuous || !strings.Contains(result.String(), "not checked against their hints") {
			t.Errorf("%s: got %v, %v", validity.Name, result, err)
		}
	}
}

func TestFaultyValidityFunctionGivesNoVerdict(t *testing.T) {
	h, _ := stampedStore{ops: 10, clients: 2, keys: 1}.run(rand.New(rand.NewPCG(1, 2)))
	otherStates, panics := anyOfTheLast(2), anyOfTheLast(2)
	otherStates.Validity = pinyon.NewValidity("mine", 2, func([]string, stampedOp) bool { return true })
	panics.Validity = pinyon.NewValidity("mine", 2, func([]int, stampedOp) bool { panic("oops") })
	for _, c := range []struct {
		want  string
		level consistency.Level
	}{
		{"at least 1 state", anyOfTheLast(0)},
		{"have the type int, but the validity mine takes string", otherStates},
		{"oops", panics},
	} {
		options := pinyon.Options{Definitions: pinyon.Definitions{Level: c.level}}
		result, err := pinyon.Check(t.Context(), h, register, options)
		if result.Kind != pinyon.Unknown || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v and %v, want an error with %q", result.Kind, err, c.want)
		}
	}
}

func TestOracleOfOneKeyStaysWithinItAtSafe(t *testing.T) {
	h, _ := stampedStore{ops: 40, clients: 2, keys: 3}.run(rand.New(rand.NewPCG(1, 2)))
	var calls, acrossKeys atomic.Int64
	o := withOracle(pinyon.NewOracle("one-key", func(a, b stampedOp) pinyon.Ordering {
		calls.Add(1)
		if a.Key != b.Key {
			acrossKeys.Add(1)
		}
		return pinyon.Unordered
	}))
	o.Level = "safe"
	verdictOf(t, h, o)
	if calls.Load() == 0 || acrossKeys.Load() > 0 {
		t.Errorf("%d of %d calls compared different keys", acrossKeys.Load(), calls.Load())
	}
}

type walletCall struct {
	Op, From, To string
	Amount       int
}

func onDemandWallet() pinyon.Model[map[string]int, walletCall, int] {
	m := pinyon.ApplyOnDemand(func(balances pinyon.Keys[int], c walletCall) int {
		if c.Op == "transfer" {
			balances.Set(c.From, balances.Get(c.From)-c.Amount)
			balances.Set(c.To, balances.Get(c.To)+c.Amount)
		}
		return balances.Get(c.From)
	})
	m.ReadOnly = func(c walletCall, _ *int) bool { return c.Op == "balance" }
	return m
}

var registerWallet = sync.OnceValue(func() error {
	m := onDemandWallet()
	m.Name = "on-demand-wallet"
	return pinyon.RegisterModel(m)
})

func TestRegisteredModelWithKeysOnDemand(t *testing.T) {
	if err := registerWallet(); err != nil {
		t.Fatal(err)
	}
	const calls = `{"process":0,"f":"transfer","in":{"from":"ann","to":"bob","amount":5},"out":5,` +
		`"invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"balance","in":{"from":"bob"},"out":25,"invoke":3,"return":4,"outcome":"ok"KEY}
`
	const rich = `{"ann":10,"bob":20}`
	for name, c := range map[string]struct {
		header, init, key string
		want              pinyon.Kind
		text              string // of the result or the error
	}{
		"header":       {header: `,"initial":` + rich, want: pinyon.Consistent},
		"option":       {header: `,"initial":{}`, init: rich, want: pinyon.Consistent},
		"wrong result": {init: `{"ann":10}`, want: pinyon.Violation, text: "balance{From:bob Amount:0} = 25"},
		"wrong type":   {init: `{"ann":"x"}`, want: pinyon.Unknown, text: "initial value"},
		"recorded key": {init: rich, key: `,"key":"bob"`, want: pinyon.Unknown, text: "h.jsonl:3"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			header := `{"pinyon":"history","version":1` + c.header + "}\n"
			writeFile(t, dir, "h.jsonl", header+strings.Replace(calls, "KEY", c.key, 1))
			o := pinyon.Options{Model: "on-demand-wallet", Debug: true}
			if c.init != "" {
				o.Init, _ = history.ParseValue(c.init)
			}
			r, err := pinyon.CheckFile(t.Context(), dir+"/h.jsonl", o)
			if r.Kind != c.want || (err != nil) != (c.want == pinyon.Unknown) {
				t.Fatalf("got %v, %v", r, err)
			}
			if err != nil {
				isBadInput := errors.Is(err, pinyon.ErrMalformed) || errors.Is(err, pinyon.ErrOptions)
				if !isBadInput || !strings.Contains(err.Error(), c.text) {
					t.Errorf("got the error %v, want %q", err, c.text)
				}
			} else if !strings.Contains(r.String(), c.text) {
				t.Errorf("got %v, want %q", r, c.text)
			}
		})
	}
}

// Labels leave out empty fields, but the digest in a proof is still that of the full text.
func TestLabelsDoNotChangeTheDigest(t *testing.T) {
	if err := registerWallet(); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFile(t, dir, "h.jsonl", `{"pinyon":"history","version":1}
{"process":0,"f":"balance","in":{"from":"bob"},"out":0,"invoke":3,"return":4,"outcome":"ok"}
`)
	fromFile, err := pinyon.CheckFile(t.Context(), dir+"/h.jsonl", pinyon.Options{Model: "on-demand-wallet"})
	if err != nil {
		t.Fatal(err)
	}
	h := &history.Of[walletCall, int]{Ops: []history.Op[walletCall, int]{
		{F: "balance", In: walletCall{Op: "balance", From: "bob"}, Invoke: 3, Return: 4},
	}}
	fromGo, err := pinyon.Check(t.Context(), h, onDemandWallet(), pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for text, r := range map[string]*pinyon.Result{
		`balance{From:bob To:"" Amount:0} = 0`: fromFile,
		"balance {balance bob  0} -> 0":        fromGo,
	} {
		s := r.Report.Subject
		if call := "balance{From:bob Amount:0}"; s.CallText(0) != call || s.ShownText(0) != call+" = 0" {
			t.Errorf("the labels are %s and %s", s.CallText(0), s.ShownText(0))
		}
		full := *s
		full.Text = func(int32) string { return text }
		full.Label = nil
		if verify.Digest(s) != verify.Digest(&full) {
			t.Errorf("the digest is not that of %s; the text is %s", text, s.Text(0))
		}
	}
}

func TestKeysOnDemandSeeTheTimes(t *testing.T) {
	type lease struct {
		pinyon.Times
		name string
	}
	// A lease can be taken again 10 ns after the call that took it.
	m := pinyon.StepOnDemand(func(expiry pinyon.Keys[time.Duration], l lease, _ *struct{}) bool {
		isFree := l.Return >= expiry.Get(l.name)
		expiry.Set(l.name, l.Call+10)
		return isFree
	})
	for again, want := range map[int64]pinyon.Kind{5: pinyon.Violation, 15: pinyon.Consistent} {
		h := &history.Of[lease, struct{}]{Ops: []history.Op[lease, struct{}]{
			{F: "take", In: lease{name: "a"}, Invoke: 0, Return: 1},
			{F: "take", In: lease{name: "b"}, Invoke: 2, Return: 3},
			{F: "take", In: lease{name: "a"}, Invoke: again, Return: again + 1},
		}}
		if r, err := pinyon.Check(t.Context(), h, m, pinyon.Options{}); err != nil || r.Kind != want {
			t.Errorf("again at %d: got %v, %v", again, r, err)
		}
	}
}

func TestConsistencyCheckPassesOnlyWhatItHasChecked(t *testing.T) {
	// No process has two operations, so nothing tests the order within sessions.
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{Process: 0, F: "write", In: call{true, 1}, Invoke: 0, Return: 10},
		{Process: 1, F: "read", In: call{}, Out: 1, Invoke: 20, Return: 30},
	}}
	level, _ := consistency.LookupLevel("sequential")
	for want, allow := range map[spec.Kind][]string{spec.Vacuous: nil, spec.Consistent: {"sessions-untested"}} {
		v, err := consistency.Check(t.Context(), h, register, level, consistency.Options{Allow: allow})
		if err != nil || v.Kind != want {
			t.Errorf("allowing %v gives %+v and %v, want %v", allow, v, err, want)
		}
	}
	_, err := consistency.Check(t.Context(), h, register, level, consistency.Options{Allow: []string{"sessions"}})
	if err == nil || !strings.Contains(err.Error(), "no warning has the code") {
		t.Errorf("an unknown code gives the error %v", err)
	}
}
