package statements

// This file has the third law: stating a default never turns a violation into a pass.

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/internal/testkit/effort"
)

// fileDefaults lists the lines that the manual gives as defaults of an oracle file.
func fileDefaults(r row) []string {
	idleWrites := "idle_writes: unknown"
	if strings.Contains(r.file, "counts_changes:") {
		idleWrites = "idle_writes: same"
	} else if strings.Contains(r.file, "unique:") {
		idleWrites = "idle_writes: new"
	}
	return []string{idleWrites, "scope: key", "strength: hard", "ties: concurrent", "serial_order: same",
		"deletes: unknown", "reads: ordered", "positions: shared"}
}

// builtInDefaults lists the settings that the manual gives as defaults of a built-in oracle.
func builtInDefaults(r row) []string {
	defaults := []string{"idle-writes=new", "deletes=continue", "reads=exact", "serial-order=same", "logs=alike"}
	if r.name == "etcd" {
		defaults[0] = "idle-writes=same"
	}
	if r.states.has(ownPositions) {
		return append(defaults, "positions=own")
	}
	if !r.states.has(unique) {
		return append(defaults, "positions=shared")
	}
	return defaults
}

// withEachDefault returns r with each default that it accepts, by the text of that default. A file does not accept a
// key that it has already.
func withEachDefault(r row) map[string]row {
	stated := map[string]row{}
	if r.file != "" {
		for _, line := range fileDefaults(r) {
			if variant, err := r.withLine(line); err == nil {
				stated[line] = variant
			}
		}
		return stated
	}
	for _, text := range builtInDefaults(r) {
		if variant, isAccepted := r.with(setting{text: text}); isAccepted {
			stated[text] = variant
		}
	}
	return stated
}

func TestStatingADefaultExcusesNothing(t *testing.T) {
	effort.Slow(t)
	candidates := slices.Concat(fileRows, builtInRows)
	defaultsOf := map[string]map[string]row{}
	for _, r := range candidates {
		defaultsOf[r.name] = withEachDefault(r)
	}
	failed := failures{}
	compared := map[string]int{}
	compare := func(unstated question) {
		q := unstated
		stated := defaultsOf[q.row.name]
		if len(stated) == 0 || q.check(t) != violation {
			return
		}
		for _, text := range slices.Sorted(maps.Keys(stated)) {
			compared[text]++
			q.row = stated[text]
			if q.check(t).isPass() && unstated.checkWithin(t, ampleStates) == violation {
				failed.add(q, "a violation passes with %s", text)
			}
		}
	}
	for seed := range 300 * scale() {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		q := question{row: pick(r, candidates...), form: randomForm(r)}
		q.level = pick(r, "linearizable", pick(r, levels...))
		// A short history seldom has a second fault, which would keep it a violation.
		s := randomStore(r, q.row, q.form)
		s.ops = pick(r, 6, 8, 12, 20)
		s.keys = pick(r, 1, 2)
		s.lag = pick(r, 0, 0, 0, 2)
		s.timeouts = pick(r, 0, 0.3)
		s.faults = 1.5 / float64(s.ops)
		q.ops = s.run(r)
		compare(q)
	}
	// The planted faults are the narrowest cases, which random histories hit only now and then.
	refused := cas(bob, x, 1, 3, 2).reports(1)
	refused.isRefused = true
	wrongRefusal := fault{breaks: placesReads, ops: []operation{write(ann, x, 1, 1), write(ann, x, 2, 2), refused}}
	for _, f := range append(slices.Clone(faults), wrongRefusal) {
		for _, r := range candidates {
			q := question{row: r, level: "linearizable", form: builtInForm, ops: withFaults(withEnding(f.ops))}
			if r.states.has(f.breaks) {
				compare(q)
			}
		}
	}
	failed.report(t)
	t.Log(compared)
	for _, r := range candidates {
		for text := range defaultsOf[r.name] {
			if compared[text] == 0 {
				t.Fatalf("no violation was checked again with %s", text)
			}
		}
	}
}
