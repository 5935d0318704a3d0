package paths

// What may be left out. Take a legal order of a queue, stack or priority queue and
// leave out every operation on some elements. What is left is legal: elements meet only
// in the order in which they come out, and that is the order of the rest. A peek, or an
// observation of emptiness, may be left out as well, since it changes nothing. So
// operations on a few elements, with all that adds or takes them, refute the whole when
// they are impossible alone. That is what a core is, how it is made small (leave out
// whatever can be left out), and what brute.Core checks by trying every order. It does
// not hold for a log, where leaving out an entry moves the others; violations of a log
// are patterns.

import (
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// maxCore is the number of operations up to which a core is small: brute force
// can look at it.
const maxCore = 12

// shrink returns the bag of a conflict without the items, observations and peeks that it does not need, as far as a
// bounded effort finds them.
func (c *container) shrink(b *bag, bad *conflict) *bag {
	b = b.choose(bad.items, bad.empties, nil)
	effort := 8*len(b.ops) + 100_000
	impossible := func(b *bag) bool {
		effort -= len(b.ops) + 10
		_, bad := c.try(b)
		return bad != nil
	}
	items := fewest(algo.Identity(b.items()), func(items []int32) bool {
		return effort > 0 && impossible(b.choose(items, b.empties, nil))
	})
	b = b.choose(items, b.empties, nil)
	items = algo.Identity(b.items())
	seen := fewest(slices.Concat(b.peeks, b.empties), func(seen []int32) bool {
		return effort > 0 && impossible(b.sees(items, seen))
	})
	return b.sees(items, seen)
}

// sees is the bag with only these peeks and observations of emptiness.
func (b *bag) sees(items, seen []int32) *bag {
	kept := algo.Set(seen)
	empties := slices.DeleteFunc(slices.Clone(b.empties), func(e int32) bool { return !kept[e] })
	return b.choose(items, empties, func(p int32) bool { return kept[p] })
}

// fewest leaves out of list what it can while bad holds, halves first.
func fewest(list []int32, bad func([]int32) bool) []int32 {
	return algo.Shrinker{Run: (len(list) + 1) / 2}.Shrink(list, bad)
}

// refutes is the violation that operations of the View prove.
func refutes(ops []int32) Answer {
	return convicts(algo.SortedSet(slices.Clone(ops)), true, "these operations have no valid order")
}

// convicts is the violation with this core, which is ascending. It is told in words
// unless the core is small, and closed: anybody can see that the others do not matter.
func convicts(core []int32, closed bool, words string) Answer {
	if closed && len(core) <= maxCore {
		words = ""
	}
	return Answer{Kind: spec.Violation, Core: core, Words: words}
}
