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

const (
	// fewIdleWrites is how many idle writes may all have repeated the numbers of pending writes.
	fewIdleWrites = 8
	// fewWrites takes its place where nothing shows which writes were idle.
	fewWrites = 100
)

// idleCounts is about some completed writes that may have changed nothing.
type idleCounts struct {
	exists bool // there is such a write
	// sameValue counts those with a number that store what the previous write of their key did.
	sameValue int
	// unknownValue counts those with a number of which the model does not say what they store. sameCall counts the
	// likeliest among them: the previous write with that key and input had the same name, as when a set gets an element
	// twice.
	unknownValue, sameCall int
}

// mayAllBeHidden reports whether the idle writes are so few that all may have the numbers of pending writes.
func (c idleCounts) mayAllBeHidden() bool {
	return c.exists && c.sameValue+c.sameCall <= fewIdleWrites && (c.sameCall > 0 || c.unknownValue <= fewWrites)
}

// idleEvidence is what a history says about the numbers of its idle writes.
type idleEvidence struct {
	// repeatsNumber says that a write which may be idle has a number that was already in use.
	repeatsNumber bool
	// Deletes are counted apart, because a store such as etcd numbers every put, but not the delete of an absent key.
	deletes, others idleCounts
}

// mayKeepNumbers is the order.Alternative.Applies of idleSame.
func (d *document) mayKeepNumbers(v *history.View) bool {
	e := d.idleEvidenceIn(v)
	return e.repeatsNumber || e.deletes.mayAllBeHidden() || e.others.mayAllBeHidden()
}

// whyNoKeptNumbers is the order.Alternative.WhyNot of idleSame. The design is still worth a mention if the writes that
// speak against it may not have been idle at all.
func (d *document) whyNoKeptNumbers(v *history.View) string {
	e := d.idleEvidenceIn(v)
	isUncertain := func(c idleCounts) bool { return c.unknownValue > 0 && c.sameValue <= fewIdleWrites }
	if slices.Contains(v.Info, true) && (isUncertain(e.deletes) || isUncertain(e.others)) {
		return "no acknowledged write repeats a number"
	}
	return ""
}

func (d *document) idleEvidenceIn(recorded *history.View) (e idleEvidence) {
	if recorded.Read == nil {
		return e
	}
	v, _ := d.readHints(order.WithRecordedKeys(recorded))
	k := d.keyNumbersIn(v, effectsOfWrites(v))
	stores := k.effects.stores
	isWrite := algo.Map(v.Read, func(isRead bool) bool { return !isRead })
	for _, op := range d.numberedRewrites(v) {
		isWrite[op] = true
	}
	mayBeIdle := func(op int32) bool { return isWrite[op] && !v.Info[op] && k.effects.change[op] != history.Changes }
	countsFor := func(op int32) *idleCounts {
		if isDelete(v, op, k.effects.removal[op]) {
			return &e.deletes
		}
		return &e.others
	}
	writers := map[keyAndValue]int{}
	numberOf := make([]number, v.N)
	for op := range int32(v.N) {
		numberOf[op], _ = k.numberOf(op)
		if isWrite[op] {
			writers[keyAndValue{v.Key[op], stores[op]}]++
		}
	}
	for op := range int32(v.N) {
		hasRival := writers[keyAndValue{v.Key[op], stores[op]}] > 1 || writers[keyAndValue{v.Key[op], history.Absent}] > 0
		if mayBeIdle(op) && (hasRival || k.effects.removal[op] != history.Keeps) {
			countsFor(op).exists = true
		}
	}
	e.repeatsNumber = (e.deletes.exists || e.others.exists) && d.unique != nil &&
		!allDiffer(v, d.allKeys, partNames(d.unique))

	lastValue := make([]history.Value, len(v.KeyName))
	lastName := map[keyAndValue]string{} // by input
	realTime := realTimeOf(v)
	for _, ops := range d.groupByNumber(v, numberOf) {
		writes := slices.DeleteFunc(slices.Clone(ops), func(op int32) bool { return !isWrite[op] })
		for _, op := range writes {
			input := keyAndValue{key: v.Key[op]}
			if v.In != nil {
				input.value = v.In.At(int(op))
			}
			cameFirst := func(other int32) bool {
				return realTime.Precedes(other, op) || v.Process[other] == v.Process[op] && v.Call[other] < v.Call[op]
			}
			switch {
			case !mayBeIdle(op):
			case len(writes) > 1 || numberOf[op].isZero() || slices.ContainsFunc(ops, cameFirst):
				e.repeatsNumber = true
			case stores[op] == history.Absent:
				countsFor(op).unknownValue++
				if v.In != nil && lastName[input] == v.CanonicalName(op) {
					countsFor(op).sameCall++
				}
			case stores[op] == lastValue[v.Key[op]]:
				countsFor(op).sameValue++
			case lastValue[v.Key[op]] == history.Absent && v.InitialOf != nil && stores[op] == v.InitialOf(v.Ops[op]):
				countsFor(op).exists = true
			}
			lastValue[v.Key[op]] = stores[op]
			lastName[input] = v.CanonicalName(op)
		}
	}
	// A model that says nothing makes every write a candidate. That is not worth a check if no call is repeated, and every
	// write shows its own number.
	lacksNumber := func(op int32) bool { return isWrite[op] && numberOf[op] == nil }
	if c := &e.others; c.unknownValue > 0 && c.sameValue+c.sameCall == 0 && v.In != nil {
		c.exists = slices.ContainsFunc(v.Positions(), lacksNumber)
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
