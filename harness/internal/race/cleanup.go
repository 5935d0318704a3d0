package race

// This file removes the data of rounds, and judges the cleanup by what the reads show afterwards. Its replies say too
// little: a redirect may be a success or a login page, and a refusal may mean that a write has removed the data.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// cleanups is what a search knows of the cleanup.
type cleanups struct {
	unremoved []*round // those that may have data
	// unmade is what the reads show for a prefix that no round has. It is nil until round 0 has been read.
	unmade []Reply
	// leftovers has an entry for each cleanupKind that the reads have judged. The entry is nil if they showed nothing.
	leftovers map[cleanupKind]*leftover
	failures  []failedCleanup
	reusesIDs bool
	// isHeldBack says that some request of the cleanup might have harmed other data.
	isHeldBack bool
}

// cleanupKind is equal for the rounds whose cleanups must have had the same effect. Only the first of them is read.
type cleanupKind struct {
	writes       string // see round.writes
	isConcurrent bool
	hasRaced     bool
	isFirst      bool   // round 0 is read before any noise is known, and so cannot be judged by a count
	outcome      string // see Removal.Outcome
}

// leftover is data that a read showed after the cleanup.
type leftover struct {
	after      *round // the first round that left it
	read       string
	transcript string // of that cleanup and that read
	rounds     int
	// hasFailure says that a request of that cleanup failed, which is reported in place of the leftover.
	hasFailure bool
}

type failedCleanup struct {
	after *round
	text  string
}

// writes names the calls of a round, as in "add+pay".
func (r *round) writes() string {
	return phrase.Join(r.Calls, "+", func(c Call) string { return c.Write })
}

// afterWrites says after which calls the cleanup of r came.
func (r *round) afterWrites() string {
	switch {
	case r.hasFailed:
		return "after a round that failed"
	case len(r.Calls) == 0:
		return "even without a write"
	}
	return "after " + r.writes()
}

// removeAll removes the data of all rounds, even after an interrupt. The latest goes first, since it may have got an id
// that the cleanup of an earlier round still names.
func (pl *player) removeAll(ctx context.Context) {
	rounds := pl.unremoved
	pl.unremoved = nil
	slices.Reverse(rounds)
	uninterrupted := context.WithoutCancel(ctx)
	removals := make([]Removal, len(rounds))
	for i, r := range rounds {
		var err error
		if removals[i], err = pl.service.Remove(uninterrupted, r.Round); err != nil {
			removals[i].Failure = err.Error()
		}
		pl.isHeldBack = pl.isHeldBack || removals[i].IsHeldBack
		pl.reusesIDs = pl.reusesIDs || removals[i].ReusesIDs
	}
	settled := time.Now().Add(pl.Settle)
	for i, r := range slices.Backward(rounds) {
		if pl.api.RemovesData {
			pl.judgeCleanup(ctx, r, removals[i], settled)
		}
		if err := pl.service.Release(uninterrupted, r.Round); err != nil {
			pl.failures = append(pl.failures, failedCleanup{r, err.Error()})
		}
	}
}

// judgeCleanup records what the cleanup of r has left. A service may take until settled to remove the data.
func (pl *player) judgeCleanup(ctx context.Context, r *round, removal Removal, settled time.Time) {
	if removal.Refusal != "" && !pl.hasLostData(r) {
		removal.Failure = cmp.Or(removal.Failure, removal.Refusal)
	}
	if removal.Failure != "" {
		pl.failures = append(pl.failures, failedCleanup{r, removal.Failure})
	}
	if r.state == nil || pl.unmade == nil { // the reads have nothing to be compared with
		return
	}
	kind := cleanupKind{r.writes(), r.IsConcurrent, r.IsConcurrent && isRace(pl.judge(r)), r.Round == 0, removal.Outcome}
	if _, isJudged := pl.leftovers[kind]; !isJudged {
		for _, until := range []time.Time{{}, settled} {
			async.Sleep(ctx, time.Until(until))
			var err error
			if r.afterCleanup, err = pl.readState(ctx, r); err != nil || r.afterCleanup == nil {
				return // a later round of this kind will be read
			}
			if pl.leftovers[kind] = pl.leftoverOf(r, removal); pl.leftovers[kind] == nil {
				break
			}
		}
	}
	if left := pl.leftovers[kind]; left != nil {
		left.rounds++
	}
}

// hasLostData reports whether the calls of r may have removed something that its setup made.
func (pl *player) hasLostData(r *round) bool {
	if r.state == nil || pl.unmade == nil {
		return len(r.Calls) > 0
	}
	for i, read := range r.state {
		full := pl.serialRounds()[0].state[i]
		isShorter := !read.IsText && countLeaves(read.value()) < countLeaves(full.value()) // a text may be a login page
		if len(r.Calls) > 0 && full.succeeded() && !RefusesCredentials(read.Status) && (!read.succeeded() || isShorter) {
			return true
		}
	}
	return false
}

// countLeaves counts the strings, numbers and booleans in a JSON value.
func countLeaves(value any) (count int) {
	switch value := value.(type) {
	case nil:
	case []any:
		for _, item := range value {
			count += countLeaves(item)
		}
	case map[string]any:
		for _, item := range value {
			count += countLeaves(item)
		}
	default:
		count = 1
	}
	return count
}

// leftoverOf returns what the reads show of r after its cleanup, or nil.
func (pl *player) leftoverOf(r *round, removal Removal) *leftover {
	for i, after := range r.afterCleanup {
		if after.succeeded() && pl.showsLeftover(r, i) {
			return &leftover{
				after: r, read: pl.api.Reads[i], transcript: removal.Transcript + after.Transcript, hasFailure: removal.Failure != "",
			}
		}
	}
	return nil
}

// showsLeftover reports whether a read that has succeeded after the cleanup of r shows some data of that round.
func (pl *player) showsLeftover(r *round, read int) bool {
	after := r.afterCleanup[read]
	unmade := pl.unmade[read]
	text := encode(after.value())
	isUnchanged := pl.areSame(after, r.state[read])
	switch {
	case strings.Count(text, "{prefix}") > strings.Count(encode(unmade.Value), "{prefix}"): // a search may quote the prefix
		return true
	case unmade.Status == 0:
		// The read needs an id. It may show the same, such as [], for a parent that is gone, so there must be an item.
		return isUnchanged && (strings.Contains(text, `"id":`) || strings.Contains(text, "{$"))
	case unmade.succeeded():
		// A read by the prefix may only count. Without a write, it must then show what it does for an unused prefix. After
		// a write, it may also show what it did after the cleanup of round 0.
		isEmpty := pl.areSame(after, pl.observe(pl.api.Reads[read], unmade, r.ended))
		if first := pl.serialRounds()[0].afterCleanup; first != nil && (len(r.Calls) > 0 || r.Round == 0) {
			isEmpty = isEmpty || pl.areSame(after, first[read])
		}
		return strings.Contains(strings.Join(unmade.Requests, " "), "{prefix}") && !isEmpty &&
			(isUnchanged || countLeaves(after.value()) == 1)
	}
	return isUnchanged && unmade.Status == http.StatusNotFound
}

var errBrokenCleanup = errors.New("the cleanup does not work")

// tryCleanup plays one round without calls, so that little data is made until the cleanup is known to work.
func (pl *player) tryCleanup(ctx context.Context) error {
	if err := pl.playOrders(ctx, [][]Call{nil}); err != nil {
		return err
	}
	first := pl.serialRounds()[0]
	hasChanged := false
	for i, after := range first.afterCleanup {
		// If the cleanup has deleted the user, the reads show nothing.
		hasChanged = hasChanged || after.Status != http.StatusUnauthorized && !pl.areSame(after, first.state[i])
	}
	// If the data is gone, a request that has failed all the same may be for something that only a write makes.
	if pl.failures != nil && (!hasChanged || pl.sortedLeftovers() != nil) {
		return errBrokenCleanup
	}
	return nil
}

// sortedLeftovers returns what was left, beginning with the rounds that have the fewest calls.
func (pl *player) sortedLeftovers() (all []*leftover) {
	for _, left := range pl.leftovers {
		if left != nil {
			all = append(all, left)
		}
	}
	algo.SortFunc(all, func(a, b *leftover) int {
		return cmp.Or(len(a.after.Calls)-len(b.after.Calls), a.after.Round-b.after.Round)
	})
	return all
}

// warningsOfHarm returns the warnings that concern the user's service, whatever the verdict.
func (pl *player) warningsOfHarm() (warnings []spec.Remark) {
	byHand := "To remove it by hand, delete everything whose name begins with " + pl.api.Prefix
	// A pair leaves whatever one of its writes leaves, which need not be said again.
	var causes []*leftover
	rounds := map[*leftover]int{}
	for _, left := range pl.sortedLeftovers() {
		explains := func(cause *leftover) bool {
			isInRound := func(c Call) bool { return slices.Contains(strings.Split(left.after.writes(), "+"), c.Write) }
			return cause.read == left.read && algo.All(cause.after.Calls, isInRound)
		}
		if left.hasFailure {
			continue
		}
		if !slices.ContainsFunc(causes, explains) {
			causes = append(causes, left)
		}
		rounds[causes[slices.IndexFunc(causes, explains)]] += left.rounds
	}
	for _, cause := range causes {
		brief := "the cleanup leaves test data " + cause.after.afterWrites()
		warnings = append(warnings, remark.DataLeft.Warning(brief, fmt.Sprintf("%s: the read %s still shows it, so the data "+
			"of %s may still be in the service. Add a request to the cleanup, or mend the one that should remove it. %s%s",
			brief, cause.read, phrase.Count(rounds[cause], "round"), byHand, cause.transcript)))
	}
	if pl.failures != nil {
		failure := slices.MinFunc(pl.failures, func(a, b failedCleanup) int { return len(a.after.Calls) - len(b.after.Calls) })
		warnings = append(warnings, remark.DataLeft.Warning("some test data may be left",
			fmt.Sprintf("the cleanup failed %s, so the data of %s may still be in the service. %s\n%s",
				failure.after.afterWrites(), phrase.Count(len(pl.failures), "round"), byHand, failure.text)))
	}
	if pl.reusesIDs && pl.api.RemovesData {
		const brief = "the service reuses ids"
		warnings = append(warnings, remark.IDsReused.Warning(brief, brief+", so a call for a row that the other call has "+
			"deleted would hit whichever row has got that id. Let nobody else create data during the search"))
	}
	return warnings
}

// leftData returns an error if some test data may be left.
func (pl *player) leftData() (err error) {
	for _, w := range pl.warningsOfHarm() {
		if remark.DataLeft.Is(w) {
			err = errors.Join(err, errors.New(w.Text))
		}
	}
	return err
}
