package pinyon_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/models"
	"pinyon/oracles"
)

type call struct {
	write bool
	value int
}

var register = spec.Model[int, call, int]{
	Name: "register",
	Init: func() int { return 0 },
	Apply: func(s int, in call) (next, out int, ok bool) {
		if in.write {
			return in.value, 0, true
		}
		return s, s, true
	},
	ReadOnly: func(in call, _ *int) bool { return !in.write },
}

func Example() {
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{Process: 0, F: "write", In: call{true, 1}, Invoke: 0, Return: 10},
		{Process: 1, F: "read", In: call{}, Out: 0, Invoke: 20, Return: 30},
	}}
	level, _ := consistency.LookupLevel("linearizable")
	v, err := consistency.Check(context.Background(), h, register, level, consistency.Options{})
	if err != nil {
		fmt.Println(err) // no verdict: the history, the model or the level is at fault
		return
	}
	fmt.Println(v.Kind)
	// Output: violation
}

// backup is a level of one's own: linearizable, but for what the node "backup"
// answers, which may be anything.
var backup = consistency.Level{
	Name:  "backup-reads-are-free",
	Local: true,
	Order: func(v *history.View, r *order.Rules) error {
		if v.Read == nil {
			return spec.ErrCannotTell
		}
		held := func(op int32) bool { return !free(v, op) }
		r.Hard = append(r.Hard, order.Session(v, held, false))
		r.Hard = append(r.Hard, order.RealTime(v, order.Span{From: held, To: held})...)
		return nil
	},
	Validity: spec.Validity{Name: "free", Over: func(m spec.Machine, v *history.View) (spec.Machine, error) {
		return freeReads{m, v}, nil
	}},
}

func free(v *history.View, op int32) bool { return v.Read[op] && v.NodeName[v.Node[op]] == "backup" }

type freeReads struct {
	spec.Machine
	view *history.View
}

func (f freeReads) Step(state, op int32) (next int32, ok bool) {
	if free(f.view, op) {
		return state, true
	}
	return f.Machine.Step(state, op)
}

func Example_level() {
	for _, node := range []string{"primary", "backup"} {
		h := &history.Of[call, int]{Ops: []history.Op[call, int]{
			{Process: 0, F: "write", In: call{true, 1}, Invoke: 0, Return: 10, Node: "primary"},
			{Process: 1, F: "read", In: call{}, Out: 0, Invoke: 20, Return: 30, Node: node},
		}}
		v, err := consistency.Check(context.Background(), h, register, backup, consistency.Options{})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(node, v.Kind)
	}
	// Output:
	// primary violation
	// backup consistent
}

// edgeReads promises the reads of the node "edge" less than all others: they
// may be 50 ms old.
var edgeReads = consistency.PerOperation("edge-reads", func(v *history.View, i int32) consistency.Entitlement {
	if v.Read != nil && v.Read[i] && v.NodeName[v.Node[i]] == "edge" {
		return consistency.Entitlement{Early: 50 * time.Millisecond, Sessionless: true}
	}
	return consistency.Entitlement{} // linearizable
})

func Example_levelPerOperation() {
	const ms = 1_000_000 // times are in nanoseconds
	for _, node := range []string{"core", "edge"} {
		h := &history.Of[call, int]{Ops: []history.Op[call, int]{
			{Process: 0, F: "write", In: call{true, 1}, Invoke: 0, Return: 10 * ms, Node: "core"},
			{Process: 1, F: "read", In: call{}, Out: 0, Invoke: 30 * ms, Return: 31 * ms, Node: node},
			{Process: 1, F: "read", In: call{}, Out: 1, Invoke: 90 * ms, Return: 91 * ms, Node: node},
		}}
		v, err := consistency.Check(context.Background(), h, register, edgeReads, consistency.Options{})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(node, v.Kind)
	}
	// Output:
	// core violation
	// edge consistent
}

// tally is testdata/oracles-docs/tally.yaml in Go.
var tally = oracles.OrderBy("tally", oracles.Tuple{
	Writes: []string{"epoch", "slot"},
	Reads:  []string{"epoch", "applied"},
	Ties:   oracles.WriteBeforeRead,
})

// inTally are the hints of an answer: a write's slot, or what a read's replica
// had applied.
func inTally(epoch int64, column string, place int64) []history.Hint {
	return []history.Hint{{Name: "epoch", Value: history.Int(epoch)}, {Name: column, Value: history.Int(place)}}
}

func Example_hints() {
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{Process: 0, F: "write", In: call{true, 1}, Invoke: 0, Return: 90, Hints: inTally(1, "slot", 7)},
		{Process: 1, F: "write", In: call{true, 2}, Invoke: 10, Return: 80, Hints: inTally(2, "slot", 1)},
		{Process: 2, F: "read", In: call{}, Out: 1, Invoke: 20, Return: 60, Hints: inTally(2, "applied", 1)},
	}}
	with := pinyon.Definitions{Oracles: []order.Oracle{tally}}
	r, err := pinyon.Check(context.Background(), h, register, pinyon.Options{Definitions: with})
	fmt.Println(r.Kind, err)
	// Output: violation <nil>
}

type op = pinyon.Operation[any, any, struct{ Seq int }]

var bySeq = pinyon.NewOracle("my-store", func(a, b op) pinyon.Ordering {
	switch {
	case a.Hints.Seq < b.Hints.Seq, a.Hints.Seq == b.Hints.Seq && !a.ReadOnly && b.ReadOnly:
		return pinyon.HardBefore // a read with seq 7 comes after the write with seq 7
	case a.Hints.Seq > b.Hints.Seq, a.Hints.Seq == b.Hints.Seq && a.ReadOnly && !b.ReadOnly:
		return pinyon.HardAfter
	}
	return pinyon.Unordered
})

func init() { bySeq.Transitive = true } // as any comparison of numbers is, which spares a test of all pairs

// Only the hints show that the read in this file is stale.
func ExampleNewOracle() {
	const file = "testdata/oracles-docs/seq.jsonl"
	r, err := pinyon.CheckFile(context.Background(), file, pinyon.Options{})
	fmt.Println("without the oracle:", r.Kind, err)

	with := pinyon.Definitions{Oracles: []order.Oracle{bySeq}}
	r, err = pinyon.CheckFile(context.Background(), file, pinyon.Options{Definitions: with})
	fmt.Println("with the oracle:", r.Kind, err)
	// Output:
	// without the oracle: consistent <nil>
	// with the oracle: violation <nil>
}

func ExampleCheckFile() {
	ctx := context.Background()
	r, err := pinyon.CheckFile(ctx, "testdata/compat/b13883e/histories/jepsen-stale.edn", pinyon.Options{Model: "cas-register"})
	fmt.Println(r.Kind, err)
	// Output: violation <nil>
}

func ExampleCheck() {
	ctx := context.Background()
	h := &history.Of[models.RegisterIn, history.Value]{Ops: []history.Op[models.RegisterIn, history.Value]{
		{Process: 0, F: "write", In: models.Write(history.Int(1)), Invoke: 0, Return: 10},
		{Process: 1, F: "read", In: models.Read(), Out: history.Int(1), Invoke: 20, Return: 30},
	}}
	r, err := pinyon.Check(ctx, h, models.Register(history.Int(0)), pinyon.Options{})
	if r.Kind != pinyon.Consistent {
		fmt.Println(r) // prints the explanation; in a test, t.Error(r)
	}
	fmt.Println(r.Kind, err)
	// Output: consistent <nil>
}

func ExampleModel_like() {
	type call struct{ job int } // 0 takes the first job
	fifo := func(jobs []int, c call) ([]int, int, bool) {
		switch {
		case c.job != 0:
			return append(jobs, c.job), 0, true
		case len(jobs) == 0:
			return jobs, 0, true
		}
		return jobs[1:], jobs[0], true
	}
	m := pinyon.Model[[]int, call, int]{Apply: fifo, Like: "queue",
		Items: func(c call, job int) (added, returned any) { return c.job, job }}
	m.Init = func() []int { return nil }
	r, err := pinyon.Check(context.Background(), &history.Of[call, int]{Ops: []history.Op[call, int]{
		{F: "push", In: call{1}, Invoke: 0, Return: 1},
		{F: "push", In: call{2}, Invoke: 2, Return: 3},
		{F: "take", Out: 2, Invoke: 4, Return: 5},
	}}, m, pinyon.Options{})
	if err != nil {
		panic(err)
	}
	fmt.Println(r.Kind)
	// Output: violation
}

// A lease of ten seconds is granted twice within three seconds. The call that timed out could have found the first lease
// expired, but the clock would then be too late for the second grant.
func ExampleTimes() {
	const ttl = 10 * time.Second
	type acquire struct{ pinyon.Times }
	type lease struct {
		ends time.Duration // the earliest time at which the lease can be free
		now  time.Duration // the clock: the earliest time that it can be
	}
	m := pinyon.Model[lease, acquire, bool]{
		Init: func() lease { return lease{} },
		Step: func(s lease, in acquire, granted *bool) (lease, bool) {
			if granted == nil || *granted {
				s.now = max(s.now, s.ends)
				s.ends = in.Call + ttl
			}
			return s, s.now <= in.Return
		},
	}
	const second = int64(time.Second)
	r, err := pinyon.Check(context.Background(), &history.Of[acquire, bool]{Ops: []history.Op[acquire, bool]{
		{Process: 0, Invoke: 0, Return: history.Never, Outcome: history.Info},
		{Process: 1, Invoke: 20 * second, Return: 21 * second, Out: true},
		{Process: 2, Invoke: 22 * second, Return: 23 * second, Out: true},
	}}, m, pinyon.Options{})
	if err != nil {
		panic(err)
	}
	fmt.Println(r.Kind)
	// Output: violation
}

// exampleTest stands in for the *testing.T of a test, and prints only a failure.
type exampleTest struct{}

func (exampleTest) Cleanup(func())                    {}
func (exampleTest) Errorf(format string, args ...any) { fmt.Printf(format, args...) }
func (exampleTest) Failed() bool                      { return false }
func (exampleTest) Helper()                           {}
func (exampleTest) Logf(string, ...any)               {}
func (exampleTest) Name() string                      { return "Example" }

// briefly keeps the examples quick. A test needs no options.
var briefly = pinyon.StressOptions{Duration: 20 * time.Millisecond, Timeout: time.Minute}

func ExampleStressMap() {
	var t exampleTest
	pinyon.StressMap(t, func() pinyon.Map[any, any] { return pinyon.MapOf(new(sync.Map)) }, briefly)
	// Output:
}

// A high-water mark keeps the largest number that it was given.
func ExampleStress() {
	var t exampleTest
	highest := pinyon.Model[int64, int64, int64]{
		Apply: func(mark, n int64) (next, result int64, possible bool) { return max(mark, n), mark, true },
	}
	pinyon.Stress(t, highest, func() *atomic.Int64 { return new(atomic.Int64) },
		func(mark *atomic.Int64, n int64) (int64, error) {
			for {
				if old := mark.Load(); n <= old || mark.CompareAndSwap(old, n) {
					return old, nil
				}
			}
		},
		func(r *rand.Rand) int64 { return r.Int64N(100) }, briefly)
	// Output:
}

// A concurrent map is its own model. Each call reports whether the map has seen a number.
func ExampleSequential() {
	var t exampleTest
	fresh := func() *sync.Map { return new(sync.Map) }
	call := func(m *sync.Map, n int) (bool, error) { _, seen := m.LoadOrStore(n, true); return seen, nil }
	pinyon.Stress(t, pinyon.Sequential(fresh, call), fresh, call, func(r *rand.Rand) int { return r.IntN(3) }, briefly)
	// Output:
}

// forwardAtEachNode lets reads lag by 200 ms, but the reads at one node must not go back, whoever makes them.
func forwardAtEachNode() consistency.Level {
	lagging, _ := consistency.LookupLevel("bounded-staleness:t=200ms")
	compare := func(a, b pinyon.Operation[any, any, struct{}]) pinyon.Ordering {
		readsAtOneNode := a.ReadOnly && b.ReadOnly && a.Node == b.Node
		switch {
		case readsAtOneNode && a.Return < b.Call:
			return pinyon.HardBefore
		case readsAtOneNode && b.Return < a.Call:
			return pinyon.HardAfter
		}
		return pinyon.Unordered
	}
	const transitive = true
	return consistency.Level{
		Name:  "forward-at-each-node",
		Order: pinyon.NewOrder("reads at one node", lagging.Order, transitive, compare),
	}
}

func ExampleNewOrder() {
	for _, node := range []string{"near", "far"} {
		h := &history.Of[call, int]{Ops: []history.Op[call, int]{
			{Process: 0, F: "write", In: call{write: true, value: 1}, Invoke: 0, Return: 10, Node: "primary"},
			{Process: 1, F: "read", Out: 1, Invoke: 20, Return: 30, Node: "near"},
			{Process: 2, F: "read", Out: 0, Invoke: 40, Return: 50, Node: node},
		}}
		options := pinyon.Options{Definitions: pinyon.Definitions{Level: forwardAtEachNode()}}
		result, err := pinyon.Check(context.Background(), h, register, options)
		fmt.Println(node, result.Kind, err)
	}
	// Output:
	// near violation <nil>
	// far consistent <nil>
}

// anyOfTheLast is linearizability, except that a read may return any of the last k values of its register.
func anyOfTheLast(k int) consistency.Level {
	linearizable, _ := consistency.LookupLevel("linearizable")
	isLegal := func(earlier []int, read pinyon.Operation[any, int, struct{}]) bool {
		return slices.Contains(earlier, read.Output)
	}
	return consistency.Level{
		Name:     fmt.Sprint("any-of-the-last-", k),
		Order:    linearizable.Order,
		Validity: pinyon.NewValidity("recent", k, isLegal),
		Local:    true, // each key can be checked alone
	}
}

func ExampleNewValidity() {
	h := &history.Of[call, int]{Ops: []history.Op[call, int]{
		{F: "write", In: call{write: true, value: 1}, Invoke: 0, Return: 10},
		{F: "write", In: call{write: true, value: 2}, Invoke: 20, Return: 30},
		{F: "read", Out: 1, Invoke: 40, Return: 50},
	}}
	for _, k := range []int{1, 2} {
		options := pinyon.Options{Definitions: pinyon.Definitions{Level: anyOfTheLast(k)}}
		result, err := pinyon.Check(context.Background(), h, register, options)
		fmt.Println(k, result.Kind, err)
	}
	// Output:
	// 1 violation <nil>
	// 2 consistent <nil>
}

func ExampleApplyOnDemand() {
	type request struct {
		op       string // "transfer", or "balance" of from
		from, to string
		amount   int
	}
	// Each call returns the balance of from, after the call.
	wallet := pinyon.ApplyOnDemand(func(balances pinyon.Keys[int], r request) int {
		if r.op == "transfer" && balances.Get(r.from) >= r.amount {
			balances.Set(r.from, balances.Get(r.from)-r.amount)
			balances.Set(r.to, balances.Get(r.to)+r.amount)
		}
		return balances.Get(r.from)
	})
	wallet.Init = func() map[string]int { return map[string]int{"ann": 100, "bob": 100, "cy": 100} }
	wallet.ReadOnly = func(r request, _ *int) bool { return r.op == "balance" }

	for _, balance := range []int{130, 110} { // 110 lacks the transfer from bob
		h := &history.Of[request, int]{Ops: []history.Op[request, int]{
			{Process: 0, F: "transfer", In: request{"transfer", "ann", "cy", 10}, Out: 90, Invoke: 0, Return: 10},
			{Process: 1, F: "transfer", In: request{"transfer", "bob", "cy", 20}, Out: 80, Invoke: 5, Return: 15},
			{Process: 0, F: "balance", In: request{op: "balance", from: "cy"}, Out: balance, Invoke: 20, Return: 30},
		}}
		r, err := pinyon.Check(context.Background(), h, wallet, pinyon.Options{})
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(balance, r.Kind)
	}
	// Output:
	// 130 consistent
	// 110 violation
}
