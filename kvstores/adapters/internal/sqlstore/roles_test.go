package sqlstore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/harness/adapter"
	"pinyon/kvstores/adapters/internal/endpoint"
)

func fakeWithRole(role endpoint.Role) *fake {
	return &fake{server: Server{Product: MariaDB, Database: "d", Role: role}}
}

func TestWritesFollowAFailover(t *testing.T) {
	s, claim := storeOf(t, "kv", "serializable")
	old := fakeWithRole(endpoint.Role{})
	promoted := fakeWithRole(endpoint.Role{Replica: true})
	attachment, err := attach(t, s, claim, old, promoted)
	if err != nil {
		t.Fatal(err)
	}
	if err := attachment.Create(t.Context()); err != nil {
		t.Fatal(err)
	}
	old.server.Role.Replica = true
	promoted.server.Role.Replica = false
	old.sent = nil

	put := s.Client(adapter.Session{Node: "n1"}, old.dial).Do(t.Context(), adapter.Op{F: "put", Key: "k", In: []byte("1")})
	if put.Outcome != "fail" || !strings.Contains(put.Error, "n1 is a replica now") {
		t.Errorf("a put at the old primary: %+v", put)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel() // the fakes never lose their table, so the confirmation would wait
	if err := attachment.Remove(ended); err != nil || !slices.Contains(promoted.sent, "DROP") {
		t.Errorf("the new primary got %s; %v", promoted.sent, err)
	}
	if slices.Contains(old.sent, "PUT") || slices.Contains(old.sent, "DROP") {
		t.Errorf("the old primary got %s", old.sent)
	}
}

func TestAClusterIsCheckedOnlyForWhatItPromises(t *testing.T) {
	for _, c := range []struct {
		workload, secondServer, option string
		level                          string
		replicas                       int
	}{
		{"list-append", "b", "detect", "read-committed", 1},
		{"list-append", "b", "all", "read-committed", 0},
		{"list-append", "a", "detect", "serializable", 0}, // one node under two names
		{"register", "b", "all", "", 1},
	} {
		s, claim := storeOf(t, c.workload, "serializable")
		s.writableOption = c.option
		first := fakeWithRole(endpoint.Role{Server: "a", Cluster: "c"})
		second := fakeWithRole(endpoint.Role{Server: c.secondServer, Cluster: "c"})
		first.server.ClusterKind = "Galera"
		attachment, err := attach(t, s, claim, first, second)
		if err != nil || claim.Level != c.level || len(attachment.Replicas) != c.replicas {
			t.Errorf("%+v: level %q, replicas %v, %v", c, claim.Level, attachment.Replicas, err)
		}
	}
}

func TestClientsWriteAtEveryNodeOfADisposableCluster(t *testing.T) {
	unreadable := endpoint.Role{Unreadable: &Refusal{State: "42000"}}
	for name, c := range map[string]struct {
		workload, product, kind string
		second                  endpoint.Role
		want                    string // the writable nodes, the level and the operations; or an error
	}{
		"an unknown store":    {"list-append", Unknown, "", unreadable, "[n1 n2] serializable []"},
		"its registers":       {"register", Unknown, "", unreadable, "[n1 n2] linearizable []"},
		"Galera":              {"list-append", Unknown, "Galera", endpoint.Role{}, "[n1 n2] read-committed []"},
		"Galera's registers":  {"register", Unknown, "Galera", endpoint.Role{}, "[n1 n2] timeline [get put]"},
		"Galera's bank":       {"bank", Unknown, "Galera", endpoint.Role{}, "which Galera does not promise"},
		"several PostgreSQLs": {"list-append", PostgreSQL, "", endpoint.Role{}, "[n1 n2] read-committed []"},
		"a replica":           {"register", PostgreSQL, "", endpoint.Role{Replica: true}, "[n1] linearizable []"},
	} {
		s, claim := storeOf(t, c.workload, "serializable")
		claim.Level = "linearizable"
		options := map[string]string{"isolation": "serializable"}
		config := adapter.Config{Attach: true, Disposable: true, Options: options}
		if err := s.Configure(config, claim); err != nil {
			t.Fatal(err)
		}
		first := &fake{server: Server{Product: c.product, Database: "d", ClusterKind: c.kind}}
		second := &fake{server: first.server}
		second.server.Role = c.second
		_, err := attach(t, s, claim, first, second)
		got := fmt.Sprintf("%v %s %v", s.Writable, claim.Level, claim.Ops)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestClientsDialTheAddressesOfTheirSession(t *testing.T) {
	s, claim := storeOf(t, "kv", "serializable")
	s.disposable = true
	primary := fakeWithRole(endpoint.Role{})
	replica := fakeWithRole(endpoint.Role{Replica: true})
	if _, err := attach(t, s, claim, primary, replica); err != nil {
		t.Fatal(err)
	}
	routes := map[string]map[string]string{
		"n1": {adapter.ClientPort: "10.0.7.1"},
		"n2": {adapter.ClientPort: "10.0.7.2"},
	}
	var dialed []string
	client := s.Client(adapter.Session{Node: "n2", Cluster: adapter.Cluster{Routes: routes}},
		func(_ context.Context, address string) (Conn, error) {
			dialed = append(dialed, address)
			return map[string]Conn{"10.0.7.1": primary, "10.0.7.2": replica}[address], nil
		})
	client.Do(t.Context(), adapter.Op{F: "get", Key: "k"})
	client.Do(t.Context(), adapter.Op{F: "put", Key: "k", In: []byte("1")})
	if !slices.Equal(dialed, []string{"10.0.7.2", "10.0.7.1"}) {
		t.Errorf("a get and a put by a client of the replica dialed %v", dialed)
	}
}

func TestASetIsReadAtThePrimary(t *testing.T) {
	s, claim := storeOf(t, "set", "serializable")
	primary := fakeWithRole(endpoint.Role{})
	replica := fakeWithRole(endpoint.Role{Replica: true})
	if _, err := attach(t, s, claim, primary, replica); err != nil {
		t.Fatal(err)
	}
	primary.sent, replica.sent = nil, nil
	routes := map[string]map[string]string{"n1": {adapter.ClientPort: "primary"}, "n2": {adapter.ClientPort: "replica"}}
	client := s.Client(adapter.Session{Node: "n2", Cluster: adapter.Cluster{Routes: routes}},
		func(_ context.Context, address string) (Conn, error) {
			return map[string]Conn{"primary": primary, "replica": replica}[address], nil
		})
	client.Do(t.Context(), adapter.Op{F: "read", Key: "k"})
	if !slices.Contains(primary.sent, "SELECT") || slices.Contains(replica.sent, "SELECT") {
		t.Errorf("the primary got %v, and the replica %v", primary.sent, replica.sent)
	}
}

func TestASetIsWrittenAtEveryNodeOnlyIfTheyCommitInOneOrder(t *testing.T) {
	for _, c := range []struct {
		workload string
		oneOrder bool
		want     string // the writable nodes and the level
	}{
		{"set", true, "[n1 n2] timeline"},
		{"set", false, "[n1] linearizable"},
		{"register", false, "[n1 n2] timeline"}, // a register is one row
	} {
		s, claim := storeOf(t, c.workload, "serializable")
		s.disposable = true
		claim.Level = "linearizable"
		server := Server{Product: MySQL, Database: "d", ClusterKind: "a group", CommitsInOneOrder: c.oneOrder}
		_, err := attach(t, s, claim, &fake{server: server}, &fake{server: server})
		if got := fmt.Sprint(s.Writable, " ", claim.Level); err != nil || got != c.want {
			t.Errorf("%+v: got %s; %v", c, got, err)
		}
	}
}

func TestAServerThatRefusesSerializableWritesGetsAdvice(t *testing.T) {
	const advice = "n1 refuses writes at the isolation level serializable, because it checks; " +
		"use --option isolation=repeatable-read"
	for _, c := range []struct{ workload, isolation, want string }{
		{"list-append", "serializable", advice},
		{"bank", "serializable", advice},
		{"list-append", "repeatable-read", "<nil>"},
		{"register", "serializable", "<nil>"}, // it begins no transaction
	} {
		s, claim := storeOf(t, c.workload, c.isolation)
		f := &fake{server: Server{Product: MySQL, Database: "d", RefusesSerializable: "it checks"}}
		if _, err := attach(t, s, claim, f); fmt.Sprint(err) != c.want {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestWhatACrashCanUndoReachesTheClaimAndTheNotice(t *testing.T) {
	for _, server := range []Server{{}, {CrashRisk: "early"}, {CrashRisk: "lost", LosesWrites: true}} {
		s, claim := storeOf(t, "register", "serializable")
		server.Product = MariaDB
		server.Database = "d"
		a, err := attach(t, s, claim, &fake{server: server}, fakeWithRole(endpoint.Role{Replica: true}))
		if err != nil {
			t.Fatal(err)
		}
		if a.Notice() != server.CrashRisk || claim.LosesWrites != server.LosesWrites {
			t.Errorf("%+v: notice %q, loses writes: %v", server, a.Notice(), claim.LosesWrites)
		}
	}
}
