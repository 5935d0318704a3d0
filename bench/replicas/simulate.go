package replicas

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// The timing of the store.
const (
	MaxLag  = 80 * time.Millisecond
	Timeout = 50 * time.Millisecond // after which a client gives up, and its write no longer takes effect

	ms        = int64(time.Millisecond)
	maxDelay  = 5 * ms // of a request, or of a reply
	stallTime = 400 * ms
)

// Options describe a run.
type Options struct {
	Calls, Clients int
	Keys           int     // 0: one object
	Timeouts       float64 // the share of writes without an answer, of which half take effect
	Sessions       bool    // a replica first catches up with the client's own writes
	Stall          bool    // four fifths of the way through, one replica stops for 400 ms
	Seed           uint64
}

// History is what the clients have recorded.
type History = history.Of[In, State]

type client struct {
	process   int
	call      int   // the index of the operation that the store has yet to handle, or -1
	lastWrite int64 // when that took effect
}

type replica struct {
	lag     int64
	applied int64 // the time up to which it has the primary's writes
}

// versions are the states of one key, with the time from which the primary had each.
type versions struct {
	states []State
	since  []int64
}

type store struct {
	Options
	model       *Model
	random      *rand.Rand
	history     History
	keys        map[string]*versions
	replicas    [2]replica
	stallEnd    int64
	nextProcess int
}

// Simulate returns the history of a run in which 60% of the calls are reads, and the clients hardly pause.
func (m *Model) Simulate(o Options) *History {
	s := &store{
		Options: o, model: m, random: rand.New(rand.NewPCG(o.Seed, 0)), keys: map[string]*versions{},
		replicas: [2]replica{{lag: 20 * ms}, {lag: 60 * ms}}, nextProcess: o.Clients,
	}
	s.history.Ops = make([]history.Op[In, State], 0, o.Calls)
	clients := make([]client, o.Clients)
	var events algo.Heap // the next one of each client
	for i := range clients {
		clients[i] = client{process: i, call: -1}
		events.Push(int64(i), int32(i))
	}
	for len(events) > 0 {
		now := events[0].Key
		i := events.Pop()
		if c := &clients[i]; c.call >= 0 {
			events.Push(s.handle(c, int(i%2), now), i)
		} else if len(s.history.Ops) < o.Calls {
			s.invoke(c, now)
			events.Push(now+1+s.random.Int64N(maxDelay), i)
		}
	}
	return &s.history
}

func (s *store) invoke(c *client, now int64) {
	c.call = len(s.history.Ops)
	op := history.Op[In, State]{Process: c.process, F: "write", In: s.model.draw(s.random, int32(c.call+1)), Invoke: now}
	if s.random.Float64() < 0.6 {
		op.F = "read"
		op.In = In{IsRead: true}
		if s.model.readsOne {
			op.In.At = s.random.Int32N(3)
		}
	}
	if s.Keys > 0 {
		op.Key = strconv.Itoa(s.random.IntN(s.Keys))
	}
	if s.keys[op.Key] == nil {
		s.keys[op.Key] = &versions{states: []State{{}}, since: []int64{0}}
	}
	if s.Stall && c.call == s.Calls*4/5 {
		s.stallEnd = now + stallTime
	}
	s.history.Ops = append(s.history.Ops, op)
}

// handle carries out a client's call, and returns the time of its next call.
func (s *store) handle(c *client, replicaIndex int, now int64) int64 {
	op := &s.history.Ops[c.call]
	c.call = -1
	key := s.keys[op.Key]
	timesOut := !op.In.IsRead && s.random.Float64() < s.Timeouts
	if op.In.IsRead {
		visible, _ := slices.BinarySearch(key.since, s.catchUp(c, replicaIndex, now)+1)
		_, op.Out, _ = s.model.Apply(key.states[visible-1], op.In)
	} else if !timesOut || s.random.IntN(2) == 0 {
		var next State
		next, op.Out, _ = s.model.Apply(key.states[len(key.states)-1], op.In)
		key.states = append(key.states, next)
		key.since = append(key.since, now)
		c.lastWrite = now
	}
	if timesOut {
		op.Outcome = history.Info
		op.Out = State{}
		c.process = s.nextProcess
		s.nextProcess++
		return op.Invoke + int64(Timeout)
	}
	op.Return = now + 1 + s.random.Int64N(maxDelay)
	return op.Return + 1 + s.random.Int64N(ms)
}

// catchUp lets a replica apply more writes before it answers a client, and returns the time up to which it has them.
func (s *store) catchUp(c *client, replicaIndex int, now int64) int64 {
	r := &s.replicas[replicaIndex]
	if replicaIndex == 0 && now < s.stallEnd {
		return r.applied
	}
	r.lag = min(int64(MaxLag), max(0, r.lag+s.random.Int64N(8*ms)-4*ms))
	r.applied = max(r.applied, now-r.lag)
	if s.Sessions {
		r.applied = max(r.applied, c.lastWrite)
	}
	return r.applied
}
