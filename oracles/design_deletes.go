package oracles

// This file tells from a whole history what its deletes do to the numbers of a key. A store has one design for all its
// deletes, so a design that the user has not stated is tried only if no delete contradicts it.

import (
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// highestUsualStart is the highest number that real stores give to a new key: ZooKeeper gives 0, and etcd gives 1.
const highestUsualStart = 1

// isDelete reports whether the model calls a write a delete, by its effect or else by its name.
func isDelete(v *history.View, write int32, removal history.Removal) bool {
	return removal == history.Removes ||
		removal == history.MayRemove && strings.EqualFold(v.CanonicalName(write), "delete")
}

// keyNumbers has the numbers that the operations report for their keys, and what the writes do.
type keyNumbers struct {
	*places
	effects *writeEffects
}

// keyNumbersIn returns the numbers of v, whose hints have been through readHints.
func (d *document) keyNumbersIn(v *history.View, effects *writeEffects) keyNumbers {
	if d.placesReadsByName() || !d.hasHardOrderBy() {
		return keyNumbers{newPlaces(numberLine(d.readsFrom.write, d.readsFrom.read), v), effects}
	}
	return keyNumbers{newPlaces(d.orderBy, v), effects}
}

// testOfDeletes returns an order.Alternative.Applies that needs a delete, and numbers that pass the test.
func (d *document) testOfDeletes(test func(keyNumbers) bool) func(*history.View) bool {
	return func(recorded *history.View) bool {
		k, hasDelete := d.numbersAroundDeletes(recorded)
		return hasDelete && test(k)
	}
}

// numbersAroundDeletes returns the numbers of a history, if it has a delete.
func (d *document) numbersAroundDeletes(recorded *history.View) (_ keyNumbers, hasDelete bool) {
	if recorded.Read == nil {
		return keyNumbers{}, false
	}
	v, _ := d.readHints(order.WithRecordedKeys(recorded))
	effects := effectsOfWrites(v)
	if !effects.hasDelete {
		return keyNumbers{}, false
	}
	return d.keyNumbersIn(v, effects), true
}

// mayFollowDelete is the order.Alternative.Affects of the designs for deletes. It leaves out the operations that had
// returned before the first delete of their key was called.
func mayFollowDelete(recorded *history.View) []bool {
	v := order.WithRecordedKeys(recorded)
	realTime := realTimeOf(v)
	first := effectsOfWrites(v).firstRemovals(v, realTime)
	return algo.Map(v.Positions(), func(op int32) bool {
		return first[v.Key[op]] >= 0 && !realTime.Precedes(op, first[v.Key[op]])
	})
}

// whyNoRestarts is the order.Alternative.WhyNot of deletesRestart.
func (d *document) whyNoRestarts(v *history.View) string {
	k, hasDelete := d.numbersAroundDeletes(v)
	if !hasDelete {
		return ""
	}
	key := k.keyThatGoesOn(k.start())
	if key < 0 {
		return ""
	}
	name := "the key"
	if k.v.KeyName[key] != "" {
		name = "key " + phrase.Printable(k.v.KeyName[key])
	}
	return "the numbers of " + name + " do not go back to a common start when it is deleted"
}

// number is the position that an operation reports: all its hints, such as a term and an index, in one list.
type number []int64

func (n number) isAbove(other number) bool { return slices.Compare(n, other) > 0 }

// isZero reports whether n stands for no position, as 0, -1 and [0, 0] do.
func (n number) isZero() bool { return slices.Max(n) <= 0 }

// usualStart returns the highest number of the same form as n that real stores give to a new key.
func (n number) usualStart() number { return slices.Repeat(number{highestUsualStart}, len(n)) }

// isUnusualStart reports whether n is too high for a number with which real stores begin.
func (n number) isUnusualStart() bool { return n.isAbove(n.usualStart()) }

// numberOf returns the number of a completed operation. ok is false if it has none.
func (k keyNumbers) numberOf(op int32) (n number, ok bool) {
	if k.v.Info[op] || !k.about(op) || !k.has(op) {
		return nil, false
	}
	_, columns := k.at(op)
	var one [1]int64
	for _, column := range columns {
		n = append(n, numbers(column, op, &one)...)
	}
	return n, len(n) > 0
}

// isZero reports whether op has a number that stands for none.
func (k keyNumbers) isZero(op int32) bool {
	n, ok := k.numberOf(op)
	return ok && n.isZero()
}

// isAbove reports whether op has a number above the limit.
func (k keyNumbers) isAbove(op int32, limit number) bool {
	n, ok := k.numberOf(op)
	return ok && n.isAbove(limit)
}

// storesValue reports whether op is a write after which its key exists.
func (k keyNumbers) storesValue(op int32) bool {
	if k.effects.keepsByName[op] && k.effects.stores[op] == history.Absent {
		// The model does not say. A write that was refused on an absent key would have no positive number.
		n, ok := k.numberOf(op)
		return ok && !n.isZero()
	}
	return k.effects.removal[op] == history.Keeps &&
		(k.effects.change[op] >= history.Writes || k.effects.stores[op] != history.Absent)
}

// start returns the highest number that a new key can get, if all get the same. That is at most the lowest number with
// which any value was stored.
func (k keyNumbers) start() number {
	start := number{math.MaxInt64}
	for op := range int32(k.v.N) {
		if n, ok := k.numberOf(op); ok && k.storesValue(op) && start.isAbove(n) {
			start = n
		}
	}
	// If an unusual number is not the start, the true one may be hidden in writes that have no number.
	if start.isUnusualStart() && k.keyThatGoesOn(start) >= 0 {
		return start.usualStart()
	}
	return start
}

// cannotStart marks the operations whose number is too high for a new key.
func (k keyNumbers) cannotStart() []bool {
	start := k.start()
	return algo.Map(k.v.Positions(), func(op int32) bool { return k.isAbove(op, start) })
}

// foundNoKey reports whether op is a read of an absent key.
func (k keyNumbers) foundNoKey(op int32) bool {
	return k.v.Read[op] && k.v.Effect(op).Finds == history.Null
}

// zerosOfDeletedKeys marks the operations that report zero, and whose key may have been deleted at the time.
func (k keyNumbers) zerosOfDeletedKeys() []bool {
	v := k.v
	realTime := realTimeOf(v)
	mayRemove := func(op int32) bool { return !v.Read[op] && k.effects.removal[op] != history.Keeps }
	marked := make([]bool, v.N)
	for _, ops := range v.Keys() {
		order.SortBy(ops, realTime.In)
		first := slices.IndexFunc(ops, mayRemove)
		if first < 0 {
			continue
		}
		firstDelete := ops[first]
		gone := history.Absent // what a deleted key reads as
		if k.effects.removal[firstDelete] == history.Removes {
			gone = k.effects.stores[firstDelete]
		}
		for _, op := range ops {
			if k.isZero(op) && !realTime.Precedes(op, firstDelete) {
				marked[op] = mayRemove(op) || v.Read[op] && !differ(v.Effect(op).Finds, gone)
			}
		}
	}
	return marked
}

// withoutZeros returns the View in which the operations of zerosOfDeletedKeys have no hints.
func (k keyNumbers) withoutZeros() *history.View {
	isZero := k.zerosOfDeletedKeys()
	v := *k.v
	v.Hints = k.v.Hints.Without(func(op int32) bool { return isZero[op] })
	return &v
}

// mayReportZero reports whether the history looks like that of a store in which every deleted key has the number zero.
func (k keyNumbers) mayReportZero() bool {
	numbersAbsentKey := func(op int32) bool {
		n, ok := k.numberOf(op)
		return ok && !n.isZero() && k.foundNoKey(op)
	}
	return slices.Contains(k.zerosOfDeletedKeys(), true) && !slices.ContainsFunc(k.v.Positions(), numbersAbsentKey)
}

// mayAlwaysRestart reports whether the history looks like that of a store in which every delete makes the numbers of
// its key start again.
func (k keyNumbers) mayAlwaysRestart() bool { return k.keyThatGoesOn(k.start()) < 0 }

// keyThatGoesOn returns the first key whose numbers cannot always have started again at start, or -1.
func (k keyNumbers) keyThatGoesOn(start number) int {
	realTime := realTimeOf(k.v)
	numbersAbsentKey := func(op int32) bool { return k.isAbove(op, start) && k.foundNoKey(op) }
	return slices.IndexFunc(k.v.Keys(), func(ops []int32) bool {
		return slices.ContainsFunc(ops, numbersAbsentKey) || !k.keyMayAlwaysRestart(ops, start, realTime)
	})
}

// keyMayAlwaysRestart is mayAlwaysRestart for the operations of one key. If a write stores a value after a delete, then
// the key was created between the call of the delete and the return of the write. Each such period needs a creator: a
// write that has the number start, or none. Periods that do not overlap need different creators.
func (k keyNumbers) keyMayAlwaysRestart(ops []int32, start number, realTime *order.Clock) bool {
	writes := slices.DeleteFunc(ops, func(op int32) bool { return k.v.Read[op] || k.v.Idle != nil && k.v.Idle[op] })
	order.SortBy(writes, realTime.In)
	laterCreators := slices.DeleteFunc(slices.Clone(writes), func(op int32) bool {
		return k.isAbove(op, start) || k.effects.removal[op] == history.Removes
	})
	var returns []int64 // of the unused creators that have been called, in ascending order
	// takeCreator uses up the creator that returns first, of those that overlap the period.
	takeCreator := func(from, to int64) bool {
		for len(laterCreators) > 0 && realTime.In[laterCreators[0]] <= to {
			returned := realTime.Out[laterCreators[0]]
			at, _ := slices.BinarySearch(returns, returned)
			returns = slices.Insert(returns, at, returned)
			laterCreators = laterCreators[1:]
		}
		at, _ := slices.BinarySearch(returns, from)
		if at == len(returns) {
			return false
		}
		returns = returns[at+1:]
		return true
	}
	// The lowest number of any history looks like a start. So an unusual one counts only if the keys begin with it.
	isAbsent := start.isUnusualStart()
	var deleteCall, deleteReturn, lastPeriodEnd int64 = order.InNever, order.InNever, order.InNever
	for _, op := range writes {
		// A delete that stores nothing certain may have been refused.
		removes := k.effects.removal[op] == history.Removes && k.effects.stores[op] != history.Absent
		switch {
		case k.v.Info[op]:
		case removes && !isAbsent && realTime.In[op] > lastPeriodEnd:
			isAbsent = true
			deleteCall = realTime.In[op]
			deleteReturn = realTime.Out[op]
		case isAbsent && k.storesValue(op) && realTime.In[op] > deleteReturn:
			isAbsent = false
			lastPeriodEnd = realTime.Out[op]
			if !takeCreator(deleteCall, lastPeriodEnd) {
				return false
			}
		}
	}
	return true
}

// realTimeOf returns the order of real time between any two operations of v, which allows for the clock error.
func realTimeOf(v *history.View) *order.Clock {
	return order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
}
