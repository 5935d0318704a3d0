package main

// This file gives a history the hints that each oracle reads, as a store would report them that executes all operations
// in one log.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles"
)

// position is where an operation stands in the order of execution.
type position struct {
	writes int64 // the entries of the log so far, its own included; a read shares this number with the entry before it
	all    int64 // the acknowledged operations so far, itself included
}

// positions returns, by index in h, the position of each operation that has the hint placeHint. v is the view of h.
func positions(h *history.Raw, v *history.View) map[int]position {
	// A model may take an operation apart, so the indexes of h and v need not correspond.
	type call struct {
		process string
		time    int64
	}
	isWrite := map[call]bool{}
	for x := range v.N {
		if v.Read == nil || !v.Read[x] || rewrites(v.Effect(int32(x))) {
			isWrite[call{process: v.ProcessName[v.Process[x]], time: v.Invoke[x]}] = true
		}
	}
	var ops []int32
	place := make([]int64, h.Len())
	for i := range h.Len() {
		if _, _, hints := h.Details(i); len(hints) > 0 && h.Outcome(i) == history.OK {
			place[i], _ = hints[0].Value.Int64()
			ops = append(ops, int32(i))
		}
	}
	order.SortBy(ops, place)
	result := map[int]position{}
	writes := int64(0)
	nextPlace := int64(0)
	for n, i := range ops {
		// The places that were skipped belong to pending operations, each of which has an entry in the log.
		writes += place[i] - nextPlace
		nextPlace = place[i] + 1
		if isWrite[call{process: h.ProcessName(int(i)), time: h.Invoke(int(i))}] {
			writes++
		}
		result[int(i)] = position{writes: writes, all: int64(n + 1)}
	}
	return result
}

// rewrites reports whether a read with this effect stores the value that it finds, as a compare-and-set from 3 to 3
// does. That changes nothing, but is an entry of the log.
func rewrites(e history.Effect) bool {
	return !e.Refused && (e.Stores != history.Absent || e.Change == history.Writes)
}

// hintValue returns the hint of this name for an operation, or history.Absent to leave it out.
func hintValue(name string, p position) history.Value {
	writes, zero := history.Int(p.writes), history.Int(0)
	switch name {
	case "mod_revision", "mzxid": // these name the write that a read saw, which only a register has
		return history.Absent
	case "view", "term", "leader", "replica":
		return zero
	case "replid":
		return history.String("a")
	case "instance", "inst", "seq", "timestamp": // reads go through the log too
		return history.Int(p.all)
	case "deps":
		return history.Array(history.Int(p.all - 1))
	case "seqIdx", "DIdx": // one for each of three servers
		return history.Array(writes, writes, writes)
	case "carstamp":
		return history.Array(writes, zero, zero)
	case "cluster_time":
		return history.Array(writes, zero)
	}
	return writes
}

// addHints replaces the hints of h by those that the oracle reads.
func addHints(h *history.Raw, positions map[int]position, oracle order.Oracle) {
	for i := range h.Len() {
		var hints []history.Hint
		p, known := positions[i]
		for _, name := range oracle.Hints {
			if value := hintValue(name, p); known && value != history.Absent {
				hints = append(hints, history.Hint{Name: name, Value: value})
			}
		}
		node, errText, _ := h.Details(i)
		h.SetDetails(i, node, errText, hints)
	}
}

// allOracles returns the built-in oracles.
func allOracles() ([]order.Oracle, error) {
	list := oracles.Builtin()
	// This one needs a bound. No read of these stores misses any write.
	i := slices.IndexFunc(list, func(o order.Oracle) bool { return strings.HasPrefix(o.Name, "applied-staleness") })
	var err error
	list[i], err = oracles.Lookup("applied-staleness:k=1")
	return list, err
}
