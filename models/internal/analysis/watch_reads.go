package analysis

// This file checks, for the analysis watch, reads of the keys as they were at a given revision. Each key that such a
// read returns counts as a sighting of a change, like an event, so the ledgers check that it was written. What is left
// for this file is that it is the last change of its key up to that revision, and that no key is missing.

import (
	"cmp"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// Descriptions of the input and output of read-at, for help and error messages.
const (
	readAtInDoc  = "{key or prefix, revision}"
	readAtOutDoc = "a list of {key, value, revision}, with the revision of each key's last change"
)

// pastRead is a completed read of a range of keys at a revision.
type pastRead struct {
	keyRange
	op       int
	revision int64
	found    map[string]observation // by key
}

// readAt handles a read at a revision.
func (w *watches) readAt(i int) error {
	// The input has the same form as that of a watch.
	asked := w.request(i)
	if asked.from == 0 {
		return w.malformed(i, readAtInDoc+" as input", w.h.InLiteral(i))
	}
	if !w.returned(i) {
		return nil
	}
	read := pastRead{keyRange: asked.keyRange, op: i, revision: asked.from, found: map[string]observation{}}
	list := w.h.OutLiteral(i).Cursor()
	if w.h.OutLiteral(i).Kind() != history.KindArray || !list.Enter() {
		return w.malformed(i, readAtOutDoc, w.h.OutLiteral(i))
	}
	for list.More() {
		item := list.Literal()
		key := cmp.Or(decode.NameIn(decode.FieldIn(item, "key")), asked.key)
		revision, ok := offsetOf(decode.FieldIn(item, "revision"))
		seen := observation{op: i, offset: revision, value: decode.FieldIn(item, "value")}
		if _, twice := read.found[key]; !ok || twice || seen.value == tombstone {
			return w.malformed(i, readAtOutDoc, item)
		}
		read.found[key] = seen
		changes := w.ledger(key)
		changes.reads = append(changes.reads, seen)
	}
	w.pastReads = append(w.pastReads, read)
	return nil
}

// checkPastReads reports the first read that did not return the state at its revision. The ledgers must have been
// reconciled.
func (w *watches) checkPastReads() {
	const anomaly = "wrong read at a revision"
	for _, read := range w.pastReads {
		if len(read.found) > 0 {
			w.settle(spec.Consistent, "")
		}
		for _, key := range w.names {
			l := w.keys[key]
			seen, found := read.found[key]
			if found && (!read.has(key) || seen.offset > read.revision) {
				w.report(true, anomaly, []int{read.op}, "%s read %s, which it did not ask for at revision %d",
					w.where(read.op), l.show(seen), read.revision)
				return
			}
			w.budget.Check()
			// the last known change of the key up to the read's revision
			at := sort.Search(len(l.offsets), func(k int) bool { return l.offsets[k] > read.revision }) - 1
			if !read.has(key) || at < 0 {
				continue
			}
			last := l.evidence(at)
			missedChange := found && seen.offset < last.offset
			missedKey := !found && last.value != tombstone && !l.mayBeDeleted(read.op)
			if missedChange || missedKey {
				w.report(true, anomaly, []int{read.op, last.op},
					"%s read the keys at revision %d, but missed %s, known from %s",
					w.where(read.op), read.revision, l.show(last), w.where(last.op))
				return
			}
		}
	}
}
