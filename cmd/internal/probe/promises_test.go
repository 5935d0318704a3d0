package probe

// These tests are about the rule that a probe fails only for what a store promises.

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/internal/testkit/effort"
)

// allS3 expects every guarantee of S3 to hold, with some exceptions.
func allS3(exceptions map[string]State) map[string]State {
	states := map[string]State{}
	for _, q := range s3Guarantees() {
		states[q.name] = Held
	}
	for name, state := range exceptions {
		states[name] = state
	}
	return states
}

func expectText(t *testing.T, r *Report, want string) {
	t.Helper()
	if text := r.Text(false); !strings.Contains(text, want) {
		t.Errorf("the report lacks %q:\n%s", want, text)
	}
}

func TestS3MayInvertReadsDuringAPut(t *testing.T) {
	effort.Slow(t)
	r := (&toyS3{inverts: true}).probe(t)
	expect(t, r, pinyon.Consistent, allS3(map[string]State{"linearizable": Broken}))
	expectText(t, r, "(not claimed)")
	expect(t, (&toyS3{inverts: true}).probe(t, "linearizable"), pinyon.Violation, nil)
}

func TestS3MustNotReadStaleDuringAPut(t *testing.T) {
	effort.Slow(t)
	r := (&toyS3{staleInCrowds: true}).probe(t)
	expect(t, r, pinyon.Violation, map[string]State{readAfterOverwriteName: Held, "whole-bodies": Held, readDuringWriteName: Broken})
}

func TestS3MayLetAPutDuringAnUploadWin(t *testing.T) {
	effort.Slow(t)
	expect(t, (&toyS3{earlyPutWins: true}).probe(t), pinyon.Consistent, allS3(nil))
}

// probeCluster probes a cluster of two nodes. Transactions run in the toy's mode local,
// except while a client is connected to the second node: then they only get snapshots.
func probeCluster(t *testing.T, cluster, local string, require ...string) (r *Report) {
	db := &toySQL{description: fmt.Sprintf(`{"version":"Toy 1","cluster":%q,"writers":2,
		"levels":[{"name":"serializable","level":"serializable"}]}`, cluster)}
	setMode := func(mode string) {
		db.mutex.Lock()
		defer db.mutex.Unlock()
		db.modes = map[string]string{"serializable": mode}
	}
	setMode(local)
	c := Config{Scheme: "mysql", Dir: t.TempDir(), Require: require, Rate: 200, Timeout: 10 * time.Second}
	c.Endpoints = []Endpoint{{Node: "n1"}, {Node: "n2"}}
	c.Open = func(ctx context.Context, node string) (harness.Client, error) {
		client, err := db.open(ctx, node)
		if node == "n2" {
			setMode("snapshot")
			return closing{client, func() { setMode(local) }}, err
		}
		return client, err
	}
	synctest.Test(t, func(t *testing.T) {
		var err error
		if r, err = Run(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	})
	return r
}

// closing is a client that says when it is closed.
type closing struct {
	harness.Client
	closed func()
}

func (c closing) Close() { c.closed() }

func TestGaleraIsSerializableOnlyOnOneNode(t *testing.T) {
	effort.Slow(t)
	r := probeCluster(t, "Galera", "serial")
	expect(t, r, pinyon.Consistent, map[string]State{"serializable": Broken, oneNode: Held})
	if cell := r.Tables[0].Rows[0][1+columnOf("G2-item")]; cell.Text != "allowed" {
		t.Errorf("write skew across nodes is %q", cell.Text)
	}
	expect(t, probeCluster(t, "Galera", "serial", "serializable"), pinyon.Violation, nil)
	expect(t, probeCluster(t, "Galera", "snapshot"), pinyon.Violation, map[string]State{oneNode: Broken})
	expect(t, probeCluster(t, "", "serial"), pinyon.Violation, map[string]State{"serializable": Broken, oneNode: ""})
}

func TestAnOptionCanGiveUpAPromise(t *testing.T) {
	for _, c := range []struct {
		store, option, value string
		endpoints            int
		want                 string
	}{
		{"consul", "reads", "consistent", 3, "linearizable"},
		{"consul", "reads", "stale", 3, "timeline"},
		{"etcd", "reads", "linearizable", 3, "linearizable"},
		{"etcd", "reads", "serializable", 3, "timeline"},
		{"mongodb", "reads", "primary", 3, "linearizable"},
		{"mongodb", "read-concern", "majority", 3, "timeline"},
		{"mongodb", "write-concern", "1", 3, "timeline"},
		{"nats", "reads", "leader", 1, "linearizable"},
		{"nats", "reads", "leader", 3, "timeline"},
		{"custom", "reads", "serializable", 3, "linearizable"},
	} {
		p := &probe{}
		p.Claim = harness.Claim{Claim: adapter.Claim{Name: c.store, Level: "linearizable"}}
		p.Options = map[string]string{c.option: c.value}
		p.Endpoints = make([]Endpoint, c.endpoints)
		if got := p.promisedLevel(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// grantsAll is a client whose every compare-and-set succeeds.
type grantsAll struct{ harness.Client }

func (c grantsAll) Do(ctx context.Context, op harness.Operation) harness.Result {
	r := c.Client.Do(ctx, op)
	if op.F == "cas" {
		r.Out = history.True
	}
	return r
}

func TestTwoWinnersBreakAWeakerPromiseToo(t *testing.T) {
	effort.Slow(t)
	m := &memory{values: map[history.Value][]history.Value{}}
	c := Config{Scheme: "memory", Dir: t.TempDir(), Rate: 1e6, Timeout: time.Minute}
	c.Claim = harness.Claim{Claim: adapter.Claim{Name: "memory", Level: "ordered-sequential", Ops: []string{"get", "put", "cas"}}}
	c.Endpoints = []Endpoint{{Node: "n1"}}
	c.Open = func(_ context.Context, node string) (harness.Client, error) {
		return grantsAll{memoryClient{m, node}}, nil
	}
	r, err := Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, r, pinyon.Violation, map[string]State{"ordered-sequential": Held, compareAndSet: Broken})
}

func TestADeclaredLevelIsTheClaim(t *testing.T) {
	effort.Slow(t)
	for declared, wantLinearizable := range map[string]bool{"": false, "sequential": false, "linearizable": true} {
		m := &memory{values: map[history.Value][]history.Value{}}
		c := Config{Scheme: "nats", Dir: t.TempDir(), Rate: 1e6, Timeout: time.Minute, DeclaredLevel: declared}
		c.Claim = harness.Claim{Claim: adapter.Claim{Name: "nats", Level: "linearizable", Ops: []string{"get", "put"}}}
		c.Endpoints = []Endpoint{{Node: "n1"}, {Node: "n2"}, {Node: "n3", Replica: "timeline"}}
		c.Open = func(context.Context, string) (harness.Client, error) { return memoryClient{m, "n1"}, nil }
		r, err := Run(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		claimed := map[string]bool{}
		for _, f := range r.Findings {
			claimed[f.Name] = f.Claimed
		}
		if claimed["linearizable"] != wantLinearizable || claimed["sequential"] != (declared != "") {
			t.Errorf("with the declared level %q, the claims are %v", declared, claimed)
		}
	}
}

func TestAFailoverDoesNotExcuseADeclaredLevel(t *testing.T) {
	p := &probe{failedOver: true, report: &Report{Findings: []Finding{{State: Broken, Claimed: true}}}}
	p.DeclaredLevel = "linearizable"
	p.disclaimAfterFailover()
	if !p.report.Findings[0].Claimed {
		t.Error("the broken level is no longer claimed")
	}
}
