package cmd

import (
	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/order"
)

// An Option adds a definition to the command.
type Option struct{ register func() error }

// WithModel adds a model under its Name, or "custom" if it has none.
func WithModel[S, In, Out any](m pinyon.Model[S, In, Out]) Option {
	return Option{func() error { return pinyon.RegisterModel(m) }}
}

// WithLevel adds a consistency level under its Name.
func WithLevel(l consistency.Level) Option {
	return Option{func() error { return pinyon.RegisterLevel(l) }}
}

// WithOracle adds an oracle under its Name.
func WithOracle(o order.Oracle) Option {
	return Option{func() error { return pinyon.RegisterOracle(o) }}
}

// programName starts the commands that repeat a check or a run.
var programName = "pinyon"

// ownDoc describes a definition that has no description.
const ownDoc = "Defined by this program."
