package probe

// The questions of S3 are tested with its adapter, in kvstores/adapters/pinyon-s3.

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// memory is a key-value store with the endpoints n1 and n2.
type memory struct {
	lags   bool            // n2 reads the value before the latest
	cut    bool            // n2 reads nothing
	writes *harness.Result // the answer to every write, which then has no effect
	each   func()          // called during each operation

	sync.Mutex
	values map[history.Value][]history.Value
}

type memoryClient struct {
	*memory
	node string
}

func (memoryClient) Close() {}

func (c memoryClient) Do(_ context.Context, op harness.Operation) harness.Result {
	if time.Sleep(50 * time.Microsecond); c.each != nil { // so that operations overlap
		c.each()
	}
	c.Lock()
	defer c.Unlock()
	all := append([]history.Value{history.Null, history.Null}, c.values[op.Key]...)
	r := harness.Result{Outcome: history.OK}
	switch pair, _ := op.In.Elems(); {
	case op.F == "get" && c.cut && c.node == "n2":
		r.Out = history.Null
	case op.F == "get" && c.lags && c.node == "n2":
		r.Out = all[len(all)-2]
	case op.F == "get":
		r.Out = all[len(all)-1]
	case c.writes != nil:
		return *c.writes
	case op.F == "put":
		c.values[op.Key] = append(c.values[op.Key], op.In)
	default:
		if r.Out = history.Bool(pair[0] == all[len(all)-1]); r.Out == history.True {
			c.values[op.Key] = append(c.values[op.Key], pair[1])
		}
	}
	return r
}

func (m *memory) probe(ctx context.Context, t *testing.T, replica string, require ...string) (*Report, string) {
	m.values = map[history.Value][]history.Value{}
	c := Config{Scheme: "memory", Dir: t.TempDir(), Require: require, Rate: 1e6, Timeout: time.Minute}
	c.Claim = harness.Claim{Claim: adapter.Claim{Name: "<b>memory", Model: "kv", Level: "linearizable", Ops: []string{"get", "put", "cas"}}}
	c.Endpoints = []Endpoint{{Node: "n1", URL: "memory://1"}, {Node: "n2", URL: "memory://2", Replica: replica}}
	c.Open = func(_ context.Context, node string) (harness.Client, error) { return memoryClient{m, node}, nil }
	r, err := Run(ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	return r, c.Dir
}

func expect(t *testing.T, r *Report, verdict pinyon.Kind, states map[string]State) {
	t.Helper()
	for name, want := range states {
		if got := (&probe{report: r}).stateOf(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	for _, f := range r.Findings {
		if !strings.HasSuffix(f.Meaning, ".") {
			t.Errorf("%s has no sentence that says what it means, but %q", f.Name, f.Meaning)
		}
	}
	if r.Verdict() != verdict || t.Failed() {
		t.Fatalf("the verdict is %v, want %v\n%s", r.Verdict(), verdict, r.Text(false))
	}
}

func TestHealthyStore(t *testing.T) {
	r, dir := new(memory).probe(t.Context(), t, "", "max-staleness:1s")
	expect(t, r, pinyon.Consistent, map[string]State{"linearizable": Held, "causal": Held, "max-staleness:1s": Held, compareAndSet: Held, primary: ""})
	if !slices.Equal(r.Strongest, []string{"linearizable"}) {
		t.Errorf("the strongest levels are %v", r.Strongest)
	}
	if err := r.Save(dir); err != nil {
		t.Fatal(err)
	}
	page, _ := os.ReadFile(filepath.Join(dir, PageFile))
	for _, want := range []string{
		"<h1>&lt;b&gt;memory: no claimed guarantee was violated",
		"linearizable<small>Across all endpoints, operations behave as if they ran one at a time",
		`data-label="versions: median">0`, // a narrow screen shows the label in place of the table's heading
	} {
		if !strings.Contains(string(page), want) {
			t.Fatalf("the page lacks %q:\n%s", want, page)
		}
	}
}

func TestOnlyAReplicaMayLag(t *testing.T) {
	effort.Slow(t)
	r, _ := (&memory{lags: true}).probe(t.Context(), t, "timeline")
	expect(t, r, pinyon.Consistent, map[string]State{"linearizable": Broken, "timeline": Held, primary: Held, compareAndSet: Held})
	if s := r.Staleness; len(s) != 2 || s[0].Stale != 0 || s[1].Stale == 0 {
		t.Errorf("the staleness is %+v", s)
	}
	r, _ = (&memory{lags: true}).probe(t.Context(), t, "timeline", "linearizable")
	expect(t, r, pinyon.Violation, nil)

	r, dir := (&memory{lags: true}).probe(t.Context(), t, "")
	expect(t, r, pinyon.Violation, map[string]State{"linearizable": Broken, "session": Broken})
	for _, f := range r.Findings {
		if again, err := pinyon.CheckFile(t.Context(), filepath.Join(dir, f.Counterexample), pinyon.Options{}); f.State == Broken && (again.Kind != pinyon.Violation || f.Explanation == "") {
			t.Errorf("the counterexample to %s is %v, %v", f.Name, again.Kind, err)
		}
	}
}

func TestWhatWasNotExercisedIsNotHeld(t *testing.T) {
	effort.Slow(t)
	for _, outcome := range []history.Outcome{history.Fail, history.Info} {
		r, _ := (&memory{writes: &harness.Result{Outcome: outcome, Error: "full"}}).probe(t.Context(), t, "")
		expect(t, r, pinyon.Vacuous, map[string]State{"linearizable": Untested, compareAndSet: Untested})
		if n, text := r.Requests, r.Text(false); n.OK == 0 || (n.Failed > 0) == (n.Pending > 0) || !strings.Contains(text, "outcome; last error: full") {
			t.Errorf("the requests are %+v:\n%s", n, text)
		}
	}
	r, _ := (&memory{writes: &harness.Result{Outcome: history.Fail, Never: true}}).probe(t.Context(), t, "", compareAndSet)
	expect(t, r, pinyon.Vacuous, map[string]State{compareAndSet: Unsupported})
	if !r.Unmet() {
		t.Error("a required guarantee is unsupported, but the probe does not fail")
	}

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	r, _ = (&memory{each: interrupt}).probe(ctx, t, "", "causal")
	expect(t, r, pinyon.Unknown, map[string]State{"linearizable": Untested, compareAndSet: Untested})
}

func TestAReplicaThatShowsNoWriteIsUntested(t *testing.T) {
	effort.Slow(t)
	r, _ := (&memory{cut: true}).probe(t.Context(), t, "timeline")
	expect(t, r, pinyon.Vacuous, map[string]State{"timeline": Untested, primary: Held})
}

func TestAStallIsNoted(t *testing.T) {
	p := &probe{report: &Report{}}
	p.countRequest(harness.Result{Outcome: history.Fail, Error: "deadlock (SQLSTATE 40P01)"}, time.Now())
	p.countRequest(harness.Result{Outcome: history.OK}, time.Now().Add(-time.Hour))
	if notes := p.report.Requests.notes(); len(notes) != 1 || !strings.Contains(notes[0], "slowest request took 36") {
		t.Errorf("the notes are %q", notes)
	}
}

func TestARaceNeedsWritesThatMet(t *testing.T) {
	write := func(call, end time.Duration, out history.Value, failure string) timedResult {
		if failure != "" {
			return timedResult{harness.Result{Outcome: history.Fail, Error: failure}, call, end}
		}
		return timedResult{harness.Result{Outcome: history.OK, Out: out}, call, end}
	}
	won, lost := write(1, 3, history.True, ""), write(2, 4, history.False, "")
	if !competed(lost, won) || !competed(won, write(2, 4, history.Absent, "409 Conflict")) || !competed(won, write(2, 4, history.Absent, "conflict: no match")) {
		t.Error("a race does not count")
	}
	if competed(won) || competed(lost, lost) || competed(won, write(4, 5, history.False, "")) || competed(won, write(2, 4, history.Absent, "403 Forbidden")) {
		t.Error("what is no race counts as one")
	}
}
