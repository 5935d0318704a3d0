package harness

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/internal/checks"
	"pinyon/harness/internal/clients"
)

// Nobody waits for a node that says that it will never answer.
func TestLastReadsEndWhereNoneCanCome(t *testing.T) {
	sum := recorded(t, Config{Target: fixtureOf(t, "kvsingle", ""), Duration: 300 * time.Millisecond, Rate: 100, Keys: 2})
	keys := []string{"k0", "k1"}
	if want := []checks.Unread{
		{Node: "n2", Keys: keys, Why: "not the server"}, {Node: "n3", Keys: keys, Why: "not the server"},
	}; !reflect.DeepEqual(sum.found.Unread, want) {
		t.Errorf("unread %v, want %v", sum.found.Unread, want)
	}
	if sum.Elapsed > 5*time.Second { // the patience of the final reads
		t.Errorf("it took %s", sum.Elapsed)
	}
}

func TestConfigRefuses(t *testing.T) {
	target := &fakeTarget{}
	for _, test := range []struct {
		c    Config
		want string
	}{
		{Config{Nodes: 3, Clients: 2}, "2 clients for 3 nodes"},
		{Config{Nodes: 100, Clients: 100}, "100 nodes"},
		{Config{Keys: 10001}, "10001 keys"},
		{Config{Rate: -1}, "cannot be negative"},
		{Config{Timeout: -1}, "must be positive"},
		{Config{Mix: Mix{{F: "pop", Parts: 1}}}, `does not support "pop"`},
	} {
		test.c.Target = target
		if err := test.c.defaults(); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: error %v, want %q", test.c, err, test.want)
		}
	}
	c := Config{Target: target}
	if err := c.defaults(); err != nil || c.Nodes != 3 || c.Clients != 6 {
		t.Errorf("the defaults: %v, %d nodes, %d clients", err, c.Nodes, c.Clients)
	}
}

// Every node has clients, or a cut would silence a side.
func TestTopologyServesEveryNode(t *testing.T) {
	for nodes := 1; nodes < 8; nodes++ {
		for clients := nodes; clients < 20; clients++ {
			per := map[string]int{}
			for _, c := range Topology(nodes, clients).Clients {
				per[c.Node]++
			}
			for _, n := range Topology(nodes, clients).Nodes {
				if per[n] < clients/nodes || per[n] > clients/nodes+1 {
					t.Errorf("%d nodes, %d clients: %s has %d", nodes, clients, n, per[n])
				}
			}
		}
	}
}

func TestContinuousRunEndsWhenTheStoreIsUnavailable(t *testing.T) {
	c := &Config{RecoverWithin: 20 * time.Millisecond, Duration: time.Hour, Endless: &Endless{}}
	var down string // the address of n2 for its clients
	l, cl, _ := newLoad(t, &fakeTarget{connect: func(_, address string) (Client, error) {
		if address == down {
			return nil, errors.New("refused")
		}
		return &scripted{func(Operation) Result { return Result{} }, make(chan struct{})}, nil
	}}, c)
	down = cl.Address(faultnet.Link{From: "c2", To: "n2"})
	l.checks.Observe(clients.Attempt{Node: "n2", FinalRead: true}) // it has served a read before
	var metrics string
	c.Endless.Totals = func(s *report.Stream) { metrics = s.Metrics() }
	s := newContinuousRun(c, cl, &Summary{})
	ctx, stop := context.WithCancelCause(t.Context())
	var working sync.WaitGroup
	working.Go(func() { l.Run(ctx) })
	n := quietNemesis(cl, func() {})
	noFaults := &faultnet.Schedule{Topology: cl.Topology, Duration: time.Millisecond}
	must(t, s.runFaultRounds(ctx, n, l, noFaults, stop))
	working.Wait()
	saved, err := ReadRun(c.Dir)
	must(t, err)
	if context.Cause(ctx) != errUnavailable || len(saved.Unavailable) != 1 || saved.Unavailable[0].Node != "n2" {
		t.Errorf("it ended with %v, and saved %v", context.Cause(ctx), saved.Unavailable)
	}
	if !strings.Contains(metrics, "\npinyon_unavailable 1\n") {
		t.Errorf("the metrics are:\n%s", metrics)
	}
}
