package cmd

import (
	"context"
	"fmt"

	"pinyon"
	"pinyon/engine/phrase"
)

// writeCounterexample writes the file of --counterexample, or says why there is none.
func (a *app) writeCounterexample(ctx context.Context, path string, r *pinyon.Result) error {
	if r.Kind != pinyon.Violation {
		a.say("%s was not written: there is no violation", path)
		return nil
	}
	n, err := r.WriteCounterexample(ctx, path)
	if err != nil {
		return &status{exitFailure, fmt.Errorf("--counterexample: %w", err)}
	}
	a.say("wrote a counterexample of %s to %s", phrase.Count(n, "operation"), path)
	return nil
}
