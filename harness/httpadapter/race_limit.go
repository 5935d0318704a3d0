package httpadapter

// This file waits for a rate limit, in the setup, the reads and the cleanup. A call cannot wait, since its timing is what
// a round tests. Package race plays such a round again.

import (
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/async"
	"pinyon/harness/internal/race"
)

// retryAfter returns the wait that the reply of x asks for, in seconds or as a date, or 0.
func (x *exchange) retryAfter() time.Duration {
	if x.reply == nil {
		return 0
	}
	header := x.reply.header.Get("Retry-After")
	if seconds, err := strconv.ParseFloat(header, 64); err == nil && seconds > 0 {
		return time.Duration(min(seconds, math.MaxInt32) * float64(time.Second))
	}
	until, err := http.ParseTime(header)
	if err != nil {
		return 0
	}
	// The server's clock may differ from ours.
	now, err := http.ParseTime(x.reply.header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return max(until.Sub(now), time.Second)
}

// isThrottled reports whether a rate limit has kept the request of x from the application.
func (x *exchange) isThrottled() bool {
	return !x.isRefused() && race.IsRateLimit(x.status(), x.retryAfter())
}

// performWithinLimit has the first client perform an operation. If a rate limit refuses one of its requests, it waits,
// and goes on with that request.
func (r *racer) performWithinLimit(ctx context.Context, node int, space *namespace, op *operation) adapter.Result {
	const mostWaits, mostGuessedWaits = 10, 3
	c := r.clients[0]
	for waits := 0; ; waits++ {
		result := r.perform(ctx, 0, node, space, op)
		x := c.lastExchange()
		if result.Outcome == "ok" || !x.isThrottled() {
			return result
		}
		wait := x.retryAfter()
		if wait == 0 && waits < mostGuessedWaits {
			wait = time.Second << waits
		}
		if wait == 0 || wait > race.LongestWait || waits == mostWaits {
			return result
		}
		r.monitor.noteWait(wait)
		if !async.Sleep(ctx, wait) {
			return result
		}
		c.resume = resumption{step: slices.Index(op.steps, x.step), previous: x.previous(), earlier: x.earlier}
	}
}
