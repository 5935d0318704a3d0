package harness

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"pinyon/kvstores"
)

func lsmFixture(t *testing.T) (kvstores.Store, Target) {
	store, err := kvstores.Lookup("kvlsm")
	must(t, err)
	return store, Fixture(store, "", nil, "pinyon")
}

// The faults that expose the bugs of kvlsm can be planned for it, without a second server program.
func TestFixtureTakesTheFaultsOfAnOperator(t *testing.T) {
	store, target := lsmFixture(t)
	for _, bug := range store.Bugs {
		for seed := range uint64(10) {
			c := Config{Target: target, Faults: bug.Faults[0], Seed: seed}
			if err := c.Vain(); err != nil && canApply(c.Faults) {
				t.Errorf("%s, seed %d: %v", c.Faults, seed, err)
			}
		}
	}
	for server, upgraded := range map[string]bool{"": false, "pinyon": true} {
		command, err := target.Command(NodeSpec{ID: "n1", Server: server})
		if err != nil || slices.Contains(command.Args, "version=2") != upgraded {
			t.Errorf("with the server %q, the arguments are %v: %v", server, command.Args, err)
		}
	}
}

func TestFixtureAsksTheRightNodesToAct(t *testing.T) {
	_, target := lsmFixture(t)
	asked := make(chan string, 10)
	nodes := map[string]string{}
	for _, id := range []string{"n1", "n2", "n3"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			asked <- id + r.URL.String()
			fmt.Fprint(w, "done")
		}))
		defer server.Close()
		nodes[id] = server.Listener.Addr().String()
	}
	for _, action := range []string{"compact", "add-member"} {
		if effect, err := target.(Actor).Act(t.Context(), nodes, action, "n2", 0); effect != "done" || err != nil {
			t.Errorf("%s: %q, %v", action, effect, err)
		}
	}
	var got []string
	for len(asked) > 0 {
		got = append(got, <-asked)
	}
	want := []string{"n2/act/compact?node=n2", "n1/act/add-member?node=n2", "n3/act/add-member?node=n2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
