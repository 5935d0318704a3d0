package race

// This file plays rounds, and keeps what they have shown.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// round is a Plan with its results.
type round struct {
	Plan
	pair    *pair // for which it was played, or nil in the trial
	gap     gap   // in which it has its Pause
	ended   time.Time
	hasHung bool           // a concurrent call has timed out, as that write never had in a serial round
	replies []*observation // one for each call
	state   []*observation // one for each read; nil until the data has been read
	// hasFailed says that its setup has failed, or that a call was held back.
	hasFailed bool
	// isCopy says that it only tests for crowding. Its second call then waits for no job, since that would ease a queue.
	isCopy bool
	// laterStates are what further reads of a suspicious round have shown. It is right if any state is.
	laterStates [][]*observation
	// afterCleanup is what the reads have shown after the cleanup, if they were made.
	afterCleanup []*observation

	repetitions        map[*noise]repetition // see tester.repetitionsAcrossCalls
	repetitionsVersion int
}

func (r *round) hasTransientError() bool {
	return slices.ContainsFunc(r.replies, (*observation).mayBeTransient)
}

// addToPair keeps a concurrent round.
func (r *round) addToPair() {
	if r.Pause != nil {
		r.pair.paused = append(r.pair.paused, r)
	} else {
		r.pair.concurrent = append(r.pair.concurrent, r)
	}
}

func (r *round) isThrottled() bool { return slices.ContainsFunc(r.replies, (*observation).isThrottled) }

// orderKey is equal for two serial orders that make the same requests.
func (t *tester) orderKey(calls []Call) string {
	return phrase.Join(calls, " ", func(c Call) string {
		if slices.Contains(t.api.Writes, Write{Name: c.Write, DependsOnClient: false}) {
			c.Client = 0
		}
		return fmt.Sprintf("%q%d", c.Write, c.Client)
	})
}

// serialRounds returns the rounds that have made these calls one after the other.
func (t *tester) serialRounds(calls ...Call) []*round { return t.serial[t.orderKey(calls)] }

// addSerial keeps a serial round, and compares it with an earlier one whose calls ended in the same way.
func (t *tester) addSerial(r *round) {
	earlier := t.serialRounds(r.Calls...)
	t.serial[t.orderKey(r.Calls)] = append(earlier, r)
	endedAlike := func(other *round) bool { return slices.EqualFunc(r.replies, other.replies, haveSameSource) }
	// A chance error may come before or after the effect, which must not make that effect noise.
	if r.hasTransientError() && (len(earlier) < 3 || !algo.All(earlier, endedAlike)) {
		return
	}
	for _, other := range slices.Backward(earlier) {
		if endedAlike(other) {
			t.learnNoise(r.replies, other.replies)
			if learnRepetitions(t.repetitionsAcrossCalls(r), t.repetitionsAcrossCalls(other)) {
				t.noiseVersion++
			}
			if t.learnNoise(r.state, other.state) && r.pair != nil {
				r.pair.hasNewNoise = true
			}
			break
		}
	}
}

// playBatch plays some rounds, reads their data, and removes it. It keeps what it has found even after an error.
//
// Some databases, such as SQLite, give the id of a deleted row to the next one. A round whose calls have deleted a row
// would then read the data of a later round. It is played again, and from then on no setup follows those writes until
// their round has been read.
func (t *tester) playBatch(ctx context.Context, batch []*round) error {
	hasHung := map[*pair]bool{}
	for len(batch) > 0 {
		end := min(len(batch), t.batchSize)
		if at := slices.IndexFunc(batch[:end], t.mayFreeIDs); at >= 0 {
			end = at + 1
		}
		left, err := t.playTogether(ctx, batch[:end], hasHung)
		for _, r := range left.displaced {
			for _, call := range r.Calls {
				t.freesIDs[call.Write] = true
			}
			if err == nil {
				_, err = t.playTogether(ctx, []*round{r.again()}, hasHung)
			}
		}
		if err == nil && t.isHeldBack {
			err = errBrokenCleanup
		}
		for _, d := range left.doubts {
			if err == nil {
				err = t.settleDoubt(ctx, d)
			}
		}
		if err != nil {
			return err
		}
		batch = slices.Concat(algo.Map(left.unplayed, (*round).again), batch[end:])
	}
	return nil
}

// again returns a round with the plan of r that has yet to be played.
func (r *round) again() *round { return &round{Plan: r.Plan, pair: r.pair, gap: r.gap} }

// unfinished is what is left to do after some rounds have had their data at the same time.
type unfinished struct {
	displaced []*round // they could not be read, because a later one got their ids
	unplayed  []*round // the setup of the first of them failed, perhaps because of a quota
	doubts    []doubt
}

func (t *tester) mayFreeIDs(r *round) bool {
	return slices.ContainsFunc(r.Calls, func(c Call) bool { return t.freesIDs[c.Write] })
}

// playTogether is playBatch for rounds that have their data at the same time.
func (t *tester) playTogether(ctx context.Context, batch []*round, hasHung map[*pair]bool) (left unfinished, _ error) {
	defer t.removeAll(ctx)
	var played []*round
	made := 0 // the rounds that have data
	for i, r := range batch {
		if r.IsConcurrent && hasHung[r.pair] { // each further one might cost a timeout, so first see if it is needed
			continue
		}
		if r.pair != nil && r.pair.isThrottled() {
			continue
		}
		err := t.play(ctx, r)
		if _, isOfSetup := errors.AsType[SetupError](err); isOfSetup && made > 0 {
			t.lowerBatchSize(made, "the setup failed")
			left.unplayed = batch[i:]
			break
		} else if err != nil {
			return left, err
		}
		made++
		if r.pair != nil && r.isThrottled() {
			continue
		}
		if err := t.noteTimeouts(r); err != nil {
			return left, err
		}
		switch {
		case r.hasHung: // the service may be unable to answer the reads
			hasHung[r.pair] = true
			r.addToPair()
		case r.Pause != nil && r.pauseOutcome() == Missed: // one call may have overtaken the job of the other, which is no race
			r.addToPair()
		default:
			played = append(played, r)
		}
	}
	for _, r := range played {
		async.Sleep(ctx, time.Until(r.ended.Add(t.Settle)))
		var err error
		if r.state, err = t.readState(ctx, r); err != nil {
			return left, err
		}
		if r.state == nil {
			left.displaced = append(left.displaced, r)
		} else if !r.IsConcurrent {
			if d := t.doubtAbout(r); d != nil {
				left.doubts = append(left.doubts, *d)
			}
			t.addSerial(r)
		}
		if r.Round == 0 {
			if t.unmade, err = t.service.Read(context.WithoutCancel(ctx), Unmade); err != nil {
				return left, err
			}
		}
	}
	played = slices.DeleteFunc(played, func(r *round) bool { return r.state == nil })
	if err := t.addConcurrent(ctx, played); err != nil {
		return left, err
	}
	doubts, err := t.doubtAboutRaces(ctx, played)
	left.doubts = append(left.doubts, doubts...)
	if err != nil || left.doubts == nil {
		return left, err
	}
	return left, t.awaitBacklog(ctx, played)
}

// noteTimeouts sets r.hasHung. It returns an error if a write that has hung now times out by itself too, since such
// serial rounds would excuse a lasting deadlock.
func (t *tester) noteTimeouts(r *round) error {
	for i, call := range r.Calls {
		if !r.replies[i].TimedOut {
			continue
		}
		if t.firstTimeout[call.Write] == nil {
			t.firstTimeout[call.Write] = r
		}
		first := t.firstTimeout[call.Write]
		if first.IsConcurrent && !r.IsConcurrent {
			return fmt.Errorf("since %s hung in %s, it gets no reply even by itself", call.Write, first.pair.name())
		}
		r.hasHung = r.hasHung || first.IsConcurrent
	}
	return nil
}

// tries is how often a setup or a read is made before its failure counts, and pause is the time between two tries.
const (
	tries = 3
	pause = 200 * time.Millisecond
)

// play makes the data and the calls of a round. If the setup fails, or a rate limit keeps a call from the application,
// it tries again with fresh data.
func (t *tester) play(ctx context.Context, r *round) error {
	for try := 1; ctx.Err() == nil; try++ {
		t.showProgress(r.pair, 0)
		r.Round = t.roundCount
		if !r.isCopy {
			r.Settle = t.Settle
		}
		t.roundCount++
		// An interrupt does not cut a request off, or the cleanup might overtake it.
		replies, err := t.service.Play(context.WithoutCancel(ctx), r.Plan)
		r.ended = time.Now()
		r.hasFailed = err != nil
		r.replies = nil
		var asked time.Duration // by a rate limit
		for i, reply := range replies {
			r.replies = append(r.replies, t.observe(r.Calls[i].Write, reply, r.ended))
			asked = max(asked, reply.RetryAfter)
		}
		if err == nil {
			t.latest = r.pair
		}
		// In the trial, the likely cause of an error is a mistake in the file, unless the same setup has worked before.
		_, isOfSetup := errors.AsType[SetupError](err)
		isLast := try >= tries || r.pair == nil && err != nil && (!isOfSetup || r.Round == 0) || asked > LongestWait
		if r.pair != nil && r.isThrottled() {
			r.pair.throttledRounds++
			if asked > LongestWait {
				r.pair.throttledRounds = mostThrottledRounds
			}
			isLast = r.pair.isThrottled()
		}
		if isLast || err == nil && !r.isThrottled() {
			t.unremoved = append(t.unremoved, r)
			return err
		}
		t.unremoved = append(t.unremoved, new(*r))
		// The setup uses up some of what the limit allows after a wait, so a later try waits longer.
		wait := min(time.Duration(try)*asked, LongestWait)
		t.showProgress(r.pair, wait)
		async.Sleep(ctx, max(wait, pause))
	}
	return ctx.Err()
}

// addConcurrent keeps the concurrent rounds of a batch that has been read. It reads a suspicious one again, because the
// damage of a race stays, unlike a field that only some replies have.
func (t *tester) addConcurrent(ctx context.Context, batch []*round) error {
	hasSuspicion := false
	for _, r := range batch {
		if !r.IsConcurrent {
			continue
		}
		for try := 1; try < tries && t.judge(r).finding.isRace(); try++ {
			hasSuspicion = true
			later, err := t.readState(ctx, r)
			if err != nil {
				return err
			}
			r.laterStates = append(r.laterStates, later)
		}
		r.addToPair()
	}
	// A second read of the oldest serial round shows the fields that change by themselves, such as an age in seconds.
	if at := slices.IndexFunc(batch, func(r *round) bool { return !r.IsConcurrent }); at >= 0 && hasSuspicion {
		later, err := t.readState(ctx, batch[at])
		if err != nil {
			return err
		}
		t.learnNoise(batch[at].state, later)
	}
	return nil
}

// readState performs the reads of a round. Of one that fails, only the status counts.
func (t *tester) readState(ctx context.Context, r *round) (state []*observation, err error) {
	var reads []Reply
	for try := 1; ; try++ {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if reads, err = t.service.Read(context.WithoutCancel(ctx), r.Round); err != nil {
			return nil, err
		}
		if try == tries || algo.All(reads, func(read Reply) bool { return !read.mayBeTransient() }) {
			break
		}
		async.Sleep(ctx, pause)
	}
	for i, read := range reads {
		if read.Status == 0 || IsRateLimit(read.Status, read.RetryAfter) { // that says nothing about the data
			return nil, fmt.Errorf("the read %s failed %d times: %s%s", t.api.Reads[i], tries, read.Error, read.Transcript)
		}
		if !read.succeeded() {
			read.Value = nil
		}
		state = append(state, t.observe(t.api.Reads[i], read, r.ended))
	}
	return state, nil
}
