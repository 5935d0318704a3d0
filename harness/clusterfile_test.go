package harness

// This file tests what a cluster file makes of its URLs and of its adapter's claim.

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
)

const shortestClusterFile = "cluster: mine\nversion: 1\nstart: serve\nurl: redis://$PINYON_IP:6379\n"

// The URL of a cluster file must follow the rules of ParseSite.
func TestClusterFileWithInvalidURL(t *testing.T) {
	replaced := func(old, new string) string { return strings.Replace(shortestClusterFile, old, new, 1) }
	for _, c := range []struct {
		text string
		line int
		want string
	}{
		{replaced("redis://", ""), 4, "has no scheme"},
		{replaced("//", "//:hunter2/x@"), 4, "is malformed"},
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
	ofAdapter := Claim{Claim: adapter.Claim{Name: "redis", Nodes: 1, Level: "linearizable", Oracles: []string{"etcd"}, Keys: 9, Recovers: true, AllowCrashes: true}, Direct: true}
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
	claim := Claim{Claim: adapter.Claim{Leaderless: true}, fromClusterFile: true}
	steps := []faultnet.Step{{Kind: faultnet.Kill, Nodes: []string{faultnet.Leader}}}
	for profile, refused := range map[string]bool{"isolate-leader": true, "kill": false, "shrunk": false} {
		config := Config{Target: claiming{claim: claim}}
		if err := config.vain(&faultnet.Schedule{Profile: profile, Steps: steps}); errors.Is(err, ErrVain) != refused {
			t.Errorf("%s: %v", profile, err)
		}
	}
}
