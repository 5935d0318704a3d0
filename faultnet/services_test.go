package faultnet

import (
	"bytes"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

// withServices returns a topology with a service that takes faults, and one that is spared.
func withServices(nodes int) Topology {
	t := cluster(nodes)
	t.Services = []Service{
		{Name: "meta", Nodes: []string{"meta-1", "meta-2", "meta-3"}},
		{Name: "safe", Nodes: []string{"safe-1", "safe-2"}, Spared: true},
	}
	return t
}

// resolvedSteps returns the steps of a profile for several seeds, with n1 as the leader.
func resolvedSteps(t *testing.T, profile string, topology Topology) (steps []Step) {
	for seed := range uint64(12) {
		r := request(profile, seed, 3)
		r.Topology = topology
		for _, step := range soundPlan(t, r).Steps {
			steps = append(steps, step.Resolve(topology, "n1"))
		}
	}
	return steps
}

func TestFaultsReachServicesUnlessTheyAreSpared(t *testing.T) {
	onlyOfTheStore := strings.Fields(`isolate-leader hammer-leader leader-clock cut-service`)
	for _, profile := range slices.Concat(Profiles()[1:], StoreProfiles()) {
		reached := false
		for _, step := range resolvedSteps(t, profile.Name, withServices(3)) {
			reached = reached || slices.Contains(step.Nodes, "meta-1")
			reached = reached || slices.Contains(step.Links, Link{From: "meta-1", To: "meta-2"})
			if slices.Contains(step.Nodes, "safe-1") || slices.Contains(step.Links, Link{From: "safe-1", To: "safe-2"}) {
				t.Fatalf("%s hits a spared service: %+v", profile.Name, step)
			}
		}
		// Single links are too many for flaky to hit a given one.
		general := slices.Contains(Profiles(), profile) && profile.Name != "flaky"
		if general && reached == slices.Contains(onlyOfTheStore, profile.Name) {
			t.Errorf("%s reaches a service: %v", profile.Name, reached)
		}
	}
}

func TestAnIsolatedNodeLosesSparedServicesToo(t *testing.T) {
	topology := withServices(1)
	topology.Services = topology.Services[1:]
	want := []Link{{"n1", "safe-1"}, {"n1", "safe-2"}, {"safe-1", "n1"}, {"safe-2", "n1"}}
	for _, profile := range []string{"isolate-one", "isolate-leader", "halves", "hammer", "cut-service"} {
		for _, step := range resolvedSteps(t, profile, topology) {
			if got := slices.SortedFunc(slices.Values(step.Links), Link.Compare); !slices.Equal(got, want) {
				t.Fatalf("%s cuts %v", profile, got)
			}
		}
	}
	for _, profile := range []string{"one-way", "slow-one", "refuse", "loss", "lag", "chaos", "clock", Swarm} {
		resolvedSteps(t, profile, topology) // one node and a service suffice
	}
}

func TestCutServiceCutsOnlyTheLeaderFromOneService(t *testing.T) {
	topology := withServices(3)
	cut := map[string]bool{}
	for _, step := range resolvedSteps(t, "cut-service", topology) {
		service := topology.ServiceOf(step.Links[0].To)
		cut[service.Name] = true
		leader := []string{"n1"}
		want := append(topology.linksFrom(leader, service.Nodes), topology.linksFrom(service.Nodes, leader)...)
		if !slices.Equal(step.Links, want) {
			t.Fatalf("got %v, want %v", step.Links, want)
		}
	}
	if len(cut) != 2 {
		t.Errorf("the services that were cut off: %v", cut)
	}
}

func TestSchedulesWithServicesAreChecked(t *testing.T) {
	for want, step := range map[string]Step{
		"which takes no faults":    {Kind: Kill, Nodes: []string{"safe-1"}},
		"both ends":                {Kind: Drop, Links: []Link{{"safe-1", "safe-2"}}},
		"one of the store's nodes": {Kind: Upgrade, Nodes: []string{"meta-1"}},
		"unknown node":             {Kind: Kill, Nodes: []string{"meta-4"}},
	} {
		step.For = time.Second
		s := Schedule{Version: version, Topology: withServices(3), Duration: time.Minute, Steps: []Step{step}}
		if err := s.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", step, err, want)
		}
	}
}

func TestClientsOfAServiceSurviveEncoding(t *testing.T) {
	r := request("flaky", 1, 3)
	r.Topology = withServices(3)
	r.Topology.Clients = []Client{{"c1", "safe-1"}, {"c2", "safe-2"}}
	s := soundPlan(t, r)
	var text bytes.Buffer
	must(t, Encode(&text, s))
	back, err := Decode(&text, "schedule")
	must(t, err)
	if !reflect.DeepEqual(back, s) || !slices.Equal(back.Topology.Dialed(), []string{"safe-1", "safe-2"}) {
		t.Errorf("wrote %+v, read %+v", s, back)
	}
}
