package faultnet

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
)

// richStore declares everything that a planner can use.
var richStore = Store{
	Actions: []string{"compact", "defragment", "snapshot", "move-leader", "rebalance"},
	Moments: []string{"compacted", "got a snapshot", "saved", "elected", "applying"},
	Files:   []string{"*.wal", "db"},
	Kinds:   Kinds(),
}

func request(faults string, seed uint64, nodes int) Request {
	r := Request{Faults: faults, Seed: seed, Topology: cluster(nodes), Duration: 8 * time.Second, Store: richStore}
	if slices.Contains(SplitFaults(faults), "cut-service") {
		r.Topology = withServices(nodes)
	}
	return r
}

// soundPlan plans a request, and checks what must hold for every schedule.
func soundPlan(t *testing.T, r Request) Schedule {
	t.Helper()
	s, err := r.Plan()
	if err == nil {
		err = s.Check()
	}
	if err != nil || len(s.Steps) == 0 {
		t.Fatalf("%s, seed %d, %d nodes, %v: %d steps, %v", r.Faults, r.Seed, len(r.Topology.Nodes), r.Duration,
			len(s.Steps), err)
	}
	for _, step := range s.Steps {
		if step.At < s.Duration/10 || step.End() > s.Duration-s.Duration/10 {
			t.Fatalf("%s, seed %d: %+v is too near an end of %v", r.Faults, r.Seed, step, s.Duration)
		}
	}
	return s
}

func has(s Schedule, matches func(Step) bool) bool { return slices.ContainsFunc(s.Steps, matches) }

func TestStoreProfilesAreSoundAndSurviveEncoding(t *testing.T) {
	effort.Slow(t)
	for _, profile := range StoreProfiles() {
		for seed := range uint64(24) {
			r := request(profile.Name, seed, 3+int(seed%3))
			r.Duration = []time.Duration{shortest, 777 * ms, 8 * time.Second, 30 * time.Second}[seed%4]
			r.Store.Failover = []time.Duration{0, 0, 2 * time.Second}[seed/8]
			s := soundPlan(t, r)
			var text bytes.Buffer
			must(t, Encode(&text, s))
			back, err := Decode(&text, "schedule")
			must(t, err)
			if !reflect.DeepEqual(back, s) {
				t.Fatalf("%s: wrote %+v, read %+v", profile.Name, s, back)
			}
		}
	}
}

func TestEveryPairOfFaultsCombines(t *testing.T) {
	effort.Slow(t)
	names := []string{"compact"}
	for _, profile := range slices.Concat(Profiles()[1:], StoreProfiles()) {
		names = append(names, profile.Name)
	}
	for i, first := range names {
		for j, second := range names[:i] {
			r := request(first+","+second, uint64(i*j), 3)
			r.Commands = []Step{{Name: "mine"}}
			soundPlan(t, r)
			r.Duration = 30 * time.Second
			if left := r.Unplanned(); left != nil {
				t.Errorf("%s: no turn for %v", r.Faults, left)
			}
		}
	}
}

func TestFaultsThatDoNotMeetKeepTheirPlans(t *testing.T) {
	want := slices.Concat(soundPlan(t, request("kill", 7, 3)).Steps, soundPlan(t, request("halves", 7, 3)).Steps)
	sortSteps(want)
	if got := soundPlan(t, request("kill+halves,kill", 7, 3)).Steps; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestUnplannedNamesWhatHasNoRoom(t *testing.T) {
	r := request("halves,isolate-one,isolate-leader,bridge,one-way,majority-ring,slow-one", 1, 3)
	if len(r.Unplanned()) == 0 {
		t.Errorf("seven partitions in eight seconds: %+v", soundPlan(t, r).Steps)
	}
	r = request("kill", 1, 3)
	r.Commands = []Step{{Name: "long", For: time.Minute}}
	if got := r.Unplanned(); !slices.Equal(got, []string{"long"}) {
		t.Errorf("got %v", got)
	}
}

// All seeds together may disable only a minority, since a continuous run uses one seed after another.
func TestAMajorityIsNeverDisabled(t *testing.T) {
	effort.Slow(t)
	for _, faults := range []string{"corrupt", "disk-error,truncate,replace", "swarm"} {
		for nodes := 3; nodes <= 6; nodes++ {
			hit := map[string]bool{}
			for seed := range uint64(100) {
				for _, step := range soundPlan(t, request(faults, seed, nodes)).Steps {
					if step.Kind.MayDisable() || step.Kind == Replace {
						for _, node := range step.Nodes {
							hit[node] = true
						}
					}
				}
			}
			if len(hit) != (nodes-1)/2 || hit[Leader] {
				t.Errorf("%s with %d nodes hits %v", faults, nodes, hit)
			}
		}
	}
}

func TestAReplacementIsAlone(t *testing.T) {
	for seed := range uint64(50) {
		s := soundPlan(t, request("replace,halves,pause", seed, 3))
		for _, a := range s.Steps {
			overlaps := func(b Step) bool { return b.Kind != Replace && a.At < b.End() && b.At < a.End() }
			if a.Kind == Replace && has(s, overlaps) {
				t.Fatalf("seed %d: %+v", seed, s.Steps)
			}
		}
	}
}

func TestSwarmDrawsOnlyWhatTheStoreAllows(t *testing.T) {
	effort.Slow(t)
	for _, kinds := range [][]Kind{{Kill}, {Pause, Clock}, {Kill, Drop, Delay, FlipBit}, {Kill, Power, SlowFsync}} {
		for seed := range uint64(200) {
			r := request(Swarm, seed, 1+int(seed%5))
			r.Store.Kinds = kinds
			r.Store.Leaderless = true
			for _, step := range soundPlan(t, r).Steps {
				allowed := step.Kind == Action || slices.Contains(kinds, step.Kind)
				if !allowed || step.NeedsLeader() || step.Trigger.On.onDisk() && !slices.Contains(kinds, Power) {
					t.Fatalf("with %v, seed %d has %+v", kinds, seed, step)
				}
			}
		}
	}
}

// The conjunctions that published bugs have needed must each be in a few percent of the seeds.
func TestSwarmDrawsCompoundPatterns(t *testing.T) {
	effort.Slow(t)
	patterns := map[string]func(Schedule) bool{
		"a kill just after one action": func(s Schedule) bool {
			return has(s, func(step Step) bool {
				return step.Trigger.Match == "defragment" && step.Trigger.After <= 50*ms
			})
		},
		"a kill on one moment": func(s Schedule) bool {
			return has(s, func(step Step) bool { return step.Kind == Kill && step.Trigger.Match == "compacted" })
		},
		"one action on one moment": func(s Schedule) bool {
			return has(s, func(step Step) bool { return step.Name == "defragment" && step.Trigger.Match == "saved" })
		},
		"a held write": func(s Schedule) bool {
			return has(s, func(step Step) bool { return step.Trigger.On == OnWrite && step.Trigger.After > 0 })
		},
		"a long isolation": func(s Schedule) bool {
			return has(s, func(step Step) bool { return step.Kind == Drop && step.For > 2500*ms })
		},
		"one action very often": func(s Schedule) bool {
			isOther := func(step Step) bool { return step.Name != "compact" }
			return len(slices.DeleteFunc(slices.Clone(s.Steps), isOther)) > 20
		},
		"only actions until the end": func(s Schedule) bool {
			return !has(s, func(step Step) bool { return step.Kind != Action && step.At < 6*time.Second })
		},
	}
	const seeds = 1000
	counts := map[string]int{}
	for seed := range uint64(seeds) {
		r := request(Swarm, seed, 3)
		r.Store.Kinds = []Kind{Drop, Delay, Stall, Reset, Refuse, Kill, Pause, Clock, Power, TornPower, Replace}
		s := soundPlan(t, r)
		if !has(s, surelyTakesEffect) {
			counts["vacuous"]++
		}
		for name, occursIn := range patterns {
			if occursIn(s) {
				counts[name]++
			}
		}
	}
	t.Log(counts)
	for name := range patterns {
		if counts[name] < 3*seeds/100 {
			t.Errorf("%s: in %d of %d seeds", name, counts[name], seeds)
		}
	}
	if counts["vacuous"] > 0 {
		t.Errorf("%d seeds have no fault that is sure to take effect", counts["vacuous"])
	}
}

func TestRequestRefuses(t *testing.T) {
	for faults, want := range map[string]string{
		"kill,compact": `unknown profile "compact"`,
		",":            `unknown profile ","`,
		"kill,corrupt": "plan kill,corrupt: corrupt: 2 nodes; expected at least 3",
		"maintenance":  "the store declares no actions",
		"kill-on-log":  "the store declares no moments",
		"swarm":        "the store declares no fault that swarm can draw",
	} {
		_, err := Plan(faults, 1, cluster(2), time.Second)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %s", faults, err, want)
		}
		if errors.Is(err, ErrUnknownFault) != strings.HasPrefix(want, "unknown") {
			t.Errorf("%s: %v is of the wrong sort", faults, err)
		}
	}
}

func TestDecodeChecksTriggersAndDetails(t *testing.T) {
	const header = `{"pinyon":"schedule","version":1,"profile":"x","seed":1,"duration":"9s","nodes":["n1","n2"]}` + "\n"
	const start = `{"at":"1s","for":"1s","nodes":["n1"],`
	const waiting = start + `"kind":"kill","trigger":{"on":"log","after":"1s","within":"2s"}}` + "\n"
	for lines, want := range map[string]string{
		waiting + `{"at":"4s","for":"1s","nodes":["n1"],"kind":"action","name":"compact"}`: "",
		waiting + `{"at":"5s","for":"1s","nodes":["n1"],"kind":"pause"}`:                   "",
		waiting + `{"at":"4.9s","for":"1s","nodes":["n1"],"kind":"pause"}`:                 "holds until 5s",

		start + `"kind":"kill","trigger":{"on":"read","within":"1s"}}`:                   `on "read"`,
		start + `"kind":"kill","trigger":{"on":"log","match":"(","within":"1s"}}`:        "regular expression",
		start + `"kind":"kill","trigger":{"on":"write","match":"[","within":"1s"}}`:      "expected a pattern",
		start + `"kind":"kill","trigger":{"on":"write","within":"8s"}}`:                  "latest end",
		start + `"kind":"kill","trigger":{"on":"log","after":"2562047h","within":"1s"}}`: "latest end",
		start + `"kind":"kill","trigger":{"on":"write"}}`:                                `missing field "within"`,

		start + `"kind":"action"}`:               "expected a name",
		start + `"kind":"slow-write"}`:           "delay 0s",
		start + `"kind":"kill","file":"db"}`:     `file "db"`,
		start + `"kind":"clock","drift":-1}`:     "drift -1",
		start + `"kind":"flip-bit","random":-1}`: "random -1",
	} {
		_, err := Decode(strings.NewReader(header+lines), "schedule")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", lines, err, want)
		}
	}
}

func TestAnActionHidesAProfileOfTheSameName(t *testing.T) {
	for _, name := range []string{"disk-full", "return-leader"} {
		r := request(name, 1, 3)
		r.Store = Store{Actions: []string{name}, Kinds: Kinds()}
		s := soundPlan(t, r)
		if len(s.Steps) == 0 || has(s, func(step Step) bool { return step.Kind != Action || step.Name != name }) {
			t.Errorf("%s has the steps %v, want only the action", name, s.Steps)
		}
	}
}
