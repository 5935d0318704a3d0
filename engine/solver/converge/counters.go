package converge

// This file applies the definition to a counter.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// maxVolume bounds the sum of the absolute amounts, so that no sum overflows.
const maxVolume = 1 << 62

// checkCounter checks the key as a counter.
func (k *key) checkCounter(t *spec.Tallies) Result {
	tooLarge := Result{Kind: spec.Unknown, Reason: "level eventual needs counts that fit into 62 bits"}
	room := int64(maxVolume)
	fits := func(n int64) bool {
		if n < -room || n > room {
			return false
		}
		room -= max(n, -n)
		return true
	}
	if !fits(t.Initial) {
		return tooLarge
	}
	var adds []int32
	lastNews := map[int]int32{}
	for x := range int32(k.view.N) {
		use := t.Uses[x]
		if use.Kind == spec.CountOther || !fits(use.By) {
			return tooLarge
		}
		k.isQuery[x] = use.Kind == spec.CountRead
		if use.By != 0 {
			adds = append(adds, x)
			if !k.view.Info[x] {
				k.noteNews(lastNews, x)
			}
		}
	}
	k.sortByCall(adds)
	if x := k.firstOutOfBounds(t, adds); x >= 0 {
		return violated(&Violation{Flaw: Unwritten, Culprit: x, Missed: -1, Needs: adds, OfCounter: true})
	}
	k.settle(lastNews)
	r := k.compareCounts(t, adds)
	if r.Kind == spec.Violation {
		return r
	}
	x, isExact := k.firstImpossibleSum(t, adds)
	if x >= 0 {
		return violated(&Violation{Flaw: Unwritten, Culprit: x, Missed: -1, Needs: adds, OfCounter: true})
	}
	r.Approximate = !isExact
	return r
}

// firstImpossibleSum returns the first result that is not settled, and that no choice among the adds gives, or -1. adds
// are sorted by call. isExact is false if some counts were only held between bounds.
func (k *key) firstImpossibleSum(t *spec.Tallies, adds []int32) (culprit int32, isExact bool) {
	early := k.byReturn(func(x int32) bool {
		return !k.isSettled[x] && (t.Uses[x].Kind == spec.CountRead || t.Uses[x].Kind == spec.CountAddGet)
	})
	counts := newSums(t.Initial, t, adds)
	// The allowance keeps the time linear. It suffices for any 16 amounts, and for any number of small ones.
	allowance := 1<<17 + 16*len(adds)
	isExact = true
	included := 0
	for _, x := range early {
		for !counts.has(t.Uses[x].Sum) {
			k.budget.Check()
			if included == len(adds) || k.precedesFrom(x, adds[included]) {
				k.assertNoSubsetGives(t, t.Initial, adds, x)
				return x, isExact
			}
			allowance -= len(counts.ranges)
			if allowance < 0 && len(counts.ranges) > 1 {
				counts.fillGaps()
				isExact = false
			}
			counts.allow(t.Uses[adds[included]].By)
			included++
		}
	}
	return -1, isExact
}

// byReturn lists the operations that pass a test, in the order of their returns. In that order, each read may have seen
// all the adds that the one before it may have seen.
func (k *key) byReturn(test func(x int32) bool) []int32 {
	ops := algo.Filter(k.view.Positions(), test)
	algo.Sort32StableFunc(ops, func(a, b int32) int { return cmp.Compare(k.view.Ret[a], k.view.Ret[b]) })
	return ops
}

// firstOutOfBounds returns the first operation whose count no choice of the adds so far can reach, or -1. adds are
// sorted by call.
func (k *key) firstOutOfBounds(t *spec.Tallies, adds []int32) int32 {
	// These are the bounds after each number of adds.
	least := []int64{t.Initial}
	greatest := []int64{t.Initial}
	for i, x := range adds {
		least = append(least, least[i]+min(t.Uses[x].By, 0))
		greatest = append(greatest, greatest[i]+max(t.Uses[x].By, 0))
	}
	for x := range int32(k.view.N) {
		k.budget.Check()
		if use := t.Uses[x]; use.Kind == spec.CountRead || use.Kind == spec.CountAddGet {
			n := sort.Search(len(adds), func(i int) bool { return k.precedesFrom(x, adds[i]) })
			if use.Sum < least[n] || use.Sum > greatest[n] {
				k.assertNoSubsetGives(t, t.Initial, adds, x)
				return x
			}
		}
	}
	return -1
}

// compareCounts checks the settled reads of a counter. adds are sorted by call.
func (k *key) compareCounts(t *spec.Tallies, adds []int32) Result {
	expected := t.Initial
	var open []int32
	for _, x := range adds {
		if k.closes(x) { // a pending add precedes no settled read
			expected += t.Uses[x].By
		} else {
			open = append(open, x)
		}
	}
	settled := k.byReturn(func(x int32) bool { return k.isSettled[x] })
	counts := newSums(expected, t, open)
	included := 0 // the number of open adds that counts allows for
	for _, x := range settled {
		// Further adds only allow more counts, so they are included only while the read needs them.
		for !counts.has(t.Uses[x].Sum) {
			k.budget.Check()
			if included == len(open) || k.precedesFrom(x, open[included]) {
				k.assertNoSubsetGives(t, expected, open, x)
				v := &Violation{Culprit: x, Missed: -1, Needs: adds, OfCounter: true, Expected: expected, OpenAdds: included}
				k.describeCounts(v, t, settled, open)
				return violated(v)
			}
			if len(counts.ranges) > maxSumRanges {
				return Result{Kind: spec.Unknown, Reason: "the pending adds have too many different sums"}
			}
			counts.allow(t.Uses[open[included]].By)
			included++
		}
	}
	return k.pass()
}

// describeCounts fills in the flaw and the holders of v. open are the open adds.
func (k *key) describeCounts(v *Violation, t *spec.Tallies, settled, open []int32) {
	results := map[int32]int64{}
	for x := range int32(k.view.N) {
		if k.isQuery[x] {
			results[x] = t.Uses[x].Sum
		}
	}
	v.Flaw = Lost
	chosen := []int32{v.Culprit}
	// Two reads with an add between them do not show that replicas disagree.
	differs := func(x int32) bool {
		k.budget.Check()
		return results[x] != results[v.Culprit] &&
			!slices.ContainsFunc(open, func(add int32) bool { return k.precedes(x, add) != k.precedes(v.Culprit, add) })
	}
	if i := slices.IndexFunc(settled, differs); i >= 0 {
		v.Flaw = Diverged
		chosen = append(chosen, settled[i])
	}
	v.Holders = k.holders(chosen, settled, results)
}
