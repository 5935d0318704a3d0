package consistency_test

// These tests are about a bound on staleness that is joined with session guarantees.

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/oracles"
)

var joinedGuarantees = []string{"+monotonic-reads", "+read-your-writes", "+monotonic-reads+read-your-writes"}

// levelFileFor returns a level file in which all reads have this level.
func levelFileFor(t *testing.T, name string) consistency.Level {
	text := "level: file\nversion: 1\noperations:\n  - when: a.kind == \"read\"\n    level: " + name + "\n"
	level, err := consistency.LoadLevel("file.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return level
}

func (c staleCase) verdictAt(level consistency.Level) *spec.Verdict {
	options := consistency.Options{Oracles: c.oracles, Workers: 1, Mute: true}
	v, err := consistency.CheckSubject(c.Context(), c.s, level, options)
	if err != nil || v.Kind == spec.Unknown {
		c.Fatalf("%s: %v, %+v\n%s", level.Name, err, v, c.text())
	}
	return v
}

func TestPromisesEqualBruteAndTheirLevelFiles(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 41))
	cases := effort.Cases(1200, 30_000)
	onlyByGuarantee := map[string]int{}
	for range cases {
		store := replicas{
			ops: 10, keys: 1 + r.IntN(2), clients: 2, values: r.IntN(2) * 3, cas: r.IntN(2) == 0, timeouts: r.IntN(2) == 0,
		}
		c, _ := store.next(t, r)
		c.s.View.PendingExpires = r.Int64N(2) * 15
		bound := []string{"40ns", "2", "2,60ns"}[r.IntN(3)]
		guarantees := joinedGuarantees[r.IntN(len(joinedGuarantees))]
		want, level := c.check(bound+guarantees, "brute")
		holds, _ := c.holds(bound + guarantees)
		if holds != (want.Kind != spec.Violation) {
			t.Fatalf("%s: holds is %v, but the reference says %v\n%s", level.Name, holds, want.Kind, c.text())
		}
		// A file also keeps a client's writes to different keys in order, which matters at ties.
		if got := c.verdictAt(levelFileFor(t, level.Name)); got.Split && (got.Kind != spec.Violation) != holds {
			t.Fatalf("%s: holds is %v, but the file gives %v\n%s", level.Name, holds, got.Kind, c.text())
		}
		if keepsBound, _ := c.holds(bound); keepsBound && !holds {
			onlyByGuarantee[guarantees]++
		}
	}
	for _, guarantees := range joinedGuarantees {
		if onlyByGuarantee[guarantees] < cases/200 {
			t.Errorf("%s decides only %d histories", guarantees, onlyByGuarantee[guarantees])
		}
	}
}

// findSetbacks looks at the true positions in the log, for the pairs of operations that the guarantees order. It reports
// whether some read has a lower position than such a predecessor, and whether it also saw an older version of its key.
func (h replicated) findSetbacks(guarantees string) (inLog, inKey bool) {
	for b, read := range h.Ops {
		for a, earlier := range h.Ops[:b] {
			guarantee := map[string]string{"get": "monotonic-reads", "put": "read-your-writes"}[earlier.F]
			if read.F != "get" || earlier.Process != read.Process || earlier.Key != read.Key ||
				!strings.Contains(guarantees, guarantee) || h.index[a] <= h.index[b] {
				continue
			}
			inLog = true
			for w, write := range h.Ops {
				inKey = inKey || write.F == "put" && write.Key == read.Key && h.index[b] < h.index[w] && h.index[w] <= h.index[a]
			}
		}
	}
	return inLog, inKey
}

// The guarantees hold for each key, so a client may go back in the log if its key is the same there.
func TestPromisesFollowThePositionsOfEachKey(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(*fuzzSeed, 42))
	counts := map[string]int{}
	for range effort.Cases(600, 10_000) {
		c, h := replicas{ops: 20, keys: 4, clients: 2, values: 2, hints: true}.next(t, r)
		guarantees := joinedGuarantees[r.IntN(len(joinedGuarantees))]
		inLog, inKey := h.findSetbacks(guarantees)
		name := "max-staleness:1s" + guarantees
		for _, level := range []consistency.Level{must(name), levelFileFor(t, name)} {
			if got := c.verdictAt(level).Kind; (got == spec.Violation) != inKey {
				t.Fatalf("%s as %s: got %v\n%s", name, level.Name, got, c.text())
			}
		}
		// Without exact positions any setback fails, and a warning says if the key may have been the same.
		c.oracles[0], _ = oracles.Lookup("applied-index:reads=ordered")
		if v := c.verdictAt(must(name)); (v.Kind == spec.Violation) != inLog || inLog && !inKey && len(v.Warnings()) == 0 {
			t.Fatalf("%s without exact positions: got %v with %v\n%s", name, v.Kind, v.Warnings(), c.text())
		}
		counts[fmt.Sprint(inLog, inKey)]++
	}
	if counts["true false"] < 10 || counts["true true"] < 10 {
		t.Errorf("too few histories go back in the log, or in a key: %v", counts)
	}
}

func TestAPromiseTakesNoOtherRelaxation(t *testing.T) {
	c, _ := replicas{ops: 10, keys: 1, clients: 2}.next(t, rand.New(rand.NewPCG(1, 1)))
	entitlement := entitledTo("max-staleness:3")
	level := consistency.PerOperation("mine", func(*history.View, int32) consistency.Entitlement { return entitlement })
	expectError := func(want string) {
		_, err := consistency.CheckSubject(t.Context(), c.s, level, consistency.Options{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	entitlement.Sessionless = true
	expectError("cannot also be Early, Untimed or Sessionless")
	level.Validity = spec.KStale(2)
	expectError("cannot have a Validity of its own")
}

// The client's write changes nothing, so its last read may have a lower position. Its other read has no position.
func TestAnIdleWriteBindsAReadWithoutAPosition(t *testing.T) {
	const ops = "0 write 1 index~1; 0 write 2 index~2; 1 write 2 index~9; 1 read =%d; 1 read =2 applied~5"
	oracle, _ := oracles.Lookup("applied-index:idle-writes=same")
	for _, guarantees := range joinedGuarantees[1:] {
		for value, want := range map[int]spec.Kind{1: spec.Violation, 2: spec.Consistent} {
			s := registerFromShorthand(t, fmt.Sprintf(ops, value))
			options := consistency.Options{Oracles: []order.Oracle{oracle}}
			v, err := consistency.CheckSubject(t.Context(), s, must("max-staleness:1s"+guarantees), options)
			if err != nil || v.Kind != want {
				t.Errorf("%s, read of %d: got %+v, %v", guarantees, value, v, err)
			}
		}
	}
}

func TestASetbackOverAWriteGetsNoWarning(t *testing.T) {
	s := registerFromShorthand(t, "0 write 1 index~1; 0 write 2 index~7; 1 read =2 applied~9; 1 read =1 applied~5")
	oracle, _ := oracles.Lookup("applied-index:reads=ordered")
	options := consistency.Options{Oracles: []order.Oracle{oracle}}
	v, err := consistency.CheckSubject(t.Context(), s, must("max-staleness:1s+monotonic-reads"), options)
	if err != nil || v.Kind != spec.Violation || len(v.Warnings()) > 0 {
		t.Errorf("got %+v, %v", v, err)
	}
}

func TestWithoutGuaranteesKeepsALevelWithoutPromises(t *testing.T) {
	level, err := consistency.LookupLevel("causal")
	if err != nil {
		t.Fatal(err)
	}
	if level.WithoutGuarantees([]string{"monotonic-reads"}, func(int32) bool { return true }).Order != nil {
		t.Error("the level has got an Order, although it has no single order")
	}
}
