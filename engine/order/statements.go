package order

// This file lets an oracle list what it says about a store. The list is made without a history or a level, so that a
// check can account for every item: it tests the statement, or its verdict says that it did not.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
)

// Statement is one key, rule or setting of an oracle.
type Statement struct {
	// Name identifies the statement in Rules.OmitFrom and UnusedRule.Statement.
	Name string
	// Text is the statement as its user would write it, such as "order_by: revision".
	Text string
	// About says what the statement constrains. It is 0 if the statement forbids nothing, like a soft rule.
	About Aspects
	// WriteHints and ReadHints are the hints without which it says nothing about a write, and about a read.
	WriteHints, ReadHints []string
	// IsOptional says that the user has not asked for the statement. A pass stands even if it cannot be applied.
	IsOptional bool
	// ReachesFarBack says that two operations with equal hints can break the statement without contradicting the hard
	// order of the oracle. A check that discards old operations must then remember their hints.
	ReachesFarBack bool

	_ struct{}
}

// GapsStatement is the Name of the Statement that each write has a position of its own.
const GapsStatement = "positions"

// Aspects is a set of the things that a Statement can constrain.
type Aspects uint8

// The aspects, each with the part of the Rules that carries it.
const (
	AboutOrder     Aspects = 1 << iota // hard order and findings
	AboutReads                         // which writes a read saw, as hard order says
	AboutPositions                     // Source.Positions
	AboutNumbering                     // Rules.Numberings
	AboutGaps                          // Rules.Logs

	AboutAnything = 1<<iota - 1
)

// AllStatements returns the Statements of o. An oracle that lists none makes one, which stands for all that its
// function Order adds.
func (o *Oracle) AllStatements() []Statement {
	if o.Statements == nil {
		return []Statement{{Text: "the order that its Go function gives", About: AboutAnything}}
	}
	return o.Statements
}

// OmitFrom is Omit for an omission that concerns only the Statement with the given name.
func (r *Rules) OmitFrom(statement, format string, args ...any) {
	omission := fmt.Sprintf(format, args...)
	r.Omissions = append(r.Omissions, omission)
	r.attribute(omission, statement)
}

func (r *Rules) attribute(omission, statement string) {
	if r.statementOf == nil {
		r.statementOf = map[string]string{}
	}
	r.statementOf[omission] = statement
}

// StatementOf returns the name of the Statement that an omission concerns, or "" if it may concern any.
func (r *Rules) StatementOf(omission string) string { return r.statementOf[omission] }

// WithNumberedRewrites returns the View in which the Rewrites of the oracles are writes. That is v itself if there are
// none.
func WithNumberedRewrites(v *history.View, oracles []Oracle) *history.View {
	seen := v
	for i := range oracles {
		if oracles[i].Rewrites == nil || v.Read == nil {
			continue
		}
		for _, op := range oracles[i].Rewrites(seen) {
			if seen == v {
				seen = new(*v)
				seen.Read = slices.Clone(v.Read)
				seen.Rewrite = make([]bool, v.N)
				copy(seen.Rewrite, v.Rewrite)
			}
			seen.Read[op] = false
			seen.Rewrite[op] = true
		}
	}
	return seen
}
