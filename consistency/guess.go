package consistency

// This file has the strategy likeliest-start, for a history whose initial values are unknown. A model normally
// handles that by learning its state from the first read. That works only if all reads are steps of one order and
// see its current state. At other levels, the strategy guesses the initial values instead, and checks the history
// with them.

import (
	"errors"
	"fmt"

	"pinyon/engine/plan"
)

// ErrLearns is returned if the model learns its state from reads (spec.Model.Learns), the level needs a known
// state, and the state cannot be guessed.
var ErrLearns = errors.New("the level needs a fully known state, but the model learns its state from reads")

// NeedsKnownState reports whether a model cannot learn its state from reads at this level, because reads may see
// earlier states or are not all in one order.
func (l Level) NeedsKnownState() bool { return l.views != nil || l.Validity.OldStates }

// mustGuess reports whether the strategy likeliest-start applies.
func (c *checker) mustGuess() bool { return c.subject.Learns && c.level.NeedsKnownState() }

// byLikeliestStart checks the history with the likeliest initial values: for each key, the first value read that
// no write explains. A pass is a pass. A violation may be the fault of the guess, and becomes unknown.
func (c *checker) byLikeliestStart() (plan.Outcome, error) {
	c.subject = c.subject.Guessed()
	// Guessed returns the subject unchanged if it cannot guess. Only the initial values of registers can be
	// guessed.
	if c.subject.Learns {
		return plan.Outcome{}, fmt.Errorf("level %s: %w", c.level.Name, ErrLearns)
	}
	c.opts.Mute = true // an explanation would hold only for the guessed values
	o, err := c.run()
	return withoutViolations(o, "the history fails with the most likely initial values, "+
		"and others cannot be tried at this level; give the initial values with --init"), err
}
