package simulate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/history"
)

// checker checks the histories of one protocol.
type checker struct {
	about  history.About
	levels []level // the one that gives the verdict; then, for "all", every level
}

type level struct {
	pinyon.Definitions
	impliedBy []int // earlier levels
}

// verdict is that of one history at one level.
type verdict struct {
	kind   pinyon.Kind
	reason string // why it is Unknown
}

func newChecker(name, model, claim string, initial any, o Options) (*checker, error) {
	c := &checker{about: history.About{Path: name, Untimed: true}}
	header := &c.about.Header
	if initial != nil {
		header.Initial = valueOf(initial)
	}
	if o.Level != "all" {
		claim = cmp.Or(o.Level, claim)
	}
	d, err := pinyon.Options{Model: model, Level: claim, NilRead: o.NilRead}.Resolve(&c.about)
	if err != nil {
		return nil, err
	}
	header.Model, header.Level, header.NilRead = model, claim, cmp.Or(o.NilRead, "absent")
	c.levels = []level{{Definitions: d}}
	// The empty history shows whether the settings fit together, and which levels the model has.
	empty, err := pinyon.CheckRaw(context.Background(), history.Pack(&history.Records{About: c.about}), pinyon.Options{Definitions: d, Level: o.Level})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", pinyon.ErrOptions, err)
	}
	if empty.Report.Ladder == nil {
		return c, nil
	}
	for _, rung := range empty.Report.Ladder.Rungs {
		l := level{Definitions: d}
		if l.Level, err = consistency.LookupLevel(rung.Level); err != nil {
			return nil, err
		}
		for i := 1; i < len(c.levels); i++ {
			if consistency.Implies(c.levels[i].Level.Name, rung.Level) {
				l.impliedBy = append(l.impliedBy, i)
			}
		}
		if !pinyon.IsFile(claim) && d.Level.Name == rung.Level {
			l.impliedBy = append(l.impliedBy, 0)
		}
		c.levels = append(c.levels, l)
	}
	return c, nil
}

// at checks a history at one level.
func (c *checker) at(ctx context.Context, level int, events []Event) (r *pinyon.Result, err error) {
	h, err := historyOf(c.about, events)
	if err != nil {
		return nil, err
	}
	r, err = pinyon.CheckRaw(ctx, h, pinyon.Options{Definitions: c.levels[level].Definitions, Workers: 1, Budget: -1})
	return r, cmp.Or(ctx.Err(), err)
}

// check returns the verdict at each level.
func (c *checker) check(ctx context.Context, events []Event) ([]verdict, error) {
	verdicts := make([]verdict, len(c.levels))
	passed := func(i int) bool { return verdicts[i].kind == pinyon.Consistent || verdicts[i].kind == pinyon.Vacuous }
	for i := range c.levels {
		by := c.levels[i].impliedBy
		if j := slices.IndexFunc(by, passed); j >= 0 {
			verdicts[i] = verdicts[by[j]]
			continue
		}
		switch r, err := c.at(ctx, i, events); {
		case i > 0 && errors.Is(err, pinyon.ErrOptions):
			verdicts[i] = verdict{pinyon.Unknown, "the level does not apply to these operations"}
		case err != nil:
			return nil, fmt.Errorf("%w\n  the events were: %s", err, eventsText(events))
		case r.Kind == pinyon.Unknown:
			verdicts[i] = verdict{r.Kind, "some histories could not be decided"}
		default:
			verdicts[i].kind = r.Kind
		}
	}
	return verdicts, nil
}
