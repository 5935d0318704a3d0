package decode

// An enqueue often returns something beside its success: a message id, or the new length of the queue. The queue models
// and analyses do not check that, so this file removes such outputs before they are decoded. It keeps every output that
// may be a refusal, so that decoding reports it instead of taking the element for enqueued.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// IgnoreMessageIDs returns the Prepare hook of a container. adds are the names of its operations that add an
// element.
func IgnoreMessageIDs(adds ...string) func(r *Reading, name func(i int) string) error {
	return func(r *Reading, name func(i int) string) error {
		r.adds = adds
		isAdd := func(i int) bool { return slices.Contains(adds, name(i)) }
		var answered []int             // the adds that returned more than "done"
		ids := map[history.Value]int{} // how often each such output occurs
		for i := range r.History.Len() {
			out := r.History.Out(i)
			if out != history.Absent && isAdd(i) && !(Recorded{In: r.History.In(i), Out: out}).IsBareAcknowledgement() {
				answered = append(answered, i)
				ids[out]++
			}
		}
		if answered == nil || areElements(r.History, ids, isAdd) {
			return nil
		}
		// numbers notes whether some integer is an HTTP status (hasStatus), and whether some is neither an answer
		// nor an HTTP error (HasData).
		var numbers NumberStyle
		for id := range ids {
			if IsInt(id) {
				numbers.Note(id)
			}
		}
		areStatuses := numbers.AreStatuses() // then 400 and above are errors
		mayBeCounts := ids[history.Int(0)]+ids[history.Int(1)] > 0 && !numbers.HasData && !numbers.hasStatus
		if mayBeCounts {
			readCounts(r, isAdd)
		}
		for _, i := range answered {
			in := r.History.In(i)
			out := cmp.Or(r.History.Out(i), history.Int(0)) // readCounts may have dropped a 0
			if IsNil(in) {
				continue // the output may be the element itself
			}
			if n, _ := out.Int64(); !isMessageID(out) || areStatuses && n >= 400 {
				continue
			}
			// one notice is enough
			if r.Notices == nil {
				r.Notice("results of %s such as %s are ignored; only that it succeeded is checked",
					r.History.F(i), Brief(out))
			}
			r.SetOp(i, r.History.Key(i), in, history.Absent)
		}
		return nil
	}
}

// areElements reports whether one of ids, the outputs of the adds, came out of the container without having been the
// input of an add. The outputs are then the elements themselves, as when only a Jepsen completion names the element.
func areElements(h *history.Raw, ids map[history.Value]int, adds func(i int) bool) bool {
	sent := map[history.Value]bool{}
	for i := range h.Len() {
		if adds(i) {
			sent[h.In(i)] = true
		}
	}
	isID := func(v history.Value) bool { return ids[v] > 0 && !sent[v] }
	for i := range h.Len() {
		if out := h.Out(i); !adds(i) && !sent[out] {
			if batch, _ := out.Elems(); isID(out) || IsList(out) && slices.ContainsFunc(batch, isID) {
				return true
			}
		}
	}
	return false
}

// isMessageID reports whether out, the output of an enqueue, cannot be a refusal.
func isMessageID(out history.Value) bool {
	s, isName := out.Str()
	switch {
	case out.Kind() == history.KindBool:
		return false
	case isName && len(s) >= 16 && strings.ContainsAny(s, "0123456789") && !strings.ContainsAny(s, " \t\n_:"):
		return true // a random id such as a UUID, in which a word like "err" would be a coincidence
	case isName && (history.MayReportNoRoom(s) || strings.HasPrefix(s, "-") || s == ""):
		return false
	// FieldOf returns the field of an object that has one of these names, or Absent.
	case FieldOf(out, "id", "messageid", "seq", "sequence", "offset") != history.Absent:
		return FieldOf(out, "error", "err") == history.Absent && FieldOf(out, "ok", "success") != history.False
	}
	return !MayBeRefusal(out, true)
}
