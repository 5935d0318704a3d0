package observer

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/harness/internal/runstats"
)

func TestWhoLedAndWhetherAFailoverWasTested(t *testing.T) {
	for _, c := range []struct {
		answers    string // one a second; "+" joins the leaders of one answer, and "-" is none
		targets    string // of the faults that were aimed at the leader
		printed    string
		noFailover bool
	}{
		{"n1 n1 n1", "n1 n1", "leader      n1 throughout\n", true},
		{"n1 n1 n1", "", "leader      n1 throughout\n", false},
		{"n1 n1 n1", "n1 n2", "leader      n1 throughout\n", false}, // n2 led between two answers
		{"- - -", "n1 n1", "", true},
		{"- - -", "n1 n2", "", false},
		{"- - -", "", "", false},
		{"n1 - - n1 n1", "n1", "leader      n1 from 0.0 s, none from 1.0 s, n1 from 3.0 s\n" +
			"failovers   no change of leader; no leader for a total of 2 s\n", true},
		{"- n1 n1", "n1", "leader      none from 0.0 s, n1 from 1.0 s\n" +
			"failovers   no change of leader; no leader for a total of 1 s\n", true},
		{"n1 n1+n2 n2 - n1", "n1", "leader      n1 from 0.0 s, n1 and n2 at once from 1.0 s, n2 from 2.0 s, " +
			"none from 3.0 s, n1 from 4.0 s\nfailovers   2 changes of leader; no leader for a total of 1 s; " +
			"several leaders at once for a total of 1 s\n", false},
	} {
		collector := runstats.New(runstats.Options{Nodes: []string{"n1", "n2"}})
		for i, answer := range strings.Fields(c.answers) {
			collector.AddLeaders(int64(i)*1e9, strings.FieldsFunc(answer, func(r rune) bool { return r == '+' || r == '-' }))
		}
		stats := collector.Statistics(nil, 5e9)
		printed := ""
		PrintStatistics(stats, nil, func(format string, args ...any) { printed += fmt.Sprintf(format+"\n", args...) })
		if printed != c.printed {
			t.Errorf("%s: got\n%swant\n%s", c.answers, printed, c.printed)
		}
		if caveat := FailoverCaveat(stats, strings.Fields(c.targets)); (caveat != "") != c.noFailover {
			t.Errorf("%s, with faults at %q: the caveat is %q", c.answers, c.targets, caveat)
		}
	}
}
