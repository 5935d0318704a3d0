package reconsider

// This file handles a table whose times are plain numbers without a unit. They are read as nanoseconds. That gives the
// right order, but the wrong lengths of time if the unit is another. Where lengths may matter, the unit is a guess like
// any other (reading.Guess), except that to try an alternative, the file must be read again.

import (
	"context"
	"fmt"

	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	guessed "pinyon/internal/reading"
)

// guessOfUnit returns the other units that the times may have. It has no alternatives if the unit cannot matter.
func guessOfUnit(a answer) (guess guessed.Guess) {
	o := a.Options
	bare := a.Input.Imported.BareTime
	// No option shows that a model measures time if the operations give the lengths, as with a time to live.
	if bare.Text == "" || !bare.IsBesideUnits && !o.MeasuresTime() && !a.Subject.ReadsTimes {
		return guess
	}
	choice := func(unit string) guessed.Choice {
		mapping := phrase.JoinNonEmpty(",", o.Parse.Map, "unit="+unit)
		return guessed.Choice{Flag: guessed.Map, Value: mapping, Text: bare.Text + " counts " + unitNames[unit]}
	}
	// Nanoseconds are the documented default. But a Unix time of our days is evidence against that, and for one unit.
	guess.Basis = guessed.Default
	units := []string{"ms", "us", "s"}
	if bare.UnixUnit != "" {
		guess.Basis = guessed.Inferred
		units = []string{bare.UnixUnit}
	}
	for _, unit := range units {
		guess.Alternatives = append(guess.Alternatives, guessed.Alternative{
			Question: fmt.Sprintf("the unit of the times, as on line %d", bare.Line),
			Chosen:   choice("ns"), Other: choice(unit),
		})
	}
	return guess
}

var unitNames = map[string]string{"ns": "nanoseconds", "us": "microseconds", "ms": "milliseconds", "s": "seconds"}

// otherUnits returns a change for each other unit that the times may have.
func otherUnits(ctx context.Context, a answer) (changes []change) {
	if !a.Options.TriesUnits || a.Input.TwoRuns != nil { // no unit lets a request run twice
		return nil
	}
	guess := guessOfUnit(a)
	for _, alternative := range guess.Alternatives {
		c := otherReading{basis: guess.Basis, alternatives: []guessed.Alternative{alternative}, isUnit: true}.change(a)
		c.edit = func(input *interpret.Input, o *settings.Options) error {
			o.Parse.Map = alternative.Other.Value
			o.Parse.Transcript = nil
			reread, err := interpret.Load(ctx, a.Path, o)
			if err != nil { // the times cannot have that unit
				return errNotApplicable
			}
			*input = *reread
			return nil
		}
		changes = append(changes, c)
	}
	return changes
}

// compareUnits reports the first unit that gives the opposite verdict.
func compareUnits(_ context.Context, t trial) amendment {
	if !t.disagrees() {
		return amendment{}
	}
	outcome := t.reportDisagreement()
	outcome.isFinal = true
	return outcome
}
