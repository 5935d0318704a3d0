package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/examplestore"
	"pinyon/internal/testkit/effort"
	"pinyon/kvstores"
)

// wire leads to a node in this process. If it is lossy, it leaves some outcomes unknown: a
// request is lost, or its reply, or it arrives after later ones. Some it refuses unsent.
type wire struct {
	node  kvstores.Node
	lossy bool

	mutex sync.Mutex
	rng   *rand.Rand
	late  kvstores.Request
}

type wireClient struct {
	*wire
	carried json.RawMessage
}

func (*wireClient) Close() {}

func (c *wireClient) Do(ctx context.Context, op Operation) Result {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	q := kvstores.Request{F: op.F, Key: op.Key.Label(), In: op.In.AppendText(nil), Carried: c.carried}
	switch fate := c.rng.IntN(40); {
	case !c.lossy || fate > 2:
		r := c.node.Do(ctx, q)
		if r.Carried != nil {
			c.carried = r.Carried
		}
		return Result(examplestore.ResultOf(r))
	case fate == 2:
		return Result{Outcome: history.Fail, Error: "refused"}
	case fate == 1:
		q, c.late = c.late, q
	}
	c.node.Do(ctx, q)
	return Result{Outcome: history.Info, Error: "timeout"}
}

// withoutProcesses is a cluster whose nodes have no processes that could crash.
type withoutProcesses struct{ checks.Cluster }

func (withoutProcesses) Crashes(time.Time, *time.Time) ([]report.Crash, []string) { return nil, nil }

// objectsUnder checks a run on kvobjects, with a bug or else over a lossy wire.
func objectsUnder(t *testing.T, store kvstores.Store, name, bug string) *pinyon.Result {
	node, err := store.New(kvstores.Config{ID: "n1", Nodes: []string{"n1"}, Bug: bug})
	must(t, err)
	defer node.Close()
	fixture, err := FixtureWith(name, store, bug, nil, "")
	must(t, err)
	w, claim := &wire{node: node, lossy: bug == "", rng: rand.New(rand.NewPCG(1, 2))}, fixture.Claim()
	c := &Config{Ops: 300, Duration: time.Minute, Think: time.Millisecond, Seed: 1}
	l, _, out := newLoad(t, &fakeTarget{claim: claim, connect: func(string, string) (Client, error) { return &wireClient{wire: w}, nil }}, c)
	must(t, c.Vain())
	l.checks.Cluster = withoutProcesses{l.checks.Cluster}
	l.Run(t.Context())
	if unread := l.checks.Finish(t.Context(), checks.Ending{Healed: true}).Unread; len(unread) > 0 {
		t.Errorf("unread: %v", unread)
	}
	r, err := pinyon.CheckRaw(t.Context(), parsed(t, out.Bytes()), pinyon.Options{})
	must(t, err)
	return r
}

// Each workload catches its bug, and passes the same store without it, whatever is lost.
func TestWorkloadsCatchTheirBugs(t *testing.T) {
	effort.Slow(t)
	store, err := kvstores.Lookup("kvobjects")
	must(t, err)
	found := map[string]string{"set": "lost element", "queue": "duplicate element", "bank": "not linearizable", "lock": "not linearizable",
		"lease": "not linearizable", "stream": "record", "watch": "missing event"}
	for _, b := range store.Bugs {
		t.Run(b.Workload, func(t *testing.T) {
			t.Parallel()
			if r := objectsUnder(t, store, b.Workload, b.Name); r.Kind != pinyon.Violation || !strings.Contains(fmt.Sprint(r), found[b.Workload]) {
				t.Errorf("with %s: %v", b.Name, r)
			}
			if r := objectsUnder(t, store, b.Workload, ""); r.Kind != pinyon.Consistent {
				t.Errorf("without a bug: %v", r)
			}
		})
	}
}

func TestChoosingAWorkload(t *testing.T) {
	const kv = `"model":"kv","level":"sequential","ops":["get","put"],`
	for _, c := range []struct{ claim, workload, want string }{
		{kv + `"workloads":["set"]`, "", `kv sequential [get put] ""`},
		{kv + `"workloads":["set"]`, "register", `kv sequential [get put] "get"`},
		{kv + `"workloads":["set"]`, "set", `set sequential [add read] "read"`},
		{kv + `"workloads":["set"]`, "sets", `unsupported workload "sets" for s; did you mean set?`},
		{kv + `"workloads":["set"]`, "bank", `unsupported workload "bank" for s; it has register, set`},
		{`"workloads":[{"name":"lock","model":"fenced-mutex"},"set"]`, "", `fenced-mutex  [try-lock unlock] "try-lock"`},
		{`"workloads":[{"name":"watch","ops":["put","watch","events"]}]`, "", `watch  [put watch events] "events"`},
		{`"workloads":[{"name":"lock","ops":["lock"]}]`, "", `claim: the workload lock needs the operations try-lock, unlock`},
		{`"workloads":["mine"]`, "mine", `claim: the workload "mine" needs model and ops`},
		{kv + `"generates":["cas"]`, "", `claim: generates lists an operation that is not in ops`},
	} {
		var a adapter.Claim
		must(t, json.Unmarshal([]byte(`{"name":"s",`+c.claim+`}`), &a))
		claim, err := claimOf(a, c.workload)
		got := fmt.Sprintf("%s %s %v %q", claim.Model, claim.Level, claim.Ops, claim.Read)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s, --workload %q: %s, want %s", c.claim, c.workload, got, c.want)
		}
	}
}

// A part of a history lacks the final reads, so a record that is merely late would look lost.
func TestOnlineIsOffForAStream(t *testing.T) {
	said := ""
	c := Config{Target: &fakeTarget{}, Model: "stream", Online: true, Say: func(format string, args ...any) { said = fmt.Sprintf(format, args...) }}
	if stop := c.watch(t.Context(), "no history", nil, nil)(); stop != nil || !strings.HasPrefix(said, "--online is off: stream") {
		t.Errorf("stop %v; it said %q", stop, said)
	}
}
