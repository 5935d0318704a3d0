package consistency_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/consistency/internal/measure"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
	"pinyon/oracles"
)

var lagN = flag.Int("lag.n", effort.Cases(300, 1500), "histories for each mode of the tests of max-staleness")

// replicas is a store with one log, whose reads see a prefix of it.
type replicas struct {
	ops, keys, clients int
	values             int  // 0: each is written once
	cas, timeouts      bool // whether there are any
	hints              bool
	lies               bool // now and then a read reports another position or value
}

// replicated is a run of replicas, with the truth about it.
type replicated struct {
	*history.Records
	index []int // by operation: the entry of a write, or the last that a read saw
}

func (g replicas) run(r *rand.Rand) replicated {
	h := replicated{&history.Records{About: history.About{Format: "native"}}, make([]int, g.ops)}
	h.Header.HasTies, h.Header.Ties = true, []history.Ties{history.TiesConcurrent, history.TiesPrecede}[r.IntN(2)]
	h.Header.ClockError.All = int64(r.IntN(8) / 6 * 3)
	free, name, effect := make([]int64, g.clients), make([]int, g.clients), make([]int64, g.ops)
	for i := range g.ops {
		c := slices.Index(free, slices.Min(free))
		op := history.Op[history.Value, history.Value]{Process: c + name[c]*g.clients, Node: fmt.Sprint("n", c%3), Key: fmt.Sprint("k", r.IntN(g.keys)),
			F: []string{"get", "get", "put", "put", "cas"}[r.IntN(4+toInt(g.cas))], Invoke: free[c] + int64(r.IntN(12))}
		effect[i] = op.Invoke + 1 + int64(r.IntN(10))
		op.Return = effect[i] + 1 + int64(r.IntN(10))
		if free[c] = op.Return; g.timeouts && r.IntN(8) == 0 {
			op.Outcome, op.Return, name[c] = history.Info, history.Never, name[c]+1
		}
		h.Ops = append(h.Ops, op)
	}
	log := []map[string]history.Value{{}}
	byEffect := make([]int32, g.ops)
	for i := range byEffect {
		byEffect[i] = int32(i)
	}
	order.SortBy(byEffect, effect)
	for _, i := range byEffect {
		log = g.apply(r, &h.Ops[i], log, &h.index[i])
	}
	return h
}

func toInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// apply lets op take effect on the states of the log so far.
func (g replicas) apply(r *rand.Rand, op *history.Op[history.Value, history.Value], log []map[string]history.Value, index *int) []map[string]history.Value {
	*index = len(log) - 1
	at := func(i int) history.Value { return cmp.Or(log[i][op.Key], history.Null) }
	value, hint := history.Int(int64(len(log)*1000+op.Process)), "applied"
	if g.values > 0 {
		value = history.Int(int64(r.IntN(g.values)))
	}
	writes := op.F != "get"
	switch op.F {
	case "get":
		*index = max(0, *index-r.IntN(2)*r.IntN(4*g.keys))
		if op.Out = at(*index); g.lies && r.IntN(6) == 0 {
			op.Out = at(r.IntN(len(log)))
		}
	case "put":
		op.In = value
	case "cas":
		expected := at(max(0, *index-r.IntN(2)))
		op.In, op.Out = history.Array(expected, value), history.Bool(expected == at(*index))
		writes = expected == at(*index)
	}
	if op.Outcome == history.Info {
		op.Out, writes = history.Absent, writes && r.IntN(2) == 0
	}
	if writes {
		next := map[string]history.Value{op.Key: value}
		for key, v := range log[*index] {
			next[key] = cmp.Or(next[key], v)
		}
		log, *index, hint = append(log, next), len(log), "index"
	}
	if g.hints && op.Outcome == history.OK {
		op.Hints = []history.Hint{{Name: hint, Value: history.Int(int64(*index))}}
	}
	return log
}

// staleCase is a history under test.
type staleCase struct {
	*testing.T
	s       *spec.Subject
	oracles []order.Oracle
	text    func() []byte
}

func (g replicas) next(t *testing.T, r *rand.Rand) (staleCase, replicated) {
	h := g.run(r)
	h.Header.Model, h.Header.FailCas = "kv", "observe"
	c := staleCase{T: t, s: boundTo(t, history.Pack(h.Records), "kv"), text: (&histgen.Case{Raw: h.Records, Model: "kv"}).Text}
	if g.hints {
		o, _ := oracles.Lookup("applied-index")
		c.oracles = []order.Oracle{o}
	}
	return c, h
}

func (c staleCase) check(bound, engine string) (*spec.Verdict, consistency.Level) {
	l, err := consistency.MaxStaleness(bound)
	if err != nil {
		c.Fatal(err)
	}
	v, err := consistency.CheckSubject(c.Context(), c.s, l, consistency.Options{Oracles: c.oracles, Engine: engine, Workers: 1, Mute: true})
	if err != nil || v.Kind == spec.Unknown {
		c.Fatalf("%s by %s: %v, %+v\n%s", bound, engine, err, v, c.text())
	}
	return v, l
}

// holds decides a bound, and verifies the proof. direct says that no search was needed.
func (c staleCase) holds(bound string) (holds, direct bool) {
	v, l := c.check(bound, "auto")
	f := verify.NewFile(c.s, l.Name, v)
	f.TryCore = brute.Core // but not TryOrders, which would stand in for a proof that shows nothing
	var extra func(a, b int32) bool
	if c.oracles != nil {
		rules := order.NewRules(c.s.View)
		if err := c.oracles[0].Apply(rules); err != nil {
			c.Fatal(err)
		}
		f.Oracles, extra = []verify.OracleText{{Name: c.oracles[0].Name}}, rules.Hard[0].Precedes
	}
	direct = !slices.ContainsFunc(v.Parts, func(p spec.Part) bool { return p.Engine != "lags" && p.Engine != "" })
	checkable := !slices.ContainsFunc(v.Parts, func(p spec.Part) bool { return p.Proof != nil && p.Proof.Kind == spec.ProofPattern })
	if r, err := f.Check(c.s, extra); err != nil || r.Answer == verify.Refused || r.Answer != verify.Accepted && direct && checkable {
		c.Fatalf("%s: the proof of %v is %v: %s, %v\n%s", bound, v.Kind, r.Answer, r.Reason, err, c.text())
	}
	return v.Kind != spec.Violation, direct
}

func (c staleCase) measure() *consistency.Lags {
	l, err := consistency.MeasureLags(c.Context(), c.s, consistency.LagOptions{Options: consistency.Options{Oracles: c.oracles, Workers: 1}, Smallest: true})
	if err != nil {
		c.Fatalf("%v\n%s", err, c.text())
	}
	return l
}

// claims are bounds that hold, and that do not, if the smallest ones of l are right.
func (c staleCase) claims(l *consistency.Lags) map[string]bool {
	claims := map[string]bool{}
	for unit, s := range map[string]*consistency.Smallest{"": l.Versions, "ns": l.Time} {
		switch {
		case s == nil:
		case s.None:
			claims["1000000"+unit] = false
		case s.AtLeast != s.Holds:
			c.Fatalf("undecided: %+v\n%s", s, c.text())
		case s.Holds > 0:
			claims[fmt.Sprint(s.Holds-1, unit)] = false
			fallthrough
		default:
			claims[fmt.Sprint(s.Holds, unit)] = true
		}
	}
	return claims
}

// The smallest bounds, and the verdicts around them, are those of trying every order.
func TestMaxStalenessEqualsBrute(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 26))
	var direct [2]int // violations and passes without a search
	together := 0     // histories whose smallest bound exceeds the lag of each read
	try := func(c staleCase) {
		l := c.measure()
		claims := c.claims(l)
		both := fmt.Sprintf("%d,%dns", l.Versions.AtLeast, l.Key.Total.Time.Max+int64(r.IntN(8)))
		v, _ := c.check(both, "brute")
		claims[both] = v.Kind != spec.Violation
		for bound, want := range claims {
			v, _ := c.check(bound, "brute")
			got, quick := c.holds(bound)
			if got != want || want != (v.Kind != spec.Violation) {
				t.Fatalf("%s: holds %v, by measuring %v, by brute force %v\n%s", bound, got, want, v.Kind, c.text())
			}
			direct[toInt(got)] += toInt(quick)
		}
		together += toInt(l.Versions.Holds > l.Key.Total.Versions.Max)
	}
	for _, o := range staleModes {
		o.Models, o.MaxKeys = registerModels, 2
		g := histgen.New(*fuzzSeed, o)
		for range *lagN / 3 {
			c := g.Next()
			outdate(c.Raw, r)
			try(staleCase{T: t, s: boundTo(t, history.Pack(c.Raw), c.Model), text: c.Text})
		}
	}
	for range *lagN * 2 {
		coin := func() bool { return r.IntN(2) == 0 }
		c, _ := replicas{ops: 6 + r.IntN(4), keys: 1, clients: 2 + r.IntN(3), values: r.IntN(3) / 2 * 2, cas: r.IntN(4) == 0, timeouts: coin(), hints: r.IntN(4) == 0, lies: coin()}.next(t, r)
		try(c)
	}
	if t.Logf("decided directly: %v; reads needed more together in %d", direct, together); min(direct[0], direct[1]) < *lagN || together < *lagN/50 {
		t.Error("too few")
	}
}

// trueLag is the lag of read x behind its key, or behind all keys, by the definition.
func (h replicated) trueLag(v *history.View, x int32, allKeys bool) (a consistency.Age) {
	a.Sight = consistency.Measured
	for w := range int32(v.N) {
		gap := v.Invoke[x] - v.Return[w] - v.ClockError.All
		if v.MakesVersion(w) && !v.Info[w] && (allKeys || v.Key[w] == v.Key[x]) && h.index[v.Ops[w]] > h.index[v.Ops[x]] &&
			(gap > 0 || gap == 0 && v.Ties == history.TiesPrecede) {
			a.Versions, a.Time = a.Versions+1, max(a.Time, gap)
		}
	}
	return a
}

// With hints each lag is the true one, and without them no greater. With hints or unique
// values, no search is needed at the smallest bounds.
func TestLagsEqualDirectComputation(t *testing.T) {
	effort.Slow(t)
	r, searched, n := rand.New(rand.NewPCG(*fuzzSeed, 27)), 0, *lagN/4
	for i := range n {
		g := replicas{ops: 150, keys: 1 + r.IntN(3), clients: 2 + r.IntN(5), timeouts: r.IntN(2) == 0, hints: i%2 == 0}
		if g.hints {
			g.values, g.cas = r.IntN(2)*3, r.IntN(2) == 0
		}
		c, h := g.next(t, r)
		l, v := c.measure(), c.s.View
		times := map[string][]int64{}
		for x := range int32(v.N) {
			got, want := l.Key.Reads[x], h.trueLag(v, x, false)
			switch {
			case !v.Read[x]:
				continue
			case v.Out.At(int(x)) == history.False: // a refused compare-and-set
				if got.Sight != measure.Unnamed || l.Replica != nil && l.Replica.Reads[x].Sight == consistency.Measured {
					t.Fatalf("%s is measured\n%s", c.s.Where(x), c.text())
				}
				continue
			case g.hints && got != want, got.Versions > want.Versions, got.Time > want.Time:
				t.Fatalf("%s: %+v, want %+v\n%s", c.s.Where(x), got, want, c.text())
			case l.Replica != nil && l.Replica.Reads[x] != h.trueLag(v, x, true):
				t.Fatalf("%s: its replica %+v\n%s", c.s.Where(x), l.Replica.Reads[x], c.text())
			}
			times[v.NodeName[v.Node[x]]] = append(times[v.NodeName[v.Node[x]]], got.Time)
		}
		for _, row := range l.Key.Nodes {
			all := slices.Sorted(slices.Values(times[row.Node]))
			rank := func(q float64) int64 {
				return all[slices.IndexFunc(all, func(x int64) bool {
					above, _ := slices.BinarySearch(all, x+1)
					return float64(above) >= q*float64(len(all))
				})]
			}
			if row.Reads != len(all) || row.Time != (consistency.Quantiles{Median: rank(.5), P99: rank(.99), Max: rank(1)}) {
				t.Fatalf("%+v summarizes %v", row, all)
			}
		}
		if (l.Replica != nil) != (g.hints && g.keys > 1) {
			t.Fatalf("the lag of replicas: %v\n%s", l.Replica, c.text())
		}
		for bound, want := range c.claims(l) {
			got, direct := c.holds(bound)
			if got != want || !direct && !(g.cas && g.timeouts) {
				t.Fatalf("%s: holds %v, directly %v; by measuring %v\n%s", bound, got, direct, want, c.text())
			}
			searched += toInt(!direct)
		}
	}
	t.Logf("%d of about %d checks needed a search", searched, 4*n)
}

// The verifier refuses the core of a violation at the next bound, which holds.
func TestStaleCoresProveNoMore(t *testing.T) {
	r, tried := rand.New(rand.NewPCG(*fuzzSeed, 28)), 0
	for range *lagN {
		c, _ := replicas{ops: 20, keys: 1, clients: 4, values: r.IntN(3) / 2 * 4, timeouts: r.IntN(2) == 0}.next(t, r)
		l := c.measure()
		for unit, s := range map[string]*consistency.Smallest{"": l.Versions, "ns": l.Time} {
			if s.Holds <= 0 {
				continue
			}
			v, _ := c.check(fmt.Sprint(s.Holds-1, unit), "auto")
			f := verify.NewFile(c.s, fmt.Sprint("max-staleness:", s.Holds, unit), v)
			f.TryCore = brute.Core
			if result, _ := f.Check(c.s, nil); result.Answer == verify.Accepted {
				t.Fatalf("a violation of %d%s is accepted\n%s", s.Holds, unit, c.text())
			}
			tried++
		}
	}
	if tried < *lagN/2 {
		t.Errorf("only %d", tried)
	}
}

func TestMaxStalenessSpellings(t *testing.T) {
	for bound, want := range map[string]string{
		"3": "3", "0": "0", "0s": "0s", "200ms": "200ms", "200 ms, 3": "3,200ms", "1500us": "1.5ms", "20µs": "20us",
		"": "invalid", "-1": "invalid", "-1ms": "invalid", "1.5": "invalid", "k=3": "invalid", "3,4": "at most one", "1s,2s": "at most one", "3,": "invalid",
	} {
		l, err := consistency.MaxStaleness(bound)
		if err != nil && !strings.Contains(err.Error(), want) || err == nil && l.Name != "max-staleness:"+want {
			t.Errorf("%q: %s, %v; want %s", bound, l.Name, err, want)
		}
	}
	l, _ := consistency.LookupLevel("bounded-staleness:k=3")
	if b, _ := l.StalenessBound(); b.Versions != 2 || b.Time >= 0 {
		t.Errorf("k=3 allows %+v", b)
	}
}
