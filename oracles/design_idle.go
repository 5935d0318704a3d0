package oracles

// This file tells from a whole history whether its idle writes may have kept their numbers. A store that does so shows
// it at nearly every idle write, which repeats a number. The exception is a number that belongs to a pending write,
// and so appears nowhere else. That can hide a few idle writes, but hardly many.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// fewIdleWrites is how many idle writes may all have repeated the numbers of pending writes.
const fewIdleWrites = 8

// idleEvidence is what a history says about the numbers of its completed writes that may have changed nothing.
type idleEvidence struct {
	// exists says that there is such a write, and repeatsNumber that one has a number which was already in use.
	exists, repeatsNumber bool
	// sameValue counts those with a number that store what the previous write of their key did.
	sameValue int
	// unknownValue counts those with a number of which the model does not say what they store. sameCall counts the
	// likeliest among them: the previous write with that key and input had the same name, as when a set gets an element
	// twice.
	unknownValue, sameCall int
}

// mayKeepNumbers is the order.Alternative.Applies of idleSame.
func (d *document) mayKeepNumbers(v *history.View) bool {
	e := d.idleEvidenceIn(v)
	return e.repeatsNumber || e.exists && e.sameValue+cmp.Or(e.sameCall, e.unknownValue) <= fewIdleWrites
}

// whyNoKeptNumbers is the order.Alternative.WhyNot of idleSame. The design is still worth a mention if the writes that
// speak against it may not have been idle at all.
func (d *document) whyNoKeptNumbers(v *history.View) string {
	e := d.idleEvidenceIn(v)
	if e.unknownValue == 0 || e.sameValue > fewIdleWrites || !slices.Contains(v.Info, true) {
		return ""
	}
	return "no acknowledged write repeats a number"
}

func (d *document) idleEvidenceIn(recorded *history.View) (e idleEvidence) {
	if recorded.Read == nil {
		return e
	}
	v, _ := d.readHints(order.WithRecordedKeys(recorded))
	k := d.keyNumbersIn(v, effectsOfWrites(v))
	isWrite := algo.Map(v.Read, func(isRead bool) bool { return !isRead })
	for _, op := range d.numberedRewrites(v) {
		isWrite[op] = true
	}
	mayBeIdle := func(op int32) bool { return isWrite[op] && !v.Info[op] && k.effects.change[op] != history.Changes }
	stores := k.effects.stores
	writers := map[keyAndValue]int{}
	numberOf := make([]number, v.N)
	for op := range int32(v.N) {
		numberOf[op], _ = k.numberOf(op)
		if isWrite[op] {
			writers[keyAndValue{v.Key[op], stores[op]}]++
		}
	}
	e.exists = slices.ContainsFunc(v.Positions(), func(op int32) bool {
		hasRival := writers[keyAndValue{v.Key[op], stores[op]}] > 1 || writers[keyAndValue{v.Key[op], history.Absent}] > 0
		return mayBeIdle(op) && (hasRival || k.effects.removal[op] != history.Keeps)
	})
	e.repeatsNumber = e.exists && d.unique != nil && !allDiffer(v, d.allKeys, partNames(d.unique))

	lastValue := make([]history.Value, len(v.KeyName))
	lastName := map[keyAndValue]int32{} // by input
	inputOf := func(op int32) keyAndValue {
		if v.In == nil {
			return keyAndValue{key: v.Key[op]}
		}
		return keyAndValue{v.Key[op], v.In.At(int(op))}
	}
	realTime := realTimeOf(v)
	for _, ops := range d.groupByNumber(v, numberOf) {
		writes := algo.Count(ops, func(op int32) bool { return isWrite[op] })
		for _, op := range ops {
			if mayBeIdle(op) {
				cameFirst := func(other int32) bool {
					return realTime.Precedes(other, op) || v.Process[other] == v.Process[op] && v.Call[other] < v.Call[op]
				}
				e.repeatsNumber = e.repeatsNumber || writes > 1 || numberOf[op].isZero() || slices.ContainsFunc(ops, cameFirst)
				switch stores[op] {
				case history.Absent:
					e.unknownValue++
					if name, ok := lastName[inputOf(op)]; ok && name == v.F[op] {
						e.sameCall++
					}
				case lastValue[v.Key[op]]:
					e.sameValue++
				}
			}
			if isWrite[op] {
				lastValue[v.Key[op]] = stores[op]
				lastName[inputOf(op)] = v.F[op]
			}
		}
	}
	return e
}

// groupByNumber returns the operations that have each number, from the lowest on. If each key counts by itself, a group
// has only one key.
func (d *document) groupByNumber(v *history.View, numberOf []number) (groups [][]int32) {
	compare := func(a, b int32) int {
		byNumber := slices.Compare(numberOf[a], numberOf[b])
		if d.allKeys || d.design.hasOneLog {
			return byNumber
		}
		return cmp.Or(byNumber, cmp.Compare(v.Key[a], v.Key[b]))
	}
	ops := slices.DeleteFunc(algo.Identity(v.N), func(op int32) bool { return numberOf[op] == nil })
	algo.SortStableFunc(ops, compare)
	for len(ops) > 0 {
		size := 1
		for size < len(ops) && compare(ops[0], ops[size]) == 0 {
			size++
		}
		groups = append(groups, ops[:size])
		ops = ops[size:]
	}
	return groups
}
