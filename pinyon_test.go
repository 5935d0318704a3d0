package pinyon_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/order"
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
		want, err := pinyon.Check(t.Context(), typed, m, pinyon.Options{})
		raw, _, unread := pinyon.ReadFile(t.Context(), "-", pinyon.Options{Stdin: bytes.NewReader(c.Text())})
		if err := errors.Join(err, unread); err != nil {
			t.Fatalf("%v\n%s", err, c.Text())
		}
		var edn bytes.Buffer
		if err := importers.WriteEDN(&edn, raw); err != nil {
			t.Fatal(err)
		}
		for _, text := range [][]byte{c.Text(), edn.Bytes()} {
			got, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: bytes.NewReader(text)})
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
