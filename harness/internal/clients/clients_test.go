package clients

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/runclock"
	"pinyon/harness/internal/workload"
)

// scripted is a client that answers what the test says, in turn.
type scripted struct {
	do     func(op workload.Operation) workload.Result
	closed chan struct{}
}

func (s *scripted) Do(_ context.Context, op workload.Operation) workload.Result { return s.do(op) }
func (s *scripted) Close()                                                      { close(s.closed) }

// newLoad returns the load of three clients on registers, with a recorder in memory.
func newLoad(t *testing.T, ops int, connect func(name string) (Client, error)) (*Load, *bytes.Buffer) {
	t.Helper()
	var out bytes.Buffer
	recorder, err := history.NewRecorder(&out, &history.Header{Model: "kv"})
	if err != nil {
		t.Fatal(err)
	}
	three := []faultnet.Client{{Name: "c1", Node: "n1"}, {Name: "c2", Node: "n2"}, {Name: "c3", Node: "n3"}}
	claim := workload.Claim{Model: "kv", Ops: []string{"get", "put", "cas"}}
	return &Load{
		Settings: Settings{Clients: three, Duration: time.Hour, Ops: ops, Timeout: time.Second},
		Connect:  func(_ context.Context, name string, _ faultnet.Link) (Client, error) { return connect(name) },
		Work:     workload.New(claim, workload.Settings{Mix: workload.DefaultMix(claim), Keys: 4}),
		Clock:    runclock.New(),
		Recorder: recorder,
	}, &out
}

func parsed(t *testing.T, text []byte) *history.Raw {
	t.Helper()
	h, err := history.ReadNative("history.jsonl", bytes.NewReader(text))
	if err == nil {
		err = history.Validate(h)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return h
}

// Each outcome is recorded as it was, with its output, error and hints, and
// after one that nobody knows the process retires and a new one connects.
func TestOutcomesAreRecorded(t *testing.T) {
	answers := []workload.Result{
		{Outcome: history.OK, Out: history.Int(5), Hints: []history.Hint{{Name: "index", Value: history.Int(3)}}},
		{Outcome: history.Fail, Error: "refused"},
		{Outcome: history.Info, Error: "timeout"},
		{Outcome: history.OK, Out: history.Null},
	}
	var names []string
	var made []*scripted
	next := 0
	connect := func(name string) (Client, error) {
		names = append(names, name)
		c := &scripted{closed: make(chan struct{}), do: func(workload.Operation) workload.Result { next++; return answers[next-1] }}
		made = append(made, c)
		return c, nil
	}
	l, out := newLoad(t, 0, connect)
	s := l.newSession("c1", "n1")
	for range answers {
		s.Do(workload.Operation{F: "get", Key: workload.KeyName(0)})
	}
	s.Close()
	h := parsed(t, out.Bytes())
	if h.Len() != len(answers) {
		t.Fatalf("%d operations, want %d", h.Len(), len(answers))
	}
	for i, want := range answers {
		got := h.Op(i)
		if got.Outcome != want.Outcome || got.Error != want.Error || got.Node != "n1" || len(got.Hints) != len(want.Hints) {
			t.Errorf("operation %d is recorded as %+v, want %+v", i, got, want)
		}
		if want.Outcome == history.OK && got.Out != want.Out {
			t.Errorf("operation %d: output %s, want %s", i, got.Out.Text(), want.Out.Text())
		}
	}
	if h.Op(1).Process != h.Op(2).Process || h.Op(2).Process == h.Op(3).Process {
		t.Errorf("processes %d %d %d: one ends with the operation that nobody knows, and only then", h.Op(1).Process, h.Op(2).Process, h.Op(3).Process)
	}
	if fmt.Sprint(names) != "[c1.0 c1.1]" {
		t.Errorf("clients %v, want c1.0 and c1.1", names)
	}
	for i, c := range made {
		select {
		case <-c.closed:
		default:
			t.Errorf("client %d is still open", i)
		}
	}
	if ok, failed, unknown := l.counts[history.OK].Load(), l.counts[history.Fail].Load(), l.counts[history.Info].Load(); ok != 2 || failed != 1 || unknown != 1 {
		t.Errorf("counted %d ok, %d failed, %d unknown; want 2, 1, 1", ok, failed, unknown)
	}
}

// An operation whose client cannot connect was never sent: it is none.
func TestNoOperationWithoutConnection(t *testing.T) {
	l, out := newLoad(t, 0, func(string) (Client, error) { return nil, errors.New("refused") })
	s := l.newSession("c1", "n1")
	if r := s.Do(workload.Operation{F: "get", Key: workload.KeyName(0)}); r.Outcome != history.Fail {
		t.Errorf("outcome %v, want fail", r.Outcome)
	}
	if h := parsed(t, out.Bytes()); h.Len() != 0 {
		t.Errorf("%d operations are recorded, want none", h.Len())
	}
}

// Many clients at once: every operation has its two lines, ids are used once,
// and a process never has two operations in flight.
func TestNothingIsLost(t *testing.T) {
	var asked sync.Map
	count := func(name string) {
		n, _ := asked.LoadOrStore(name, new(int))
		*n.(*int)++ // a client is sequential
	}
	connect := func(name string) (Client, error) {
		turn := 0
		return &scripted{closed: make(chan struct{}), do: func(op workload.Operation) workload.Result {
			count(name)
			if turn++; turn%7 == 0 {
				return workload.Result{Outcome: history.Info, Error: "timeout"}
			}
			return workload.Result{Out: history.Null}
		}}, nil
	}
	const ops = 600
	l, out := newLoad(t, ops, connect)
	l.Run(t.Context())
	h := parsed(t, out.Bytes())
	total := 0
	asked.Range(func(_, n any) bool { total += *n.(*int); return true })
	if h.Len() != ops || total != ops {
		t.Errorf("%d operations recorded, %d asked, want %d", h.Len(), total, ops)
	}
	if lines := strings.Count(out.String(), "\n"); lines != 1+2*ops {
		t.Errorf("%d lines, want a header and two for each operation", lines)
	}
	seen := map[int64]bool{}
	for i := range h.Len() {
		if id := h.ID(i); seen[id] || id < 0 || id >= int64(ops) || h.Origins[i].DoneLine == 0 {
			t.Errorf("operation %d: seen before, out of range, or never ended", id)
		} else {
			seen[id] = true
		}
	}
}

// The rate is that of all clients together, and a late client does not catch up
// with a burst.
func TestPacer(t *testing.T) {
	p := newPacer(100, 5, 0)
	if p.gap != 50*time.Millisecond {
		t.Errorf("5 clients at 100 a second: a gap of %s each, want 50ms", p.gap)
	}
	p.next = time.Now().Add(-time.Hour)
	if !p.wait(t.Context()) || time.Until(p.next) < -time.Second {
		t.Errorf("after an hour the next operation is due at %s: a burst", p.next)
	}
}

// A client that times out continues as a new process but remains one lock owner.
func TestClientOutlivesItsProcesses(t *testing.T) {
	connect := func(string) (Client, error) {
		return &scripted{func(workload.Operation) workload.Result { return workload.Result{Outcome: history.Info} }, make(chan struct{})}, nil
	}
	l, out := newLoad(t, 7, connect)
	l.Run(t.Context())
	h := parsed(t, out.Bytes())
	if len(h.Clients) != 7 {
		t.Fatalf("clients by process: %v, want 7", h.Clients)
	}
	for _, op := range h.Records().Ops {
		if got, want := h.Clients[op.Process], history.String("c"+op.Node[1:]); got != want {
			t.Errorf("process %d belongs to %v, want %v", op.Process, got, want)
		}
	}
}

func TestLoadGoesOnOnlyForALimitedOvertime(t *testing.T) {
	l := &Load{Overtime: func() bool { return true }}
	if !l.hasTime(time.Now()) || l.hasTime(time.Now().Add(-maxOvertime)) {
		t.Error("the overtime does not begin, or has no end")
	}
	l.Overtime = func() bool { return false }
	if l.hasTime(time.Now()) {
		t.Error("the load goes on although nobody needs it")
	}
}

func TestClientsWaitForWhoeverIsBehind(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Millisecond)
	defer cancel()
	l := &Load{Settings: Settings{Endless: true}, Behind: func() bool { return true }}
	if l.more(ctx, time.Time{}) {
		t.Error("a client went on")
	}
}
