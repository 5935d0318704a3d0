package repair

// This file measures how well a hypothesis fits, and compares two. Counts and balances repeat, so a few faults can patch
// nearly any failure. But such patches soon need more, and so cost more bits than the results that they explain.

import (
	"cmp"
	"math"
	"slices"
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
	chancesUpTo []tally
	counted     []*node
	condition
}

// isCredible reports whether the search has explained enough to be more than luck.
func (s *search) isCredible() bool {
	return s.kept != nil && (s.kept.results == s.d.completed || s.worth >= minWorth)
}

// updateStanding is called when a round has ended.
func (s *search) updateStanding() {
	d := s.d
	n := s.best
	s.updateCondition()
	worth := s.worthOf(n)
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

// keepOrderUpTo keeps the order that s would have kept if the history had ended after so many results.
func (s *search) keepOrderUpTo(results int32) {
	later := s.deadEndsFrom(results)
	if len(later) == 0 || later[0].fault == nil {
		return
	}
	n := later[0].node
	if worth := s.worthOf(n); worth+failureBits > s.worth {
		s.kept = n
		s.worth = worth
	}
}

// worthOf returns the results that the order which ends at n has gained, less the bits of its faults.
func (s *search) worthOf(n *node) int {
	return int(n.results-s.d.longest.results) - s.bits(n, n.results)
}

// bits returns what it takes to describe the faults of the order that ends at n, if only so many results are known.
func (s *search) bits(n *node, results int32) int {
	if n.fault == nil {
		return 0
	}
	bits := s.cheapestSelection(n, results).bits
	if n.fault.onlyErases { // lost writes overlap some operation or other by chance, so this one has to be named
		bits += bitsToChoose(1, len(s.d.view.FName))
	}
	if n.fault.wroteBack && n.faults() == 1 { // a single lost write nearly always overlaps some read
		bits += clearLead
	}
	return int(math.Round(bits)) + n.fault.detail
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
