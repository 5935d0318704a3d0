package levels

// This file has the level eventual. Package converge has the definition, and decides
// each key. The level stands outside the hierarchy: it asks what holds in the end, of which no other level speaks.

import (
	"errors"

	"pinyon/engine/solver/converge"
)

const eventualName = "eventual"

// eventualFamily is the entry of the level in the list of families.
var eventualFamily = family{
	name: eventualName, params: "[:t=DURATION]", local: true,
	doc: "The replicas of each key agree in the end, and reads return only values that were written. Pinyon " +
		"compares the settled reads of each key. A read is settled if its hint final is 1 or true, " +
		"or, when you give t, " +
		"if it started at least t after the key's last write returned. If there are no settled reads, a pass " +
		"is vacuous. Settled reads must agree, except about a write that was pending or had not yet returned when " +
		"the first of them started. A pending write to a register or a set counts as returned once some result has " +
		"shown it. Any write may win, even over a later one. But a register may end at its initial value only if " +
		"no write was acknowledged, or if some write restores that value. Each element of a set is treated as such " +
		"a register. A compare-and-set counts as a write only if the value that it expects was written too. Every " +
		"count is a sum of some of the adds, and a settled one includes every acknowledged add. This level supports " +
		"registers, key-value maps without append and add, and sets and built-in counters whose initial value is " +
		"known. No other level implies it.",
	source:   `Vogels, "Eventually Consistent", CACM 2009; for a finite history, settled reads stand for "eventually"`,
	whyLocal: "defined per key",
	build:    buildEventual,
}

func buildEventual(p params) (Level, error) {
	if p.k > 0 || p.words != "" {
		return Level{}, errors.New("it takes t=DURATION alone, or no parameter")
	}
	return Level{Settling: &converge.Settling{Timed: p.hasT, After: p.t}, timed: p.hasT}, nil
}

// IsEventual reports whether l is the built-in level eventual, with or without a time.
func (l Level) IsEventual() bool { return l.Settling != nil }
