package models

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// watch checks subscribers' events against the writes. The changes of each key are
// a ledger with revisions for offsets. docs/STREAMS.md has the rules.
func watch() Analysis {
	return Analysis{
		Name: "watch",
		Doc: "Subscribers to a store that numbers its writes, such as etcd. Events must match the writes and arrive in order, " +
			"none missing and none twice, from the requested revision up to the last event or bookmark. Reads are not checked.",
		Initial: "unknown, if the store was not empty",
		Ops:     docsOf(watchOps()),
		Text:    watchText,
		Run: func(h *history.Raw, o Options) (*Result, error) {
			w := &watches{scanner: newScanner(h, "watch"), keys: map[string]*ledger{}, current: map[history.Value]*watcher{}, selected: map[keyRange][]event{}}
			if err := scan(&w.scanner, o, w, watchOps()); err != nil {
				return nil, err
			}
			return w.judge(), nil
		},
	}
}

// watches is a history of writes and watches.
type watches struct {
	scanner
	findings
	keys      map[string]*ledger
	names     []string // of keys, sorted
	watchers  []*watcher
	current   map[history.Value]*watcher // by client
	responses int
	selected  map[keyRange][]event
}

// keyRange is one key, or all keys with a prefix.
type keyRange struct {
	key    string
	prefix bool
}

func (r keyRange) has(key string) bool {
	return key == r.key || r.prefix && strings.HasPrefix(key, r.key)
}

type watcher struct {
	keyRange
	op      int
	from    int64 // 0: wherever its first event or bookmark is
	events  []event
	partial bool // it follows a response that was not recorded
}

// event is a change of a key, or a bookmark.
type event struct {
	mention
	key          string
	bookmark     bool
	batch        int             // the list that it came in; 0: it came alone
	create, prev history.Literal // "": not reported
}

type eventID struct {
	key      string
	revision int64
}

func (w *watches) judge() *Result {
	w.names = slices.Sorted(maps.Keys(w.keys))
	var ledgers []*ledger
	for _, key := range w.names {
		w.keys[key].reconcile()
		ledgers = append(ledgers, w.keys[key])
	}
	w.settle(spec.Vacuous, "no watch received an event")
	for _, x := range w.watchers {
		if len(x.events) == 0 {
			continue
		}
		if seen, ok := w.checkOrder(x); ok && w.checkComplete(x, seen) && len(seen) > 0 {
			w.checkPrevious(x)
			w.settle(spec.Consistent, "")
		}
	}
	r := &Result{Kind: spec.Vacuous, Counts: w.counts, Support: w.support(ledgers)}
	r.Counts.Keys, w.part.Ops = len(w.keys), w.h.Len()
	r.add(w.part, w.found)
	return r
}

func (w *watches) show(e event) string {
	if e.bookmark {
		return fmt.Sprintf("a bookmark at revision %d", e.offset)
	}
	return w.keys[e.key].show(e.mention)
}

// checkOrder checks the events of one watcher against its request and each other,
// up to the first violation. It returns the operation that received each.
func (w *watches) checkOrder(x *watcher) (seen map[eventID]int, ok bool) {
	seen = make(map[eventID]int, len(x.events))
	last := event{mention: mention{offset: noOffset}}
	for _, e := range x.events {
		first, twice := seen[eventID{e.key, e.offset}]
		name, other, why := "", last.op, ""
		switch {
		case !e.bookmark && (!x.has(e.key) || e.offset < x.from):
			name, other, why = "unrequested event", x.op, ", which its watch did not ask for"
		case !e.bookmark && twice:
			name, other, why = "duplicated event", first, " a second time"
		case e.bookmark && e.offset < last.offset, !e.bookmark && last.bookmark && e.offset <= last.offset:
			name, why = "broken bookmark", " after "+w.show(last)
		case e.offset < last.offset:
			name, why = "reordered events", " after "+w.show(last)
		case !e.bookmark && e.offset == last.offset && last.batch != 0 && e.batch != last.batch:
			name, why = "split revision", ", but "+w.show(last)+" came in an earlier response"
		}
		if name != "" {
			w.report(true, name, []int{e.op, other}, "%s received %s%s", w.where(e.op), w.show(e), why)
			return nil, false
		}
		if last = e; !e.bookmark {
			seen[eventID{e.key, e.offset}] = e.op
		}
	}
	return seen, true
}

// span returns the revisions of which the watcher must have every event.
func (x *watcher) span() (from, to int64) {
	first, last := x.events[0], x.events[len(x.events)-1]
	from, to = first.offset, last.offset
	if first.bookmark || x.partial {
		from++
	}
	if !last.bookmark && last.batch == 0 {
		to-- // the rest of this revision may be on its way
	}
	return cmp.Or(x.from, from), to
}

// changes lists the known changes of a range by revision.
func (w *watches) changes(r keyRange) []event {
	list, ok := w.selected[r]
	if ok {
		return list
	}
	for k := sort.SearchStrings(w.names, r.key); k < len(w.names) && r.has(w.names[k]); k++ {
		l := w.keys[w.names[k]]
		for at := range l.slots {
			list = append(doubled(list), event{mention: l.witness(at), key: w.names[k]})
		}
	}
	slices.SortFunc(list, func(a, b event) int { return cmp.Compare(a.offset, b.offset) })
	w.selected[r] = list
	return list
}

// checkComplete reports the first change that an ordered watcher missed.
func (w *watches) checkComplete(x *watcher, seen map[eventID]int) bool {
	from, to := x.span()
	all := w.changes(x.keyRange)
	for k := firstFrom(all, from); k < len(all) && all[k].offset <= to; k++ {
		c := all[k]
		if _, ok := seen[eventID{c.key, c.offset}]; ok {
			continue
		}
		n := firstFrom(x.events, c.offset)
		name, before, next := "missing event", x.op, x.events[n]
		if n > 0 {
			before = x.events[n-1].op
		}
		if next.bookmark {
			name += " before a bookmark"
		} else if n == 0 && next.offset > c.offset {
			name += " on resume"
		}
		w.report(true, name, []int{next.op, before, c.op}, "%s received %s, but its watch never received %s, known from %s",
			w.where(next.op), w.show(next), w.show(c), w.where(c.op))
		return false
	}
	return true
}

func firstFrom(events []event, revision int64) int {
	return sort.Search(len(events), func(k int) bool { return events[k].offset >= revision })
}

// checkPrevious checks what events say about the state that they replaced.
func (w *watches) checkPrevious(x *watcher) {
	from, _ := x.span()
	for _, e := range x.events {
		if e.create == "" && e.prev == "" {
			continue
		}
		l, before := w.keys[e.key], mention{e.op, 0, tombstone}
		at := l.index(e.offset)
		if at > 0 {
			before = l.witness(at - 1)
		}
		// Otherwise a change that nobody saw may lie between the two.
		adjacent := before.offset+1 >= from || len(l.loose) == 0 && !l.expires && !w.prior
		revision, _ := offsetOf(fieldIn(e.prev, "revision"))
		name, claim := "", ""
		switch {
		case e.create != "" && adjacent && (e.create == "true") != (before.value == tombstone):
			name, claim = "wrong create flag", "create "+string(e.create)
		case e.prev == "", !adjacent && before.offset < revision && revision < from:
			continue
		case revision != before.offset || fieldIn(e.prev, "value") != before.value:
			name, claim = "wrong previous value", "prev "+got(e.prev.Value())
		default:
			continue
		}
		truth := "the key did not exist"
		if at > 0 {
			truth = "it follows " + l.show(before)
		}
		w.report(true, name, []int{e.op, before.op}, "%s received %s with %s, but %s", w.where(e.op), w.show(e), claim, truth)
		return
	}
}
