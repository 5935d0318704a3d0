package nemesis

import (
	"strings"
	"testing"

	"pinyon/faultnet"
)

func TestAbsentNodes(t *testing.T) {
	topology := faultnet.Topology{Nodes: []string{"n1", "n2", "n3"}}
	around := []faultnet.Link{{From: "n2", To: "n1"}, {From: "n3", To: "n2"}}
	for _, c := range []struct {
		step faultnet.Step
		want string
	}{
		{faultnet.Step{Kind: faultnet.Pause, Nodes: []string{"n3"}}, "n3"},
		{faultnet.Step{Kind: faultnet.Kill, Nodes: []string{"n3"}}, ""},
		{faultnet.Step{Kind: faultnet.Drop, Links: around}, "n2"},
		{faultnet.Step{Kind: faultnet.Drop, Links: around[:1]}, ""},
		{faultnet.Step{Kind: faultnet.Delay, Links: around}, ""},
	} {
		if got := strings.Join(absentNodes(topology, c.step), " "); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.step, got, c.want)
		}
	}
}
