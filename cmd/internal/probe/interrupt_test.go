package probe

import (
	"context"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
	"pinyon/engine/budget"
	"pinyon/internal/testkit/effort"
)

// The store has stale reads, which a check would find. But one operation outlasts the time that an
// interrupt leaves for checks, so none may run.
func TestChecksStopAfterAnInterrupt(t *testing.T) {
	effort.Slow(t)
	for _, cause := range []error{budget.ErrTerminated, context.Canceled} {
		ctx, interrupt := context.WithCancelCause(t.Context())
		defer interrupt(nil)
		var operations atomic.Int64
		store := &memory{lags: true, each: func() {
			if operations.Add(1) == 150 {
				interrupt(cause)
				time.Sleep(time.Second)
			}
		}}
		r, dir := store.probe(ctx, t, "")
		expect(t, r, pinyon.Unknown, map[string]State{"linearizable": Untested, "session": Untested})
		if files, _ := filepath.Glob(filepath.Join(dir, "*.counterexample.jsonl")); files != nil {
			t.Errorf("after %v, checks wrote %v", cause, files)
		}
	}
}
