package page_test

import (
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

func TestStatisticsOfARun(t *testing.T) {
	effort.Slow(t)
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 1 2", "1 read _ 1 3 4")
	if html := written(t, in, page.Options{}); strings.Contains(html, `id="statistics"`) {
		t.Error("a history without a run has statistics")
	}
	s := &report.Statistics{
		Faults: []report.FaultImpact{
			{Text: "pause n1", From: 1e9, To: 2e9, Recovery: 9e9},
			{Text: "kill <n2>", From: 5e9, To: 6e9, WritesUnavailable: 15e8, Recovery: 5e8, Recovered: true},
		},
		Availability: &report.Availability{To: 10e9, WriteOutages: []report.Outage{{From: 5e9, To: 65e8}}},
		Operations:   []report.OperationStats{{Name: "put", OK: 1234, Median: 2e6}},
		Errors:       []report.MessageCount{{Message: "<refused>", Count: 3}},
		LogErrors:    []report.MessageCount{{Message: "panic: <nil>", Count: 1, First: 7e9, Last: 7e9}},
	}
	s.Leadership = &report.Leadership{Changes: 1, Periods: []report.LeaderPeriod{
		{To: 3e9, Nodes: []string{"n1"}},
		{From: 3e9, To: 4e9, Nodes: []string{"n1", "<n2>"}},
		{From: 4e9, To: 7e9},
	}}
	for range 1000 {
		period := report.LeaderPeriod{From: 8e9, To: 8e9, Nodes: []string{"n3"}}
		s.Leadership.Periods = append(s.Leadership.Periods, period)
	}
	// However many nodes and faults there are, the page must fit its size.
	for range 99 {
		node := report.NodeAvailability{Node: "n", States: strings.Repeat("+~-", 80)}
		s.Availability.Nodes = append(s.Availability.Nodes, node)
	}
	for range 5000 {
		s.Faults = append(s.Faults, report.FaultImpact{Text: strings.Repeat("'", 500), From: 8e9, To: 9e9})
	}
	in.Run = &report.Run{Statistics: s, Unavailable: []report.Unavailability{{Missed: "write"}}}
	html := written(t, in, page.Options{})
	for _, want := range []string{
		"<title>The store did not recover", "Fault 2 hurt availability most: kill &lt;n2&gt;.",
		"No writes for 1.5\u00a0s; all nodes served again 500\u00a0ms after the fault ended.", "at least 9\u00a0s",
		`<rect class="down" x="50%" width="15%"`,
		"1,234", "&lt;refused&gt;", "panic: &lt;nil&gt;", "7.0 s",
		`<rect class="leading" x="0%" width="30%"`, `<rect class="contested" x="30%" width="10%"`,
		"1 change of leader; no leader for a total of 3\u00a0s; several leaders at once for a total of 1\u00a0s; " +
			"the times cover only the latest 1003 periods.",
		"<td>n1 and &lt;n2&gt; at once<td>\n", "<td>none<td>2: kill &lt;n2&gt;",
	} {
		if !strings.Contains(html, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestNodesWithLongNamesKeepTheirOwnStrips(t *testing.T) {
	effort.Slow(t)
	const first, second = "store-0.example.com", "store-1.example.com"
	in := checked(t, pipeline.Options{Model: "register"}, "0 write 1 _ 1 2", "1 read _ 1 3 4")
	in.Run = &report.Run{Statistics: &report.Statistics{
		Availability: &report.Availability{To: 2e9, Nodes: []report.NodeAvailability{
			{Node: first, States: "++"}, {Node: second, States: "+-"},
		}},
		Leadership: &report.Leadership{Changes: 1, Periods: []report.LeaderPeriod{
			{To: 1e9, Nodes: []string{first}}, {From: 1e9, To: 2e9, Nodes: []string{second}},
		}},
	}}
	html := written(t, in, page.Options{})
	for _, want := range []string{">store-0…<", ">store-1…<", ">st…0… led<", ">st…1… led<"} {
		if !strings.Contains(html, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}
