package oracles

// This file lets a Go program make the commonest kind of oracle without writing a function: one that sorts the
// operations by some of their hints, such as a term and then a log index.

import (
	"errors"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// Ties says how operations with equal hints are ordered.
type Ties int

// The ways to order a write and a read with equal hints. Two writes, or two reads, always stay unordered.
const (
	Concurrent      Ties = iota // not at all
	WriteBeforeRead             // a read at 7 saw the write at 7
	ReadBeforeWrite             // a read at 7 saw what came before the write at 7
)

// Tuple names the hints that give an operation its place in an order. Each is an
// integer or an array of integers, and the first is the most significant.
type Tuple struct {
	Writes  []string
	Reads   []string // as many as Writes, often the same; nil: reads are unordered
	Ties    Ties
	AllKeys bool // also order operations on different keys
	// OwnPositions says that each write has a position of its own in the last hint, as with the index of a log. A
	// timed-out write can then have taken effect only at a position that no completed write reports, and two
	// completed writes with one position are a violation.
	OwnPositions bool
	// ExactReads says that a read returned the state after exactly the writes up to its position. The session
	// guarantees and the causal levels then use the hints of reads too. Ties must be WriteBeforeRead.
	ExactReads bool

	_ struct{}
}

// OrderBy returns the oracle that sorts operations by a tuple of hints, as order_by
// does in YAML. The integers may have any size. An operation that lacks one is unordered.
// To combine it with rules of your own, call its Order from yours.
func OrderBy(name string, t Tuple) order.Oracle {
	// orderBy is the parsed form of order_by. anyParts turns no names into nil.
	o := &orderBy{
		write:  anyParts(t.Writes), // each hint may be an integer or an array
		read:   anyParts(t.Reads),
		byKind: !slices.Equal(t.Writes, t.Reads), // whether the hints of writes and reads differ
		ties:   t.Ties,
	}
	hints := slices.Compact(algo.Sorted(slices.Concat(t.Writes, t.Reads)))
	d := &document{inGo: true, allKeys: t.AllKeys, orderBy: o, design: logDesign}
	if t.OwnPositions {
		d.design = logDesign.withOwnPositions()
		d.design.positionsAreStated = true
	}
	if t.ExactReads {
		d.design.reads = readsExact
	}
	addOrder := func(v *history.View, r *order.Rules) error {
		if o.write == nil || o.read != nil && len(o.read) != len(o.write) {
			return errors.New("a Tuple needs hints in Writes, and as many in Reads, or none")
		}
		if t.ExactReads && !d.positionsReads() {
			return errors.New("ExactReads needs the Ties WriteBeforeRead")
		}
		return d.order(v, r)
	}
	oracle := order.Oracle{Name: name, AllKeys: t.AllKeys, Hints: hints, ChecksHints: true, Order: addOrder}
	if o.write != nil {
		oracle.Statements = d.statements()
	}
	return oracle
}
