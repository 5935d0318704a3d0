package verify

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/leveldef"
)

// closureLimit is the greatest number of operations for which the orders of the keys are joined pair by pair. It is a
// variable so that tests can treat small histories as large.
var closureLimit = 3000

// join checks that the orders of the keys fit into one order of all keys,
// which is what every level is about. A key's state does not depend on other
// keys, so any order that keeps the keys' orders is legal, and only the
// level's edges from key to key are left to respect.
//
// Up to 3000 operations: the level among the operations of the keys' orders,
// joined with those orders, must have no circle. Above: the edges from key to key
// must be an interval order, that is, each comes from comparing the end of one
// operation with the start of another on one clock. Then every choice of
// orders fits (place each operation at the latest start so far in its key; an
// edge never leads back). This holds for before() with one clock error for
// all, once the session edges from key to key are edges of before() too.
func (c *checker) join() Result {
	if c.PerKey() && c.extra == nil || c.Kind() == leveldef.MaxStale { // which ignores hints across keys
		return Result{} // there are no edges from key to key
	}
	if c.subject.View.N <= closureLimit {
		return c.joinAll()
	}
	return c.joinIntervals()
}

func (c *checker) joinAll() Result {
	r, err := c.Order(c.subject.View, c.extra)
	if err != nil {
		return cannot("%v", err)
	}
	// The operations that never happened constrain nothing.
	placed := slices.Concat(c.orders...)
	joined := leveldef.NewRelation(len(placed), func(a, b int32) bool { return r.Has(placed[a], placed[b]) })
	for at := 0; len(c.orders) > 0; c.orders = c.orders[1:] {
		for i := 1; i < len(c.orders[0]); i++ {
			joined.Add(int32(at+i-1), int32(at+i))
		}
		at += len(c.orders[0])
	}
	joined.Close()
	for x := range int32(len(placed)) {
		if joined.Has(x, x) {
			return refuse("the orders of the keys do not fit into one order: %s would precede itself", name(c.subject, placed[x]))
		}
	}
	return Result{}
}

// joinIntervals is join for many operations.
func (c *checker) joinIntervals() Result {
	v := c.subject.View
	switch {
	case c.file.LevelOrder != nil:
		return cannot("%s is written in Go, and there are too many operations to join the orders of the keys", c.Name)
	case c.Kind() != leveldef.Linearizable && c.Kind() != leveldef.StaleByVersions && c.Kind() != leveldef.StaleByTime && c.Kind() != leveldef.ByOperation:
		return cannot("%s is not decided key by key", c.Name)
	case v.ClockError.ByNode != nil && v.Order == history.ByTime:
		return cannot("clock errors by node, and too many operations to join the orders of the keys")
	case (c.Kind() == leveldef.StaleByTime || c.Kind() == leveldef.ByOperation) && v.Order == history.ByLine && !forwards(v):
		return cannot("times run backwards along the lines, and too many operations to join the orders of the keys")
	}
	for _, list := range sessions(v) {
		list = slices.DeleteFunc(list, func(x int32) bool { // the level takes these out of their sessions
			return isOutsideSession(c.Definition, v, x) || c.Kind() == leveldef.StaleByTime && v.Read[x]
		})
		previous := -1 // the index of the last completed operation, since a pending one precedes nothing
		for i := 1; i < len(list); i++ {
			if !v.Info[list[i-1]] {
				previous = i - 1
			}
			if previous < 0 {
				continue
			}
			a, b := list[previous], list[i]
			crosses := v.Key[a] != v.Key[b] || previous > 0 && v.Siblings(list[previous-1], a) ||
				i+1 < len(list) && v.Siblings(b, list[i+1])
			if c.InSession(v, a, b) && crosses && !c.InTime(v, a, b) {
				return cannot("%s and %s are ordered by their session only, and there are too many operations to join the orders of the keys",
					name(c.subject, a), name(c.subject, b))
			}
		}
	}
	return c.joinExtra()
}

// joinExtra checks that the oracles order no operations of different keys.
func (c *checker) joinExtra() Result {
	v := c.subject.View
	for _, r := range relationsOf(c.extra, c.relations) {
		pair, err := r.findAcrossKeys(v.Positions(), v.Key)
		if err != nil {
			return cannot("%v", err)
		}
		if pair != nil {
			return cannot("the oracles order %s before %s, of another key, and there are too many operations to join the orders of the keys",
				name(c.subject, pair[0]), name(c.subject, pair[1]))
		}
	}
	return Result{}
}
