package harness

import (
	"fmt"
	"testing"

	"pinyon/consistency/report"
)

func TestWorstFaultInWords(t *testing.T) {
	const ms = 1_000_000
	for want, f := range map[string]report.FaultImpact{
		"recovery    120 ms after the worst fault ended, all nodes were serving again (kill n2, starting at 3.1 s)\n": {
			Recovery: 120 * ms, Recovered: true,
		},
		"outage      no writes for 500 ms, during or just after the worst fault (kill n2, starting at 3.1 s)\n" +
			"recovery    80 ms after that fault ended, some nodes were not yet serving\n": {
			WritesUnavailable: 500 * ms, Recovery: 80 * ms,
		},
	} {
		f.Text = "kill n2"
		f.From = 3100 * ms
		got := ""
		printWorstFault(f, func(format string, args ...any) { got += fmt.Sprintf(format, args...) + "\n" })
		if got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}
