package consistency

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// decideViews decides a level that has no single order of all operations.
type decideViews func(p views.Problem) (spec.Part, error)

// viewLevel builds a level whose passes have the evidence e; 0 if a linearization is not
// worth turning into it.
func viewLevel(e views.Evidence, d decideViews) func(params) (Level, error) {
	return func(params) (Level, error) { return Level{views: d, evidence: e}, nil }
}

func causalLevel(s views.Strength, e views.Evidence) func(params) (Level, error) {
	return viewLevel(views.Saw|e, func(p views.Problem) (spec.Part, error) { return views.CausalLevel(p, s) })
}

// ErrOptions marks options that do not go together.
var ErrOptions = errors.New("options")

func (c *checker) viewsProblem() views.Problem {
	return views.Problem{View: c.view, Machine: c.machine, Hints: c.rules.Hard, Budget: c.budget, Mute: c.opts.Mute, NoOrders: c.opts.ladder != nil}
}

// byViews decides a level without a single order, all keys together.
func (c *checker) byViews() (o plan.Outcome, err error) {
	defer c.blame(c.all(), &err)
	p := c.viewsProblem()
	part, err := c.level.views(p)
	switch {
	case errors.Is(err, views.ErrHintCycle): // the order step finds that cycle again, and makes it a proof
		return c.byOrder()
	case errors.Is(err, views.ErrModel) && c.subject.Transactional && strings.HasPrefix(c.level.Name, "causal"):
		return o, fmt.Errorf("level %s: %w; for transactions, use transactional-causal", c.level.Name, err)
	case errors.Is(err, views.ErrModel) && c.subject.Transactional:
		return o, fmt.Errorf("level %s: %w; for transactions, strong-session-read-atomic and transactional-causal have session guarantees", c.level.Name, err)
	case err != nil:
		return o, fmt.Errorf("level %s: %w", c.level.Name, err)
	}
	if part.Kind == spec.Consistent {
		c.unchecked = c.uncheckedResults()
	}
	return plan.Outcome{Part: part, Confirm: func([]int32) error { return p.Confirm(part.Saw) }}, nil
}

// uncheckedResults lists the operations whose results the strategy "views" does not check at this level.
func (c *checker) uncheckedResults() []int32 {
	if c.level.evidence == views.Views { // only pram, which replays each operation on the model
		return nil
	}
	return views.UncheckedResults(c.viewsProblem())
}

// uncheckedBrief is the Brief of the warning that warnOfUncheckedResults gives.
const uncheckedBrief = "refusals and other results that name no value were not checked"

// LeavesResultsUnchecked reports whether v is a pass at a level that could not check some results, such as refusals.
// Such a verdict has a warning, and does not show that the level holds.
func LeavesResultsUnchecked(v *spec.Verdict) bool {
	return slices.ContainsFunc(v.Warnings, func(w spec.Warning) bool { return w.Brief == uncheckedBrief })
}

// warnOfUncheckedResults qualifies v, if it is a pass that leaves some results unchecked.
func (c *checker) warnOfUncheckedResults(v *spec.Verdict) {
	if v.Kind != spec.Consistent || len(c.unchecked) == 0 {
		return
	}
	first := c.unchecked[0]
	v.Warnings = append(v.Warnings, spec.Warning{
		Brief: uncheckedBrief,
		Text: fmt.Sprintf("%s could not be checked, such as that of the %s in %s. Level %s needs to know which value "+
			"each operation saw, and a refusal or \"found\" does not say that. The levels pram and sequential "+
			"check such results", phrase.Count(len(c.unchecked), "result"),
			phrase.Printable(c.view.FName[c.view.F[first]]), c.subject.Where(c.whole[first]), c.level.Name),
	})
}
