package converge_test

// This file has histories of one key in a form that needs no model, and a reference implementation that follows the
// definition in the package comment word by word.

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/spec"
)

// The values are 0, 1 and 2. In a key-value map, 0 is absent. A set has the elements 0 and 1.
const (
	valueCount   = 3
	elementCount = 2
)

// operation is one call. What its fields mean for each f is in wrote and saw.
type operation struct {
	f         string
	in, to    int
	out       int // a value, a count, 1 or 0 for an answer, or the bits of a set
	call, ret int
	node      int
	outcome   string // "ok", "info" or "fail"
	answered  bool   // an add, remove or delete says whether it changed anything
	final     bool
}

// trial is a history with the level to check it at.
type trial struct {
	model        string // "kv", "set" or "counter"
	start        int
	startUnknown bool
	clockError   int
	after        int // the level's t, or -1
	ops          []operation
}

func (h *trial) level() string {
	if h.after < 0 {
		return "eventual"
	}
	return fmt.Sprintf("eventual:t=%dns", h.after)
}

// recorded returns a value, or the state of the object, as the history writes it.
func (h *trial) recorded(state int) any {
	switch {
	case h.model == "kv" && state == 0:
		return nil
	case h.model != "set":
		return state
	}
	elements := []int{}
	for e := range elementCount {
		if state>>e&1 == 1 {
			elements = append(elements, e)
		}
	}
	return elements
}

// String returns the history in the native format.
func (h *trial) String() string {
	header := map[string]any{"pinyon": "history", "version": 1, "model": h.model, "level": h.level()}
	header["answers"] = "*:*=value" // the reference takes every result at its word
	switch {
	case h.startUnknown:
		header["initial_unknown"] = true
	case h.model == "kv":
		header["initial"] = map[string]any{"k": h.recorded(h.start)}
	default:
		header["initial"] = h.recorded(h.start)
	}
	if h.model == "kv" {
		header["nil_read"] = "absent"
	}
	if h.clockError > 0 {
		header["clock_error"] = h.clockError
	}
	var text strings.Builder
	lines := json.NewEncoder(&text)
	_ = lines.Encode(header) // plain values
	for i, op := range h.ops {
		line := map[string]any{
			"process": i, "key": "k", "f": op.f, "invoke": op.call, "outcome": op.outcome, "node": fmt.Sprint("n", op.node),
		}
		if op.outcome != "info" {
			line["return"] = op.ret
		}
		if op.final && op.outcome == "ok" {
			line["hints"] = map[string]int{"final": 1}
		}
		maps.Copy(line, h.arguments(op))
		_ = lines.Encode(line)
	}
	return text.String()
}

// arguments returns the fields "in" and "out" of an operation.
func (h *trial) arguments(op operation) map[string]any {
	fields := map[string]any{}
	switch op.f {
	case "put":
		fields["in"] = h.recorded(op.in)
	case "cas":
		fields["in"] = []any{h.recorded(op.in), h.recorded(op.to)}
	case "add", "remove", "contains":
		fields["in"] = op.in
	}
	switch {
	case op.outcome != "ok":
	case op.f == "read":
		fields["out"] = h.recorded(op.out)
	case op.f == "cas", op.f == "contains", op.answered:
		fields["out"] = op.out == 1
	}
	return fields
}

func (h *trial) precedes(a, b operation) bool {
	return a.outcome == "ok" && a.ret+h.clockError < b.call
}

// wrote returns what op may have stored in a register, which for a set is the element e. isPromised says that it
// acknowledged a change.
func (h *trial) wrote(op operation, e int) (value int, writes, isPromised bool) {
	isOK := op.outcome == "ok"
	isPromised = isOK && (!op.answered || op.out == 1)
	switch {
	case op.outcome == "fail":
	case op.f == "put":
		return op.in, true, isOK
	case op.f == "cas":
		return op.to, !isOK || op.out == 1, isOK
	case op.f == "delete", op.f == "remove" && op.in == e:
		return 0, true, isPromised
	case op.f == "add" && op.in == e:
		return 1, true, isPromised
	}
	return 0, false, false
}

// saw returns the value that op found in a register, which for a set is the element e.
func (h *trial) saw(op operation, e int) (value int, sees bool) {
	switch {
	case op.outcome != "ok":
	case op.f == "read" && h.model == "set":
		return op.out >> e & 1, true
	case op.f == "read":
		return op.out, true
	case op.f == "cas":
		return op.in, op.out == 1
	case op.f == "delete":
		return 0, op.answered && op.out == 0
	case op.f == "add":
		return 1 - op.out, op.answered && op.in == e
	case op.f == "remove":
		return op.out, op.answered && op.in == e
	case op.f == "contains":
		return op.out, op.in == e
	}
	return 0, false
}

// isFounded reports whether the write w can have found the value that it needs, before operation r returned. The writes
// in waiting cannot supply it, since they depend on w.
func (h *trial) isFounded(w, r, e, start int, waiting []int) bool {
	needed, needs := h.saw(h.ops[w], e)
	if h.ops[w].f == "cas" {
		needed, needs = h.ops[w].in, true
	}
	if !needs || needed == start || start < 0 {
		return true
	}
	waiting = append(slices.Clone(waiting), w)
	for source, op := range h.ops {
		value, writes, _ := h.wrote(op, e)
		if writes && value == needed && !slices.Contains(waiting, source) && !h.precedes(h.ops[r], op) &&
			h.isFounded(source, r, e, start, waiting) {
			return true
		}
	}
	return false
}

// sources lists the writes that operation r may have seen in the register e, whose initial value is start, or unknown
// if that is negative.
func (h *trial) sources(r, e, start int) (writers []int) {
	seen, _ := h.saw(h.ops[r], e)
	for w, op := range h.ops {
		if value, writes, _ := h.wrote(op, e); writes && value == seen && w != r && !h.precedes(h.ops[r], op) &&
			h.isFounded(w, r, e, start, nil) {
			writers = append(writers, w)
		}
	}
	return writers
}

// settled lists the settled reads. news are the operations whose returns show that writes have happened.
func (h *trial) settled(news []int) (reads []int) {
	for r, op := range h.ops {
		isTooSoon := func(n int) bool { return !h.precedes(h.ops[n], op) || h.ops[n].ret+h.clockError+h.after > op.call }
		isLate := h.after >= 0 && !slices.ContainsFunc(news, isTooSoon)
		if (op.f == "read" || op.f == "contains") && op.outcome == "ok" && (op.final || isLate) {
			reads = append(reads, r)
		}
	}
	return reads
}

func (h *trial) precedesAll(a int, others []int) bool {
	return !slices.ContainsFunc(others, func(b int) bool { return !h.precedes(h.ops[a], h.ops[b]) })
}

// reference returns the verdict by the definition.
func (h *trial) reference() spec.Kind {
	if h.model == "counter" {
		return h.counterReference()
	}
	starts := []int{h.start}
	if h.model == "set" {
		starts = []int{h.start & 1, h.start >> 1}
	}
	if h.startUnknown {
		starts[0] = -1 // as long as no result shows it
		for r, op := range h.ops {
			if value, sees := h.saw(op, 0); sees && h.sources(r, 0, -1) == nil {
				starts[0] = value
			}
		}
	}
	news := map[int]int{} // by write
	for e, start := range starts {
		for x, op := range h.ops {
			if _, writes, _ := h.wrote(op, e); writes && op.outcome == "ok" {
				news[x] = x
			}
			if value, sees := h.saw(op, e); !sees || value == start || start < 0 {
				continue
			}
			sources := h.sources(x, e, start)
			if sources == nil {
				return spec.Violation
			}
			old, isKnown := news[sources[0]]
			if len(sources) == 1 && h.ops[sources[0]].outcome == "info" && (!isKnown || op.ret < h.ops[old].ret) {
				news[sources[0]] = x
			}
		}
	}
	settled := h.settled(slices.Collect(maps.Values(news)))
	if settled == nil {
		return spec.Vacuous
	}
	isClosed := func(w int) bool {
		n, isKnown := news[w]
		return isKnown && h.precedesAll(n, settled)
	}
	for e, start := range starts {
		canEnd := func(value int) bool { return h.canEndAt(e, start, value, settled, isClosed) }
		if !slices.ContainsFunc([]int{-1, 0, 1, 2}, canEnd) {
			return spec.Violation
		}
	}
	return spec.Consistent
}

// canEndAt reports whether the replicas of the register e can have agreed on a value.
func (h *trial) canEndAt(e, start, ending int, settled []int, isClosed func(w int) bool) bool {
	isWritten, mayStay := false, true
	for w, op := range h.ops {
		if value, writes, isPromised := h.wrote(op, e); writes && isClosed(w) {
			isWritten = isWritten || value == ending
			mayStay = mayStay && !isPromised
		}
	}
	for _, r := range settled {
		value, sees := h.saw(h.ops[r], e)
		isOpen := func(w int) bool { return !isClosed(w) }
		if sees && value != ending && !slices.ContainsFunc(h.sources(r, e, start), isOpen) {
			return false
		}
	}
	return isWritten || mayStay && ending == start
}

func (h *trial) counterReference() spec.Kind {
	var acknowledged []int
	for x, op := range h.ops {
		if op.f == "add" && op.outcome == "ok" {
			acknowledged = append(acknowledged, x)
		}
	}
	settled := h.settled(acknowledged)
	for r, read := range h.ops {
		if read.f != "read" || read.outcome != "ok" {
			continue
		}
		counts := []int{h.start} // with repetitions: one for each choice of adds
		for w, op := range h.ops {
			if op.f != "add" || op.outcome == "fail" || h.precedes(read, op) {
				continue
			}
			if !slices.Contains(settled, r) || !h.precedesAll(w, settled) {
				counts = append(counts, counts...)
				for i := range len(counts) / 2 {
					counts[i] += op.in
				}
				continue
			}
			for i := range counts {
				counts[i] += op.in
			}
		}
		if !slices.Contains(counts, read.out) {
			return spec.Violation
		}
	}
	if settled == nil {
		return spec.Vacuous
	}
	return spec.Consistent
}
