package modelprogram

// This file sends a line to a program and reads one back. It turns each way in which that can fail into a message.

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Process is a program that has been started.
type Process struct {
	Stdin  io.WriteCloser
	Stdout io.Reader // it ends when the program does
	// Stop gives the program a moment to exit, and then kills it and all that it has started. It returns the
	// exit status, or "" if the program had to be killed. It may be called more than once, and concurrently.
	Stop func() (status string)
	// Kill ends the program at once, and Restart starts another like it. Without them, no step is interrupted.
	Kill    func()
	Restart func() (Process, error)
	// Stderr has the end of the program's standard error, which is complete once Stop has returned.
	Stderr *Tail
}

// TimeoutVariable is the environment variable that replaces defaultTimeout.
const TimeoutVariable = "PINYON_MODEL_TIMEOUT"

const (
	defaultTimeout = 10 * time.Second // for one reply
	maxReplyBytes  = 16 << 20
	maxTailBytes   = 4000
	// replyGrace is how long a program may go on with a request whose context is done. Most steps end within it, which
	// spares the program a restart.
	replyGrace = 500 * time.Millisecond
)

// replyTimeout returns how long a program may take for one reply.
func replyTimeout() (time.Duration, error) {
	text := os.Getenv(TimeoutVariable)
	if text == "" {
		return defaultTimeout, nil
	}
	timeout, err := time.ParseDuration(text)
	if err != nil || timeout < time.Millisecond {
		return 0, fmt.Errorf("%s=%s: expected a duration such as 1m", TimeoutVariable, text)
	}
	return timeout, nil
}

// connection exchanges lines with a process, for one goroutine at a time.
type connection struct {
	Process
	replies *bufio.Reader
	timeout time.Duration
	closed  chan struct{}
	// slowestCall is the longest that a reply has taken, for each call in it.
	slowestCall time.Duration
	// These say why watch has stopped the program.
	timedOut, interrupted atomic.Bool

	mutex sync.Mutex // guards wait
	wait  wait
}

// wait is the wait for a reply. It is zero while no reply is due.
type wait struct {
	ctx       context.Context
	timeLeft  time.Duration
	graceLeft time.Duration // it runs down once ctx is done
}

func newConnection(process Process, timeout time.Duration) *connection {
	c := &connection{
		Process: process,
		replies: bufio.NewReaderSize(process.Stdout, 64<<10),
		timeout: timeout,
		closed:  make(chan struct{}),
	}
	go c.watch()
	return c
}

// watch stops the program if a reply is overdue or no longer wanted, which ends a blocked read or write. It counts
// ticks and does not compare times, so that the time for which Pinyon was suspended is not held against the program.
func (c *connection) watch() {
	tick := min(c.timeout, replyGrace) / 10
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for {
		select {
		case <-c.closed:
			return
		case <-ticker.C:
		}
		c.countWait(tick)
		if c.interrupted.Load() {
			c.Kill()
		}
		if c.interrupted.Load() || c.timedOut.Load() {
			c.stop()
			return
		}
	}
}

// countWait notes that a tick has passed, and whether the wait has become too long.
func (c *connection) countWait(tick time.Duration) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.wait.ctx == nil {
		return
	}
	c.wait.timeLeft -= tick
	if c.wait.ctx.Err() != nil && c.Kill != nil {
		c.wait.graceLeft -= tick
	}
	c.timedOut.Store(c.wait.timeLeft < 0)
	c.interrupted.Store(c.wait.graceLeft < 0)
}

// setWait replaces the wait, and returns what was left of the earlier one.
func (c *connection) setWait(w wait) (earlier wait) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	earlier = c.wait
	c.wait = w
	return earlier
}

// stop ends the program's input and then the program. It returns what Process.Stop does.
func (c *connection) stop() string {
	_ = c.Stdin.Close() // it may be closed already
	return c.Stop()
}

// errTooLong is the error of readLine for a line of more than maxReplyBytes.
var errTooLong = fmt.Errorf("wrote a reply of more than %d MiB; keep its states smaller", maxReplyBytes>>20)

// errInterrupted says that the program was killed, because it was still busy after the context was done.
var errInterrupted = errors.New("a slow step of the model program was interrupted")

// exchange sends a request, which ends in a newline, and returns the reply, which is valid until the next call. calls
// is the size of a batch, and otherwise 1. Except for errInterrupted, the text of an error continues a sentence whose
// subject is the program.
func (c *connection) exchange(ctx context.Context, request []byte, calls int) ([]byte, error) {
	// A batch gets the time that its further steps seem to need. A whole timeout for each would hide a hang for minutes.
	timeout := c.timeout + (min(2*c.slowestCall, c.timeout) * time.Duration(calls-1)).Round(time.Millisecond)
	c.setWait(wait{ctx: ctx, timeLeft: timeout, graceLeft: replyGrace})
	// If the program has exited, the write fails, but the read has more to tell.
	_, _ = c.Stdin.Write(request)
	reply, err := c.readLine()
	left := c.setWait(wait{}).timeLeft
	c.slowestCall = max(c.slowestCall, (timeout-left)/time.Duration(calls))
	switch {
	case c.interrupted.Load():
		return nil, errInterrupted
	case errors.Is(err, errTooLong):
		return nil, err
	case c.timedOut.Load() && len(reply) > 0:
		// The end of its input made the program write out what it had held back.
		return nil, fmt.Errorf("wrote %s, but no complete line within %v; end each reply with a newline, and flush "+
			"standard output after it. If it is only slow, set %s=1m",
			excerpt(string(reply)), timeout, TimeoutVariable)
	case c.timedOut.Load() && calls > 1:
		return nil, fmt.Errorf("did not reply within %v to a batch of %d steps. If it is only slow, set %s=1m",
			timeout, calls, TimeoutVariable)
	case c.timedOut.Load():
		return nil, fmt.Errorf("did not reply within %v. It hangs, or does not flush standard output after each "+
			"reply. If it is only slow, set %s=1m", timeout, TimeoutVariable)
	case err == nil:
		return reply, nil
	}
	what := "closed its standard output without a reply"
	if status := c.stop(); status != "" {
		what = "ended without a reply (" + status + ")"
	}
	if len(reply) > 0 {
		what += ", after writing " + excerpt(string(reply))
	}
	return nil, errors.New(what)
}

// readLine returns the next line, or with an error what there is of it.
func (c *connection) readLine() ([]byte, error) {
	var start []byte // of a line that is longer than the buffer
	for {
		part, err := c.replies.ReadSlice('\n')
		switch {
		case len(start)+len(part) > maxReplyBytes:
			return nil, errTooLong
		case errors.Is(err, bufio.ErrBufferFull):
			start = append(start, part...)
		case start == nil:
			return part, err
		default:
			return append(start, part...), err
		}
	}
}

// excerpt returns a line for a message, with its middle left out if it is long.
func excerpt(line string) string {
	const kept = 200 // bytes at each end
	line = strings.TrimSpace(line)
	if line == "" {
		return "an empty line"
	}
	if len(line) > 2*kept {
		line = line[:kept] + " ... " + line[len(line)-kept:]
	}
	return strings.ToValidUTF8(line, "?")
}

// Tail is a writer that keeps the end of what it is given.
type Tail struct {
	mutex sync.Mutex
	text  []byte
}

// Write implements io.Writer.
func (t *Tail) Write(more []byte) (int, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.text = append(t.text, more...)
	if len(t.text) > maxTailBytes {
		t.text = t.text[len(t.text)-maxTailBytes:]
		copy(t.text, "...")
	}
	return len(more), nil
}

// String returns the text that was kept.
func (t *Tail) String() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return strings.ToValidUTF8(string(bytes.TrimSpace(t.text)), "?")
}
