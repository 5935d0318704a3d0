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
