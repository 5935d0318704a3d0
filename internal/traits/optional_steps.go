package traits

// This file lets an explanation tell a model program that no verdict depends on the steps that it asks for.

import "context"

type optionalStepsKey struct{}

// WithOptionalSteps returns a context for such steps. A program that breaks down in one of them is started again, and
// its earlier answers still count.
func WithOptionalSteps(ctx context.Context) context.Context {
	return context.WithValue(ctx, optionalStepsKey{}, true)
}

// HasOptionalSteps reports whether ctx comes from WithOptionalSteps.
func HasOptionalSteps(ctx context.Context) bool { return ctx.Value(optionalStepsKey{}) != nil }

// Breakdown is the error of a program that has exited, hung or broken the protocol. Unlike an error that the program
// replies with, it costs a restart.
type Breakdown string

func (b Breakdown) Error() string { return string(b) }
