package oracles

// This file tests whether a store ignores a write of the value that a key already has. Consul does: it acknowledges
// such a write with a new index, but goes on returning the old one to reads. For example:
//
//	put 1 has version 4, put 1 has version 5, and a later get returns 1 with version 4
//
// One such read is also what a lagging replica returns, and revealing it is the very purpose of the hints. The two
// differ only over a longer history. A lagging replica catches up, so some reads report the version of a repeated
// write. In a store like Consul, reads follow every change of the value, and never report such a version.

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// minIgnoredRepeats is how many different values of keys must show the pattern, before it counts as the store's design.
const minIgnoredRepeats = 3

// readsSeeRepeatedWrites is the assumption that a write of the current value changes the version that reads report.
func readsSeeRepeatedWrites(hint string) order.Assumption {
	test := func(v *history.View) *order.Breach {
		repeats := findRepeats(v, v.Hints[hint])
		if len(repeats.ofVersion) < minIgnoredRepeats {
			return nil
		}
		evidence := repeats.ignoredByReads(v, v.Hints[hint])
		if evidence == nil {
			return nil
		}
		// A write may also repeat a value that a pending write stored.
		affected := repeats.keys
		for op, redundant := range findRedundantWrites(v, v.Hints[hint]) {
			affected[v.Key[op]] = affected[v.Key[op]] || redundant
		}
		old, _ := v.Hints[hint].Int(evidence[0])
		return &order.Breach{
			Evidence: fmt.Sprintf("%%s still has %s %d after %%s stored the same value again, "+
				"and so it goes for other such writes", hint, old),
			Ops:    evidence,
			Keys:   affected,
			Remedy: "Write unique values, or make each write change something else, such as Consul's Flags.",
		}
	}
	return order.Assumption{
		Text: "Reads report the " + hint + " of the last write, even if it stored the same value again.",
		Test: test,
	}
}

// keyAndVersion identifies a write, and the reads that report it.
type keyAndVersion struct {
	key     int32
	version int64
}

// repeats are the acknowledged writes that store the same value as the previous one of their key, under a new version.
type repeats struct {
	// ofVersion leads from a write that changed the value to the write that first repeated it.
	ofVersion map[keyAndVersion]int32
	versions  map[keyAndVersion]bool // of all repeats
	keys      []bool                 // by key: it has a repeat
}

func findRepeats(v *history.View, hint *history.Column) repeats {
	r := repeats{map[keyAndVersion]int32{}, map[keyAndVersion]bool{}, make([]bool, len(v.KeyName))}
	type change struct {
		value    history.Value
		version  int64
		repeated bool
	}
	lastChange := make([]change, len(v.KeyName))
	writes, versions := numberedWrites(v, hint)
	for _, op := range writes {
		key := v.Key[op]
		last := &lastChange[key]
		value, known := written(v, op)
		switch {
		case !known || value != last.value:
			*last = change{value: value, version: versions[op]}
		case versions[op] != last.version:
			if !last.repeated {
				r.ofVersion[keyAndVersion{key, last.version}] = op
			}
			last.repeated = true
			r.versions[keyAndVersion{key, versions[op]}] = true
			r.keys[key] = true
		}
	}
	return r
}

// ignoredByReads returns a read and a repeat that it ignored, if that is what reads do throughout the history.
// Otherwise it returns nil.
func (r repeats) ignoredByReads(v *history.View, hint *history.Column) (evidence []int32) {
	ignored := map[keyAndVersion]bool{}
	reported := map[keyAndVersion]bool{}
	// A write without a version may have changed the value just before what seems to be a repeat. So by key, this is
	// how many repeats reads may still report.
	allowed := make([]int, len(v.KeyName))
	for op := range int32(v.N) {
		version, numbered := hint.Int(op)
		at := keyAndVersion{v.Key[op], version}
		switch {
		case !v.Read[op] && (v.Info[op] || !numbered):
			allowed[at.key]++
		case !v.Read[op] || !numbered:
		case r.versions[at] && !reported[at]:
			reported[at] = true
			allowed[at.key]--
		default:
			if repeat, ok := r.ofVersion[at]; ok && v.Ret[repeat] < v.Call[op] {
				ignored[at] = true
				if evidence == nil {
					evidence = []int32{op, repeat}
				}
			}
		}
	}
	if slices.Min(allowed) < 0 || len(ignored) < minIgnoredRepeats+len(reported) {
		return nil
	}
	return evidence
}
