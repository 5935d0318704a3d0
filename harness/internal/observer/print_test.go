package observer

import (
	"fmt"
	"testing"

	"pinyon/consistency/report"
)

func TestWorstFaultInWords(t *testing.T) {
	const (
		ms    = 1_000_000
		named = `worst fault "kill n2", from 3.1 s to 4.0 s into the run, had the `
	)
	next := []report.FaultImpact{{From: 4100 * ms, To: 5000 * ms}}
	for _, c := range []struct {
		fault  report.FaultImpact
		others []report.FaultImpact
		want   string
	}{
		{
			fault: report.FaultImpact{Recovery: 120 * ms, Recovered: true},
			want:  "slowest recovery\nrecovery    all nodes were serving again 120 ms after that fault ended\n",
		},
		{
			fault: report.FaultImpact{WritesUnavailable: 500 * ms, Recovery: 80 * ms},
			want: "longest outage\noutage      that fault left the whole store without writes for a total of 500 ms\n" +
				"recovery    at least 80 ms; the run ended before the store had fully recovered\n",
		},
		{
			fault:  report.FaultImpact{Recovery: 100 * ms, Overlapped: true},
			others: next,
			want: "slowest recovery; the store was already unavailable when this fault began\n" +
				"recovery    at least 100 ms; the next fault began before the store had fully recovered\n",
		},
		{
			fault:  report.FaultImpact{Recovery: 900 * ms},
			others: next,
			want:   "slowest recovery\nrecovery    at least 900 ms; the run ended before the store had fully recovered\n",
		},
		{
			fault:  report.FaultImpact{Overlapped: true},
			others: []report.FaultImpact{{From: 3500 * ms, To: 5000 * ms}},
			want:   "slowest recovery; another fault was active at the same time\n",
		},
	} {
		f := c.fault
		f.Text = "kill n2"
		f.From = 3100 * ms
		f.To = 4000 * ms
		got := ""
		line := func(format string, args ...any) { got += fmt.Sprintf(format, args...) + "\n" }
		printWorstFault(f, append([]report.FaultImpact{f}, c.others...), line)
		if got != named+c.want {
			t.Errorf("got\n%swant\n%s", got, named+c.want)
		}
	}
}
