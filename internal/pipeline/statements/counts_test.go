package statements

// This file has the first law: every statement counts, and none reaches beyond its scope.

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"testing"

	"pinyon/internal/testkit/effort"
)

// A place is a level with a form of model.
type place struct {
	level string
	form  form
}

// placesFor returns the places whose level gives the guarantee.
func placesFor(t *testing.T, needs *guarantee) (places []place) {
	for _, level := range levels {
		isRejected := func(probe []operation) bool {
			return question{level: level, form: builtInForm, ops: probe}.check(t) == violation
		}
		if !needs.isGivenBy(level, isRejected) {
			continue
		}
		for _, form := range forms {
			places = append(places, place{level, form})
		}
	}
	return places
}

// isSampled reports whether this run takes the question. The choice depends only on names, so a new row does not
// change it for the others. It prefers the cells that differ most from each other.
func isSampled(q question, name string) bool {
	// Most levels have one order, and those are decided alike.
	period := 13 * map[string]int{viewsKind: 1, isolationKind: 2, oneOrderKind: 3}[kinds[q.level]]
	usualForm := builtInForm
	if kinds[q.level] == isolationKind {
		usualForm = transactionForm
	}
	if q.form.name != usualForm.name {
		period *= 4
	}
	// A setting that many oracles accept gets no more cells than a few rows do.
	period *= 1 + q.row.siblings/4
	hash := sha256.Sum256([]byte(q.row.name + name + q.level + q.form.name))
	return int(binary.BigEndian.Uint16(hash[:]))%period < scale()
}

func TestEveryStatementCounts(t *testing.T) {
	effort.Slow(t)
	failed := failures{}
	ofFaults := map[outcome]int{}
	ofControls := map[outcome]int{}
	// A cell shows the most if the control is a complete pass, since only the fault can then have prevented one.
	hasSharpCell := map[string]bool{}
	sampled := 0 // the cells beyond the basic ones, which every run takes
	for _, f := range faults {
		control := withEnding(f.ops)
		faulty := withFaults(control)
		if q := (question{level: "linearizable", form: builtInForm, ops: faulty}); q.check(t) != completePass {
			t.Errorf("it needs no oracle to see that %s:\n%v", f.name, q)
		}
		for _, p := range placesFor(t, f.needs) {
			for _, r := range rows {
				q := question{row: r, level: p.level, form: p.form, ops: control}
				isBasic := p.level == "linearizable" && p.form.name == builtInForm.name
				if !f.contradicts(r.states, p.level) || !isBasic && !isSampled(q, f.name) {
					continue
				}
				ofControl := q.check(t)
				ofControls[ofControl]++
				switch ofControl {
				case violation:
					failed.add(q, "a violation without the fault that %s, at %s", f.name, kinds[p.level])
				case completePass:
					hasSharpCell[r.name] = true
					hasSharpCell[f.name] = true
				}
				q.ops = faulty
				ofFault := q.check(t)
				ofFaults[ofFault]++
				if !isBasic {
					sampled++
				} else if ofFault == undecided {
					failed.add(q, "no verdict although %s", f.name)
				}
				if ofFault == completePass {
					failed.add(q, "a complete pass although %s, at %s", f.name, kinds[p.level])
				}
			}
		}
		if !hasSharpCell[f.name] {
			t.Errorf("no control of the fault that %s is a complete pass", f.name)
		}
	}
	failed.report(t)
	for _, r := range rows {
		if r.states != nothing && !hasSharpCell[r.name] {
			t.Errorf("no control of the row %q is a complete pass", r.name)
		}
	}
	t.Logf("%d rows, %d sampled cells; with faults: %v; controls: %v", len(rows), sampled, ofFaults, ofControls)
	cells := 0
	for _, count := range ofControls {
		cells += count
	}
	// Nearly all undecided cells are custom models at weak isolation levels, which need to know the keys of an operation.
	if ofFaults[violation] <= cells/2 || ofFaults[undecided] > sampled/55 {
		t.Errorf("too few of %d faults are found: %v", cells, ofFaults)
	}
	if ofControls[completePass] <= cells/2 {
		t.Errorf("only %d of %d controls are complete passes", ofControls[completePass], cells)
	}
}

func TestNothingWidensAStatement(t *testing.T) {
	effort.Slow(t)
	// Each history is linearizable, and its hints are true of each key and each shard.
	fallingKeys := []operation{write(ann, x, 1, 2), read(ann, x, 1, 2), write(ann, y, 2, 1), read(ann, y, 2, 1)}
	equalKeys := []operation{write(ann, x, 1, 1), write(ann, y, 2, 1), read(bob, x, 1, 1), read(bob, y, 2, 1)}
	fallingShards := slices.Clone(fallingKeys)
	for i, o := range fallingShards {
		fallingShards[i] = o.inShard(o.key)
	}
	hasScopeKey := func(s statements, f form) bool {
		return !s.has(acrossKeys) && !(s.has(acrossObject) && f.name == transactionForm.name)
	}
	failed := failures{}
	outcomes := map[outcome]int{}
	for _, c := range []struct {
		name     string
		ops      []operation
		isBeyond func(statements, form) bool
	}{
		{"hints fall from one key to another", fallingKeys, hasScopeKey},
		{"two keys have the same hints", equalKeys, hasScopeKey},
		{"hints fall from one shard to another", fallingShards,
			func(s statements, _ form) bool { return s.has(withinShards) }},
		{"hints contradict only a soft order", []operation{write(ann, x, 1, 2), swap(ann, x, 1, 2, 1)},
			func(s statements, _ form) bool { return s == nothing }},
	} {
		ops := withEnding(c.ops)
		for _, p := range placesFor(t, nil) {
			for _, r := range rows {
				q := question{row: r, level: p.level, form: p.form, ops: ops}
				if !c.isBeyond(r.states, p.form) || !isSampled(q, c.name) {
					continue
				}
				got := q.check(t)
				outcomes[got]++
				if got == violation {
					failed.add(q, "a violation because %s", c.name)
				}
			}
		}
	}
	failed.report(t)
	t.Log(outcomes)
	if outcomes[completePass] <= outcomes[refusal]+outcomes[undecided] {
		t.Errorf("too few histories are checked: %v", outcomes)
	}
}
