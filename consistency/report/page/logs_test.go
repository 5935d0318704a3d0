package page_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/internal/pipeline"
)

func TestLogsAreShownAroundTheFailure(t *testing.T) {
	lines := []report.TimelineLine{
		{At: 1e6, Source: report.SourceFault, Text: "begins: pause n2"},
		{At: 2e6, Source: "n2", Text: "<b>quiet"},
	}
	for i := int64(3); i < 2000; i++ {
		lines = append(lines, report.TimelineLine{At: i * 1e6, Source: "n1", Text: fmt.Sprintf("chatter %d.", i)})
	}
	options := page.Options{Timeline: slices.Values(lines)}
	passing := []string{"0 write 1 _ 1 2", "1 read _ 1 3 4"}
	for name, test := range map[string]struct {
		history []string
		run     report.Run
	}{
		"violation":   {[]string{"0 write 1 _ 1 2", "1 read _ 7 3 1000000000"}, report.Run{}},
		"crash":       {passing, report.Run{Crashes: []report.Crash{{At: 1e9}}}},
		"unavailable": {passing, report.Run{Unavailable: []report.Unavailability{{LastServed: 1e9}}}},
		"diverged":    {passing, report.Run{Replicas: &report.Replicas{Diverged: &report.Divergence{At: 1e9}}}},
		"stuck":       {passing, report.Run{Replicas: &report.Replicas{Stuck: []report.StuckReplica{{Since: 1e9}}}}},
	} {
		in := checked(t, pipeline.Options{Model: "register"}, test.history...)
		in.Run = &test.run
		_, logs, _ := strings.Cut(written(t, in, options), `id="logs"`)
		want := `(?s)pause n2.*&lt;b&gt;quiet.*its earlier lines.*chatter 1000\..*"moment".*chatter 1001\..*its later`
		if !regexp.MustCompile(want).MatchString(logs) || strings.Contains(logs, "chatter 500.") {
			t.Errorf("%s: got %.2000s", name, logs)
		}
	}
	in := checked(t, pipeline.Options{Model: "register"}, passing...)
	in.Run = &report.Run{}
	if strings.Contains(written(t, in, options), "chatter") {
		t.Error("the page of a pass quotes the logs")
	}
}

func TestPositionsArePlotted(t *testing.T) {
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 1 2", "1 read _ 1 3 4")
	in.Run = &report.Run{
		Statistics: &report.Statistics{Availability: &report.Availability{To: 10}},
		Replicas: &report.Replicas{Nodes: []report.ReplicaTrack{{Node: "n1", Samples: []report.ReplicaSample{
			{At: 0, Position: 100}, {At: 2, Position: 150}, {At: 30, Position: 300, AfterGap: true},
		}}}},
	}
	if !strings.Contains(written(t, in, page.Options{}), `d="M0.0 100.0L0.0 100.0L20.0 75.0M100.0 0.0L100.0 0.0"`) {
		t.Error("the page lacks the line of n1")
	}
}
