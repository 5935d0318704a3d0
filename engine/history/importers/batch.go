package importers

import (
	"cmp"
	"errors"
	"maps"
	"strings"

	"pinyon/engine/history"
)

// How events are read depends on the whole file: who is a client, whether values
// have keys, whether times can be used. But the events take twice the memory of the
// history, so a long file is built in batches, on the assumption that the first
// batch decides as the whole file would. If a later one contradicts it, or if there
// is any error, the file is read again in one piece. So batches change neither the
// history nor the error.

// batchSize is the number of events in a batch.
const batchSize = 4096

// errNeedsWhole stops an attempt to read a file in parts.
var errNeedsWhole = errors.New("the file must be read in one piece")

// decisions are what no batch after the first may change.
type decisions struct{ indexed, timed, keyed, versioned bool }

// buildStream is build for the events that scan emits. It may call scan twice.
func buildStream(src *source, o *Options, rep *Report, scan func(emit func(*event) error) error) (*history.Raw, error) {
	before := *rep
	before.Dropped = maps.Clone(rep.Dropped)
	b := newBuilder(src, &eventList{}, o, rep)
	h, err := b.consume(scan, cmp.Or(o.batch, batchSize))
	if err == nil || !b.partial && src.window == nil {
		return h, err
	}
	if err := src.rewind(o); err != nil {
		return nil, err
	}
	*rep = before
	return newBuilder(src, &eventList{}, o, rep).consume(scan, -1)
}

// consume builds a history in batches of the given size; -1 means a single one.
func (b *builder) consume(scan func(emit func(*event) error) error, size int32) (*history.Raw, error) {
	err := scan(func(ev *event) error {
		if b.events.n == size {
			b.partial = true
			if err := b.batch(); err != nil {
				return err
			}
			b.carry()
		}
		b.events.add(*ev)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !b.partial {
		b.supplyCalls()
	}
	return b.finish()
}

// carry empties the batch, keeping the calls that are still in flight.
func (b *builder) carry() {
	for i := range b.events.n {
		ev := b.events.at(i)
		if c := b.clients.get(ev.process); c != nil && c.open >= 0 && c.call == b.base+i {
			call := *ev // it may never return, and must not keep its part of the file alive
			call.f, call.value = strings.Clone(ev.f), history.Literal(strings.Clone(string(ev.value)))
			b.carried[c.call] = &call
		}
	}
	b.base += b.events.n
	b.events.reset()
}

// takeCall returns the event that invoked the client's open operation, once.
func (b *builder) takeCall(c *client) *event {
	if c.call >= b.base {
		return b.events.at(c.call - b.base)
	}
	call := b.carried[c.call]
	delete(b.carried, c.call)
	return call
}

// meet checks a process that is new, or newly a client, against earlier batches:
// they must not have taken it for a bystander, or invented names without knowing it.
func (b *builder) meet(process history.Value) error {
	if b.bystanders[process] || b.names[process] || len(b.names) == 1 {
		return errNeedsWhole
	}
	if b.names != nil {
		b.names[process] = true
	}
	return nil
}

// room estimates the number of operations from the calls in the first batch.
func (b *builder) room(calls int) int {
	if !b.partial {
		return calls
	}
	return int(1.05 * float64(calls) / b.src.progress())
}
