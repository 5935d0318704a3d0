package lag

// This file computes the lower bound on the lag of each read. New does so from values and real
// time; Session and Hint raise the bounds with what other orders show.
//
// Each read is credited to the source that makes it least stale: the candidate that ends last. A
// write that begins after that end follows every candidate, so the read missed it in every order,
// provided that it returned before the read was called. For example, two puts of 1 end at times 10
// and 20, and puts of 2 and 3 run from 15 to 18 and from 22 to 25. A get at time 30 that returns 1
// certainly missed the put of 3, but perhaps not the put of 2.
//
// The invariant is that Key.Reads never exceeds the lag in any possible order. The lag in time
// takes a binary search for each read, and the lags in versions take one sweep with a Fenwick tree.

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Sight says whether the lag of an operation was measured, or why not. Its values mirror those of
// consistency.Sight.
type Sight uint8

// The values of Sight.
const (
	NoRead     Sight = iota // it is an update
	Measured                // it is a completed read of a value that had been written
	Unwritten               // it saw a value that nobody had begun to write when it returned
	Unsettled               // it may have seen an update that does not say what it writes
	Unnamed                 // its result was not recorded, or says only what it did not see
	Unanswered              // it is a pending read
)

// Read is how far a read certainly was behind.
type Read struct {
	Sight     Sight
	Ambiguous bool // it may have seen several writes, and no hint says which
	// Versions counts the writes that it missed.
	Versions int32
	// Time is in nanoseconds, from the return of the first missed write to the call, less the clock
	// error.
	Time int64
}

// Lag returns the figures of r.
func (r Read) Lag() history.Lag {
	return history.Lag{Time: time.Duration(r.Time), Versions: int64(r.Versions)}
}

// These constants stand in for a source that is not an operation.
const (
	initialSource = -1 // the initial value
	unknownSource = -2 // there are several candidates, or none
)

// Key is the history of one object, with what has been measured of it. Any operation that is not a
// read is an update, also called a write. The candidates of a read are the writes that it may have read
// from, and its source is the one that it did read from.
type Key struct {
	// Reads has an entry for every operation; that of an update has the Sight NoRead.
	Reads []Read
	// SkipsFalsePlaces ignores the place of a read on a clock if it lies before the write that the read saw. That suits
	// a table of lags. For a verdict such a place counts, so that the explanation starts from this read.
	SkipsFalsePlaces bool

	view *history.View
	// begin and end are the call and the return of each operation, widened by the clock error. A pending
	// operation never ends. a is before b in real time if end[a] < begin[b].
	begin, end []int64
	// valueRead is, by operation, the value that it requires the object to hold, and valueWritten
	// the value that it leaves there. Each is a token (spec.Tokens), or -1 if the model does not say. A
	// compare-and-set has both, and a blind write has no value read.
	valueRead, valueWritten []int32
	// tokens is nil unless the object is like a register. Held gives the value in a state. Demand gives the value
	// without which an operation could not have had its result, or -1.
	tokens spec.Tokens
	// avoider gives the value that a refused compare-and-set did not find. It may be nil.
	avoider spec.Avoider
	// initial is the initial value, or -1 if that may be any.
	initial int32
	// completedUpdates are sorted by end.
	completedUpdates []int32
	// source has, by operation, its only candidate, or else unknownSource.
	source []int32
	// freshest has, by operation, the candidate that ends last, or initialSource.
	freshest []int32
	// session and hint are the clocks given to Session and to the first call of Hint, or nil. An
	// operation without a hint has order.InNever as In and order.OutNever as Out.
	session, hint *order.Clock
	// staleIndexes has each writeIndex by which some read is stale. missedWrites explains a lag from
	// them.
	staleIndexes []writeIndex
	isRewrite    func(x int32) bool
}

// ReadsOnly returns Reads without the rewrites, which are measured too, but are writes to the user.
func (k *Key) ReadsOnly() []Read {
	reads := slices.Clone(k.Reads)
	for x := range reads {
		if k.isRewrite(int32(x)) {
			reads[x] = Read{}
		}
	}
	return reads
}

// New measures the reads of v by values and real time. m is the model, as a machine for v, or nil
// if values are to be ignored. Unless known is set, the object may start with any value.
func New(v *history.View, m spec.Machine, known bool) *Key {
	// No read can miss a rewrite. To take it for a read only drops order, so the lower bounds hold.
	isRewrite := v.IsRewrite
	v = v.WithRewritesAsReads()
	// The first clock of real time holds for all pairs of operations. A second, if the clock error is given by
	// node, only orders those of one node.
	clock := order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
	k := &Key{
		Reads:     make([]Read, v.N),
		view:      v,
		isRewrite: isRewrite,
		begin:     clock.In,
		end:       clock.Out,
		initial:   -1,
		source:    slices.Repeat([]int32{unknownSource}, v.N),
	}
	for x := range int32(v.N) {
		switch {
		case v.Idle != nil && v.Idle[x]:
			k.Reads[x].Sight = Unanswered
		case v.Read[x]:
			k.Reads[x].Sight = Unnamed
		case !v.Info[x]:
			k.completedUpdates = append(k.completedUpdates, x)
		}
	}
	order.SortBy(k.completedUpdates, k.end)
	var capabilities spec.Capabilities
	if m != nil && v.N > 0 {
		capabilities = spec.CapabilitiesOf(m)
	}
	if capabilities.Tokens == nil {
		k.valueRead = slices.Repeat([]int32{-1}, v.N)
		k.valueWritten = k.valueRead
		return k
	}
	k.valueRead, k.valueWritten = spec.TokenColumns(capabilities.Tokens, v)
	k.tokens = capabilities.Tokens
	k.avoider = capabilities.Avoider
	if known {
		// View.Key has the object of each operation, which is the same for all.
		k.initial = capabilities.Tokens.Held(m.Init(v.Key[0]))
	}
	// Pending updates are candidates too.
	k.measureByValues(true)
	return k
}

func (k *Key) isUpdate(x int32) bool { return k.Reads[x].Sight == NoRead }

// Refused reports whether x is a read that says only what it did not find, as a refused
// compare-and-set does.
func (k *Key) Refused(x int32) bool {
	return k.view.Read[x] && k.valueRead[x] < 0 && k.avoider != nil && k.avoider.Avoid(x) >= 0
}

// updateIndex holds the updates of a key, arranged for finding the candidates of a read.
type updateIndex struct {
	// byValue lists, by value, the updates that write it, sorted by begin.
	byValue algo.Lists
	// lastToEnd has, for each update of byValue, the one that ends last among it and those before
	// it in its list.
	lastToEnd []int32
	// effective has the updates that completed and certainly wrote their value, placed by begin.
	effective writeIndex
	// firstUnknownValue is the earliest begin of an update that does not say what it writes.
	firstUnknownValue int64
	// allEffectsKnown says that there is no such update, and no completed one that may have been
	// refused.
	allEffectsKnown bool
}

// indexUpdates builds the updateIndex. Without withPending, it leaves out the pending updates.
func (k *Key) indexUpdates(withPending bool) *updateIndex {
	u := &updateIndex{firstUnknownValue: math.MaxInt64, allEffectsKnown: true, lastToEnd: make([]int32, k.view.N)}
	var writers []int32
	valueCount := k.initial + 1
	for x := range int32(k.view.N) {
		valueCount = max(valueCount, k.valueRead[x]+1, k.valueWritten[x]+1)
		switch {
		case !k.isUpdate(x), k.view.Info[x] && !withPending:
		case k.valueWritten[x] < 0:
			u.firstUnknownValue = min(u.firstUnknownValue, k.begin[x])
			u.allEffectsKnown = false
		case k.view.Info[x]:
			writers = append(writers, x)
		case k.valueRead[x] >= 0 && k.tokens.Demand(x) < 0:
			// A compare-and-set whose result does not say whether it succeeded.
			writers = append(writers, x)
			u.allEffectsKnown = false
		default:
			writers = append(writers, x)
			u.effective.writes = append(u.effective.writes, x)
		}
	}
	u.effective.prepare(k.begin, k.end)
	order.SortBy(writers, k.begin)
	u.byValue = algo.Group(int(valueCount), writers, func(w int32) int32 { return k.valueWritten[w] })
	last := int32(-1)
	for _, w := range u.byValue.All {
		if last < 0 || k.valueWritten[last] != k.valueWritten[w] || k.end[last] < k.end[w] {
			last = w
		}
		u.lastToEnd[w] = last
	}
	return u
}

// measureByValues measures each read against its candidate that ends last, and fills in source and
// freshest. The candidates are the updates that write the value read and do not follow the read,
// and the initial state if it may have that value. A write that begins after the latest of their
// ends follows them all. Without withPending, pending updates are no candidates.
func (k *Key) measureByValues(withPending bool) {
	u := k.indexUpdates(withPending)
	k.freshest = slices.Repeat([]int32{initialSource}, k.view.N)
	for x, value := range k.valueRead {
		if value < 0 || k.Reads[x].Sight == Unanswered {
			continue
		}
		writers := u.byValue.Of(value)
		// If its only candidate is the initial value, the read saw no write at all.
		q := readQuery{read: int32(x), after: math.MinInt64}
		candidates := sort.Search(len(writers), func(i int) bool { return k.begin[writers[i]] > k.end[x] })
		if candidates > 0 {
			k.freshest[x] = u.lastToEnd[writers[candidates-1]]
			q.after = k.end[k.freshest[x]]
		}
		if k.initial < 0 || k.initial == value {
			candidates++
		}
		if u.allEffectsKnown && candidates == 1 && k.freshest[x] != q.read {
			k.source[x] = k.freshest[x]
		}
		switch {
		case !k.view.Read[x]:
		case u.firstUnknownValue <= k.end[x] && (candidates == 0 || k.firstMissed(&u.effective, q) >= 0):
			// The read looks wrong or stale, but an update of unknown effect may have written its
			// value.
			k.Reads[x] = Read{Sight: Unsettled}
		case candidates == 0:
			k.Reads[x] = Read{Sight: Unwritten}
		default:
			k.Reads[x] = Read{Sight: Measured, Ambiguous: candidates > 1}
			k.measureTime(&u.effective, q)
		}
	}
	k.measureVersions(u.effective)
}

// Session raises the lags with the clock c of session order. That adds to real time only where
// times are equal, or within the clock error.
func (k *Key) Session(c *order.Clock) {
	k.session = c
	k.measureByClock(c)
}

// Sightings raises the lags with what the operations show of each other's sources. A write has taken effect when an
// operation that saw it returns, even if the write itself is slow or pending. Any write that begins after that is
// newer.
func (k *Key) Sightings() {
	effectiveBy := slices.Clone(k.end)
	for x, w := range k.source {
		if w >= 0 && !k.view.Info[x] {
			effectiveBy[w] = min(effectiveBy[w], k.end[x])
		}
	}
	k.measureByClock(&order.Clock{In: k.begin, Out: effectiveBy})
}

// Hint raises the lags with a clock c of hints. A read that has a hint counts as measured, unless
// nobody wrote its value.
func (k *Key) Hint(c *order.Clock) {
	k.hint = cmp.Or(k.hint, c)
	for x := range int32(k.view.N) {
		if r := &k.Reads[x]; k.view.Read[x] && r.Sight != Unwritten && groupOf(c, x) >= 0 &&
			c.Out[x] != order.OutNever {
			r.Sight = Measured
			r.Ambiguous = false
		}
	}
	k.measureByClock(c)
}

// measureByClock counts as missed the writes that follow a read on the clock c, or follow its
// source.
func (k *Key) measureByClock(c *order.Clock) {
	groups := map[int32]*writeIndex{}
	for _, w := range k.completedUpdates {
		g := groupOf(c, w)
		if groups[g] == nil {
			groups[g] = &writeIndex{}
		}
		groups[g].writes = append(groups[g].writes, w)
	}
	delete(groups, -1)
	for _, l := range groups {
		l.prepare(c.In, k.end)
	}
	for r := range int32(k.view.N) {
		if k.Reads[r].Sight != Measured {
			continue
		}
		q := readQuery{read: r, after: order.OutNever}
		var index *writeIndex
		// The read's own place on the clock counts, unless that of its source is earlier in the
		// same group.
		source := k.source[r]
		isFalse := k.SkipsFalsePlaces && source >= 0 && groupOf(c, source) == groupOf(c, r) && c.Out[r] < c.In[source]
		for _, x := range [2]int32{source, r} {
			if x < 0 || c.Out[x] == order.OutNever || x == r && isFalse {
				continue
			}
			if l := groups[groupOf(c, x)]; l != nil && (l != index || c.Out[x] < q.after) {
				q.after = c.Out[x]
				index = l
			}
		}
		if index != nil {
			k.measureTime(index, q)
		}
	}
	for _, l := range groups {
		k.measureVersions(*l)
	}
}

// groupOf returns the group of x on a clock, or -1 if x is in none, and so is not ordered by the
// clock.
func groupOf(c *order.Clock, x int32) int32 { return max(c.GroupOf(x), -1) }

// writeIndex holds completed writes in the order of their places on one clock. It answers
// readQuery.
type writeIndex struct {
	// place has, by operation, the begin of its interval on that clock.
	place []int64
	// writes are sorted by place.
	writes []int32
	// firstToEnd has, for each index i, the write among writes[i:] that ends first in real time.
	firstToEnd []int32
	// stale has the queries that found a missed write.
	stale []readQuery
}

// readQuery asks which writes a read missed, given that it saw no write whose place is greater than
// after.
type readQuery struct {
	read  int32
	after int64
}

// prepare sorts the writes by place, and fills in firstToEnd. end has their ends in real time.
func (l *writeIndex) prepare(place, end []int64) {
	order.SortBy(l.writes, place)
	l.place = place
	l.firstToEnd = slices.Clone(l.writes)
	for i := len(l.writes) - 2; i >= 0; i-- {
		if end[l.firstToEnd[i+1]] < end[l.writes[i]] {
			l.firstToEnd[i] = l.firstToEnd[i+1]
		}
	}
}

// firstUnseen returns the index of the first write that the read of q cannot have seen.
func (l *writeIndex) firstUnseen(q readQuery) int {
	return sort.Search(len(l.writes), func(i int) bool { return l.place[l.writes[i]] > q.after })
}

// firstMissed returns, among the writes of l that the read of q missed, the one that returned
// first, or -1.
func (k *Key) firstMissed(l *writeIndex, q readQuery) int32 {
	if i := l.firstUnseen(q); i < len(l.writes) && k.end[l.firstToEnd[i]] < k.begin[q.read] {
		return l.firstToEnd[i]
	}
	return -1
}

// measureTime raises the lag in time of the read of q. If the read is stale, it keeps q for
// measureVersions.
func (k *Key) measureTime(l *writeIndex, q readQuery) {
	if w := k.firstMissed(l, q); w >= 0 {
		k.Reads[q.read].Time = max(k.Reads[q.read].Time, k.timeBetween(w, q.read))
		l.stale = append(l.stale, q)
	}
}

func (k *Key) timeBetween(w, r int32) int64 { return TimeBetween(k.view, k.begin, k.end, w, r) }

// TimeBetween returns the nanoseconds from the return of w to the call of r, less the clock error.
// It is 0 in a history without times. begin and end are the columns of the clock of real time.
func TimeBetween(v *history.View, begin, end []int64, w, r int32) int64 {
	switch {
	case v.Untimed:
		return 0
	case v.Order == history.ByLine:
		// The order of the records is the clock here, so begin and end are not times. Invoke and Return
		// are the recorded ones.
		return max(0, v.Invoke[r]-v.Return[w])
	}
	return (begin[r] - end[w]) >> 2 // the clock has four steps to the nanosecond
}

// measureVersions raises the lags in versions of the stale reads of l. It sweeps through real time.
// Each write is entered at its end into a Fenwick tree (algo.Sums) that is indexed by place. At the
// call of a read, the tree tells how many of the entered writes lie beyond what the read saw.
func (k *Key) measureVersions(l writeIndex) {
	if len(l.stale) == 0 {
		return
	}
	k.staleIndexes = append(k.staleIndexes, l)
	queries := algo.Identity(len(l.stale))
	entering := algo.Identity(len(l.writes))
	calls := algo.Map(l.stale, func(q readQuery) int64 { return k.begin[q.read] })
	ends := algo.Map(l.writes, func(w int32) int64 { return k.end[w] })
	order.SortBy(queries, calls)
	order.SortBy(entering, ends)
	sums := make(algo.Sums, len(entering))
	entered := 0
	for _, i := range queries {
		for ; entered < len(entering) && ends[entering[entered]] < calls[i]; entered++ {
			sums.Add(int(entering[entered]), 1)
		}
		r := &k.Reads[l.stale[i].read]
		r.Versions = max(r.Versions, int32(entered)-sums.Below(l.firstUnseen(l.stale[i])))
	}
}

// missedWrites lists the writes that a read certainly missed, in the order of their returns.
func (k *Key) missedWrites(read int32) []int32 {
	isMissed := make([]bool, k.view.N)
	for _, l := range k.staleIndexes {
		for _, q := range l.stale {
			if q.read != read {
				continue
			}
			for _, w := range l.writes[l.firstUnseen(q):] {
				isMissed[w] = isMissed[w] || k.end[w] < k.begin[read]
			}
		}
	}
	return algo.Filter(k.completedUpdates, func(w int32) bool { return isMissed[w] })
}

// greatestLag returns the greatest lag in time and the greatest lag in versions, which may be of
// different reads.
func (k *Key) greatestLag() (l history.Lag) {
	for _, r := range k.Reads {
		l = maxLag(l, r.Lag())
	}
	return l
}

// maxLag returns the maximum of each field.
func maxLag(a, b history.Lag) history.Lag {
	return history.Lag{Time: max(a.Time, b.Time), Versions: max(a.Versions, b.Versions)}
}
