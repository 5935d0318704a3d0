package levels

// This file applies the bounds on staleness to objects that consist of several keys, such as a database under
// transactions (history.View.KeysOf). A read sees one state of the whole object, but it misses only the writes of the
// keys that it read, and those of each key are counted separately. For example, if a read of x and y misses one write of
// x, one of y and five of z, it is one version behind.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// orderOnCommonKeys adds the two parts of a level's order, as in withConflicts. Real time then leads to a read only
// from the writes of its own keys.
func orderOnCommonKeys(v *history.View, r *order.Rules, rest, toReads orderFunc) error {
	first := len(r.Hard)
	if err := rest(v, r); err != nil {
		return err
	}
	never := slices.Repeat([]int64{order.OutNever}, v.N)
	amongWrites := &order.Clock{In: make([]int64, v.N), Out: never}
	if at := slices.IndexFunc(r.Hard[first:], isRealTime); at >= 0 {
		amongWrites = r.Hard[first+at].Relation.(*order.Clock)
	}
	first = len(r.Hard)
	if err := toReads(v, r); err != nil {
		return err
	}
	for i := first; i < len(r.Hard); i++ {
		if isRealTime(r.Hard[i]) {
			r.Hard[i] = r.Hard[i].OnCommonKeys(v, amongWrites)
		}
	}
	return nil
}

func isRealTime(s order.Source) bool { return s.Name == order.RealTimeName }

// MissesByKey follows an order as it is built, and counts what a read at its end would miss of each key.
type MissesByKey struct {
	view  *history.View
	clock *order.Clock // puts before a read the writes that count if it misses them
	keys  map[keyOfObject]*writesOfKey
	// rank has the index of each completed write among all of them, by their ends. It is -1 for other operations.
	rank []int32
}

type keyOfObject struct{ object, key int32 }

// writesOfKey has the completed writes of one key, by their ends, and counts those that are placed.
type writesOfKey struct {
	ops    []int32
	placed algo.Sums
}

// NewMissesByKey returns the counter for an empty order. A write counts if the clock puts it before the read.
func NewMissesByKey(v *history.View, clock *order.Clock) *MissesByKey {
	m := &MissesByKey{view: v, clock: clock, keys: map[keyOfObject]*writesOfKey{}, rank: slices.Repeat([]int32{-1}, v.N)}
	writes := algo.Filter(v.Positions(), func(op int32) bool { return v.MakesVersion(op) && !v.Info[op] })
	order.SortBy(writes, clock.Out)
	for rank, write := range writes {
		m.rank[write] = int32(rank)
		for _, key := range v.KeysOf(write) {
			at := keyOfObject{v.Key[write], key}
			if m.keys[at] == nil {
				m.keys[at] = &writesOfKey{}
			}
			m.keys[at].ops = append(m.keys[at].ops, write)
			m.keys[at].placed = append(m.keys[at].placed, 0)
		}
	}
	return m
}

// Restart implements spec.Watcher.
func (m *MissesByKey) Restart() {
	for _, writes := range m.keys {
		clear(writes.placed)
	}
}

// Placed implements spec.Watcher.
func (m *MissesByKey) Placed(op int32) { m.add(op, 1) }

// Unplaced implements spec.Watcher.
func (m *MissesByKey) Unplaced(op int32) { m.add(op, -1) }

func (m *MissesByKey) add(op, change int32) {
	if m.rank[op] < 0 {
		return
	}
	for _, key := range m.view.KeysOf(op) {
		writes := m.keys[keyOfObject{m.view.Key[op], key}]
		at := sort.Search(len(writes.ops), func(i int) bool { return m.rank[writes.ops[i]] >= m.rank[op] })
		writes.placed.Add(at, change)
	}
}

// Missable returns the writes of one key of a read that count if it misses them, by their ends.
func (m *MissesByKey) Missable(read, key int32) []int32 {
	missable, _ := m.missable(read, key)
	return missable
}

// missable is Missable, and also returns the sums that say which of those writes are placed.
func (m *MissesByKey) missable(read, key int32) (ops []int32, placed algo.Sums) {
	writes := m.keys[keyOfObject{m.view.Key[read], key}]
	if writes == nil {
		return nil, nil
	}
	count := sort.Search(len(writes.ops), func(i int) bool { return m.clock.Out[writes.ops[i]] >= m.clock.In[read] })
	return writes.ops[:count], writes.placed
}

func (m *MissesByKey) missed(read int32) (most int) {
	for _, key := range m.view.KeysOf(read) {
		ops, placed := m.missable(read, key)
		most = max(most, len(ops)-int(placed.Below(len(ops))))
	}
	return most
}

// Lag returns the most writes that a read would miss of any one key. If there are some, oldest is the missed write of any
// of its keys that ended first.
func (m *MissesByKey) Lag(read int32) (versions int, oldest int32) {
	oldest = -1
	for _, key := range m.view.KeysOf(read) {
		ops, placed := m.missable(read, key)
		first := sort.Search(len(ops), func(i int) bool { return int(placed.Below(i+1)) <= i })
		if first < len(ops) && (oldest < 0 || m.rank[ops[first]] < m.rank[oldest]) {
			oldest = ops[first]
		}
	}
	return m.missed(read), oldest
}

// MostOnOneKey returns those of the writes that change one key of the read. It chooses the key that has the most.
func MostOnOneKey(v *history.View, read int32, writes []int32) (most []int32) {
	byKey := map[int32][]int32{}
	for _, write := range writes {
		for _, key := range v.KeysOf(write) {
			byKey[key] = append(byKey[key], write)
		}
	}
	for _, key := range v.KeysOf(read) {
		if len(byKey[key]) > len(most) {
			most = byKey[key]
		}
	}
	return most
}
