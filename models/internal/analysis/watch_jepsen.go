package analysis

// This file reads the workload watch of Jepsen's test of etcd (jepsen.etcd.watch) for the analysis watch. Some
// processes write unique values to one key. Each of the others watches that key from revision 1, in a series of
// operations watch and a last final-watch, each of which resumes where the one before ended. So all of a process's
// results make one watcher. A result is {:revision 4, :log [11 12], :events [RESPONSE ...]}, where :log has the values
// received, and :events has etcd's responses with their revisions.
//
// The :events may be incomplete: old versions of the test record none, and a final-watch that had to watch several
// times keeps only those of the last time. Events are then numbered by their positions in the process's log instead.
// Every watcher starts before the first write, so a correct store gives a change the same position in all logs.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/opname"
	"pinyon/models/internal/decode"
)

// jepsenResultDoc describes the output of a watch, for error messages.
const jepsenResultDoc = "{revision, log, events} as output, whose events are puts of one key with the last values of " +
	"the log"

// jepsenWorkload is what must be known of the whole history before its first operation is read.
type jepsenWorkload struct {
	key        string // the key that the events name, or ""
	byPosition bool   // some value in a log has no event, and so no revision
}

// isWatch reports whether operation i is a watch or a final-watch.
func isWatch(h *history.Raw, i int) bool {
	name := opname.Squeeze(h.F(i))
	return name == "watch" || name == "finalwatch"
}

// findJepsenWorkload returns nil unless some watch of h has a result in the form of Jepsen's workload.
func findJepsenWorkload(h *history.Raw) (found *jepsenWorkload) {
	for i := range h.Len() {
		out := h.OutLiteral(i)
		if !decode.HasFields(out) || !isWatch(h, i) || decode.FieldIn(out, "log") == "" {
			continue
		}
		if found == nil {
			found = new(jepsenWorkload)
		}
		events, _ := jepsenEvents(out) // resume reports a malformed result
		if len(events) > 0 {
			found.key = events[0].key
		}
		found.byPosition = found.byPosition || len(events) < len(elementsOf(decode.FieldIn(out, "log")))
	}
	return found
}

// elementsOf returns the elements of a list, or nil for any other value.
func elementsOf(list history.Literal) (elements []history.Literal) {
	c := list.Cursor()
	for ok := list.Kind() == history.KindArray && c.Enter(); ok && c.More(); {
		elements = append(elements, c.Literal())
	}
	return elements
}

// jepsenEvents returns the events in the result of a watch. ok is false if one of them is no put with a revision.
func jepsenEvents(out history.Literal) (events []event, ok bool) {
	for _, response := range elementsOf(decode.FieldIn(out, "events")) {
		for _, item := range elementsOf(decode.FieldIn(response, "events")) {
			kv := elementsOf(decode.FieldIn(item, "kv")) // [key {:value 10, :mod-revision 2}]
			if len(kv) != 2 || decode.NameIn(decode.FieldIn(item, "type")) != "put" {
				return nil, false
			}
			revision, ok := offsetOf(decode.FieldIn(kv[1], "mod-revision"))
			if !ok {
				return nil, false
			}
			put := observation{offset: revision, value: decode.FieldIn(kv[1], "value")}
			events = append(events, event{observation: put, key: decode.NameIn(kv[0])})
		}
	}
	return events, true
}

// resume handles a watch of Jepsen's workload that did not fail. It adds the events to the watcher of its process.
func (w *watches) resume(i int) error {
	out := w.h.OutLiteral(i)
	// A final-watch that runs out of time may return a keyword. It is the last of its process, like a pending one.
	if !w.returned(i) || !decode.HasFields(out) && opname.Squeeze(w.h.F(i)) == "finalwatch" {
		return nil
	}
	log := elementsOf(decode.FieldIn(out, "log"))
	events, ok := jepsenEvents(out)
	withoutEvent := len(log) - len(events) // how many of the first values have none
	isLogged := func(e event, value history.Literal) bool { return e.value == value && e.key == w.jepsen.key }
	hasLog := decode.FieldIn(out, "log").Kind() == history.KindArray
	if !ok || !hasLog || !decode.OnlyFields(out, "revision", "log", "events") ||
		withoutEvent < 0 || !slices.EqualFunc(events, log[withoutEvent:], isLogged) {
		return w.malformed(i, jepsenResultDoc, out)
	}
	// Jepsen opens a new client for a new process, and that client starts from revision 1 again.
	process := history.Int(int64(w.h.Process(i)))
	sub := w.latestWatcher[process]
	if sub == nil {
		sub = &watcher{op: i, keyRange: keyRange{key: w.keyOf(i)}, from: 1}
		w.latestWatcher[process] = sub
		w.watchers = append(w.watchers, sub)
	}
	changes := w.ledger(sub.key)
	for k, value := range log {
		received := observation{op: i, offset: int64(len(sub.events)) + 1, value: value}
		if !w.jepsen.byPosition {
			received.offset = events[k].offset
		}
		w.responses++ // each revision has one event, so no more of it is on its way
		sub.events = append(sub.events, event{observation: received, key: sub.key, batch: w.responses})
		changes.reads = append(changes.reads, received)
	}
	return nil
}

// offsetName returns the word for the number of an event.
func (w *watches) offsetName() string {
	if w.jepsen != nil && w.jepsen.byPosition {
		return "position"
	}
	return "revision"
}

// checkJepsenErrors withholds a pass if Jepsen's client gave up a watch because its revision did not grow. The client
// drops the events of that watch, so the history cannot show whether the store was at fault.
func (w *watches) checkJepsenErrors() {
	for i := range w.h.Len() {
		if w.h.Outcome(i) != history.OK && strings.Contains(w.h.Op(i).Error, "nonmonotonic-watch") {
			reason := w.where(i) + " ended with the error nonmonotonic-watch, and its events were not recorded"
			w.settle(spec.Unknown, reason)
			return
		}
	}
}
