package harness

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestStateCommandOfAClusterFile(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	c, err := startUDPCluster(t, "nodes: 2\n"+commandKey("start", serveCorrectly)+
		commandKey("state", "echo denied for hunter2", `test $PINYON_NODE = n1 && echo "1042 of-$PINYON_NODE"`))
	must(t, err)
	expect := func(node, want string) {
		t.Helper()
		if got := fmt.Sprintln(stateAsker(c.target, c)(t.Context(), node)); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", node, got, want)
		}
	}
	expect("n1", "1042 of-n1 <nil>")
	expect("n2", "denied for ***")
	must(t, c.Kill("n1"))
	expect("n1", "not running")
}
