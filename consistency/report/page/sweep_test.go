package page_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/internal/testkit/effort"
)

// However large a sweep is, its page counts every run, and links to one that failed among
// the many that passed.
func TestLargeSweeps(t *testing.T) {
	effort.Slow(t)
	for _, shape := range []struct {
		stores, faults, seeds int
		name                  string
	}{{1, 1, 6000, "s"}, {20, 15, 20, "s"}, {200, 30, 1, strings.Repeat("'", 300)}} {
		s := &report.Sweep{Verdict: "violation"}
		for i := range shape.stores * shape.faults * shape.seeds {
			s.Runs = append(s.Runs, report.SweepRun{Store: fmt.Sprint(shape.name, i%shape.stores), Faults: fmt.Sprint(shape.name, i/shape.stores%shape.faults),
				Seed: uint64(i), Verdict: "consistent"})
		}
		last := &s.Runs[len(s.Runs)-1]
		last.Verdict, last.Page, last.Anomalies = "violation", "sweep/a%2Fb #/report.html", []report.SweepAnomaly{{Name: "stale read"}}
		var b strings.Builder
		if err := page.WriteSweep(&b, s, "sweep"); err != nil || b.Len() > page.MaxSize {
			t.Fatalf("%d stores: %d bytes, %v", shape.stores, b.Len(), err)
		}
		links := strings.Count(b.String(), `href="./a%252Fb%20%23/report.html"`)
		if text := b.String(); !strings.Contains(text, "1 of 6,000 runs found a violation") || !strings.Contains(text, "Not all runs fit") || links == 0 || shape.stores < 100 && links != 2 {
			t.Errorf("%d stores: the page has %d links, or the wrong words", shape.stores, links)
		}
	}
}
