package httpadapter

// This file tells Pinyon what a search for races is doing while one of its calls to the adapter lasts.

import (
	"context"
	"fmt"
	"sync"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/race"
	"pinyon/internal/redact"
)

// monitor is the adapter's client with the name race.Monitor.
type monitor struct {
	mutex    sync.Mutex
	waitEnds time.Time
	requests []string // since the last call of Do
}

// Do returns a race.Activity.
func (m *monitor) Do(context.Context, adapter.Op) adapter.Result {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	activity := race.Activity{Wait: max(0, time.Until(m.waitEnds)), Requests: m.requests}
	m.requests = nil
	return adapter.OK(activity, nil)
}

// Close implements adapter.Client.
func (m *monitor) Close() {}

func (m *monitor) noteWait(wait time.Duration) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.waitEnds = time.Now().Add(wait)
}

// noteRequest lists a request that c has sent, with its status.
func (m *monitor) noteRequest(c *client, x *exchange) {
	shown, hide := c.withoutSecrets(x)
	status := "no reply"
	if x.reply != nil {
		status = fmt.Sprint(x.reply.status)
	}
	request := x.request.method
	if shown != nil {
		request = excerpt(hide(c.requestLine(x, shown)), 300)
	}
	if x.inspects != nil {
		request += " (to check the target)"
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.requests = append(m.requests, redact.Own(fmt.Sprintf("%s %s %s: %s", x.space.prefix, c.name, request, status)))
}
