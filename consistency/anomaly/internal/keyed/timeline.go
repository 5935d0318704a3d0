package keyed

// This file has the Timeline. It begins with the longest legal order. A cause needs later results as its evidence, so
// the timeline goes on past the failure in an order that is only a guess, and only as far as it is asked to.

import (
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// History is the input of a Timeline.
type History struct {
	View *history.View
	// Service has the operations of the View, then the same again without their results, and then the failed ones.
	Service *ondemand.Service
	// HasChoices says that a step may have several outcomes.
	HasChoices bool
	// AcceptsEditedValues says that the values are JSON, and that the model accepts one that is made from parts of
	// others.
	AcceptsEditedValues bool
	// FailedCalls has the time of each failed operation, on the clock of View.Call.
	FailedCalls []int64
	// Precedes reports whether b must follow a, if the two touch the same key.
	Precedes func(a, b int32) bool
	// KnownStep returns the step that an operation has in the legal order, with one outcome. If it is nil, the model is
	// asked for those steps.
	KnownStep func(op int32) *ondemand.Step
	// MaxLaterCalls limits the calls that are stepped after the longest order.
	MaxLaterCalls int
	Stopped       func() bool
}

// Timeline is one order of the calls, with the values of all keys at each point of it. The number of an entry also
// stands for the point just before that entry.
type Timeline struct {
	History
	entries []entry
	failure int32   // the number of entries that the longest order has
	entryOf []int32 // by operation, or -1
	keys    []keyRecord
	// isListing says, by the name of an operation, that a read with this name has read more than maxReadKeys keys. Such
	// reads are left out, since their steps alone would cost as much as all keys for each call.
	isListing []bool

	later   []int32 // the completed calls that the timeline has not tried yet, sorted by their calls
	waiting []int32 // those that it has tried, and that the model has refused so far
}

// maxReadKeys is the most keys that a read may have without counting as a listing.
const maxReadKeys = 64

// entry is a call in the timeline.
type entry struct {
	op      int32
	read    []int32
	written []int32
	changed []int32 // the keys of written that got another value
	// latestCall is the greatest View.Call of this entry and the earlier ones that changed a key.
	latestCall int64
	// isRefused says that the recorded result does not fit. The entry has the effect of the model's own result.
	isRefused bool
	readsAll  bool
}

// keyRecord is what the timeline has for one key.
type keyRecord struct {
	touches []int32 // the entries that read or write it
	changes []int32 // the entries that change it
	values  []int32 // after each of changes
}

// NewTimeline replays a legal order. If it is stopped, the timeline ends early.
func NewTimeline(h History, legal []int32) *Timeline {
	v := h.View
	t := &Timeline{History: h, entryOf: slices.Repeat([]int32{-1}, v.N), isListing: make([]bool, len(v.FName))}
	var outcomes map[int]int
	stepOf := h.KnownStep
	if stepOf == nil {
		stepOf = t.step
		if h.HasChoices {
			outcomes = h.Service.Outcomes(legal)
		}
	}
	for i, op := range legal {
		if h.Stopped() {
			break
		}
		if t.isLeftOut(op) {
			continue
		}
		if step := stepOf(op); len(step.Next) > outcomes[i] {
			t.add(op, step, step.Next[outcomes[i]])
		} else { // the level may let a read see an older state than the one at its place
			t.addRefused(op)
		}
	}
	t.failure = t.end()
	t.later = slices.DeleteFunc(algo.Identity(v.N), func(op int32) bool { return v.Info[op] || t.entryOf[op] >= 0 })
	t.later = slices.DeleteFunc(t.later, t.isLeftOut)
	order.SortBy(t.later, v.Call)
	t.later = t.later[:min(len(t.later), h.MaxLaterCalls)]
	return t
}

func (t *Timeline) end() int32 { return int32(len(t.entries)) }

func (t *Timeline) isRead(op int32) bool { return t.View.Read != nil && t.View.Read[op] }

func (t *Timeline) isLeftOut(op int32) bool { return t.isRead(op) && t.isListing[t.View.F[op]] }

// record returns the record of a key, which is valid until the next call.
func (t *Timeline) record(key int32) *keyRecord {
	for int(key) >= len(t.keys) {
		t.keys = append(t.keys, keyRecord{})
	}
	return &t.keys[key]
}

// before returns the entries of an ascending list that come before a point.
func before(entries []int32, point int32) []int32 {
	count, _ := slices.BinarySearch(entries, point)
	return entries[:count]
}

// valuesAt returns the values of the keys at a point.
func (t *Timeline) valuesAt(point int32) ondemand.Values {
	return func(key int32) int32 {
		r := t.record(key)
		if count := len(before(r.changes, point)); count > 0 {
			return r.values[count-1]
		}
		return t.Service.Initial(key)
	}
}

// pointAt returns the first point after which a call that began later than a time changes a key.
func (t *Timeline) pointAt(time int64) int32 {
	return int32(sort.Search(len(t.entries), func(i int) bool { return t.entries[i].latestCall > time }))
}

// tryStep takes a step with values that no legal order need have. If the model fails there, the step is illegal.
func (t *Timeline) tryStep(values ondemand.Values, op int32) *ondemand.Step {
	step := &ondemand.Step{}
	spec.Speculate(func() { step = t.Service.Step(values, op) })
	return step
}

func (t *Timeline) isLegal(values ondemand.Values, op int32) bool {
	return len(t.tryStep(values, op).Next) > 0
}

// step takes the step of op at the end of the timeline.
func (t *Timeline) step(op int32) *ondemand.Step { return t.tryStep(t.valuesAt(t.end()), op) }

// add appends an entry for op, with the keys that step has read.
func (t *Timeline) add(op int32, step *ondemand.Step, changes []ondemand.Change) *entry {
	point := t.end()
	e := entry{op: op, read: slices.Clone(step.Read), readsAll: step.ReadsAll, latestCall: order.InNever}
	if point > 0 {
		e.latestCall = t.entries[point-1].latestCall
	}
	for _, c := range changes {
		e.written = append(e.written, c.Key)
		if c.Value != t.valuesAt(point)(c.Key) {
			r := t.record(c.Key)
			r.changes = append(r.changes, point)
			r.values = append(r.values, c.Value)
			e.changed = append(e.changed, c.Key)
			e.latestCall = max(e.latestCall, t.View.Call[op])
		}
	}
	for _, key := range e.keys() {
		if r := t.record(key); len(r.touches) == 0 || r.touches[len(r.touches)-1] != point {
			r.touches = append(r.touches, point)
		}
	}
	if t.isRead(op) && e.isListing() {
		t.isListing[t.View.F[op]] = true
	}
	t.entryOf[op] = point
	t.entries = append(t.entries, e)
	return &t.entries[point]
}

// keys returns those that e reads by name or writes. A key may be in the list twice.
func (e *entry) keys() []int32 { return slices.Concat(e.read, e.written) }

func (e *entry) touches(key int32) bool { return !e.ignores(key) || slices.Contains(e.written, key) }

// ignores reports whether e does not read a key.
func (e *entry) ignores(key int32) bool { return !e.readsAll && !slices.Contains(e.read, key) }

func (e *entry) isListing() bool { return e.readsAll || len(e.read) > maxReadKeys }

// addRefused appends an entry for a call whose result does not fit.
func (t *Timeline) addRefused(op int32) {
	refusal := *t.step(op)
	refusal.Read = slices.Clone(refusal.Read)
	var changes []ondemand.Change
	if !t.isRead(op) {
		if next := t.step(op + int32(t.View.N)).Next; len(next) > 0 {
			changes = next[0]
		}
	}
	t.add(op, &refusal, changes).isRefused = true
}

// advance continues the timeline by about one call, and returns false if it cannot. Each call takes effect as soon as
// its result fits, and at its return if it never does.
func (t *Timeline) advance() bool {
	if len(t.later) == 0 && len(t.waiting) == 0 || t.Stopped() {
		return false
	}
	hasReturned := func(op int32) bool { return len(t.later) == 0 || t.View.Ret[op] < t.View.Call[t.later[0]] }
	count := t.end()
	if i := slices.IndexFunc(t.waiting, hasReturned); i >= 0 {
		t.addRefused(t.waiting[i])
		t.waiting = slices.Delete(t.waiting, i, i+1)
	} else {
		t.prefetch()
		op := t.later[0]
		t.later = t.later[1:]
		if t.entryOf[op] < 0 && !t.isLeftOut(op) && !t.addIfLegal(op) {
			t.waiting = append(t.waiting, op)
		}
	}
	// The loop also visits the entries that it adds.
	for point := count; point < t.end(); point++ {
		if len(t.entries[point].changed) > 0 {
			t.waiting = slices.DeleteFunc(t.waiting, func(op int32) bool { return t.isLeftOut(op) || t.addIfLegal(op) })
		}
	}
	return true
}

// prefetch announces the steps of the next calls, once for each batch of them, as if each came next.
func (t *Timeline) prefetch() {
	const batch = 64
	if t.Service.Prefetch == nil || len(t.later)%batch != 0 {
		return
	}
	values := t.valuesAt(t.end())
	ops := slices.DeleteFunc(slices.Clone(t.later[:batch]), t.isLeftOut)
	t.Service.Prefetch(algo.Map(ops, func(op int32) ondemand.Request {
		return ondemand.Request{Values: values, Op: op}
	}))
}

func (t *Timeline) addIfLegal(op int32) bool {
	step := t.step(op)
	if len(step.Next) > 0 {
		t.add(op, step, step.Next[0])
	} else if t.isRead(op) && (step.ReadsAll || len(step.Read) > maxReadKeys) {
		t.isListing[t.View.F[op]] = true
	}
	return len(step.Next) > 0
}

// advancePast continues the timeline until it has tried all calls that began up to a time.
func (t *Timeline) advancePast(time int64) {
	isDue := func(op int32) bool { return t.View.Call[op] <= time }
	for len(t.later) > 0 && isDue(t.later[0]) || slices.ContainsFunc(t.waiting, isDue) {
		if !t.advance() {
			return
		}
	}
}

// Refuses reports whether the model refuses op after the longest order.
func (t *Timeline) Refuses(op int32) bool { return !t.isLegal(t.valuesAt(t.failure), op) }

// AcceptsAny reports whether the model accepts one of some calls at its place in the timeline, which it continues to
// get there.
func (t *Timeline) AcceptsAny(ops []int32) bool {
	const mostTested = 200 // of the calls that have no entry, such as pending ones
	tested := 0
	return slices.ContainsFunc(ops, func(op int32) bool {
		t.advancePast(t.View.Call[op])
		if point := t.entryOf[op]; point >= 0 {
			return !t.entries[point].isRefused
		}
		tested++
		return tested <= mostTested && t.isLegal(t.valuesAt(t.pointOf(op)), op)
	})
}

// confirms reports whether the result of an entry shows that a key had the value which the timeline gives it. A model
// does not say so, but then it refuses that result with each of the other values that the key has had around that time.
func (t *Timeline) confirms(point, key int32) bool {
	const testedValues = 6
	e := &t.entries[point]
	if t.View.Info[e.op] || e.isRefused || !slices.Contains(e.read, key) {
		return false
	}
	values := t.valuesAt(point)
	changes := before(t.record(key).changes, max(point, t.failure))
	earlier := len(before(changes, point))
	// These points are just before the earlier changes, and just after the later ones.
	others := slices.Clone(changes[max(0, earlier-testedValues):earlier])
	for _, change := range changes[earlier:min(len(changes), earlier+testedValues)] {
		others = append(others, change+1)
	}
	return !slices.ContainsFunc(others, func(other int32) bool {
		then := t.valuesAt(other)
		return then(key) != values(key) && t.isLegal(replacing(values, []int32{key}, then), e.op)
	})
}

// lastConfirmation returns the last entry before a point that confirms a key, or -1 if it finds none.
func (t *Timeline) lastConfirmation(point, key int32) int32 {
	const mostTested = 200
	touches := before(t.record(key).touches, point)
	for _, touch := range slices.Backward(touches[max(0, len(touches)-mostTested):]) {
		if t.confirms(touch, key) {
			return touch
		}
	}
	return -1
}

// replacing returns values in which some keys have other values instead.
func replacing(values ondemand.Values, keys []int32, others ondemand.Values) ondemand.Values {
	keys = algo.Sorted(keys) // a listing asks for every key, and a call may have changed them all
	return func(key int32) int32 {
		if _, isReplaced := slices.BinarySearch(keys, key); isReplaced {
			return others(key)
		}
		return values(key)
	}
}
