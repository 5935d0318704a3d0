package paths

// Pending operations. An add that nobody saw is dropped. One that somebody saw
// happened, with no end. A pending take may have taken any one element that nobody else
// took. So the paths decide without these takes; where a conflict holds an element that
// nobody took, that element counts as perhaps taken, from the call of the first such
// take on, and it is tried again. A conflict that is left then is one whatever those
// takes did, and its core has as many of them, the earliest. An element that was alone
// in its conflict must have been taken; more of these than there are such takes refute,
// too. An order that was found must find a take for every element that leaves in it;
// where it does not, each of these elements is given one take, in the order of their
// calls, and the path tries once more. If that does not do, it cannot tell.

import (
	"cmp"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// container is the path of one discipline: what takes, peeks and observations
// of emptiness have in common is done once, and solve does the rest.
type container struct {
	discipline spec.Discipline
	// solve returns a line of operations (-1-i: item i leaves, though nobody took
	// it), or items that exclude each other.
	solve func(f *field) (line []int32, bad *conflict)
}

// path returns c under a name.
func (c container) path(name string) *Path { return &Path{name, c.applies, c.decide} }

func (c *container) applies(p *Problem) (ok bool, reason string) {
	if ok, reason = p.readable(c.discipline); !ok || c.discipline != spec.ByPriority {
		return ok, reason
	}
	used := make([]bool, len(p.accesses.Rank))
	for _, r := range p.accesses.Rank {
		if used[r] {
			return false, "two elements have the same priority"
		}
		used[r] = true
	}
	return true, ""
}

// decideUnique begins without the takes that have no answer.
// While items that nobody took are part of a conflict, and there are such
// takes, one such item counts as perhaps taken by one of them, from the call of
// the first on; a conflict of other items is one whatever those takes did. An
// item that was alone in its conflict must have been taken, and when there are
// more of these than takes, they refute.
func (c *container) decideUnique(p *Problem) Answer {
	b, twice := newBag(p)
	if twice != nil {
		return Answer{Kind: spec.Violation, Core: twice}
	}
	var forced forcedItems
	if c.discipline == spec.LIFO && len(b.spares) > 0 {
		c.loosenOnTopOfTaken(b, &forced)
	}
	for rounds := 0; ; rounds++ {
		if rounds == roundsBeforeWindows && b.by == nil {
			c.loosenInWindows(b, &forced)
		}
		line, bad := c.try(b)
		switch {
		case bad == nil:
			if whole := b.fill(line); whole != nil {
				return accept(whole) // b numbers operations as the View does
			}
			if b.by == nil {
				b.share(line)
				continue
			}
			fallthrough
		case b.by != nil:
			return cannotTell("pending removals could explain the missing elements in several ways")
		}
		small := c.shrink(b, bad)
		suspects := small.suspects()
		if len(suspects) == 0 || len(b.spares) == 0 {
			return refutes(small.ops)
		}
		if len(suspects) == 1 {
			forced.add(small)
			if forced.count > len(b.spares) {
				return refutes(append(forced.reasons, b.spares...))
			}
		}
		if rounds > 20 && rounds*len(b.ops) > maxLoosening {
			return cannotTell("too many pending removals could explain the missing elements")
		}
		add := small.ops[small.add[suspects[0]]] // b numbers operations as the View does
		b.loose[slices.Index(b.add, add)] = true
	}
}

// maxLoosening is about how many operations may be looked at again for the
// sake of takes without an answer.
const maxLoosening = 20_000_000

func cannotTell(reason string) Answer { return Answer{Kind: spec.Unknown, Reason: reason} }

// try solves a bag.
func (c *container) try(b *bag) (line []int32, bad *conflict) {
	b.budget.Check()
	f, bad := newField(b)
	if bad != nil {
		return nil, bad
	}
	return c.solve(f)
}

// share gives each item that leaves without a take one of the takes without an
// answer, in the order of their calls: with that the bag is tried once more,
// and then may only turn out possible.
func (b *bag) share(line []int32) {
	b.by = make([]int32, b.items())
	next := int32(0)
	for _, x := range line {
		if x < 0 && b.loose[-1-x] {
			b.by[-1-x] = min(next, int32(len(b.spares)-1))
			next++
		}
	}
}

// suspects are the items that were added and that nobody took.
func (b *bag) suspects() []int32 {
	return algo.Filter(algo.Identity(b.items()), func(i int32) bool { return b.add[i] >= 0 && !b.gone(i) })
}

// fill puts takes without an answer where items leave that nobody took; at the
// end of the line they need not leave. It returns nil where there are too few
// takes that may come there: each is used for the first place that it fits, so
// no other choice would do better on this line.
func (b *bag) fill(line []int32) []int32 {
	if line = slices.Clone(line); b.discipline == spec.FIFO {
		b.linger(line)
	}
	for len(line) > 0 && line[len(line)-1] < 0 {
		line = line[:len(line)-1]
	}
	if !slices.ContainsFunc(line, func(x int32) bool { return x < 0 }) {
		return line
	}
	least := slices.Repeat([]int64{order.OutNever}, len(line)+1) // least out of the operations from here on
	for k, x := range slices.Backward(line) {
		if least[k] = least[k+1]; x >= 0 {
			least[k] = min(least[k], b.out[x])
		}
	}
	used := 0
	for k, x := range line {
		if x >= 0 {
			continue
		}
		if used == len(b.spares) || b.in[b.spares[used]] > least[k] {
			return nil
		}
		line[k] = b.spares[used]
		used++
	}
	return line
}

// linger moves what leaves the front of a queue behind the adds that follow:
// they do not mind, and a later take without an answer may then do.
func (b *bag) linger(line []int32) {
	adds := make([]bool, len(b.ops))
	for _, op := range b.add {
		if op >= 0 {
			adds[op] = true
		}
	}
	left := 0 // how many before the operation at hand leave
	for k, x := range line {
		switch {
		case x < 0:
			left++
		case left > 0 && adds[x]:
			copy(line[k-left+1:k+1], line[k-left:k])
			line[k-left] = x
		default:
			left = 0
		}
	}
}

// block is an item whose operations go together on one slot, or an operation
// without effect (item -1).
type block struct{ slot, item, op int32 }

// weave puts blocks, and the operations without effect, into a line, before
// the first operation that must be at a later slot. What is in a block is
// nobody else's business, so it can stand between any two others.
func (f *field) weave(line []int32, blocks []block) []int32 {
	for _, op := range f.bag.idle {
		blocks = append(blocks, block{f.slots.in[op], -1, op})
	}
	if len(blocks) == 0 {
		return line
	}
	slices.SortStableFunc(blocks, func(a, b block) int { return cmp.Compare(a.slot, b.slot) })
	whole := make([]int32, 0, len(f.bag.ops))
	latest, next := int32(0), 0
	for _, x := range line {
		if x >= 0 {
			latest = max(latest, f.slots.in[x])
		} else {
			latest = max(latest, f.span[-1-x].takeIn)
		}
		for ; next < len(blocks) && blocks[next].slot < latest; next++ {
			whole = f.unpack(whole, blocks[next])
		}
		whole = append(whole, x)
	}
	for ; next < len(blocks); next++ {
		whole = f.unpack(whole, blocks[next])
	}
	return whole
}

func (f *field) unpack(line []int32, b block) []int32 {
	if b.item < 0 {
		return append(line, b.op)
	}
	line = append(line, f.bag.add[b.item])
	line = append(line, f.bag.peeksOf(b.item)...)
	return append(line, f.bag.exit(b.item))
}
