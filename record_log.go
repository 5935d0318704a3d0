package pinyon

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/govalue"
)

// eventClock orders calls and returns by a counter, since time may be coarse or
// stand still. The time is kept for people and for levels with a time bound.
type eventClock struct {
	start  time.Time
	events atomic.Int32
}

type stamp struct {
	seq  int32
	time int64
}

func (c *eventClock) now() int64 { return int64(time.Since(c.start)) }

// next reads the time after the previous event and before its own, so that time
// and counter never disagree.
func (c *eventClock) next() stamp {
	for {
		seq := c.events.Load()
		if now := c.now(); c.events.CompareAndSwap(seq, seq+1) {
			return stamp{seq, now}
		}
	}
}

// logged is one operation of a client.
type logged[In, Out any] struct {
	in        In
	out       Out
	key       string
	err       error
	hints     []history.Hint
	call, ret stamp
	site      site
	client    *clientLog[In, Out]
}

// opLog holds the operations of all clients of a recorder.
type opLog[In, Out any] struct {
	*recordedTest
	model             recordedModel[In, Out]
	cloneIn, cloneOut bool
	clients           []*clientLog[In, Out] // guarded by mu
}

// clientLog holds the operations of one client.
type clientLog[In, Out any] struct {
	all     *opLog[In, Out]
	id      int
	created site

	mu      sync.Mutex
	chunks  [][]logged[In, Out] // never copied, so the cost of a call stays flat
	last    *logged[In, Out]
	running bool // last has not returned
}

func (l *opLog[In, Out]) newClient(created site) *clientLog[In, Out] {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := &clientLog[In, Out]{all: l, id: len(l.clients), created: created}
	l.clients = append(l.clients, c)
	return c
}

func (l *opLog[In, Out]) allClients() []*clientLog[In, Out] {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.clients
}

func (c *clientLog[In, Out]) String() string {
	return fmt.Sprintf("client %d (created at %v)", c.id, c.created)
}

func (c *clientLog[In, Out]) describe(in In, at site) string {
	return fmt.Sprintf("%.200s at %v", c.all.model.text(in), at)
}

func (op *logged[In, Out]) String() string { return op.client.describe(op.in, op.site) }

func (c *clientLog[In, Out]) do(key string, in In, at site, call func() (Out, error)) (Out, error) {
	op := c.begin(key, in, at)
	if op == nil {
		return call()
	}
	returned := false
	defer func() {
		if !returned {
			c.all.misused("%v: %v never returned: it panicked or ended its goroutine; return an error instead", c, op)
		}
	}()
	out, err := call()
	returned = true
	c.end(op, out, err)
	if marked, ok := err.(noEffect); ok {
		err = marked.error
	}
	return out, err
}

// begin logs a call. It returns nil if the client may not make one.
func (c *clientLog[In, Out]) begin(key string, in In, at site) *logged[In, Out] {
	if c == nil {
		panic("pinyon: call on a zero client; get one from Recorder.Client")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.all.closed.Load():
		c.all.misused("%v called %s after the recording ended; wait for its goroutine first", c, c.describe(in, at))
		return nil
	case c.running:
		c.all.misused("%v called %s while its %v was still running; each goroutine needs its own Client", c, c.describe(in, at), c.last)
		return nil
	case c.all.cloneIn:
		in = govalue.Clone(in)
	}
	n := len(c.chunks)
	if n == 0 || len(c.chunks[n-1]) == cap(c.chunks[n-1]) {
		c.chunks = append(c.chunks, make([]logged[In, Out], 0, 1<<min(n, 9)))
		n++
	}
	chunk := append(c.chunks[n-1], logged[In, Out]{in: in, key: key, site: at, client: c})
	c.chunks[n-1], c.last, c.running = chunk, &chunk[len(chunk)-1], true
	c.last.call = c.all.clock.next()
	return c.last
}

func (c *clientLog[In, Out]) end(op *logged[In, Out], out Out, err error) {
	ret := c.all.clock.next()
	if c.all.cloneOut {
		out = govalue.Clone(out)
	}
	c.mu.Lock()
	op.ret, op.out, op.err, c.running = ret, out, err, false
	c.mu.Unlock()
}

func (c *clientLog[In, Out]) hint(h history.Hint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil || c.all.closed.Load() {
		c.all.misused("%v has no operation for the hint %q; call Hint during the operation", c, h.Name)
		return
	}
	c.last.hints = append(slices.DeleteFunc(c.last.hints, func(old history.Hint) bool { return old.Name == h.Name }), h)
}

// unfinished describes the calls that are running.
func (l *opLog[In, Out]) unfinished() (calls []string) {
	for _, c := range l.allClients() {
		c.mu.Lock()
		if c.running {
			calls = append(calls, fmt.Sprintf("%v: %v has not returned", c, c.last))
		}
		c.mu.Unlock()
	}
	return calls
}

// byCall lists the operations of a closed log that has no unfinished ones.
func (l *opLog[In, Out]) byCall() (ops []*logged[In, Out]) {
	for _, c := range l.allClients() {
		for _, chunk := range c.chunks {
			for i := range chunk {
				ops = append(ops, &chunk[i])
			}
		}
	}
	slices.SortFunc(ops, func(a, b *logged[In, Out]) int { return cmp.Compare(a.call.seq, b.call.seq) })
	return ops
}

// history makes a history of ops. Nothing is ordered after a pending operation,
// so its client continues as a new process: p3, then p3.1, and so on.
func (l *opLog[In, Out]) history(ops []*logged[In, Out]) *history.Of[In, Out] {
	h := &history.Of[In, Out]{About: l.about(), Ops: make([]history.Op[In, Out], len(ops))}
	h.Order, h.Origins = history.ByLine, make([]history.Origin, len(ops))
	process, pending := map[int]int{}, map[int]int{} // by client
	for i, op := range ops {
		id := op.client.id
		if _, ok := process[id]; !ok {
			name := history.Int(int64(id))
			process[id], h.Clients = len(h.Processes), append(h.Clients, name)
			if n := pending[id]; n > 0 {
				name = history.String(fmt.Sprintf("p%d.%d", id, n))
			}
			h.Processes = append(h.Processes, name)
		}
		o := &h.Ops[i]
		*o = history.Op[In, Out]{Process: process[id], Key: op.key, In: op.in, Out: op.out, Invoke: op.call.time, Return: op.ret.time, Outcome: outcomeOf(op.err), Hints: op.hints}
		h.Origins[i] = history.Origin{Seq: op.call.seq, DoneSeq: op.ret.seq}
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
