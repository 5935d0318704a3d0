package cli

import (
	"context"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/engine/budget"
)

func TestCheckAfterLoad(t *testing.T) {
	for _, c := range []struct {
		name       string
		cause      error
		duringLoad bool
		stops      bool
	}{
		{"Ctrl-C during the load", context.Canceled, true, false},
		{"Ctrl-C during the check", context.Canceled, false, true},
		{"SIGTERM during the load", budget.ErrTerminated, true, true},
		{"SIGTERM during the check", budget.ErrTerminated, false, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancelCause(t.Context())
			if c.duringLoad {
				interrupt(c.cause)
			}
			check := AfterLoadContext(ctx)
			interrupt(c.cause)
			time.Sleep(time.Second)
			if stopped := check.Err() != nil; stopped != c.stops {
				t.Errorf("%s: the check stopped: %v, want %v", c.name, stopped, c.stops)
			}
		})
	}
}

func TestSignalsAreStillCaughtJustAfterTheFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancelCause(t.Context())
		signals := make(chan os.Signal, 1)
		signals <- syscall.SIGTERM
		start := time.Now() // the clock of synctest moves only when the test sleeps
		awaitSignal(ctx, signals, cancel)
		if caughtFor := time.Since(start); caughtFor != repeatedWithin || context.Cause(ctx) != budget.ErrTerminated {
			t.Errorf("signals were caught for %v, and the cause is %v", caughtFor, context.Cause(ctx))
		}
	})
}
