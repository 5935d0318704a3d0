package recorder

// This file is the log of calls. Client.Do records one call between two events of a shared counter, and after the
// test, opLog.history turns the logs of all clients into a history.
//
// Recording must be cheap, or it would keep apart the calls that the test wants to overlap. So each client appends
// to its own list, and the counter is the only shared memory that a call writes.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/govalue"
	"pinyon/internal/redact"
)

// eventClock orders calls and returns by a counter, since time may be coarse, or stand still in a bubble. The time
// is also recorded, for reports and for levels with a bound in time.
type eventClock struct {
	start  time.Time
	events atomic.Int32
}

// now returns the nanoseconds since the start.
func (c *eventClock) now() int64 { return int64(time.Since(c.start)) }

// next returns the number and the time of a new event. It reads the time after the previous event and before
// taking the number, so that a later number never has an earlier time.
func (c *eventClock) next() (seq int32, at int64) {
	for {
		seq := c.events.Load()
		if now := c.now(); c.events.CompareAndSwap(seq, seq+1) {
			return seq, now
		}
	}
}

// chunks is an append-only list that never moves its elements. So pointers to them stay valid, and no call pays
// for copying the list. Chunks double in size, up to 1024 elements.
type chunks[T any] [][]T

// add appends x, and returns its address.
func (c *chunks[T]) add(x T) *T {
	if n := len(*c); n == 0 || len((*c)[n-1]) == cap((*c)[n-1]) {
		*c = append(*c, make([]T, 0, 1<<min(n, 10)))
	}
	last := &(*c)[len(*c)-1]
	*last = append(*last, x)
	return &(*last)[len(*last)-1]
}

// entry has the fields that every operation has. Most of the cost of recording is memory and the garbage
// collector's scanning of it, so an entry is small and has no pointers beyond those in In and Out.
type entry[In, Out any] struct {
	in  In
	out Out
	// invoke and ret are the times of the call and the return, in nanoseconds.
	invoke, ret int64
	// callSeq and retSeq are their event numbers. retSeq is 0 until the call returns.
	callSeq, retSeq int32
	site            Site
}

// extra has the fields that only some operations need.
type extra struct {
	// entrySeq is the callSeq of the entry that these fields belong to.
	entrySeq int32
	key      string
	node     string
	err      error
	hints    []history.Hint
	// fingerprint is that of the entry when the call returned, if the log watches pointers.
	fingerprint uint64
}

// currentFingerprint returns a hash of the input and the output, with all that their pointers lead to.
func (e *entry[In, Out]) currentFingerprint() uint64 { return govalue.Fingerprint([2]any{e.in, e.out}) }

// loggedOp is a whole operation: its entry, its extra fields and its client.
type loggedOp[In, Out any] struct {
	*entry[In, Out]
	*extra
	client *Client[In, Out]
}

// opLog holds the operations of all clients of a recorder.
type opLog[In, Out any] struct {
	*Test
	model recordedModel[In, Out]
	// cloneIn and cloneOut say that inputs, or outputs, have slices or maps. They are then copied, since the test
	// may modify them later.
	cloneIn, cloneOut bool
	// watchesPointers says that they have pointers. A model may compare those, so their targets cannot be copied, and
	// must stay as they were when the call returned.
	watchesPointers bool
	clients         []*Client[In, Out] // guarded by mu
}

// Client records the operations of one goroutine.
type Client[In, Out any] struct {
	recording *opLog[In, Out]
	id        int
	created   Site

	mu      sync.Mutex
	entries chunks[entry[In, Out]]
	extras  chunks[extra]
	// last is the current or latest operation, or nil.
	last      *entry[In, Out]
	lastExtra *extra // of last, or nil
	running   bool   // last has not returned
	node      string // to which the client's calls go, or ""
}

func (l *opLog[In, Out]) newClient(created Site) *Client[In, Out] {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := &Client[In, Out]{recording: l, id: len(l.clients), created: created}
	l.clients = append(l.clients, c)
	return c
}

func (l *opLog[In, Out]) allClients() []*Client[In, Out] {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.clients
}

func (c *Client[In, Out]) String() string {
	return fmt.Sprintf("client %d (created at %v)", c.id, c.created)
}

func (c *Client[In, Out]) describe(in In, at Site) string {
	return fmt.Sprintf("%.200s at %v", c.recording.model.text(in), at)
}

func (op loggedOp[In, Out]) String() string { return op.client.describe(op.in, op.site) }

// Do runs call, and records it as the operation in on the object with this key. at is the place of the call in the
// user's code. It returns the results of call, without a mark by NoEffect. After a misuse, call still runs.
// key is "" if the input has the key.
func (c *Client[In, Out]) Do(key string, in In, at Site, call func() (Out, error)) (Out, error) {
	op := c.begin(key, in, at)
	if op == nil {
		return call()
	}
	returned := false
	defer func() {
		if !returned {
			c.recording.misused("%v: %v never returned: it panicked or ended its goroutine; return an error instead",
				c, c.describe(in, at))
		}
	}()
	out, err := call()
	returned = true
	c.end(op, out, err)
	return out, unmarked(err)
}

// unmarked returns the error that NoEffect was given, or else err.
func unmarked(err error) error {
	if marked, ok := err.(noEffect); ok {
		return marked.error
	}
	return err
}

const zeroClientMessage = "pinyon: call on a zero client; get one from Recorder.Client"

// begin logs the start of a call. After a misuse it returns nil, and logs nothing.
func (c *Client[In, Out]) begin(key string, in In, at Site) *entry[In, Out] {
	if c == nil {
		panic(zeroClientMessage)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.recording.closed.Load():
		c.recording.misused("%v called %s after the recording ended; wait for its goroutine first", c, c.describe(in, at))
		return nil
	case c.running:
		c.recording.misused("%v called %s while its %v was still running; each goroutine needs its own Client",
			c, c.describe(in, at), c.describe(c.last.in, c.last.site))
		return nil
	case c.recording.cloneIn:
		in = govalue.CloneClipped(in)
	}
	c.last = c.entries.add(entry[In, Out]{in: in, site: at})
	c.lastExtra = nil
	c.running = true
	c.last.callSeq, c.last.invoke = c.recording.clock.next()
	if key != "" {
		c.extra().key = key
	}
	if c.node != "" {
		c.extra().node = c.node
	}
	return c.last
}

// extra returns the extra fields of the last entry, and creates them if necessary. c.mu must be held.
func (c *Client[In, Out]) extra() *extra {
	if c.lastExtra == nil {
		c.lastExtra = c.extras.add(extra{entrySeq: c.last.callSeq})
	}
	return c.lastExtra
}

// end logs the return of op. It takes the event number first, to keep the recorded interval short.
func (c *Client[In, Out]) end(op *entry[In, Out], out Out, err error) {
	seq, ret := c.recording.clock.next()
	if c.recording.cloneOut {
		out = govalue.CloneClipped(out)
	}
	c.mu.Lock()
	op.retSeq = seq
	op.ret = ret
	op.out = out
	c.running = false
	if c.recording.watchesPointers {
		c.extra().fingerprint = op.currentFingerprint()
	}
	if err != nil {
		c.extra().err = withoutSecrets{err}
	}
	c.mu.Unlock()
}

// SetNode names the node of the current operation, if there is one, and of all later ones.
func (c *Client[In, Out]) SetNode(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.node = name
	if c.running {
		c.extra().node = name
	}
}

// Hint attaches a hint to the current or latest operation.
func (c *Client[In, Out]) Hint(name string, value any) {
	recorded, err := govalue.Plain(value)
	if err != nil {
		c.recording.misused("%v cannot record the hint %q: %v; pass a number, a string, a slice or a map", c, name, err)
		return
	}
	c.hint(name, recorded)
}

// hint sets a hint of the current or latest operation, replacing one with the same name.
func (c *Client[In, Out]) hint(name string, value history.Value) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil || c.recording.closed.Load() {
		c.recording.misused("%v has no operation for the hint %q; call Hint during the operation", c, name)
		return
	}
	others := slices.DeleteFunc(c.extra().hints, func(old history.Hint) bool { return old.Name == name })
	c.extra().hints = append(others, history.Hint{Name: name, Value: value})
}

// unfinished describes the calls that are running.
func (l *opLog[In, Out]) unfinished() (calls []string) {
	for _, c := range l.allClients() {
		c.mu.Lock()
		if c.running {
			calls = append(calls, fmt.Sprintf("%v: %v has not returned", c, c.describe(c.last.in, c.last.site)))
		}
		c.mu.Unlock()
	}
	return calls
}

// byCall lists all operations in the order of their calls. No call may be running.
func (l *opLog[In, Out]) byCall() []loggedOp[In, Out] {
	bySeq := make([]loggedOp[In, Out], l.clock.events.Load()) // by event number; returns leave gaps
	none := &extra{}
	for _, c := range l.allClients() {
		extras := slices.Concat(c.extras...)
		for _, chunk := range c.entries {
			for i := range chunk {
				op := loggedOp[In, Out]{entry: &chunk[i], extra: none, client: c}
				if len(extras) > 0 && extras[0].entrySeq == op.callSeq {
					op.extra = &extras[0]
					extras = extras[1:]
				}
				bySeq[op.callSeq] = op
			}
		}
	}
	return slices.DeleteFunc(bySeq, func(op loggedOp[In, Out]) bool { return op.entry == nil })
}

// history makes a history of ops, which are in call order. The checker calls a sequential client a process.
// Nothing is ordered after a pending operation, so its client continues as a new process: p3, then p3.1, and so
// on.
func (l *opLog[In, Out]) history(ops []loggedOp[In, Out]) *history.Of[In, Out] {
	// The history's About has the name of the test, and the faults that it has announced.
	h := &history.Of[In, Out]{About: l.about(), Ops: make([]history.Op[In, Out], len(ops))}
	h.Order = history.ByLine
	h.Origins = make([]history.Origin, len(ops))
	process := map[int]int{} // by client: the index of its current process
	pending := map[int]int{} // by client: the number of its pending operations so far
	for i, op := range ops {
		id := op.client.id
		if _, ok := process[id]; !ok {
			name := history.Int(int64(id))
			process[id] = len(h.Processes)
			h.Clients = append(h.Clients, name) // by process: the client that it belongs to
			if n := pending[id]; n > 0 {
				name = history.String(fmt.Sprintf("p%d.%d", id, n))
			}
			h.Processes = append(h.Processes, name)
		}
		o := &h.Ops[i]
		*o = history.Op[In, Out]{
			Process: process[id],
			Key:     op.key,
			In:      op.in,
			Out:     op.out,
			Invoke:  op.invoke,
			Return:  op.ret,
			Outcome: outcomeOf(op.err),
			Node:    op.node,
			Hints:   op.hints,
		}
		h.Origins[i] = history.Origin{Seq: op.callSeq, DoneSeq: op.retSeq}
		if op.err != nil {
			o.Error = strings.ToValidUTF8(fmt.Sprint(op.err), "?")
		}
		if o.Outcome == history.Info {
			delete(process, id)
			pending[id]++
		}
	}
	return h
}

// NoEffect marks the error of an operation that certainly had no effect. NoEffect(nil) is nil.
func NoEffect(err error) error {
	if err == nil {
		return nil
	}
	return noEffect{err}
}

type noEffect struct{ error }

func (e noEffect) Unwrap() error { return e.error }

// withoutSecrets is the error of a call as the log keeps it. Drivers often quote their connection string.
type withoutSecrets struct{ error }

func (e withoutSecrets) Error() string { return redact.Recorded(fmt.Sprint(e.error)) }
func (e withoutSecrets) Unwrap() error { return e.error }

// outcomeOf returns the outcome of a call that returned err. It ignores NoEffect marks inside joined errors, such
// as those of a retry loop: that one attempt had no effect says nothing about the others.
func outcomeOf(err error) history.Outcome {
	if err == nil {
		return history.OK
	}
	for ; err != nil; err = errors.Unwrap(err) {
		if _, ok := err.(noEffect); ok {
			return history.Fail
		}
	}
	return history.Info
}
