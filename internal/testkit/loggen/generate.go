package loggen

// This file simulates the log and its clients.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Shape describes a store, its faults and the check of its history. A number from 0 to 1 is a probability.
type Shape struct {
	Object             *Object
	Ops, Clients, Keys int
	Level              Level

	OneLog         bool // all keys share a log; otherwise each has its own
	OwnPositions   bool // the oracle says that each write has a position of its own
	IdleWritesStay bool // a write that changes nothing keeps the last position, and the oracle says so
	Exempt         bool // one kind of update takes no position, and the oracle says so
	Sparse         bool // positions grow in leaps, as timestamps do
	UnhintedReads  bool // no read has a hint
	UnknownInitial bool // of a Register or a bank
	StartsWithRead bool // a read of position 0 returns before all other calls

	Timeouts     float64 // an update is pending; it then takes effect more often than not
	EmptyEntries float64 // an entry of no client comes before that of an update
	Unhinted     float64 // a completed operation has no hint
	PendingHints float64 // a pending update has a hint, which is false if it never took effect
	Batches      float64 // an update shares the position of the one before it
	StaleReads   float64 // a read sees one of the last few entries

	HiddenWrites float64 // a pending update takes effect without a position
	WrongResults int     // how many results are changed afterwards
	WrongHints   int     // how many hints are
}

// Case is a history with all that is needed to check it.
type Case struct {
	Shape
	ops []*operation // in the order of their calls
}

// operation is a recorded call.
type operation struct {
	call
	result          string
	process, key    int
	invoke, returns int64
	pending         bool
	hinted          bool
	position        int64

	takesEffectAt int64 // or 0 for never
}

// SmallShape returns a random shape whose cases are small enough for Allows.
func SmallShape(r *rand.Rand) Shape {
	sometimes := func(oneIn int, probability float64) float64 {
		if r.IntN(oneIn) == 0 {
			return probability
		}
		return 0
	}
	s := Shape{
		Object: Objects[r.IntN(len(Objects))], Ops: 5 + r.IntN(8), Clients: 1 + r.IntN(4), Keys: max(1, r.IntN(4)),
		Level:  Levels[max(0, r.IntN(len(Levels)+2)-2)],
		OneLog: r.IntN(3) > 0, OwnPositions: r.IntN(6) > 0, IdleWritesStay: r.IntN(5) == 0, Exempt: r.IntN(8) == 0,
		Sparse: r.IntN(10) == 0, UnhintedReads: r.IntN(10) == 0, StartsWithRead: r.IntN(2) == 0,
		Timeouts: 0.25 + 0.35*r.Float64(), EmptyEntries: sometimes(3, 0.25), Unhinted: sometimes(3, 0.3),
		PendingHints: sometimes(4, 0.5), Batches: sometimes(10, 0.3), StaleReads: sometimes(3, 0.5),
		HiddenWrites: sometimes(2, 0.7), WrongResults: int(sometimes(5, 1)), WrongHints: int(sometimes(4, 1)),
	}
	s.UnknownInitial = s.Object == Register && s.Level.Versions+s.Level.Missed == 0 && r.IntN(3) == 0
	return s
}

// Generate returns a random case of the shape.
func Generate(r *rand.Rand, s Shape) *Case {
	c := &Case{Shape: s}
	c.schedule(r)
	c.execute(r)
	for range s.WrongResults {
		if op := c.randomOp(r, func(op *operation) bool { return !op.pending && op.result != "" }); op != nil {
			op.result = s.Object.wrongResult(r, op.result)
		}
	}
	for range s.WrongHints {
		if op := c.randomOp(r, func(op *operation) bool { return op.hinted }); op != nil {
			op.position = max(0, op.position+[]int64{-2, -1, -1, 1}[r.IntN(4)])
		}
	}
	return c
}

// randomOp returns one of the operations that pass a test, or nil if it finds none.
func (c *Case) randomOp(r *rand.Rand, test func(*operation) bool) *operation {
	for range 20 {
		if op := c.ops[r.IntN(len(c.ops))]; test(op) {
			return op
		}
	}
	return nil
}

// schedule chooses the calls and their times.
func (c *Case) schedule(r *rand.Rand) {
	const start, longest = 4, 12
	idleSince := slices.Repeat([]int64{start}, c.Clients)
	timeouts := make([]int, c.Clients) // a client goes on as a new process after each
	if c.StartsWithRead {
		c.ops = []*operation{{call: call{f: c.Object.read}, invoke: 1, takesEffectAt: 2, returns: 3}}
	}
	for len(c.ops) < c.Ops {
		client := slices.Index(idleSince, slices.Min(idleSince))
		op := &operation{call: call{f: c.Object.read}, process: client + c.Clients*timeouts[client], key: r.IntN(c.Keys)}
		op.invoke = idleSince[client] + 1 + r.Int64N(3)
		op.returns = op.invoke + 2 + r.Int64N(longest)
		op.takesEffectAt = op.invoke + 1 + r.Int64N(op.returns-op.invoke-1)
		idleSince[client] = op.returns
		if r.IntN(5) < 3 {
			op.call = c.Object.randomUpdate(r)
			op.pending = r.Float64() < c.Timeouts
		}
		if op.pending {
			timeouts[client]++
			switch r.IntN(8) {
			case 0, 1:
				op.takesEffectAt = 0
			case 2:
				op.takesEffectAt += r.Int64N(3 * longest)
			}
		}
		c.ops = append(c.ops, op)
	}
	slices.SortStableFunc(c.ops, func(a, b *operation) int { return cmp.Compare(a.invoke, b.invoke) })
}

// entry is a position of a log, with the states of all keys there.
type entry struct {
	position int64
	states   []state
}

// execute gives the operations their results and hints.
func (c *Case) execute(r *rand.Rand) {
	first := entry{states: slices.Repeat([]state{c.Object.initial}, c.Keys)}
	for key := 0; c.UnknownInitial && key < c.Keys; key++ {
		first.states[key].number = r.IntN(values + 2)
	}
	logs := make([][]entry, c.Keys)
	for i := range logs {
		logs[i] = []entry{first}
	}
	byEffect := slices.Clone(c.ops)
	slices.SortStableFunc(byEffect, func(a, b *operation) int { return cmp.Compare(a.takesEffectAt, b.takesEffectAt) })
	for _, op := range byEffect {
		log := &logs[c.logOf(op)]
		switch {
		case op.takesEffectAt == 0:
			op.position = r.Int64N(int64(c.Ops)/2 + 1)
		case op.f == c.Object.read:
			seen := len(*log) - 1
			if r.Float64() < c.StaleReads {
				seen = max(0, seen-1-r.IntN(2))
			}
			op.result = c.Object.apply((*log)[seen].states[op.key], op.call)[0].result
			op.position = (*log)[seen].position
		default:
			*log = c.appendUpdate(r, *log, op)
		}
		op.hinted = r.Float64() >= c.Unhinted
		if op.pending {
			op.hinted = r.Float64() < c.PendingHints
		}
		op.hinted = op.hinted && !c.isExemptKind(op) && !(c.UnhintedReads && op.isRead())
	}
}

// appendUpdate performs an update, and returns the longer log.
func (c *Case) appendUpdate(r *rand.Rand, log []entry, op *operation) []entry {
	last := log[len(log)-1]
	for r.Float64() < c.EmptyEntries {
		last.position++
		log = append(log, last)
	}
	outcomes := c.Object.apply(last.states[op.key], op.call)
	chosen := outcomes[r.IntN(len(outcomes))]
	next := entry{position: last.position + 1, states: slices.Clone(last.states)}
	next.states[op.key] = chosen.next
	isIdle := chosen.next == last.states[op.key]
	isHidden := op.pending && r.Float64() < c.HiddenWrites
	switch {
	case isIdle && c.IdleWritesStay, isHidden, c.isExemptKind(op), r.Float64() < c.Batches:
		next.position = last.position
	case c.Sparse:
		next.position += r.Int64N(1000)
	}
	op.result = chosen.result
	op.position = next.position
	return append(log, next)
}

func (c *Case) logOf(op *operation) int {
	if c.OneLog {
		return 0
	}
	return op.key
}

func (c *Case) isExemptKind(op *operation) bool { return c.Exempt && op.f == c.Object.exempt() }

// History returns the history in the native format. Operation i of the case is on line i+2.
func (c *Case) History() string {
	var b strings.Builder
	b.WriteString(`{"pinyon":"history","version":1}` + "\n")
	for _, op := range c.ops {
		fmt.Fprintf(&b, `{"process":%d,"key":"k%d","f":%q%s,"invoke":%d`, op.process, op.key, op.f, op.input(), op.invoke)
		if op.pending {
			b.WriteString(`,"outcome":"info"`)
		} else {
			fmt.Fprintf(&b, `,"return":%d,"outcome":"ok"`, op.returns)
		}
		if !op.pending && op.result != "" {
			b.WriteString(`,"out":` + op.result)
		}
		if op.hinted {
			fmt.Fprintf(&b, `,"hints":{"index":%d}`, op.position)
		}
		b.WriteString("}\n")
	}
	return b.String()
}

// Oracle returns the file of the oracle, which states the whole design of the store.
func (c *Case) Oracle() string {
	either := func(isFirst bool, first, second string) string {
		if isFirst {
			return first
		}
		return second
	}
	return "oracle: log\nversion: 1\nfields: {index: int}\norder_by: index\nties: write_before_read\n" +
		"deletes: continue\n" +
		either(c.OneLog, "scope: all\n", "") +
		either(c.Exempt, "only: "+c.Object.numbered()+"\n", "") +
		either(c.IdleWritesStay, "idle_writes: same\n", "idle_writes: new\n") +
		either(c.OwnPositions, "positions: own\n", "positions: shared\n")
}

// String describes the case for a failing test.
func (c *Case) String() string {
	return fmt.Sprintf("model %s, level %s, unknown initial values: %v\n%s%s",
		c.Object.Model, c.Level.Name, c.UnknownInitial, c.Oracle(), c.History())
}
