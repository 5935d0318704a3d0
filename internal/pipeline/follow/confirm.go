package follow

// Before a violation is reported, this file checks its keys again, alone, for two reasons. The ordinary check of a
// window prepares no explanation. And that check starts each key in the states that its last cut left, which a
// counterexample cannot show, and which may have been guessed wrongly.
//
// So a key with such states is first checked "leniently": from an unknown state, with every operation pending that may
// have seen a discarded one. That allows all that the discarded operations can have done, so a violation that remains
// is one of the whole history. verdict.go calls confirm, and guess.go makes similar checks of single keys.

import (
	"context"
	"fmt"
	"slices"
	"time"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// briefTimeout is the time limit of a check that would only give a better counterexample.
const briefTimeout = time.Second

// confirm returns a check of some keys that shows and explains their violation, or nil and the reason why there is
// none. If the start of a key was guessed, only a lenient check counts. final says that no more lines will come.
func (s *stream) confirm(ctx context.Context, keys []*keyState, final bool) (c *windowCheck, whyUnconfirmed string) {
	guessed := anyGuessed(keys)
	if guessed || slices.ContainsFunc(keys, func(k *keyState) bool { return k.starts != nil }) {
		c = s.findViolation(ctx, keys, true, final)
		if c != nil || guessed {
			return c, "only discarded operations could explain one of its results; " +
				"check the finished history without --follow"
		}
	}
	return s.findViolation(ctx, keys, false, final), "a violation could not be confirmed; raise --budget"
}

func anyGuessed(keys []*keyState) bool {
	return slices.ContainsFunc(keys, func(k *keyState) bool { return k.guessed })
}

// findViolation checks some keys alone. It returns the check, with its explanation, if it is a violation, or else nil.
func (s *stream) findViolation(ctx context.Context, keys []*keyState, lenient, final bool) *windowCheck {
	c := s.newCheckOfKeys(keys, lenient, final)
	if c == nil {
		return nil
	}
	if lenient {
		s.makeDependentsPending(c.window, keys)
	}
	// Without a guess, confirm can fall back on the check that is not lenient, so this one gets only briefTimeout.
	c.brief = lenient && !anyGuessed(keys)
	s.runCheck(ctx, c.window, c, false /* quiet */)
	if c.Kind != spec.Violation {
		return nil
	}
	// addAllKeys gives the verdict a part for every key of the stream. It must come first, because it replaces the
	// parts, and the report caches an explanation by the address of its part.
	s.addAllKeys(c)
	s.adaptExplanation(c, keys)
	return c
}

// newCheckOfKeys prepares a check of some keys alone, in a window of its own, but does not run it. A lenient check
// starts from an unknown state, and also has the consumed operations. The result is nil if the lines do not parse.
func (s *stream) newCheckOfKeys(keys []*keyState, lenient, final bool) *windowCheck {
	chosen := algo.Set(keys)
	var lines []line
	for _, k := range keys {
		if lenient {
			lines = append(lines, k.consumed...)
		}
	}
	for i := range s.lines {
		// This runs for each failing key, so the usual case of one key avoids the map.
		k := s.lines[i].key
		isNote := k == nil
		isChosen := k == keys[0] || len(keys) > 1 && chosen[k]
		if isNote || isChosen || s.spansKeys { // an operation that lists keys makes sense only beside all keys
			lines = append(lines, s.lines[i])
		}
	}
	w, err := s.parse(lines)
	if err != nil {
		return nil
	}
	// All explanations of a stream count time from the same origin.
	w.setTimeOrigin(s.firstTimeOrigin)
	// hideResults makes the operations pending whose results must not count yet, and returns those that are to be
	// checked, by whether their keys start in a known state.
	groups, _ := s.hideResults(w, final)
	c := &windowCheck{
		window:        w,
		ops:           algo.Sorted(slices.Concat(groups[knownStartGroup], groups[unknownStartGroup])),
		unknownStart:  lenient || keys[0].unknownStart,
		ignoresStarts: lenient,
	}
	if s.spansKeys && len(keys) == 1 {
		c.onlyKey = &keys[0].name
	}
	return c
}

// makeDependentsPending makes the operations of w pending that may have seen a discarded operation of the keys.
func (s *stream) makeDependentsPending(w *window, keys []*keyState) {
	pendingUntil := map[*keyState]int64{}
	latest := int64(longAgo)
	for _, k := range keys {
		if k.lastCutReturn != longAgo {
			// This is the latest time at which a call can still precede, or read from, an operation before the
			// cut.
			pendingUntil[k] = s.lastDependentCall(w, k, k.lastCutReturn)
			latest = max(latest, pendingUntil[k])
		}
	}
	if s.spansKeys { // operations that span keys are recorded under the key "", and may depend on any key
		pendingUntil[s.keys[""]] = latest
	}
	for i := range w.Len() {
		until, isCut := pendingUntil[w.key(i)]
		if r := w.requestOf(i); isCut && w.joinedCall(i) <= until || r != nil && s.lacksFirstCall(r) {
			s.makePending(w, i)
		}
	}
}

// adaptExplanation corrects the statements in the explanation of c that hold only for a whole history, if the keys
// have been cut or restarted.
func (s *stream) adaptExplanation(c *windowCheck, keys []*keyState) {
	if !slices.ContainsFunc(keys, func(k *keyState) bool { return k.lastCutReturn != longAgo || k.restart != nil }) {
		return
	}
	report := &c.Report
	report.Recording.Restart = nil // it would suggest another initial value for the history
	continuesFromCut := report.Subject != c.plainSubject
	if continuesFromCut {
		report.Recording.Revive = nil // it would try the failed operations as pending, from the model's initial state
		report.Rules.Initial = "as discarded operations left it"
	}
	if c.unknownStart || continuesFromCut {
		report.Recording.InitialName = "a value from before " + windowStart(report.Raw)
	}
	a := report.Anomaly(report.FirstViolation()) // the report keeps this value, so the changes below stay
	// The read may have seen a discarded write. Impossible is the name for a violation of no particular kind.
	if a.Name == anomaly.NeverWritten && len(a.Ops) == 1 {
		a.Name = anomaly.Impossible
		a.Title = "a value that is long gone, or was never written"
		a.Conclusion = fmt.Sprintf("%q saw a value that no operation since %s wrote, "+
			"and all earlier values had been overwritten.", a.Ops[0].Text, windowStart(report.Raw))
		a.Advice = []string{"To see whether it was ever written, check the finished history without --follow."}
	}
}

// windowStart names the place in the input at which the operations of h begin, such as "line 7".
func windowStart(h *history.Raw) string {
	i := 0
	for i+1 < h.Len() && h.Outcome(i) == history.Info { // a pending operation may be far older than the others
		i++
	}
	if h.Origins[i].Line == 0 || h.Files != nil { // it has no line number, or there are several files
		return h.Where(i) // such as "op 7 (file:12)"
	}
	return fmt.Sprintf("line %d", h.Origins[i].Line)
}
