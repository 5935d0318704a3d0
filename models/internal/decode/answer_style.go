package decode

// Some answers can be understood only beside the other answers to the same operation:
//
//   - Null is how many clients record success, but Redis answers it to a refused SET NX. It is a refusal if other
//     calls state their success.
//   - True may acknowledge every delete, or say that the key existed. It says so if another delete answers false.
//     Likewise, the OK of a set's add says that the element was new if another add answers that it was not.
//   - The 1 that "add 1" returns may repeat the input, or be a count. It is a count if other calls return counts.
//     Likewise, the 412 of "put-if-absent 412" is a status if other calls return statuses.
//
// This file rewrites such answers into ones that mean the same in any history, before anything else reads them.
//
// Recorded.Result is the class of an output in the table of answers, and isStatus tests for the HTTP statuses in that
// table. The "mapping" in an error message is the user's description of the columns of a history that is a table.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// Question says what the output of an operation answers, and so which of the rules above apply to it.
type Question uint8

const (
	// NoQuestion is for an operation whose output means the same in any history.
	NoQuestion Question = iota
	// WhetherDone is for an operation that the store may refuse, such as a compare-and-set.
	WhetherDone
	// WhetherSet is WhetherDone for SET NX, where null is a refusal whatever the other calls returned.
	WhetherSet
	// WhetherGranted is WhetherDone for an operation that may return data when it succeeds, such as a token.
	WhetherGranted
	// WhetherChanged is for adding to and removing from a set, which need not answer.
	WhetherChanged
	// WhetherFound is for a delete.
	WhetherFound
)

// answerStyle is how the calls of one operation are answered in a history. Each of the four values is an example from
// the history, or Absent if it has none.
type answerStyle struct {
	success        history.Value // an answer that states a success, and is no number
	refusal        history.Value // an answer that states a refusal
	numericSuccess history.Value // a success that is a count or a status
	absence        history.Value // an answer that says "there was no such key", other than the count 0; of a set, any no

	counts       bool // some answer is 0 or 1, and does not repeat its input
	otherNumbers bool // some answer is another integer, and does not repeat its input
	statuses     bool // one of those other integers is an HTTP status
	trueIsStated bool // the user has stated that true is an answer, and no mere acknowledgement
}

// note adds the answer of one call.
func (s *answerStyle) note(asks Question, r Recorded) {
	if IsNil(r.Out) || r.Out == r.In {
		return
	}
	isNumber := IsInt(Unquoted(r.Out))
	if isNumber && IsZeroOrOne(r.Out) {
		s.counts = true
	} else if isNumber {
		s.otherNumbers = true
		s.statuses = s.statuses || isStatus(r.Out)
	}
	if isNumber && r.Result() == history.ResultSucceeded {
		s.numericSuccess = r.Out
	}
	if asks == WhetherFound && r.SaysAbsent() && !IsZeroOrOne(r.Out) || asks == WhetherChanged && Declines(r.Out) {
		s.absence = r.Out
	}
	switch result := r.Result(); {
	case result == history.ResultRefused:
		s.refusal = r.Out
	case result == history.ResultSucceeded && !isNumber:
		// A number is no evidence: Java's putIfAbsent returns null for success, and otherwise the old value.
		s.success = r.Out
	// data, such as a token, states a success too
	case asks == WhetherGranted && s.success == history.Absent && !r.IsCompletion && !MayBeRefusal(r.Out, false):
		s.success = r.Out
	}
}

// eachAnswer calls visit for the completed operations of h whose output answers a question, until it returns false.
func (b *Binder) eachAnswer(h *history.Raw, visit func(i int, o *Decoder, r Recorded) bool) {
	isJepsen := h.Header.Completions != ""
	asking := map[string]*Decoder{}
	for _, f := range h.OperationNames() {
		if o := b.decoderNamed(f); o != nil && o.asks != NoQuestion {
			asking[f] = o
		}
	}
	for i := 0; len(asking) > 0 && i < h.Len(); i++ {
		o := asking[h.F(i)]
		if o == nil || h.Outcome(i) != history.OK || h.NoOut(i) {
			continue
		}
		r := Recorded{In: h.In(i), Out: h.Out(i), MayRepeatInput: b.mayRepeatInput, IsCompletion: isJepsen}
		if isJepsen && r.Out == history.Absent && IsNil(r.In) {
			r.Out = history.Null // the completion repeats the nil of its call
		}
		if !visit(i, o, r) {
			return
		}
	}
}

// dependsOnStyle reports whether the other answers in the history can change what the answer r means.
func dependsOnStyle(asks Question, r Recorded) bool {
	switch {
	case asks == WhetherFound:
		return r.Out != history.Absent
	case r.Out == r.In && IsZeroOrOne(r.Out):
		return true
	case r.Out == r.In && isStatus(r.Out):
		return (asks == WhetherDone || asks == WhetherSet) && r.MayRepeatInput
	case asks == WhetherChanged:
		return r.Out != r.In && !r.IsCompletion && history.WordOf(r.Out) == history.WordSuccess
	case asks == WhetherSet && r.Out == history.Null:
		return false
	}
	return r.Out == history.Null || r.Out == history.Absent && r.MayRepeatInput
}

// styleName returns the name under which the calls of the operation o that are recorded as f share a style. Synonyms
// do not share one: Java's put returns nothing, while its offer returns true or false. The two modes of a read-write
// lock do.
func styleName(o *Decoder, f string) string {
	for _, mode := range [...]string{"-read", "-write"} {
		if verb, found := strings.CutSuffix(o.F, mode); found {
			return verb
		}
	}
	return f
}

// answerStyles returns the style of each operation, by styleName, or nil if no answer depends on a style. If only a
// part of a history is being checked, the rest of the recording counts too, so that the part is read as the whole would
// be.
func (b *Binder) answerStyles() map[string]*answerStyle {
	needed := false
	b.eachAnswer(b.History, func(_ int, o *Decoder, r Recorded) bool {
		needed = dependsOnStyle(o.asks, r)
		return !needed
	})
	if !needed {
		return nil
	}
	styles := map[string]*answerStyle{}
	stated, _ := reading.ParseAnswers(b.History.Header.Answers) // package pipeline reports a mistake in them
	note := func(o *Decoder, f string, r Recorded) {
		name := styleName(o, f)
		if styles[name] == nil {
			styles[name] = &answerStyle{trueIsStated: stated.About(f).For(history.True) != nil}
		}
		styles[name].note(o.asks, r)
	}
	b.eachAnswer(b.History, func(i int, o *Decoder, r Recorded) bool {
		note(o, b.History.F(i), r)
		return true
	})
	if whole := b.Options.Recording; whole != nil && whole != b.History {
		b.eachAnswer(whole, func(i int, o *Decoder, r Recorded) bool {
			// Among several models, only the keys of this one count.
			if b.Options.HasKey == nil || (*b.Options.HasKey)(whole.Key(i)) {
				note(o, whole.F(i), r)
			}
			return true
		})
	}
	return styles
}

// settleAnswers rewrites the answers that depend on the others, with one notice for each operation where that is not
// obvious. It fails if an answer stays ambiguous.
func (b *Binder) settleAnswers() (err error) {
	styles := b.answerStyles()
	if styles == nil {
		return nil
	}
	b.unsettled = b.History // SetOp changes only a copy
	told := map[*Decoder]bool{}
	b.eachAnswer(b.History, func(i int, o *Decoder, r Recorded) bool {
		if !dependsOnStyle(o.asks, r) {
			return true
		}
		var answer history.Value
		style := styles[styleName(o, b.History.F(i))]
		answer, err = b.settledAnswer(i, o, r, style)
		if answer == r.Out || err != nil {
			return err == nil
		}
		isStated := r.Out == history.True && style.trueIsStated
		if !told[o] && !IsZeroOrOne(r.Out) && r.Out != r.In && !isStated { // a count or a status needs no explanation
			told[o] = true
			b.noticeSettled(i, o, r, style)
		}
		b.SetOp(i, b.History.Key(i), r.In, answer)
		return true
	})
	// The styles come from the whole recording, so any part of it would be rewritten in the same way.
	b.Rewritten = false
	return err
}

// settledAnswer returns what to decode in place of the output of operation i, for which dependsOnStyle holds.
func (b *Binder) settledAnswer(i int, o *Decoder, r Recorded, style *answerStyle) (history.Value, error) {
	f := b.History.F(i)
	switch {
	case o.asks == WhetherFound:
		if r.Out == history.Null && style.counts && !r.IsCompletion && !r.MayRepeatInput {
			return r.Out, b.History.Errorf(i,
				"%s returned null, and other calls a number, which may be a count or the old "+
					"value; record every count, or call the operation get-and-delete if it returns the old value", f)
		}
		tellsApart := style.absence != history.Absent || r.Out == history.True && style.trueIsStated
		if r.Result() == history.ResultSucceeded && !IsZeroOrOne(r.Out) && tellsApart {
			return history.Int(1), nil
		}
	case o.asks == WhetherChanged && r.Out != r.In: // it is a word such as OK
		if style.absence != history.Absent {
			return history.True, nil
		}
	case isStatus(r.Out): // it also equals the input
		if style.statuses && r.Result() != history.ResultNotFound {
			b.Contextual = true
			return history.Bool(r.Result() == history.ResultSucceeded), nil
		}
	case !IsNil(r.Out): // it is 0 or 1, and also equals the input
		if style.counts && !style.otherNumbers && !r.IsCompletion {
			b.Contextual = true
			return history.Bool(r.Result() == history.ResultSucceeded), nil
		}
	// In the remaining cases the output is missing or null.
	case r.Out == history.Absent && cmp.Or(style.success, style.numericSuccess) != history.Absent:
		return r.Out, b.History.Errorf(i,
			"%s has no result, but other calls returned %s, so it may have been refused; "+
				"record true or false. In a table, add nil= to the mapping if an empty result is a refusal, "+
				"or say what an empty status means with accepted.NAME= or refused.NAME=, "+
				"where NAME is the operation as the file has it",
			f, Brief(cmp.Or(style.success, style.numericSuccess)))
	case style.success == history.Absent: // no call states its success, so null does
		if r.Out == history.Null && !r.IsCompletion {
			b.Provisional = "a later answer may show that null means a refusal"
		}
	case style.refusal != history.Absent:
		return r.Out, b.History.Errorf(i,
			"%s returned null, but other calls returned %s or %s; record one of those, or "+
				"the outcome info if the result is not known", f, Brief(style.success), Brief(style.refusal))
	default: // successes are stated and refusals never are, so null is the refusal
		return history.False, nil
	}
	return r.Out, nil
}

// noticeSettled tells the user how the answer of operation i was read, and why.
func (b *Binder) noticeSettled(i int, o *Decoder, r Recorded, style *answerStyle) {
	switch o.asks {
	case WhetherFound:
		b.Notice("a %s that returned %s must have found its key, because another returned %s",
			b.History.F(i), Brief(r.Out), Brief(style.absence))
	case WhetherChanged:
		b.Notice("the answer %s of %s is read as yes, because another call returned %s",
			Brief(r.Out), b.History.F(i), Brief(style.absence))
	default:
		b.Notice("null is read as a refused %s, as at %s, because other calls returned %s",
			b.History.F(i), b.History.Where(i), Brief(style.success))
	}
}
