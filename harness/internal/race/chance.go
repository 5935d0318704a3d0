package race

// This file says how many serial rounds it takes to tell a race from rare noise, such as a flag that one write in a
// hundred sets at random. Such noise may fall only on concurrent rounds.

import (
	"math"
	"slices"

	"pinyon/internal/algo"
)

// Serial rounds are added until the chance of that is at most chanceOfViolation, or chanceOfWarning where only the
// replies are odd.
const (
	chanceOfViolation = 0.002
	chanceOfWarning   = 0.02
)

// serialRoundsNeeded returns the fewest serial rounds with which odd rounds, if they came at random, would all be among
// the concurrent ones with at most the given chance. That is Fisher's exact test. odd must be positive.
func serialRoundsNeeded(odd, concurrent int, limit float64) int {
	chance := 1.0
	serial := 0
	for chance > limit {
		serial++
		chance *= float64(concurrent+serial-odd) / float64(concurrent+serial)
	}
	return serial
}

// serialEvidence returns for how many serial rounds of a pair all serial rounds so far count. Noise comes from one of the
// two calls, and is shared by all pairs. So each round counts in which such a call has succeeded, if another round with
// the same calls could show what differs. Chance errors are not learned in that way, so they rule out the other pairs.
//
// The first pairs would pay for the rounds that the later ones play anyway. So until all pairs have had their other
// rounds, the result is as high as any of them could need.
func (e *evidence) serialEvidence(p *pair, ownRounds int) int {
	if !e.weighsChance {
		return math.MaxInt32
	}
	successes := map[string]int{}
	for _, rounds := range e.serial {
		for _, r := range rounds {
			for i, call := range r.Calls {
				isOfPair := slices.ContainsFunc(p.calls, func(c Call) bool { return c.Write == call.Write })
				if isOfPair && r.replies[i].mayBeTransient() {
					return ownRounds
				}
				if len(rounds) > 1 && r.replies[i].succeeded() {
					successes[call.Write]++
				}
			}
		}
	}
	rounds := slices.Min(algo.Map(p.calls, func(c Call) int { return successes[c.Write] }))
	if p.calls[0].Write == p.calls[1].Write {
		rounds /= 2
	}
	return max(rounds, ownRounds)
}

// lackingRounds returns how many more serial rounds a pair needs, if odd of so many concurrent ones are to be no chance.
func (s standing) lackingRounds(odd, concurrent int, limit float64) int {
	return serialRoundsNeeded(odd, concurrent, limit) - s.evidence
}

// lackingForRaces is lackingRounds for the timed races of a pair, which must have some. It asks for as many serial rounds
// of the pair's own as there are concurrent ones, since the noise may need both calls.
func (s standing) lackingForRaces() int {
	lacking := len(s.concurrent) - s.serialCount
	if s.races[0].finding == hang { // a hang is no noise
		return lacking
	}
	return max(lacking, s.lackingRounds(len(s.races), len(s.concurrent), chanceOfViolation))
}
