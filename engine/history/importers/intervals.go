package importers

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// rawOp is an operation of recorded values.
type rawOp = history.Op[history.Value, history.Value]

// intervals collects the operations of formats that record both ends of one
// together, so that times and not lines decide their order.
type intervals struct {
	src     *source
	h       *history.Raw
	numbers perProcess[int32] // of the processes, and 1; an operation has its number until finish names it
	names   []history.Value   // by number; Absent: the file does not say

	nameless int // operations whose process the file does not say
}

func newIntervals(src *source) *intervals {
	n := src.room()
	h := history.NewRaw(n)
	h.Origins = make([]history.Origin, 0, n)
	return &intervals{src: src, h: h}
}

// add appends an operation; process is Absent where the file does not say, and
// line is 0 where several files make one history.
func (x *intervals) add(process history.Value, op rawOp, line int32) {
	seq := int32(x.h.Len())
	origin := history.Origin{Line: line, DoneLine: line, Seq: seq, DoneSeq: seq}
	if op.Outcome == history.Info {
		origin.DoneLine, origin.DoneSeq = 0, -1
	}
	n := x.numbers.get(process)
	if n == 0 {
		x.names = append(x.names, process)
		n = int32(len(x.names))
		x.numbers.set(process, n)
	}
	op.Process = int(n) - 1
	if process == history.Absent {
		x.nameless++
	}
	x.h.Add(&op)
	x.h.Origins = append(x.h.Origins, origin)
}

// finish numbers the processes, in the order of invocations. One that goes on
// after an operation without an answer gets a new name, as in the logs of
// events.
func (x *intervals) finish(o *Options, rep *Report) (*history.Raw, error) {
	rep.Timed = true
	byTime := x.callOrder(o.ClockError)
	x.numbers = perProcess[int32]{} // it is large where processes are many
	x.h.Processes = make([]history.Value, 0, len(x.names)+x.nameless)
	b := &builder{src: x.src, opts: o, rep: rep, h: x.h, known: x.names}
	clients := make([]client, len(x.names))
	for k, i := range byTime {
		if err := x.src.interrupted(int32(k)); err != nil {
			return nil, err
		}
		n := x.h.Process(int(i))
		ev, c := event{process: x.names[n], line: x.h.Origins[i].Line}, &clients[n]
		if err := b.name(&ev, c); err != nil {
			return nil, err
		}
		x.h.SetProcess(int(i), int(c.process))
		if x.h.Outcome(int(i)) == history.Info {
			c.retired = max(ev.line, 1)
		}
	}
	rep.warnRenamed()
	return x.h, nil
}

// callOrder sorts the operations by call time. One that is listed after a pending
// operation of its process stays after it if a clock step can explain its time.
func (x *intervals) callOrder(clockError int64) []int32 {
	order, pending, moved := algo.Identity(x.h.Len()), map[int]int64{}, map[int32]int64{}
	for i := 0; clockError != 0 && i < len(order); i++ {
		p, call := x.h.Process(i), x.h.Invoke(i)
		if since, ok := pending[p]; ok && call < since && call >= since-clockError {
			call, moved[int32(i)] = since, since-call
		}
		if x.h.Outcome(i) == history.Info {
			pending[p] = call
		}
	}
	byCall := func(a, b int32) int {
		return cmp.Compare(x.h.Invoke(int(a))+moved[a], x.h.Invoke(int(b))+moved[b])
	}
	if !slices.IsSortedFunc(order, byCall) {
		algo.Sort32StableFunc(order, byCall)
	}
	return order
}
