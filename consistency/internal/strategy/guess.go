package strategy

// This file has the strategy likeliest-start, for a history whose initial values are unknown. A model normally
// handles that by learning its state from the first read. That works only if all reads are steps of one order and
// see its current state. At other levels, the question has the likeliest initial values instead.

import (
	"pinyon/engine/plan"
)

// mustGuess reports whether the strategy likeliest-start applies.
func (c *checker) mustGuess() bool { return c.question.GuessesStart && !c.triesLikeliestStart }

// byLikeliestStart checks the history with the likeliest initial values: for each key, the first value read that
// no write explains. A pass is a pass. A violation may be the fault of the guess, and becomes unknown.
func (c *checker) byLikeliestStart() (plan.Outcome, error) {
	c.triesLikeliestStart = true
	c.opts.Mute = true // an explanation would hold only for the guessed values
	o, err := c.run()
	return withoutViolations(o, "the history fails with the most likely initial values, "+
		"and others cannot be tried at this level; give the initial values with --init"), err
}
