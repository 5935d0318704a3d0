package simulate

import (
	"cmp"
	"slices"

	"pinyon"
)

// A path is a run: the position of each step among the successors of its state.
type path []int32

// tally is what an exploration found. It does not depend on the order of the runs.
type tally struct {
	Coverage
	levels []levelTally
}

type levelTally struct {
	passed, violations int
	undecided          string // the reason, if any run was
	shortest           path   // among the violations
}

func newTally(c *checker) *tally {
	return &tally{Coverage{Fired: map[string]int{}}, make([]levelTally, len(c.levels))}
}

// count adds a run.
func (t *tally) count(verdicts []verdict) {
	t.Runs++
	for i, v := range verdicts {
		switch l := &t.levels[i]; v.kind {
		case pinyon.Consistent:
			l.passed++
		case pinyon.Violation:
			l.violations++
		case pinyon.Unknown:
			l.undecided = max(l.undecided, v.reason)
		}
	}
}

// offer keeps the shortest violation, and of equally short ones the first in the
// order of Next.
func (l *levelTally) offer(p path) {
	if p != nil && (l.shortest == nil || cmp.Or(len(p)-len(l.shortest), slices.Compare(p, l.shortest)) < 0) {
		l.shortest = slices.Clone(p)
	}
}

func (t *tally) merge(other *tally) {
	t.Runs += other.Runs
	t.DeadEnds += other.DeadEnds
	for label, n := range other.Fired {
		t.Fired[label] += n
	}
	for i, o := range other.levels {
		l := &t.levels[i]
		l.passed += o.passed
		l.violations += o.violations
		l.undecided = max(l.undecided, o.undecided)
		l.offer(o.shortest)
	}
}

// verdict combines the runs. stopped says why some are missing, if they are.
func (l *levelTally) verdict(stopped string) (kind pinyon.Kind, reason string) {
	switch {
	case l.violations > 0:
		return pinyon.Violation, ""
	case stopped != "" || l.undecided != "":
		return pinyon.Unknown, cmp.Or(stopped, l.undecided)
	case l.passed == 0:
		return pinyon.Vacuous, "no client got a result that could have been wrong"
	}
	return pinyon.Consistent, ""
}
