package dbproxy

// This file takes what the connections of a port report, and hands it to the gate or to the user.

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/internal/dbproxy/wire"
)

const (
	// warningInterval is the time before a warning is repeated. A pool of connections may cause it many times a second.
	warningInterval = time.Minute
	// retryTime is how long a driver may take to connect again without encryption.
	retryTime = time.Second
)

// A watcher has what the connections of one port share.
type watcher struct {
	gate           *gate
	warner         *warner
	port           int
	lastPlainStart atomic.Pointer[time.Time]
}

func (w *watcher) IsWatching() bool { return w.gate.isOpen.Load() }
func (w *watcher) Warn(text string) { w.warner.warn(fmt.Sprintf("port %d: %s", w.port, text)) }
func (w *watcher) NotePlainStart()  { w.lastPlainStart.Store(new(time.Now())) }

func (w *watcher) WarnUnlessRetried(text string) {
	// The second connection may be served before the end of the first is noticed.
	since := time.Now().Add(-retryTime)
	time.AfterFunc(retryTime, func() {
		if last := w.lastPlainStart.Load(); last == nil || last.Before(since) {
			w.Warn(text)
		}
	})
}

// A connectionWatcher is the [wire.Watcher] of one connection.
type connectionWatcher struct {
	*watcher
	number int
}

func (w connectionWatcher) Observe(s *Statement) *wire.Ticket {
	return w.gate.observe(s, w.number, w.Warn)
}

// A warner prints one warning at a time, and leaves out those that it has printed lately.
type warner struct {
	mutex sync.Mutex
	print func(string)
	last  map[string]time.Time
}

func (w *warner) warn(text string) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if last, ok := w.last[text]; !ok || time.Since(last) >= warningInterval {
		w.last[text] = time.Now()
		w.print(text)
	}
}
