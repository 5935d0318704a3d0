package gen

import (
	"fmt"
	"maps"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// call is one operation of a generated history.
type call = history.Op[history.Value, history.Value]

// object is a correct object of some model.
type object interface {
	// change fills in operation i, which changes the object if it happens.
	change(m *maker, i int32, op *call, happens bool)
	// look fills in an operation that only looks.
	look(m *maker, op *call)
}

// objects makes a fresh object of each model. Those without one here have
// histories of their own making.
var objects = map[string]func() object{
	"register":       func() object { return &register{value: history.Int(0), names: [2]string{"write", "read"}} },
	"cas-register":   func() object { return &register{value: history.Int(0), names: [2]string{"write", "read"}} },
	"kv":             func() object { return &register{value: history.Null, names: [2]string{"put", "get"}} },
	"queue":          func() object { return &line{names: [2]string{"enqueue", "dequeue"}} },
	"stack":          func() object { return &line{names: [2]string{"push", "pop"}, lifo: true} },
	"priority-queue": func() object { return &priority{} },
	"set":            func() object { return &set{in: map[int64]bool{}} },
	"counter":        func() object { return &counter{} },
	"log":            func() object { return &log{} },
	"multi-register": func() object { return newStore(false) },
	"rw-register":    func() object { return newStore(false) },
	"list-append":    func() object { return newStore(true) },
	"bank":           func() object { return &bank{balance: map[int64]int64{}} },
	"mutex":          nil,
	"owner-mutex":    nil,
}

// register is also one key of a key-value store.
type register struct {
	value history.Value
	names [2]string       // of writing and of reading
	past  []history.Value // with Lag: the values that were replaced
	seen  map[int]int     // with Lag, by process: how many of them it is beyond
}

func (g *register) change(m *maker, i int32, op *call, happens bool) {
	to := m.value(i)
	op.F, op.In = g.names[0], to
	if m.Appends > 0 && m.Model == "kv" {
		piece := fmt.Sprintf("x %d y", i)
		to = history.String(piece)
		if op.In = to; m.rng.Float64() < m.Appends {
			held, _ := g.value.Str()
			op.F, to = "append", history.String(held+piece)
		}
	}
	if m.Model != "register" && m.rng.Float64() < m.Cas {
		from := g.value
		if m.rng.Float64() < m.FailedCas {
			from = history.Int(-1) // nobody ever writes it
		}
		op.F, op.In, op.Out = "cas", history.Array(from, to), history.Bool(from == g.value)
		happens = happens && from == g.value
	}
	if happens && m.Lag > 0 {
		g.past = append(g.past, g.value)
		g.advance(op.Process, len(g.past))
	}
	if happens {
		g.value = to
	}
}

func (g *register) look(m *maker, op *call) {
	op.F, op.Out = g.names[1], g.value
	if m.Lag > 0 {
		if at := g.advance(op.Process, len(g.past)-m.rng.IntN(m.Lag+1)); at < len(g.past) {
			op.Out = g.past[at]
		}
	}
}

// advance moves a process on to a version, unless it has seen a later one, and returns where it is.
func (g *register) advance(process, version int) int {
	if g.seen == nil {
		g.seen = map[int]int{}
	}
	g.seen[process] = max(g.seen[process], version)
	return g.seen[process]
}

// container fills in an add, or else a take, of a container; it reports which.
func container(m *maker, op *call, add, take string, v history.Value) (adds bool) {
	if op.Outcome == history.Info || m.rng.IntN(2) == 0 { // only adds go without an answer
		op.F, op.In = add, v
		return true
	}
	op.F, op.Out = take, history.Null
	return false
}

// line is a queue or a stack.
type line struct {
	held  []history.Value
	added history.Value // last
	names [2]string     // of adding and of taking
	lifo  bool
}

func (l *line) change(m *maker, i int32, op *call, happens bool) {
	v := m.value(i)
	if m.Repeats > 0 && l.added != history.Absent && m.rng.Float64() < m.Repeats {
		v = l.added
	}
	switch top := len(l.held) - 1; {
	case container(m, op, l.names[0], l.names[1], v):
		if l.added = v; happens {
			l.held = append(l.held, v)
		}
	case !happens || top < 0:
	case l.lifo:
		op.Out, l.held = l.held[top], l.held[:top]
	default:
		op.Out, l.held = l.held[0], l.held[1:]
	}
}

func (l *line) look(_ *maker, op *call) {
	op.F, op.Out = "peek", history.Null
	if top := len(l.held) - 1; top >= 0 && l.lifo {
		op.Out = l.held[top]
	} else if top >= 0 {
		op.Out = l.held[0]
	}
}

type priority struct{ held algo.Heap } // by the negated element

func (p *priority) change(m *maker, i int32, op *call, happens bool) {
	v := int64(uint32(i+1) * 2654435761) // each its own, in no order
	switch {
	case container(m, op, "insert", "poll", history.Int(v)):
		if happens {
			p.held.Push(-v, 0)
		}
	case happens && len(p.held) > 0:
		op.Out = history.Int(-p.held[0].Key)
		p.held.Pop()
	}
}

func (p *priority) look(_ *maker, op *call) {
	op.F, op.Out = "peek", history.Null
	if len(p.held) > 0 {
		op.Out = history.Int(-p.held[0].Key)
	}
}

// set adds elements and removes and looks for recent ones.
type set struct {
	in    map[int64]bool
	added []int64
}

func (s *set) change(m *maker, i int32, op *call, happens bool) {
	v, _ := m.value(i).Int64()
	if m.Full > 0 {
		op.F, op.In = "add", history.Int(v)
	} else if !container(m, op, "add", "remove", history.Int(v)) {
		v = s.recent(m)
		op.In, op.Out = history.Int(v), history.Bool(s.in[v])
		delete(s.in, v)
		return
	}
	if m.Full == 0 {
		op.Out = history.Bool(!s.in[v])
	}
	if happens {
		s.in[v] = true
		s.added = append(s.added, v)
	}
}

func (s *set) look(m *maker, op *call) {
	if m.Full > 0 && m.rng.Float64() < m.Full {
		all := algo.Map(slices.Sorted(maps.Keys(s.in)), history.Int)
		op.F, op.Out = "read", history.Array(all...)
		return
	}
	v := s.recent(m)
	op.F, op.In, op.Out = "contains", history.Int(v), history.Bool(s.in[v])
}

// recent is one of the last elements that were added.
func (s *set) recent(m *maker) int64 {
	if len(s.added) == 0 {
		return 1
	}
	return s.added[len(s.added)-1-m.rng.IntN(min(8, len(s.added)))]
}

type counter struct{ sum int64 }

func (c *counter) change(m *maker, _ int32, op *call, happens bool) {
	by := int64(1)
	if m.Values > 1 {
		by += m.rng.Int64N(int64(m.Values))
	}
	op.F, op.In = "add", history.Int(by)
	if happens {
		c.sum += by
	}
}

func (c *counter) look(_ *maker, op *call) { op.F, op.Out = "read", history.Int(c.sum) }

type log struct{ held []history.Value }

func (l *log) change(m *maker, i int32, op *call, happens bool) {
	v := m.value(i)
	op.F, op.In, op.Out = "append", v, history.Int(int64(len(l.held)))
	if happens {
		l.held = append(l.held, v)
	}
}

func (l *log) look(m *maker, op *call) {
	if m.rng.Float64() < m.Full {
		op.F, op.In, op.Out = "read", history.Int(0), history.Array(l.held...)
		return
	}
	at := max(0, len(l.held)-m.rng.IntN(8+2*m.Clients))
	op.F, op.In, op.Out = "get", history.Int(int64(at)), history.Null
	if at < len(l.held) {
		op.Out = l.held[at]
	}
}
