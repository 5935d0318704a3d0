package clients

import (
	"context"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/internal/phrase"
)

// This file notices endpoints of an attached store that were given but not tested: those that served no operation,
// and replicas that never showed a write. A pass says nothing about them, so the run reports them.

// Endpoints notes which endpoints have been tested. Its zero value is ready for use by several clients at once.
type Endpoints struct {
	served     sync.Map // the set of nodes that have answered an operation
	showedData sync.Map // the set of nodes that have returned a written value
}

// Track returns a client that notes which endpoints serve its operations. node is the client's own node.
func (e *Endpoints) Track(client Client, node string, isReplica bool) Client {
	return trackingClient{Client: client, store: e, node: node, replica: isReplica}
}

// trackingClient wraps a client of an attached store, and records in the store which nodes answered.
type trackingClient struct {
	Client
	store   *Endpoints
	node    string // the client's own node
	replica bool   // that node is a replica
}

// emptyResults are the outputs of reads that found nothing.
var emptyResults = []history.Value{history.Absent, history.Null, history.Int(0), history.Array()}

// Do performs the operation, and notes which node served it. An adapter adds the hint "server" if that was not the
// client's own node. For a replica's client Do adds the hint in the other case too, because the check goes by it:
// such a client's read may be stale unless the hint names a primary.
func (c trackingClient) Do(ctx context.Context, op workload.Operation) workload.Result {
	r := c.Client.Do(ctx, op)
	server := c.node
	if i := slices.IndexFunc(r.Hints, func(h history.Hint) bool { return h.Name == "server" }); i >= 0 {
		server, _ = r.Hints[i].Value.Str() // the client went to another node than its own
	} else if c.replica && r.Outcome != history.Fail {
		r.Hints = append(slices.Clone(r.Hints), history.Hint{Name: "server", Value: history.String(server)})
		slices.SortFunc(r.Hints, func(a, b history.Hint) int { return strings.Compare(a.Name, b.Name) })
	}
	if r.Outcome != history.OK {
		return r
	}
	c.store.served.Store(server, nil)
	if !slices.Contains(emptyResults, r.Out) {
		c.store.showedData.Store(server, nil)
	}
	return r
}

// Untested says which endpoints have served no operation, and which replicas have shown no write. It returns "" if
// there are none.
func (e *Endpoints) Untested(nodes []string, isReplica func(node string) bool) string {
	var idle, clauses []string
	for _, node := range nodes {
		_, served := e.served.Load(node)
		if _, showed := e.showedData.Load(node); !served {
			idle = append(idle, node)
		} else if isReplica(node) && !showed {
			clauses = append(clauses, "the replica "+node+" never showed a write")
		}
	}
	if idle != nil {
		clauses = append(clauses, phrase.And(idle)+" served no operation")
	}
	return strings.Join(clauses, ", and ")
}
