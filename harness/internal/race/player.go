package race

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
)

// This file plays rounds. The player alone talks to the service, and adds what it sees to the evidence.

// A player has the state that outlasts the evidence, which is dropped if the rounds have disturbed each other.
type player struct {
	Options
	service Service
	*evidence
	cleanups
	crowding
	progress
	// freesIDs has the writes after which the service has given out an id again; see playBatch.
	freesIDs   map[string]bool
	latest     *pair // whose calls were made last
	roundCount int
	hasWarned  bool // see warnEarly
}

func newPlayer(service Service, o Options) *player {
	return &player{
		Options: o, service: service, freesIDs: map[string]bool{},
		cleanups: cleanups{leftovers: map[cleanupKind]*leftover{}},
		crowding: crowding{batchSize: roundsPerBatch, isNoise: map[field]bool{}},
		progress: progress{started: time.Now()},
	}
}

// playBatch plays some rounds, reads their data, and removes it. It keeps what it has found even after an error.
//
// Some databases, such as SQLite, give the id of a deleted row to the next one. A round whose calls have deleted a row
// would then read the data of a later round. It is played again, and from then on no setup follows those writes until
// their round has been read.
func (pl *player) playBatch(ctx context.Context, batch []*round) error {
	hasHung := map[*pair]bool{}
	for len(batch) > 0 {
		end := min(len(batch), pl.batchSize)
		if at := slices.IndexFunc(batch[:end], pl.mayFreeIDs); at >= 0 {
			end = at + 1
		}
		left, err := pl.playTogether(ctx, batch[:end], hasHung)
		for _, r := range left.displaced {
			for _, call := range r.Calls {
				pl.freesIDs[call.Write] = true
			}
			if err == nil {
				_, err = pl.playTogether(ctx, []*round{r.again()}, hasHung)
			}
		}
		if err == nil && pl.isHeldBack {
			err = errBrokenCleanup
		}
		for _, d := range left.doubts {
			if err == nil {
				err = pl.settleDoubt(ctx, d)
			}
		}
		if err != nil {
			return err
		}
		batch = slices.Concat(algo.Map(left.unplayed, (*round).again), batch[end:])
	}
	return nil
}

// unfinished is what is left to do after some rounds have had their data at the same time.
type unfinished struct {
	displaced []*round // they could not be read, because a later one got their ids
	unplayed  []*round // the setup of the first of them failed, perhaps because of a quota
	doubts    []doubt
}

func (pl *player) mayFreeIDs(r *round) bool {
	return slices.ContainsFunc(r.Calls, func(c Call) bool { return pl.freesIDs[c.Write] })
}

// playTogether is playBatch for rounds that have their data at the same time.
func (pl *player) playTogether(ctx context.Context, batch []*round, hasHung map[*pair]bool) (left unfinished, _ error) {
	defer pl.removeAll(ctx)
	var played []*round
	made := 0 // the rounds that have data
	for i, r := range batch {
		if r.IsConcurrent && hasHung[r.pair] { // each further one might cost a timeout, so first see if it is needed
			continue
		}
		if r.pair != nil && r.pair.isThrottled() {
			continue
		}
		err := pl.play(ctx, r)
		if isSetupError(err) && made > 0 {
			pl.lowerBatchSize(made, nil)
			left.unplayed = batch[i:]
			break
		} else if err != nil {
			return left, err
		}
		made++
		if r.pair != nil && r.isThrottled() {
			continue
		}
		if err := pl.noteTimeouts(r); err != nil {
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
		async.Sleep(ctx, time.Until(r.ended.Add(pl.Settle)))
		var err error
		if r.state, err = pl.readState(ctx, r); err != nil {
			return left, err
		}
		if r.state == nil {
			left.displaced = append(left.displaced, r)
		} else if !r.IsConcurrent {
			if d := pl.doubtAbout(r); d != nil {
				left.doubts = append(left.doubts, *d)
			}
			pl.addSerial(r)
		}
		if r.Round == 0 {
			if pl.unmade, err = pl.service.Read(context.WithoutCancel(ctx), Unmade); err != nil {
				return left, err
			}
		}
	}
	played = slices.DeleteFunc(played, func(r *round) bool { return r.state == nil })
	if err := pl.addConcurrent(ctx, played); err != nil {
		return left, err
	}
	doubts, err := pl.doubtAboutRaces(ctx, played)
	left.doubts = append(left.doubts, doubts...)
	if err != nil || left.doubts == nil {
		return left, err
	}
	return left, pl.awaitBacklog(ctx, played)
}

// tries is how often a setup or a read is made before its failure counts, and pause is the time between two tries.
const (
	tries = 3
	pause = 200 * time.Millisecond
)

// play makes the data and the calls of a round. If the setup fails, or a rate limit keeps a call from the application,
// it tries again with fresh data.
func (pl *player) play(ctx context.Context, r *round) error {
	for try := 1; ctx.Err() == nil; try++ {
		pl.showProgress(r.pair, 0)
		r.Round = pl.roundCount
		if !r.isCopy {
			r.Settle = pl.Settle
		}
		pl.roundCount++
		// An interrupt does not cut a request off, or the cleanup might overtake it.
		replies, err := pl.service.Play(context.WithoutCancel(ctx), r.Plan)
		r.ended = time.Now()
		r.hasFailed = err != nil
		r.replies = nil
		var asked time.Duration // by a rate limit
		for i, reply := range replies {
			if reply.Log != nil {
				r.keepLog(reply.Log)
				reply.Log = nil
			}
			r.replies = append(r.replies, pl.observe(r.Calls[i].Write, reply, r.ended))
			asked = max(asked, reply.RetryAfter)
		}
		if err == nil {
			pl.latest = r.pair
		}
		// In the trial, the likely cause of an error is a mistake in the file, unless the same setup has worked before.
		isLast := try >= tries || r.pair == nil && err != nil && (!isSetupError(err) || r.Round == 0) || asked > LongestWait
		if r.pair != nil && r.isThrottled() {
			r.pair.throttledRounds++
			if asked > LongestWait {
				r.pair.throttledRounds = mostThrottledRounds
			}
			isLast = r.pair.isThrottled()
		}
		if isLast || err == nil && !r.isThrottled() {
			pl.unremoved = append(pl.unremoved, r)
			return err
		}
		pl.unremoved = append(pl.unremoved, new(*r))
		// The setup uses up some of what the limit allows after a wait, so a later try waits longer.
		wait := min(time.Duration(try)*asked, LongestWait)
		pl.showProgress(r.pair, wait)
		async.Sleep(ctx, max(wait, pause))
	}
	return ctx.Err()
}

// addConcurrent keeps the concurrent rounds of a batch that has been read. It reads a suspicious one again, because the
// damage of a race stays, unlike a field that only some replies have.
func (pl *player) addConcurrent(ctx context.Context, batch []*round) error {
	hasSuspicion := false
	for _, r := range batch {
		if !r.IsConcurrent {
			continue
		}
		for try := 1; try < tries && pl.judge(r).finding.isRace(); try++ {
			hasSuspicion = true
			later, err := pl.readState(ctx, r)
			if err != nil {
				return err
			}
			r.laterStates = append(r.laterStates, later)
		}
		r.addToPair()
	}
	// A second read of the oldest serial round shows the fields that change by themselves, such as an age in seconds.
	if at := slices.IndexFunc(batch, func(r *round) bool { return !r.IsConcurrent }); at >= 0 && hasSuspicion {
		later, err := pl.readState(ctx, batch[at])
		if err != nil {
			return err
		}
		pl.learnNoise(batch[at].state, later)
	}
	return nil
}

// readState performs the reads of a round. Of one that fails, only the status counts.
func (pl *player) readState(ctx context.Context, r *round) (state []*observation, err error) {
	var reads []Reply
	for try := 1; ; try++ {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if reads, err = pl.service.Read(context.WithoutCancel(ctx), r.Round); err != nil {
			return nil, err
		}
		if try == tries || algo.All(reads, func(read Reply) bool { return !read.mayBeTransient() }) {
			break
		}
		async.Sleep(ctx, pause)
	}
	for i, read := range reads {
		if read.Status == 0 || IsRateLimit(read.Status, read.RetryAfter) { // that says nothing about the data
			return nil, fmt.Errorf("the read %s failed %d times: %s%s", pl.api.Reads[i], tries, read.Error, read.Transcript)
		}
		if !read.succeeded() {
			read.Value = nil
		}
		state = append(state, pl.observe(pl.api.Reads[i], read, r.ended))
	}
	return state, nil
}
