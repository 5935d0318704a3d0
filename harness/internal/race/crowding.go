package race

// This file finds out whether the rounds of a batch disturb each other. They do if they exhaust a quota, fill a queue
// faster than its worker empties it, or push each other off the first page of a list. That would look like noise, and
// hide races.
//
// So a field that differs between serial rounds, and is neither an id nor a time, is put to a test, and so is a race
// whose damage goes away by itself. The calls are made alone, and then in a whole batch. Chance scatters the rounds that
// differ over that batch. Crowding puts them all at its start, as with a page, or at its end, as with a queue.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
)

// crowding is what a search knows about the size of its batches.
type crowding struct {
	// batchSize is how many rounds may have data at once. If it has been lowered, crowded is the field that differed, or nil
	// if a setup failed.
	batchSize int
	crowded   *field
	// isNoise has the fields that are known to differ whatever the size of a batch; see doubtfulFields.
	isNoise map[field]bool
}

// A doubt is two states after the calls of a round, which may differ only because of the other rounds of a batch.
type doubt struct {
	*round
	earlier, later []*observation
}

// errCrowded says that batchSize has been lowered, and that what the rounds have shown so far cannot be trusted.
var errCrowded = errors.New("the rounds of a batch have disturbed each other")

// doubtfulFields names what differs between two states, apart from ids, times and the fields in isNoise.
func (pl *player) doubtfulFields(a, b []*observation) (fields []field) {
	add := func(f field) {
		if !pl.isNoise[f] {
			fields = append(fields, f)
		}
	}
	for i := range min(len(a), len(b)) {
		if !haveSameSource(a[i], b[i]) && !a[i].mayBeTransient() && !b[i].mayBeTransient() {
			add(field{read: i, aspect: itsStatus})
		} else if haveSameSource(a[i], b[i]) {
			n := &noise{isText: a[i].IsText}
			n.learn([]any{a[i].value()}, []any{b[i].value()})
			n.visitIgnored(field{read: i}, func(f field, n *noise) {
				if !looksLikeIDOrTime(f, n) {
					add(f)
				}
			})
		}
	}
	return fields
}

func (pl *player) acceptAsNoise(fields []field) {
	for _, f := range fields {
		pl.isNoise[f] = true
	}
}

// doubtAbout compares a serial round that has not been added yet with the latest of the same calls. It may return nil.
func (pl *player) doubtAbout(r *round) *doubt {
	earlier := pl.serialRounds(r.Calls...)
	if pl.batchSize == 1 || len(earlier) == 0 || pl.mayFreeIDs(r) {
		return nil
	}
	last := earlier[len(earlier)-1]
	if last.hasTransientError() || r.hasTransientError() || slices.EqualFunc(last.state, r.state, pl.areSame) ||
		pl.doubtfulFields(last.state, r.state) == nil {
		return nil
	}
	return &doubt{r, last.state, r.state}
}

// doubtAboutRaces reads the first round of each pair that seems to race again, after another wait. If its state has
// become right by then, its jobs may only have stood in a queue.
func (pl *player) doubtAboutRaces(ctx context.Context, batch []*round) (doubts []doubt, _ error) {
	later := time.Now().Add(pl.Settle)
	for _, r := range batch {
		if pl.batchSize == 1 || !r.IsConcurrent || r.pair.hasLastingRace || !isRace(pl.judge(r)) {
			continue
		}
		async.Sleep(ctx, time.Until(later))
		state, err := pl.readState(ctx, r)
		if err != nil {
			return nil, err
		}
		r.laterStates = append(r.laterStates, state)
		r.pair.hasLastingRace = isRace(pl.judge(r))
		if !r.pair.hasLastingRace && pl.doubtfulFields(r.state, state) != nil {
			doubts = append(doubts, doubt{r, r.state, state})
		}
	}
	return doubts, nil
}

// awaitBacklog waits while a queue is still working off the calls of a batch, which would delay those of later rounds.
func (pl *player) awaitBacklog(ctx context.Context, batch []*round) error {
	states := algo.Map(batch, func(r *round) []*observation { return r.state })
	for wait := range batch { // each round takes the queue less than Settle
		async.Sleep(ctx, pl.Settle)
		// The first round has had no others before it in the queue, and one wait is enough for its second job. What changes
		// in it after that changes by itself, as an age does.
		isFirstDone := wait > 0
		hasChanged := make([]bool, len(batch))
		for i, r := range batch {
			state, err := pl.readState(ctx, r)
			if err != nil {
				return err
			}
			if i == 0 && isFirstDone && r.isCopy { // an ordinary batch may have met the backlog of the one before
				pl.acceptAsNoise(pl.doubtfulFields(states[i], state))
			}
			hasChanged[i] = pl.doubtfulFields(states[i], state) != nil
			states[i] = state
		}
		if isFirstDone && hasChanged[0] || !slices.Contains(hasChanged, true) {
			break
		}
	}
	return nil
}

// settleDoubt returns errCrowded if the states of a doubt differ because of their batches. It tests each field by itself,
// since noise in one field must not hide crowding in another.
func (pl *player) settleDoubt(ctx context.Context, d doubt) error {
	if pl.doubtfulFields(d.earlier, d.later) == nil { // an earlier doubt was about the same fields
		return nil
	}
	states, err := pl.playCopies(ctx, d.round, 1)
	if err != nil || states == nil { // without a state, the next doubt about these fields is tested again
		return err
	}
	alone := states[0]
	pl.acceptAsNoise(pl.fieldsWithThirdValue(d, alone))
	fields := pl.doubtfulFields(d.earlier, d.later)
	if fields == nil {
		return nil
	}
	together, err := pl.playCopies(ctx, d.round, pl.batchSize+fewestAffected-1)
	if isSetupError(err) && len(together) > 0 {
		pl.lowerBatchSize(len(together), nil)
		return errCrowded
	} else if err != nil {
		return err
	}
	affected := pl.roundsAffectedAtOneEnd(alone, together)
	if len(affected) > 0 {
		// A field with the time of day may have moved on in the middle of the batch. It then stays so in a round alone.
		if states, err = pl.playCopies(ctx, d.round, 1); err != nil {
			return err
		}
	}
	for _, f := range slices.SortedFunc(maps.Keys(affected), compareFields) {
		if states == nil || !slices.Contains(pl.doubtfulFields(alone, states[0]), f) {
			pl.lowerBatchSize(len(together)-affected[f], &f)
			return errCrowded
		}
	}
	pl.acceptAsNoise(fields)
	return nil
}

// fewestAffected is more than 1, because one odd round at either end of a batch may be chance. With some more copies
// than a batch has rounds, crowding affects enough of them.
const fewestAffected = 3

// roundsAffectedAtOneEnd returns, by field, how many of the first or the last states of a batch differ from that of a round
// alone. It accepts as noise the fields whose differences are scattered, which a smaller batch could not show as clearly.
func (pl *player) roundsAffectedAtOneEnd(alone []*observation, together [][]*observation) map[field]int {
	byField := map[field]int{}
	unlikeAlone := algo.Map(together, func(state []*observation) []field { return pl.doubtfulFields(alone, state) })
	for _, f := range sortedFields(slices.Concat(unlikeAlone...)) {
		differs := algo.Map(unlikeAlone, func(ofRound []field) bool { return slices.Contains(ofRound, f) })
		affected := algo.Count(differs, func(differs bool) bool { return differs })
		stretches := len(slices.Compact(differs))
		if affected >= fewestAffected && stretches == 2 {
			byField[f] = affected
		} else if stretches > 3 { // a value that only the middle of a queue has makes three
			pl.acceptAsNoise([]field{f})
		}
	}
	return byField
}

// fieldsWithThirdValue returns the fields of a doubt in which a round that was played alone differs from both its states.
// Those are taken for serial numbers, random values, or fields that move on with the time of day.
func (pl *player) fieldsWithThirdValue(d doubt, alone []*observation) []field {
	unlikeEarlier := pl.doubtfulFields(d.earlier, alone)
	unlikeLater := pl.doubtfulFields(d.later, alone)
	return commonFields(pl.doubtfulFields(d.earlier, d.later), commonFields(unlikeEarlier, unlikeLater))
}

// playCopies plays the calls of r in so many rounds at once, and returns their states. The rounds are not kept.
// If a setup fails, it returns the states of the rounds before that one too.
func (pl *player) playCopies(ctx context.Context, r *round, count int) (states [][]*observation, playErr error) {
	defer pl.removeAll(ctx)
	var copies []*round
	for len(copies) < count {
		one := &round{Plan: Plan{Calls: r.Calls, IsConcurrent: r.IsConcurrent, Job: r.Job}, pair: r.pair, isCopy: true}
		if playErr = pl.play(ctx, one); playErr != nil {
			break
		}
		copies = append(copies, one)
	}
	for _, one := range copies {
		async.Sleep(ctx, time.Until(one.ended.Add(pl.Settle)))
		var err error
		if one.state, err = pl.readState(ctx, one); err != nil {
			return nil, err
		}
		if !one.hasTransientError() { // such a round may or may not have had its effect
			states = append(states, one.state)
		}
	}
	if len(copies) > 1 && pl.doubtfulFields(copies[0].state, copies[len(copies)-1].state) != nil {
		playErr = cmp.Or(pl.awaitBacklog(ctx, copies), playErr)
	}
	return states, playErr
}

// lowerBatchSize takes the number of rounds that the service could have at once. Other rounds may weigh more than those.
func (pl *player) lowerBatchSize(tolerated int, crowded *field) {
	pl.batchSize = max(1, tolerated/2)
	pl.crowded = crowded
}

// describeCrowding says why the batches have become smaller, or returns "".
func (pl *player) describeCrowding() string {
	if pl.batchSize == roundsPerBatch {
		return ""
	}
	why := "the setup failed"
	if pl.crowded != nil {
		why = pl.api.nameOf(*pl.crowded) + " differed"
	}
	return fmt.Sprintf("%s when many rounds had their data at once, as with a quota, a queue or the first page of a list, "+
		"so the search went on with %d at a time", why, pl.batchSize)
}

// startOver replaces the evidence by one that has only round 0, which was played alone.
func (pl *player) startOver() {
	first := pl.serialRounds()[0]
	pl.evidence, _ = newEvidence(pl.api, pl.Options) // it has accepted the same options before
	pl.adopt(first)
	pl.begun = 0
}
