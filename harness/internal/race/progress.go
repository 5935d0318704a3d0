package race

// This file words the line of progress. A terminal shows only its first 78 characters.

import (
	"fmt"
	"slices"
	"time"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// progress has the figures of that line.
type progress struct {
	// begun counts the pairs that have had a round, and racing those with a confirmed race.
	begun, racing int
	started       time.Time
	// lastRound is the number that the last round of the search is expected to have.
	lastRound int
}

// showProgress says that a round of p is about to be played, after a wait for a rate limit that may be 0. p is nil in the
// trial.
func (t *tester) showProgress(p *pair, wait time.Duration) {
	if t.Progress == nil {
		return
	}
	text := "trying the setup and each write alone"
	if p != nil {
		t.begun = max(t.begun, slices.Index(t.pairs, p)+1)
		perRound := time.Since(t.started) / time.Duration(t.roundCount)
		left := perRound*time.Duration(max(t.lastRound-t.roundCount, 1)) + wait
		text = fmt.Sprintf("%d of %d pairs begun, about %s left, %s so far; trying %s",
			t.begun, len(t.pairs), roughly(left), phrase.Count(t.racing, "race"), p.name())
	}
	if wait > 0 {
		text = WithWait(text, wait)
	}
	t.Progress(text)
}

// WithWait returns a line of progress that also says how much longer a rate limit makes the search wait.
func WithWait(line string, wait time.Duration) string {
	return "waiting " + roughly(wait) + " for a rate limit; " + line
}

// roughly rounds a time up to seconds, or to minutes if it is long.
func roughly(d time.Duration) string {
	if d > 90*time.Second {
		return fmt.Sprintf("%d min", (d+time.Minute-1)/time.Minute)
	}
	return fmt.Sprintf("%d s", (d+time.Second-1)/time.Second)
}

// estimateRounds sets lastRound, before a batch is played. Each pair that has yet to begin is expected to take as many
// rounds as the average so far, and at least the usual number.
func (t *tester) estimateRounds(batch []*round) {
	waiting := algo.Count(t.pairs, func(p *pair) bool {
		return p.concurrent == nil && p.paused == nil && !slices.ContainsFunc(batch, func(r *round) bool { return r.pair == p })
	})
	planned := t.roundCount + len(batch)
	const serialOrders = 2
	t.lastRound = planned + waiting*max(t.Rounds+serialOrders, planned/max(len(t.pairs)-waiting, 1))
}
