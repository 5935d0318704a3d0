package oracles

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles/rule"
)

// numberLine orders operations by one integer each, writes by the hint write
// and reads by the hint read; of equal numbers, a write comes before a read,
// and nothing else is ordered.
func numberLine(write, read string) func(*history.View, *order.Rules) error {
	return (&orderBy{write: []part{{write, rule.Int}}, read: []part{{read, rule.Int}}, byKind: true, ties: WriteBeforeRead}).line
}

// tupleLine orders operations by several integers, lexicographically; a hint may
// be an array of them. Of equal ones a write comes before a read where ties.
func tupleLine(ties bool, names ...string) func(*history.View, *order.Rules) error {
	o := &orderBy{write: anyParts(names)}
	if o.read = o.write; ties {
		o.ties = WriteBeforeRead
	}
	return o.line
}

// intOrInts is the type of a hint that may be either. Only oracles in Go have it.
const intOrInts = ^rule.Type(0)

func anyParts(names []string) (parts []part) {
	for _, name := range names {
		parts = append(parts, part{name, intOrInts})
	}
	return parts
}

// line adds the order as the hard order of an oracle in Go, named after its first hint.
func (o *orderBy) line(v *history.View, r *order.Rules) error {
	c, err := o.clock(v, r)
	if err == nil {
		c.Name = o.write[0].name
		r.AddHard("", c)
	}
	return err
}

// either names the hint of writes and that of reads, which may be one.
func either(write, read string) string {
	if write == read {
		return write
	}
	return fmt.Sprintf("%s (writes) or %s (reads)", write, read)
}
