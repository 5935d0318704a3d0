package repair

// This file measures how well a hypothesis fits, and compares two. Counts and balances repeat, so a few faults can patch
// nearly any failure. But such patches soon need more, and so cost more bits than the results that they explain.

import (
	"cmp"
	"math"
	"slices"

	"pinyon/internal/algo"
)

// All of these are in bits. Each result that is explained is worth one.
const (
	// bitsPerFault favors the explanation with fewer faults, however many calls could have had them. It is charged only for
	// the first few, after which the fault is known to be common.
	bitsPerFault, chargedFaults = 3, 6
	// failureBits is the cost of a failure that is left unexplained.
	failureBits = 24
	// minWorth is what a hypothesis must be worth to count as a fit, unless it explains all results.
	minWorth = 32
	// A search is given up if its last faults have lost it so much.
	maxLoss = 48
	// clearLead is the advantage at which one hypothesis beats another.
	clearLead = 3
)

// sameFailure is by how many results two orders may differ that end at the same failure.
const sameFailure = 8

// standing is how well a search has done.
type standing struct {
	// kept is the dead end that is worth the most, or nil if none is worth anything. Any later one has only been patched.
	kept  *node
	worth int
	// hardestKept is the most tasks of any round up to kept.
	hardestKept int
	// isHopeless says that the best order is worth far less than kept.
	isHopeless bool
	// chancesUpTo has, for each node of the guide that was counted, how many calls up to there could have had the fault.
	chancesUpTo []int32
	counted     []*node
	// partners has the names of the writes with which the calls have raced. Only those make for a chance.
	partners []string
	// fillsGaps says that the log had a free position for each repeated call. Only such positions then make for a chance.
	fillsGaps bool
}

// isCredible reports whether the search has explained enough to be more than luck.
func (s *search) isCredible() bool {
	return s.kept != nil && (s.kept.results == s.d.completed || s.worth >= minWorth)
}

// updateStanding is called when a round has ended.
func (s *search) updateStanding() {
	d := s.d
	n := s.best
	s.updatePartners()
	s.updateFillsGaps()
	worth := int(n.results-d.longest.results) - s.bits(n, n.results)
	if n.results == d.completed {
		worth += failureBits
	}
	if worth > s.worth && n.fault != nil {
		s.kept = n
		s.hardestKept = s.hardestRound
		s.worth = worth
	}
	s.isHopeless = worth < s.worth-maxLoss
}

// updatePartners sets partners from the guide.
func (s *search) updatePartners() {
	if s.Kind != Race && s.Kind != Torn {
		return
	}
	var partners []string
	for f := s.best.fault; f != nil; f = f.earlier {
		if name := s.d.nameOf(f.since.op); !slices.Contains(partners, name) {
			partners = append(partners, name)
		}
	}
	s.d.Work -= s.best.faults() / 8
	if partners = algo.Sorted(partners); !slices.Equal(partners, s.partners) {
		s.partners = partners
		s.counted = nil
	}
}

// updateFillsGaps sets fillsGaps from the guide.
func (s *search) updateFillsGaps() {
	fillsGaps := true
	for f := s.best.fault; f != nil && fillsGaps; f = f.earlier {
		fillsGaps = f.isInGap
	}
	if fillsGaps != s.fillsGaps {
		s.fillsGaps = fillsGaps
		s.counted = nil
	}
}

// bits returns what it takes to describe the faults of the order that ends at n, if only so many results are known.
func (s *search) bits(n *node, results int32) int {
	faults := n.faults()
	if faults == 0 {
		return 0
	}
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value / math.Ln2
	}
	chances := max(faults, s.countChances(results))
	choice := logFactorial(chances) - logFactorial(faults) - logFactorial(chances-faults)
	choice += float64(len(s.partners)) * math.Log2(float64(max(1, s.d.writers)))
	perFault := bitsPerFault
	if n.fault.onlyErases { // on a busy store, some rare operation overlaps the lost writes by chance
		perFault += 2
	}
	return int(math.Round(choice)) + perFault*min(faults, chargedFaults) + n.fault.detail
}

// countChances returns how many calls could have had the fault, up to so many results of the guide.
func (s *search) countChances(results int32) int {
	d := s.d
	if s.Kind == Failed {
		return len(d.Failed) * int(results) / int(d.completed)
	}
	valid := min(len(s.counted), len(s.guide))
	for valid > 0 && s.counted[valid-1] != s.guide[valid-1] {
		valid--
	}
	valid = max(0, valid-sameFailure) // whether a call overlaps a write also depends on the steps after it
	s.counted = append(s.counted[:valid], s.guide[valid:]...)
	s.chancesUpTo = s.chancesUpTo[:valid]
	total := int32(0)
	for _, last := range s.chancesUpTo[max(0, valid-1):] {
		total = last
	}
	for _, n := range s.guide[valid:] {
		if n.op != inserted && s.hadChance(n) {
			total++
		}
		s.chancesUpTo = append(s.chancesUpTo, total)
	}
	d.Work -= (len(s.guide) - valid) / 8
	at, _ := slices.BinarySearchFunc(s.guide, results, func(n *node, results int32) int { return cmp.Compare(n.results, results) })
	return int(s.chancesUpTo[min(at, len(s.guide)-1)])
}

// hadChance reports whether the call at a node of the guide could have had the fault.
func (s *search) hadChance(n *node) bool {
	d := s.d
	switch {
	case s.fillsGaps && s.Kind == Twice:
		return n.filled > n.parent.filled && !d.view.Info[n.op]
	case !s.isNamed(n.op):
		return false
	case n.isFaulty() || s.Kind == WrongResult:
		return true
	case s.Kind == Late:
		return d.view.Info[n.op]
	case s.Kind == Stale:
		return !n.changes()
	case s.Kind != Race && s.Kind != Torn:
		return n.changes()
	case n.changes() != (s.Kind == Race):
		return false
	}
	near := s.guide[max(0, n.length-sameFailure):min(len(s.guide), int(n.length)+sameFailure+1)]
	return slices.ContainsFunc(near, func(other *node) bool {
		// A pending write overlaps all later calls, but most likely took effect soon after its own call.
		return other != n && other.changes() && !d.view.Info[other.op] && d.Overlap(n.op, other.op) &&
			slices.Contains(s.partners, d.nameOf(other.op))
	})
}

// bitsOfResult returns what it takes to say which result a call like x has returned.
func (d *Diagnosis) bitsOfResult(x int32) int {
	const mostCalls = 256
	name := d.nameOf(x)
	if _, isKnown := d.resultBits[name]; !isKnown {
		results := map[string]bool{}
		calls := 0
		for i := 0; i < len(d.byReturn) && calls < mostCalls; i++ {
			if y := d.byReturn[i]; d.nameOf(y) == name {
				results[d.ResultText(y)] = true
				calls++
			}
		}
		d.resultBits[name] = int(log2(int32(len(results))))
	}
	return d.resultBits[name]
}

// reach returns how many results the search has explained, without those that it has only patched.
func (s *search) reach() int32 { return cmp.Or(s.kept, s.d.longest).results }

// bitsUpTo returns the least bits with which the search has explained so many results, which must be within its reach.
func (s *search) bitsUpTo(results int32) int {
	d := s.d
	if results <= d.longest.results {
		return 0
	}
	// Orders that end at the same failure differ in how many overlapping calls they have placed.
	enough := max(results-sameFailure, d.longest.results+1)
	if results == d.completed {
		enough = results
	}
	later := s.deadEndsFrom(enough)
	fewest := slices.MinFunc(later[:min(len(later), sameFailure)], func(a, b deadEnd) int { return a.faults() - b.faults() })
	return s.bits(fewest.node, results)
}

// deadEndsFrom returns those with at least so many results.
func (s *search) deadEndsFrom(results int32) []deadEnd {
	first, _ := slices.BinarySearchFunc(s.deadEnds, results, func(end deadEnd, results int32) int { return cmp.Compare(end.results, results) })
	return s.deadEnds[first:]
}

// tasksBetween returns how many tasks the search has spent on the dead ends between two counts of results.
func (s *search) tasksBetween(from, to int32) (tasks int) {
	for _, end := range s.deadEndsFrom(from + 1) {
		tasks += end.tasks
		if end.results > to+sameFailure {
			return tasks
		}
	}
	return tasks + s.stalled
}

// advantage returns by how many bits the hypothesis of s is better than that of a rival. It may be negative.
func (s *search) advantage(rival *search) int {
	if s.reach() < rival.reach() {
		return -rival.advantage(s)
	}
	common := rival.reach()
	advantage := rival.bitsUpTo(common) - s.bitsUpTo(common)
	if s.reach() == common {
		return advantage
	}
	// The rest of the history counts only as far as the rival has failed at it. A search that was cut short has not.
	credit := failureBits
	if s.reach() < s.d.completed {
		credit = min(credit, int(s.reach()-common)-s.bitsUpTo(s.reach())+s.bitsUpTo(common))
	}
	if !rival.isOver() && !rival.isHopeless {
		const easyRound = 64
		// Some hypotheses have more to try than others, so a search is also measured by its own earlier rounds.
		effortUpTo := func(results int32) int {
			return rival.tasksBetween(common, results) / max(s.tasksBetween(common, results), rival.hardestKept/2, easyRound)
		}
		// The rival may have patched its way past the failure, and be stuck at the next.
		effort := max(effortUpTo(common), effortUpTo(rival.best.results))
		credit = min(credit, 3*int(log2(int32(effort))))
	}
	// Even the right hypothesis meets a case that it cannot explain, once in a while.
	if rival.kept != nil {
		const leastCredit = 6
		credit = min(credit, max(leastCredit, failureBits/rival.kept.faults()))
	}
	return advantage + max(0, credit)
}
