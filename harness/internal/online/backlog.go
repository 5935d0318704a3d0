package online

import (
	"bytes"
	"io"
	"sync"
	"time"
)

// This file has the buffer between the clients of a continuous run, which write history lines, and the goroutines
// that check and store those lines.

// Backlog is an unbounded in-memory pipe. Its writer never waits, since that would lengthen the operation that it
// records. Its reader gets the text in batches.
type Backlog struct {
	batchTime time.Duration // how long Read waits for a batch to gather
	closed    chan struct{} // closed once no more text will be written
	closing   sync.Once

	mutex sync.Mutex
	text  bytes.Buffer
}

// NewBacklog returns an empty backlog whose reader waits for at most the given time for a batch.
func NewBacklog(every time.Duration) *Backlog {
	return &Backlog{batchTime: every, closed: make(chan struct{})}
}

// Close says that no more text will be written. It may be called repeatedly.
func (b *Backlog) Close() { b.closing.Do(func() { close(b.closed) }) }

// Len returns the number of bytes that have not been read.
func (b *Backlog) Len() int {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.text.Len()
}

// Write appends p to the buffer. It never blocks or fails.
func (b *Backlog) Write(p []byte) (int, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.text.Write(p)
}

// Read returns buffered text. Unless there is enough to fill p, it first waits for batchTime, after which it may
// return no bytes and no error. It returns io.EOF once the backlog is closed and empty.
func (b *Backlog) Read(p []byte) (n int, err error) {
	if b.Len() < len(p) {
		select {
		case <-time.After(b.batchTime):
		case <-b.closed:
			err = io.EOF
		}
	}
	b.mutex.Lock()
	defer b.mutex.Unlock()
	n, _ = b.text.Read(p)
	if n > 0 {
		return n, nil
	}
	return 0, err
}
