package repair

// This file chooses the hypotheses to report once the searches have ended, and decides whether the others are ruled out.

import (
	"math"
	"slices"

	"pinyon/internal/algo"
)

const (
	// convincingWorth is what a fit must be worth to rule out others, unless it explains all results.
	convincingWorth   = 56
	overwhelmingWorth = 96
	// manyCases are too many to fit by chance.
	manyCases = 5
)

// contest is the comparison of all searches.
type contest struct {
	searches []*search
	// horizon is how many results a hypothesis must explain to be complete.
	horizon int32
	fitting []*search // the keys of fitOf, in the order of searches
	fitOf   map[*search]Fit
}

// rank returns the Causes without Tried.
func (d *Diagnosis) rank(searches []*search) Causes {
	// If an order gets much further without a fault, the failure is not where the longest order ends.
	needsNoFault := func(end deadEnd) bool { return end.fault == nil && end.results > d.longest.results+sameFailure }
	furthest := d.longest.results
	for _, s := range searches {
		if s.best != s.guideEnd() {
			s.beginRound()
			s.updateStanding()
		}
		if slices.ContainsFunc(s.deadEnds, needsNoFault) {
			return Causes{}
		}
		furthest = max(furthest, s.reach())
	}
	causes := compare(searches, d.completed)
	if causes.IsSettled || furthest == d.completed {
		return causes
	}
	// A failure that no hypothesis gets past says nothing for or against any of them, so the history might as well have
	// ended there. Most kinds of fault can patch a few results by chance, and need the later ones as their evidence.
	// But a race can show in the results of its own calls.
	for _, s := range searches {
		s.keepOrderUpTo(furthest)
	}
	if early := compare(searches, furthest); early.IsSettled && algo.All(early.Fits, Fit.showsInOwnResults) {
		return early
	}
	return causes
}

// compare returns the Causes without Tried, for a history that is taken to end after horizon results.
func compare(searches []*search, horizon int32) (causes Causes) {
	c := contest{searches: searches, horizon: horizon, fitOf: map[*search]Fit{}}
	for _, s := range searches {
		if s.kept == nil || !s.isCredible() && s.reach() < horizon {
			continue
		}
		if fit, ok := s.fit(horizon); ok {
			c.fitOf[s] = fit
			c.fitting = append(c.fitting, s)
		}
	}
	leaders := slices.DeleteFunc(slices.Clone(c.fitting), c.isBeaten)
	worth := func(s *search) int { return s.worth + c.fitOf[s].evidenceOfRace() }
	algo.SortStableFunc(leaders, func(a, b *search) int { return worth(b) - worth(a) })
	for _, s := range leaders {
		if !slices.ContainsFunc(causes.Fits, c.fitOf[s].addsNothingTo) {
			causes.Fits = append(causes.Fits, c.fitOf[s])
		}
	}
	causes.IsSettled = slices.ContainsFunc(leaders, c.isConvincing) && algo.All(searches, func(s *search) bool {
		// The hypothesis about any call includes those about one name, and so need not be beaten separately.
		isWider := s.Name == AnyName && slices.ContainsFunc(causes.Fits, func(f Fit) bool { return f.Kind == s.Kind })
		return isWider || slices.Contains(leaders, s) || c.isBeaten(s)
	})
	return causes
}

func (c *contest) isBeaten(s *search) bool {
	return slices.ContainsFunc(c.fitting, func(other *search) bool { return other != s && c.beats(other, s) })
}

// beats reports whether the hypothesis of s, which must fit, is clearly better than that of a rival.
func (c *contest) beats(s, rival *search) bool {
	fit := c.fitOf[s]
	rivalFit, rivalFits := c.fitOf[rival]
	// A rollback that may be chance stands for any damage, and so is weaker than whatever names the damage. A race that
	// overwrites the state can stand for just as much.
	namesDamage := s.Kind != WrongResult && s.Kind != Race
	switch {
	case fit.MayBeChance, fit.mayHideDamage && rivalFit.Kind == Partly && rival.reach() >= s.reach():
		return false
	case rivalFit.MayBeChance && namesDamage && s.reach() >= rival.reach() && len(fit.Cases) <= len(rivalFit.Cases):
		return true
	case fit.onlyLosesWritesOf(rivalFit) && rival.reach() >= s.reach():
		return false
	case c.overwhelms(s, rival):
		return true
	case rivalFits && c.overwhelms(rival, s):
		return false
	case rivalFit.Kind == Race && rivalFit.Name == fit.Name && c.mayImitate(s, rival):
		return false
	case !rivalFits:
		return s.advantage(rival) >= clearLead
	}
	return s.advantage(rival) >= leadOver(fit, rivalFit)
}

// leadOver returns the advantage at which one fit beats another.
func leadOver(fit, rival Fit) int {
	if rival.Kind == WrongResult && len(rival.Cases) == 1 { // any single result may simply be wrong
		return clearLead
	}
	if min(fit.Kind, rival.Kind) != Race || max(fit.Kind, rival.Kind) != Lost {
		return clearLead + 1
	}
	if evident := fit.evidentRaces(); evident > 2 && 2*evident >= len(fit.Cases) {
		return clearLead
	}
	// A race often has the same effect as a lost write. Only the count of overlaps then tells them apart. That is an
	// estimate, whose error grows with the number of cases.
	return clearLead + int(math.Sqrt(float64(2*(min(len(fit.Cases), len(rival.Cases))-1))))
}

// mayImitate reports whether the faults of s may only be what a race of the same operation did. Such a race looks like
// lost or partial writes, which are far easier to search for. Both searches must fit.
func (c *contest) mayImitate(s, race *search) bool {
	cases := len(c.fitOf[race].Cases)
	switch s.Kind {
	case Lost:
		return !race.isOver() && cases >= manyCases || race.reach() >= s.reach() && c.fitOf[race].evidentRaces() > 0
	case Partly:
		return !race.isOver() && cases > 1
	}
	return false
}

// overwhelms reports whether s, which must fit, has explained so much more than a rival that it does not matter how
// cheaply the rival has explained its part, or whether its search was cut short.
func (c *contest) overwhelms(s, rival *search) bool {
	cases := len(c.fitOf[s].Cases)
	rivalFit, rivalFits := c.fitOf[rival]
	switch {
	case !rivalFits && rival.Kind == Rollback && cases > 1: // its search has so much to try that it never ends
		return true
	case rivalFit.Kind == Race && len(rivalFit.Cases) >= manyCases:
		return false
	case rivalFits && s.reach() < c.horizon && (rival.Kind == Race || !rival.isOver()):
		return false
	}
	enough := overwhelmingWorth
	if s.Kind == Race { // its search is the slowest, so the others have had the better chance
		enough = convincingWorth
	}
	return s.worth >= enough && cases >= manyCases && rival.worth < s.worth/4
}

// isConvincing reports whether a fit is more than an imitation of the real bug. An imitation tends to fail soon, or to
// blame calls of several names for the races of one.
func (c *contest) isConvincing(s *search) bool {
	isOpenRace := func(other *search) bool {
		return other.Kind == Race && other.kept != nil && (!other.isOver() || other.reach() >= s.reach())
	}
	blamesSeveralNames := c.fitOf[s].Name == AnyName && s.Kind != Rollback
	if blamesSeveralNames && s.Kind != Race && slices.ContainsFunc(c.searches, isOpenRace) {
		return false
	}
	// On a busy store, nearly all calls overlap, so no control can tell lost or partial writes from their races.
	overlapsItsLike := func(one Case) bool { return s.d.overlapsCallOf(one.Op, s.d.nameOf(one.Op)) }
	fit := c.fitOf[s]
	if (s.Kind == Lost || s.Kind == Partly) && fit.Control == nil && len(fit.Cases) >= manyCases &&
		algo.All(fit.Cases, overlapsItsLike) {
		return false
	}
	isRecurringRace := s.Kind == Race && len(c.fitOf[s].Cases) >= manyCases
	return s.reach() >= c.horizon || s.worth >= convincingWorth || isRecurringRace
}
