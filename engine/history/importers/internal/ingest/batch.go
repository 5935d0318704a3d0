package ingest

// This file lets the builder read a long log in batches of events, because all events of a file would take twice
// the memory of its history.
//
// How events are read depends on the whole file: who is a client, whether values have keys, and whether times can
// be used. So the builder assumes that the first batch decides these questions as the whole file would. If a later
// batch contradicts that, or if there is any error, the file is read again in one piece. So batches change neither
// the history nor the error.

import (
	"cmp"
	"errors"
	"maps"
	"strings"

	"pinyon/engine/history"
)

// batchSize is the number of events in a batch.
const batchSize = 4096

// errNeedsWhole stops an attempt to read a file in batches.
var errNeedsWhole = errors.New("the file must be read in one piece")

// decisions are what no batch after the first may change.
type decisions struct {
	indexed   bool // the events have their own numbers, in Jepsen's field :index
	timed     bool // the recorded times are used, and not the positions of events in the file
	keyed     bool // values have the form [key value]
	versioned bool // values have the form [version value]
	monotonic bool // the operations are those of Jepsen's workload monotonic
}

// BuildStream makes a history of the events that scan passes to emit. It calls scan a second time if reading in
// batches, or through a window that slides over the file's text (window.go), fails.
func BuildStream(src *Source, o *Options, rep *Report, scan func(emit func(*Event) error) error) (*history.Raw, error) {
	// Save the report, so that a second reading starts afresh. Dropped, a count of discarded fields, is its only
	// map.
	before := *rep
	before.Dropped = maps.Clone(rep.Dropped)
	b := NewBuilder(src, &EventList{}, o, rep)
	// Only tests set o.batch.
	h, err := b.consume(scan, cmp.Or(o.Batch, batchSize))
	if err == nil || !b.partial && src.window == nil {
		return h, err
	}
	if err := src.rewind(o); err != nil {
		return nil, err
	}
	*rep = before
	return NewBuilder(src, &EventList{}, o, rep).consume(scan, -1)
}

// consume runs scan and builds the history in batches of size events. A size of -1 means a single batch.
func (b *builder) consume(scan func(emit func(*Event) error) error, size int32) (*history.Raw, error) {
	err := scan(func(ev *Event) error {
		if b.events.N == size {
			b.partial = true
			if err := b.batch(); err != nil {
				return err
			}
			b.carryOpenCalls()
		}
		b.events.Add(*ev)
		return nil
	})
	if err != nil {
		return nil, err
	}
	// A log with only completions gets its calls invented (completions.go), which needs the whole file.
	if !b.partial {
		b.SupplyCalls()
	}
	return b.Finish()
}

// carryOpenCalls empties the batch, and saves the calls that are still in flight in b.carried.
func (b *builder) carryOpenCalls() {
	for i := range b.events.N {
		ev := b.events.At(i)
		if c := b.clients.get(ev.Process); c != nil && c.open >= 0 && c.call == b.base+i {
			// Copy the strings. The call may never return, and must not keep its part of the file's text in
			// memory.
			call := *ev
			call.F = strings.Clone(ev.F)
			call.Value = history.Literal(strings.Clone(string(ev.Value)))
			b.carried[c.call] = &call
		}
	}
	b.base += b.events.N
	b.events.reset()
}

// takeCall returns the event that invoked the client's open operation, from this batch or from b.carried. It may
// be called only once for each operation.
func (b *builder) takeCall(c *client) *Event {
	if c.call >= b.base {
		return b.events.At(c.call - b.base)
	}
	call := b.carried[c.call]
	delete(b.carried, c.call)
	return call
}

// checkNewProcess is called when a process is first seen, or first invokes something. It returns errNeedsWhole if
// earlier batches would have been read differently had they known the process: they took it for a bystander, or
// may have invented a clashing name.
//
// b.names has all process names in use. It is nil until the builder first has to invent a name, such as p#2 for a
// process p that continues after a pending operation.
func (b *builder) checkNewProcess(process history.Value) error {
	// If no event so far had a process, b.names holds only the empty value. Each operation then got a process of its
	// own, named 1, 2, ... (see nameless). Those names are not in b.names, so the new process might clash with one.
	if b.bystanders[process] || b.names[process] || len(b.names) == 1 {
		return errNeedsWhole
	}
	if b.names != nil {
		b.names[process] = true
	}
	return nil
}

// estimateOperations predicts the number of operations in the file from the calls in the first batch and the
// fraction of the file that was read. It adds 5% so that the history rarely has to grow.
func (b *builder) estimateOperations(calls int) int {
	if !b.partial {
		return calls
	}
	return int(1.05 * float64(calls) / b.src.progress())
}
