package guided

// This file decides what counts as the values that an update writes. Usually they are in its input. But a model may
// store a value in another form, such as a checksum or a formatted entry, and outputs then show that form. So each
// update is also performed alone, to see what it adds to the state. That gives up to three readings of a history:
//
//   - the integers and strings of the inputs;
//   - the integers and pieces of text that updates add to the state;
//   - the same, with the text split into words, for a model that stores "k1=9f3a;" and returns "9f3a".
//
// The reading that explains the outputs best is used. A wrong choice only costs time.

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
)

// chooseReading returns clues that have the dictionary and the writers of the best reading.
func chooseReading(p *Problem, byCall []int32) *clues {
	updates := slices.DeleteFunc(slices.Clone(byCall), p.isRead)
	inputs := newClues(p, updates, false, func(x int32) any {
		in, _ := p.Contents.Operation(x)
		return in
	})
	if p.Contents.After == nil || len(updates) == 0 {
		return inputs
	}
	probe := newProber(p, updates)
	if !probe.findsNewValues(updates) {
		return inputs
	}
	const workPerProbe = 150 // it takes several steps, and lists the values of each state
	added := make([]addition, p.View.N)
	hasSeparators := false
	for _, x := range updates {
		p.Budget.Charge(workPerProbe)
		p.Budget.Pause()
		added[x] = probe.addedBy(x)
		hasSeparators = hasSeparators || slices.ContainsFunc(added[x].Texts, hasSeparator)
	}
	readings := []*clues{inputs, newClues(p, updates, false, func(x int32) any { return &added[x].leaves })}
	if hasSeparators {
		readings = append(readings, newClues(p, updates, true, func(x int32) any {
			return &leaves{Ints: added[x].Ints, Texts: added[x].wholeWords}
		}))
	}
	scores := scoreReadings(p, byCall, readings)
	// If the inputs are stored, another reading must be clearly better. If they are not, their matches are probably
	// accidents, as between small values and version numbers.
	toBeat := scores[0] * 5 / 4
	if !inputs.areStored(updates, added) {
		toBeat = scores[0] / 4
	}
	const mostAccidents = 3 // so many matches say nothing
	toBeat = max(toBeat, mostAccidents)
	best := inputs
	for i := 1; i < len(readings); i++ {
		if scores[i] > toBeat {
			best = readings[i]
			toBeat = scores[i]
		}
	}
	return best
}

// areStored reports whether most updates that add something to the state add one of their written values.
func (c *clues) areStored(updates []int32, added []addition) bool {
	balance := 0
	for _, x := range updates {
		if added[x].isEmpty() {
			continue
		}
		values, _, _ := c.find(&added[x].leaves, math.MaxInt32)
		if slices.ContainsFunc(values, func(v int32) bool { return slices.Contains(c.written[x], v) }) {
			balance++
		} else {
			balance--
		}
	}
	return balance > 0
}

// scoreReadings returns, for each reading, the number of updates whose values the outputs show, less the number of
// those that are shown before they are called. Outputs may list the whole state, so it stops after a few values for
// each operation.
func scoreReadings(p *Problem, byCall []int32, readings []*clues) []int {
	scores := make([]int, len(readings))
	votes := make([][]int8, len(readings)) // by reading and update: what the update has contributed to the score
	for i := range votes {
		votes[i] = make([]int8, p.View.N)
	}
	valuesLeft := 8 * len(byCall)
	for _, x := range byCall {
		if valuesLeft < 0 {
			break
		}
		if p.View.Info[x] {
			continue
		}
		p.Budget.Check()
		_, out := p.Contents.Operation(x)
		for i, c := range readings {
			values, _, _ := c.find(out, math.MaxInt32)
			valuesLeft -= len(values)
			for _, v := range values {
				writer := c.writers.Of(v)[0]
				if writer == x || votes[i][writer] < 0 || !slices.Contains(c.written[writer], v) {
					continue
				}
				vote := int8(1)
				if p.In[writer] > p.Out[x] {
					vote = -1
				}
				scores[i] += int(vote - votes[i][writer])
				votes[i][writer] = vote
			}
		}
	}
	return scores
}

// leaves are integers and strings from a Go value.
type leaves struct {
	Ints  []int64
	Texts []string
}

func (l *leaves) isEmpty() bool { return len(l.Ints)+len(l.Texts) == 0 }

// leavesOf returns the leaves of x in ascending order, with repeats, but without zeros and empty strings. It returns
// none if x is too large to look into.
func leavesOf(x any) leaves {
	var l leaves
	s := govalue.Scanner{Limit: largestState}
	s.Int = func(n int64) {
		if n != 0 {
			l.Ints = append(l.Ints, n)
		}
	}
	s.String = func(text string) {
		if text != "" {
			l.Texts = append(l.Texts, text)
		}
	}
	if _, ok := s.Scan(x); !ok {
		return leaves{}
	}
	algo.Sort64(l.Ints)
	algo.SortFunc(l.Texts, strings.Compare)
	return l
}

// addition is what a step adds to a state. Of a string that the step changed, Texts has only the new piece.
type addition struct {
	leaves
	// wholeWords has the same pieces, extended so that they do not begin or end inside a word.
	wholeWords []string
}

// additionBetween returns what the state after has, and the state before has not.
func additionBetween(before, after leaves) addition {
	a := addition{leaves: leaves{Ints: without(after.Ints, before.Ints)}}
	// Each new string is compared with each that is gone, so only a few of those are considered.
	const mostGone = 8
	gone := without(before.Texts, after.Texts)
	gone = gone[:min(len(gone), mostGone)]
	for _, text := range without(after.Texts, before.Texts) {
		from, to := newPiece(text, gone)
		if from == to {
			continue
		}
		a.Texts = append(a.Texts, text[from:to])
		for from > 0 && isWordByte(text[from-1]) && isWordByte(text[from]) {
			from--
		}
		for to < len(text) && isWordByte(text[to-1]) && isWordByte(text[to]) {
			to++
		}
		a.wholeWords = append(a.wholeWords, text[from:to])
	}
	return a
}

// without returns the elements of list that remain when each element of others has cancelled an equal one. Both are
// in ascending order.
func without[T int64 | string](list, others []T) (rest []T) {
	for _, e := range list {
		for len(others) > 0 && others[0] < e {
			others = others[1:]
		}
		if len(others) > 0 && others[0] == e {
			others = others[1:]
		} else {
			rest = append(rest, e)
		}
	}
	return rest
}

// newPiece returns the shortest text[from:to] such that the rest of text is a beginning and an end of one of the
// older strings.
func newPiece(text string, older []string) (from, to int) {
	to = len(text)
	for _, old := range older {
		shorter := min(len(text), len(old))
		prefix := 0
		for prefix < shorter && text[prefix] == old[prefix] {
			prefix++
		}
		suffix := 0
		for prefix+suffix < shorter && text[len(text)-1-suffix] == old[len(old)-1-suffix] {
			suffix++
		}
		if len(text)-suffix-prefix < to-from {
			from = prefix
			to = len(text) - suffix
		}
	}
	return from, to
}

// prober performs single updates, to see what they add to a state.
type prober struct {
	*Problem
	// initial is the initial state, and later a state after the first few updates.
	initial, later probedState
}

type probedState struct {
	number int32
	leaves
}

func newProber(p *Problem, updates []int32) *prober {
	// These should be enough to set an object up, and yet leave its state small.
	const firstFew = 32
	initial := p.Machine.Init(p.View.Key[0])
	later := initial
	spec.Speculate(func() {
		for _, x := range updates[:min(len(updates), firstFew)] {
			if next, ok := p.Machine.Step(later, x); ok {
				later = next
			}
		}
	})
	return &prober{
		Problem: p,
		initial: probedState{number: initial, leaves: leavesOf(p.Contents.State(initial))},
		later:   probedState{number: later, leaves: leavesOf(p.Contents.State(later))},
	}
}

// leavesAfter returns the leaves of the state to which x leads. The model need not expect x in the state from, so it
// may panic, and there are then none.
func (p *prober) leavesAfter(from probedState, x int32) (after leaves) {
	p.Budget.Check()
	spec.Speculate(func() { after = leavesOf(p.Contents.After(from.number, x)) })
	return after
}

// addedBy returns what x adds to the initial state. If that is nothing, as for a write to a file that does not yet
// exist, it returns what x adds to the later state.
func (p *prober) addedBy(x int32) addition {
	a := additionBetween(p.initial.leaves, p.leavesAfter(p.initial, x))
	if len(a.Ints) == 0 && len(a.Texts) > 0 {
		return a
	}
	after := p.leavesAfter(p.later, x)
	second := additionBetween(p.later.leaves, after)
	switch {
	case a.isEmpty():
		return second
	case !second.isEmpty():
		// An integer that depends on the state, such as a balance or a length, does not stand for x.
		a.Ints = without(a.Ints, without(a.Ints, after.Ints))
	}
	return a
}

// findsNewValues reports whether, in a sample of the updates, some add a value that their input does not have. It
// spares most models the cost of probing every update.
func (p *prober) findsNewValues(updates []int32) bool {
	const sampleSize = 64
	random := rand.NewPCG(1, 2)
	for range min(len(updates), sampleSize) {
		x := updates[random.Uint64()%uint64(len(updates))]
		added := p.addedBy(x)
		in, _ := p.Contents.Operation(x)
		given := leavesOf(in)
		if slices.ContainsFunc(added.Ints, func(n int64) bool { return !slices.Contains(given.Ints, n) }) ||
			slices.ContainsFunc(added.Texts, func(text string) bool { return !slices.Contains(given.Texts, text) }) {
			return true
		}
	}
	return false
}
