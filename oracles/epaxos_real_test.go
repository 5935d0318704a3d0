package oracles_test

// These tests check recordings of real systems. docs/internals/pine-paper.md says how they were made.

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
	"pinyon/oracles"
)

// unzipped returns the text of a file in testdata/real.
func unzipped(t *testing.T, name string) string {
	t.Helper()
	file, err := os.Open("testdata/real/" + name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	reader, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// executionRanks reads a file with a line for each replica, which lists the instances in the order in which the
// replica executed them, as "replica.inst". It returns each operation's place in each line.
func executionRanks(t *testing.T, name string, v *history.View) (ranks [][]int) {
	t.Helper()
	for line := range strings.Lines(unzipped(t, name)) {
		place := map[string]int{}
		for i, instance := range strings.Fields(line) {
			place[instance] = i + 1
		}
		rank := make([]int, v.N)
		for i := range int32(v.N) {
			replica, _ := v.Hints["replica"].Int(i)
			inst, _ := v.Hints["inst"].Int(i)
			pos, _ := v.Hints["pos"].Int(i)
			at := place[fmt.Sprint(replica, ".", inst)]
			if at == 0 {
				t.Fatalf("replica %d never executed instance %d.%d", len(ranks), replica, inst)
			}
			rank[i] = at*v.N + int(pos)
		}
		ranks = append(ranks, rank)
	}
	return ranks
}

// TestOrderIsThatOfRealReplicas: every replica executed each pair that the oracle orders in that order, and the oracle
// orders all writes of a key, except those with equal seq.
func TestOrderIsThatOfRealReplicas(t *testing.T) {
	effort.Slow(t)
	for file, name := range map[string]string{"epaxos-five-keys": "epaxos", "revisited-batches": "epaxos-revisited"} {
		h, err := history.ReadNative(file, strings.NewReader(unzipped(t, file+".jsonl.gz")))
		if err != nil {
			t.Fatal(err)
		}
		v := history.NewView(h)
		for _, f := range v.F {
			v.Read = append(v.Read, v.FName[f] == "get")
		}
		ranks := executionRanks(t, file+".executed.gz", v)
		if len(ranks) != 5 {
			t.Fatalf("%s has the logs of %d replicas, want 5", file, len(ranks))
		}
		oracle, _ := oracles.Lookup(name)
		rules := order.NewRules(v)
		if err := oracle.Apply(rules); err != nil {
			t.Fatal(err)
		}
		precedes := rules.Hard[0].Precedes
		for _, ops := range v.Keys() {
			for _, a := range ops {
				for _, b := range ops {
					ordered := a != b && precedes(a, b)
					for replica, rank := range ranks {
						if ordered && rank[a] > rank[b] {
							t.Fatalf("%s: the oracle puts %d before %d, but replica %d did not", file, a, b, replica)
						}
					}
					seqA, _ := v.Hints["seq"].Int(a)
					seqB, _ := v.Hints["seq"].Int(b)
					if !ordered && !v.Read[a] && !v.Read[b] && seqA != seqB && ranks[0][a] < ranks[0][b] {
						t.Fatalf("%s: write %d was executed before %d, but the oracle does not say so", file, a, b)
					}
				}
			}
		}
	}
}

// TestRealGraphsAreFollowedByStages: on real recordings, following the hints finds an order, and the quick test
// accepts it. Otherwise the verdict would be the same, but take twice as long.
func TestRealGraphsAreFollowedByStages(t *testing.T) {
	for _, c := range []struct{ file, oracle, strategy string }{
		{"epaxos-five-keys", "epaxos", "hints"},
		{"revisited-batches", "epaxos-revisited", "near-hints"}, // its reads may see later writes
	} {
		h, err := history.ReadNative(c.file, strings.NewReader(unzipped(t, c.file+".jsonl.gz")))
		if err != nil {
			t.Fatal(err)
		}
		model, _ := models.Lookup("kv")
		s, err := model.Bind(h, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		oracle, _ := oracles.Lookup(c.oracle)
		rules := order.NewRules(s.View)
		if err := oracle.Apply(rules); err != nil {
			t.Fatal(err)
		}
		level, _ := consistency.LookupLevel("linearizable")
		options := consistency.Options{Oracles: []order.Oracle{oracle}}
		verdict, err := consistency.CheckSubject(t.Context(), s, level, options)
		if err != nil || verdict.Kind != spec.Consistent {
			t.Fatalf("%s: %+v, %v", c.file, verdict, err)
		}
		for _, part := range verdict.Parts {
			quick := order.SurelyObeyed(rules.Hard[0].Relation, part.Witness)
			if part.Engine != c.strategy || len(part.Witness) != part.Ops || !quick {
				t.Errorf("%s, key %s: decided by %s; the quick test says %v", c.file, part.Key, part.Engine, quick)
			}
		}
	}
}
