package recorder

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func TestAroundKeepsTheObservedOrder(t *testing.T) {
	f := &failure{script: script{lanes: [][]namedStep{{{name: "a"}}, {{name: "b"}, {name: "c"}, {name: "d"}}, {{name: "e"}, {name: "f"}, {name: "unused"}}, nil}}}
	for site, events := range [][2]int32{{0, 1}, {4, 5}, {6, 9}, {10, 11}, {2, 3}, {7, 8}} {
		f.calls = append(f.calls, loggedOp[*Op, result]{entry: &entry[*Op, result]{callSeq: events[0], retSeq: events[1], site: Site(site)}})
	}
	d, r := &stressTester{}, rand.New(rand.NewPCG(1, 1))
	if got := d.token(f.concurrentOnlyBetween(7, 8, r)); !strings.HasSuffix(got, "-a.e.b/c/f/d") {
		t.Errorf("around f: %s", got)
	}
	if got := d.token(f.concurrentOnlyBetween(math.MaxInt32, math.MaxInt32, r)); !strings.HasSuffix(got, "-a.e.b.c.f.d/") && !strings.HasSuffix(got, "-a.e.b.f.c.d/") {
		t.Errorf("on one goroutine: %s", got)
	}
}

func TestBusyMachineGetsLonger(t *testing.T) {
	if processors() == 1 {
		t.Skip("there is only one processor")
	}
	for _, c := range []struct {
		minutes, waited time.Duration // the latter in thousandths of a second
		parallel        int
		enough          bool
	}{{2, 0, 100, true}, {2, 300, 100, false}, {2, 300, 1e6, true}, {6, 300, 100, true}} {
		d := &stressTester{options: StressOptions{Duration: time.Minute, Timeout: time.Hour}, waited: c.waited * time.Millisecond,
			total: progress{scripts: 100, rounds: 200, overlapping: 100, passed: 200, parallel: c.parallel}}
		if got := d.shouldStop(stopwatch{tester: d, start: time.Now().Add(-c.minutes * time.Minute)}); got != c.enough {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
