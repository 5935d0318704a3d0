package adapter

// These tests cover the methods with which an adapter reads an operation or a cluster.

import (
	"context"
	"io"
	"testing"
	"time"
)

func TestPairKeepsBothValuesAsJSON(t *testing.T) {
	for in, want := range map[string][2]string{
		`[1,2]`:             {`1`, `2`},
		`[null, "a"]`:       {`null`, `"a"`},
		`[[1,2],{"a":3e0}]`: {`[1,2]`, `{"a":3e0}`},
	} {
		if from, to := (Op{F: "cas", In: []byte(in)}).Pair(); from != want[0] || to != want[1] {
			t.Errorf("%s: got %s and %s, want %s", in, from, to, want)
		}
	}
}

func TestTransferHasTwoAccountsAndAnAmount(t *testing.T) {
	// A float64 cannot hold this amount.
	op := Op{F: "transfer", In: []byte(`{"amount":9007199254740993,"from":7,"to":2}`)}
	if from, to, amount := op.Transfer(); from != 7 || to != 2 || amount != 9007199254740993 {
		t.Errorf("got %d from %d to %d", amount, from, to)
	}
}

func TestOwnerHasATimeToLiveOnlyForALease(t *testing.T) {
	for in, want := range map[string]time.Duration{
		`{"owner":"c1"}`:              0,
		`{"owner":"c1","ttl":"1.5s"}`: 1500 * time.Millisecond,
	} {
		if owner, ttl := (Op{F: "acquire", In: []byte(in)}).Owner(); owner != "c1" || ttl != want {
			t.Errorf("%s: got %q and %v", in, owner, ttl)
		}
	}
}

func TestNodeAtKnowsTheAddressesOfEveryPort(t *testing.T) {
	var cluster Cluster
	s := &server{out: io.Discard, Store: Store{
		Command: func(Node) (Command, error) { return Command{}, nil },
		Bootstrap: func(_ context.Context, c Cluster) error {
			cluster = c
			return nil
		},
	}}
	nodes := []string{"n1", "n2"}
	shared := map[string]string{"n1": "shared-1", "n2": "shared-2"}
	s.serve(t.Context(), &Request{Call: "command", Node: "n1", Nodes: nodes, Ports: map[string]Port{
		ClientPort: {Listen: "client-1", Shared: shared, Peers: map[string]string{"n2": "from-1-to-2"}},
	}})
	s.serve(t.Context(), &Request{Call: "command", Node: "n2", Nodes: nodes, Ports: map[string]Port{
		ClientPort: {Listen: "client-2", Shared: shared, Peers: map[string]string{"n1": "from-2-to-1"}},
		"raft":     {Listen: "raft-2", Shared: map[string]string{"n2": "shared-raft-2"}},
	}})
	s.serve(t.Context(), &Request{Call: "bootstrap"})
	for address, want := range map[string]string{
		"client-1": "n1", "shared-1": "n1", "from-2-to-1": "n1",
		"client-2": "n2", "shared-2": "n2", "from-1-to-2": "n2", "raft-2": "n2", "shared-raft-2": "n2",
		"elsewhere": "", "": "",
	} {
		if got := cluster.NodeAt(address); got != want {
			t.Errorf("%q leads to %q, want %q", address, got, want)
		}
	}
}
