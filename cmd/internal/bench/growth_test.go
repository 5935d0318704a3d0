package bench

// This file notices when a cost grows faster than the history. Unlike drift_test.go, it needs no recorded values.

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"pinyon"
	"pinyon/bench/gen"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
)

// This test must not be parallel, because it counts the allocations of the whole process.
func TestCostsGrowWithTheHistory(t *testing.T) {
	effort.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const mostGrowth = 15 // for ten times the operations
	keys := func(n int) gen.Shape { return gen.Shape{Model: "kv", Clients: 16, Ops: n, Keys: 100} }
	lists := func(n int) gen.Shape { return gen.Shape{Model: "list-append", Clients: 10, Ops: n, Keys: n / 50} }
	counter := func(n int) gen.Shape { return gen.Shape{Model: "counter", Clients: 16, Ops: n, Slip: "stale"} }
	for _, c := range []struct {
		name    string
		small   int
		prepare func(n int) preparer
	}{
		{"polls before an older write", 300, pollsBeforeOlderWrite},
		{"counter, explained", 3000, func(n int) preparer { return explained(counter(n), "") }},
		{"verify, 100 keys", 5000, func(n int) preparer { return verified(t, keys(n), "") }},
		{"verify, causal", 3000, func(n int) preparer { return verified(t, keys(n), "causal") }},
		{"verify, snapshot isolation", 500, func(n int) preparer { return verified(t, lists(n), "snapshot-isolation") }},
	} {
		countCost(t, c.prepare(c.small)) // fills the tables that are built on first use
		small := countCost(t, c.prepare(c.small))
		large := countCost(t, c.prepare(10*c.small))
		t.Logf("%s: %+v, then %+v", c.name, small, large)
		// verify counts hardly any work, so each operation is given one unit more.
		hasGrown := large.Bytes > mostGrowth*small.Bytes || large.Work > mostGrowth*(small.Work+int64(c.small))
		if large.Verdict != small.Verdict || hasGrown {
			t.Errorf("%s: %d operations cost %+v, but ten times as many cost %+v", c.name, c.small, small, large)
		}
	}
}

// verified does the work of "pinyon verify" on the proof of a pass.
func verified(t *testing.T, s gen.Shape, level string) preparer {
	s.Seed = 1
	s.Reads = .5
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	save := func(write func(file *os.File) error) (path string) {
		file, err := os.Create(filepath.Join(t.TempDir(), "file"))
		must(err)
		must(write(file))
		must(file.Close())
		return file.Name()
	}
	return func(ctx context.Context) (benchedCheck, error) {
		h, err := s.History()
		must(err)
		path := save(func(file *os.File) error { return history.WriteNative(file, h) })
		r, err := pinyon.CheckFile(t.Context(), path, pinyon.Options{Level: level, Budget: time.Hour})
		must(err)
		proof, err := r.Proof()
		must(err)
		proofPath := save(func(file *os.File) error { return verify.WriteFile(file, proof) })
		return func() (*spec.Verdict, error) {
			result, _, err := pinyon.VerifyFile(ctx, path, proofPath, pinyon.Options{Budget: time.Hour})
			if err == nil && result.Answer != verify.Accepted {
				err = fmt.Errorf("the proof is %v: %s", result.Answer, result.Reason)
			}
			return r.Report.Verdict, err
		}, nil
	}
}
