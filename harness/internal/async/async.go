package async

import (
	"context"
	"sync"
	"time"
)

// Sleep waits, and reports whether it was not cut short.
func Sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// Each calls do for all of a list at once, and waits until all are done.
func Each[T any](list []T, do func(i int, x T)) {
	var wg sync.WaitGroup
	for i, x := range list {
		wg.Go(func() { do(i, x) })
	}
	wg.Wait()
}

// Await waits until done is closed, but at most for limit.
func Await(done <-chan struct{}, limit time.Duration) {
	select {
	case <-done:
	case <-time.After(limit):
	}
}
