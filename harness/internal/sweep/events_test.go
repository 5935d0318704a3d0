package sweep

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness/adapter"
)

func TestEventsOfARun(t *testing.T) {
	leadership := &report.Leadership{Changes: 2}
	for _, nodes := range []string{"n1", "", "n1", "n1 n2", "n2", "", "n1"} {
		leadership.Periods = append(leadership.Periods, report.LeaderPeriod{Nodes: strings.Fields(nodes)})
	}
	activity := Activity{
		Actions:    []adapter.Action{{Name: "compact"}, {Name: "defragment"}, {Name: adapter.AddMember}},
		Verified:   map[faultnet.Kind]int{"compact": 3, faultnet.Replace: 1},
		Statistics: &report.Statistics{Leadership: leadership},
		Moments:    map[string]int{"saved": 4, "received": 0},
	}
	var got string
	for _, e := range activity.Events() {
		got += fmt.Sprintf("%s %d; ", e.Event(), e.Count)
	}
	want := "change of leader 2; return of a former leader 1; action compact 3; action defragment 0; " +
		"action add-member 1; moment 'received' 0; moment 'saved' 4; "
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
