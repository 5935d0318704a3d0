package consistency_test

// These histories are too rare for the laws to draw. In each, the JIT search must take back or delay a read with keys on
// demand, and yet keep the order of a session or of the hints.

import (
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/servicegen"
)

// serviceOp is a call of package servicegen. It is pending if it has no end.
type serviceOp struct {
	process    int
	node       string
	call       servicegen.Call
	start, end int64
	result     int
	seq        int64 // a hint, unless it is 0
}

func (o serviceOp) recorded() history.Op[servicegen.Call, int] {
	op := history.Op[servicegen.Call, int]{
		Process: o.process, Node: o.node, F: o.call.Op, In: o.call, Out: o.result, Invoke: o.start, Return: o.end,
	}
	if o.end == 0 {
		op.Outcome = history.Info
		op.Return = history.Never
	}
	if o.seq != 0 {
		op.Hints = []history.Hint{{Name: "log", Value: history.Int(0)}, {Name: "seq", Value: history.Int(o.seq)}}
	}
	return op
}

func TestProductDecidesReadsWithOverdueWrites(t *testing.T) {
	get := func(key int) servicegen.Call { return servicegen.Call{Op: "get", A: key} }
	put := func(key, value int) servicegen.Call { return servicegen.Call{Op: "put", A: key, N: value} }
	count := servicegen.Call{Op: "count"}
	for _, example := range []struct {
		name, level string
		want        spec.Kind
		ops         []serviceOp // all keys start at 0, and the clock of the node "far" is off by up to 10
	}{
		{"a session holds a read back until after the call of a pending write", "regular-sequential", spec.Consistent,
			[]serviceOp{
				{1, "near", get(0), 4, 7, 0, 0}, {0, "near", put(0, 1), 5, 0, 0, 0},
				{1, "near", get(0), 8, 11, 0, 0}, {1, "near", get(0), 12, 15, 1, 0},
			}},
		{"a session moves to a node with a worse clock", "regular-sequential", spec.Consistent, []serviceOp{
			{0, "near", put(1, 1), 0, 5, 0, 0}, {1, "near", get(0), 7, 8, 0, 0}, {1, "far", get(1), 9, 10, 0, 0},
		}},
		{"a read still fits after the next write of its session", "regular-sequential", spec.Consistent, []serviceOp{
			{0, "near", get(0), 7, 9, 0, 0}, {1, "near", put(3, 1), 11, 14, 0, 0},
			{1, "near", get(0), 15, 19, 0, 0}, {1, "near", put(0, 0), 20, 26, 0, 0},
		}},
		{"a read is withdrawn with the next read of its session", "regular-sequential", spec.Violation, []serviceOp{
			{0, "near", servicegen.Call{Op: "put-both", A: 0, B: 1, N: 1}, 1, 5, 0, 0},
			{1, "near", get(0), 6, 10, 1, 0}, {1, "far", get(1), 11, 19, 0, 0},
		}},
		{"hints put a listing before an overdue write", "max-staleness:0s", spec.Violation, []serviceOp{
			{0, "near", put(0, 1), 7, 8, 0, 2}, {0, "near", count, 11, 12, servicegen.MaxKeys, 1},
		}},
		{"hints put a listing before an overdue write that may do nothing", "max-staleness:0s", spec.Consistent,
			[]serviceOp{
				{0, "near", servicegen.Call{Op: "maybe-put", N: 1}, 7, 8, 0, 2},
				{0, "near", count, 11, 12, servicegen.MaxKeys, 1},
			}},
	} {
		c := conflictCase{t: t, level: example.level, Case: &servicegen.Case{
			History: &history.Of[servicegen.Call, int]{}, KeysInUse: 4, UsesStep: true, KnowsReads: true,
		}}
		c.History.Header.PendingExpires = 22
		for _, op := range example.ops {
			c.History.Ops = append(c.History.Ops, op.recorded())
			c.HasHints = c.HasHints || op.seq != 0
			if op.node == "far" {
				c.History.Header.ClockError.ByNode = map[string]int64{"near": 0, "far": 10}
			}
		}
		s := c.subject()
		if holds, _, err := brute.Decide(s, c.level, c.hints(s)); err != nil || holds != (example.want == spec.Consistent) {
			t.Fatalf("%s: the reference says %v, %v", example.name, holds, err)
		}
		if got := c.checkByJIT(s).Kind; got != example.want {
			t.Errorf("%s: got %v, want %v", example.name, got, example.want)
		}
	}
}

// The read misses an overdue write wherever it fits, but on different keys. No edge can repair that, and the listing
// must not make the search try forever.
func TestProductGivesUpAnOrderThatItCannotRepair(t *testing.T) {
	c := conflictCase{t: t, level: "max-staleness:0s", Case: &servicegen.Case{
		History: &history.Of[servicegen.Call, int]{}, Initial: servicegen.State{1}, KeysInUse: 4, KnowsReads: true,
	}}
	for _, op := range []serviceOp{
		{process: 0, call: servicegen.Call{Op: "put", A: 0, N: 2}, start: 1, end: 20},
		{process: 1, call: servicegen.Call{Op: "put-both", A: 1, B: 2, N: 5}, start: 5, end: 6},
		{process: 2, call: servicegen.Call{Op: "follow", A: 0}, start: 10, end: 11, result: 0},
		{process: 2, call: servicegen.Call{Op: "put", A: 3, N: 1}, start: 30, end: 31},
		{process: 2, call: servicegen.Call{Op: "count"}, start: 40, end: 41, result: servicegen.MaxKeys},
	} {
		c.History.Ops = append(c.History.Ops, op.recorded())
	}
	if part := c.checkByJIT(c.subject()).Parts[0]; part.Budget != "" {
		t.Errorf("the search has used up its budget: %+v", part)
	}
	if got := c.check(c.subject()).Kind; got != spec.Violation {
		t.Errorf("got %v", got)
	}
}
