package faultnet

// This file tests the faults of single packets (loss, duplicate and reorder) in schedules and profiles.

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/internal/testkit/effort"
)

func TestPacketFaultsRoundTrip(t *testing.T) {
	text := someHeader +
		`{"at":"1s","for":"1s","kind":"loss","links":["*>n2"],"probability":0.25}` + "\n" +
		`{"at":"2s","for":"1s","kind":"duplicate","way":"backward","links":["c1>n1"],"probability":0.001}` + "\n" +
		`{"at":"3s","for":"1s","kind":"reorder","links":["n1>n2"],"delay":"50ms","probability":0.5}` + "\n"
	s, err := Decode(strings.NewReader(text), "x")
	must(t, err)
	var rules []Rule
	for _, step := range s.Steps {
		rules = append(rules, step.Rule())
	}
	want := []Rule{
		{Kind: Loss, Probability: 0.25},
		{Kind: Duplicate, Probability: 0.001},
		{Kind: Reorder, Probability: 0.5, Delay: 50 * time.Millisecond},
	}
	if !reflect.DeepEqual(rules, want) {
		t.Errorf("rules %+v, want %+v", rules, want)
	}
	if again := encode(t, s); again != text {
		t.Errorf("%s\nbecomes\n%s", text, again)
	}
}

func TestPacketFaultsRefuseBadInput(t *testing.T) {
	const link = `,"links":["n1>n2"]`
	for _, c := range []mistake{
		{`"loss"` + link, "loss: probability 0; expected a number between 0 and 1"},
		{`"loss","probability":1` + link, "loss: probability 1; expected"},
		{`"duplicate","probability":-0.1` + link, "duplicate: probability -0.1; expected"},
		{`"loss","probability":"20%"` + link, `probability: "20%"; expected a number`},
		{`"loss","probability":0.2,"delay":"1s"` + link, "loss: takes neither delay nor jitter"},
		{`"loss","probability":0.2,"nodes":["n1"]`, "loss: 1 nodes, 0 links; expected links only"},
		{`"reorder","probability":0.2` + link, "reorder: delay 0s, jitter 0s; expected a positive delay"},
		{`"reorder","probability":0.2,"delay":"1s","jitter":"1s"` + link, "and no jitter"},
		{`"drop","probability":0.2` + link, "drop: takes no probability"},
		{`"kill","probability":0.2,"nodes":["n1"]`, "or probability; expected them with link faults only"},
	} {
		_, err := Decode(strings.NewReader(someHeader+`{"at":"1s","for":"1s","kind":`+c.text+"}\n"), "x")
		if err == nil || !strings.HasPrefix(err.Error(), "x:2: ") || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngives %v\nwant  %s", c.text, err, c.want)
		}
	}
}

// Only the profiles of these names have such faults, so all others still run on the proxies.
func TestOnlyPacketProfilesHitPackets(t *testing.T) {
	effort.Slow(t)
	each(t, func(t *testing.T, name string) {
		plans(t, name, func(s Schedule) {
			for _, step := range s.Steps {
				if !Kind(name).OnPackets() {
					if step.Kind.OnPackets() {
						t.Errorf("it has the fault %s", step.Kind)
					}
				} else if step.Kind != Kind(name) || step.Probability < 0.1 || step.Probability > 0.3 {
					t.Errorf("%+v; want %s of 10 to 30 percent", step, name)
				}
			}
		})
	})
}

func TestProxiesRefusePacketFaults(t *testing.T) {
	n := New(1)
	defer n.Close()
	err := n.Set(Link{"n1", "n2"}, Both, Rule{Kind: Loss, Probability: 0.5})
	if err == nil || !strings.Contains(err.Error(), "a proxy does not see packets") {
		t.Errorf("got %v", err)
	}
	if slices.ContainsFunc([]Kind{Loss, Duplicate, Reorder}, func(k Kind) bool { return !k.OnLinks() || k.OnNodes() }) {
		t.Error("the faults of packets are faults of links")
	}
}
