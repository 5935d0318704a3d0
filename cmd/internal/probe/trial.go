package probe

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
)

// This file records histories. A trial is one history file with its own clients. A suite starts a trial, plays
// rounds of operations in it until the guarantee has had enough chances to break, closes it, and has the file
// checked (judge.go).

// minChances is how many chances to break a guarantee must have had before it counts as held.
const minChances = 10

// maxIdleRounds is how many rounds in a row may give no chance before a trial gives up, once its time is over.
const maxIdleRounds = 25

// A trial records one history file, with clients and keys of its own. It plays rounds: bursts of operations, after
// each of which all clients wait for each other. Throughout the package, a variable called "tested" counts the
// chances that a round gave the guarantee to break, or says whether there was one.
type trial struct {
	*probe
	name        string     // also the prefix of its keys
	path        string     // of the history file
	endpoints   []Endpoint // the clients are spread over these
	chances     int        // how many chances to break the guarantee has had
	whyUntested string     // if set, why those chances do not count
	file        *os.File
	recorder    *history.Recorder
	start       time.Time
	traffic     *traffic // for telling which rate limit a request hit
	// throttledRaces counts the races whose losers were throttled, not refused for their condition.
	throttledRaces atomic.Int64

	mutex            sync.Mutex      // guards the fields below while a round is under way
	clients          map[int]*client // by number
	nextID           int64           // for the next recorded operation
	processes        int             // how many connections were opened; each is a process in the history
	sent             int             // requests so far, recorded or not
	completed        int             // recorded operations that succeeded
	granted          int             // operations that returned true, as only a compare-and-set does
	refused          int             // those that returned false
	lastError        string          // of the latest request that did not succeed
	unsupportedError string          // the store's error, if it refuses a whole kind of operation
}

// trial starts a trial that records into the file NAME.jsonl, with the header h. The caller must close it.
func (p *probe) trial(name string, h history.Header) *trial {
	t := &trial{
		probe:     p,
		name:      name,
		path:      filepath.Join(p.Dir, fileName(name, ".jsonl")),
		endpoints: p.Endpoints,
		start:     time.Now(),
		clients:   map[int]*client{},
	}
	t.traffic = newTraffic()
	h.Source = "pinyon probe: " + p.Claim.Name
	h.Started = t.start.UTC().Format(time.RFC3339)
	h.Seed = history.Int(int64(p.Seed))
	w := io.Discard
	file, err := os.Create(t.path)
	p.fail(err)
	if err == nil {
		t.file = file
		w = file
	}
	t.recorder, _ = history.NewRecorder(w, &h) // close reports its error
	return t
}

// fileName returns name with an extension. It replaces the characters that the name of a level may have, and the
// name of a file should not.
func fileName(name, extension string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`:=,/\ `, r) {
			return '-'
		}
		return r
	}, name) + extension
}

// close disconnects the clients, and closes the history file.
func (t *trial) close() {
	for _, c := range t.clients {
		c.close()
	}
	t.fail(errors.Join(t.recorder.Err(), t.file.Close()))
}

// rounds calls round with 0, 1, 2, ... for the given time. round returns how many chances it gave the guarantee to
// break. If there were too few, rounds goes on for up to one operation timeout longer, unless the rounds have
// stopped giving chances. It ends early if the store does not support the operations. The pauses that keep the rate
// are between the rounds, so each round is a burst.
func (t *trial) rounds(ctx context.Context, duration time.Duration, round func(n int) (tested int)) {
	start := time.Now()
	for n, idleRounds := 0, 0; ctx.Err() == nil && t.recorder.Err() == nil; n++ {
		began := time.Now()
		sentBefore := t.sent
		tested := round(n)
		t.storeIsSlow = t.storeIsSlow || time.Since(began) > time.Second
		t.adaptToLimits() // lowers the load if the store throttled this round
		t.chances += tested
		idleRounds++
		if tested > 0 {
			idleRounds = 0
		}
		// rate is the operations per second to aim for: --rate, or less while the store throttles.
		timeAtRate := time.Duration(float64(t.sent-sentBefore) / t.rate() * float64(time.Second))
		sleep(timeAtRate-time.Since(began), ctx.Done())
		overtime := time.Since(start) - duration
		if overtime >= 0 && (t.chances >= minChances || idleRounds >= maxIdleRounds) || overtime >= t.Timeout ||
			t.chances == 0 && t.unsupportedError != "" {
			return
		}
	}
}

// together connects the first n clients, then calls work with each of them at the same moment, and waits for all
// calls to return.
func (t *trial) together(n int, work func(i int, c *client)) { t.togetherFrom(0, n, work) }

// togetherFrom is together for the n clients that begin with the client numbered first.
func (t *trial) togetherFrom(first, n int, work func(i int, c *client)) {
	var ready, done sync.WaitGroup
	ready.Add(n)
	for i := range n {
		done.Go(func() {
			c := t.client(first + i)
			c.connect()
			ready.Done()
			ready.Wait()
			work(i, c)
		})
	}
	done.Wait()
}

// client returns the trial's client number i, which it creates on first use. Clients are assigned to the endpoints
// in turn.
func (t *trial) client(i int) *client {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.clients[i] == nil {
		t.clients[i] = &client{trial: t, number: i, node: t.endpoints[i%len(t.endpoints)].Node}
	}
	return t.clients[i]
}

// client performs one operation at a time. After a recorded operation with an unknown outcome, it goes on with a new
// connection, as a new process in the history, because that operation may still take effect.
type client struct {
	trial   *trial
	number  int // its index among the trial's clients
	process int // its current process number in the history
	node    string
	conn    harness.Client // nil: not connected
}

// timedResult is a result, with the times of its call and its return since the trial began.
type timedResult struct {
	harness.Result
	call, end time.Duration
}

func (a timedResult) ok() bool { return a.Outcome == history.OK }

// foundValue reports whether a read returned a value.
func (a timedResult) foundValue() bool { return a.ok() && a.Out != history.Null }

func (a timedResult) overlaps(b timedResult) bool { return a.call <= b.end && b.call <= a.end }

// connect reports whether the client has a connection, which it opens if need be.
func (c *client) connect() bool {
	if c.conn != nil {
		return true
	}
	t := c.trial
	ctx, cancel := context.WithTimeout(context.Background(), t.Timeout)
	defer cancel()
	began := time.Now()
	conn, err := t.Open(ctx, c.node)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if err != nil {
		t.sent++
		t.lastError = err.Error()
		t.countRequest(harness.Result{Outcome: history.Fail, Error: err.Error()}, began)
		return false
	}
	c.conn = conn
	c.process = t.processes
	t.processes++
	return true
}

func (c *client) close() {
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

// do performs an operation and records it.
func (c *client) do(op harness.Operation) timedResult {
	if !c.connect() {
		return timedResult{Result: harness.Result{Outcome: history.Fail}}
	}
	if isWrite(op) {
		c.trial.restKey(op.Key)
	}
	end := c.recordCall(op)
	return end(c.doUnrecorded(op))
}

// recordCall records the call of op, and returns the function that records its result. It does not perform op.
func (c *client) recordCall(op harness.Operation) (end func(harness.Result) timedResult) {
	t := c.trial
	c.connect() // sets c.process; a failure is left for doUnrecorded, which tries to connect again
	t.mutex.Lock()
	id := t.nextID
	t.nextID++
	t.mutex.Unlock()
	call := time.Since(t.start)
	t.recorder.Call(history.Called{
		ID:      id,
		Process: c.process,
		Client:  history.Int(int64(c.number)),
		F:       op.F,
		Key:     op.Key,
		In:      op.In,
		Node:    c.node,
		Time:    int64(call),
	})
	return func(r harness.Result) timedResult {
		a := timedResult{Result: r, call: call, end: time.Since(t.start)}
		t.recorder.End(history.Ended{
			ID:      id,
			Time:    int64(a.end),
			Outcome: r.Outcome,
			Out:     r.Out,
			Error:   r.Error,
			Hints:   r.Hints,
		})
		if r.Outcome == history.Info {
			c.close()
		}
		t.mutex.Lock()
		defer t.mutex.Unlock()
		if a.ok() {
			t.completed++
		}
		return a
	}
}

// doUnrecorded performs an operation without recording it in the history. An interrupt does not cut the operation
// off, since it might then take effect after the cleanup.
func (c *client) doUnrecorded(op harness.Operation) harness.Result {
	if !c.connect() {
		return harness.Result{Outcome: history.Fail, Error: "cannot connect"}
	}
	t := c.trial
	ctx, cancel := context.WithTimeout(context.Background(), t.Timeout)
	defer cancel()
	began := time.Now()
	ended := t.watchForThrottling(op) // ended notes which rate limit, if any, the request has hit
	r := c.conn.Do(ctx, op)
	ended(r)
	t.countRequest(r, began)
	t.detectFailover(op.Key, r.Hints) // the hints of Redis and Valkey identify their primary
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.sent++
	switch {
	case r.Never:
		t.unsupportedError = cmp.Or(r.Error, "refused")
	case r.Outcome != history.OK:
		t.lastError = r.Error
	case r.Out == history.True:
		t.granted++
	case r.Out == history.False:
		t.refused++
	}
	return r
}
