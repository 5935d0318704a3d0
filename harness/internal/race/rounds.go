package race

// This file plays rounds, and keeps what they have shown.

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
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
	// laterStates are what further reads of a suspicious round have shown. It is right if any state is.
	laterStates [][]*observation
	// afterCleanup is what the reads have shown after the cleanup, if they were made.
	afterCleanup []*observation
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

// observation is a reply, with the noise of all replies that have its operation and its status.
type observation struct {
	Reply
	noise *noise

	text        string // see tester.textOf
	textVersion int
}

// source names the replies that share their noise.
type source struct {
	operation string
	status    int
	succeeded bool
}

// observe keeps a reply of a round that was played at the given time.
func (t *tester) observe(operation string, r Reply, played time.Time) *observation {
	r.Value = withMoments(r.Value, played)
	from := source{operation: operation, status: r.Status, succeeded: r.succeeded()}
	if t.noise[from] == nil {
		t.noise[from] = &noise{}
	}
	return &observation{Reply: r, noise: t.noise[from]}
}

// textOf returns the value of o without its noise.
func (t *tester) textOf(o *observation) string {
	if o.text == "" || o.textVersion != t.noiseVersion {
		var repetitions []string
		for _, one := range repetitionsIn(o) {
			repetitions = append(repetitions, one.path+string(one.text))
		}
		o.text = encode(o.noise.without(o.Value)) + strings.Join(algo.Sorted(repetitions), "")
		o.textVersion = t.noiseVersion
	}
	return o.text
}

// haveSameSource reports whether two replies have the same operation and status, and both or neither succeeded.
func haveSameSource(a, b *observation) bool { return a.noise == b.noise }

func (t *tester) areSame(a, b *observation) bool {
	return haveSameSource(a, b) && t.textOf(a) == t.textOf(b)
}

// learnNoise takes all that differs between two lists of replies for noise.
func (t *tester) learnNoise(xs, ys []*observation) (hasLearned bool) {
	for i, x := range xs {
		if !haveSameSource(x, ys[i]) || t.areSame(x, ys[i]) {
			continue
		}
		x.noise.learn([]any{x.Value}, []any{ys[i].Value})
		learnRepetitions(repetitionsIn(x), repetitionsIn(ys[i]))
		t.noiseVersion++
		hasLearned = true
	}
	return hasLearned
}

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
			if learnRepetitions(r.repetitionsAcrossCalls(), other.repetitionsAcrossCalls()) {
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
		end := len(batch)
		if at := slices.IndexFunc(batch, t.mayFreeIDs); at >= 0 {
			end = at + 1
		}
		displaced, err := t.playTogether(ctx, batch[:end], hasHung)
		for _, r := range displaced {
			for _, call := range r.Calls {
				t.freesIDs[call.Write] = true
			}
			if err == nil {
				_, err = t.playTogether(ctx, []*round{{Plan: r.Plan, pair: r.pair, gap: r.gap}}, hasHung)
			}
		}
		if err == nil && t.isHeldBack {
			err = errBrokenCleanup
		}
		if err != nil {
			return err
		}
		batch = batch[end:]
	}
	return nil
}

func (t *tester) mayFreeIDs(r *round) bool {
	return slices.ContainsFunc(r.Calls, func(c Call) bool { return t.freesIDs[c.Write] })
}

// playTogether is playBatch for rounds that have their data at the same time. It returns those that could not be read,
// because a later one got their ids.
func (t *tester) playTogether(ctx context.Context, batch []*round, hasHung map[*pair]bool) (displaced []*round, _ error) {
	defer t.removeAll(ctx)
	var played []*round
	for _, r := range batch {
		if r.IsConcurrent && hasHung[r.pair] { // each further one might cost a timeout, so first see if it is needed
			continue
		}
		if r.pair != nil && r.pair.isThrottled() {
			continue
		}
		if err := t.play(ctx, r); err != nil {
			return nil, err
		}
		if r.pair != nil && r.isThrottled() {
			continue
		}
		if err := t.noteTimeouts(r); err != nil {
			return nil, err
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
			return nil, err
		}
		if r.state == nil {
			displaced = append(displaced, r)
		} else if !r.IsConcurrent {
			t.addSerial(r)
		}
		if r.Round == 0 {
			if t.unmade, err = t.service.Read(context.WithoutCancel(ctx), Unmade); err != nil {
				return nil, err
			}
		}
	}
	played = slices.DeleteFunc(played, func(r *round) bool { return r.state == nil })
	return displaced, t.addConcurrent(ctx, played)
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

// longestWait limits the wait that a reply with the status 429 can ask for.
const longestWait = time.Minute

// play makes the data and the calls of a round. If the setup fails, or a rate limit keeps a call from the application,
// it tries again with fresh data.
func (t *tester) play(ctx context.Context, r *round) error {
	for try := 1; ctx.Err() == nil; try++ {
		t.showProgress(r.pair)
		r.Round = t.roundCount
		r.Settle = t.Settle
		t.roundCount++
		// An interrupt does not cut a request off, or the cleanup might overtake it.
		replies, err := t.service.Play(context.WithoutCancel(ctx), r.Plan)
		r.ended = time.Now()
		r.hasFailed = err != nil
		r.replies = nil
		wait := pause
		for i, reply := range replies {
			r.replies = append(r.replies, t.observe(r.Calls[i].Write, reply, r.ended))
			wait = max(wait, min(time.Duration(try)*reply.RetryAfter, longestWait))
		}
		if err == nil {
			t.latest = r.pair
		}
		// In the trial, the likely cause of an error is a mistake in the file.
		isLast := try >= tries || r.pair == nil && err != nil
		if r.pair != nil && r.isThrottled() {
			r.pair.throttledRounds++
			isLast = r.pair.isThrottled()
		}
		if isLast || err == nil && !r.isThrottled() {
			t.unremoved = append(t.unremoved, r)
			return err
		}
		t.unremoved = append(t.unremoved, new(*r))
		async.Sleep(ctx, wait)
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
		if read.Status == 0 || read.Status == http.StatusTooManyRequests { // that says nothing about the data
			return nil, fmt.Errorf("the read %s failed %d times: %s%s", t.api.Reads[i], tries, read.Error, read.Transcript)
		}
		if !read.succeeded() {
			read.Value = nil
		}
		state = append(state, t.observe(t.api.Reads[i], read, r.ended))
	}
	return state, nil
}
