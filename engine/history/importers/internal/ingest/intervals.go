package ingest

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// RawOp is an operation of recorded values.
type RawOp = history.Op[history.Value, history.Value]

// Intervals collects the operations of formats that record both ends of one
// together, so that times and not lines decide their order.
type Intervals struct {
	Src     *Source
	H       *history.Raw
	numbers PerProcess[int32] // of the processes, and 1; an operation has its number until Finish names it
	Names   []history.Value   // by number; Absent: the file does not say

	nameless int // operations whose process the file does not say
}

// NewIntervals returns an empty collection, with room for the operations that src seems to have.
func NewIntervals(src *Source) *Intervals {
	n := src.room()
	h := history.NewRaw(n)
	h.Origins = make([]history.Origin, 0, n)
	return &Intervals{Src: src, H: h}
}

// Add appends an operation; process is Absent where the file does not say, and
// line is 0 where several files make one history.
func (x *Intervals) Add(process history.Value, op RawOp, line int32) {
	seq := int32(x.H.Len())
	origin := history.Origin{Line: line, DoneLine: line, Seq: seq, DoneSeq: seq}
	if op.Outcome == history.Info {
		origin.DoneLine, origin.DoneSeq = 0, -1
	}
	n := x.numbers.Get(process)
	if n == 0 {
		x.Names = append(x.Names, process)
		n = int32(len(x.Names))
		x.numbers.Set(process, n)
	}
	op.Process = int(n) - 1
	if process == history.Absent {
		x.nameless++
	}
	x.H.Add(&op)
	x.H.Origins = append(x.H.Origins, origin)
}

// Finish numbers the processes, in the order of invocations. One that goes on
// after an operation without an answer gets a new name, as in the logs of
// events.
func (x *Intervals) Finish(o *Options, rep *Report) (*history.Raw, error) {
	rep.Timed = true
	byTime := x.callOrder(o.ClockError)
	x.numbers = PerProcess[int32]{} // it is large where processes are many
	x.H.Processes = make([]history.Value, 0, len(x.Names)+x.nameless)
	b := &builder{src: x.Src, opts: o, rep: rep, h: x.H, known: x.Names}
	clients := make([]client, len(x.Names))
	for k, i := range byTime {
		if err := x.Src.Interrupted(int32(k)); err != nil {
			return nil, err
		}
		n := x.H.Process(int(i))
		ev, c := Event{Process: x.Names[n], Line: x.H.Origins[i].Line}, &clients[n]
		if err := b.name(&ev, c); err != nil {
			return nil, err
		}
		x.H.SetProcess(int(i), int(c.process))
		if x.H.Outcome(int(i)) == history.Info {
			c.retired = max(ev.Line, 1)
		}
	}
	rep.warnRenamed()
	return x.H, nil
}

// callOrder sorts the operations by call time. One that is listed after a pending
// operation of its process stays after it if a clock step can explain its time.
func (x *Intervals) callOrder(clockError int64) []int32 {
	order, pending, moved := algo.Identity(x.H.Len()), map[int]int64{}, map[int32]int64{}
	for i := 0; clockError != 0 && i < len(order); i++ {
		p, call := x.H.Process(i), x.H.Invoke(i)
		if since, ok := pending[p]; ok && call < since && call >= since-clockError {
			call, moved[int32(i)] = since, since-call
		}
		if x.H.Outcome(i) == history.Info {
			pending[p] = call
		}
	}
	byCall := func(a, b int32) int {
		return cmp.Compare(x.H.Invoke(int(a))+moved[a], x.H.Invoke(int(b))+moved[b])
	}
	if !slices.IsSortedFunc(order, byCall) {
		algo.Sort32StableFunc(order, byCall)
	}
	return order
}
