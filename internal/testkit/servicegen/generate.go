package servicegen

// This file draws a case, and simulates its store.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// Range has the least and the greatest value of a number that is drawn for each case.
type Range [2]int

// Options say which cases to draw.
type Options struct {
	Calls, Clients Range
	Keys           Range // in use; at most MaxKeys
	// MaxLag, if positive, lets a replica serve the reads of half the cases, up to this many nanoseconds late. A call
	// takes up to MaxDuration.
	MaxLag int64
	// Timeouts is the most calls of a case that are likely to get no answer.
	Timeouts int
	// Hints lets half the cases have hints.
	Hints bool
	// OnlyLags gives every case a replica with the whole MaxLag, and no other fault.
	OnlyLags bool
	// Sticky keeps a process from reading an older state than it has read or written before.
	Sticky bool
}

// MaxDuration is the longest time that a call takes, in nanoseconds. It is short, so that many times are equal.
const MaxDuration = 8

// Small suits engine/brute.
var Small = Options{Calls: Range{3, 12}, Clients: Range{2, 5}, Keys: Range{1, 6}, MaxLag: 6, Timeouts: 3}

// Case is a history with the service that it is checked against.
type Case struct {
	History   *history.Of[Call, int]
	Initial   State
	KeysInUse int  // calls name only the keys below this number
	UsesStep  bool // the models only say whether a result is legal, and may make choices
	// KnowsReads says that the models have ReadOnly. A test may set it.
	KnowsReads bool
	// HasHints says that some operations have the hints "seq" and "log". seq counts the writes in that log which the
	// operation saw, and itself if it is a write. There is one log, or one for each node. See HintOrder.
	HasHints bool
}

// HintOrder returns the order that the hints give to the operations of v, the View of the history. Within a log, that
// is by seq, and a write precedes the reads with its seq if the models know the reads.
func (c *Case) HintOrder(v *history.View) func(a, b int32) bool {
	return func(a, b int32) bool {
		logA, hasA := v.Hints["log"].Int(a)
		logB, hasB := v.Hints["log"].Int(b)
		if !hasA || !hasB || logA != logB {
			return false
		}
		seqA, _ := v.Hints["seq"].Int(a)
		seqB, _ := v.Hints["seq"].Int(b)
		return seqA < seqB || seqA == seqB && c.KnowsReads && !v.Read[a] && v.Read[b]
	}
}

// String lists the case, for the message of a test.
func (c *Case) String() string {
	var text strings.Builder
	h := c.History.Header
	fmt.Fprintf(&text, "initial %v, %d keys in use, step %v, ReadOnly %v, ties %v, clock error %v, expiry %d\n",
		c.Initial, c.KeysInUse, c.UsesStep, c.KnowsReads, h.Ties, h.ClockError, h.PendingExpires)
	for i, op := range c.History.Ops {
		end := fmt.Sprintf("%d] = %d", op.Return, op.Out)
		if op.Outcome != history.OK {
			end = fmt.Sprint("] ", op.Outcome)
		}
		fmt.Fprintf(&text, "%3d: p%d at %s %v [%d, %s", i, op.Process, op.Node, op.In, op.Invoke, end)
		for _, hint := range op.Hints {
			fmt.Fprintf(&text, " %s=%s", hint.Name, hint.Value.Text())
		}
		text.WriteString("\n")
	}
	return text.String()
}

// Shrink removes operations from the case for as long as fails still returns true.
func (c *Case) Shrink(fails func() bool) {
	for size := len(c.History.Ops) / 2; size > 0; {
		before := len(c.History.Ops)
		for end := before; end >= size; end -= size {
			ops := c.History.Ops
			c.History.Ops = slices.Concat(ops[:end-size], ops[end:])
			if !fails() {
				c.History.Ops = ops
			}
		}
		if len(c.History.Ops) == before {
			size /= 2
		}
	}
}

// generator draws one case.
type generator struct {
	*Case
	Options
	rng     *rand.Rand
	kinds   []operation
	values  int     // how many different ones are written
	moments []int64 // by operation: when it takes effect, or never
}

const never = -1

// Generate returns the case for a seed.
func Generate(seed uint64, o Options) *Case {
	g := &generator{Case: &Case{History: &history.Of[Call, int]{}}, Options: o, rng: rand.New(rand.NewPCG(seed, 1))}
	g.drawService()
	g.drawHeader()
	g.schedule()
	g.simulate()
	return g.Case
}

func (g *generator) within(r Range) int { return r[0] + g.rng.IntN(r[1]-r[0]+1) }

func (g *generator) oneIn(n int) bool { return g.rng.IntN(n) == 0 }

func (g *generator) drawService() {
	g.KeysInUse = g.within(g.Keys)
	g.KnowsReads = !g.oneIn(6)
	g.UsesStep = g.oneIn(2)
	g.values = []int{2, 3, 20}[g.rng.IntN(3)]
	var reads, writes []operation
	for _, op := range operations {
		switch {
		case !g.UsesStep && (op.chooses || op.name == "take"):
		case op.isRead:
			reads = append(reads, op)
		default:
			writes = append(writes, op)
		}
	}
	g.kinds = []operation{operations[0]}
	for range g.rng.IntN(3) {
		g.kinds = append(g.kinds, reads[g.rng.IntN(len(reads))])
	}
	for range g.within(Range{1, 4}) {
		g.kinds = append(g.kinds, writes[g.rng.IntN(len(writes))])
	}
	hasBystanders := g.oneIn(4) // keys that only listings touch
	for key := range g.Initial {
		g.Initial[key] = Missing
		if (key < g.KeysInUse || hasBystanders) && !g.oneIn(4) {
			g.Initial[key] = int16(g.rng.IntN(g.values + 1))
		}
	}
}

var nodes = []string{"n0", "n1"}

func (g *generator) drawHeader() {
	h := &g.History.Header
	if g.oneIn(2) {
		h.PendingExpires = 1 + g.rng.Int64N(3*MaxDuration)
	}
	switch g.rng.IntN(12) {
	case 0, 1:
		h.Ties = history.TiesPrecede
	case 2:
		h.ClockError.All = 1 + g.rng.Int64N(3)
	case 3:
		h.ClockError.ByNode = map[string]int64{nodes[0]: g.rng.Int64N(2), nodes[1]: 1 + g.rng.Int64N(2)}
	}
}

// maxCostlyCalls keeps two kinds of call rare in a long history, so that it can still be decided: a choice may double
// the states of the shared model, and a write that lists the keys conflicts with all others.
const maxCostlyCalls = 20

// schedule draws the calls, with their times and outcomes.
func (g *generator) schedule() {
	type client struct {
		process int
		free    int64
	}
	clients := make([]client, g.within(g.Clients))
	for i := range clients {
		clients[i] = client{process: i, free: g.rng.Int64N(MaxDuration)}
	}
	processes := len(clients)
	calls := g.within(g.Calls)
	timeouts := g.rng.IntN(2) * g.rng.IntN(g.Timeouts+1)
	for range calls {
		slices.SortStableFunc(clients, func(a, b client) int { return cmp.Compare(a.free, b.free) })
		c := &clients[0]
		kind := g.kinds[g.rng.IntN(len(g.kinds))]
		isCostly := kind.chooses || kind.joinsAll
		if isCostly && calls > maxCostlyCalls && g.rng.IntN(calls) >= maxCostlyCalls {
			kind = g.kinds[0]
		}
		call := Call{
			Op: kind.name,
			A:  g.rng.IntN(g.KeysInUse), B: g.rng.IntN(g.KeysInUse), N: 1 + g.rng.IntN(g.values),
		}
		duration := 1 + g.rng.Int64N(MaxDuration)
		op := history.Op[Call, int]{
			Process: c.process, Node: nodes[c.process%2], F: call.Op, In: call, Invoke: c.free, Return: c.free + duration,
		}
		moment := op.Invoke + g.rng.Int64N(duration)
		c.free = op.Return + 1 + g.rng.Int64N(3)
		if g.rng.IntN(calls) < timeouts {
			op.Outcome = history.Info
			op.Return = history.Never
			moment = []int64{never, op.Invoke + g.rng.Int64N(3*MaxDuration)}[g.rng.IntN(2)]
			c.process = processes
			processes++
		}
		g.History.Ops = append(g.History.Ops, op)
		g.moments = append(g.moments, moment)
	}
}
