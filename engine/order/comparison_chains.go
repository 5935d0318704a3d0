package order

// This file finds the hard order of a Comparison with few calls, as Daskalakis, Karp, Mossel, Riesenfeld and Verbin do
// ("Sorting and Selection in Posets", 2011). It divides the operations into chains, and then merges each pair of
// chains. By transitivity, what precedes an operation is a prefix of each chain, so a search finds it.
//
// Operations are taken in the order of their calls, which is nearly the order of the hints. So each search starts at
// the end of a chain, and takes a few calls. One log is one chain, and four shards are four.

import (
	"slices"
	"sort"
)

// chainCover is the hard order among the operations of one scope.
type chainCover struct {
	*derivation
	ops []int32 // in the order of their calls
	// chains have at least two completed operations, each of which directly precedes the next. The long ones come
	// first. Any other operation is single: it is pending, or fits into no chain. newChainCover appends a chain for
	// each.
	chains [][]int32
	long   int // how many chains have several operations
	// links has the order between two chains, by the indexes of the earlier and the later one.
	links map[[2]int32][]chainLink
	// linked lists the keys of links in the order in which they were found.
	linked [][2]int32
}

// chainLink says that the first count operations of one chain precede another chain from the index start on. The links
// of two chains ascend in both numbers.
type chainLink struct{ count, start int32 }

// nearby is the distance within which single operations are always compared, and from which most of the sample comes.
const nearby = 32

// linkCost is the work that is counted for keeping a link, so that the limit on work also limits memory.
const linkCost = 8

func newChainCover(d *derivation, ops []int32) *chainCover {
	c := &chainCover{derivation: d, ops: ops, links: map[[2]int32][]chainLink{}}
	var singles []int32
	for _, op := range ops {
		if !d.view.Info[op] && !c.insertIntoChain(op) {
			singles = c.pairWithSingle(singles, op)
		}
	}
	c.long = len(c.chains)
	for _, op := range ops {
		d.chain[op] = -1
	}
	for i, chain := range c.chains {
		for position, op := range chain {
			d.chain[op] = int32(i)
			d.position[op] = int32(position)
		}
	}
	for i, op := range ops {
		if d.chain[op] < 0 {
			d.chain[op] = int32(len(c.chains))
			c.chains = append(c.chains, ops[i:i+1])
		}
	}
	for i := range c.long {
		for j := i + 1; j < len(c.chains); j++ {
			c.merge(i, j)
			c.merge(j, i)
		}
	}
	c.linkPending()
	return c
}

// insertIntoChain puts op into the first chain that has a place for it, and reports whether there is one.
func (c *chainCover) insertIntoChain(op int32) bool {
	for i, chain := range c.chains {
		place, fits := c.placeIn(chain, op)
		if !fits {
			continue
		}
		c.chains[i] = slices.Insert(chain, place, op)
		if i > 0 && len(c.chains[i]) > len(c.chains[i-1]) {
			c.chains[i-1], c.chains[i] = c.chains[i], c.chains[i-1]
		}
		return true
	}
	return false
}

// placeIn returns the index at which op belongs in chain. If op fits, the function has said so of both its neighbors.
func (c *chainCover) placeIn(chain []int32, op int32) (place int, fits bool) {
	fits = true
	following := countWhile(len(chain), func(i int) bool {
		if !fits {
			return false
		}
		answer := c.compare(op, chain[len(chain)-1-i])
		fits = answer.isHard()
		return answer == HardBefore
	})
	return len(chain) - following, fits
}

// pairWithSingle starts a chain with op and one of the singles, or else adds op to them. It returns the new singles.
func (c *chainCover) pairWithSingle(singles []int32, op int32) []int32 {
	for i, single := range slices.Backward(singles) {
		if !c.mayCompareSingles(len(singles) - i) {
			break
		}
		switch c.compare(single, op) {
		case HardBefore:
			c.chains = append(c.chains, []int32{single, op})
		case HardAfter:
			c.chains = append(c.chains, []int32{op, single})
		default:
			continue
		}
		return slices.Delete(singles, i, i+1)
	}
	return append(singles, op)
}

// mayCompareSingles reports whether to compare two single operations that are this far apart among the singles.
// Transitivity says nothing about such pairs, and there can be very many, as when reads have no hints.
func (c *chainCover) mayCompareSingles(distance int) bool {
	c.singleWork++
	if distance <= nearby || c.singleWork <= c.limits.singles {
		return true
	}
	c.skippedSingles = true
	return false
}

// merge finds the links from one chain to another.
func (c *chainCover) merge(from, to int) {
	earlier, later := c.chains[from], c.chains[to]
	if !c.precedes(earlier[0], later[len(later)-1]) {
		return
	}
	count, start := 0, 0
	for count < len(earlier) && start < len(later) {
		start += countWhile(len(later)-start, func(i int) bool { return !c.precedes(earlier[count], later[start+i]) })
		if start == len(later) {
			break
		}
		count++
		count += countWhile(len(earlier)-count, func(i int) bool { return c.precedes(earlier[count+i], later[start]) })
		c.link(from, to, chainLink{count: int32(count), start: int32(start)})
		start++
	}
}

func (c *chainCover) link(from, to int, link chainLink) {
	c.spend(linkCost)
	pair := [2]int32{int32(from), int32(to)}
	links := c.links[pair]
	if links == nil {
		c.spend(4 * linkCost) // for the entry of the map
		c.linked = append(c.linked, pair)
	}
	c.links[pair] = append(links, link)
}

// linkPending compares each pending operation with the other singles. pairWithSingle has compared the completed ones.
func (c *chainCover) linkPending() {
	for i := c.long; i < len(c.chains); i++ {
		if !c.isPending(int32(i)) {
			continue
		}
		for j := i - 1; j >= c.long && c.mayCompareSingles(i-j); j-- {
			c.linkSingles(i, j)
		}
		for j := i + 1; j < len(c.chains) && c.mayCompareSingles(j-i); j++ {
			if !c.isPending(int32(j)) { // a pending one gets its own turn
				c.linkSingles(i, j)
			}
		}
	}
}

func (c *chainCover) linkSingles(i, j int) {
	switch c.compare(c.chains[i][0], c.chains[j][0]) {
	case HardBefore:
		c.link(i, j, chainLink{count: 1})
	case HardAfter:
		c.link(j, i, chainLink{count: 1})
	}
}

func (c *chainCover) isPending(chain int32) bool { return c.view.Info[c.chains[chain][0]] }

// implies reports whether the chains and their links put a before b.
func (c *chainCover) implies(a, b int32) bool {
	if c.chain[a] == c.chain[b] {
		return c.position[a] < c.position[b]
	}
	links := c.links[[2]int32{c.chain[a], c.chain[b]}]
	first := sort.Search(len(links), func(i int) bool { return links[i].count > c.position[a] })
	return first < len(links) && links[first].start <= c.position[b]
}

// countWhile returns how many of the indexes from 0 to n-1 satisfy holds, which must be true of a prefix. It takes
// time logarithmic in the result. Whatever holds does, it was asked about the indexes on both sides of the result.
func countWhile(n int, holds func(i int) bool) int {
	low, high := 0, n
	for step := 1; low+step <= n; step *= 2 {
		if !holds(low + step - 1) {
			high = low + step - 1
			break
		}
		low += step
	}
	return low + sort.Search(high-low, func(i int) bool { return !holds(low + i) })
}
