package nemesis

import (
	"strings"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/harnesstest"
)

func TestNarrate(t *testing.T) {
	for _, test := range []struct {
		kind        faultnet.Kind
		way         faultnet.Way
		links, want string
	}{
		{faultnet.Drop, faultnet.Both, "n2>* *>n2", "partition n2 from n1, n3 and n4"},
		{faultnet.Drop, faultnet.Both, "n1>n3 n3>n1 n2>n4 n4>n2", "partition n1 from n3, n2 from n4"},
		{faultnet.Drop, faultnet.Both, "c1>n1", "drop all traffic on connections from c1 to n1"},
		{faultnet.Drop, faultnet.Backward, "n1>n3 n2>n3", "drop replies from n3 to n1 and n2"},
		{faultnet.Delay, faultnet.Forward, "n1>n2 n3>n4", "delay requests from n1 to n2, from n3 to n4 by 1s"},
		{faultnet.Reset, faultnet.Both, "n1>n2 n2>n1", "reset connections of n1 with n2"},
	} {
		s := faultnet.Step{Kind: test.kind, Way: test.way, Delay: time.Second}
		for text := range strings.FieldsSeq(test.links) {
			l, err := faultnet.ParseLink(text)
			harnesstest.Must(t, err)
			s.Links = append(s.Links, l)
		}
		if got := Narrate(s.Resolve(topology(4), "")); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

func TestEveryNodeFaultIsNarrated(t *testing.T) {
	for _, kind := range faultnet.Kinds() {
		got := Narrate(faultnet.Step{Kind: kind, Nodes: []string{"n1"}, Name: "compact", File: "*.wal", Delay: time.Second})
		if kind.OnNodes() && (!strings.Contains(got, "n1") || strings.ContainsAny(got, "%{")) {
			t.Errorf("%s: %q", kind, got)
		}
	}
}

func TestNarrationOfEachKind(t *testing.T) {
	for kind, want := range map[faultnet.Kind]string{
		"delay":           "delay connections from n1 to n2 by 1s",
		"drop":            "drop all traffic on connections from n1 to n2",
		"stall":           "stall connections from n1 to n2",
		"reset":           "reset connections from n1 to n2",
		"refuse":          "refuse connections from n1 to n2",
		"throttle":        "throttle connections from n1 to n2 to 512 bytes/s",
		"loss":            "lose 25% of the packets on connections from n1 to n2",
		"duplicate":       "duplicate 25% of the packets on connections from n1 to n2",
		"reorder":         "reorder 25% of the packets on connections from n1 to n2",
		"kill":            "kill n1 and n2",
		"pause":           "pause n1 and n2",
		"clock":           "shift the clock of n1 and n2 by 1m0s",
		"power":           "power off n1 and n2",
		"torn-power":      "power off n1 and n2 (tearing unsynced writes)",
		"reordered-power": "power off n1 and n2 (reordering unsynced writes)",
		"action":          "compact on n1 and n2",
		"replace":         "replace n1 and n2",
		"upgrade":         "upgrade n1 and n2",
		"flip-bit":        "kill n1 and n2 and flip a bit in a file matching *.wal",
		"truncate":        "kill n1 and n2 and truncate a file matching *.wal",
		"delete-file":     "kill n1 and n2 and delete a file matching *.wal",
		"roll-back":       "kill n1 and n2 and roll back a file matching *.wal",
		"slow-write":      "delay each write of n1 and n2 to a file matching *.wal by 1s",
		"slow-fsync":      "delay each fsync of a file matching *.wal on n1 and n2 by 1s",
		"write-error":     "fail each write of n1 and n2 to a file matching *.wal",
		"fsync-error":     "fail each fsync of a file matching *.wal on n1 and n2",
	} {
		s := faultnet.Step{Kind: kind, Nodes: []string{"n1", "n2"}, Name: "compact", File: "*.wal", Delay: time.Second,
			Offset: time.Minute, Probability: 0.25, BytesPerSecond: 512}
		if kind.OnLinks() {
			s.Nodes = nil
			s.Links = []faultnet.Link{{From: "n1", To: "n2"}}
		}
		if got := Narrate(s); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
