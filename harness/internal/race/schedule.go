package race

// This file decides which rounds a pair still needs, and when in each the second call starts.

import (
	"math"
	"slices"
	"time"

	"pinyon/internal/algo"
)

// pair is two writes, which may be the same.
type pair struct {
	calls      []Call   // by client
	concurrent []*round // those without a pause
	paused     []*round
	gaps       []gap // in which a call could be paused
	// hasNewNoise says that its latest serial rounds have differed from each other in a new way. So its concurrent rounds
	// may differ by chance too.
	hasNewNoise bool
	// firstSuspicion is the number of its concurrent rounds when one first seemed to be a race, or 0.
	firstSuspicion int
	// hasLastingRace says that one of its rounds has still seemed to be a race after another wait; see doubtAboutRaces.
	hasLastingRace bool
	// throttledRounds counts the rounds that have tested nothing, because of a rate limit.
	throttledRounds int
}

// isThrottled reports whether a rate limit has spoiled so many rounds of p that it gets no more.
func (p *pair) isThrottled() bool { return p.throttledRounds >= mostThrottledRounds }

func (p *pair) name() string { return p.calls[0].Write + "+" + p.calls[1].Write }

const (
	// Rounds are added until a race has shown enoughRaces times. If they run out, fewestRaces will do.
	enoughRaces = 6
	fewestRaces = 3
	// mostThrottledRounds keeps a strict rate limit from making a search endless.
	mostThrottledRounds = 12
	// furtherRounds is the most concurrent rounds that may follow a suspicion, unless Options.Rounds is greater. They are
	// added roundsPerStep at a time.
	furtherRounds = 24
	roundsPerStep = 4
	// roundsPerBatch is about how many rounds are planned at once, and at most how many have data at once.
	roundsPerBatch = 24
)

// standing is what the rounds of a pair have shown so far.
type standing struct {
	*pair
	judgments []judgment // of its concurrent rounds without a pause
	races     []judgment
	sites     []*site
	// otherReplies has the rounds whose replies are those of neither order.
	otherReplies oddity
	// serialCount is the number of its rounds in either serial order. evidence is the result of serialEvidence.
	serialCount, evidence int
}

func (e *evidence) standingOf(p *pair) standing {
	s := standing{pair: p, judgments: algo.Map(p.concurrent, e.judge), sites: e.sitesOf(p)}
	s.races = algo.Filter(s.judgments, isRace)
	s.otherReplies = s.oddityOf(func(j judgment) bool { return j.finding == otherReplies })
	for _, order := range e.distinct(bothOrders(p.calls)) {
		s.serialCount += len(e.serialRounds(order...))
	}
	s.evidence = e.serialEvidence(p, s.serialCount)
	return s
}

// distinct leaves out the serial orders that make the same requests as an earlier one.
func (e *evidence) distinct(orders [][]Call) (kept [][]Call) {
	for _, order := range orders {
		if !slices.ContainsFunc(kept, func(other []Call) bool { return e.orderKey(other) == e.orderKey(order) }) {
			kept = append(kept, order)
		}
	}
	return kept
}

// isConfirmed reports whether the pair has raced so often, also in a round that came after the first suspicion.
func (s standing) isConfirmed(times int) bool {
	return len(s.races) >= times && !s.hasNewNoise && s.lackingForRaces() <= 0 && s.firstSuspicion > 0 &&
		slices.ContainsFunc(s.judgments[s.firstSuspicion:], isRace)
}

// A scheduler derives from the evidence which rounds are still needed. It changes nothing.
type scheduler struct {
	*evidence
	rounds int // Options.Rounds
}

// nextBatch returns the next rounds of the first pairs that need any. It takes no further pair whose rounds do not fit,
// since playBatch would split the batch, and wait for each part.
func (sc scheduler) nextBatch(size int) (batch []*round) {
	for _, p := range sc.pairs {
		rounds := sc.nextRounds(sc.standingOf(p))
		if batch != nil && len(batch)+len(rounds) > size {
			break
		}
		batch = append(batch, rounds...)
	}
	return batch
}

// nextRounds returns the rounds to play next for a pair, or none if it has its verdict.
func (sc scheduler) nextRounds(s standing) []*round {
	if s.isThrottled() {
		return nil
	}
	serial, concurrent := sc.nextPausedRounds(s)
	// Timed rounds come after the pauses, since a race there would make them needless. But each batch costs a wait, so
	// they join the first pauses if those are few.
	areFewPauses := s.paused == nil && len(concurrent) <= roundsPerStep
	if areFewPauses || serial == nil && concurrent == nil && s.confirmedSite() == nil {
		var timed []*round
		serial, timed = sc.nextTimedRounds(s)
		concurrent = append(concurrent, timed...)
	}
	// A field that all rounds share, such as a user's count of stars, depends on the other pairs in the batch. Only serial
	// rounds of the same batch can show that it is noise.
	if len(serial) == 0 && len(concurrent) > 0 && len(concurrent) < roundsPerBatch {
		serial = sc.distinct(bothOrders(s.calls))
	}
	// The two kinds take turns, so that whatever changes with time affects both.
	var rounds []*round
	for i := range max(len(serial), len(concurrent)) {
		if i < len(serial) {
			rounds = append(rounds, sc.serialRound(s.pair, serial[i]))
		}
		if i < len(concurrent) {
			rounds = append(rounds, concurrent[i])
		}
	}
	return rounds
}

// serialRound returns a new round that makes the calls one after the other.
func (sc scheduler) serialRound(p *pair, calls []Call) *round {
	r := &round{pair: p, Plan: Plan{Calls: calls}}
	if len(calls) == 2 && calls[0].HasLateJob {
		r.Job = &Pause{Point: sc.jobs[calls[0].Write], Patience: sc.patienceWith(calls[0].Write) + sc.patienceWith(calls[1].Write)}
	}
	return r
}

// moreSerialRounds returns so many serial orders, or as many as fit into a batch. The two orders take turns.
func (s standing) moreSerialRounds(count int) (orders [][]Call) {
	for i := range min(count, roundsPerBatch) {
		orders = append(orders, bothOrders(s.calls)[(s.serialCount+i)%2])
	}
	return orders
}

// nextTimedRounds returns the next serial orders of a pair, and its next concurrent rounds without a pause.
func (sc scheduler) nextTimedRounds(s standing) (serial [][]Call, timed []*round) {
	played := len(s.concurrent)
	orders := sc.distinct(bothOrders(s.calls))
	serial = sc.missingOrders(s)
	concurrent := 0
	suspects := s.races
	usual := sc.rounds
	if sc.reliesOnPauses(s) { // timing is left with the races within one statement, in memory or in files
		usual = (sc.rounds + 1) / 2
	} else if played >= sc.rounds && sc.interferes(s) {
		usual *= 2
	}
	switch {
	case len(s.races) == 0 && played < usual:
		concurrent = min(usual-played, roundsPerBatch)
	case serial != nil: // those rounds may clear the suspicion
	case len(s.races) == 0:
		if odd := s.otherReplies; len(odd.rounds) >= fewestRaces {
			serial = s.moreSerialRounds(s.lackingFor(odd, chanceOfWarning))
		} else if len(odd.rounds) > 0 && odd.site == nil {
			suspects = odd.rounds
			concurrent = min(usual+(sc.rounds+1)/2-played, roundsPerStep)
		}
	default:
		needed := enoughRaces
		if s.races[0].finding == hang { // each costs a timeout
			needed = fewestRaces
		}
		if s.isConfirmed(needed) {
			return nil, nil
		}
		concurrent = min(s.firstSuspicion+max(furtherRounds, sc.rounds)-played, roundsPerStep)
		missing := played + concurrent - s.serialCount
		if s.hasNewNoise && concurrent > 0 {
			missing = max(missing, len(orders))
		}
		if concurrent <= 0 && len(s.races) >= fewestRaces {
			missing = s.lackingForRaces()
		}
		serial = s.moreSerialRounds(missing)
		if concurrent > 0 { // the orders that leave out a failed call may have unknown noise too
			serial = append(serial, slices.DeleteFunc(sc.doubtedOrders(s.races), func(order []Call) bool { return len(order) == 2 })...)
		}
	}
	for i := range concurrent {
		plan := Plan{Calls: s.calls, IsConcurrent: true, Offset: sc.offset(s, suspects, played+i)}
		timed = append(timed, &round{pair: s.pair, Plan: plan})
	}
	return serial, timed
}

// interferes reports whether the writes of a pair change a common field, or one has made the other fail. Most races are
// in such pairs, so they get twice the rounds.
func (e *evidence) interferes(s standing) bool {
	hasFailure := func(r *round) bool { return !algo.All(r.replies, (*observation).succeeded) }
	return slices.ContainsFunc(s.concurrent, hasFailure) ||
		slices.ContainsFunc(e.changedFields[s.calls[0].Write], func(f field) bool {
			return slices.Contains(e.changedFields[s.calls[1].Write], f)
		})
}

// missingOrders returns the serial orders that must be played before the rounds of a pair can be judged. Each order is
// needed once. After a race or an odd reply, it is needed twice, which shows its noise. Pauses find so many races that
// they get both rounds at once, since a race may leave the service unable to play the second.
func (e *evidence) missingOrders(s standing) (missing [][]Call) {
	twice := e.doubtedOrders(slices.Concat(s.judgments, s.pausedJudgments()))
	if s.sites != nil {
		twice = e.distinct(slices.Concat(bothOrders(s.calls), twice))
	} else if twice == nil {
		return algo.Filter(bothOrders(s.calls), func(order []Call) bool { return len(e.serialRounds(order...)) == 0 })
	}
	for played := range 2 {
		missing = append(missing, algo.Filter(twice, func(order []Call) bool { return len(e.serialRounds(order...)) <= played })...)
	}
	return missing
}

// doubtedOrders returns the serial orders with which the rounds that have any finding were compared.
func (e *evidence) doubtedOrders(judgments []judgment) (orders [][]Call) {
	for _, j := range judgments {
		if j.finding != nothing {
			orders = append(orders, j.orders...)
		}
	}
	return e.distinct(orders)
}

// offset returns the Offset of a pair's concurrent round with the given index. suspects are the rounds to confirm.
func (sc scheduler) offset(s standing, suspects []judgment, index int) time.Duration {
	// Three rounds in four repeat the timing of a suspect, if there is one.
	if len(suspects) > 0 && index%4 != 3 {
		return suspects[index%len(suspects)].Offset
	}
	// Two calls of one write reach their critical moments together if they start together.
	if index%4 == 0 || index%2 == 0 && s.calls[0].Write == s.calls[1].Write {
		return 0
	}
	// The others are spread over the offsets at which most of the shorter call lies within the longer one. Multiples of
	// the golden ratio cover that range evenly, however many rounds there will be.
	first := sc.usualLength(s.calls[0].Write)
	second := sc.usualLength(s.calls[1].Write)
	margin := min(first, second) / 2
	earliest := min(0, first-second) - margin
	latest := max(0, first-second) + margin
	_, fraction := math.Modf(float64(index) * math.Phi)
	return earliest + time.Duration(fraction*float64(latest-earliest))
}

// usualLength returns the median time that a write has taken as the first call of a serial round.
func (e *evidence) usualLength(write string) time.Duration {
	var lengths []time.Duration
	for _, rounds := range e.serial {
		for _, r := range rounds {
			if len(r.Calls) > 0 && r.Calls[0].Write == write {
				lengths = append(lengths, r.replies[0].End-r.replies[0].Start)
			}
		}
	}
	return algo.Sorted(lengths)[(len(lengths)-1)/2]
}
