package harness

// This file tests the reading of cluster files.

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
)

const shortestClusterFile = "cluster: mine\nversion: 1\nstart: serve\nurl: redis://$PINYON_IP:6379\n"

func TestClusterFileErrors(t *testing.T) {
	with := func(line string) string { return shortestClusterFile + line + "\n" }
	replaced := func(old, new string) string { return strings.Replace(shortestClusterFile, old, new, 1) }
	for _, c := range []struct {
		text string
		line int
		want string
	}{
		{"- a list\n", 1, "must be a mapping"},
		{replaced("start: serve\n", ""), 1, "missing key start"},
		{with("bootstap: x"), 5, "did you mean"},
		{with("start: again"), 5, "start"},
		{with("actions: {Compact: x}"), 5, "lowercase"},
		{with("actions: {add-member: x}"), 5, "work only together"},
		{with("survives: [fire]"), 5, "unknown fault"},
		{with("survives: power"), 5, "must be a list"},
		{with("moments: ['(']"), 5, "missing closing )"},
		{with("files: ['[']"), 5, "invalid pattern"},
		{with("settings: {batch: [1]}"), 5, "capital letters"},
		{with("settings: {BATCH: []}"), 5, "at least one value"},
		{with("converges: maybe"), 5, "true or false"},
		{replaced("version: 1", "version: 2"), 2, "a later release of Pinyon"},
		{replaced("mine", "../mine"), 1, "must be the store's name"},
		{replaced("serve", "[ -d data ]"), 3, "in quotes"},
		{with("ready:"), 5, "ready is empty"},
		{with("nodes: 2.5"), 5, "a whole number from 1 to 99"},
		{with("nodes: 100"), 5, "a whole number from 1 to 99"},
		{with("rate: NaN"), 5, "a positive number"},
		{with("start_timeout: 30"), 5, "with its unit"},
		{with("start_order: random"), 5, "together or one-by-one"},
		{with("unprivileged: yes"), 5, "true or false"},
		{with("env: [A]"), 5, "must be a mapping"},
		{with("env:\n  A: b\n  PINYON_IP: c"), 7, "does not begin with PINYON_"},
		{with("level: linearisable"), 5, "linearizable"},
		{with("oracles: etcd"), 5, "must be a list"},
		{replaced("redis://", ""), 4, "has no scheme"},
		{replaced("//", "//:hunter2$x@"), 4, "write a dollar sign as %24"},
		{replaced("//", "//:hunter2/x@"), 4, "is malformed"},
		{replaced("$PINYON_IP", ":hunter2@localhost"), 4, "must be $PINYON_IP"},
		{replaced("$PINYON_IP", "n1"), 4, "must be $PINYON_IP"},
		{replaced("$PINYON_IP", "10.0.0.1"), 4, "must be $PINYON_IP"},
		{replaced("$PINYON_IP", "$PINYON_NODE"), 4, "must be $PINYON_IP"},
		{with("endpoint: http://localhost:9000"), 5, "the host in endpoint"},
	} {
		_, err := ParseClusterFile("mine.yaml", []byte(c.text))
		located, ok := errors.AsType[*history.Error](err)
		if !ok || located.Line != c.line || !strings.Contains(err.Error(), c.want) ||
			strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%sgives %v\nwant %q at line %d, and no password", c.text, err, c.want, c.line)
		}
	}
}

func TestClusterFileOverridesTheAdaptersClaim(t *testing.T) {
	ofAdapter := Claim{Name: "redis", Nodes: 1, Level: "linearizable", Oracles: []string{"etcd"}, Keys: 9,
		Direct: true, Recovers: true, AllowCrashes: true}
	file, err := ParseClusterFile("mine.yaml", []byte(shortestClusterFile))
	must(t, err)
	c := file.overrideClaim(ofAdapter)
	if c.Name != "mine" || c.Nodes != 3 || c.Level != "linearizable" || c.Keys != 9 || len(c.Oracles) != 1 ||
		c.Direct || c.Recovers || c.AllowCrashes || !c.Leaderless {
		t.Errorf("with the shortest file: %+v", c)
	}
	file, err = ParseClusterFile("mine.yaml", []byte(shortestClusterFile+
		"nodes: 5\nlevel: sequential\noracles: []\nleader: x\nrecover: true\nfailover: 2s\n"))
	must(t, err)
	c = file.overrideClaim(ofAdapter)
	if c.Nodes != 5 || c.Level != "sequential" || len(c.Oracles) != 0 || c.Leaderless || !c.Recovers ||
		c.Failover != 2*time.Second {
		t.Errorf("with a longer file: %+v", c)
	}
}

func TestClusterFileWithEndpoint(t *testing.T) {
	text := strings.Replace(shortestClusterFile, "redis://$PINYON_IP:6379", "s3://bucket", 1)
	file, err := ParseClusterFile("mine.yaml", []byte(text+"endpoint: http://${PINYON_IP}:9000\n"))
	must(t, err)
	site, err := file.site([]string{"n1", "n2"}, func(node string) string { return "10.0.0." + node[1:] })
	must(t, err)
	urls, endpoints, _ := site.Public()
	got := strings.Join(slices.Concat(urls, endpoints), " ")
	if got != "s3://bucket http://10.0.0.1:9000 http://10.0.0.2:9000" {
		t.Errorf("got %v", got)
	}
}

// Without a leader command, only the profiles that are about the leader are refused.
func TestClusterFileWithoutLeader(t *testing.T) {
	claim := Claim{Leaderless: true, fromClusterFile: true}
	steps := []faultnet.Step{{Kind: faultnet.Kill, Nodes: []string{faultnet.Leader}}}
	for profile, refused := range map[string]bool{"isolate-leader": true, "kill": false, "shrunk": false} {
		config := Config{Target: claiming{claim: claim}}
		if err := config.vain(&faultnet.Schedule{Profile: profile, Steps: steps}); errors.Is(err, ErrVain) != refused {
			t.Errorf("%s: %v", profile, err)
		}
	}
}
