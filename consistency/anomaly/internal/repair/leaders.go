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
	fitting  []*search // the keys of fitOf, in the order of searches
	fitOf    map[*search]Fit
}

// rank returns the Causes without Tried.
func (d *Diagnosis) rank(searches []*search) (causes Causes) {
	// If an order gets much further without a fault, the failure is not where the longest order ends.
	needsNoFault := func(end deadEnd) bool { return end.fault == nil && end.results > d.longest.results+sameFailure }
	c := contest{searches: searches, fitOf: map[*search]Fit{}}
	for _, s := range searches {
		if s.best != s.guideEnd() {
			s.beginRound()
			s.updateStanding()
		}
		if slices.ContainsFunc(s.deadEnds, needsNoFault) {
			return Causes{}
		}
		if !s.isCredible() {
			continue
		}
		if fit, ok := s.fit(); ok {
			c.fitOf[s] = fit
			c.fitting = append(c.fitting, s)
		}
	}
	leaders := slices.DeleteFunc(slices.Clone(c.fitting), c.isBeaten)
	algo.SortStableFunc(leaders, func(a, b *search) int { return b.worth - a.worth })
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
	case c.overwhelms(s, rival):
		return true
	// A race that keeps striking looks like lost or partial writes, which are far easier to search for.
	case rivalFit.Kind == Race && rivalFit.Name == fit.Name && !rival.isOver() &&
		(s.Kind == Lost && len(rivalFit.Cases) >= manyCases || s.Kind == Partly && len(rivalFit.Cases) > 1):
		return false
	}
	lead := clearLead
	// A race often has the same effect as a lost write. Only the count of overlaps then tells them apart. That is an
	// estimate, whose error grows with the number of cases.
	if rivalFits && min(s.Kind, rival.Kind) == Race && max(s.Kind, rival.Kind) == Lost {
		lead += int(math.Sqrt(float64(2 * (min(len(fit.Cases), len(rivalFit.Cases)) - 1))))
	}
	return s.advantage(rival) >= lead
}

// overwhelms reports whether s, which must fit, has explained so much more than a rival that it does not matter how
// cheaply the rival has explained its part, or whether its search was cut short.
func (c *contest) overwhelms(s, rival *search) bool {
	_, rivalFits := c.fitOf[rival]
	if rivalFits && (rival.Kind == Race || !rival.isOver()) {
		return false
	}
	enough := overwhelmingWorth
	if s.Kind == Race { // its search is the slowest, so the others have had the better chance
		enough = convincingWorth
	}
	return s.worth >= enough && len(c.fitOf[s].Cases) >= manyCases && rival.worth < s.worth/4
}

// isConvincing reports whether a fit is more than an imitation of the real bug. An imitation tends to fail soon, or to
// blame calls of several names for the races of one.
func (c *contest) isConvincing(s *search) bool {
	isOpenRace := func(other *search) bool { return other.Kind == Race && other.kept != nil && !other.isOver() }
	blamesSeveralNames := c.fitOf[s].Name == AnyName && s.Kind != Rollback
	if blamesSeveralNames && s.Kind != Race && slices.ContainsFunc(c.searches, isOpenRace) {
		return false
	}
	return s.reach() == s.d.completed || s.worth >= convincingWorth
}
