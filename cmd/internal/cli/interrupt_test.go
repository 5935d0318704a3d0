package cli

import (
	"context"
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
