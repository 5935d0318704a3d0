package laws

// This file has the law that a blamed read is one that the level forbids. A read may be impossible only together with
// others, as when it goes back behind an earlier read. So it counts as forbidden if the writes pass with some set of
// other reads, and fail once it is added. The histories are those of lag_test.go.

import (
	"math/bits"
	"slices"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// levelsForBlame returns every built-in level, and some that are defined in Go.
func levelsForBlame(t *testing.T) (levels []consistency.Level) {
	for _, info := range consistency.Levels() {
		before := len(levels)
		for _, parameters := range []string{"", ":k=2", ":k=3", ":t=25ms", ":k=2,t=12ms", ":read-your-writes"} {
			if level, err := consistency.LookupLevel(info.Name + parameters); err == nil {
				levels = append(levels, level)
			}
		}
		if len(levels) == before {
			t.Fatalf("the level %s needs other parameters", info.Name)
		}
	}
	for _, bound := range []string{"1", "25ms", "25ms+monotonic-reads", "1+read-your-writes"} {
		level, _ := consistency.MaxStaleness(bound)
		levels = append(levels, level)
	}
	linearizable, _ := consistency.LookupLevel("linearizable")
	renamed := consistency.Level{Name: "last-three", Order: linearizable.Order, Validity: spec.KStale(3), Local: true}
	// This level does not declare that it allows old states.
	undeclared := renamed
	undeclared.Name = "last-two"
	undeclared.Validity = spec.Validity{Name: "two", Over: func(m spec.Machine, v *history.View) (spec.Machine, error) {
		return spec.KStale(2).Over(m, v)
	}}
	return append(levels, renamed, undeclared)
}

// isForbidden reports whether the read at an index turns a pass with some other reads into a violation.
func (h replicatedHistory) isForbidden(read int, violates func(replicatedHistory) bool) bool {
	var others []int
	for i, op := range h.ops {
		if op.write == 0 && i != read {
			others = append(others, i)
		}
	}
	with := func(reads []int) replicatedHistory {
		part := replicatedHistory{replicatedType: h.replicatedType}
		for i, op := range h.ops {
			if op.write > 0 || slices.Contains(reads, i) {
				part.ops = append(part.ops, op)
			}
		}
		return part
	}
	// Each bit of a set stands for one of the others. Small sets nearly always suffice, so they come first.
	sets := algo.SortedFunc(algo.Identity(1<<len(others)), func(a, b int32) int {
		return bits.OnesCount(uint(a)) - bits.OnesCount(uint(b))
	})
	return slices.ContainsFunc(sets, func(set int32) bool {
		var reads []int
		for bit, other := range others {
			if set&(1<<bit) != 0 {
				reads = append(reads, other)
			}
		}
		return violates(with(append(reads, read))) && !violates(with(reads))
	})
}

// pauseBeforeFirstStaleRead makes that read the stalest in time, although later ones may miss more versions.
func (h replicatedHistory) pauseBeforeFirstStaleRead() {
	const pause = 500
	var written []int
	isPastPause := false
	for i := range h.ops {
		op := &h.ops[i]
		if op.write > 0 {
			written = append(written, op.write)
		} else if op.fields != h.read(written) {
			isPastPause = true
		}
		if isPastPause {
			op.call += pause
			op.end += pause
		}
	}
}

func TestBlamedReadsAreForbidden(t *testing.T) {
	effort.Slow(t)
	kinds := replicatedTypes(t)
	blamed := map[string]int{}
	for _, level := range levelsForBlame(t) {
		for i := range 2 * *histories {
			kind := kinds[i%len(kinds)]
			hasNodes := i%3 > 0
			hasHints := i%4 == 0 && kind.model != "kv" && kind.model != "rw-register"
			o := pinyon.Options{Model: kind.model, Definitions: pinyon.Definitions{Level: level}}
			if hasHints {
				o.Oracles = []string{"applied-index"}
			}
			h := runReplica(kind, *firstSeed+uint64(i), 0)
			if i%2 == 1 {
				h.pauseBeforeFirstStaleRead()
			}
			r, err := checkText(h.text(hasNodes, hasHints), o)
			if err != nil || r.Kind != pinyon.Violation { // not every level applies to every model
				continue
			}
			a := r.Report.Anomaly(r.Report.FirstViolation())
			violates := func(part replicatedHistory) bool {
				r, err := checkText(part.text(hasNodes, hasHints), o)
				return err == nil && r.Kind == pinyon.Violation
			}
			for _, op := range a.Ops {
				if !op.Culprit || h.ops[op.At].write > 0 {
					continue
				}
				blamed[level.Name]++
				if !h.isForbidden(int(op.At), violates) {
					t.Errorf("%s allows the read in line %d:\n%v\n%s", level.Name, op.At+2, r, h.text(hasNodes, hasHints))
				}
			}
		}
	}
	for _, name := range []string{"linearizable", "bounded-staleness:k=3", "safe", "session", "last-two", "last-three"} {
		if blamed[name] == 0 {
			t.Errorf("no read was blamed at %s", name)
		}
	}
}
