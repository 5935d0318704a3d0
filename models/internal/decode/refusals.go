package decode

// Some operations return data when they succeed, such as a delivery tag or a message id, which Pinyon ignores. But it
// must not ignore a result that says that the operation was refused. This file has the two heuristics that tell these
// apart: NumberStyle for the integers of a whole history, and MayBeRefusal for a single result.

import (
	"slices"

	"pinyon/engine/history"
)

// NumberStyle is what the integers that one kind of operation returned have in common. They may be answers, such as 1
// or 412, or else tags and ids that only happen to equal an answer.
type NumberStyle struct {
	hasStatus bool // some number is an HTTP status in the table of answers
	HasData   bool // some number is neither in that table nor an HTTP error
}

// Note takes one more returned integer into account.
func (s *NumberStyle) Note(number history.Value) {
	if history.ResultOf(number) == history.ResultOther {
		s.HasData = s.HasData || !IsErrorStatus(number)
	} else if !IsZeroOrOne(number) {
		s.hasStatus = true
	}
}

// AreStatuses reports whether the numbers are HTTP statuses.
func (s *NumberStyle) AreStatuses() bool { return s.hasStatus && !s.HasData }

// IsErrorStatus reports whether v could be the HTTP status of a client or server error.
func IsErrorStatus(v history.Value) bool {
	n, _ := Unquoted(v).Int64()
	return n >= 400 && n < 600
}

// MayBeRefusal reports whether the result out could say that an operation did not succeed. A negative integer could. So
// could 0, unless counting says that the results are sequence numbers, which may begin at 0. An object could if it has
// an error, a status that may be a refusal, or any field that is false.
func MayBeRefusal(out history.Value, counting bool) bool {
	if IsInt(out) {
		return !IsIntAtLeast(out, 1) && (!counting || out != history.Int(0))
	}
	fields, isObject := out.Members()
	if !isObject {
		// Declines tests for the answers "refused" and "not found". A quoted integer may be an id, so it does not
		// count.
		return Declines(out) && !IsInt(Unquoted(out)) || history.MayReportFailure(out.Label())
	}
	// FieldOf returns the field that has one of these names, or Absent.
	status := FieldOf(out, "status", "result")
	return FieldOf(out, "error", "err") != history.Absent ||
		status != history.Absent && (MayBeRefusal(status, false) || IsErrorStatus(status)) ||
		slices.ContainsFunc(fields, func(m history.Member) bool { return m.Value == history.False })
}
