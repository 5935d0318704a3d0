package harness

// This file tests the services of cluster files on real private networks, with the store of udpstore_test.go.

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
)

// udpProxy returns the keys of a service through which the clients connect. A node of the UDP store that is not n1
// passes all requests on to n1. mode is "correct" or "stale".
func udpProxy(t *testing.T, mode string) string {
	return fmt.Sprintf(`connect_through: proxy
services:
  proxy:
    nodes: 2
    after_nodes: true
    env: {PROGRAM: %q}
    start: exec "$PROGRAM" udpstore %s
    url: udp://$PINYON_IP:%s
`, self(t), mode, udpClientPort)
}

func TestServicesStartInOrderWithTheirVariables(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	noteAs := func(key string) string { return `echo "` + key + ` $PINYON_NODE" >> "$PINYON_FILE_DIR/order"` }
	const describe = `echo "$PINYON_NODES $PINYON_STORE_NODES $PINYON_STORE_IPS $PINYON_MY_DIRECTORY_NODES ` +
		`$PINYON_MY_DIRECTORY_IPS $MINE server=${PINYON_SERVER:+set}" > described`
	service := func(name, more string) string {
		return fmt.Sprintf("  %s:\n    setup: %s; %s\n    start: exec sleep 1000\n    ready: true\n    bootstrap: %s\n%s",
			name, noteAs("setup"), describe, noteAs("bootstrap"), more)
	}
	c, err := startUDPCluster(t, "nodes: 1\nenv: {MINE: shared}\n"+
		commandKey("setup", noteAs("setup"), describe)+
		commandKey("start", serveCorrectly)+
		commandKey("bootstrap", noteAs("bootstrap"))+
		"services:\n"+
		service("late", "    after_nodes: true\n")+
		service("my-directory", "    nodes: 2\n    env: {MINE: own}\n")+
		service("another", ""))
	must(t, err)
	want := "setup my-directory-1\nsetup my-directory-2\nbootstrap my-directory-1\nsetup another-1\n" +
		"bootstrap another-1\nsetup n1\nbootstrap n1\nsetup late-1\nbootstrap late-1\n"
	if got := fileIn(c, "order"); got != want {
		t.Errorf("the commands ran as\n%swant\n%s", got, want)
	}
	const lists = " n1 10.0.0.1 my-directory-1,my-directory-2 10.0.0.3,10.0.0.4 "
	for node, want := range map[string]string{
		"n1":             "n1" + lists + "shared server=set\n",
		"my-directory-2": "my-directory-1,my-directory-2" + lists + "own server=\n",
		"late-1":         "late-1" + lists + "shared server=\n",
	} {
		if got := fileIn(c, "data-"+node+"/described"); got != want {
			t.Errorf("%s saw %q, want %q", node, got, want)
		}
	}
}

func TestServiceThatDoesNotComeUp(t *testing.T) {
	needPrivateNetwork(t)
	_, err := startUDPCluster(t, commandKey("start", serveCorrectly)+
		"services: {directory: {start: echo bad $API_TOKEN; exit 3, env: {API_TOKEN: hunter2hunter3}}}\n")
	want := failedStartup{want: []string{"node directory-1 did not come up", "exit status 3", "| echo bad",
		"node-directory-1.log:", "| bad ***"}}
	if !want.explains(err) {
		t.Errorf("got %v\nwant %q", err, want.want)
	}
}

func TestCrashOfAServiceIsReported(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	// The services exit once the load has begun.
	const keys = `start: 'until [ -e ../history.jsonl ]; do sleep 0.02; done; echo "panic: lost"; exit 3', ready: true`
	target, err := udpCluster(t.Context(), t.TempDir(), "nodes: 1\n"+commandKey("start", serveCorrectly)+
		"services:\n  strict: {"+keys+"}\n  lax: {allow_crashes: true, "+keys+"}\n")
	must(t, err)
	var sum *Summary
	for d := 300 * time.Millisecond; sum == nil || len(sum.found.Crashes) < 2 && d < 20*time.Second; d *= 2 {
		sum = recorded(t, Config{Target: target, Duration: d, Rate: 50})
	}
	var got []string
	for _, crash := range sum.found.Crashes {
		got = append(got, fmt.Sprint(crash.Node, " ", crash.Allowed, " ", crash.Message))
		if !exists(filepath.Join(filepath.Dir(sum.History), crash.Log)) {
			t.Errorf("the log %s was not saved", crash.Log)
		}
	}
	slices.Sort(got)
	if want := []string{"lax-1 true panic: lost", "strict-1 false panic: lost"}; !slices.Equal(got, want) {
		t.Errorf("the crashes are %q, want %q", got, want)
	}
}

func TestClientsConnectThroughAService(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	// run records runs with one fault on proxy-1, as a replay or a shrunk schedule would, until one has the verdict.
	run := func(t *testing.T, mode string, step faultnet.Step, want spec.Kind) {
		t.Parallel()
		target, err := udpCluster(t.Context(), t.TempDir(), "nodes: 1\n"+commandKey("start", serveCorrectly)+
			udpProxy(t, mode))
		must(t, err)
		c := Config{Target: target, Clients: 4, Keys: 1, Mix: Mix{{F: "get", Parts: 80}, {F: "put", Parts: 20}}}
		c.Schedule, err = c.PlannedSchedule()
		must(t, err)
		step.At = 200 * time.Millisecond
		step.For = 600 * time.Millisecond
		c.Schedule.Steps = []faultnet.Step{step}
		sum := runUntil(t, c, "the verdict", func(sum *Summary, verdict spec.Kind) bool {
			if verdict == spec.Violation && want != verdict {
				t.Fatal("a correct store has a violation")
			}
			return verdict == want && sum.Evidence[0].Verified
		})
		history := loaded(t, sum.History)
		for i := range history.Len() {
			if node := history.Op(i).Node; !strings.HasPrefix(node, "proxy-") {
				t.Fatalf("an operation went to %q", node)
			}
		}
	}
	t.Run("correct", func(t *testing.T) {
		run(t, "correct", faultnet.Step{Kind: faultnet.Kill, Nodes: []string{"proxy-1"}}, spec.Consistent)
	})
	t.Run("stale", func(t *testing.T) {
		cut := faultnet.Step{Kind: faultnet.Drop, Links: []faultnet.Link{{From: "proxy-1", To: faultnet.Every}}}
		run(t, "stale", cut, spec.Violation)
	})
}

func TestScheduleMustHaveTheServicesOfTheRun(t *testing.T) {
	needPrivateNetwork(t)
	target, err := udpCluster(t.Context(), t.TempDir(), commandKey("start", serveCorrectly)+udpProxy(t, "correct"))
	must(t, err)
	plan, err := faultnet.Plan("kill", 1, Topology(3, 6), time.Second)
	must(t, err)
	_, err = Config{Target: target, Schedule: &plan}.PlannedSchedule()
	if want := "is for no services, but the run has the service proxy (2 nodes"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
