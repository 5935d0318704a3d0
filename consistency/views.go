package consistency

import (
	"errors"
	"fmt"
	"strings"

	"pinyon/engine/plan"
	"pinyon/engine/solver/views"
	"pinyon/engine/spec"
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
	return plan.Outcome{Part: part, Confirm: func([]int32) error { return p.Confirm(part.Saw) }}, nil
}
