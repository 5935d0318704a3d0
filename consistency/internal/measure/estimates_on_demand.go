package measure

// This file is estimates.go for a model with keys on demand. A read misses only the writes that change a key which it
// has read. The replay credits each read with the freshest state that fits its result and its hints.

import (
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
	"pinyon/internal/ondemand"
)

// everyKey stands for the keys of a listing.
const everyKey = -1

// serviceReplay goes through a legal order of the operations of a service.
type serviceReplay struct {
	view     *history.View
	hard     []order.Source
	service  *ondemand.Service
	hasTimes bool
	// a precedes b in real time if end[a] < begin[b].
	begin, end []int64

	state int32
	// readers has, by key, the reads that a later write of that key may concern. Some no longer read it.
	readers map[int32][]*placedRead
	reads   []*placedRead
}

// placedRead is a read that the replay has passed.
type placedRead struct {
	op   int32
	keys []int32
	lag  Age
	// isPinned says that hard order puts the read before a write that the replay has passed.
	isPinned bool
	// lastWrite is the last write that has been compared with the read, or -1.
	lastWrite int32
}

// estimateService is estimateKey for keys on demand.
func (m *lagMeasurement) estimateService(witness []int32) (greatest Age) {
	v := m.question.View
	clock := order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
	m.budget.Run(func() {
		r := &serviceReplay{
			view:     v,
			hard:     m.question.Rules.Hard,
			service:  spec.ServiceOf(m.question.PlainMachines(m.budget.Context(), v)()),
			hasTimes: m.NoTimes == "",
			begin:    clock.In,
			end:      clock.Out,
			readers:  map[int32][]*placedRead{},
		}
		if !r.follow(witness) {
			return
		}
		for _, read := range r.reads {
			greatest.Time = max(greatest.Time, read.lag.Time)
			greatest.Versions = max(greatest.Versions, read.lag.Versions)
			if m.needsEstimate(read.op) {
				m.estimates[read.op] = lesser(m.estimates[read.op], read.lag)
			}
		}
	})
	return greatest
}

// follow finds the lag of each read. An order does not say which choices the model has made, so it takes the first of
// each, and reports false if a later result contradicts that.
func (r *serviceReplay) follow(witness []int32) bool {
	// earliestEnd has, by index, the earliest end of a write from there on.
	earliestEnd := slices.Repeat([]int64{order.OutNever}, len(witness)+1)
	for i, op := range slices.Backward(witness) {
		earliestEnd[i] = earliestEnd[i+1]
		if !r.view.Read[op] {
			earliestEnd[i] = min(earliestEnd[i], r.end[op])
		}
	}
	for i, op := range witness {
		step := r.service.Step(r.service.ValuesIn(r.state), op)
		if len(step.Next) == 0 {
			return false
		}
		if r.view.Read[op] {
			read := &placedRead{op: op, lastWrite: -1}
			r.reads = append(r.reads, read)
			r.credit(read, step)
			continue
		}
		changes := slices.Clone(step.Next[0])
		r.state = r.service.After(r.state, changes)
		for _, change := range changes {
			r.compareReaders(change.Key, op, earliestEnd[i])
			r.compareReaders(everyKey, op, earliestEnd[i])
		}
	}
	return true
}

// credit notes that a read fits the current state, with this step.
func (r *serviceReplay) credit(read *placedRead, step *ondemand.Step) {
	keys := slices.Clone(step.Read)
	if step.ReadsAll {
		keys = []int32{everyKey}
	}
	for _, key := range keys {
		if !slices.Contains(read.keys, key) {
			r.readers[key] = append(r.readers[key], read)
		}
	}
	read.keys = keys
	read.lag = Age{Sight: Measured}
}

// compareReaders updates the lags of the readers of a key that a write has just changed. earliestEnd is that of this
// write and the later ones.
func (r *serviceReplay) compareReaders(key, write int32, earliestEnd int64) {
	r.readers[key] = slices.DeleteFunc(r.readers[key], func(read *placedRead) bool {
		mayMissMore := earliestEnd < r.begin[read.op]
		mayGetFresher := read.lag.Versions > 0 && !read.isPinned
		return !mayMissMore && !mayGetFresher || !slices.Contains(read.keys, key)
	})
	for _, read := range r.readers[key] {
		if read.lastWrite != write {
			read.lastWrite = write
			r.compare(read, write)
		}
	}
}

// compare moves a read behind a write if it fits there, and otherwise counts the write if the read has missed it.
func (r *serviceReplay) compare(read *placedRead, write int32) {
	if _, precedes := levels.Edge(r.hard, read.op, write); precedes {
		read.isPinned = true
	}
	if !read.isPinned {
		step := &ondemand.Step{}
		spec.Speculate(func() { step = r.service.Step(r.service.ValuesIn(r.state), read.op) })
		if len(step.Next) > 0 {
			r.credit(read, step)
			return
		}
	}
	if r.end[write] < r.begin[read.op] {
		read.lag.Versions++
		if r.hasTimes {
			read.lag.Time = max(read.lag.Time, lag.TimeBetween(r.view, r.begin, r.end, write, read.op))
		}
	}
}
