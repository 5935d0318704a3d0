package consistency

import (
	"errors"
	"fmt"

	"pinyon/engine"
	"pinyon/engine/spec"
	"pinyon/engine/views"
)

// decideViews decides a level that has no single order of all operations.
type decideViews func(p views.Problem) (spec.Part, error)

func viewLevel(d decideViews) func(params) (Level, error) {
	return func(params) (Level, error) { return Level{views: d}, nil }
}

func causalLevel(s views.Strength) func(params) (Level, error) {
	return viewLevel(func(p views.Problem) (spec.Part, error) { return views.CausalLevel(p, s) })
}

// ErrOptions marks options that do not go together.
var ErrOptions = errors.New("options")

// byViews decides a level without a single order, all keys together.
func (c *checker) byViews(v *spec.Verdict) (err error) {
	whole := task{keep: positions(c.view.N)}
	defer func() {
		if r := recover(); r != nil {
			err = c.partPanic(whole, r)
		}
	}()
	if len(c.opts.Oracles) > 0 && !c.level.takesOracles() {
		return fmt.Errorf("%w: level %s has no single order for an oracle to constrain; drop the oracle or choose another level", ErrOptions, c.level.Name)
	}
	if c.opts.Engine == "brute" {
		return fmt.Errorf("%w: level %s is not supported by the brute engine", ErrOptions, c.level.Name)
	}
	if len(c.rules.Findings) > 0 {
		return c.byHints(v, whole)
	}
	part, err := engine.Within(c.budget, c.view.N, func() (spec.Part, error) {
		return c.level.views(views.Problem{View: c.view, Machine: c.machine, Hints: c.rules.Hard, Budget: c.budget})
	})
	if errors.Is(err, views.ErrHintCycle) {
		return c.byHints(v, whole)
	}
	if err != nil {
		return fmt.Errorf("level %s: %w", c.level.Name, err)
	}
	if c.opts.HasOnlyKey {
		part.Key = c.opts.OnlyKey
	}
	part.Translate(func(x int32) int32 { return c.whole[x] })
	finishPart(&part)
	v.Parts = []spec.Part{part}
	return nil
}

// byHints decides a history whose hints contradict each other. That is a violation,
// unless it takes only operations that may never have happened.
func (c *checker) byHints(v *spec.Verdict, whole task) error {
	part, err := c.circle(whole)
	if part == nil {
		part = &spec.Part{Kind: spec.Unknown, Ops: c.view.N, Engine: "views", Reason: "the hints of pending operations form a cycle"}
		if c.budget.Stopped() {
			part.Budget = c.budget.Why(0)
			finishPart(part)
		}
	}
	part.Key = c.opts.OnlyKey
	v.Parts = []spec.Part{*part}
	return err
}
