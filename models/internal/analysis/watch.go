package analysis

// This file defines the analysis watch, which compares the events that subscribers received with the writes to a store
// such as etcd or Kubernetes. Every change has a revision from one counter that all keys share. "pinyon models watch"
// prints the rules.
//
// watch_decode.go reads the history into one ledger for each key, and a list of events for each watcher. judge first
// checks the ledgers: an event must match a write, and revisions must agree with real time. It then checks each
// watcher, up to its first violation:
//
//   - its events are those that it asked for, in order, and none twice (checkOrder);
//   - it missed no change between its start and its last event (checkComplete; for changes whose revision is not known,
//     checkUnseen in watch_changes.go; for the start of a Kubernetes watch, checkListing in watch_kubernetes.go);
//   - what its events say about the previous state of their keys is true (checkPrevious).
//
// Last, it checks the reads at a revision (watch_reads.go).

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// watch returns the definition of the analysis.
func watch(etcdTxn decode.Shape) Analysis {
	return Analysis{
		Name: "watch",
		Doc: "Subscribers to a store that numbers its writes, such as etcd or Kubernetes. Events must match the " +
			"writes and arrive in order, none missing and none twice, from the requested revision up to the last " +
			"event or bookmark. Of reads, only read-at is checked.",
		Initial:     "The store starts empty. If it did not, use --init unknown.",
		FromUnknown: true,
		Traits: traits.Of{
			// Watches makes the importer of etcd's robustness tests read the watch events, and not the operations.
			Watches: true, OldData: []string{"unexpected event"}, Updates: []string{"put", "delete"},
			// If kv or etcd has all the operations of a history, nothing was watched, and watch would ignore the reads.
			Inference: traits.Inference{Ties: []traits.Tie{
				{Stage: traits.ByNames, YieldsTo: "kv"},
				{Stage: traits.ByNames, YieldsTo: "etcd"},
			}},
		},
		Ops:  decode.OpDocs(decodersOf(watchOps(etcdTxn))),
		Text: watchText,
		Run: func(h *history.Raw, o decode.Options) (*Result, error) {
			w := &watches{
				scanner:        newScanner(h, "watch"),
				keys:           map[string]*watchedKey{},
				latestWatcher:  map[history.Value]*watcher{},
				changesByRange: map[keyRange]*changes{},
				jepsen:         findJepsenWorkload(h),
			}
			if err := scan(&w.scanner, o, w, watchOps(etcdTxn)); err != nil {
				return nil, err
			}
			result := w.judge()
			result.Guesses = decode.GuessStatuses(h, decodersOf(watchOps(etcdTxn)), "put", "delete")
			return result, nil
		},
	}
}

// watches is the state of the analysis for one history.
type watches struct {
	scanner
	findings      // of all keys together
	keys          map[string]*watchedKey
	names         []string // of the keys, sorted
	watchers      []*watcher
	pastReads     []pastRead
	latestWatcher map[history.Value]*watcher // by client, its latest watcher
	responses     int                        // how many lists of events have been read; see event.batch
	// keysLackNamespace says that keys are Kubernetes names without "namespace/". It is nil until it is first
	// needed.
	keysLackNamespace *bool
	// firstWithoutValue is the first operation that received an event without a value to compare, or nil.
	firstWithoutValue *int
	changesByRange    map[keyRange]*changes // a cache for the method changes
	jepsen            *jepsenWorkload       // nil for any other history
}

// keyRange is one key, or all keys with a prefix.
type keyRange struct {
	key    string
	prefix bool
}

func (r keyRange) has(key string) bool {
	return key == r.key || r.prefix && strings.HasPrefix(key, r.key)
}

// watcher is one subscription to a key or a prefix, with all events that it received. An event is a change of a key,
// or a bookmark: a promise that all changes up to a revision have been sent.
type watcher struct {
	keyRange
	op     int   // the operation that opened it
	from   int64 // the first revision that it asked for; 0 if it starts wherever its first event is
	events []event
	// afterGaps are the indexes in events at which a response may be missing, because its result was not recorded.
	afterGaps []int
	listed    int // how many of the first events only list what existed when it began; see findListing
	// emptyFetch is its last fetch of events if that returned none, or nil.
	emptyFetch *int
}

// event is a change of a key, or a bookmark. Its op received it, and its offset is its revision.
type event struct {
	observation
	key      string
	bookmark bool
	kind     string // "ADDED" or "MODIFIED" for such an event of Kubernetes; otherwise ""
	batch    int    // the number of the list that it came in, from 1; 0 if it came alone
	// saysCreated is "true" if the event says that its key did not exist before, "false" if it says that it did,
	// or "".
	saysCreated history.Literal
	// the previous {revision, value} of its key; "" if it does not say
	saysReplaced history.Literal
}

// eventID identifies a change. One revision can change several keys.
type eventID struct {
	key      string
	revision int64
}

// leastWrittenRevision returns the least revision that a write returned, or 0 if none did. All keys share one counter,
// so a change of any key above that revision cannot be from before the recording.
func (w *watches) leastWrittenRevision() (least int64) {
	for _, l := range w.keys {
		for _, m := range l.writes {
			if m.offset != noOffset && (least == 0 || m.offset < least) {
				least = m.offset
			}
		}
	}
	return least
}

// judge runs all checks, once the history has been read.
func (w *watches) judge() *Result {
	w.names = algo.SortedKeys(w.keys)
	// if some event has no value, compare only keys and revisions
	w.hideValues()
	var ledgers []*ledger
	firstRecorded := w.leastWrittenRevision()
	for _, key := range w.names {
		w.keys[key].firstRecorded = firstRecorded
		// decides which deletes really changed the key
		w.keys[key].placeDeletes()
		w.keys[key].reconcile()
		ledgers = append(ledgers, &w.keys[key].ledger)
	}
	// This verdict stands unless the loop below finds a watcher with an event.
	w.settle(spec.Vacuous, "no watch received an event")
	for _, sub := range w.watchers {
		// sets sub.listed, and sorts those first events by revision
		w.findListing(sub)
		received, ok := w.checkOrder(sub)
		for _, span := range sub.recordedSpans() {
			w.budget.Check()
			ok = ok && w.checkListing(span, received) && w.checkComplete(span, received) && w.checkUnseen(span) &&
				w.checkPrevious(span)
		}
		if len(received) > 0 {
			w.settle(spec.Consistent, "")
		}
	}
	w.reportOverdue()
	w.checkPastReads()
	w.checkJepsenErrors()
	// Support adds to a finding's operations those that they depend on, for its explanation.
	r := &Result{Kind: spec.Vacuous, Counts: w.counts, Support: w.support(ledgers)}
	r.Counts.Keys = len(w.keys)
	w.part.Ops = w.h.Len()
	r.add(w.part, w.found)
	return r
}

// show describes an event for a message.
func (w *watches) show(e event) string {
	if e.bookmark {
		return fmt.Sprintf("a bookmark at revision %d", e.offset)
	}
	return w.keys[e.key].show(e.observation)
}

// checkOrder checks the events of one watcher against its request and against each other. It returns the operation that
// received each change. At the first violation it adds a finding, and ok is false.
func (w *watches) checkOrder(sub *watcher) (received map[eventID]int, ok bool) {
	received = make(map[eventID]int, len(sub.events))
	last := event{observation: observation{offset: noOffset}}
	for _, e := range sub.events {
		id := eventID{key: e.key, revision: e.offset}
		firstReceiver, twice := received[id]
		var anomaly, clause string
		other := last.op // the second operation of the finding
		switch {
		case !e.bookmark && (!sub.has(e.key) || e.offset < sub.from):
			anomaly = "unrequested event"
			other = sub.op
			clause = ", which its watch did not ask for"
		case e.bookmark && e.offset < sub.from-1:
			// A client that resumes after this bookmark would receive events that it never asked for.
			anomaly = "broken bookmark"
			other = sub.op
			clause = fmt.Sprintf(", but its watch starts at revision %d, so no bookmark may be below %d",
				sub.from, sub.from-1)
		case !e.bookmark && twice:
			anomaly = "duplicated event"
			other = firstReceiver
			clause = " a second time"
		case e.bookmark && e.offset < last.offset, !e.bookmark && last.bookmark && e.offset <= last.offset:
			anomaly = "broken bookmark"
			clause = " after " + w.show(last)
		case e.offset < last.offset:
			anomaly = "reordered events"
			clause = " after " + w.show(last)
		case !e.bookmark && e.offset == last.offset && last.batch != 0 && e.batch != last.batch:
			// The changes of one transaction must arrive in one response.
			anomaly = "split revision"
			clause = ", but " + w.show(last) + " came in an earlier response"
		}
		if anomaly != "" {
			w.report(true, anomaly, []int{e.op, other}, "%s received %s%s", w.where(e.op), w.show(e), clause)
			return nil, false
		}
		last = e
		if !e.bookmark {
			received[id] = e.op
		}
	}
	return received, true
}

// recordedSpan is a part of a watcher's events in which every response was recorded.
type recordedSpan struct {
	keyRange
	// op is the operation that opened the watcher.
	op       int
	events   []event
	from, to int64 // it must have every change with a revision in this range, both ends included
	listed   int   // how many of the first events only list what existed when the watch began
}

// recordedSpans cuts the watcher's events wherever a response may be missing.
func (sub *watcher) recordedSpans() (all []recordedSpan) {
	starts := slices.Concat([]int{0}, sub.afterGaps, []int{len(sub.events)})
	for n, start := range starts[:len(starts)-1] {
		events := sub.events[start:starts[n+1]]
		if len(events) == 0 {
			continue
		}
		listed := min(max(sub.listed-start, 0), len(events))
		first := events[min(listed, len(events)-1)] // the first after the listing, if there is one
		last := events[len(events)-1]
		span := recordedSpan{
			keyRange: sub.keyRange,
			op:       sub.op,
			events:   events,
			from:     first.offset,
			to:       last.offset,
			listed:   listed,
		}
		if n == 0 && sub.from != 0 {
			span.from = sub.from
		} else if n > 0 || first.bookmark || listed == len(events) {
			span.from++ // other changes with the revision of first may have come before the span
		}
		if !last.bookmark && last.batch == 0 {
			span.to-- // the rest of this revision may be on its way
		}
		if n > 0 {
			span.listed = 0 // the rest of the listing may have been missed
		}
		all = append(all, span)
	}
	return all
}

// checkComplete reports the first change with a known revision that belongs in the span, but that its watcher never
// received. It returns true if there is none.
func (w *watches) checkComplete(span recordedSpan, received map[eventID]int) bool {
	// the changes of these keys whose revision is known, sorted by revision
	all := w.changes(span.keyRange).known
	for k := firstFrom(all, span.from); k < len(all) && all[k].offset <= span.to; k++ {
		change := all[k]
		if _, ok := received[eventID{key: change.key, revision: change.offset}]; !ok {
			w.reportMissing(span, change.offset, w.show(change)+", known from "+w.where(change.op), change.op)
			return false
		}
	}
	return true
}

// reportOverdue reports the first change for which a watcher was still waiting when the history ended: it found nothing
// new after the write had returned, and no watcher of that key got as far. The event may be lost, or only late.
func (w *watches) reportOverdue() {
	reached := map[keyRange]int64{} // the greatest revision that a watcher of exactly those keys got to
	for _, sub := range w.watchers {
		if len(sub.events) > 0 {
			reached[sub.keyRange] = max(reached[sub.keyRange], sub.events[len(sub.events)-1].offset)
		}
	}
	isUnreached := func(change event) bool {
		revision := reached[keyRange{key: change.key}]
		for n := range len(change.key) + 1 {
			revision = max(revision, reached[keyRange{key: change.key[:n], prefix: true}])
		}
		return revision < change.offset
	}
	unreached := map[keyRange][]event{} // the changes of those keys that no watcher got to, sorted by revision
	for _, sub := range w.watchers {
		if sub.emptyFetch == nil {
			continue
		}
		from := sub.from
		if len(sub.events) > 0 {
			from = sub.events[len(sub.events)-1].offset + 1
		}
		all, isKnown := unreached[sub.keyRange]
		if !isKnown {
			all = algo.Filter(w.changes(sub.keyRange).known, isUnreached)
			unreached[sub.keyRange] = all
		}
		w.budget.Check()
		for _, change := range all[firstFrom(all, from):] {
			// A watch that names no revision begins when it is opened.
			isRequested := from != 0 || w.precedes(sub.op, change.op)
			if isRequested && w.precedes(change.op, *sub.emptyFetch) {
				w.reportUnchecked("overdue event", "no watch received the last changes", change.op,
					"no watch received %s, known from %s, and %s found nothing new. The event may be lost, or only "+
						"late. To tell, end the test by writing once more and waiting for that event",
					w.show(change), w.where(change.op), w.where(*sub.emptyFetch))
				return
			}
		}
	}
}

// reportMissing reports that the span lacks a change that was due by the given revision. what describes the change, and
// ops are the operations that show it.
func (w *watches) reportMissing(span recordedSpan, revision int64, what string, ops ...int) {
	n := min(firstFrom(span.events, revision), len(span.events)-1)
	next := span.events[n] // the event that came in its place
	previousOp := span.op
	if n > 0 {
		previousOp = span.events[n-1].op
	}
	anomaly := "missing event"
	if next.bookmark {
		anomaly += " before a bookmark"
	} else if n == 0 && next.offset > revision {
		anomaly += " on resume"
	}
	w.report(true, anomaly, append([]int{next.op, previousOp}, ops...),
		"%s received %s, but its watch never received %s", w.where(next.op), w.show(next), what)
}

// firstFrom returns the index of the first event whose revision is at least the given one. events must be sorted.
func firstFrom(events []event, revision int64) int {
	return sort.Search(len(events), func(k int) bool { return events[k].offset >= revision })
}

// checkPrevious checks what the events of a span say about the state that they replaced: whether the key existed, and
// its previous value. It reports the first that is wrong, and returns true if there is none.
func (w *watches) checkPrevious(span recordedSpan) bool {
	for _, e := range span.events {
		if e.saysCreated == "" && e.saysReplaced == "" {
			continue
		}
		l := w.keys[e.key]
		at := l.index(e.offset)
		before := observation{op: e.op, offset: 0, value: tombstone} // the last known change of the key before e
		if at > 0 {
			before = l.evidence(at - 1)
		}
		// Within the span, the watcher would have received any change between before and e. Outside it, there may be
		// one that no operation shows: old data, or a write that was told no revision and was called before shownBy
		// returned.
		adjacent := before.offset+1 >= span.from
		shownBy := l.evidence(at).op
		prevRevision, _ := offsetOf(decode.FieldIn(e.saysReplaced, "revision"))
		prevValue := decode.FieldIn(e.saysReplaced, "value")
		existed := before.value != tombstone
		var anomaly, claim string
		switch {
		// mayBeDeleted, mayBePut and mayBeWritten ask whether such a write without a revision exists.
		case e.saysCreated == "true" && existed && (adjacent || !w.hasOldData && !l.mayBeDeleted(shownBy)),
			e.saysCreated == "false" && !existed && (adjacent || !w.hasOldData && !l.mayBePut(shownBy)):
			anomaly = "wrong create flag"
			claim = "create " + string(e.saysCreated)
			if e.kind != "" {
				claim = "type " + e.kind
			}
		case e.saysReplaced == "" || w.firstWithoutValue != nil:
			continue // there are no values to compare
		case before.offset < prevRevision && prevRevision < span.from &&
			(w.hasOldData || l.mayBeWritten(prevValue, shownBy)):
			continue // the event may name a change that no operation shows
		case prevRevision != before.offset || prevValue != before.value:
			anomaly = "wrong previous value"
			claim = "prev " + decode.Brief(e.saysReplaced.Value())
		default:
			continue
		}
		truth := "the key did not exist"
		if at > 0 {
			truth = "it follows " + l.show(before)
		}
		w.report(true, anomaly, []int{e.op, before.op}, "%s received %s with %s, but %s",
			w.where(e.op), w.show(e), claim, truth)
		return false
	}
	return true
}
