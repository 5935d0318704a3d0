package cmd

import (
	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/order"
)

// An Option adds a definition to the command. Flags, history headers and proofs can then refer to the
// definition by its name. A proof (the file that "pinyon check --proof" writes) holds only that name and not
// the Go code, so it must be verified by a program with the same options.
type Option struct{ register func() error }

// WithModel adds a model under its Name, or under "custom" if it has none. [pinyon.RegisterModel] says how the
// operations in a history file are decoded for it. "pinyon run" still sends the operations of its built-in
// workloads, so a model that is used there must accept those.
func WithModel[S, In, Out any](m pinyon.Model[S, In, Out]) Option {
	return Option{register: func() error { return pinyon.RegisterModel(m) }}
}

// WithLevel adds a consistency level under its Name. "pinyon check --level all" lists only the built-in levels.
// Its overall verdict, however, is for the level in the history's header, which may be the added one.
func WithLevel(l consistency.Level) Option {
	return Option{register: func() error { return pinyon.RegisterLevel(l) }}
}

// WithOracle adds an oracle under its Name.
func WithOracle(o order.Oracle) Option {
	return Option{register: func() error { return pinyon.RegisterOracle(o) }}
}

// ownDoc is what the listings show for an added definition that has no description.
const ownDoc = "Defined by this program."
