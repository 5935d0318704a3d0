package oracles

import (
	"pinyon/internal/algo"
	"pinyon/oracles/rule"
)

// numberLine orders operations by one integer each, writes by the hint write
// and reads by the hint read; of equal numbers, a write comes before a read,
// and nothing else is ordered.
func numberLine(write, read string) *orderBy {
	return &orderBy{
		write: []part{{write, rule.Int}}, read: []part{{read, rule.Int}},
		byKind: true, ties: WriteBeforeRead,
	}
}

// tupleLine orders operations by several integers, lexicographically; a hint may
// be an array of them.
func tupleLine(ties Ties, names ...string) *orderBy {
	return &orderBy{write: anyParts(names), read: anyParts(names), ties: ties}
}

// intOrInts is the type of a hint that may be either. Only oracles in Go have it.
const intOrInts = ^rule.Type(0)

func anyParts(names []string) []part {
	return algo.Map(names, func(name string) part { return part{name, intOrInts} })
}
