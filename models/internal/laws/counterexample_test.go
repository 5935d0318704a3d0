package laws

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/simulated"
)

// A counterexample is a violation by itself, and has every operation that is drawn. It also
// shows a true reason: leaving operations out can make any history a violation, so no operation
// that it leaves out may excuse it, or be one without which the whole history passes.
func TestCounterexampleStandsAlone(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		shape := simulated.Shape{Seed: x.seed, Faulty: true}
		if x.seed%16 == 3 {
			shape.Calls = 24 // too many to draw, so that the core is trimmed
		}
		h := x.store.Run(shape)
		if x.seed%8 == 0 {
			h = x.correct().WithViolation()
		}
		level := x.level()
		r := x.check(h, level)
		if r == nil || r.Kind != pinyon.Violation {
			return
		}
		x.count["violation"]++
		a := r.Report.Anomaly(r.Report.FirstViolation())
		needed := x.counterexampleOf(h, r)
		for _, row := range a.Ops {
			if !slices.Contains(needed, row.ID) {
				x.fail(h, "level %q: op %d is drawn, but is not in the counterexample %v\n%v", level, row.ID, needed, r)
			}
		}
		// An analysis reports each finding by itself, so what it leaves out may have findings of its own.
		if !x.analysis && len(h.Ops) == r.Report.Raw.Len() && r.Report.Raw.Parts == nil {
			x.checkOmitted(h, level, r, a)
		}
	}, func(x *trial) { x.often("violation", 5) })
}

// counterexampleOf writes the counterexample of r, checks that it is a violation, and returns
// the ids of its operations, which are their indexes in h.
func (x *trial) counterexampleOf(h *simulated.History, r *pinyon.Result) (ids []int64) {
	path := filepath.Join(x.TempDir(), "counterexample.jsonl")
	if _, err := r.WriteCounterexample(context.Background(), path); err != nil {
		x.fail(h, "%v\n%v", err, r)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		x.Fatal(err)
	}
	again, err := checkText(string(text), pinyon.Options{})
	if err != nil || again.Kind != pinyon.Violation {
		x.fail(h, "the counterexample is no violation: %v\n%s\n%v", err, text, again)
	}
	alone := again.Report.Raw.Whole()
	for i := range alone.Len() {
		ids = append(ids, alone.ID(i))
	}
	return ids
}

// omitsPending matches the sentence of an explanation that has ruled out pending operations by the
// rest of the history, and says so.
var omitsPending = regexp.MustCompile(`pending operations? not shown here`)

// checkOmitted tries the operations of h that the violation a does not claim to need.
func (x *trial) checkOmitted(h *simulated.History, level string, r *pinyon.Result, a *anomaly.Anomaly) {
	// Some models refuse a part of a history, for example a release without its acquire.
	passesWith := func(keep func(i int32) bool, inFlight []int32) bool {
		part := *h
		part.Ops = nil
		for i, op := range h.Ops {
			if slices.Contains(inFlight, int32(i)) {
				op.Outcome = history.Info
				op.Process = 1000 + i // a pending operation ends its process
			}
			if keep(int32(i)) {
				part.Ops = append(part.Ops, op)
			}
		}
		other, err := checkText(part.String(), pinyon.Options{Level: level})
		return err == nil && passes(other)
	}
	needs := func(i int32) bool { return slices.Contains(a.Needs, i) }
	if passesWith(needs, a.InFlight) {
		x.fail(h, "level %q: the operations %v pass\n%v", level, a.Needs, r)
	}
	// Each costs two checks, so in a long history only those near the end of the violation are tried.
	const before, after = 16, 4
	end := a.Needs[len(a.Needs)-1]
	for omitted := max(0, end-before); omitted < min(int32(len(h.Ops)), end+after); omitted++ {
		if needs(omitted) || h.Ops[omitted].Outcome == history.Fail {
			continue
		}
		if passesWith(func(i int32) bool { return i != omitted }, nil) {
			x.fail(h, "level %q: the history passes without op %d, which %v lacks\n%v", level, omitted, a.Needs, r)
		}
		if h.Ops[omitted].Outcome == history.Info && slices.ContainsFunc(a.Context, omitsPending.MatchString) {
			continue
		}
		if passesWith(func(i int32) bool { return needs(i) || i == omitted }, a.InFlight) {
			x.fail(h, "level %q: the operations %v pass together with op %d\n%v", level, a.Needs, omitted, r)
		}
	}
}
