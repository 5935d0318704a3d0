package txn_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/solver/txn"
	"pinyon/engine/solver/txn/internal/size"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

var trialsN = flag.Int("trials.n", 1500, "histories for TestTrialsChangeNoVerdict")

// alwaysStronger tries stronger levels first on small histories too, until the test ends.
func alwaysStronger(t *testing.T) {
	transactions, sessions := size.FewTransactions, size.ManySessions
	size.FewTransactions, size.ManySessions = 0, 0
	t.Cleanup(func() { size.FewTransactions, size.ManySessions = transactions, sessions })
}

// TestTrialsChangeNoVerdict: with the trials that only long histories get, verdicts are
// those of the reference, and the verifier accepts the orders.
func TestTrialsChangeNoVerdict(t *testing.T) {
	effort.Slow(t)
	alwaysStronger(t)
	levels, passes := txn.Levels[1:12], 0 // from strong-session-serializable to transactional-causal
	for seed := range *trialsN {
		txns, kind := isolation.Random(uint64(seed), 4+seed%2)
		text, level := isolation.EDN(txns), levels[seed/2%len(levels)].Name
		s := bind(t, text, modelOf[kind])
		v, want := decide(t, s, level, consistency.Options{Mute: true}), isolation.Allows(txns, level)
		if v.Kind == spec.Unknown || (v.Kind != spec.Violation) != want {
			t.Fatalf("seed %d, %s: %v, but the reference allows it: %v\n%s", seed, level, v.Kind, want, text)
		}
		if v.Kind != spec.Consistent {
			continue
		}
		if passes++; verified(t, s, level, v, nil).Answer != verify.Accepted {
			t.Fatalf("seed %d, %s: the order is refused\n%s", seed, level, text)
		}
	}
	if t.Logf("%d of %d pass", passes, *trialsN); 5*passes < *trialsN || 5*passes > 4**trialsN {
		t.Error("a verdict is rarer than 20 %")
	}
}

// lagging returns a history of a store with snapshot isolation whose transactions read one
// register and write another. Snapshots are up to lag commits old, and the recorded times
// are off by up to skew commits.
func lagging(n, lag, skew int) string {
	rng, text := rand.New(rand.NewPCG(1, 1)), &strings.Builder{}
	text.WriteString(`{"pinyon":"history","version":1,"model":"rw-register"}` + "\n")
	writers := make([][]int, 40) // by key
	for x := 1; x <= n; x++ {
		r, w, snapshot, saw := rng.IntN(20), rng.IntN(20), x-1-rng.IntN(lag+1), "null"
		if r, w = 2*r+x%2, 2*w+1-x%2; writers[w] != nil {
			snapshot = max(snapshot, writers[w][len(writers[w])-1])
		}
		for _, y := range writers[r] {
			if y <= snapshot {
				saw = fmt.Sprint(y)
			}
		}
		writers[w] = append(writers[w], x)
		at := x + rng.IntN(skew+1)
		fmt.Fprintf(text, `{"process":%d,"f":"txn","outcome":"ok","invoke":%d,"return":%d,"in":[["r",%d,null],["w",%d,%d]],"out":[["r",%[4]d,%[7]s],["w",%[5]d,%[6]d]]}`+"\n", x, at, at+4, r, w, x, saw)
	}
	return text.String()
}

// TestRealTimeGuidesTheSearch: a store takes few states even if it misses the strong level.
func TestRealTimeGuidesTheSearch(t *testing.T) {
	for _, c := range []struct{ lag, skew int }{{0, 0}, {20, 0}, {20, 30}} {
		s := bind(t, lagging(1500, c.lag, c.skew), "rw-register")
		strong := decide(t, s, "strong-snapshot-isolation", consistency.Options{Mute: true})
		v := decide(t, s, "snapshot-isolation", consistency.Options{MaxStates: 20_000})
		if t.Log(c, v.Parts[0].States); v.Kind != spec.Consistent || (strong.Kind == spec.Violation) != (c.lag > 0) {
			t.Errorf("%+v: %v, and %v at the strong level", c, v.Kind, strong.Kind)
		}
	}
}

// TestCensusNamesItsBudget: a list that is cut short says what ran out.
func TestCensusNamesItsBudget(t *testing.T) {
	o := pinyon.Options{Level: "strong-snapshot-isolation", Anomalies: true, MaxStates: 1}
	text := lagging(200, 0, 0) + `{"process":0,"f":"txn","outcome":"ok","invoke":1,"return":2,"in":[["r",1,null]],"out":[["r",1,-1]]}`
	if c := check(t, text, o).Report.Census; c.Complete || len(c.Classes) != 1 || c.Reason != "the states budget ran out" {
		t.Errorf("got %+v", c)
	}
}

// committing returns a history of a store at read committed: each scan reads the latest commits.
func committing(n int) string {
	const keys, clients = 12, 6
	type running struct {
		call    int
		in, out []string
		writes  map[int]int
	}
	rng, text := rand.New(rand.NewPCG(1, 1)), &strings.Builder{}
	text.WriteString(`{"pinyon":"history","version":1,"model":"rw-register"}` + "\n")
	table, open := [keys]int{}, [clients]*running{}
	for now := 1; n > 0; now++ {
		p, key, value := rng.IntN(clients), rng.IntN(keys), rng.IntN(4)*(1+rng.IntN(4))
		if open[p] == nil {
			open[p] = &running{call: now, writes: map[int]int{}}
		}
		x, seen := open[p], table
		for k, v := range x.writes {
			seen[k] = v
		}
		switch kind := rng.IntN(4); {
		case kind == 0 && x.in != nil:
			table, open[p], n = seen, nil, n-1
			fmt.Fprintf(text, `{"process":%d,"f":"txn","outcome":"ok","invoke":%d,"return":%d,"in":[%s],"out":[%s]}`+"\n", p, x.call, now, strings.Join(x.in, ","), strings.Join(x.out, ","))
		case kind == 1:
			step := strings.Replace(fmt.Sprintf(`["w",%d,%d]`, key, value), ",0]", ",null]", 1)
			x.in, x.out, x.writes[key] = append(x.in, step), append(x.out, step), value
		default:
			var rows []string
			for k := key; k < keys; k++ {
				if seen[k] != 0 {
					rows = append(rows, fmt.Sprintf("[%d,%d]", k, seen[k]))
				}
			}
			scan := fmt.Sprintf(`["scan",{"from":%d},`, key)
			x.in, x.out = append(x.in, scan+"null]"), append(x.out, scan+"["+strings.Join(rows, ",")+"]]")
		}
	}
	return text.String()
}

// TestReadCommittedStoreIsDecided: it keeps no stronger level, and its values repeat.
func TestReadCommittedStoreIsDecided(t *testing.T) {
	s := bind(t, committing(110), "rw-register")
	v := decide(t, s, "monotonic-atomic-view", consistency.Options{Mute: true, MaxStates: 30_000})
	if t.Log(v.Parts[0].States); v.Kind != spec.Consistent {
		t.Errorf("got %v", v.Kind)
	}
}
