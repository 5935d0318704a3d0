package laws

import (
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

func TestListOfOneModelIsThatModel(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		h := x.mixed()
		alone, aloneErr := checkText(h.String(), pinyon.Options{Level: x.level()})
		listed, err := checkText(h.String(), pinyon.Options{Level: x.level(), Model: "*=" + x.store.Model})
		if (err == nil) != (aloneErr == nil) || listed.Kind != alone.Kind {
			x.fail(h, "level %q: alone: %v\nin a list: %v", x.level(), alone, listed)
		}
	}, nil)
}

// An analysis takes no level, so no level that the other models of a list are checked at can excuse its violation.
func TestNoLevelExcusesAnAnalysis(t *testing.T) {
	effort.Slow(t)
	eachStore(t, func(x *trial) {
		if !x.analysis {
			return
		}
		h := x.correct().WithViolation()
		level := levels[x.seed%uint64(len(levels))]
		r, err := checkText(h.String(), pinyon.Options{Level: level, Model: "*=" + x.store.Model})
		if err == nil && r.Kind != pinyon.Violation {
			x.Errorf("level %q: %v", level, r)
		}
	}, nil)
}
