package examplestore

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"pinyon/kvstores"
)

func TestLeaderIsTheNodeThatMostName(t *testing.T) {
	nodes := map[string]string{}
	for id, status := range map[string]kvstores.Status{
		"n1": {Leader: "n1", Term: 1}, "n2": {Leader: "n3", Term: 2}, "n3": {Leader: "n3", Term: 2},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(status)
		}))
		defer server.Close()
		nodes[id] = server.Listener.Addr().String()
	}
	store := New(kvstores.Store{}, "", nil)
	if got, err := store.Leader(t.Context(), nodes); got != "n3" || err != nil {
		t.Errorf("the leader is %q, %v; want n3", got, err)
	}
	delete(nodes, "n2")
	if got, err := store.Leader(t.Context(), nodes); got != "n3" || err != nil {
		t.Errorf("in a tie, the leader is %q, %v; want n3, whose term is later", got, err)
	}
}
