package clients

import (
	"context"
	"time"

	"pinyon/harness/internal/async"
)

// pacer spaces the operations of one client: by its part of the rate of all,
// and by the time it thinks.
type pacer struct {
	gap, think time.Duration
	next       time.Time
}

func newPacer(rate float64, clients int, think time.Duration) *pacer {
	p := &pacer{think: think, next: time.Now()}
	if rate > 0 {
		p.gap = time.Duration(float64(time.Second) * float64(clients) / rate)
	}
	return p
}

// wait waits for the next operation's turn. A client that is late does not
// catch up with a burst.
func (p *pacer) wait(ctx context.Context) bool {
	if p.think > 0 && !async.Sleep(ctx, p.think) {
		return false
	}
	if p.gap == 0 {
		return true
	}
	p.next = p.next.Add(p.gap)
	if late := time.Now(); p.next.Before(late) {
		p.next = late
		return true
	}
	return async.Sleep(ctx, time.Until(p.next))
}
