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
	"slices"
	"strings"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
)

// crowding is what a search knows about the size of its batches.
type crowding struct {
	// batchSize is how many rounds may have data at once. whySmaller is "" unless it has been lowered.
	batchSize  int
	whySmaller string
	// isNoise has the fields that are known to differ whatever the size of a batch; see doubtfulFields.
	isNoise map[string]bool
}

// A doubt is two states after the calls of a round, which may differ only because of the other rounds of a batch.
type doubt struct {
	*round
	earlier, later []*observation
}

// errCrowded says that batchSize has been lowered, and that what the rounds have shown so far cannot be trusted.
var errCrowded = errors.New("the rounds of a batch have disturbed each other")

// doubtfulFields names what differs between two states, apart from ids, times and the fields in isNoise.
func (t *tester) doubtfulFields(a, b []*observation) (fields []string) {
	add := func(field string) {
		if !t.isNoise[field] {
			fields = append(fields, field)
		}
	}
	for i := range min(len(a), len(b)) {
		if !haveSameSource(a[i], b[i]) && !a[i].mayBeTransient() && !b[i].mayBeTransient() {
			add("the status of " + t.api.Reads[i])
		} else if haveSameSource(a[i], b[i]) {
			n := &noise{isText: a[i].IsText}
			n.learn([]any{a[i].value()}, []any{b[i].value()})
			for _, field := range n.describe(t.api.Reads[i]) {
				if field.mayHideRaces {
					add(field.text)
				}
			}
		}
	}
	return fields
}

func (t *tester) acceptAsNoise(fields []string) {
	for _, field := range fields {
		t.isNoise[field] = true
	}
}

// doubtAbout compares a serial round that has not been added yet with the latest of the same calls. It may return nil.
func (t *tester) doubtAbout(r *round) *doubt {
	earlier := t.serialRounds(r.Calls...)
	if t.batchSize == 1 || len(earlier) == 0 || t.mayFreeIDs(r) {
		return nil
	}
	last := earlier[len(earlier)-1]
	if last.hasTransientError() || r.hasTransientError() || slices.EqualFunc(last.state, r.state, t.areSame) ||
		t.doubtfulFields(last.state, r.state) == nil {
		return nil
	}
	return &doubt{r, last.state, r.state}
}

// doubtAboutRaces reads the first round of each pair that seems to race again, after another wait. If its state has
// become right by then, its jobs may only have stood in a queue.
func (t *tester) doubtAboutRaces(ctx context.Context, batch []*round) (doubts []doubt, _ error) {
	later := time.Now().Add(t.Settle)
	for _, r := range batch {
		if t.batchSize == 1 || !r.IsConcurrent || r.pair.hasLastingRace || !isRace(t.judge(r)) {
			continue
		}
		async.Sleep(ctx, time.Until(later))
		state, err := t.readState(ctx, r)
		if err != nil {
			return nil, err
		}
		r.laterStates = append(r.laterStates, state)
		r.pair.hasLastingRace = isRace(t.judge(r))
		if !r.pair.hasLastingRace && t.doubtfulFields(r.state, state) != nil {
			doubts = append(doubts, doubt{r, r.state, state})
		}
	}
	return doubts, nil
}

// awaitBacklog waits while a queue is still working off the calls of a batch, which would delay those of later rounds.
func (t *tester) awaitBacklog(ctx context.Context, batch []*round) error {
	states := algo.Map(batch, func(r *round) []*observation { return r.state })
	for wait := range batch { // each round takes the queue less than Settle
		async.Sleep(ctx, t.Settle)
		// The first round has had no others before it in the queue, and one wait is enough for its second job. What changes
		// in it after that changes by itself, as an age does.
		isFirstDone := wait > 0
		hasChanged := make([]bool, len(batch))
		for i, r := range batch {
			state, err := t.readState(ctx, r)
			if err != nil {
				return err
			}
			if i == 0 && isFirstDone && r.isCopy { // an ordinary batch may have met the backlog of the one before
				t.acceptAsNoise(t.doubtfulFields(states[i], state))
			}
			hasChanged[i] = t.doubtfulFields(states[i], state) != nil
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
func (t *tester) settleDoubt(ctx context.Context, d doubt) error {
	if t.doubtfulFields(d.earlier, d.later) == nil { // an earlier doubt was about the same fields
		return nil
	}
	states, err := t.playCopies(ctx, d.round, 1)
	if err != nil || states == nil { // without a state, the next doubt about these fields is tested again
		return err
	}
	alone := states[0]
	t.acceptAsNoise(t.fieldsWithThirdValue(d, alone))
	fields := t.doubtfulFields(d.earlier, d.later)
	if fields == nil {
		return nil
	}
	together, err := t.playCopies(ctx, d.round, t.batchSize+fewestAffected-1)
	if _, isOfSetup := errors.AsType[SetupError](err); isOfSetup && len(together) > 0 {
		t.lowerBatchSize(len(together), "the setup failed")
		return errCrowded
	} else if err != nil {
		return err
	}
	affected := t.roundsAffectedAtOneEnd(alone, together)
	if len(affected) > 0 {
		// A field with the time of day may have moved on in the middle of the batch. It then stays so in a round alone.
		if states, err = t.playCopies(ctx, d.round, 1); err != nil {
			return err
		}
	}
	for _, field := range algo.SortedKeys(affected) {
		if states == nil || !slices.Contains(t.doubtfulFields(alone, states[0]), field) {
			t.lowerBatchSize(len(together)-affected[field], strings.TrimSuffix(field, whetherThere)+" differed")
			return errCrowded
		}
	}
	t.acceptAsNoise(fields)
	return nil
}

// fewestAffected is more than 1, because one odd round at either end of a batch may be chance. With some more copies
// than a batch has rounds, crowding affects enough of them.
const fewestAffected = 3

// roundsAffectedAtOneEnd returns, by field, how many of the first or the last states of a batch differ from that of a round
// alone. It accepts as noise the fields whose differences are scattered, which a smaller batch could not show as clearly.
func (t *tester) roundsAffectedAtOneEnd(alone []*observation, together [][]*observation) map[string]int {
	byField := map[string]int{}
	unlikeAlone := algo.Map(together, func(state []*observation) []string { return t.doubtfulFields(alone, state) })
	for _, field := range slices.Compact(algo.Sorted(slices.Concat(unlikeAlone...))) {
		differs := algo.Map(unlikeAlone, func(ofRound []string) bool { return slices.Contains(ofRound, field) })
		affected := algo.Count(differs, func(differs bool) bool { return differs })
		stretches := len(slices.Compact(differs))
		if affected >= fewestAffected && stretches == 2 {
			byField[field] = affected
		} else if stretches > 3 { // a value that only the middle of a queue has makes three
			t.acceptAsNoise([]string{field})
		}
	}
	return byField
}

// fieldsWithThirdValue returns the fields of a doubt in which a round that was played alone differs from both its states.
// Those are taken for serial numbers, random values, or fields that move on with the time of day.
func (t *tester) fieldsWithThirdValue(d doubt, alone []*observation) []string {
	unlikeEarlier := t.doubtfulFields(d.earlier, alone)
	unlikeLater := t.doubtfulFields(d.later, alone)
	return algo.Filter(t.doubtfulFields(d.earlier, d.later), func(field string) bool {
		return slices.Contains(unlikeEarlier, field) && slices.Contains(unlikeLater, field)
	})
}

// playCopies plays the calls of r in so many rounds at once, and returns their states. The rounds are not kept.
// If a setup fails, it returns the states of the rounds before that one too.
func (t *tester) playCopies(ctx context.Context, r *round, count int) (states [][]*observation, playErr error) {
	defer t.removeAll(ctx)
	var copies []*round
	for len(copies) < count {
		one := &round{Plan: Plan{Calls: r.Calls, IsConcurrent: r.IsConcurrent}, pair: r.pair, isCopy: true}
		if playErr = t.play(ctx, one); playErr != nil {
			break
		}
		copies = append(copies, one)
	}
	for _, one := range copies {
		async.Sleep(ctx, time.Until(one.ended.Add(t.Settle)))
		var err error
		if one.state, err = t.readState(ctx, one); err != nil {
			return nil, err
		}
		if !one.hasTransientError() { // such a round may or may not have had its effect
			states = append(states, one.state)
		}
	}
	if len(copies) > 1 && t.doubtfulFields(copies[0].state, copies[len(copies)-1].state) != nil {
		playErr = cmp.Or(t.awaitBacklog(ctx, copies), playErr)
	}
	return states, playErr
}

// lowerBatchSize takes the number of rounds that the service could have at once. Other rounds may weigh more than those.
func (t *tester) lowerBatchSize(tolerated int, why string) {
	t.batchSize = max(1, tolerated/2)
	t.whySmaller = why
}

// startOver forgets all rounds but round 0, which was played alone, and all noise.
func (t *tester) startOver() error {
	first := t.serialRounds()[0]
	t.serial = map[string][]*round{t.orderKey(nil): {first}}
	for _, n := range t.noise {
		*n = noise{}
	}
	t.noiseVersion++
	t.firstTimeout = map[string]*round{}
	t.weighsChance = false
	t.pairs = nil
	t.latest = nil
	t.begun = 0
	return t.choosePairs()
}
