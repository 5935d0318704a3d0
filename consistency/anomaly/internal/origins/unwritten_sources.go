package origins

// This file looks for where a value came from that no update of its key wrote: from a call that the store refused, or
// from a write to another key.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/taxonomy"
	"pinyon/internal/traits"
)

// offers reports whether the call w asks to store the value, whatever became of that.
func offers(sc *scope.Scope, w int32, value history.Value) bool {
	if sc.Subject.Asks == nil || sc.Subject.Asks(w) || sc.Is(w, "remove") {
		return false
	}
	in := sc.Input(w)
	if strings.HasSuffix(strings.ToLower(sc.View.FName[sc.View.F[w]]), "ttl") { // a put that also takes a time to live
		return in.Get("value") == value
	}
	if !sc.Is(w, "cas") {
		return in == value
	}
	if pair, _ := in.Elems(); len(pair) == 2 {
		return pair[1] == value
	}
	// A model may call a put-if-absent and a compare-and-delete "cas" too. Only the first has a new value.
	return in == value && history.IsConditional(sc.View.FName[sc.View.F[w]])
}

// refusedWrite fits a value that x saw, and that was offered only by a call which changed nothing.
func refusedWrite(e *cores.Explorer, x int32, value history.Value) *story.Story {
	// A swap that found its own value stored it again, so it was not refused, and it did write the value.
	if value == history.Absent || e.Subject.Transactional || SwappedForItself(e, x, value) {
		return nil
	}
	for _, w := range slices.Backward(e.Pool) {
		isRefused := w != x && e.View.Key[w] == e.View.Key[x] && e.Completed(w) && !e.IsUpdate(w)
		if !isRefused || e.Precedes(x, w) || !offers(e.Scope, w, value) || e.Is(w, "swap") || e.Output(w) == history.True {
			continue
		}
		s := story.New(e, taxonomy.NeverWritten, x, w, x)
		concerns(s, value)
		s.LinkInOrder()
		s.Conclusion = fmt.Sprintf("%s answered that it changed nothing, yet %s saw %s, which nobody else wrote%s.",
			s.Ref(w), s.Ref(x), s.ValueText(value), toThisKey(e, x, value))
		if e.Family != traits.Set {
			s.Advice = []string{"If the client retried that call, its first attempt may have taken effect. " +
				"Record such a call as info (unknown)."}
		}
		return s
	}
	return nil
}

// maxOtherKeys bounds the history in which writerOfOtherKey looks.
const maxOtherKeys = 200_000

// writerOfOtherKey returns the last update of another key than that of x which wrote the value, or -1. The result is a
// position in the whole history, for which whole is a scope.
func writerOfOtherKey(e *cores.Explorer, x int32, value history.Value) (whole *scope.Scope, w int32) {
	whole = &scope.Scope{Subject: e.Case.Subject, View: e.Case.Subject.View}
	if value == history.Absent || !whole.HasValues() || e.Subject.Transactional || whole.View.N > maxOtherKeys {
		return whole, -1
	}
	key := e.View.KeyName[e.View.Key[x]]
	for w = int32(whole.View.N) - 1; w >= 0; w-- {
		if whole.View.KeyName[whole.View.Key[w]] != key && whole.IsWrite(w) && offers(whole, w, value) {
			break
		}
	}
	return whole, w
}

// toThisKey returns the words that limit "nobody wrote the value" to the key of x, if the value may have been written
// to another key.
func toThisKey(e *cores.Explorer, x int32, value history.Value) string {
	whole, w := writerOfOtherKey(e, x, value)
	if w >= 0 || len(whole.View.KeyName) > 1 && whole.View.N > maxOtherKeys {
		return " to this key"
	}
	return ""
}

// mentionOtherKey names a write of the value to another key, in place of the suspicion that a write is missing.
func mentionOtherKey(s *story.Story, value history.Value) {
	whole, w := writerOfOtherKey(s.Explorer, s.Culprit, value)
	if w < 0 || s.Advice != nil {
		return
	}
	op := story.Describe(whole.Subject, w)
	place := story.Places([]story.Op{op, story.Describe(s.Explorer.Subject, s.Culprit)})[0]
	s.Context = append(s.Context,
		fmt.Sprintf("%s (%s) has that value, but is on key %s.",
			wording.Quote(op.Text), place, wording.Clip(op.Key, wording.MaxQuoted)))
	s.Doubt = taxonomy.Advice{
		Kind: taxonomy.MissingWrite,
		Text: "Were two keys mixed up, or is a write missing from the recording?",
	}
}
