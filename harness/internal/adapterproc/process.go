package adapterproc

// This file sends requests to an adapter, and matches its replies to them.

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/workload"
	"pinyon/internal/redact"
)

// ReadWithin is how long the program may take to read a line, or to name a
// node's command.
const ReadWithin = 5 * time.Second

// replyGrace is how long the harness waits beyond the timeout it gave the program,
// so that the history records the program's own outcome and reason.
const replyGrace = 500 * time.Millisecond

// answer is one reply. Only the fields of "do" are decoded at once.
type answer struct {
	ID      int64           `json:"id"`
	Error   string          `json:"error"`
	Outcome string          `json:"outcome"`
	Out     json.RawMessage `json:"out"`
	Hints   json.RawMessage `json:"hints"`
	Never   bool            `json:"never"`
	Served  bool            `json:"served"`
	line    []byte
}

// Process is a running adapter. It is safe for concurrent use.
type Process struct {
	stdin    io.WriteCloser
	stop     func() error
	standIns *standIns // for the values in operations that hold secrets

	mutex   sync.Mutex
	last    int64
	waiting map[int64]chan answer
	ended   error // why no more answers come
	failed  error // of the first generate call that failed
}

// Start starts an adapter. command is its path and its arguments. The caller must Close the result.
func Start(command []string, start Starter) (*Process, error) {
	if len(command) == 0 {
		return nil, errors.New("empty adapter command")
	}
	p := &Process{standIns: newStandIns(), waiting: map[int64]chan answer{}}
	read, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p.stdin, p.stop, err = start(command, write)
	_ = write.Close()
	if err != nil {
		return nil, errors.Join(err, read.Close())
	}
	go p.listen(read)
	return p, nil
}

// Call makes a request other than "do" and decodes the response into reply, if any.
func (p *Process) Call(ctx context.Context, q adapter.Request, reply any) error {
	a, err := p.ask(ctx, q)
	if err == nil && reply != nil {
		err = json.Unmarshal(p.withoutSecrets(a.line), reply)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		err = fmt.Errorf("invalid reply to %q: unexpected %s in field %q", q.Call, wrong.Value, wrong.Field)
	}
	if a.Error != "" && a.Never {
		return adapter.Permanent(errors.New(a.Error))
	}
	if a.Error != "" {
		return errors.New(a.Error)
	}
	return err
}

// Generate has the adapter make an operation. An error fails the run.
func (p *Process) Generate(d adapter.Draft) (op workload.Operation, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), ReadWithin)
	defer cancel()
	if previous := d.Previous; previous != nil {
		previous.In = p.standIns.Restore(previous.In)
		previous.Out = p.standIns.Restore(previous.Out)
	}
	var made adapter.Generated
	if err = p.Call(ctx, adapter.Request{Call: "generate", Draft: &d}, &made); err == nil && made.In != nil {
		op.In, err = history.ParseValue(string(made.In))
	}
	if op.F = cmp.Or(made.F, d.F); made.Key != "" {
		op.Key = history.String(made.Key)
	}
	if err != nil {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.failed = cmp.Or(p.failed, fmt.Errorf("the adapter could not generate %q: %w", d.F, err))
	}
	return op, err
}

// Close ends the program.
func (p *Process) Close() error { return p.stop() }

// listen hands every answer to whoever asked.
func (p *Process) listen(out io.ReadCloser) {
	defer out.Close()
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, 64<<20)
	why := errors.New("the adapter exited")
	for lines.Scan() {
		a := answer{line: bytes.Clone(lines.Bytes())}
		if err := json.Unmarshal(lines.Bytes(), &a); err != nil {
			why = fmt.Errorf("the adapter wrote %.80q: expected one JSON object per line (%w)",
				redact.Message(lines.Text()), err)
			break
		}
		if a.Error != "" {
			a.Error = redact.Message(a.Error)
		}
		p.mutex.Lock()
		c := p.waiting[a.ID]
		delete(p.waiting, a.ID)
		p.mutex.Unlock()
		if c != nil {
			c <- a
		}
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.ended = cmp.Or(p.ended, why)
	for _, c := range p.waiting {
		close(c)
	}
	p.waiting = nil
}

// ask writes one call and waits for its answer.
func (p *Process) ask(ctx context.Context, call adapter.Request) (answer, error) {
	if until, ok := ctx.Deadline(); ok {
		// It is at least 1, because many client libraries read 0 as "no timeout".
		call.TimeoutMS = max(1, time.Until(until).Round(time.Millisecond).Milliseconds())
	}
	c := make(chan answer, 1)
	p.mutex.Lock()
	if p.ended != nil {
		defer p.mutex.Unlock()
		return answer{}, p.ended
	}
	p.last++
	call.ID = p.last
	p.waiting[p.last] = c
	line, err := json.Marshal(&call)
	if err == nil {
		err = p.write(ctx, append(line, '\n'))
	}
	if err != nil {
		delete(p.waiting, p.last)
	}
	p.mutex.Unlock()
	if err != nil {
		return answer{}, err
	}
	return p.await(ctx, &call, c)
}

// await waits for the reply to a call. Unless it is a ping, whose lateness is the
// point, the adapter has replyGrace beyond the deadline.
func (p *Process) await(ctx context.Context, call *adapter.Request, c <-chan answer) (answer, error) {
	var late <-chan time.Time
	for done := ctx.Done(); ; done = nil {
		select {
		case a, ok := <-c:
			if !ok {
				return a, p.ended
			}
			return a, nil
		case <-done:
			if call.Call != "ping" && errors.Is(ctx.Err(), context.DeadlineExceeded) {
				late = time.After(replyGrace)
				continue
			}
		case <-late:
		}
		p.mutex.Lock()
		delete(p.waiting, call.ID)
		p.mutex.Unlock()
		return answer{}, fmt.Errorf("the adapter did not reply to %q: %w", call.Call, ctx.Err())
	}
}

// write writes a line. A program that does not read must not hold up whoever
// calls it; after half a line nothing else can be said to it. The caller holds
// the lock.
func (p *Process) write(ctx context.Context, line []byte) error {
	until, ok := ctx.Deadline()
	if until = until.Add(replyGrace); !ok {
		until = time.Now().Add(ReadWithin)
	}
	if in, ok := p.stdin.(*os.File); ok {
		_ = in.SetWriteDeadline(until)
	}
	n, err := p.stdin.Write(line)
	if err != nil && n > 0 && p.ended == nil {
		p.ended = fmt.Errorf("the adapter stopped reading: %w", err)
	}
	return err
}

// Err says why the program has failed, or nil.
func (p *Process) Err() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return cmp.Or(p.ended, p.failed)
}
