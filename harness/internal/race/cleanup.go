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
func (t *tester) removeAll(ctx context.Context) {
	rounds := t.unremoved
	t.unremoved = nil
	slices.Reverse(rounds)
	uninterrupted := context.WithoutCancel(ctx)
	removals := make([]Removal, len(rounds))
	for i, r := range rounds {
		var err error
		if removals[i], err = t.service.Remove(uninterrupted, r.Round); err != nil {
			removals[i].Failure = err.Error()
		}
		t.isHeldBack = t.isHeldBack || removals[i].IsHeldBack
		t.reusesIDs = t.reusesIDs || removals[i].ReusesIDs
	}
	settled := time.Now().Add(t.Settle)
	for i, r := range slices.Backward(rounds) {
		if t.api.RemovesData {
			t.judgeCleanup(ctx, r, removals[i], settled)
		}
		if err := t.service.Release(uninterrupted, r.Round); err != nil {
			t.failures = append(t.failures, failedCleanup{r, err.Error()})
		}
	}
}

// judgeCleanup records what the cleanup of r has left. A service may take until settled to remove the data.
func (t *tester) judgeCleanup(ctx context.Context, r *round, removal Removal, settled time.Time) {
	if removal.Refusal != "" && !t.hasLostData(r) {
		removal.Failure = cmp.Or(removal.Failure, removal.Refusal)
	}
	if removal.Failure != "" {
		t.failures = append(t.failures, failedCleanup{r, removal.Failure})
	}
	if r.state == nil || t.unmade == nil { // the reads have nothing to be compared with
		return
	}
	kind := cleanupKind{r.writes(), r.IsConcurrent, r.IsConcurrent && isRace(t.judge(r)), r.Round == 0, removal.Outcome}
	if _, isJudged := t.leftovers[kind]; !isJudged {
		for _, until := range []time.Time{{}, settled} {
			async.Sleep(ctx, time.Until(until))
			var err error
			if r.afterCleanup, err = t.readState(ctx, r); err != nil || r.afterCleanup == nil {
				return // a later round of this kind will be read
			}
			if t.leftovers[kind] = t.leftoverOf(r, removal); t.leftovers[kind] == nil {
				break
			}
		}
	}
	if left := t.leftovers[kind]; left != nil {
		left.rounds++
	}
}

// hasLostData reports whether the calls of r may have removed something that its setup made.
func (t *tester) hasLostData(r *round) bool {
	if r.state == nil || t.unmade == nil {
		return len(r.Calls) > 0
	}
	for i, read := range r.state {
		full := t.serialRounds()[0].state[i]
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
func (t *tester) leftoverOf(r *round, removal Removal) *leftover {
	for i, after := range r.afterCleanup {
		if after.succeeded() && t.showsLeftover(r, i) {
			return &leftover{
				after: r, read: t.api.Reads[i], transcript: removal.Transcript + after.Transcript, hasFailure: removal.Failure != "",
			}
		}
	}
	return nil
}

// showsLeftover reports whether a read that has succeeded after the cleanup of r shows some data of that round.
func (t *tester) showsLeftover(r *round, read int) bool {
	after := r.afterCleanup[read]
	unmade := t.unmade[read]
	text := encode(after.value())
	isUnchanged := t.areSame(after, r.state[read])
	switch {
	case strings.Count(text, "{prefix}") > strings.Count(encode(unmade.Value), "{prefix}"): // a search may quote the prefix
		return true
	case unmade.Status == 0:
		// The read needs an id. It may show the same, such as [], for a parent that is gone, so there must be an item.
		return isUnchanged && (strings.Contains(text, `"id":`) || strings.Contains(text, "{$"))
	case unmade.succeeded():
		// A read by the prefix may only count. Without a write, it must then show what it does for an unused prefix. After
		// a write, it may also show what it did after the cleanup of round 0.
		isEmpty := t.areSame(after, t.observe(t.api.Reads[read], unmade, r.ended))
		if first := t.serialRounds()[0].afterCleanup; first != nil && (len(r.Calls) > 0 || r.Round == 0) {
			isEmpty = isEmpty || t.areSame(after, first[read])
		}
		return strings.Contains(strings.Join(unmade.Requests, " "), "{prefix}") && !isEmpty &&
			(isUnchanged || countLeaves(after.value()) == 1)
	}
	return isUnchanged && unmade.Status == http.StatusNotFound
}

var errBrokenCleanup = errors.New("the cleanup does not work")

// tryCleanup plays one round without calls, so that little data is made until the cleanup is known to work.
func (t *tester) tryCleanup(ctx context.Context) error {
	if err := t.playOrders(ctx, [][]Call{nil}); err != nil {
		return err
	}
	first := t.serialRounds()[0]
	hasChanged := false
	for i, after := range first.afterCleanup {
		// If the cleanup has deleted the user, the reads show nothing.
		hasChanged = hasChanged || after.Status != http.StatusUnauthorized && !t.areSame(after, first.state[i])
	}
	// If the data is gone, a request that has failed all the same may be for something that only a write makes.
	if t.failures != nil && (!hasChanged || t.sortedLeftovers() != nil) {
		return errBrokenCleanup
	}
	return nil
}

// sortedLeftovers returns what was left, beginning with the rounds that have the fewest calls.
func (t *tester) sortedLeftovers() (all []*leftover) {
	for _, left := range t.leftovers {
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
func (t *tester) warningsOfHarm() (warnings []spec.Remark) {
	byHand := "To remove it by hand, delete everything whose name begins with " + t.api.Prefix
	// A pair leaves whatever one of its writes leaves, which need not be said again.
	var causes []*leftover
	rounds := map[*leftover]int{}
	for _, left := range t.sortedLeftovers() {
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
	if t.failures != nil {
		failure := slices.MinFunc(t.failures, func(a, b failedCleanup) int { return len(a.after.Calls) - len(b.after.Calls) })
		warnings = append(warnings, remark.DataLeft.Warning("some test data may be left",
			fmt.Sprintf("the cleanup failed %s, so the data of %s may still be in the service. %s\n%s",
				failure.after.afterWrites(), phrase.Count(len(t.failures), "round"), byHand, failure.text)))
	}
	if t.reusesIDs && t.api.RemovesData {
		const brief = "the service reuses ids"
		warnings = append(warnings, remark.IDsReused.Warning(brief, brief+", so a call for a row that the other call has "+
			"deleted would hit whichever row has got that id. Let nobody else create data during the search"))
	}
	return warnings
}

// leftData returns an error if some test data may be left.
func (t *tester) leftData() (err error) {
	for _, w := range t.warningsOfHarm() {
		if remark.DataLeft.Is(w) {
			err = errors.Join(err, errors.New(w.Text))
		}
	}
	return err
}
