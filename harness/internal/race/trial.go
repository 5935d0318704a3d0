package race

// This file tries the setup, the cleanup, the reads and each write before the pairs, so that a mistake in the file is
// reported as such. Its rounds also show most of the noise.

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pinyon/internal/algo"
)

// trial follows tryCleanup.
func (pl *player) trial(ctx context.Context) error {
	alone := algo.Map(pl.writes(), func(write string) []Call { return []Call{{Write: write}} })
	if pl.Proxy != 0 {
		alone = append(alone, algo.Map(pl.api.Reads, readTwice)...)
	}
	// The rounds without calls come at different moments, and so show the fields that have a time.
	if err := pl.playOrders(ctx, slices.Concat(alone, [][]Call{nil}, alone, [][]Call{nil})); err != nil {
		return err
	}
	pl.changedFields = map[string][]field{}
	for _, write := range pl.writes() {
		changes := differences([]*round{pl.serialRounds(Call{Write: write})[0], pl.serialRounds()[0]})
		pl.changedFields[write] = algo.Map(changes, func(d difference) field { return field{read: d.read, path: d.path} })
	}
	pl.findJobs()
	// A write may need another before it, as reopening needs closing.
	var afterOthers [][]Call
	for _, write := range pl.writes() {
		if !pl.hasSucceeded(write) && !pl.replyAlone(write).TimedOut {
			afterOthers = append(afterOthers, pl.ordersAfterOthers(write)...)
		}
	}
	if err := pl.playOrders(ctx, afterOthers); err != nil {
		return err
	}
	var failures []error
	for _, write := range pl.writes() {
		if reply := pl.replyAlone(write); !pl.hasSucceeded(write) {
			failures = append(failures, fmt.Errorf("the write %s never succeeded: %s%s", write, reply.Error, reply.Transcript))
		}
	}
	// If some writes are left out, a read may be meant for what one of those makes.
	if ofReads := pl.failuresOfReads(); len(pl.writes()) == len(pl.api.Writes) || len(ofReads) == len(pl.api.Reads) {
		failures = append(failures, ofReads...)
	}
	if failures == nil && pl.Proxy != 0 {
		pl.traceOperations(pl.Options)
	}
	return errors.Join(failures...)
}

// ordersAfterOthers returns the orders in which a write follows each one.
func (e *evidence) ordersAfterOthers(write string) [][]Call {
	return e.withLateJobs(algo.Map(e.writes(), func(other string) []Call { return []Call{{Write: other}, {Write: write, Client: 1}} }))
}

// playOrders plays a serial round for each order.
func (pl *player) playOrders(ctx context.Context, orders [][]Call) error {
	for some := range slices.Chunk(orders, roundsPerBatch) {
		batch := algo.Map(some, func(order []Call) *round { return pl.scheduler().serialRound(nil, order) })
		if err := pl.playBatch(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

// endsWithSuccessOf reports whether the last call of r is of this write, and has succeeded.
func (r *round) endsWithSuccessOf(write string) bool {
	last := len(r.Calls) - 1
	return last >= 0 && r.Calls[last].Write == write && r.replies[last].succeeded()
}

// failuresOfReads returns an error for each read that has never succeeded.
func (e *evidence) failuresOfReads() (failures []error) {
	for i, name := range e.api.Reads {
		if !e.anySerial(func(r *round) bool { return r.state[i].succeeded() }) {
			read := e.serialRounds()[0].state[i]
			failures = append(failures, fmt.Errorf("the read %s never succeeded: %s%s", name, read.Error, read.Transcript))
		}
	}
	return failures
}
