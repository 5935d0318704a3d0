package algo

// This file stores many lists in one slice, one behind the other, as for the edges of each node of a graph or the
// operations of each key. That takes two allocations in all, where a slice of slices takes one or more for each
// list. The layout is known as compressed sparse rows. For example, the lists [7 8], [] and [9] are All = [7 8 9]
// and From = [0 2 2 3].
//
// The lists are filled by a counting sort (Seward, 1954), in linear time: count the items of each list, which
// tells where each list starts, and then put each item in its place. The items of a list keep their order.

// Lists are lists of numbers, themselves numbered from 0.
type Lists struct {
	All  []int32
	From []int32 // list k is All[From[k]:From[k+1]]
}

// Of returns list k.
func (l *Lists) Of(k int32) []int32 { return l.All[l.From[k]:l.From[k+1]] }

// Len returns the number of lists.
func (l *Lists) Len() int32 { return int32(len(l.From) - 1) }

// NonEmpty returns the lists that have an item, in the order of their numbers.
func (l *Lists) NonEmpty() (lists [][]int32) {
	for k := range l.Len() {
		if list := l.Of(k); len(list) > 0 {
			lists = append(lists, list)
		}
	}
	return lists
}

// Group makes n lists, and puts each item x on list number list(x), or on none if that is negative. It calls list
// twice for each item.
func Group(n int, items []int32, list func(x int32) int32) Lists {
	b := NewBuilder(n)
	for _, x := range items {
		b.Count(list(x))
	}
	b.Allocate()
	for _, x := range items {
		b.Add(list(x), x)
	}
	return b.Lists()
}

// GroupIndexes makes n lists, and puts each index i of keys on list number keys[i], or on none if that is
// negative.
func GroupIndexes(n int, keys []int32) Lists {
	b := NewBuilder(n)
	for _, k := range keys {
		b.Count(k)
	}
	b.Allocate()
	for i, k := range keys {
		b.Add(k, int32(i))
	}
	return b.Lists()
}

// GroupPairs makes n lists, and puts each pair[1] on list number pair[0].
func GroupPairs(n int, pairs [][2]int32) Lists {
	b := NewBuilder(n)
	for _, p := range pairs {
		b.Count(p[0])
	}
	b.Allocate()
	for _, p := range pairs {
		b.Add(p[0], p[1])
	}
	return b.Lists()
}

// Partition divides the numbers below n into groups, and leaves out those whose group is negative. The groups come in
// ascending order, and none is empty. Unlike Group, it suits groups with numbers of any size.
func Partition(n int, group func(x int32) int32) [][]int32 {
	members := map[int32][]int32{}
	for x := range int32(n) {
		if g := group(x); g >= 0 {
			members[g] = append(members[g], x)
		}
	}
	return Map(SortedKeys(members), func(g int32) []int32 { return members[g] })
}

// Builder fills Lists in two passes: call Count for every item, then Allocate, and then Add for every item. Both
// passes ignore an item whose list number is negative.
type Builder struct {
	all []int32
	// While counting, next[k+2] is the length of list k. Allocate turns that into running sums, so that next[k+1]
	// is the start of list k, and from then on its next free place. Once list k is full, next[k+1] is the start of
	// list k+1. So in the end next is Lists.From, without any copying.
	next []int32
}

// NewBuilder begins n lists.
func NewBuilder(n int) Builder { return Builder{next: make([]int32, n+2)} }

// Count announces an item of list k.
func (b *Builder) Count(k int32) {
	if k >= 0 {
		b.next[k+2]++
	}
}

// Allocate makes room for what was counted.
func (b *Builder) Allocate() {
	end := int32(0)
	for i, length := range b.next {
		end += length
		b.next[i] = end
	}
	b.all = make([]int32, end)
}

// Add appends x to list k.
func (b *Builder) Add(k, x int32) {
	if k >= 0 {
		b.all[b.next[k+1]] = x
		b.next[k+1]++
	}
}

// Lists returns the lists, once all is added.
func (b *Builder) Lists() Lists { return Lists{All: b.all, From: b.next[:len(b.next)-1]} }
