package race

// This file decides which rounds with a pause a pair still needs. Each gap is tried once. One that races is repeated,
// beside serial rounds, and then widened to the neighboring gaps that race too.

import (
	"slices"
	"time"

	"pinyon/internal/algo"
)

const (
	// racesAtPause is how often one pause must show a race. It is lower than enoughRaces, since they come in a row.
	racesAtPause = 5
	// mostRoundsAtPause limits the rounds that may confirm one pause, and mostSuspects the pauses that get such rounds.
	mostRoundsAtPause = 12
	mostSuspects      = 3
	// mostMisses is how often a call may fail to reach a pause before that is given up.
	mostMisses = 2
	// If the other call waits outside the databases, it may have met a mutex of the paused call's process, and a new
	// connection may lead to another process. These limit such tries for one pause, and for one pair. With two
	// processes, nine tries all meet the same one with a chance of 1 in 512.
	mostIdleWaitsAtPause = 9
	mostIdleWaits        = 24
	// gapsPerStep is how many gaps on each side of a window are tried in one batch.
	gapsPerStep = 3
)

// A site is a gap, with the rounds that have paused there.
type site struct {
	gap
	rounds []judgment // those in which the call reached the pause
	misses int
	// alone has the rounds in which the other call came only after the paused one had ended.
	alone []judgment
}

// sitesOf returns a site for each gap of a pair.
func (e *evidence) sitesOf(p *pair) (sites []*site) {
	sites = algo.Map(p.gaps, func(g gap) *site { return &site{gap: g} })
	for _, r := range p.paused {
		switch at := sites[slices.Index(p.gaps, r.gap)]; {
		case r.pauseOutcome() == Missed:
			at.misses++
		case r.Pause.IsAlone:
			at.alone = append(at.alone, e.judge(r))
		default:
			at.rounds = append(at.rounds, e.judge(r))
		}
	}
	return sites
}

// pauseOutcome returns the PauseOutcome of a round with a pause.
func (r *round) pauseOutcome() PauseOutcome { return r.replies[r.Pause.Client].PauseOutcome }

func isRace(j judgment) bool { return j.finding.isRace() }

// isDamage reports whether a race has done more than make a call fail.
func isDamage(j judgment) bool { return isRace(j) && j.finding != serverError }

func (at *site) showsDamage() bool { return slices.ContainsFunc(at.rounds, isDamage) }

func (at *site) races() []judgment { return algo.Filter(at.rounds, isRace) }

// isIdleWait reports whether a round has tested nothing, because the other call never came to the databases.
func isIdleWait(j judgment) bool { return j.pauseOutcome() == WaitedElsewhere && !isRace(j) }

// tested counts the rounds at a site that were no idle waits.
func (at *site) tested() int { return len(at.rounds) - algo.Count(at.rounds, isIdleWait) }

// isExhausted reports whether further rounds at a site would hardly confirm its races.
func (at *site) isExhausted() bool {
	races := len(at.races())
	return at.tested() >= mostRoundsAtPause || races == 1 && at.tested() >= racesAtPause ||
		len(at.rounds)+at.misses >= mostRoundsAtPause+mostIdleWaits
}

// hasEnoughRaces reports whether a site needs no more rounds of its own to be confirmed.
func (at *site) hasEnoughRaces() bool {
	races := at.races()
	return len(races) >= racesAtPause || len(races) >= fewestRaces && (at.isExhausted() || races[0].finding == hang)
}

// confirmedSite returns the site whose race is confirmed, or nil.
func (s standing) confirmedSite() *site {
	for _, at := range s.sites {
		if at.hasEnoughRaces() && !s.hasNewNoise && s.lackingAt(at, 0) <= 0 {
			return at
		}
	}
	return nil
}

// lackingAt is lackingForRaces for a site, once so many more of its rounds have raced.
func (s standing) lackingAt(at *site, more int) int {
	races := len(at.races()) + more
	return max(min(races, racesAtPause)-s.serialCount, s.lackingRounds(races, len(at.rounds)+more, chanceOfViolation))
}

// suspectSite returns the site whose race is to be confirmed next, or nil.
func (s standing) suspectSite() (best *site) {
	givenUp := 0
	for _, at := range s.sites {
		switch races := len(at.races()); {
		case races == 0:
		case at.isExhausted() && !at.hasEnoughRaces():
			givenUp++
		case best != nil && at.showsDamage() != best.showsDamage():
			if at.showsDamage() {
				best = at
			}
		case best == nil || races > len(best.races()) || races == len(best.races()) && at.hasEnded() && !best.hasEnded():
			best = at
		}
	}
	if givenUp >= mostSuspects {
		return nil
	}
	return best
}

// hasEnded reports whether the other call has ended within a pause at the site. What follows then depends on no timing.
func (at *site) hasEnded() bool {
	return slices.ContainsFunc(at.rounds, func(j judgment) bool { return j.pauseOutcome() == Ended })
}

// nextPausedRounds returns the next serial orders and paused rounds of a pair. Both are empty if it needs no more.
func (sc scheduler) nextPausedRounds(s standing) (serial [][]Call, paused []*round) {
	if s.sites == nil {
		return nil, nil
	}
	serial = sc.missingOrders(s)
	if at := s.confirmedSite(); at != nil {
		return serial, sc.roundsToWiden(s, at)
	}
	if at := s.suspectSite(); at != nil {
		if !at.hasEnoughRaces() {
			paused = sc.roundsAt(s, at, racesAtPause-len(at.races()))
		}
		missing := s.lackingAt(at, len(paused))
		if s.hasNewNoise {
			missing = max(missing, len(s.calls))
		}
		if at.tested() == 1 { // most suspects are confirmed, and each batch costs a wait
			paused = append(paused, sc.roundsToWiden(s, at)...)
		}
		return append(serial, s.moreSerialRounds(missing-len(serial))...), paused
	}
	for _, at := range s.sites {
		// A race that only timing has shown may lie between two reads.
		if (at.isUsual || sc.rounds > DefaultRounds || len(s.races) > 0) && len(paused) < roundsPerBatch {
			paused = append(paused, sc.roundsToTest(s, at, 1)...)
		}
	}
	if serial != nil || paused != nil {
		return serial, paused
	}
	switch odd := s.otherReplies; {
	case odd.site == nil:
	case len(odd.rounds) >= fewestRaces:
		serial = s.moreSerialRounds(s.lackingFor(odd, chanceOfWarning))
	case odd.site.tested() < racesAtPause && !odd.site.isExhausted():
		paused = sc.roundsAt(s, odd.site, fewestRaces-len(odd.rounds))
	}
	return serial, paused
}

// roundsToTest returns the rounds that a site still needs until it has raced, or has been tested so many times.
// Each of those tests has its own allowance of idle waits.
func (sc scheduler) roundsToTest(s standing, at *site, times int) []*round {
	idleWaits := len(at.rounds) - at.tested()
	switch {
	case at.tested() >= times || len(at.races()) > 0 || at.misses >= mostMisses:
		return nil
	case idleWaits == 0:
		return sc.roundsAt(s, at, 1)
	case sc.servesOneCallAtATime() || algo.Count(s.pausedJudgments(), isIdleWait) >= times*max(mostIdleWaits, sc.rounds):
		return nil
	}
	return sc.roundsAt(s, at, min(times*mostIdleWaitsAtPause-idleWaits, roundsPerStep))
}

// servesOneCallAtATime reports whether many pauses have been played, and the other call has waited outside the databases
// at nearly all of them. A background job can make an occasional pause look otherwise.
func (sc scheduler) servesOneCallAtATime() bool {
	count := map[PauseOutcome]int{}
	for _, p := range sc.pairs {
		for _, r := range p.paused {
			count[r.pauseOutcome()]++
		}
	}
	const waitsPerException = 20
	return count[WaitedElsewhere] >= max(mostIdleWaits, sc.rounds, waitsPerException*(count[Ended]+count[WaitedInDatabase]))
}

// windowAround returns the indexes of the first and the last of the adjacent sites that race, around a confirmed one.
func (s standing) windowAround(confirmed *site) (first, last int) {
	races := func(i int) bool {
		return i >= 0 && i < len(s.sites) && s.sites[i].client == confirmed.client && len(s.sites[i].races()) > 0 &&
			s.sites[i].showsDamage() == confirmed.showsDamage()
	}
	first = slices.Index(s.sites, confirmed)
	last = first
	for races(first - 1) {
		first--
	}
	for races(last + 1) {
		last++
	}
	return first, last
}

// roundsToWiden returns the rounds that tell where the window of a confirmed race ends, and whether it needs the other
// call at all.
func (sc scheduler) roundsToWiden(s standing, confirmed *site) (rounds []*round) {
	first, last := s.windowAround(confirmed)
	for _, side := range []struct{ edge, direction int }{{first, -1}, {last, 1}} {
		for step := 1; step <= gapsPerStep; step++ {
			i := side.edge + step*side.direction
			if i < 0 || i >= len(s.sites) || s.sites[i].client != confirmed.client {
				break
			}
			// The gap that ends the window is tested twice, so that one odd round does not cut it short.
			if at := s.sites[i]; len(at.rounds) > 0 || at.misses > 0 {
				if step == 1 {
					rounds = append(rounds, sc.roundsToTest(s, at, 2)...)
				}
				break
			}
			rounds = append(rounds, sc.roundsAt(s, s.sites[i], 1)...)
		}
	}
	if algo.All(confirmed.alone, isRace) && !confirmed.harmsAlone() && confirmed.misses < mostRoundsAtPause {
		alone := sc.roundsAt(s, confirmed, 1)[0]
		alone.Pause.IsAlone = true
		rounds = append(rounds, alone)
	}
	return rounds
}

// harmsAlone reports whether the pause does its harm without the other call, as when a job or a timeout overtakes it.
func (at *site) harmsAlone() bool { return len(at.alone) >= 2 && algo.All(at.alone, isRace) }

// roundsAt returns so many new rounds that pause at a site.
func (sc scheduler) roundsAt(s standing, at *site, count int) (rounds []*round) {
	other := s.calls[1-at.client].Write
	var otherShapes []string
	for _, one := range sc.statements[other] {
		if one.isOwn() {
			otherShapes = append(otherShapes, one.Shape)
		}
	}
	for range count {
		pause := &Pause{
			Client: at.client, Point: pointOf(sc.traces[s.calls[at.client].Write], at.gap), Patience: sc.patienceWith(other),
			OtherShapes: otherShapes,
		}
		rounds = append(rounds, &round{pair: s.pair, gap: at.gap, Plan: Plan{Calls: s.calls, IsConcurrent: true, Pause: pause}})
	}
	return rounds
}

// patienceWith returns how long a write may make no statement before it is taken to wait for what is paused. That is
// longer than all of it usually takes.
func (sc scheduler) patienceWith(write string) time.Duration {
	return 50*time.Millisecond + sc.usualLength(write)
}

// reliesOnPauses reports whether a pair has gaps, and each that it usually tries has been tested or is still to come.
func (sc scheduler) reliesOnPauses(s standing) bool {
	needsTiming := func(at *site) bool {
		if !at.isUsual || at.tested() > 0 || len(at.rounds)+at.misses == 0 {
			return false
		}
		// Timing cannot help against a single worker. But in Redis, the pause itself may have stopped the other call.
		trace := sc.traces[s.calls[at.client].Write]
		return trace[heldIn(trace, at.gap)].IsRedis || !sc.servesOneCallAtATime()
	}
	isUsual := func(at *site) bool { return at.isUsual }
	return slices.ContainsFunc(s.sites, isUsual) && !slices.ContainsFunc(s.sites, needsTiming)
}

// pausedJudgments returns the rounds of a pair in which the other call was made during a pause.
func (s standing) pausedJudgments() (all []judgment) {
	for _, at := range s.sites {
		all = append(all, at.rounds...)
	}
	return all
}
