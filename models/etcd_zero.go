package models

// This file says what a field at its zero value means to the model etcd. Protocol buffers do not tell such a field from
// one that was left out, and a client that prints its structs writes every field. So the put {"key": "k", "value": "v",
// "lease": 0} has no lease. In an answer, 0 is a real count of keys, but no revision or version that etcd gives.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/opname"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
	"pinyon/models/internal/decode"
)

// isZeroValue reports whether v is the zero value of some type. JSON for protocol buffers writes 64-bit numbers as
// strings.
func isZeroValue(v history.Value) bool {
	switch v {
	case history.Null, history.False, history.Int(0), history.String("0"), history.String(""), history.Array():
		return true
	}
	return false
}

// unlessZero returns v, or Absent if v is a zero value.
func unlessZero(v history.Value) history.Value {
	if isZeroValue(v) {
		return history.Absent
	}
	return v
}

// countsFromOne reports whether a field of an answer is a revision or a version. Any spelling of its name will do.
func countsFromOne(name history.Value) bool {
	switch opname.Squeeze(decode.BareName(name)) {
	case "revision", "modrevision", "createrevision", "version":
		return true
	}
	return false
}

// isUnknownNumber reports whether a field of an answer only says that the client did not know a revision or a version.
func isUnknownNumber(m history.Member) bool {
	if m.Value == history.Int(-1) {
		return m.Key == history.String("revision")
	}
	return m.Value == history.Int(0) && countsFromOne(m.Key)
}

// warnOfZeroNumbers adds a warning to s if some answers of h have revisions or versions of 0, which are not checked.
// startsAtZero says that the store itself may be at revision 0.
func warnOfZeroNumbers(s *spec.Subject, h *history.Raw, startsAtZero bool) {
	var ops []int
	for i := range h.Len() {
		// This test spares parsing most answers.
		text := string(h.OutLiteral(i))
		if h.Outcome(i) != history.OK || !strings.Contains(text, ":0") && !strings.Contains(text, `:"0"`) {
			continue
		}
		if hasZeroNumber(h.Out(i), !startsAtZero) {
			ops = append(ops, i)
		}
	}
	if len(ops) == 0 {
		return
	}
	s.Warnings = append(s.Warnings, remark.ZeroRevisions.Warning(
		"revisions or versions of 0 were not checked",
		fmt.Sprintf("a revision or version is 0 in %s, such as that of %s. etcd counts from 1, so Pinyon "+
			"assumed that the client did not fill in these fields, and did not check them. Record the real numbers, "+
			"or leave the fields out", phrase.Count(len(ops), "answer"), decode.Where(h, ops[0]))))
}

// hasZeroNumber reports whether an answer, as it was recorded, has a revision or version of 0 where the model would
// compare it. The revision of the store counts only with storeRevision.
func hasZeroNumber(answer history.Value, storeRevision bool) bool {
	inPart := func(part history.Value) bool { return hasZeroNumber(part, false) }
	if elements, isList := answer.Elems(); isList {
		return slices.ContainsFunc(elements, inPart)
	}
	if decode.FieldOf(answer, "key") == history.String("") {
		return false // it stands for the lack of a previous key
	}
	fields, _ := answer.Members()
	return slices.ContainsFunc(fields, func(m history.Member) bool {
		switch name := opname.Squeeze(decode.BareName(m.Key)); {
		case name == "value", name == "header", name == "revision" && !storeRevision:
			return false
		case countsFromOne(m.Key):
			return decode.Unquoted(m.Value) == history.Int(0)
		}
		return inPart(m.Value)
	})
}
