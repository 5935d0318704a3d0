package sqlstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

// replicated is a store of fakes. At first, n1 is the primary of n2 and n3.
type replicated struct {
	*testing.T
	store  *Store
	nodes  map[string]*fake
	notice func() string
	silent string // a node that does not answer attempts to connect
}

// withReplicas runs a test on a fake clock. prepare may change the store before it is attached, or be nil.
func withReplicas(t *testing.T, prepare, test func(*replicated)) {
	synctest.Test(t, func(t *testing.T) {
		s, claim := storeOf(t, "kv", "serializable")
		r := &replicated{T: t, store: s, nodes: map[string]*fake{
			"n1": fakeWithRole(endpoint.Role{}),
			"n2": fakeWithRole(endpoint.Role{Replica: true}),
			"n3": fakeWithRole(endpoint.Role{Replica: true}),
		}}
		if prepare != nil {
			prepare(r)
		}
		attachment, err := attach(t, s, claim, r.nodes["n1"], r.nodes["n2"], r.nodes["n3"])
		if err != nil {
			t.Fatal(err)
		}
		r.notice = attachment.Notice
		test(r)
	})
}

func (r *replicated) client(node string) adapter.Client {
	routes := map[string]map[string]string{}
	for name := range r.nodes {
		routes[name] = map[string]string{adapter.ClientPort: name}
	}
	session := adapter.Session{Node: node, Cluster: adapter.Cluster{Routes: routes}}
	return r.store.Client(session, func(ctx context.Context, address string) (Conn, error) {
		if address == r.silent {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		return r.nodes[address], nil
	})
}

func (r *replicated) setRole(node string, role endpoint.Role) { r.nodes[node].server.Role = role }

// expect performs an operation, and compares its outcome and the nodes that got its statement, as in "ok [n1]".
func (r *replicated) expect(c adapter.Client, f, want string) {
	r.Helper()
	for _, node := range r.nodes {
		node.sent = nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), time.Second)
	defer cancel()
	result := c.Do(ctx, adapter.Op{F: f, Key: "k", In: []byte("1")})
	var reached []string
	for name, node := range r.nodes {
		for _, statement := range node.sent {
			if statement == "PUT" || statement == "SELECT" {
				reached = append(reached, name)
			}
		}
	}
	slices.Sort(reached)
	if got := fmt.Sprint(result.Outcome, " ", reached); got != want {
		r.Errorf("%s: got %s, want %s; %s", f, got, want, result.Error)
	}
}

func TestClientsFindTheNewPrimaryPastASilentOne(t *testing.T) {
	withReplicas(t, nil, func(r *replicated) {
		r.silent = "n1"
		r.setRole("n3", endpoint.Role{})
		c := r.client("n2")
		r.expect(c, "put", "fail []")
		r.expect(c, "put", "ok [n3]")
		r.expect(c, "get", "ok [n2]")
		r.expect(r.client("n2"), "put", "ok [n3]") // a new session need not search
	})
}

func TestTheClientsOfADeposedPrimaryStayWhileItTakesWrites(t *testing.T) {
	withReplicas(t, func(r *replicated) { r.store.disposable = true }, func(r *replicated) {
		r.setRole("n2", endpoint.Role{})
		moves := r.client("n2")
		r.expect(moves, "get", "ok [n2]")
		r.expect(moves, "put", "ok [n2]")
		stays := r.client("n1")
		r.expect(stays, "put", "ok [n1]")

		r.setRole("n1", endpoint.Role{Replica: true}) // as in MySQL, the connection survives
		time.Sleep(trustRoleFor)
		r.expect(stays, "put", "ok [n2]")
		r.expect(r.client("n1"), "get", "ok [n2]") // n1 may still show commits that were lost
	})
}

func TestNoReadGoesToAPrimaryThatSteppedDownBeforeTheLastWrite(t *testing.T) {
	withReplicas(t, nil, func(r *replicated) {
		reader := r.client("n1")
		r.expect(reader, "get", "ok [n1]")
		r.setRole("n1", endpoint.Role{ReadOnly: true})
		r.setRole("n2", endpoint.Role{})
		r.expect(r.client("n3"), "put", "ok [n2]")
		r.expect(reader, "get", "ok [n2]")
	})
}

func TestAWriteOfUnknownFateIsNotSentToTheNewPrimary(t *testing.T) {
	withReplicas(t, nil, func(r *replicated) {
		c := r.client("n3")
		r.expect(c, "put", "ok [n1]")
		r.nodes["n1"].err = io.ErrUnexpectedEOF
		r.setRole("n1", endpoint.Role{Replica: true})
		r.setRole("n2", endpoint.Role{})
		r.expect(c, "put", "info [n1]")
		r.expect(c, "put", "ok [n2]")
	})
}

func TestClientsFollowOnlyToANodeThatIsSafeToWriteTo(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*replicated)
		n2      Server
	}{
		"a replica":          {n2: Server{Role: endpoint.Role{Replica: true}}},
		"a read-only server": {n2: Server{Role: endpoint.Role{ReadOnly: true}}},
		"an unreadable role": {n2: Server{Role: endpoint.Role{Unreadable: errors.New("denied")}}},
		"a publisher":        {n2: Server{Hazard: errors.New("it publishes all tables")}},
		"a node not named":   {prepare: func(r *replicated) { r.store.writableOption = "n1" }},
		"a peer in Galera": {n2: Server{Role: endpoint.Role{Cluster: "c"}}, prepare: func(r *replicated) {
			r.nodes["n1"].server.ClusterKind = "Galera"
			r.setRole("n1", endpoint.Role{Cluster: "c"})
			r.setRole("n2", endpoint.Role{Cluster: "c"})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withReplicas(t, c.prepare, func(r *replicated) {
				r.setRole("n1", endpoint.Role{Replica: true})
				r.nodes["n2"].server = c.n2
				client := r.client("n2")
				r.expect(client, "get", "ok [n2]")
				r.expect(client, "put", "fail []")
			})
		})
	}
}

func TestClientsOfAUsersStoreIgnoreADetachedReplicaWhileThePrimaryIsHealthy(t *testing.T) {
	withReplicas(t, nil, func(r *replicated) {
		r.setRole("n2", endpoint.Role{})
		c := r.client("n2")
		r.expect(c, "get", "ok [n2]")
		r.expect(c, "put", "ok [n1]")
		r.expect(r.client("n3"), "put", "ok [n1]")

		r.setRole("n1", endpoint.Role{Replica: true})
		time.Sleep(trustRoleFor)
		r.expect(c, "put", "ok [n2]")
	})
}

func TestThePromotionOfAReplicaIsANotice(t *testing.T) {
	withReplicas(t, nil, func(r *replicated) {
		if notice := r.notice(); notice != "" {
			r.Errorf("before the failover, the notice is %q", notice)
		}
		r.setRole("n1", endpoint.Role{Replica: true})
		r.setRole("n2", endpoint.Role{})
		r.expect(r.client("n3"), "put", "ok [n2]")
		if notice := r.notice(); !strings.HasPrefix(notice, "n2 became the primary") {
			r.Errorf("after the failover, the notice is %q", notice)
		}
	})
}

func TestADoubtfulPromotionIsPinyonsOwnRefusal(t *testing.T) {
	withReplicas(t, nil, func(r *replicated) {
		c := r.client("n3")
		put := func() adapter.Result { return c.Do(r.Context(), adapter.Op{F: "put", Key: "k", In: []byte("1")}) }
		doubtful := endpoint.Role{Replica: true, Stalled: "stopped", FinishPromotion: "RESET IT"}
		r.setRole("n2", doubtful)
		r.expect(c, "put", "ok [n1]")

		r.setRole("n1", endpoint.Role{Replica: true})
		time.Sleep(trustRoleFor)
		r.expect(c, "put", "fail []")
		if got := put(); !got.Never || !strings.Contains(got.Error, "if n2 is promoted for good, run RESET IT there") {
			r.Errorf("with a doubtful promotion, got %+v", got)
		}

		r.setRole("n2", endpoint.Role{Replica: true})
		time.Sleep(trustRoleFor)
		if got := put(); got.Never || !strings.Contains(got.Error, "found no primary") {
			r.Errorf("without any promotion, got %+v", got)
		}

		r.setRole("n2", endpoint.Role{})
		time.Sleep(trustRoleFor)
		r.expect(c, "put", "ok [n2]")
	})
}
