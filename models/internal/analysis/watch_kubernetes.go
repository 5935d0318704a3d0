package analysis

// This file has what the analysis watch needs for Kubernetes, which differs from etcd in three ways:
//
//   - An event (ADDED, MODIFIED, DELETED or BOOKMARK) carries an object. The object's metadata has the key, as a
//     namespace and a name, and the revision, as resourceVersion.
//   - The server adds fields to an object, so the value in an event cannot be compared with the one that was written.
//   - A watch without a starting revision begins with a listing: an ADDED event for each existing object, in any order.

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// resourceVersion has the spellings of that field's name.
var resourceVersion = []string{"resourceVersion", "resource_version", "resource-version"}

// uncomparedValue replaces the value of a put that cannot be compared, so that it equals that of any other put.
const uncomparedValue history.Literal = "?"

// metadata returns the metadata of an object, which may be the object itself.
func metadata(object history.Literal) history.Literal {
	return cmp.Or(decode.FieldIn(object, "metadata"), object)
}

// objectName identifies a Kubernetes object. Either part may be "".
type objectName struct{ namespace, name string }

func nameOfObject(object history.Literal) objectName {
	meta := metadata(object)
	return objectName{
		namespace: decode.NameIn(decode.FieldIn(meta, "namespace")),
		name:      decode.NameIn(decode.FieldIn(meta, "name")),
	}
}

// decodeObject sets the revision and the value of e from the object that it carries, and returns the object's name.
func (e *event) decodeObject(object history.Literal) (id objectName) {
	meta := metadata(object)
	if revision, ok := offsetOf(decode.FieldIn(meta, resourceVersion...)); ok {
		e.offset = revision
	}
	e.value = cmp.Or(e.value, decode.FieldIn(object, "value"))
	return nameOfObject(object)
}

// objectKey returns the key of an object: "namespace/name", or only the name if the history's own operations have keys
// without a slash.
func (w *watches) objectKey(id objectName) string {
	if id.namespace == "" {
		return id.name
	}
	if w.keysLackNamespace == nil {
		w.keysLackNamespace = new(false)
		for i := 0; i < w.h.Len() && !*w.keysLackNamespace; i++ {
			in := w.h.InLiteral(i)
			key := cmp.Or(w.keyOf(i), decode.NameIn(decode.FieldIn(in, "key")))
			// A prefix need not have reached the slash yet, so it shows nothing.
			*w.keysLackNamespace = key != "" && !strings.Contains(key, "/") && decode.FieldIn(in, "prefix") == ""
		}
	}
	if *w.keysLackNamespace {
		return id.name
	}
	return id.namespace + "/" + id.name
}

// hideValues replaces the values of all puts and events by uncomparedValue if some event had no value to compare, and
// says so in a finding. firstWithoutValue is the first operation that received such an event, or nil.
func (w *watches) hideValues() {
	if w.firstWithoutValue == nil {
		return
	}
	w.reportUnchecked("values not compared", "the values of events were not compared", *w.firstWithoutValue,
		"%s received an event without a field value, so only keys and revisions were checked. Give each event the "+
			"part of its object that the write set, as the field value", w.where(*w.firstWithoutValue))
	for _, l := range w.keys {
		for _, list := range [][]observation{l.writes, l.reads} {
			for k := range list {
				if list[k].value != tombstone {
					list[k].value = uncomparedValue
				}
			}
		}
	}
}

// findListing sets sub.listed to the number of first events that only list what existed when the watch began, and sorts
// those by revision.
func (w *watches) findListing(sub *watcher) {
	// Only a watch that asked for no first revision, so that its from is 0, has a listing.
	for ; sub.from == 0 && sub.listed < len(sub.events) && sub.events[sub.listed].kind == "ADDED"; sub.listed++ {
		e := &sub.events[sub.listed]
		l := w.keys[e.key]
		writer := ledgerSlot{ledger: &l.ledger, at: l.index(e.offset)}.writer()
		if writer != noIndex && w.precedes(sub.op, writer) {
			break // it was written after the watch began, so it is a real change
		}
		// saysCreated is "true", "false", or "" for an event that does not say. In a listing, ADDED does not mean that
		// this revision created the object.
		e.saysCreated = ""
	}
	algo.SortStableFunc(sub.events[:sub.listed], func(a, b event) int { return cmp.Compare(a.offset, b.offset) })
}

// checkListing checks that the listing at the start of span is neither stale nor incomplete.
//
// After a listing, span.from is the revision of the first change that follows the listing. If a bookmark follows, or
// nothing, it is one more than the revision of that bookmark, or of the newest listed object. From span.from on, each
// change needs an event of its own (checkComplete). The earlier changes must be reflected in the listing.
//
// So checkListing looks at the changes below span.from that the watcher did not receive. It reports a change that is
// newer than what the listing showed for its key, or that is the last put of a key that still existed but was not
// listed. It returns true if there is none. received has the changes that the watcher did receive.
// w.changes(...).known lists the changes of the watched keys whose revision is known, by ascending revision.
func (w *watches) checkListing(span recordedSpan, received map[eventID]int) bool {
	if span.listed == 0 {
		return true
	}
	listedRevision := map[string]int64{} // by key
	for _, e := range span.events[:span.listed] {
		listedRevision[e.key] = e.offset
	}
	// A key can be called missing only if a later event shows that the listing is over.
	isComplete := span.listed < len(span.events) && !w.hasOldData
	for _, change := range w.changes(span.keyRange).known {
		if change.offset >= span.from || change.offset > span.to {
			break
		}
		if _, ok := received[eventID{key: change.key, revision: change.offset}]; ok {
			continue
		}
		l := w.keys[change.key]
		missed := false
		if revision, listed := listedRevision[change.key]; listed {
			missed = revision < change.offset
		} else if isComplete && change.value != tombstone {
			isLastBeforeSpan := l.index(span.from) == l.index(change.offset)+1
			// A lease or a delete without a revision may have removed the key before the listing ended.
			missed = isLastBeforeSpan && !l.mayBeDeleted(span.events[span.listed].op)
		}
		if missed {
			w.reportMissing(span, change.offset, w.show(change)+", known from "+w.where(change.op), change.op)
			return false
		}
	}
	return true
}
