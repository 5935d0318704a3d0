package harness

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/cluster"
	"pinyon/internal/testkit/effort"
)

// claiming is a Target that has nothing but a claim, which is all that planning needs.
type claiming struct {
	Target
	claim Claim
}

func (c claiming) Claim() Claim { return c.claim }

// storeClaiming returns a key-value store with the given actions.
func storeClaiming(survives []faultnet.Kind, actions ...string) claiming {
	claim := Claim{
		Claim: adapter.Claim{
			Name:  "store",
			Model: "kv",
			Ops:   []string{"get", "put", "cas", "delete"},
			Read:  "get",
		},
		Mix:      Mix{{F: "get", Parts: 40}, {F: "put", Parts: 40}, {F: "cas", Parts: 10}, {F: "delete", Parts: 10}},
		Survives: survives,
	}
	for _, name := range actions {
		claim.Actions = append(claim.Actions, adapter.Action{Name: name})
	}
	return claiming{claim: claim}
}

func TestSwarmStaysWithinTheClaim(t *testing.T) {
	effort.Slow(t)
	target := storeClaiming([]faultnet.Kind{faultnet.Truncate}, "compact", adapter.AddMember)
	target.claim.Rate = 300
	labels, mixes, nodes := map[string]bool{}, map[int]bool{}, map[int]bool{}
	for seed := range uint64(300) {
		c := Config{Target: target, Faults: "swarm", Seed: seed}.SwarmLoad()
		must(t, c.Vain())
		if c.Rate > 300 {
			t.Errorf("seed %d: a rate of %v", seed, c.Rate)
		}
		s, err := c.schedule(Topology(c.Nodes, c.Clients))
		must(t, err)
		for _, step := range s.Steps {
			if step.Kind.OnNodes() {
				labels[step.Label()] = true
			}
		}
		mixes[len(c.Mix)] = true
		nodes[c.Nodes] = true
	}
	if got := slices.Sorted(maps.Keys(labels)); !slices.Equal(got, []string{"compact", "kill", "pause", "truncate"}) {
		t.Errorf("drew %v", got)
	}
	if len(mixes) != 3 || len(nodes) != 3 {
		t.Errorf("mixes of %v operations, and %v nodes", mixes, nodes)
	}
}

func TestSwarmKeepsWhatTheUserChose(t *testing.T) {
	target := storeClaiming(nil, "compact")
	target.claim.Workloads = []string{"register", "watch"}
	target.claim.Options = []adapter.Option{
		{Name: "given", Vary: []string{"1", "2"}}, {Name: "free", Vary: []string{"a", "b"}}, {Name: "fixed"},
	}
	drawn := map[string]bool{}
	for seed := range uint64(50) {
		workload, options := SwarmSetup(target.claim, seed, "", map[string]string{"given": "7"})
		drawn[workload+" "+options["free"]] = true
		if len(options) != 2 || options["given"] != "7" {
			t.Fatalf("options %v", options)
		}
		if workload, _ := SwarmSetup(target.claim, seed, "watch", nil); workload != "watch" {
			t.Fatalf("workload %s", workload)
		}
		given := Config{Target: target, Faults: "swarm", Seed: seed, Nodes: 4, Clients: 9, Keys: 7, Rate: 1,
			Duration: time.Minute, Mix: Mix{{F: "put", Parts: 1}}}
		if got := given.SwarmLoad(); !reflect.DeepEqual(got, given) {
			t.Fatalf("got %+v", got)
		}
	}
	if len(drawn) != 4 {
		t.Errorf("drew only %v", drawn)
	}
}

func TestFaultSupportSaysWhyNot(t *testing.T) {
	got := map[string]FaultSupport{}
	for _, fault := range (Config{Target: storeClaiming(nil, "compact", adapter.RemoveMember)}).FaultSupport() {
		got[fault.Name] = fault
	}
	for name, want := range map[string]string{
		"kill": "", "compact": "", "corrupt": "", "swarm": "",
		"replace": "does not declare the actions", "upgrade": "second --server", "kill-on-log": "no moments",
	} {
		if why := got[name].Unsupported; (why == "") != (want == "") || !strings.Contains(why, want) {
			t.Errorf("%s: %q, want %q", name, why, want)
		}
	}
	if !got["compact"].Swarm || !got["kill"].Swarm || got["flip-bit"].Swarm || got[adapter.RemoveMember].Name != "" {
		t.Errorf("got %+v", got)
	}
}

func TestOnlyCommandsTouchARunningStore(t *testing.T) {
	store := storeClaiming(faultnet.Kinds(), "compact", adapter.RemoveMember, adapter.AddMember)
	store.claim.Moments = []string{"saved"}
	c := Config{Target: &Attached{Target: store}, Duration: time.Minute, Upgrades: []string{"/x"}}
	for _, profile := range append(faultnet.StoreProfiles(), faultnet.Profile{Name: "compact"}) {
		for _, commands := range [][]FaultCommand{nil, {{Name: "mine"}}} {
			c.Faults = profile.Name
			c.Commands = commands
			if _, err := c.schedule(Topology(3, 6)); !errors.Is(err, errors.ErrUnsupported) {
				t.Errorf("%s with %d commands: %v", profile.Name, len(commands), err)
			}
		}
	}
}

func TestDefaultDurationGivesEachFaultATurn(t *testing.T) {
	c := Config{
		Target:   storeClaiming(nil),
		Faults:   "halves,isolate-one,bridge,one-way,majority-ring,slow-one",
		Commands: []FaultCommand{{Name: "a"}, {Name: "b"}},
		Duration: 3 * time.Second,
	}
	for _, wantAll := range []bool{false, true} {
		plan, err := c.schedule(Topology(3, 6))
		must(t, err)
		var sum Summary
		c.warnAboutOmittedFaults(plan, &sum)
		if (len(sum.warnings) == 0) != wantAll {
			t.Errorf("in %v: %q", c.Duration, sum.warnings.Texts())
		}
		c.Duration = c.FitDuration(c.Duration)
	}
}

func TestShrinkActionsAndTriggers(t *testing.T) {
	request := faultnet.Request{
		Faults:   "maintenance,kill-on-action,halves",
		Topology: Topology(3, 3),
		Duration: 8 * time.Second,
		Store:    faultnet.Store{Actions: []string{"compact", "defragment"}},
	}
	s, err := request.Plan()
	must(t, err)
	got, err := Shrink(s, func(s faultnet.Schedule) (bool, error) {
		compacts := slices.ContainsFunc(s.Steps, func(step faultnet.Step) bool { return step.Name == "compact" })
		return compacts && slices.ContainsFunc(s.Steps, faultnet.Step.Triggered), s.Check()
	})
	must(t, err)
	if text := got.String(); !strings.HasPrefix(text, "1 compact action and 1 triggered kill of ") {
		t.Error(text)
	}
}

func TestContinuousSwarmGetsDisksFromTheStart(t *testing.T) {
	if err := cluster.CanCutPower(); err != nil {
		t.Skip("needs a simulated disk:", err)
	}
	for seed := range uint64(20) {
		for _, survives := range [][]faultnet.Kind{nil, {faultnet.Power}} {
			c := Config{Target: storeClaiming(survives), Faults: "swarm", Seed: seed, Duration: time.Second}
			c.Endless = &Endless{}
			if got := c.mayNeedDisks(Topology(3, 6)); got != (survives != nil) {
				t.Errorf("seed %d, survives %v: %v", seed, survives, got)
			}
		}
	}
}

// A seed that a user has saved must go on drawing the same settings and the same schedule.
func TestSeedsKeepTheirSwarms(t *testing.T) {
	effort.Slow(t)
	for profile, want := range map[string]string{"swarm-1": "f01e48ac965ccbb8", "swarm": "7ab4742c89cafb24"} {
		if got := digestOfSwarms(t, profile); got != want {
			t.Errorf("the runs of %s have changed: their digest is %s", profile, got)
		}
	}
}

func digestOfSwarms(t *testing.T, profile string) string {
	// The store survives only such faults as every machine can apply.
	target := storeClaiming([]faultnet.Kind{faultnet.FlipBit}, "compact", adapter.RemoveMember, adapter.AddMember)
	target.claim.Workloads = []string{"register", "watch"}
	target.claim.Options = []adapter.Option{{Name: "cache", Vary: []string{"on", "off"}}}
	digest := sha256.New()
	for seed := range uint64(100) {
		workload, options := SwarmSetup(target.claim, seed, "", nil)
		c := Config{Target: target, Faults: profile, Seed: seed}.SwarmLoad()
		fmt.Fprintln(digest, workload, options, c.Keys, c.Rate, c.Mix)
		s, err := c.PlannedSchedule()
		must(t, err)
		s.Profile = "swarm" // swarm-1 was pinned under this name
		must(t, faultnet.Encode(digest, *s))
	}
	return fmt.Sprintf("%x", digest.Sum(nil)[:8])
}

func TestNounOfEachKind(t *testing.T) {
	for kind, want := range map[faultnet.Kind]string{
		"delay":           "delay",
		"drop":            "partition",
		"stall":           "stall",
		"reset":           "reset",
		"refuse":          "refusal",
		"throttle":        "throttle",
		"loss":            "loss",
		"duplicate":       "duplicate",
		"reorder":         "reorder",
		"kill":            "kill",
		"pause":           "pause",
		"clock":           "clock shift",
		"power":           "power failure",
		"torn-power":      "torn power failure",
		"reordered-power": "reordered power failure",
		"action":          "compact action",
		"replace":         "replacement",
		"upgrade":         "upgrade",
		"flip-bit":        "flipped bit",
		"truncate":        "truncated file",
		"delete-file":     "deleted file",
		"roll-back":       "rolled-back file",
		"slow-write":      "slow-write",
		"slow-fsync":      "slow-fsync",
		"write-error":     "write-error",
		"fsync-error":     "fsync-error",
	} {
		got := DescribeFaults(faultnet.Schedule{Steps: []faultnet.Step{{Kind: kind, Name: "compact", For: time.Second}}})
		if strings.TrimSuffix(got, " of 1s") != "1 "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSwarmKeepsEveryOperationOfACustomWorkload(t *testing.T) {
	target := storeClaiming(nil)
	target.claim.Generates = []string{"cas"}
	for seed := range uint64(20) {
		if mix := (Config{Target: target, Faults: "swarm", Seed: seed}).SwarmLoad().Mix; len(mix) != len(target.claim.Mix) {
			t.Errorf("seed %d draws %v", seed, mix)
		}
	}
}

func TestSwarmKeepsTheWorkloadOfAClusterFile(t *testing.T) {
	for key, draws := range map[string]bool{"": true, "workload: set\n": false} {
		file, err := ParseClusterFile("c.yaml", []byte("cluster: s\nversion: 1\nstart: x\nurl: redis://$PINYON_IP:1\n"+key))
		must(t, err)
		claim := file.overrideClaim(Claim{Workloads: []string{"register", "set"}})
		if drawn, _ := SwarmSetup(claim, 1, "", nil); drawn != "" != draws {
			t.Errorf("with %q, swarm draws the workload %q", key, drawn)
		}
	}
}
