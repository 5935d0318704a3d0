package models

// This file has the state and the steps of the model cache, for one key. cache_decode.go decodes its operations.
//
// A cache may lose an entry at any time, so a miss is always legal. It must not return a value that was overwritten,
// deleted, lost or expired. The model does not guess when an entry is lost: a miss removes the entry, and so acts like
// a write. But a write cannot be stale. So in the variant cache:stale, a miss is a read that narrows down what is known
// of the state. That variant cannot use the fast path for registers. Some levels need a known state, and so
// refuse it. In cache:hits, which they accept, a miss counts as a get whose result was not recorded.
//
// In the variants cache:dropped and cache:late, a put may have no effect, and in cache:late it may take effect after it
// returned, as in a cache that buffers its writes. The operation "wait" returns once the buffer is empty. Again the
// model does not guess. Such a put waits in the state, and takes effect only when a get returns its value. For example,
// after "put 1, put 2" a late cache may return 2 and then 1, but after a wait it may return only one of them.

import (
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// cacheWrites says when a put takes effect.
type cacheWrites uint8

const (
	putsAtOnce    cacheWrites = iota
	putsMayDrop               // at once, or never
	putsMayBeLate             // at any time until the next wait returns, or never
)

// cacheMisses says what a miss shows.
type cacheMisses uint8

const (
	missesRemove     cacheMisses = iota // the entry is gone from then on
	missesMayBeStale                    // the entry was gone from the state that the get saw
	missesIgnored                       // nothing
)

// cacheIn is the input of an operation.
type cacheIn struct {
	f     string        // "get", "put", "get-or-put", "delete", "clear" or "wait"
	value history.Value // to store
	ttl   time.Duration // the time to live of a put; 0 for the model's default

	// time is the earliest that the operation can have been called, and expires the latest that the entry which it
	// stores can expire. Both are in nanoseconds.
	time, expires int64
	// The next two decide only what came first. They are times too, unless the history is ordered by the lines of its
	// file; then they are positions in the file. call is the earliest that the operation can have been called. settled
	// is the latest that a put or delete can take effect: the return of the next wait if puts may be late, and
	// otherwise the lowest possible time.
	call, settled int64
	unread        bool // no operation on its key returned the value of this put
	// mayHaveHit marks a get-or-put that completed without a recorded result. It stored its value only if it found none.
	mayHaveHit bool
}

// cacheItem is a value in the cache. No get that is called after either of its times may return it.
type cacheItem struct {
	value   history.Value
	expires int64 // when its time to live has certainly ended
	deleted int64 // when a delete that followed its put has certainly taken effect
}

// noCacheItem is the content of a key that is not in the cache.
var noCacheItem = cacheItem{value: history.Null, expires: history.Never, deleted: history.Never}

// waitingPuts stands for the n puts of one value that may still take effect. They share the latest of their times, so
// that the model need not choose between them.
type waitingPuts struct {
	cacheItem
	settled int64 // as in cacheIn
	n       int
}

// cacheState is the state of one key.
type cacheState struct {
	held    cacheItem         // its value is Absent if the initial content is not known yet
	waiting Tree[waitingPuts] // by value
}

// found returns what the operation saw in the cache: a value, null for a miss, or Absent if it did not look or its
// result is not known.
func (in cacheIn) found(out *history.Value) history.Value {
	if out == nil || in.f != "get" && in.f != "get-or-put" {
		return history.Absent
	}
	return *out
}

// misses reports whether the operation is a get that found nothing.
func (in cacheIn) misses(out *history.Value) bool {
	return in.f == "get" && in.found(out) == history.Null
}

func (in cacheIn) deletes() bool { return in.f == "delete" || in.f == "clear" }

// stores reports whether the operation offered the cache a value: it is a put that was not refused, or a get-or-put
// that found none.
func (in cacheIn) stores(out *history.Value) bool {
	return in.f == "put" && (out == nil || *out != history.False) || in.f == "get-or-put" && decode.IsNil(in.found(out))
}

// step applies first what the operation found or deleted, and then what it stored.
func (w cacheWrites) step(s cacheState, in cacheIn, out *history.Value) (cacheState, refusal) {
	switch found := in.found(out); {
	case !decode.IsNil(found):
		return s.hit(found, in)
	case found == history.Null:
		s = s.settle(in.call)
		s.held = noCacheItem
	case in.deletes():
		s = s.settle(in.call)
		s.held = noCacheItem
		// A late put may still show, but only until the delete has taken effect too.
		for value, puts := range s.waiting.All() {
			puts.deleted = min(puts.deleted, in.settled)
			s.waiting = s.waiting.put(value, puts)
		}
	}
	item := cacheItem{value: in.value, expires: in.expires, deleted: history.Never}
	switch {
	case !in.stores(out):
	case w == putsAtOnce && !in.mayHaveHit:
		s = s.settle(in.call)
		s.held = item
	case !in.unread: // a put that no get returns can be taken as dropped
		puts := waitingPuts{cacheItem: item, settled: in.settled, n: 1}
		if earlier := s.waiting.Get(in.value); earlier.n > 0 {
			puts.expires = max(puts.expires, earlier.expires)
			puts.settled = max(puts.settled, earlier.settled)
			puts.n = earlier.n + 1
		}
		s.waiting = s.waiting.put(in.value, puts)
	}
	return s, nil
}

// settle drops the waiting puts that cannot take effect after the time now.
func (s cacheState) settle(now int64) cacheState {
	for value, puts := range s.waiting.All() {
		if puts.settled < now {
			s.waiting = s.waiting.remove(value)
		}
	}
	return s
}

// hit is the step of an operation that found v. If the cache does not hold v, a waiting put of v takes effect first.
func (s cacheState) hit(v history.Value, in cacheIn) (cacheState, refusal) {
	next := s
	if s.held.value == history.Absent {
		next.held.value = v
	}
	switch puts := s.waiting.Get(v); {
	case puts.n > 0 && next.held.value == v:
		// The put may have renewed the entry, or may come later. Allow both: it keeps waiting, and its times count.
		next.held.expires = max(next.held.expires, puts.expires)
		next.held.deleted = max(next.held.deleted, puts.deleted)
	case puts.n > 1:
		puts.n--
		next = cacheState{held: puts.cacheItem, waiting: s.waiting.put(v, puts)}
	case puts.n == 1:
		next = cacheState{held: puts.cacheItem, waiting: s.waiting.remove(v)}
	}
	switch held := next.held; {
	case held.value == history.Null:
		return s, refuse("stale read: the cache has no entry, and no put of %s is left to take effect", v.Label())
	case held.value != v:
		return s, refuse("stale read: the cache holds %s or nothing", held.value.Label())
	case in.time > held.expires:
		return s, refuse("expired entry: %s had been expired for at least %v",
			v.Label(), time.Duration(in.time-held.expires))
	case in.call > held.deleted:
		return s, refuse("stale read: %s was deleted, and a wait after that had returned", v.Label())
	}
	return next.settle(in.call), nil
}

// cacheValues describes an operation as one on a register: the value that it must find (Demands, if Demanding is
// set), or the value that it leaves (Writes, if Writing is set). A miss writes null.
func cacheValues(in cacheIn, out *history.Value) spec.ValueUse {
	switch found := in.found(out); {
	case !decode.IsNil(found):
		return spec.ValueUse{Demands: found, Demanding: true}
	case in.stores(out):
		return spec.ValueUse{Writes: in.value, Writing: true}
	case found == history.Null, in.deletes():
		return spec.ValueUse{Writes: history.Null, Writing: true}
	}
	return spec.ValueUse{}
}

// cacheModel returns the model of a key that starts with the item first. If register is true, it also describes the key
// as a register, which gets it that fast path. The caller must make sure that puts take effect at once and that no
// expiry matters.
func cacheModel(w cacheWrites, first cacheItem, register bool) spec.Model[cacheState, cacheIn, history.Value] {
	m := withReasons(spec.Model[cacheState, cacheIn, history.Value]{
		Init:      func() cacheState { return cacheState{held: first} },
		Refusable: func(in cacheIn, out *history.Value) bool { return !decode.IsNil(in.found(out)) },
		Learns:    w != putsAtOnce || first.value == history.Absent,
		Text:      cacheText,
		Describe:  describeCache,
	}, w.step)
	if register {
		m.NamesAnomalies = false
		m.Values = cacheValues
		m.Why = func(s cacheState, _ cacheIn, _ *history.Value) string { return "the cache holds " + describeCache(s) }
		m.Holds = func(s cacheState) any { return s.held.value }
		// demanded and written pick the two halves of a spec.ValueUse.
		m.Demands = func(in cacheIn, out *history.Value) (any, bool) { return demanded(cacheValues(in, out)) }
		m.Writes = func(in cacheIn, out *history.Value) (any, bool) { return written(cacheValues(in, out)) }
	}
	return m
}

func describeCache(s cacheState) string {
	text := orNull(s.held.value, "nothing")
	if s.held.value == history.Absent {
		text = "anything"
	}
	if s.waiting.empty() {
		return text
	}
	return text + listed(", with puts of ", s.waiting.Len(), keyLabels(s.waiting), ", ", " to come")
}

func cacheText(in cacheIn, out *history.Value) string {
	text := in.f
	if in.value != history.Absent {
		text += " " + in.value.Label()
	}
	if in.ttl > 0 {
		text += " for " + in.ttl.String()
	}
	switch {
	case in.f == "get":
		return answered(text, out, "miss")
	case in.f == "get-or-put":
		return answered(text, out, "stored")
	case in.f == "put" && !in.stores(out):
		return text + " = refused"
	}
	return text
}
