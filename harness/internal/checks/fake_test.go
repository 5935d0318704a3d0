package checks

// This file has the cluster and the store, both in memory, on which the checks are tested.

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/clients"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/workload"
	"pinyon/internal/testkit/effort"
)

func TestMain(m *testing.M) {
	effort.Overlap(8) // the tests mostly wait
	m.Run()
}

// fakeCluster is three nodes that stay up.
type fakeCluster struct{ excuses map[string]string }

var threeNodes = []string{"n1", "n2", "n3"}

func (fakeCluster) StartedNodes() []string                                   { return threeNodes }
func (fakeCluster) IsDown(string) bool                                       { return false }
func (fakeCluster) Crashed(string) bool                                      { return false }
func (fakeCluster) MayCrash(string) bool                                     { return false }
func (fakeCluster) WasKilled(string) bool                                    { return false }
func (c fakeCluster) Excused(id string) string                               { return c.excuses[id] }
func (fakeCluster) Crashes(time.Time, *time.Time) ([]report.Crash, []string) { return nil, nil }

// setup describes a store and what is asked of it. The zero value is linearizable registers.
type setup struct {
	Promises
	Claim   workload.Claim
	Level   string
	Mix     workload.Mix
	Keys    int
	Timeout time.Duration
}

func registerClaim() workload.Claim {
	return workload.Claim{Model: "kv", Ops: []string{"get", "put", "cas"}, Read: "get"}
}

// ending is a run on a store in memory whose load has ended.
type ending struct {
	*Checks
	load    *clients.Load
	excuses map[string]string
	end     Ending
	found   *Findings
	faulty  atomic.Bool // the load is over
}

// answerer answers an operation at a node. faulty says that the load is over.
type answerer func(ctx context.Context, node string, op workload.Operation, faulty bool) workload.Result

type answeringClient func(context.Context, workload.Operation) workload.Result

func (c answeringClient) Do(ctx context.Context, op workload.Operation) workload.Result {
	return c(ctx, op)
}
func (answeringClient) Close() {}

// beforeLoad returns a run on three nodes in which nothing has happened yet.
func beforeLoad(t *testing.T, s setup, answer answerer) *ending {
	t.Helper()
	if s.Claim.Model == "" {
		s.Claim = registerClaim()
	}
	if s.Mix == nil {
		s.Mix = workload.DefaultMix(s.Claim)
	}
	s.RecoverWithin = cmp.Or(s.RecoverWithin, time.Minute)
	file, err := os.Create(filepath.Join(t.TempDir(), "history.jsonl"))
	must(t, err)
	t.Cleanup(func() { _ = file.Close() })
	header := &history.Header{Model: s.Claim.Model, Level: s.Level, ClockError: history.ClockError{All: 1}}
	recorder, err := history.NewRecorder(file, header)
	must(t, err)

	e := &ending{excuses: map[string]string{}, end: Ending{Healed: true}}
	e.load = &clients.Load{
		Settings: clients.Settings{Timeout: cmp.Or(s.Timeout, time.Second)},
		Work:     workload.New(s.Claim, workload.Settings{Mix: s.Mix, Keys: cmp.Or(s.Keys, 2), Seed: 1}),
		Clock:    runclock.New(),
		Recorder: recorder,
		Connect: func(_ context.Context, _ string, link faultnet.Link) (clients.Client, error) {
			return answeringClient(func(ctx context.Context, op workload.Operation) workload.Result {
				return answer(ctx, link.To, op, e.faulty.Load())
			}), nil
		},
	}
	e.Checks = New(t.Context(), Run{
		Nodes:    threeNodes,
		Topology: faultnet.Topology{Nodes: threeNodes},
		Cluster:  fakeCluster{e.excuses},
		Clients:  e.load,
		Work:     e.load.Work,
		Promises: s.Promises,
		Clock:    e.load.Clock,
		Recorder: recorder,
		History:  file.Name(),
		Level:    s.Level,
		Timeout:  e.load.Timeout,
		Say:      func(string, ...any) {},
	})
	e.load.Listeners = []func(clients.Attempt){e.Observe}
	return e
}

// afterLoad runs a load on three nodes, followed by a fault that has just healed.
func afterLoad(t *testing.T, s setup, answer answerer) *ending {
	t.Helper()
	e := beforeLoad(t, s, answer)
	for i, node := range threeNodes { // in turn, so that each has its share on any machine
		session, _ := e.load.AdminSession(node)
		gen := e.Work.Generator(i, fmt.Sprint("c", i+1))
		for range 24 {
			op, err := gen.Next()
			must(t, err)
			gen.Observe(op, session.Do(op))
		}
	}
	kill := Fault{Kind: faultnet.Kill, Text: "kill n2", Applied: true, From: e.Clock.Now(), To: e.Clock.Now()}
	e.end = Ending{Faults: []Fault{kill}, Healed: true, AsPlanned: true}
	e.faulty.Store(true)
	return e
}

func (e *ending) finish(ctx context.Context) { e.found = e.Finish(ctx, e.end) }

// check returns the result of the whole run, as a report would give it from the saved findings.
func (e *ending) check(t *testing.T) (verdict, text string) {
	t.Helper()
	result, err := pinyon.CheckFile(t.Context(), e.History, pinyon.Options{})
	must(t, err)
	saved, err := json.Marshal(e.found.Run)
	must(t, err)
	must(t, json.Unmarshal(saved, &result.Report.Run))
	ExplainDivergence(t.Context(), &result.Report)
	var out bytes.Buffer
	must(t, report.Text(&out, &result.Report, report.Options{}))
	outcome, _ := result.Report.Outcome()
	return string(outcome), out.String()
}

// printed returns the findings as a user sees them.
func (e *ending) printed() string {
	var text strings.Builder
	e.found.Print("", func(format string, args ...any) { fmt.Fprintf(&text, format+"\n", args...) })
	return text.String()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// register is a store in memory that many clients use.
type register struct {
	mutex  sync.Mutex
	values map[string]history.Value
}

func (r *register) do(op workload.Operation) workload.Result {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	k := op.Key.Label()
	switch op.F {
	case "put":
		r.values[k] = op.In
		return workload.Result{}
	case "cas":
		pair, _ := op.In.Elems()
		now, ok := r.values[k]
		if !ok {
			now = history.Null
		}
		if now != pair[0] {
			return workload.Result{Out: history.False}
		}
		r.values[k] = pair[1]
		return workload.Result{Out: history.True}
	}
	if v, ok := r.values[k]; ok {
		return workload.Result{Out: v}
	}
	return workload.Result{Out: history.Null}
}

// outage is a fakeCluster in which some nodes are down.
type outage struct {
	fakeCluster
	down              []string
	crashed, mayCrash bool // these hold for all nodes that are down
}

func (o outage) IsDown(id string) bool   { return slices.Contains(o.down, id) }
func (o outage) Crashed(id string) bool  { return o.IsDown(id) && o.crashed }
func (o outage) MayCrash(id string) bool { return o.IsDown(id) && o.mayCrash }

// behindProxies makes a service of the three nodes that the clients see. The store then has the nodes s1 to s3, and
// there is one more service.
var behindProxies = faultnet.Topology{
	Nodes: []string{"s1", "s2", "s3"},
	Services: []faultnet.Service{
		{Name: "proxy", Nodes: threeNodes},
		{Name: "directory", Nodes: []string{"directory-1"}},
	},
}
