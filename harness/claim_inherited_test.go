package harness

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
)

func TestWhatABareWorkloadInherits(t *testing.T) {
	const (
		ownModel = `"model":"kv","ops":["get","put"],"oracles":["etcd"],"workloads":["set","queue","stream"]`
		noModel  = `"oracles":["etcd"],"workloads":["log","register","set","queue","lock","list-append"]`
	)
	for _, test := range []struct{ claim, level, workload, want, notice string }{
		{ownModel, "sequential", "set", "sequential", ""},
		{ownModel, "eventual", "set", "eventual", ""},
		{ownModel, "sequential", "stream", "", ""},
		{ownModel, "monotonic-reads", "queue", "", "level monotonic-reads cannot apply to the workload queue"},
		{noModel, "sequential", "queue", "sequential etcd", ""},
		{noModel, "monotonic-reads", "register", "monotonic-reads etcd", ""},
		{noModel, "monotonic-reads", "set", "etcd", "level monotonic-reads cannot apply"},
		{noModel, "causal", "lock", "etcd", "level causal cannot apply"},
		{noModel, "causal", "list-append", "etcd", "level causal cannot apply"},
		{noModel, "causal", "register", "causal etcd", ""},
		{noModel, "pram", "register", "pram", "oracle etcd cannot apply"},
	} {
		var sent adapter.Claim
		must(t, json.Unmarshal([]byte(`{"name":"s","level":"`+test.level+`",`+test.claim+`}`), &sent))
		claim, err := claimOf(sent, test.workload)
		must(t, err)
		got := strings.TrimSpace(claim.Level + " " + strings.Join(claim.Oracles, " "))
		notices := strings.Join((&Config{Target: &fakeTarget{claim: claim}}).shortfalls(&faultnet.Schedule{}), "\n")
		if got != test.want || (notices == "") != (test.notice == "") || !strings.Contains(notices, test.notice) {
			t.Errorf("%+v: got %q with the notices %q", test, got, notices)
		}
	}
}

func TestNoticeOfIdleStrictFsync(t *testing.T) {
	config := &Config{Target: &fakeTarget{}, StrictFsync: true, Schedule: &faultnet.Schedule{}}
	for _, kind := range []faultnet.Kind{faultnet.Kill, faultnet.Power, faultnet.TornPower} {
		notices := config.shortfalls(&faultnet.Schedule{Steps: []faultnet.Step{{Kind: kind}}})
		if strings.Contains(strings.Join(notices, " "), "--strict-fsync had no effect") != (kind == faultnet.Kill) {
			t.Errorf("with %s, the notices are %q", kind, notices)
		}
	}
}

// The adapter of a cluster file sees the store only after the settings have first been listed.
func TestRevisedClaimReachesTheSettings(t *testing.T) {
	file, err := ParseClusterFile("cluster.yaml", []byte("cluster: s\nversion: 1\nstart: x\nurl: redis://$PINYON_IP:1\n"))
	must(t, err)
	revised := (&fakeTarget{}).Claim()
	revised.Level = "timeline"
	revised.LosesWrites = true
	target := &clusterFileTarget{file: file, claim: file.overrideClaim((&fakeTarget{}).Claim()),
		clients: &Attached{Target: &fakeTarget{claim: revised}, program: &program{claim: revised}}}
	var got []string
	config := Config{Target: target, Dir: t.TempDir(), Revised: func(s Setting) { got = append(got, s.Name+" "+s.Value) }}
	must(t, config.defaults())
	must(t, target.applyRevisedClaim(&config, nil))
	if want := []string{"level timeline", "durable false"}; !slices.Equal(got, want) || !config.promises().MayLoseWrites {
		t.Errorf("the revisions are %q, want %q; the promises are %+v", got, want, config.promises())
	}
}

func TestOnlyAClaimThatDeniesDurabilityMayLoseWrites(t *testing.T) {
	for sent, want := range map[string]bool{`{}`: false, `{"durable":true}`: false, `{"durable":false}`: true} {
		reply := claimReply{Claim: adapter.Claim{Name: "s", Model: "kv", Ops: []string{"get", "put"}}}
		must(t, json.Unmarshal([]byte(sent), &reply))
		claim, err := claimOf(reply.claim(), "")
		must(t, err)
		if got := (&Config{Target: &program{claim: claim}}).promises(); got.MayLoseWrites != want {
			t.Errorf("%s: the promises are %+v", sent, got)
		}
	}
}
