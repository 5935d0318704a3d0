package cli

// This file turns Ctrl-C (SIGINT) and SIGTERM into cancelled contexts, and decides which work may go on
// afterwards. The two signals differ: after Ctrl-C a user is still there and wants to see what is known, while
// the sender of SIGTERM, such as a job scheduler, will soon kill the program.
//
// Explanations and HTML reports are computed after a check, whenever the output asks for them. So the contexts
// that serve them have no point at which a caller could release them: they last until an interrupt or the end
// of the program, and their cancel functions are dropped on purpose.

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"pinyon/engine/budget"
)

// repeatedWithin is how soon after the first signal another one counts as the same. timeout(1), for example, signals
// its child, and then the child's whole process group.
const repeatedWithin = 500 * time.Millisecond

// Interruptible returns a context that the first signal cancels. If that signal is SIGTERM, the context's cause
// is budget.ErrTerminated. After repeatedWithin, Go's default handling is restored, so a later signal ends the program.
func Interruptible() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(context.Background())
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		defer signal.Stop(signals)
		awaitSignal(ctx, signals, cancel)
	}()
	return ctx, func() { cancel(nil) }
}

// awaitSignal calls cancel at the first signal, and returns once that signal can no longer be repeated, or ctx has
// ended without one.
func awaitSignal(ctx context.Context, signals <-chan os.Signal, cancel context.CancelCauseFunc) {
	select {
	case <-ctx.Done():
	case received := <-signals:
		if received == syscall.SIGTERM {
			cancel(budget.ErrTerminated)
		} else {
			cancel(nil)
		}
		time.Sleep(repeatedWithin)
	}
}

// ExplanationContext returns the context for explaining a check that ran under ctx. It ends half a second after
// ctx, so that an interrupted check can still explain what it found.
func ExplanationContext(ctx context.Context) context.Context {
	grace, _ := budget.Grace(ctx) // the second result is the cancel function
	return grace
}

// FinishingContext returns the context for checking and explaining work that Ctrl-C merely ends, such as the
// load of a run or the reading of a growing history. The user then waits for the verdict, so the context
// outlives Ctrl-C. It ends half a second after SIGTERM.
func FinishingContext(ctx context.Context) context.Context {
	grace, _ := budget.Finishing(ctx)
	return grace
}

// AfterLoadContext returns the context for checking and explaining a run whose load has just ended. A Ctrl-C
// that came during the load only ended the load, and must not cancel the check. A Ctrl-C during the check does.
func AfterLoadContext(ctx context.Context) context.Context {
	if ctx.Err() != nil {
		return FinishingContext(ctx)
	}
	return ExplanationContext(ctx)
}
