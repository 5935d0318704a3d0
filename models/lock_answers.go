package models

// This file is the first step in reading the history of a lock (lock_values.go has the others). Clients report the
// result of an acquire in many ways: true, "ok", 1, 200, null, 409. readAnswers rewrites such answers as true or false.
//
// A number is the difficult case, since 1 or 200 may just as well be a delivery tag or an id. Numbers count as answers
// only if each is in the table of answers, history.ResultOf, or is an HTTP error. A decode.NumberStyle is told each
// number (Note), and then says whether any is something else (HasData), or whether they are HTTP statuses.
//
// A decode.Reading holds the history while it is rewritten. SetOp replaces the key, input and output of an operation,
// and RenameOp its name. name(i) is the model's own name for operation i. A lockReader is the later step that reads
// owners, fencing tokens and numbers of permits from the inputs and outputs.

import (
	"strings"

	"pinyon/engine/history"
	"pinyon/models/internal/decode"
)

// readAnswers rewrites the answers of acquires as true or false. An acquire that was refused becomes a
// try-acquire, since it did not wait for the lock, and a release that answered false becomes a refusedRelease.
// Results that are not in the table of answers are left for the
// later steps (lockReader). s says whether the lock has fencing tokens or permits, for which integers have another
// meaning.
func (s lockFeatures) readAnswers(r *decode.Reading, name func(i int) string) error {
	r.IsRelease = isRelease
	var answered []int // the completed operations whose outputs may need rewriting
	var numbers decode.NumberStyle
	someSuccess := false
	someNumber := false
	for i := range r.History.Len() {
		out := r.History.Out(i)
		if out == history.Absent || r.History.Outcome(i) != history.OK {
			continue
		}
		f := name(i)
		isAttempt := strings.HasPrefix(f, "try-")
		switch {
		case out == history.True:
			someSuccess = someSuccess || f != "release"
			continue
		case out == history.False && (isAttempt || f == refusedRelease):
			continue
		case out == history.Null && (!s.tokens || isAttempt):
			continue
		case s.tokens && decode.IsInt(decode.Unquoted(out)):
			continue // a fencing token
		case out == r.History.In(i) && out != history.Null && !(s.permits && isAttempt):
			continue // it repeats a name or an owner
		}
		answered = append(answered, i)
		someNumber = someNumber || decode.IsInt(decode.Unquoted(out))
		if isRelease(f) {
			continue
		}
		someSuccess = someSuccess || history.ResultOf(out) == history.ResultSucceeded
		if decode.IsInt(decode.Unquoted(out)) {
			numbers.Note(out)
		}
	}
	wasRewritten := r.Rewritten
	for _, i := range answered {
		out := r.History.Out(i)
		f := name(i)
		result := history.ResultOf(out)
		switch isNumber := decode.IsInt(decode.Unquoted(out)); {
		case numbers.AreStatuses() && decode.IsErrorStatus(out) && (f == "release" || result != history.ResultRefused):
			return unclearLockResult(r.History, i)
		case isRelease(f) && s.refusesReleases && history.WordOf(out) == history.WordNo && !isNumber:
			// The number 0 does not count: it may be the success of a C function, or the holds that remain.
			r.SetOp(i, r.History.Key(i), r.History.In(i), history.False)
			r.RenameOp(i, refusedRelease)
		case isRelease(f), isNumber && numbers.HasData: // left for lockReader
		case isNumber && decode.IsZeroOrOne(out) && !someSuccess:
			// Without a 1 beside it, 0 may be the success of a C function.
		case result == history.ResultRefused, out == history.Null:
			r.SetOp(i, r.History.Key(i), r.History.In(i), history.False)
			if !strings.HasPrefix(f, "try-") {
				r.RenameOp(i, "try-"+f)
			}
		case result == history.ResultSucceeded && !s.tokens:
			r.SetOp(i, r.History.Key(i), r.History.In(i), history.True)
		}
	}
	if !someNumber {
		// Every rewrite sets r.Rewritten, which keeps --follow from discarding old operations. That is needed only
		// for numbers, whose meaning depends on what other calls returned.
		r.Rewritten = wasRewritten
	}
	return nil
}

// unclearLockResult returns the error for an output of operation i that may be a refusal, but does not clearly say so.
func unclearLockResult(h *history.Raw, i int) error {
	if history.WordOf(h.Out(i)) == history.WordNull {
		return h.Errorf(i, "%s returned %s, which may mean that it did not succeed; record it as null (in a table, "+
			"add nil=%s to the mapping)", h.F(i), decode.Brief(h.Out(i)), decode.BareName(h.Out(i)))
	}
	return h.Errorf(i, "%s returned %s, which may mean that it did not succeed; record false for an acquire that "+
		"found the lock held, and the outcome fail, which is not checked, for any other call that had no effect%s",
		h.F(i), decode.Brief(h.Out(i)), decode.AnswerAdvice)
}
