package order

// This file turns a function that compares two operations into relations. The engine would ask such a function about
// every pair again and again, and is fastest with a Clock. So the function is asked about few pairs, and the rest is
// derived by transitivity (comparison_chains.go). The result becomes a Clock if one can express it
// (comparison_clock.go), and explicit edges otherwise.
//
// Every derived edge is the end of a path of the function's own answers through completed operations, and any order
// that obeys those answers obeys the edge. So a function that is not transitive can cause no false violation. It can
// only have answers that were missed, which comparison_pairs.go looks for. If there is one, the engine gets the function
// itself, as a Pair.

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Ordering is what an oracle knows about the order of two operations a and b.
type Ordering int8

// The five answers. Hard order is a guarantee of the store, and a history that contradicts it is a violation. Soft
// order only says what a search should try first, and never changes a verdict.
const (
	Unordered  Ordering = iota // nothing is known
	HardBefore                 // a took effect before b
	HardAfter                  // a took effect after b
	SoftBefore                 // a probably took effect before b
	SoftAfter                  // a probably took effect after b
)

// String returns the name of the constant.
func (o Ordering) String() string {
	if !o.isValid() {
		return fmt.Sprintf("Ordering(%d)", int8(o))
	}
	return [...]string{"Unordered", "HardBefore", "HardAfter", "SoftBefore", "SoftAfter"}[o]
}

// reversed returns the answer for the same operations in the other order. o must be one of the five answers.
func (o Ordering) reversed() Ordering {
	return [...]Ordering{Unordered, HardAfter, HardBefore, SoftAfter, SoftBefore}[o]
}

func (o Ordering) isValid() bool { return o >= Unordered && o <= SoftAfter }

func (o Ordering) isOppositeOf(reverse Ordering) bool { return o.isValid() && reverse == o.reversed() }

func (o Ordering) isHard() bool { return o == HardBefore || o == HardAfter }

// Comparison is an oracle's order as a function of two operations.
type Comparison struct {
	// Compare is called with two different operations, in both orders, and must give opposite answers. It may be called
	// concurrently, and for as long as the relations are in use.
	Compare func(a, b int32) Ordering
	// Transitive states that the hard order of Compare is transitive; see [Oracle].
	Transitive bool
	// Owner and Inputs may spare a repeated test of all pairs, since a check applies an oracle several times. Owner is a
	// pointer that stands for the function, and Inputs are all else on which its answers depend.
	Owner, Inputs any
	// Only selects the operations that Compare can take.
	Only Filter
	// Stop, if set, reports that the time for the check is over. The derivation then ends early, with a Pair.
	Stop func() bool
	// Describe names an operation in an error.
	Describe func(op int32) string
	// Reason says why a precedes b.
	Reason func(a, b int32) string

	_ struct{}
}

// Compared is the order that a Comparison gives to the operations of one View.
type Compared struct {
	Comparison
	view       *history.View
	scopes     [][]int32 // the lists of operations that are compared with each other, each in the order of the calls
	hard, soft []Relation
	function   *Pair  // the function's own hard order
	isOrdered  []bool // by operation: hard order relates it to another. It is nil if all pairs are compared
	notice     string
	omission   string
	failure    atomic.Pointer[error] // the first fault of the function
}

// AddComparison adds the order that c gives. It fails if the function panics or contradicts itself.
func (r *Rules) AddComparison(c Comparison) error {
	c.Transitive = c.Transitive || r.isTransitive
	if c.Stop == nil {
		c.Stop = r.Stop
	}
	compared, err := NewCompared(r.View, c, !r.isPerKey)
	if err != nil {
		return err
	}
	compared.AddTo(r)
	return nil
}

// NewCompared derives the order that c gives to the operations of v. Unless allKeys is set, it compares only operations
// of one key, and the relations mean nothing for other pairs. It fails if the function panics or contradicts itself.
func NewCompared(v *history.View, c Comparison, allKeys bool) (*Compared, error) {
	return newCompared(v, c, allKeys, defaultComparisonLimits)
}

// comparisonLimits bound the work on a Comparison, in pairs that are compared.
type comparisonLimits struct {
	// singles is for pairs of single operations (see chainCover). After that, each is compared only with those nearby.
	singles int
	// total is for the whole derivation. After that, the function becomes a Pair.
	total int
	// sample is the least size of the sample. A scope with no more pairs than its share of that is tested in full.
	sample int
	// allPairs is for the test of a function that is not stated to be transitive. More pairs are not tested, and a pass
	// is then incomplete.
	allPairs int64
}

var defaultComparisonLimits = comparisonLimits{
	singles: 10_000_000, total: 200_000_000, sample: 100_000, allPairs: 1_000_000_000,
}

// Two reasons to compare all pairs.
var (
	errNotTransitive = errors.New("its hard order is not transitive")
	errTooWide       = errors.New("its hard order leaves very many operations unordered")
)

func newCompared(v *history.View, c Comparison, allKeys bool, limits comparisonLimits) (*Compared, error) {
	compared := &Compared{Comparison: c, view: v}
	ops := slices.DeleteFunc(byCall(v), compared.isLeftOut)
	compared.scopes = [][]int32{ops}
	if !allKeys && len(v.KeyName) > 1 {
		compared.scopes = groupByKey(v, ops)
	}
	compared.function = compared.pair(HardBefore, allKeys)
	d := &derivation{Compared: compared, limits: limits}
	err := d.run()
	if failure := compared.Err(); failure != nil {
		return nil, failure
	}
	if err != nil {
		if d.skippedSingles {
			err = errTooWide // the test may have hit a pair that was skipped
		}
		compared.hard = []Relation{compared.function}
		compared.isOrdered = nil
		compared.omission = ""
		compared.notice = err.Error() + ", so all pairs of operations are compared, which is slow for a long history"
	}
	if d.sawSoft {
		compared.soft = []Relation{compared.pair(SoftBefore, allKeys)}
	}
	return compared, nil
}

// groupByKey returns those of ops that each key has, in their order.
func groupByKey(v *history.View, ops []int32) (groups [][]int32) {
	byKey := algo.Group(len(v.KeyName), ops, func(op int32) int32 { return v.Key[op] })
	for key := range byKey.Len() {
		groups = append(groups, byKey.Of(key))
	}
	return groups
}

// pair returns the relation of the pairs for which the function gives this answer.
func (c *Compared) pair(answer Ordering, allKeys bool) *Pair {
	before := func(a, b int32) bool {
		return (allKeys || c.view.Key[a] == c.view.Key[b]) && c.Only.has(a) && c.Only.has(b) && c.ask(a, b) == answer
	}
	return &Pair{Before: before, Reason: c.Reason}
}

// AddTo adds the order to r, whose View must have the same operations at the same positions.
func (c *Compared) AddTo(r *Rules) {
	for _, relation := range c.hard {
		r.Hard = append(r.Hard, Source{Relation: relation, function: c.function})
	}
	for _, relation := range c.soft {
		r.AddSoft("", relation)
	}
	if c.notice != "" {
		r.Notice("%s", c.notice)
	}
	if c.omission != "" {
		r.Omissions = append(r.Omissions, c.omission)
		r.SkipsPairs = true
	}
	hasPair := slices.ContainsFunc(c.scopes, func(ops []int32) bool { return len(ops) > 1 })
	if hasPair || slices.ContainsFunc(c.view.Positions(), c.isLeftOut) {
		r.Defined = &hasPair
	}
	if hasPair && len(c.hard)+len(c.soft) == 0 {
		r.Unused = append(r.Unused, UnusedRule{Rule: "the function", Why: "it puts no operation before another"})
	}
}

func (c *Compared) isLeftOut(op int32) bool { return !c.Only.has(op) }

// Orders reports whether hard order puts op before or after another operation.
func (c *Compared) Orders(op int32) bool {
	if c.isOrdered != nil {
		return c.isOrdered[op]
	}
	for other := range int32(c.view.N) {
		if other != op && (c.hard[0].Precedes(op, other) || c.hard[0].Precedes(other, op)) {
			return true
		}
	}
	return false
}

// Err returns the first fault of the function so far. A relation that meets a fault during a check panics with it.
func (c *Compared) Err() error {
	if failure := c.failure.Load(); failure != nil {
		return *failure
	}
	return nil
}

// ask returns the function's answer, after checking it against the answer for the reversed pair.
func (c *Compared) ask(a, b int32) Ordering {
	answer, reverse, cause := c.askBothWays(a, b)
	if cause == nil && answer.isOppositeOf(reverse) {
		return answer
	}
	pair := fmt.Sprintf("a is %s and b is %s", c.Describe(a), c.Describe(b))
	var err error
	switch {
	case cause != nil:
		err = fmt.Errorf("the function panicked: %v; %s", cause, pair)
	case !answer.isValid():
		err = fmt.Errorf("the function returned %v, which is none of the five answers; %s", answer, pair)
	default:
		err = fmt.Errorf("the function contradicts itself: it returns %v for (a, b), so it must return %v for (b, a), "+
			"but returns %v; %s", answer, answer.reversed(), reverse, pair)
	}
	c.failure.CompareAndSwap(nil, new(err))
	panic(err)
}

func (c *Compared) askBothWays(a, b int32) (answer, reverse Ordering, cause any) {
	defer func() { cause = recover() }()
	return c.Compare(a, b), c.Compare(b, a), nil
}

// derivation is the state of deriving the relations of a Compared.
type derivation struct {
	*Compared
	pairTest
	limits     comparisonLimits
	work       int // pairs compared, and the cost of the edges that are kept
	singleWork int // pairs of single operations compared
	sawSoft    bool
	// skippedSingles says that some pairs of single operations were not compared.
	skippedSingles bool

	chain, position []int32 // by operation: its chain in the cover of its scope, and its index in that chain
	clock           *Clock
	edges           [][2]int32 // the hard order that clock lacks
}

// run sets the hard relations, or returns why all pairs must be compared. After a fault of the function, Err is set.
func (d *derivation) run() (err error) {
	defer func() {
		switch cause := recover(); {
		case cause == errTooWide:
			err = errTooWide
		case cause != nil && d.Err() == nil:
			panic(cause)
		}
	}()
	n := d.view.N
	d.chain = make([]int32, n)
	d.position = make([]int32, n)
	d.isOrdered = make([]bool, n)
	d.clock = &Clock{Name: "order", Reason: d.Reason, Within: make([]int32, n)}
	d.clock.In = slices.Repeat([]int64{InNever}, n)
	d.clock.Out = slices.Repeat([]int64{OutNever}, n)
	d.startPairTest()
	for _, ops := range d.scopes {
		cover := newChainCover(d, ops)
		if !cover.addToClockOrEdges() || !cover.agreesWithFunction() {
			return errNotTransitive
		}
	}
	if together(d.clock.Within) {
		d.clock.Within = nil
	}
	if slices.ContainsFunc(d.clock.In, func(in int64) bool { return in != InNever }) {
		d.hard = append(d.hard, d.clock)
	}
	if len(d.edges) > 0 {
		if !d.addEdgesWithinKeys() {
			return errNotTransitive
		}
		edges, _ := NewEdges(n, d.edges, d.Reason) // no edge is a loop, so there is no error
		d.hard = append(d.hard, edges)
	}
	d.finishPairTest()
	return nil
}

// addEdgesWithinKeys makes the order of each key complete without the operations of other keys. The edges leave out
// what follows by transitivity, but some levels are checked key by key, and would lose a path through another key.
// It reports false if the order of some key lacks an answer of the function.
func (d *derivation) addEdgesWithinKeys() bool {
	if len(d.scopes) > 1 || together(d.view.Key) {
		return true
	}
	d.singleWork = 0
	clear(d.position)
	for _, ops := range groupByKey(d.view, d.scopes[0]) {
		cover := newChainCover(d, ops)
		if d.testsAll && !cover.agreesWithFunction() {
			return false
		}
		cover.eachEdge(func(a, b int32) {
			d.isOrdered[a] = true
			d.isOrdered[b] = true
			if !d.clock.Precedes(a, b) {
				d.edges = append(d.edges, [2]int32{a, b})
			}
		})
	}
	return true
}

// compare is ask, and counts the work.
func (d *derivation) compare(a, b int32) Ordering {
	d.spend(1)
	answer := d.ask(a, b)
	if answer == SoftBefore || answer == SoftAfter {
		d.sawSoft = true
	}
	return answer
}

func (d *derivation) precedes(a, b int32) bool { return d.compare(a, b) == HardBefore }

func (d *derivation) spend(work int) {
	const workBetweenStops = 1 << 10
	before := d.work
	d.work += work
	mayStop := d.Stop != nil && d.work/workBetweenStops != before/workBetweenStops
	if d.work > d.limits.total || mayStop && d.Stop() {
		panic(errTooWide)
	}
}
