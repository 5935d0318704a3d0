package nemesis

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/harnesstest"
	"pinyon/harness/internal/privatenet"
	"pinyon/internal/testkit/effort"
)

// The server is started by a shell, and has a second process, which writes down what time it sees.
func TestClockOfARealServer(t *testing.T) {
	effort.Slow(t)
	if err := errors.Join(cluster.PrivateNetworkProblem(), CanPatchClocks()); err != nil {
		t.Skip("needs a private network, and clocks that can be changed:", err)
	}
	t.Parallel()
	// Unlike date, bash reads the clock in its own process. It does so for each line that it receives. It must not pause
	// with "read -t", which measures its timeout on the wall clock, and so can hang when that clock is set back.
	watcher := fmt.Sprintf(`bash -c 'while read; do echo $EPOCHSECONDS >> times; done' < %q &`, tickingFIFO(t))
	store := (&fakeTarget{command: func(n cluster.NodeSpec) (cluster.Command, error) {
		return cluster.Command{Path: "sh", Args: []string{"-c", watcher + " exec sleep 600"}, Dir: n.Dir, MayFork: true}, nil
	}}).clusterStore()
	unmoved := func(context.Context, *cluster.Cluster, *privatenet.Network) (cluster.Store, error) { return store, nil }
	c := newNemesis(t, store, cluster.OnPrivateNetwork(1, unmoved), 1).cluster
	harnesstest.Must(t, c.Launch(t.Context(), "n1"))
	times := func() string {
		text, _ := os.ReadFile(filepath.Join(c.Spec("n1").Dir, "times"))
		return string(text)
	}
	harnesstest.Eventually(t, "the first reading", func() bool { return times() != "" })
	skew := func() time.Duration {
		words := strings.Fields(times())
		since1970, err := time.ParseDuration(words[len(words)-1] + "s")
		harnesstest.Must(t, err)
		return time.Until(time.Unix(0, 0).Add(since1970))
	}
	for _, test := range []struct {
		step  faultnet.Step
		wrong func(time.Duration) bool
		want  string
	}{
		{faultnet.Step{Offset: -48 * time.Hour}, func(d time.Duration) bool { return d < -47*time.Hour }, "behind"},
		{faultnet.Step{Drift: 1000}, func(d time.Duration) bool { return d > time.Minute }, "ahead"},
	} {
		test.step.For = time.Minute
		h := &hit{cluster: c, step: &test.step, node: "n1"}
		if noteWrongReading(t.Context(), h, 50*time.Millisecond) {
			t.Errorf("before the fault: %s", h.effect)
		}
		harnesstest.Must(t, clockFault.begin(t.Context(), h))
		if !clockFault.probe(t.Context(), h, true) || !strings.HasSuffix(h.effect, test.want) {
			t.Errorf("%+v has the effect %q", test.step, h.effect)
		}
		harnesstest.Eventually(t, "a wrong time in the file", func() bool { return test.wrong(skew()) })
		harnesstest.Must(t, clockFault.end(t.Context(), h))
		harnesstest.Eventually(t, "the true time in the file", func() bool { return skew().Abs() < 30*time.Second })
	}
}

// tickingFIFO returns the path of a FIFO that gets a line every 10 ms until the test ends.
func tickingFIFO(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "ticks")
	harnesstest.Must(t, syscall.Mkfifo(path, 0o600))
	fifo, err := os.OpenFile(path, os.O_RDWR, 0) // with O_WRONLY, this would wait for a reader
	harnesstest.Must(t, err)
	go func() {
		defer fifo.Close()
		for async.Sleep(t.Context(), 10*time.Millisecond) {
			fmt.Fprintln(fifo)
		}
	}()
	return path
}
