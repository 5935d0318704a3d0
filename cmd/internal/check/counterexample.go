package check

import (
	"context"
	"errors"
	"fmt"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline"
)

// writeCounterexample writes the file of --counterexample, or says why there is none.
func writeCounterexample(ctx context.Context, console *cli.Console, path string, r *pinyon.Result) error {
	if r.Kind != pinyon.Violation {
		console.Say("%s was not written: there is no violation", path)
		return nil
	}
	if r.Report.FirstViolation() == nil {
		console.Say("%s was not written: the violation is not one of the level", path)
		return nil
	}
	if r.Report.Stream != nil { // an interrupt is how following ends
		ctx = r.Report.Context
	}
	n, err := r.WriteCounterexample(ctx, path)
	if errors.Is(err, pipeline.ErrForgotten) {
		console.Say("%s was not written: %v", path, err)
		return nil
	}
	if err != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: fmt.Errorf("--counterexample: %w", err)}
	}
	console.Say("wrote a counterexample of %s to %s", phrase.Count(n, "operation"), path)
	return nil
}
