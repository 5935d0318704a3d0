package models

import (
	"cmp"
	"hash/maphash"
	"iter"
	"slices"
	"unique"

	"pinyon/engine/history"
)

// Map is a Tree from values to values, and with values that do not matter a set.
type Map = Tree[history.Value]

// Tree is an immutable map whose keys are values; what it holds under them must
// not be the zero V. Equal maps are ==. The zero Tree is empty. A change costs
// O(log n) on average and shares the rest.
//
// It is a treap (Aragon and Seidel, 1989) whose priorities are hashes of the
// keys: the shape depends only on the content, so equal content is one tree,
// whatever the order of the changes.
type Tree[V comparable] tree

func (m Tree[V]) empty() bool { return tree(m).empty() }

// Len returns the number of keys.
func (m Tree[V]) Len() int { return tree(m).len() }

// Get returns the value under key, or the zero V (Absent in a Map).
func (m Tree[V]) Get(key history.Value) V {
	v, _ := tree(m).get(key).(V)
	return v
}

func (m Tree[V]) has(key history.Value) bool { return tree(m).get(key) != nil }

// last returns the greatest key and what is under it; zero values when m is
// empty.
func (m Tree[V]) last() (history.Value, V) {
	key, value := tree(m).last()
	v, _ := value.(V)
	return key, v
}

// put returns m with value under key.
func (m Tree[V]) put(key history.Value, value V) Tree[V] { return Tree[V](tree(m).put(key, value)) }

// remove returns m without key.
func (m Tree[V]) remove(key history.Value) Tree[V] { return Tree[V](tree(m).remove(key)) }

// All yields keys and values in the order of the keys.
func (m Tree[V]) All() iter.Seq2[history.Value, V] {
	return func(yield func(history.Value, V) bool) {
		tree(m).walk(func(key history.Value, value any) bool { return yield(key, value.(V)) })
	}
}

// Plain is [List.Plain] with a *map[history.Value]V.
func (m *Tree[V]) Plain(edit func(content any)) {
	content := map[history.Value]V{}
	tree(*m).walk(func(key history.Value, value any) bool { content[key] = value.(V); return true })
	edit(&content)
	*m = Tree[V]{}
	for key, value := range content {
		*m = m.put(key, value)
	}
}

// tree is a Tree of any values. Package unique is compiled anew for every type that it
// interns, at great cost, so all Trees share one.
type tree struct{ h unique.Handle[node] }

type node struct {
	key         history.Value
	value       any
	priority    uint64
	left, right tree
	n           int `tree:"size"` // by this tag, package spec estimates the work of a change
}

func (m tree) empty() bool { return m == tree{} }

func (m tree) len() int {
	if m.empty() {
		return 0
	}
	return m.h.Value().n
}

// get returns the value under key, or nil.
func (m tree) get(key history.Value) any {
	for !m.empty() {
		n := m.h.Value()
		switch c := history.Compare(key, n.key); {
		case c < 0:
			m = n.left
		case c > 0:
			m = n.right
		default:
			return n.value
		}
	}
	return nil
}

func (m tree) last() (key history.Value, value any) {
	for !m.empty() {
		n := m.h.Value()
		key, value, m = n.key, n.value, n.right
	}
	return key, value
}

func (m tree) walk(yield func(k history.Value, v any) bool) bool {
	if m.empty() {
		return true
	}
	n := m.h.Value()
	return n.left.walk(yield) && yield(n.key, n.value) && n.right.walk(yield)
}

func priorityOf(key history.Value) uint64 { return maphash.String(seed, key.Text()) }

// above reports whether a stands above b; equal hashes are told apart by key.
func above(a, b *node) bool {
	if a.priority != b.priority {
		return a.priority > b.priority
	}
	return history.Compare(a.key, b.key) < 0
}

// with returns the tree of root n over the given halves.
func (n node) with(left, right tree) tree {
	n.left, n.right, n.n = left, right, 1+left.len()+right.len()
	return tree{unique.Make(n)}
}

// mapFrom is the Map that putting the members in turn makes, without the trees in between.
// It reorders them.
func mapFrom(ms []history.Member) Map {
	slices.Reverse(ms) // the last of a key counts
	slices.SortStableFunc(ms, func(a, b history.Member) int { return history.Compare(a.Key, b.Key) })
	nodes := make([]node, 0, len(ms))
	for _, m := range slices.CompactFunc(ms, func(a, b history.Member) bool { return a.Key == b.Key }) {
		nodes = append(nodes, node{key: m.Key, value: m.Value, priority: priorityOf(m.Key)})
	}
	return Map(treeOf(nodes))
}

// treeOf links nodes, which are in the order of their keys.
func treeOf(nodes []node) tree {
	if len(nodes) == 0 {
		return tree{}
	}
	root := 0
	for i := 1; i < len(nodes); i++ {
		if above(&nodes[i], &nodes[root]) {
			root = i
		}
	}
	return nodes[root].with(treeOf(nodes[:root]), treeOf(nodes[root+1:]))
}

func (m tree) put(key history.Value, value any) tree {
	return m.insert(&node{key: key, value: value, priority: priorityOf(key)})
}

func (m tree) insert(x *node) tree {
	if m.empty() {
		return x.with(tree{}, tree{})
	}
	n := m.h.Value()
	switch c := history.Compare(x.key, n.key); {
	case c == 0:
		return x.with(n.left, n.right)
	case above(x, &n):
		// A key that stands above the root is not in the tree yet.
		return x.with(m.split(x.key))
	case c < 0:
		return n.with(n.left.insert(x), n.right)
	}
	return n.with(n.left, n.right.insert(x))
}

// split returns the parts below and above a key that m does not hold.
func (m tree) split(key history.Value) (left, right tree) {
	if m.empty() {
		return m, m
	}
	n := m.h.Value()
	if history.Compare(key, n.key) < 0 {
		a, b := n.left.split(key)
		return a, n.with(b, n.right)
	}
	a, b := n.right.split(key)
	return n.with(n.left, a), b
}

func (m tree) remove(key history.Value) tree {
	if m.get(key) == nil {
		return m
	}
	n := m.h.Value()
	switch c := history.Compare(key, n.key); {
	case c < 0:
		return n.with(n.left.remove(key), n.right)
	case c > 0:
		return n.with(n.left, n.right.remove(key))
	}
	return join(n.left, n.right)
}

// join returns the union of two trees, all keys of left below those of right.
func join(left, right tree) tree {
	if left.empty() || right.empty() {
		return cmp.Or(left, right)
	}
	l, r := left.h.Value(), right.h.Value()
	if above(&l, &r) {
		return l.with(l.left, join(l.right, right))
	}
	return r.with(join(left, r.left), r.right)
}
