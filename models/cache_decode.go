package models

// This file decodes the operations of the model cache, and makes its entry and those of its variants. The state and the
// steps are in cache.go, which also describes the input type, cacheIn. After decoding, timeCache and markUnread add to
// each input what depends on its times and on the other operations.

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// cacheOps returns the operations of the model. put-with-ttl is decoded as a put.
func cacheOps() []decode.Operation[cacheIn, history.Value] {
	storing := func(f string) func(history.Value) (cacheIn, string) {
		return decode.From(func(v history.Value) cacheIn { return cacheIn{f: f, value: v} })
	}
	stored := decode.OptionalAnswer().Noting("nothing means that the cache stored it")
	withTTL := decode.Arguments(decode.Required("value", decode.NotNull), decode.Required("ttl", ttlShape))
	// Whether a delete found an entry tests nothing, since the entry may have vanished.
	anyAnswer := decode.Custom("nothing, or whether there was an entry, which is ignored",
		func(r decode.Recorded) (history.Value, bool) {
			return history.Absent, r.Acknowledges() || r.SaysAbsent() || decode.IsInt(r.Out)
		}).Unlisted()
	return []decode.Operation[cacheIn, history.Value]{{
		OpDoc: OpDoc{F: "get", Aliases: []string{"read", "load", "peek", "lookup", "get-if-present"}},
		Takes: decode.Nothing, Input: decode.Always(cacheIn{f: "get"}),
		Returns: decode.Anything.Noting("null for a miss"), NilRead: true,
	}, {
		OpDoc: OpDoc{F: "put", Aliases: []string{"set", "write", "store"}},
		Takes: decode.NotNull, Input: storing("put"),
		Returns: stored, Asks: decode.WhetherDone, Completion: decode.CompletionIsSuccess,
	}, {
		OpDoc: OpDoc{F: "put-with-ttl", Aliases: []string{"set-with-ttl"}},
		Takes: withTTL.Called(`[value, ttl], with a positive duration such as "5s"`),
		Input: decode.From(func(normal history.Value) cacheIn {
			args := withTTL.Fields(normal)
			return cacheIn{f: "put", value: args[0], ttl: time.Duration(decode.Int64(args[1]))}
		}),
		Returns: stored, Asks: decode.WhetherDone, Completion: decode.CompletionIsSuccess,
	}, {
		OpDoc: OpDoc{F: "get-or-put", Aliases: []string{"load-or-store", "get-or-set", "peek-or-add"}},
		Takes: decode.NotNull, Input: storing("get-or-put"), Returns: valueFound,
	}, {
		OpDoc: OpDoc{F: "delete", Aliases: []string{"del", "remove", "invalidate"}},
		Takes: decode.Nothing, Input: decode.Always(cacheIn{f: "delete"}), Returns: anyAnswer,
	}, {
		// the operation clear, as in the model kv
		OpDoc: clearDoc,
		Takes: decode.Nothing, Input: decode.Always(cacheIn{f: "clear"}), Returns: decode.Done,
	}, {
		OpDoc: OpDoc{F: "wait"},
		Takes: decode.Nothing, Input: decode.Always(cacheIn{f: "wait"}), Returns: decode.Done,
	}}
}

func cacheEntry() Entry { return cacheWith("cache", putsAtOnce, 0, missesRemove) }

// cacheWith returns the entry called name. w says when puts take effect: at once, at once or never (cache:dropped), or
// as late as the next wait (cache:late). ttl is the default time to live, or 0 if entries do not expire.
// misses selects cache:stale or cache:hits.
func cacheWith(name string, w cacheWrites, ttl time.Duration, misses cacheMisses) Entry {
	e := Entry{
		Name: name, Initial: "The cache starts empty.", Keyed: true,
		Doc: "A key-value store whose entries may vanish, but never come back or go stale. With cache:ttl=5s they " +
			"must expire. With cache:dropped a put may have no effect; with cache:late it may also take effect as " +
			"late as the next wait. A miss counts as a write that removes the entry. With cache:stale, which Pinyon " +
			"chooses for ordered-sequential, --max-staleness and similar levels, it is a read, and may be stale. " +
			"cache:hits ignores misses.",
		// It accepts more histories than kv. So if a history names no model, this one yields to any other that has
		// operations of those names.
		Traits: traits.Of{
			Family:    traits.Register,
			Inference: traits.Inference{Ties: []traits.Tie{{Stage: traits.ByNames, YieldsTo: traits.AnyOther}}},
		},
	}
	if w == putsAtOnce {
		e.options = []option{
			wordOption("dropped", func(name string) Entry { return cacheWith(name, putsMayDrop, ttl, misses) }),
			wordOption("late", func(name string) Entry { return cacheWith(name, putsMayBeLate, ttl, misses) }),
		}
	}
	if ttl == 0 {
		e.options = append(e.options, ttlOption(func(name string, ttl time.Duration) Entry {
			return cacheWith(name, w, ttl, misses)
		}))
	}
	if misses == missesRemove {
		e.Traits.ForStaleReads = name + ":stale"
		e.Traits.WithoutMisses = name + ":hits"
		e.options = append(e.options,
			wordOption("hits", func(name string) Entry { return cacheWith(name, w, ttl, missesIgnored) }),
			wordOption("stale", func(name string) Entry { return cacheWith(name, w, ttl, missesMayBeStale) }),
		)
	}
	// A clear concerns all keys, so it is replaced by one for each key before the history is bound.
	e.spread = func(h *history.Raw, _ Options) (*history.Raw, error) {
		return spreadClears(h, decode.Decoders(cacheOps()))
	}
	e = entryWithContext(e, cacheOps(),
		func(s cacheHistory) (m spec.Model[cacheState, cacheIn, history.Value], err error) {
			first := noCacheItem // what each key holds at the start
			if s.Options.StartsUnknown(s.History) {
				first.value = history.Absent // not known
			}
			if misses == missesIgnored {
				ignoreMisses(s)
			}
			missesAreReads := misses == missesMayBeStale
			timed := timeCache(s, w, ttl)
			expiring := markUnread(s)
			hasDoubtfulPuts := markPossibleHits(s)
			// A plain register gets that fast path.
			isPlainRegister := w == putsAtOnce && !expiring && first == noCacheItem && !hasDoubtfulPuts
			m = cacheModel(w, first, isPlainRegister && !missesAreReads)
			m.Learns = m.Learns || hasDoubtfulPuts || missesAreReads
			m.ReadOnly = func(in cacheIn, out *history.Value) bool {
				return !cacheValues(in, out).Writing || missesAreReads && in.misses(out)
			}
			m.Effect = func(in cacheIn, out *history.Value) history.Effect { return w.effect(in, out, missesAreReads) }
			if timed {
				err = needsTimes(s.Reading, name) // an error if some events have no time
			}
			return m, err
		})
	bind := e.Bind
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		h, err := e.Spread(h, o)
		if err != nil {
			return nil, err
		}
		return bind(h, o)
	}
	return e
}

// cacheHistory is a decoded history of the model. Its Ops are the operations, whose inputs may still be changed.
type cacheHistory = decodedHistory[cacheIn, history.Value]

// timeCache sets the four times in the input of each operation: the earliest time of its call in nanoseconds (time) and
// on the clock that orders events (call), the latest time at which its entry expires (expires), and, if puts may be
// late, the latest at which it can take effect (settled). ttl is the default time to live. It reports whether any entry
// can expire.
func timeCache(s cacheHistory, w cacheWrites, ttl time.Duration) (timed bool) {
	clock := decode.NewClock(s.History)
	var waits []int // by call
	for i, op := range s.Ops {
		if op.In.f == "wait" && op.Outcome == history.OK {
			waits = append(waits, i)
		}
	}
	algo.SortFunc(waits, clock.ByCall)
	// firstReturn[k] is the earliest return among waits[k:].
	firstReturn := append(algo.Map(waits, clock.ReturnTime), history.Never)
	for k := range slices.Backward(waits) {
		firstReturn[k] = min(firstReturn[k], firstReturn[k+1])
	}
	for i := range s.Ops {
		op := &s.Ops[i]
		in := &s.Ops[i].In
		earliestCall, latestReturn := clock.Interval(i)
		in.time = earliestCall
		in.expires = history.Never
		in.call = clock.CallTime(i) - clock.MaxSkew()
		in.settled = math.MinInt64
		if ttl := int64(cmp.Or(in.ttl, ttl)); ttl > 0 && op.Outcome == history.OK {
			in.expires = min(latestReturn, history.Never-ttl) + ttl
			timed = true
		}
		if w == putsMayBeLate {
			firstLaterWait := sort.Search(len(waits), func(k int) bool {
				return clock.Before(clock.ReturnTime(i), clock.CallTime(waits[k]))
			})
			in.settled = firstReturn[firstLaterWait]
		}
	}
	return timed
}

// markPossibleHits sets cacheIn.mayHaveHit, and reports whether any operation has it. The value of such an operation
// waits in the state until a get returns it, as that of a put which may have been dropped does.
func markPossibleHits(s cacheHistory) (markedAny bool) {
	for i := range s.Ops {
		op := &s.Ops[i]
		op.In.mayHaveHit = op.In.f == "get-or-put" && op.Outcome == history.OK && op.NoOut
		markedAny = markedAny || op.In.mayHaveHit
	}
	return markedAny
}

// ignoreMisses turns every miss into a get without a recorded result.
func ignoreMisses(s cacheHistory) {
	for i := range s.Ops {
		op := &s.Ops[i]
		if op.Outcome == history.OK && op.In.misses(&op.Out) {
			op.NoOut = true
			op.Out = history.Absent
		}
	}
}

// markUnread marks the puts whose value no operation returned. It also removes the expiry of a put unless some
// operation that was called after that time returned its value, since only then can the expiry matter. It reports
// whether any expiry is left.
func markUnread(s cacheHistory) (expiring bool) {
	type keyValue struct {
		key   string
		value history.Value
	}
	lastHit := map[keyValue]int64{} // the latest call of an operation that returned the value
	for i := range s.Ops {
		op := &s.Ops[i]
		found := keyValue{key: op.Key, value: op.In.found(&op.Out)} // the value that it returned; null for a miss
		if op.Outcome == history.OK && !decode.IsNil(found.value) {
			if call, ok := lastHit[found]; !ok || call < op.In.time {
				lastHit[found] = op.In.time
			}
		}
	}
	for i := range s.Ops {
		in := &s.Ops[i].In
		call, wasRead := lastHit[keyValue{key: s.Ops[i].Key, value: in.value}]
		in.unread = !wasRead
		if wasRead && call > in.expires {
			expiring = true
		} else {
			in.expires = history.Never
		}
	}
	return expiring
}
