package pipeline

// This file handles a table whose times are plain numbers without a unit. They are read as nanoseconds. That gives the
// right order, but the wrong lengths of time if the unit is another. Where lengths may matter, the unit is a guess like
// any other (reading.Guess), except that to try an alternative, the file must be read again.

import (
	"context"
	"fmt"
	"os"
	"slices"

	"pinyon/engine/spec"
	guessed "pinyon/internal/reading"
)

// mapFlag is the flag that states a unit.
const mapFlag guessed.Flag = "map"

// canReadAgain reports whether the history at path comes from files, and not from a pipe or from memory.
func (o *Options) canReadAgain(path string) bool {
	isOther := func(path string) bool {
		info, err := os.Stat(path)
		return path == "-" || err != nil || !info.Mode().IsRegular()
	}
	return o.Parse.Content == nil && !isOther(path) && !slices.ContainsFunc(o.Together, isOther)
}

// guessOfUnit returns the other units that the times may have. It has no alternatives if the unit cannot matter.
func (input *Input) guessOfUnit(o *Options) (guess guessed.Guess) {
	bare := input.imported.BareTime
	if bare.Text == "" || !bare.IsBesideUnits && !o.measuresTime() {
		return guess
	}
	choice := func(unit string) guessed.Choice {
		mapping := "unit=" + unit
		if o.Parse.Map != "" {
			mapping = o.Parse.Map + "," + mapping
		}
		return guessed.Choice{Flag: mapFlag, Value: mapping, Text: bare.Text + " counts " + unitNames[unit]}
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

// tryOtherUnits checks the file at path again with each other unit that its times may have. If one gives the opposite
// verdict, or none within the budget, it returns an error or adds a warning, as tryOtherReadings does.
func (r *Result) tryOtherUnits(ctx context.Context, path string, input *Input, o *Options) error {
	first := r.Report.Verdict
	if !o.triesUnits {
		return nil
	}
	guess := input.guessOfUnit(o)
	for _, alternative := range guess.Alternatives {
		other := otherReading{basis: guess.Basis, alternatives: []guessed.Alternative{alternative}}
		verdict := first // a wrong unit may well be why the first check was undecided
		var err error
		if first.Kind != spec.Unknown {
			verdict, err = r.checkWithMapping(ctx, path, *o, alternative.Other.Value)
		}
		switch {
		case err != nil:
			r.warn(other.untriedWarning("ended in an error (" + err.Error() + ")"))
			return nil
		case verdict == nil: // the times cannot have that unit
		case verdict.Kind == spec.Unknown:
			r.warn(other.untriedWarning("ran out of budget"))
			return nil
		case (verdict.Kind == spec.Violation) != (first.Kind == spec.Violation):
			return r.reportDisagreement(other, verdict)
		}
	}
	return nil
}

// checkWithMapping returns the verdict on the file at path with another mapping, or nil if it cannot be read with that.
func (r *Result) checkWithMapping(ctx context.Context, path string, o Options, mapping string) (*spec.Verdict, error) {
	o.Parse.Map = mapping
	o.Parse.Transcript = nil
	reread, err := Load(ctx, path, &o)
	if err != nil {
		return nil, nil
	}
	return r.checkUnder(ctx, reread, o, otherReading{})
}
