package guided

// This file works out, once before the search, what the values in a history suggest about its
// order: which operations write and read each value, and whether the object behaves like a log, a
// queue or a stack. choices.go ranks operations by these clues. They are statistics, and may be
// wrong.
//
// For example, if outputs such as [3, 5, 8] nearly always list values in the real-time order of
// their updates, the object is like a log, and the update of 5 should be placed after that of 3
// even where the two overlap.

import (
	"math"
	"reflect"
	"slices"
	"sort"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// clues are what the values in a history suggest about its order. A value is an integer or a string,
// identified by its number in the dictionary. A writer of a value is an update that has the value in
// its input or, if the model stores values in another form, adds it to the state (stored.go). A
// reader of a value is a completed operation that shows the value in its output.
type clues struct {
	dictionary
	// written has, by operation, the rarest values that it writes. Common ones, such as the code of
	// the operation or a key, would say little.
	written [][]int32
	// showsValue says, by operation, that its output has a value which another operation can have
	// written.
	showsValue []bool
	// writers lists, by value, the updates that write it, in the order of their calls.
	writers algo.Lists
	// readers lists, by value, the operations that show it, in the order of their calls.
	readers algo.Lists
	// predecessor has, by update, the update that comes just before it according to the outputs, or
	// -1. It is filled in only if outputsAreLists.
	predecessor []int32
	// outputsAreLists says that outputs list values in the order of their updates, or in the
	// reverse.
	outputsAreLists bool
	discipline      discipline
	// overtakenAt has, by operation x, the earliest return of a read that shows the value of an
	// update called after x returned. A queue would have handed out the value of x by then.
	overtakenAt []int64
}

// discipline is the order in which values that are in the object at the same time are first shown:
// as from a queue, as from a stack, or in any order.
type discipline uint8

const (
	anyOrder discipline = iota
	firstInFirstOut
	lastInFirstOut
)

// readClues collects the clues. byCall lists the operations that may be placed, in the order of
// their calls.
func readClues(p *Problem, byCall []int32) *clues {
	c := chooseReading(p, byCall)
	c.showsValue = make([]bool, p.View.N)
	c.predecessor = slices.Repeat([]int32{-1}, p.View.N)
	c.readOutputs(p, byCall)
	c.discipline = c.findDiscipline(p, byCall)
	return c
}

// newClues returns clues that have only the dictionary, writers and written. updates are in the order of their calls,
// and dataOf returns the Go data in which the values of one are found. byWords is for the dictionary.
func newClues(p *Problem, updates []int32, byWords bool, dataOf func(x int32) any) *clues {
	c := &clues{written: make([][]int32, p.View.N)}
	c.dictionary = dictionary{ints: map[int64]int32{}, strings: map[string]int32{}, byWords: byWords}
	var valueAndWriter [][2]int32
	for _, x := range updates {
		p.Budget.Check()
		// learn enters the values into the dictionary, and returns their numbers.
		c.written[x] = algo.SortedSet(c.learn(dataOf(x)))
		for _, v := range c.written[x] {
			valueAndWriter = append(valueAndWriter, [2]int32{v, x})
		}
	}
	// found is the buffer in which learn and find return their results. The last result of learn is now an entry of
	// written, so find must not reuse that memory. buildIndex then prepares the dictionary for find, and count is the
	// number of its values.
	c.found = nil
	c.buildIndex()
	c.writers = algo.GroupPairs(c.count(), valueAndWriter)
	for x, values := range c.written {
		fewest := math.MaxInt
		for _, v := range values {
			fewest = min(fewest, len(c.writers.Of(v)))
		}
		c.written[x] = slices.DeleteFunc(values, func(v int32) bool { return len(c.writers.Of(v)) > fewest })
	}
	return c
}

// readOutputs fills readers and showsValue. It also finds out whether outputs list values in the
// order of their updates, as a log does, or in the reverse.
func (c *clues) readOutputs(p *Problem, byCall []int32) {
	var valueAndReader [][2]int32
	// By update: the updates whose values stand to the left and to the right of its own in some
	// output.
	left := slices.Clone(c.predecessor)
	right := slices.Clone(c.predecessor)
	// How many such neighbors are in the order of real time, and how many against it.
	forward := 0
	backward := 0
	for _, x := range byCall {
		p.Budget.Check()
		if p.View.Info[x] {
			continue
		}
		_, out := p.Contents.Operation(x)
		values := c.findInOutput(out)
		previous := int32(-1)
		for _, v := range values {
			writers := c.writers.Of(v)
			writer := writers[0]
			// Not even the first writer can have written what x shows.
			if writer == x || p.In[writer] > p.Out[x] {
				continue
			}
			c.showsValue[x] = true
			valueAndReader = budget.Append(p.Budget, valueAndReader, [2]int32{v, x})
			// Only a value with one writer says which update it stands for.
			if len(writers) > 1 || writer == previous {
				continue
			}
			if previous >= 0 {
				left[writer] = previous
				right[previous] = writer
				forward += algo.OneIf(p.Out[previous] < p.In[writer])
				backward += algo.OneIf(p.Out[writer] < p.In[previous])
			}
			previous = writer
		}
	}
	c.readers = algo.GroupPairs(c.count(), valueAndReader)
	if prevails(forward, backward) {
		c.predecessor = left
		c.outputsAreLists = true
	} else if prevails(backward, forward) {
		c.predecessor = right
		c.outputsAreLists = true
	}
}

// findDiscipline guesses whether the object is like a queue or a stack. It compares each update
// with the first that was called after its return. If both values were written before the first was
// read, the order of their reads is a vote. It also fills overtakenAt.
func (c *clues) findDiscipline(p *Problem, byCall []int32) discipline {
	// The updates whose values were read, in the order of their calls, and the first reader of
	// each.
	var updates, firstReaders []int32
	for _, x := range byCall {
		if r := c.firstReader(p, x); r >= 0 {
			updates = append(updates, x)
			firstReaders = append(firstReaders, r)
		}
	}
	// earliestReturn[i] is the earliest return among firstReaders[i:].
	earliestReturn := slices.Repeat([]int64{order.OutNever}, len(updates)+1)
	for i, r := range slices.Backward(firstReaders) {
		earliestReturn[i] = min(earliestReturn[i+1], p.Out[r])
	}
	c.overtakenAt = make([]int64, p.View.N)
	for _, x := range byCall {
		c.overtakenAt[x] = earliestReturn[countCalledBy(p, updates, p.Out[x])]
	}
	inOrder := 0
	reversed := 0
	for i, x := range updates {
		if k := countCalledBy(p, updates, p.Out[x]); k < len(updates) && p.Out[updates[k]] < p.In[firstReaders[i]] {
			inOrder += algo.OneIf(p.Out[firstReaders[i]] < p.In[firstReaders[k]])
			reversed += algo.OneIf(p.Out[firstReaders[k]] < p.In[firstReaders[i]])
		}
	}
	switch {
	case prevails(inOrder, reversed):
		return firstInFirstOut
	case prevails(reversed, inOrder) && c.shownOnce():
		return lastInFirstOut
	}
	return anyOrder
}

// shownOnce reports whether values are hardly ever shown more often than written, as when they are
// taken out of a container.
func (c *clues) shownOnce() bool {
	surplus := 0
	for v := range c.readers.Len() {
		surplus += max(0, len(c.readers.Of(v))-len(c.writers.Of(v)))
	}
	return prevails(len(c.readers.All), surplus)
}

// firstReader returns the first reader of a value of which x is the first writer, or -1.
func (c *clues) firstReader(p *Problem, x int32) int32 {
	for _, v := range c.written[x] {
		if viewers := c.readers.Of(v); len(viewers) > 0 && c.writers.Of(v)[0] == x {
			return viewers[0]
		}
	}
	return -1
}

// isUnread reports whether x writes values, no other operation writes them, and no output shows
// them.
func (c *clues) isUnread(x int32) bool {
	return len(c.written[x]) > 0 && !slices.ContainsFunc(c.written[x], func(v int32) bool {
		return len(c.writers.Of(v)) > 1 || len(c.readers.Of(v)) > 0
	})
}

// countCalledBy counts the operations among ops, which are in the order of their calls, that were
// called by the time t.
func countCalledBy(p *Problem, ops []int32, t int64) int {
	return sort.Search(len(ops), func(i int) bool { return p.In[ops[i]] > t })
}

// prevails reports whether the cases against a rule are so few, under a tenth of those for it, that
// they can be called accidents.
func prevails(pro, contra int) bool { return pro > 10*contra }

// Resembles returns the kind of object that the clues suggest, or "". The result is a value for spec.Model.Like,
// by which a model declares that it behaves like a built-in one. Package engine uses it to advise the author of a
// slow model.
func (s *Search) Resembles() string {
	// The first node is the empty order, and so has the initial state.
	switch state := reflect.Indirect(reflect.ValueOf(s.Contents.State(s.nodes[0].state))); {
	case s.discipline == firstInFirstOut && s.shownOnce():
		return "queue"
	case s.discipline == lastInFirstOut:
		return "stack"
	case s.outputsAreLists && state.Kind() != reflect.String:
		return "log"
	case (state.CanInt() || state.CanUint()) && s.outputsLookLikeSums():
		return "counter"
	}
	return ""
}

// outputsLookLikeSums reports whether most outputs are nonzero and yet show no value of any input,
// as the sums of a counter do.
func (s *Search) outputsLookLikeSums() bool {
	shown := 0
	others := 0
	for _, x := range s.byReturn {
		if _, out := s.Contents.Operation(x); s.showsValue[x] {
			shown++
		} else if v := reflect.Indirect(reflect.ValueOf(out)); v.IsValid() && !v.IsZero() {
			others++
		}
	}
	return prevails(others, shown)
}
