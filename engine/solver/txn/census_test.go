package txn_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/isolation"
)

// dependency is 'w' for ww, 'r' for wr, or 'a' for rw.
type dependency struct {
	from, to int
	kind     byte
	implied  bool // it skips a version, or is the read of a lost update
}

// tangle returns concurrent transactions on lists with random versions, which a last
// transaction shows, and their dependencies. lost says that an update was lost.
func tangle(rng *rand.Rand) (txns []isolation.Txn, edges []dependency, lost bool) {
	n := 3 + rng.IntN(3)
	txns = make([]isolation.Txn, n+1)
	for i := range txns {
		txns[i] = isolation.Txn{Process: i, Call: 1 + i, Return: 2 + n + i}
	}
	for key := range 2 + rng.IntN(4) {
		writers := rng.Perm(n)[:1+rng.IntN(3)*rng.IntN(2)]
		if rng.IntN(3) > 0 {
			slices.Sort(writers)
		}
		read := func(x, version int) {
			step := isolation.Step{Kind: isolation.List, Read: true, Key: key}
			for _, w := range writers[:version] {
				step.Elems = append(step.Elems, w+1)
			}
			txns[x].Steps = append(txns[x].Steps, step)
		}
		for _, x := range rng.Perm(n)[:rng.IntN(3)] {
			own, version := slices.Index(writers, x), rng.IntN(len(writers)+1)
			if own >= 0 {
				version = min(version, own)
			}
			read(x, version)
			lost = lost || version < own
			for i, w := range writers {
				if i < version {
					edges = append(edges, dependency{w, x, 'r', i < version-1})
				} else if w != x {
					edges = append(edges, dependency{x, w, 'a', i > version || own >= 0})
				}
			}
		}
		for i, w := range writers {
			txns[w].Steps = append(txns[w].Steps, isolation.Step{Kind: isolation.List, Key: key, Value: w + 1})
			for k, earlier := range writers[:i] {
				edges = append(edges, dependency{earlier, w, 'w', k < i-1})
			}
		}
		read(n, len(writers))
	}
	return txns, edges, lost
}

// nameCycles names every simple cycle that continues a path, which has these kinds of edges.
func nameCycles(edges []dependency, path []int, kinds string, names map[string]bool) {
	for _, e := range edges {
		switch kinds := kinds + string(e.kind); {
		case e.from != path[len(path)-1]:
		case e.to != path[0]:
			if !slices.Contains(path, e.to) {
				nameCycles(edges, append(path, e.to), kinds, names)
			}
		case !strings.ContainsAny(kinds, "ra"):
			names["write cycle"] = true
		case !strings.Contains(kinds, "a"):
			names["circular information flow"] = true
		case strings.Count(kinds, "a") == 1:
			names["read skew"] = true
		case strings.Contains(kinds+kinds, "aa"):
			names["write skew"] = true
		case !strings.Contains(kinds, "w"):
			names["long fork"] = true
		default:
			names["cycle of dependencies"] = true
		}
	}
}

func includes(all, some map[string]bool) bool {
	for name := range some {
		if !all[name] {
			return false
		}
	}
	return true
}

// The census has the kind of every cycle in Adya's graph of direct dependencies. Any
// other is that of a cycle with implied ones, unless the versions are in no order at all.
func TestEveryKindIsListed(t *testing.T) {
	effort.Slow(t)
	rng, met, several := rand.New(rand.NewPCG(1, 1)), map[string]int{}, 0
	for range 5 * *explained {
		txns, edges, lost := tangle(rng)
		direct := slices.DeleteFunc(slices.Clone(edges), func(e dependency) bool { return e.implied })
		want, may := map[string]bool{}, map[string]bool{}
		if lost {
			want["lost update"], may["lost update"] = true, true
		}
		for x := range txns {
			nameCycles(direct, []int{x}, "", want)
			nameCycles(edges, []int{x}, "", may)
		}
		text, got := isolation.EDN(txns), map[string]bool{}
		c := check(t, text, pinyon.Options{Model: "list-append", Level: "serializable", Anomalies: true}).Report.Census
		for _, k := range c.Classes {
			got[k.Name] = true
			met[k.Name]++
		}
		if !includes(got, want) || !includes(may, got) && !want["write cycle"] || !c.Complete {
			t.Errorf("got %v, want %v, and at most %v\n%s", got, want, may, text)
		}
		if len(want) > 1 {
			several++
		}
	}
	if t.Logf("%d histories have several kinds: %v", several, met); len(met) < 7 || several < *explained/2 {
		t.Error("those are too few")
	}
}

func TestKindsThatShareATransaction(t *testing.T) {
	for _, c := range []struct{ model, txns, want string }{
		{"list-append", `0 ok [[:append :x 1] [:r :y [1]]]; 1 ok [[:append :x 2] [:append :y 1]]; 2 ok [[:r :x [1 2 1]]]`, "circular information flow, duplicate element"},
		{"rw-register", `0 fail [[:w :x 101]]; 1 ok [[:r :x 101] [:r :x nil]]`, "aborted read, non-repeatable read"},
		{"rw-register", `0 ok [[:r :y nil] [:w :x 1] [:w :z 1]]; 1 ok [[:r :x nil] [:r :z 1] [:w :y 1]]`, "read skew, write skew"},
		{"rw-register", `0 ok [[:r :x nil] [:w :x 1] [:w :y 1]]; 1 ok [[:r :x nil] [:r :y 1] [:w :x 2]]`, "lost update, read skew"},
		{"txn-set", `0 ok [[:r :y #{}] [:add :x 1] [:add :z 1]]; 1 ok [[:r :x #{}] [:r :z #{1}] [:add :y 1]]`, "read skew, write skew"},
		{"txn-counter", `0 ok [[:r :y 0] [:r :x 0] [:add :x 1] [:r :z 0] [:add :z 1]]; 1 ok [[:r :x 0] [:r :z 1] [:r :y 0] [:add :y 1]]`, "read skew, write skew"},
	} {
		var names []string
		for _, k := range check(t, concurrent(c.txns), pinyon.Options{Model: c.model, Anomalies: true}).Report.Census.Classes {
			names = append(names, k.Name)
		}
		if slices.Sort(names); strings.Join(names, ", ") != c.want {
			t.Errorf("%s: got %v, want %s", c.txns, names, c.want)
		}
	}
}
