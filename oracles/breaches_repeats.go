package oracles

// This file tests whether a store ignores a write of the value that a key already has. Consul does: it acknowledges
// such a write with a new index, but goes on returning the old one to reads. For example:
//
//	put 1 has version 4, put 1 has version 5, and a later get returns 1 with version 4
//
// One such read is also what a lagging replica returns, and revealing it is the very purpose of the hints. The two
// differ only over a longer history. A lagging replica catches up, so some reads report the version of a repeated
// write. In a store like Consul, reads follow every change of the value, and never report such a version.
// A replica that is frozen never reports one either, so the node must also be seen to follow a later change.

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
		for op, redundant := range findRedundantWrites(v, v.Hints[hint], newTimeline(v)) {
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
	// nextChange leads from such a write to the next write that changed the value, if there is one.
	nextChange map[keyAndVersion]int32
	versions   map[keyAndVersion]repeat // of all repeats
	keys       []bool                   // by key: it has a repeat
}

// repeat is a write that stores the same value as the previous one.
type repeat struct{ op, previous int32 }

func findRepeats(v *history.View, hint *history.Column) repeats {
	r := repeats{
		ofVersion:  map[keyAndVersion]int32{},
		nextChange: map[keyAndVersion]int32{},
		versions:   map[keyAndVersion]repeat{},
		keys:       make([]bool, len(v.KeyName)),
	}
	type change struct {
		value     history.Value
		version   int64
		repeated  bool
		lastWrite int32 // the change itself, or its latest repeat
	}
	lastChange := make([]change, len(v.KeyName))
	writes, versions := numberedWrites(v, hint)
	for _, op := range writes {
		key := v.Key[op]
		last := &lastChange[key]
		value, known := written(v, op)
		switch {
		case !known || value != last.value:
			if last.repeated {
				r.nextChange[keyAndVersion{key, last.version}] = op
			}
			*last = change{value: value, version: versions[op]}
		case versions[op] != last.version:
			if !last.repeated {
				r.ofVersion[keyAndVersion{key, last.version}] = op
			}
			last.repeated = true
			r.versions[keyAndVersion{key, versions[op]}] = repeat{op, last.lastWrite}
			r.keys[key] = true
		}
		last.lastWrite = op
	}
	return r
}

// ignoredByReads returns a read and a repeat that it ignored, if that is what reads do throughout the history.
// Otherwise it returns nil.
func (r repeats) ignoredByReads(v *history.View, hint *history.Column) (evidence []int32) {
	// Most stores report repeats, which is quick to see if all writes have versions.
	reported, ok := r.reportedByReads(v, hint)
	if !ok {
		return nil
	}
	times := newTimeline(v)
	changedBetween := unnumberedWritesBetween(v, hint, times, func(op int32) int32 { return v.Key[op] })
	for at, write := range reported {
		if !changedBetween(at.key, write.previous, write.op) {
			return nil
		}
	}
	newest := newestReads(v, hint)
	ignored := map[keyAndVersion]bool{}
	for op := range int32(v.N) {
		version, numbered := hint.Int(op)
		at := keyAndVersion{v.Key[op], version}
		write, repeated := r.ofVersion[at]
		if !v.Read[op] || !numbered || !repeated || !times.before(write, op) {
			continue
		}
		// The design explains neither a read that missed a change, nor one with another value than was repeated.
		change, changed := r.nextChange[at]
		value, _ := written(v, write)
		if changed && times.before(change, op) || plainRead(v, op) && v.Out.At(int(op)) != value {
			continue
		}
		// No read reports a mere repeat, so a higher version is that of a change.
		later := newest[keyAndNode{at.key, v.Node[op]}]
		laterVersion, _ := hint.Int(later)
		repeatVersion, _ := hint.Int(write)
		if laterVersion <= repeatVersion || times.before(later, op) {
			continue
		}
		ignored[at] = true
		if evidence == nil {
			evidence = []int32{op, write}
		}
	}
	if len(ignored) < minIgnoredRepeats+len(reported) {
		return nil
	}
	return evidence
}

// reportedByReads returns the repeats whose versions reads report. A write without a version may have changed the
// value just before what seems to be a repeat. ok is false if some key has too few such writes to explain them all.
func (r repeats) reportedByReads(v *history.View, hint *history.Column) (reported map[keyAndVersion]repeat, ok bool) {
	reported = map[keyAndVersion]repeat{}
	allowed := make([]int, len(v.KeyName)) // by key: how many more repeats reads may report
	for op := range int32(v.N) {
		version, numbered := hint.Int(op)
		at := keyAndVersion{v.Key[op], version}
		switch {
		case !v.Read[op] && (v.Info[op] || !numbered):
			allowed[at.key]++
		case v.Read[op] && numbered:
			write, isRepeat := r.versions[at]
			if _, counted := reported[at]; isRepeat && !counted {
				reported[at] = write
				allowed[at.key]--
			}
		}
	}
	return reported, slices.Min(allowed) >= 0
}

// keyAndNode identifies one replica of a key. All operations whose node is unknown count as those of one node.
type keyAndNode struct{ key, node int32 }

// newestReads returns for each replica the read with the highest version. Of several, it is the last to be called.
func newestReads(v *history.View, hint *history.Column) map[keyAndNode]int32 {
	newest := map[keyAndNode]int32{}
	for op := range int32(v.N) {
		version, numbered := hint.Int(op)
		if !v.Read[op] || !numbered {
			continue
		}
		at := keyAndNode{v.Key[op], v.Node[op]}
		other, seen := newest[at]
		highest, _ := hint.Int(other)
		if !seen || version > highest || version == highest && v.Call[op] > v.Call[other] {
			newest[at] = op
		}
	}
	return newest
}
