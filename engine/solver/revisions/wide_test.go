package revisions_test

import (
	"testing"

	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/internal/taxonomy"
)

// Without a pending write, the revisions name each next write, however many clients there are.
func TestManyClientsWithoutTimeouts(t *testing.T) {
	load := traffic{model: "etcd", ops: 600, clients: 80, keys: 10, reads: .3}
	p := check(bind("etcd", load.run(1)), "linearizable", consistency.Options{MaxStates: int64(load.ops)})
	if p.Kind != spec.Consistent || p.Engine != "revisions" {
		t.Errorf("got %v by %s after %d states", p.Kind, p.Engine, p.States)
	}
	calls := load.run(1)
	wentBack := get("a", 2)
	wentBack.process, wentBack.invoke, wentBack.ret = 1000, 1_000_000, 1_000_001
	p = check(bind("etcd", append(calls, wentBack)), "linearizable", consistency.Options{MaxStates: 1})
	if p.Kind != spec.Violation || p.Proof.Finding == nil || p.Proof.Finding.Name != taxonomy.StaleRead {
		t.Errorf("got %v by %s, %+v", p.Kind, p.Engine, p.Proof)
	}
}

// These histories are too long for the reference implementation, so the general search stands in for it.
func TestWithoutTimeoutsAgainstSearch(t *testing.T) {
	verdicts := map[spec.Kind]int{}
	for seed := range uint64(36) {
		load := traffic{
			model: []string{"etcd", "versioned-kv", "s2"}[seed%3], ops: 210, clients: 5, keys: 3, reads: .4,
			rich: seed%2 == 0, omit: .05 * float64(seed%2), bugs: .003,
		}
		subject := bind(load.model, load.run(seed))
		got := check(subject, "linearizable", consistency.Options{Mute: true})
		want := check(subject, "linearizable", consistency.Options{Mute: true, Engine: "search"})
		if got.Kind != want.Kind {
			t.Errorf("seed %d: %v by %s, but the search says %v", seed, got.Kind, got.Engine, want.Kind)
		}
		if got.Engine == "revisions" {
			verdicts[got.Kind]++
		}
	}
	if verdicts[spec.Consistent] == 0 || verdicts[spec.Violation] == 0 {
		t.Errorf("the solver's verdicts are %v", verdicts)
	}
}
