package order

// This file tests a derived order against the function from which it was derived. The derivation relies on
// transitivity, and a single exception among millions of pairs may be the answer that shows a violation. So the function
// is asked about all pairs. If that is too much work, the Rules get an omission, and the check gives no pass.
//
// A user may state that the function is transitive. It is then asked about a sample, which can only refute that.

import (
	"math/rand/v2"
	"reflect"

	"pinyon/internal/phrase"
)

// pairTest is the state of that test, for all scopes.
type pairTest struct {
	pairs      int64 // within the scopes
	testsAll   bool  // no pair has been left out so far
	isRepeated bool  // the same test has succeeded before
	random     *rand.Rand
}

// passedTest is what View.Memo keeps of a test of all pairs that has succeeded.
type passedTest struct {
	inputs  any
	scopes  [][]int32
	sawSoft bool
}

// testCutShort is a key of View.Memo. It says that the time ran out during a test of so many pairs.
type testCutShort int64

// pairsWorthKeeping is the size from which a test is kept. A smaller one is quickly repeated.
const pairsWorthKeeping = 1_000_000

// memoKey returns the key of this test in View.Memo, or nil if it is not kept.
func (d *derivation) memoKey() any {
	if d.Owner == nil || d.view.Memo == nil || !d.testsAll || d.pairs < pairsWorthKeeping {
		return nil
	}
	return [2]any{d.Owner, d.pairs}
}

// manyPairs take about a second. From there on, a notice says how to avoid the work.
const manyPairs = 50_000_000

const transitiveAdvice = "if its hard order is transitive, set the field Transitive beside it, " +
	"or that argument of NewOrder, which spares that"

func (d *derivation) startPairTest() {
	d.random = rand.New(rand.NewPCG(1, 2))
	for _, ops := range d.scopes {
		d.pairs += int64(len(ops)) * int64(len(ops)-1) / 2
	}
	d.testsAll = !d.Transitive && d.pairs <= d.limits.allPairs
	// Explanations and measurements have no Stop. They must not begin a test for which the check had no time.
	if d.Stop == nil && d.view.Memo != nil {
		_, wasCutShort := d.view.Memo.Load(testCutShort(d.pairs))
		d.testsAll = d.testsAll && !wasCutShort
	}
	if key := d.memoKey(); key != nil {
		kept, _ := d.view.Memo.Load(key)
		earlier, _ := kept.(passedTest)
		d.isRepeated = reflect.DeepEqual(earlier.scopes, d.scopes) && reflect.DeepEqual(earlier.inputs, d.Inputs)
		d.sawSoft = d.isRepeated && earlier.sawSoft
	}
}

// finishPairTest sets the omission or the notice of a derivation in which no test has failed.
func (d *derivation) finishPairTest() {
	if key := d.memoKey(); key != nil {
		d.view.Memo.Store(key, passedTest{d.Inputs, d.scopes, d.sawSoft})
	}
	pairs := phrase.Number(int(d.pairs)) + " pairs of operations"
	switch {
	case d.testsAll && d.pairs >= manyPairs:
		d.notice = "its function was asked about all " + pairs + "; " + transitiveAdvice
	case d.testsAll:
	case !d.Transitive && d.pairs > d.limits.allPairs:
		d.omission = "its function would have to be asked about all " + pairs + ", and the limit is " +
			phrase.Number(int(d.limits.allPairs)) + "; " + transitiveAdvice
	case !d.Transitive:
		d.omission = "the time ran out while its function was asked about all " + pairs + "; " + transitiveAdvice
		d.notice = d.omission // the verdict will be unknown, which shows no omissions
		if d.view.Memo != nil && d.pairs >= pairsWorthKeeping {
			d.view.Memo.Store(testCutShort(d.pairs), true)
		}
	case d.skippedSingles:
		d.omission = "thousands of operations are pending or have no hard order with those around them, " +
			"and not all pairs of these were compared"
	}
}

// agreesWithFunction reports whether the cover implies just the hard order that the function gives, on the pairs that
// are tested.
func (c *chainCover) agreesWithFunction() bool {
	if c.testsAll {
		return c.isRepeated || c.agreesOnAllPairs()
	}
	return c.agreesWithSample()
}

// agreesOnAllPairs clears testsAll if the time runs out before it has finished.
func (c *chainCover) agreesOnAllPairs() bool {
	var earlier, later int32
	defer func() {
		// To save time, the loop calls the function without the guard of ask, which words the error.
		if cause := recover(); cause != nil {
			c.ask(earlier, later)
			panic(cause)
		}
	}()
	for i := range c.ops {
		if c.Stop != nil && c.Stop() {
			c.testsAll = false
			return true
		}
		later = c.ops[i]
		for _, earlier = range c.ops[:i] {
			answer := c.Compare(earlier, later)
			if !answer.isOppositeOf(c.Compare(later, earlier)) {
				answer = c.ask(earlier, later)
			}
			c.sawSoft = c.sawSoft || answer == SoftBefore || answer == SoftAfter
			if !c.hasAnswer(earlier, later, answer) {
				return false
			}
		}
	}
	return true
}

// hasAnswer reports whether the cover has just the hard order that the function gave for a and b.
func (c *chainCover) hasAnswer(a, b int32, answer Ordering) bool {
	isBefore := answer == HardBefore
	isAfter := answer == HardAfter
	if c.clock.In[a] != InNever && c.clock.In[b] != InNever { // the clock has the same order, and is faster
		return c.clock.Precedes(a, b) == isBefore && c.clock.Precedes(b, a) == isAfter
	}
	return c.implies(a, b) == isBefore && c.implies(b, a) == isAfter
}

// agreesWithSample pairs each operation with several that are nearby, and with one from anywhere.
func (c *chainCover) agreesWithSample() bool {
	const leastPerOp = 8
	perOp := max(leastPerOp, c.limits.sample/max(1, c.view.N))
	for i, op := range c.ops {
		for k := range min(i, perOp) {
			distance := k + 1
			switch {
			case i <= perOp: // all earlier operations are taken
			case k%leastPerOp == 0:
				distance = 1 + c.random.IntN(i)
			default:
				distance = 1 + c.random.IntN(min(i, max(nearby, perOp)))
			}
			if earlier := c.ops[i-distance]; !c.hasAnswer(earlier, op, c.compare(earlier, op)) {
				return false
			}
		}
	}
	return true
}
