package staleness

// This file finds legal orders of one key in which reads may be late, and measures the reads in them. It needs nothing
// of a model but its steps.

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// The spare work of the checks that measure a lag; see ForDetail.
const (
	// lagWork also decides which read is shown, since one with a great lag in the first order may have none in another.
	lagWork = 32_000_000
	// boundedLagWork takes its place under a bound on staleness, where it matters most that the bound was broken.
	boundedLagWork = 6_000_000
	// sampleWork is for the one check that tells whether lag is worth a closer look.
	sampleWork = 8_000_000
	// recountWork is for a read whose missed writes a pattern has counted already. The checks seldom find more.
	recountWork = 1_500_000
)

// workForLag returns the spare work for making the lag of one read exact.
func workForLag(e *cores.Explorer) int64 {
	if bound, _ := e.Case.Level.StalenessBound(); bound != nil {
		return boundedLagWork
	}
	return lagWork
}

// anyLag is the level at which writes follow real time, and a read may see any earlier state.
var anyLag = withinVersions(math.MaxInt32)

func withinVersions(n int64) consistency.Level {
	level, _ := consistency.MaxStaleness(strconv.FormatInt(n, 10))
	return level
}

func withinTime(nanoseconds int64) consistency.Level {
	level, _ := consistency.MaxStaleness(time.Duration(nanoseconds).String())
	return level
}

// canMeasure reports whether the history has what it takes to check it with late reads.
func canMeasure(e *cores.Explorer) bool {
	v := e.View
	return !e.IsUnexamined && e.HasOneOrder && e.Case.Finds == nil && !e.Subject.Transactional && e.Case.MaxWork == 0 &&
		v.Read != nil && !v.NoRealTime() && !v.Clock().ByNode()
}

// CheckWithAnyLag checks a core in which reads may see any earlier state. It gives up early, with the verdict unknown.
func CheckWithAnyLag(e *cores.Explorer, c cores.Core) *spec.Verdict {
	if !canMeasure(e) {
		return &spec.Verdict{Kind: spec.Unknown}
	}
	return e.CheckBrieflyAt(anyLag, c)
}

// lateOrder is a legal order of one key, in which writes follow real time.
type lateOrder struct {
	e        *cores.Explorer
	ops      []int32 // as positions in the scope
	place    []int32 // by position in the scope: the index in ops
	realTime *order.Clock
	states   []int32 // before each of ops, and after the last
	step     func(state, x int32) (next int32, isLegal bool)
	// keysAt returns the keys that a read reads or a write changes, in one of the states. Without keys on demand,
	// that is always the one key of the order.
	keysAt func(place int, x int32) []string
}

// findOrder checks a set of operations of one key at a level. It returns their order, or nil unless they pass.
func findOrder(e *cores.Explorer, level consistency.Level, ops []int32) (*lateOrder, spec.Kind) {
	verdict := e.CheckAt(level, cores.Core{Ops: ops})
	if verdict.Kind != spec.Consistent || len(verdict.Parts) != 1 || len(verdict.Parts[0].Witness) == 0 {
		return nil, verdict.Kind
	}
	o := &lateOrder{
		e:        e,
		ops:      algo.Map(verdict.Parts[0].Witness, func(at int32) int32 { return ops[at] }),
		realTime: order.RealTime(e.View, order.Span{})[0].Relation.(*order.Clock),
	}
	o.place = order.Places(o.ops, e.View.N)
	own := e.Subject.Machine(e.Context, e.View.Slice(ops), false)
	if service := spec.ServiceOf(own); service != nil {
		o.stepByKeys(service, verdict.Parts[0].Witness)
	} else {
		machine := spec.Deterministic(own)
		o.step = func(state, x int32) (next int32, isLegal bool) {
			spec.Speculate(func() { next, isLegal = machine.Step(state, opset.IndexOf(ops, x)) })
			return next, isLegal
		}
		onlyKey := []string{e.View.KeyName[e.View.Key[ops[0]]]}
		o.keysAt = func(int, int32) []string { return onlyKey }
		o.states = []int32{machine.Init(e.View.Key[ops[0]])}
	}
	for i, x := range o.ops {
		next, isLegal := o.step(o.states[i], x)
		if !isLegal { // the check has used another machine, as for an unknown initial state
			return nil, verdict.Kind
		}
		o.states = append(o.states, next)
	}
	return o, verdict.Kind
}

// stepByKeys sets step, keysAt and the first state for a model with keys on demand. witness is o.ops as the service
// numbers them. Each write gets one outcome, since sets of states would multiply the choices of all keys.
func (o *lateOrder) stepByKeys(service *ondemand.Service, witness []int32) {
	var outcomes map[int]int
	spec.Speculate(func() { outcomes = service.Outcomes(witness) })
	stepOf := func(state, x int32) (step *ondemand.Step, changes []ondemand.Change) { // step is nil if x is illegal
		spec.Speculate(func() { step = service.Step(service.ValuesIn(state), witness[o.place[x]]) })
		if step == nil || len(step.Next) == 0 {
			return nil, nil
		}
		return step, step.Next[min(outcomes[int(o.place[x])], len(step.Next)-1)]
	}
	o.states = []int32{ondemand.InitialState}
	o.step = func(state, x int32) (next int32, isLegal bool) {
		step, changes := stepOf(state, x)
		return service.After(state, changes), step != nil
	}
	o.keysAt = func(place int, x int32) []string {
		step, changes := stepOf(o.states[place], x)
		if step != nil && !o.e.IsUpdate(x) {
			return algo.Map(service.KeysRead(step), service.Name)
		}
		return algo.Map(changes, func(c ondemand.Change) string { return service.Name(c.Key) })
	}
}

// isBefore reports whether a returned before b was called.
func (o *lateOrder) isBefore(a, b int32) bool { return o.realTime.Out[a] < o.realTime.In[b] }

// unusedPending returns the pending updates of the pool that o leaves out, or places after all results.
func (o *lateOrder) unusedPending() []int32 {
	end := len(o.ops)
	for end > 0 && !o.e.Completed(o.ops[end-1]) {
		end--
	}
	pending := algo.Filter(o.e.Pool, func(x int32) bool { return o.e.IsUpdate(x) && !o.e.Completed(x) })
	return opset.Without(pending, opset.Union(o.ops[:end]))
}

// sighting is a read at the last place of an order at which its result is right.
type sighting struct {
	read   int32
	unseen []int32 // the rest of the order
	missed []int32 // those of unseen that are writes of its key, and returned before the read was called
	lag    history.Lag
	key    string // only with keys on demand: that of the oldest missed write
}

// sightingOf moves a read as far towards the end of the order as it can go. A search places it as early as it can.
func (o *lateOrder) sightingOf(read int32) sighting {
	e := o.e
	first := int(o.place[read]) + 1
	mustFollow := func(x int32) bool { return !e.View.Read[x] && o.isBefore(read, x) || hintsOrder(e, read, x) }
	// A read that rules out some states of a nondeterministic model must stay where it is.
	mayMove := o.states[first-1] == o.states[first]
	at := first
	for mayMove && at < len(o.ops) && !mustFollow(o.ops[at]) {
		at++
	}
	for refused := int32(-1); o.states[at] != o.states[first]; at-- {
		if o.states[at] == refused {
			continue
		}
		if next, isLegal := o.step(o.states[at], read); isLegal && next == o.states[at] {
			break
		}
		refused = o.states[at]
	}
	s := sighting{read: read, unseen: o.ops[at:]}
	s.missed = algo.Filter(s.unseen, func(w int32) bool { return e.View.MakesVersion(w) && o.isBefore(w, read) })
	s.missed = onStalestKey(e, read, s.missed)
	if e.Subject.OnDemand {
		s.key, s.missed = o.stalestKey(s)
	}
	s.lag.Versions = int64(len(s.missed))
	if len(s.missed) > 0 {
		oldest := slices.MinFunc(s.missed, e.ByReturn)
		s.lag.Time = time.Duration(lag.TimeBetween(e.View, o.realTime.In, o.realTime.Out, oldest, read))
	}
	return s
}

// keysOf is keysAt for an operation at its own place.
func (o *lateOrder) keysOf(x int32) []string { return o.keysAt(int(o.place[x]), x) }

// byKeyOfRead returns, for each key of a read, those of the writes that change it.
func (o *lateOrder) byKeyOfRead(seen sighting, writes []int32) map[string][]int32 {
	byKey := map[string][]int32{}
	for _, key := range o.keysAt(len(o.ops)-len(seen.unseen), seen.read) {
		byKey[key] = nil
	}
	for _, write := range writes {
		for _, key := range o.keysOf(write) {
			if earlier, isRead := byKey[key]; isRead {
				byKey[key] = append(earlier, write)
			}
		}
	}
	return byKey
}

// stalestKey returns the key of a read that has the oldest of the missed writes, and the missed writes of that key.
func (o *lateOrder) stalestKey(seen sighting) (key string, missed []int32) {
	byKey := o.byKeyOfRead(seen, seen.missed)
	for _, write := range o.e.Returns(seen.missed) {
		for _, key := range o.keysOf(write) {
			if byKey[key] != nil {
				return key, byKey[key]
			}
		}
	}
	return "", nil
}

// hintsOrder reports whether the hints put a directly before b.
func hintsOrder(e *cores.Explorer, a, b int32) bool {
	return slices.ContainsFunc(e.Hints.Hard, func(s order.Source) bool { return s.Precedes(a, b) })
}

// stalest returns the read with the greatest lag in time, or -1, and a bound in time that the order keeps.
func (o *lateOrder) stalest() (read int32, bound time.Duration) {
	v := o.e.View
	// due[i] is the earliest time at which a write of ops[i:] had returned or expired.
	due := slices.Repeat([]int64{math.MaxInt64}, len(o.ops)+1)
	for i, w := range slices.Backward(o.ops) {
		due[i] = due[i+1]
		if v.MakesVersion(w) && !v.Info[w] {
			due[i] = min(due[i], v.Return[w])
		} else if v.PendingExpires > 0 && v.Expires(w) {
			due[i] = min(due[i], v.Invoke[w]+int64(v.PendingExpires))
		}
	}
	lagAt := func(x int32, at int) time.Duration { return time.Duration(v.Invoke[x] - min(due[at], v.Invoke[x])) }
	lagAsPlaced := func(x int32) time.Duration { return lagAt(x, int(o.place[x])) }
	// Moving a read takes steps of the model, and only lowers its lag. So most reads need not be moved.
	reads := completedReads(o.e, o.ops)
	algo.Sort32StableFunc(reads, func(a, b int32) int { return cmp.Compare(lagAsPlaced(b), lagAsPlaced(a)) })
	read = -1
	for moved, x := range reads {
		if lagAsPlaced(x) <= bound || moved*len(o.ops) > cores.MaxPass {
			return read, max(bound, lagAsPlaced(x))
		}
		if late := lagAt(x, len(o.ops)-len(o.sightingOf(x).unseen)); late > bound {
			read = x
			bound = late
		}
	}
	return read, bound
}

func completedReads(e *cores.Explorer, ops []int32) []int32 {
	return algo.Filter(ops, func(x int32) bool { return e.View.Read[x] && e.Completed(x) })
}

// withWrites returns the set of some reads of one key, and of all updates of that key.
func withWrites(e *cores.Explorer, reads ...int32) []int32 {
	return opset.Union(reads, e.Updates[e.View.Key[reads[0]]])
}

// leastLag returns the lag that a read has in every order of the writes, whatever the other reads saw. It lowers the
// lag of s until the next smaller bound is violated. ok is false if a check stays undecided, or is refused
// because keys on demand take no bound in versions.
func leastLag(e *cores.Explorer, s sighting, spareWork int64) (least history.Lag, ok bool) {
	least = s.lag
	e = e.ForDetail(spareWork)
	lower := func(figure *int64, within func(int64) consistency.Level) bool {
		for *figure > 0 {
			o, kind := findOrder(e, within(*figure-1), withWrites(e, s.read))
			if o == nil {
				return kind == spec.Violation
			}
			*figure--
			found := o.sightingOf(s.read).lag
			least.Versions = min(least.Versions, found.Versions)
			least.Time = min(least.Time, found.Time)
		}
		return true
	}
	ok = lower(&least.Versions, withinVersions) && lower((*int64)(&least.Time), withinTime)
	return least, ok
}

// lagAmongAllWrites is leastLag for a read that has no order yet. The caller already knows that the read missed
// knownVersions, so ok is also false if it has missed no more than those in some order.
func lagAmongAllWrites(e *cores.Explorer, read int32, knownVersions int) (least history.Lag, ok bool) {
	if !canMeasure(e) || !e.View.Read[read] {
		return least, false
	}
	spareWork := workForLag(e)
	if knownVersions > 0 {
		spareWork = recountWork
	}
	o, _ := findOrder(e.ForDetail(spareWork), anyLag, withWrites(e, read))
	if o == nil {
		return least, false
	}
	s := o.sightingOf(read)
	if s.lag.Versions <= int64(knownVersions) {
		return least, false
	}
	return leastLag(e, s, spareWork)
}
