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
func (pl *player) showProgress(p *pair, wait time.Duration) {
	if pl.Progress == nil {
		return
	}
	text := "trying the setup and each write alone"
	if p != nil {
		pl.begun = max(pl.begun, slices.Index(pl.pairs, p)+1)
		perRound := time.Since(pl.started) / time.Duration(pl.roundCount)
		left := perRound*time.Duration(max(pl.lastRound-pl.roundCount, 1)) + wait
		text = fmt.Sprintf("%d of %d pairs begun, about %s left, %s so far; trying %s",
			pl.begun, len(pl.pairs), roughly(left), phrase.Count(pl.racing, "race"), p.name())
	}
	if wait > 0 {
		text = WithWait(text, wait)
	}
	pl.Progress(text)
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

// updateProgress sets the figures before a batch is played. Each pair that has yet to begin is expected to take as many
// rounds as the average so far, and at least the usual number.
func (pl *player) updateProgress(batch []*round) {
	pl.racing = algo.Count(pl.pairs, func(p *pair) bool {
		s := pl.standingOf(p)
		return s.isConfirmed(fewestRaces) || s.confirmedSite() != nil
	})
	waiting := algo.Count(pl.pairs, func(p *pair) bool {
		return p.concurrent == nil && p.paused == nil && !slices.ContainsFunc(batch, func(r *round) bool { return r.pair == p })
	})
	planned := pl.roundCount + len(batch)
	const serialOrders = 2
	pl.lastRound = planned + waiting*max(pl.Rounds+serialOrders, planned/max(len(pl.pairs)-waiting, 1))
}
