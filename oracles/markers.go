package oracles

// This file recognizes markers: values that a store prints where it has no position to report. TiDB reads a single row
// "at" 2^64-1, which means the latest state, and FoundationDB commits a transaction that changed nothing "at" -1. To sort
// by a marker would blame a correct store. So a built-in oracle treats it as a missing hint. The marker may stand for a
// promise that then goes unchecked, so a pass is vacuous.

import (
	"maps"
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// greatestIntegers has 2^63-1 and 2^64-1 as programs print them, also after rounding to floating point.
var greatestIntegers = []string{
	"9223372036854775807", "9223372036854775808", "9223372036854776000", "7fffffffffffffff",
	"18446744073709551615", "18446744073709551616", "18446744073709552000", "ffffffffffffffff",
	"ffffffffffffffffffff", // a versionstamp that FoundationDB has not filled in
}

// maxFirstTimestamp is the greatest first timestamp of a store that counts from 0. A clock starts far above it.
const maxFirstTimestamp = 100

// withoutMarkers returns v without the markers among the hints by which d sorts, and tells r of those that it would have
// used.
func (d *document) withoutMarkers(v *history.View, r *order.Rules) *history.View {
	if !d.knowsMarkers || d.orderBy == nil || len(d.orderBy.write) > 1 {
		return v
	}
	names := d.sortedHints()
	isMarker := isGreatestInteger
	if d.ordersCommits {
		names = append(names, startHint)
		isMarker = timestampMarkerTest(v, v.Hints[names[0]], v.Hints[startHint])
	}
	var cleaned *history.View
	drop := func(name string, ops []int32) {
		if cleaned == nil {
			cleaned = new(*v)
			cleaned.Hints = maps.Clone(v.Hints)
		}
		isDropped := func(op int32) bool {
			_, isFound := slices.BinarySearch(ops, op)
			return isFound
		}
		if column := cleaned.Hints[name]; column != nil {
			cleaned.Hints[name] = history.Columns{name: column}.Without(isDropped)[name]
		}
	}
	for _, name := range names {
		column := v.Hints[name]
		marked := algo.Filter(v.Positions(), func(op int32) bool { return column.Has(op) && isMarker(column, op) })
		if len(marked) == 0 {
			continue
		}
		drop(name, marked)
		// Nothing is lost if the operation is pending, and so has no reply, or if it only reads and has a start.
		lost := algo.Filter(marked, func(op int32) bool { return !v.Info[op] })
		if start := v.Hints[startHint]; d.ordersCommits && name != startHint && v.Read != nil {
			// The store may have taken a transaction without a commit for read-only, and let it overlap other writers.
			drop(startHint, algo.Filter(lost, func(op int32) bool { return !v.Read[op] }))
			lost = slices.DeleteFunc(lost, func(op int32) bool { return v.Read[op] && start.Has(op) && !isMarker(start, op) })
		}
		if len(lost) > 0 {
			r.Omit("%s is a marker such as %s, and no position, in %d of the operations, so their place is not checked; "+
				"to accept that, record null there", name, recordedText(column, lost[0]), len(lost))
		}
	}
	if cleaned == nil {
		return v
	}
	return cleaned
}

// isGreatestInteger reports whether the hint of op is the greatest integer of 64 bits, with or without a sign.
func isGreatestInteger(column *history.Column, op int32) bool {
	if n, isInt := column.Int(op); isInt {
		return n == math.MaxInt64
	}
	if _, isList := column.List(op); isList {
		return false
	}
	text, _ := column.Text(op)
	return slices.Contains(greatestIntegers, strings.TrimPrefix(strings.ToLower(text), "0x"))
}

// timestampMarkerTest returns the test for markers among the timestamps of transactions. In a log, -1 and 0 may mean
// "before the first entry", but no timestamp is negative. 0 is a timestamp only if the store counts from there, and even
// then no transaction that starts later can commit at 0. In a pending transaction, 0 may be a field that was never set.
func timestampMarkerTest(v *history.View, commit, start *history.Column) func(*history.Column, int32) bool {
	hasEarly := false // some timestamp is just above 0
	hasLate := false
	for _, column := range []*history.Column{commit, start} {
		for op := range int32(column.Len()) {
			switch n, isInt := column.Int(op); {
			case !column.Has(op), isInt && n <= 0, saysNone(column, op), isGreatestInteger(column, op):
			case isInt && n <= maxFirstTimestamp:
				hasEarly = true
			default:
				hasLate = true
			}
		}
	}
	countsFromZero := hasEarly || !hasLate
	return func(column *history.Column, op int32) bool {
		n, isInt := column.Int(op)
		if !isInt || n > 0 {
			return isGreatestInteger(column, op)
		}
		started, _ := start.Int(op)
		meansAbsentKey := v.Read != nil && v.Read[op] && v.Effect(op).OnCells == nil // as clients record it for a single key
		return n < 0 || !countsFromZero && !meansAbsentKey || column == commit && started > 0 || v.Info[op]
	}
}
