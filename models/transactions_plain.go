package models

// This file has the shortcuts for transactions on registers in their commonest form, such as [["r",7,null],["w",7,12]].
// Each step of such a plain transaction has the verb "r" or "w", a key that is a natural number, and a value that is
// one too or null. Reading a long history of them with a history.Cursor takes longer than checking it.
//
// The shortcuts give up at any other step, and the parser in transactions.go then starts over. They rely on a literal
// being canonical JSON, so that the byte after a step is a comma or ends the transaction.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// plainNull is how readPlainStep returns the value null.
const plainNull = -1

// readPlainStep reads the step at the offset at. The text of its value is txn[valueAt:end], and the next step starts
// at end+len("],"). end is 0 unless the step is plain.
func readPlainStep(txn string, at int) (isRead bool, key, value int64, valueAt, end int) {
	const head = len(`["r",`)
	if len(txn)-at < head {
		return false, 0, 0, 0, 0
	}
	isRead = txn[at:at+head] == `["r",`
	if !isRead && txn[at:at+head] != `["w",` {
		return false, 0, 0, 0, 0
	}
	key, end = readNatural(txn, at+head, ',')
	if end == 0 {
		return false, 0, 0, 0, 0
	}
	valueAt = end + 1
	value, end = readNatural(txn, valueAt, ']')
	if end == 0 && strings.HasPrefix(txn[valueAt:], "null]") {
		return isRead, key, plainNull, valueAt, valueAt + len("null")
	}
	return isRead, key, value, valueAt, end
}

// readNatural reads the digits at the offset at, and returns the offset after them. That is 0 unless terminator follows
// them, and there are 1 to 18 digits. With more, n may have overflowed.
func readNatural(text string, at int, terminator byte) (n int64, end int) {
	// A byte below '0' wraps around, and so fails the test too.
	for end = at; end < len(text) && text[end]-'0' <= 9; end++ {
		n = 10*n + int64(text[end]-'0')
	}
	if end == at || end-at > 18 || end == len(text) || text[end] != terminator {
		return 0, 0
	}
	return n, end
}

// fillsPlainSteps is txnFormat.fillsNulls for a plain transaction on registers.
func fillsPlainSteps(in, out history.Literal) (reads, ok bool) {
	if !strings.HasPrefix(string(out), "[") {
		return false, false
	}
	// out[:compared] has been compared with the start of in, and inRest is what remains of in.
	compared := 0
	inRest := in
	for at := len("["); at < len(out); {
		isRead, _, _, valueAt, end := readPlainStep(string(out), at)
		if end == 0 {
			return false, false
		}
		if isRead {
			n := valueAt - compared
			if len(inRest) < n+len("null") || inRest[:n] != out[compared:valueAt] || inRest[n:][:len("null")] != "null" {
				return false, false
			}
			inRest = inRest[n+len("null"):]
			compared = end
			reads = true
		}
		at = end + len("],")
	}
	return reads, inRest == out[compared:]
}

// appendPlainSteps is txnFormat.parse for a plain transaction on registers. If txn is not plain, ok is false.
func appendPlainSteps(steps []spec.CellStep, txn history.Literal, filled bool) (_ []spec.CellStep, ok bool) {
	for at := len("["); at < len(txn); {
		isRead, key, value, _, end := readPlainStep(string(txn), at)
		if end == 0 {
			return nil, false
		}
		if len(steps) == cap(steps) {
			steps = slices.Grow(steps, len(steps)+1) // doubling copies less than the small steps of append
		}
		steps = steps[:len(steps)+1]
		s := &steps[len(steps)-1]
		s.Kind = spec.CellWrite
		s.Form = spec.PlainForm
		s.MayMiss = false
		s.HasCount = false
		s.Key = history.Int(key)
		s.Value = history.Int(value)
		s.List = s.List[:0]
		s.Rows = s.Rows[:0]
		if value == plainNull {
			s.Value = history.Null
		}
		if isRead {
			s.Kind = spec.CellRead
			if !filled {
				s.Value = history.Absent
			}
		}
		at = end + len("],")
	}
	return steps, true
}
