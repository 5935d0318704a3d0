package simulate

// This file connects the explorations to Pinyon's checker. Its input is the events of one run, and its output is a
// verdict at each level of interest. With the option Level "all" there are many levels, and a level is not checked
// if the history has passed a stronger one.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/internal/remark"
)

// checker checks the histories of one protocol.
type checker struct {
	// about is the header that every history gets: model, level and initial value.
	about history.About
	// levels[0] is the level that decides the verdict of the simulation. With the option Level "all", every level
	// that applies to the model follows.
	levels []level
}

// level is one consistency level to check. Its Definitions are the model and the level, looked up by name once
// instead of for every history.
type level struct {
	pinyon.Definitions
	// impliedBy has the indexes of the earlier entries of checker.levels that imply this level.
	impliedBy []int
}

// verdict is the outcome of checking one history at one level.
type verdict struct {
	kind   pinyon.Kind
	reason string // why it is Unknown
}

// newChecker returns the checker of the protocol with this name. model, claim and initial are the protocol's
// Model, Level and Initial.
func newChecker(name, model, claim string, initial any, o Options) (*checker, error) {
	// Messages call the history by its Path. Untimed says that its times are only the positions of events.
	c := &checker{about: history.About{Path: name, Untimed: true}}
	header := &c.about.Header
	if initial != nil {
		header.Initial = valueOf(initial)
	}
	if o.Level != "all" {
		claim = cmp.Or(o.Level, claim)
	}
	definitions, err := pinyon.Options{Model: model, Level: claim, NilRead: o.NilRead}.Resolve(&c.about)
	if err != nil {
		return nil, err
	}
	header.Model = model
	header.Level = claim
	// By default, a read of nil says that there is no value ("absent"), and not that its result is "unknown".
	header.NilRead = cmp.Or(o.NilRead, "absent")
	c.levels = []level{{Definitions: definitions}}
	// Checking an empty history shows whether the settings fit together. For the level "all", its
	// report also has a Ladder, with one rung for each level that applies to the model.
	noOps := history.Pack(&history.Records{About: c.about})
	empty, err := pinyon.CheckRaw(context.Background(), noOps, pinyon.Options{Definitions: definitions, Level: o.Level})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", pinyon.ErrOptions, err)
	}
	if empty.Report.Ladder == nil {
		return c, nil
	}
	for _, rung := range empty.Report.Ladder.Rungs {
		l := level{Definitions: definitions}
		if l.Level, err = consistency.LookupLevel(rung.Level); err != nil {
			return nil, err
		}
		for i := 1; i < len(c.levels); i++ {
			if consistency.Implies(c.levels[i].Level.Name, rung.Level) {
				l.impliedBy = append(l.impliedBy, i)
			}
		}
		// The claimed level need not be checked twice. A level that is defined in a file may only share the name
		// of a built-in level.
		if !pinyon.IsFile(claim) && definitions.Level.Name == rung.Level {
			l.impliedBy = append(l.impliedBy, 0)
		}
		c.levels = append(c.levels, l)
	}
	return c, nil
}

// checkAtLevel checks the history of events at c.levels[level].
func (c *checker) checkAtLevel(ctx context.Context, level int, events []Event) (r *pinyon.Result, err error) {
	h, err := historyOf(c.about, events)
	if err != nil {
		return nil, err
	}
	// One worker is enough, since the explorations check several histories at once. A Budget of -1 means no time
	// limit, so that verdicts do not depend on the speed of the machine.
	o := pinyon.Options{Definitions: c.levels[level].Definitions, Workers: 1, Budget: -1}
	o.Allow = remark.AllWarnings() // a history of a few steps tests little, and only all of them together are the test
	r, err = pinyon.CheckRaw(ctx, h, o)
	return r, cmp.Or(ctx.Err(), err)
}

// checkAllLevels returns the verdict of the history of events at each of c.levels.
func (c *checker) checkAllLevels(ctx context.Context, events []Event) ([]verdict, error) {
	verdicts := make([]verdict, len(c.levels))
	passed := func(i int) bool { return verdicts[i].kind == pinyon.Consistent || verdicts[i].kind == pinyon.Vacuous }
	for i := range c.levels {
		by := c.levels[i].impliedBy
		if j := slices.IndexFunc(by, passed); j >= 0 {
			verdicts[i] = verdicts[by[j]]
			continue
		}
		switch r, err := c.checkAtLevel(ctx, i, events); {
		case i > 0 && errors.Is(err, pinyon.ErrOptions):
			verdicts[i] = verdict{kind: pinyon.Unknown, reason: "the level does not apply to these operations"}
		case err != nil:
			return nil, fmt.Errorf("%w\n  the events were: %s", err, eventsText(events))
		case r.Kind == pinyon.Unknown:
			verdicts[i] = verdict{kind: r.Kind, reason: "some histories could not be decided"}
		default:
			verdicts[i].kind = r.Kind
		}
	}
	return verdicts, nil
}
