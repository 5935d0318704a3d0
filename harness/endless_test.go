package harness

import (
	"context"
	"io"
	"runtime"
	"sync"
	"testing"
	"time"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/online"
	"pinyon/internal/testkit/effort"
)

// Faults go on round after round, and the end of the context is the normal end. Meanwhile the
// check stands still, which neither stops the run nor shows in its history.
func TestEndlessRunGoesOnInRounds(t *testing.T) {
	effort.Slow(t)
	if runtime.GOOS != "linux" {
		t.Skip("the laboratory requires Linux")
	}
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var mutex sync.Mutex
	faults := 0
	c := Config{Target: fixtureOf(t, "kvforward", ""), Dir: t.TempDir(), Faults: "pause", Duration: 400 * time.Millisecond, Rate: 200, Timeout: 10 * time.Second,
		Endless: &Endless{Totals: func(*report.Stream) { <-ctx.Done() }}}
	first, err := faultnet.Plan(c.Faults, c.Seed, Topology(3, 6), c.Duration)
	must(t, err)
	c.Say = func(string, ...any) {
		mutex.Lock()
		defer mutex.Unlock()
		if faults++; faults > 2*len(first.Steps) {
			cancel()
		}
	}
	sum, err := Record(ctx, c)
	must(t, err)
	if sum.Interrupted > 0 || sum.Faults[0].Applied <= 2*len(first.Steps) || sum.Checked.Verdict.Kind != spec.Consistent || sum.Checked.Stream.OK != sum.OK {
		t.Errorf("got %+v, with %+v", sum, sum.Checked.Stream)
	}
	if v, err := checkFile(t, c.Dir); err != nil || int64(v.Counts.OK) != sum.OK {
		t.Errorf("the folder has %+v (%v), want %d operations", v, err, sum.OK)
	}
}

func TestClientsWaitBetweenOperationsForASlowCheck(t *testing.T) {
	s := &continuousRun{toCheck: online.NewBacklog(time.Hour), toDisk: online.NewBacklog(time.Hour)}
	_, _ = s.Write(make([]byte, maxBacklog+1)) // it returns although nobody reads
	if !s.behind() {
		t.Error("the clients are not told to wait")
	}
	must(t, s.Close())
	for _, b := range []*online.Backlog{s.toCheck, s.toDisk} {
		if n, err := io.Copy(io.Discard, b); n != maxBacklog+1 || err != nil {
			t.Errorf("read %d bytes: %v", n, err)
		}
	}
	if s.behind() {
		t.Error("it is still behind")
	}
}

func TestFaultLogCountsWhatItDrops(t *testing.T) {
	var l faultLog
	var sum Summary
	l.add([]Evidence{{Kind: faultnet.Kill, Error: nemesis.TooLate}})
	if l.fill(&sum); sum.Vacuous() == "" {
		t.Error("a run that ended before its first fault is not vacuous")
	}
	l.add([]Evidence{{Kind: faultnet.Kill, Applied: true, Verified: true, Inside: &nemesis.Inside{OK: 1, Writes: 1}}})
	for range 2 * maxEvidence {
		l.add([]Evidence{{Kind: faultnet.Kill, Applied: true, Inside: &nemesis.Inside{}}, {Kind: faultnet.Kill, Error: nemesis.TooLate}})
	}
	l.fill(&sum)
	if run := sum.toRun(nil); len(sum.Evidence) != maxEvidence || sum.Faults[0] != (FaultCount{faultnet.Kill, 202, 201, 1}) || run.Vacuous+run.Caveat() != "" {
		t.Errorf("%d faults are kept, of %+v; the run is %+v", len(sum.Evidence), sum.Faults, run)
	}
}
