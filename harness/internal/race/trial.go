package race

// This file tries the setup, the cleanup, the reads and each write before the pairs, so that a mistake in the file is
// reported as such. Its rounds also show most of the noise.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"pinyon/internal/algo"
)

// trial follows tryCleanup.
func (t *tester) trial(ctx context.Context) error {
	alone := algo.Map(t.writes(), func(write string) []Call { return []Call{{Write: write}} })
	if t.Proxy != 0 {
		alone = append(alone, algo.Map(t.api.Reads, readTwice)...)
	}
	// The rounds without calls come at different moments, and so show the fields that have a time.
	if err := t.playOrders(ctx, slices.Concat(alone, [][]Call{nil}, alone, [][]Call{nil})); err != nil {
		return err
	}
	t.changedFields = map[string][]string{}
	for _, write := range t.writes() {
		changes := differences([]*round{t.serialRounds(Call{Write: write})[0], t.serialRounds()[0]})
		t.changedFields[write] = algo.Map(changes, func(d difference) string { return t.api.Reads[d.read] + d.path })
	}
	// A write may need another before it, as reopening needs closing.
	var afterOthers [][]Call
	for _, write := range t.writes() {
		for _, other := range t.writes() {
			if !t.hasSucceeded(write) && !t.replyAlone(write).TimedOut {
				afterOthers = append(afterOthers, []Call{{Write: other}, {Write: write, Client: 1}})
			}
		}
	}
	if err := t.playOrders(ctx, afterOthers); err != nil {
		return err
	}
	var failures []error
	for _, write := range t.writes() {
		if reply := t.replyAlone(write); !t.hasSucceeded(write) {
			failures = append(failures, fmt.Errorf("the write %s never succeeded: %s%s", write, reply.Error, reply.Transcript))
		}
	}
	// If some writes are left out, a read may be meant for what one of those makes.
	if ofReads := t.failuresOfReads(); len(t.writes()) == len(t.api.Writes) || len(ofReads) == len(t.api.Reads) {
		failures = append(failures, ofReads...)
	}
	if failures == nil && t.Proxy != 0 {
		t.traceOperations()
	}
	return errors.Join(failures...)
}

// playOrders plays a serial round for each order.
func (t *tester) playOrders(ctx context.Context, orders [][]Call) error {
	for some := range slices.Chunk(orders, roundsPerBatch) {
		batch := algo.Map(some, func(order []Call) *round { return &round{Plan: Plan{Calls: order}} })
		if err := t.playBatch(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

// replyAlone returns the reply that a write got as the only call of a round.
func (t *tester) replyAlone(write string) *observation {
	return t.serialRounds(Call{Write: write})[0].replies[0]
}

// anySerial reports whether some serial round matches.
func (t *tester) anySerial(matches func(*round) bool) bool {
	for _, rounds := range t.serial {
		if slices.ContainsFunc(rounds, matches) {
			return true
		}
	}
	return false
}

// endsWithSuccessOf reports whether the last call of r is of this write, and has succeeded.
func (r *round) endsWithSuccessOf(write string) bool {
	last := len(r.Calls) - 1
	return last >= 0 && r.Calls[last].Write == write && r.replies[last].succeeded()
}

func (t *tester) hasSucceeded(write string) bool {
	return t.anySerial(func(r *round) bool { return r.endsWithSuccessOf(write) })
}

// showsEffect reports whether the reads have ever told a state after the write from the state before it.
func (t *tester) showsEffect(write string) bool {
	return t.anySerial(func(r *round) bool {
		if !r.endsWithSuccessOf(write) {
			return false
		}
		before := t.serialRounds(r.Calls[:len(r.Calls)-1]...)
		return before != nil && !slices.ContainsFunc(before, func(other *round) bool {
			return slices.EqualFunc(r.state, other.state, t.areSame)
		})
	})
}

// failuresOfReads returns an error for each read that has never succeeded.
func (t *tester) failuresOfReads() (failures []error) {
	for i, name := range t.api.Reads {
		if !t.anySerial(func(r *round) bool { return r.state[i].succeeded() }) {
			read := t.serialRounds()[0].state[i]
			failures = append(failures, fmt.Errorf("the read %s never succeeded: %s%s", name, read.Error, read.Transcript))
		}
	}
	return failures
}

// hasLostRead reports whether the read with this index has failed in a serial round as it never did in the trial, for
// example because a quota has run out. That the data is gone is no such failure.
func (t *tester) hasLostRead(r *round, read int) bool {
	reply := r.state[read]
	return !reply.succeeded() && reply.Status != http.StatusNotFound && reply.Status != http.StatusGone &&
		!t.anySerial(func(other *round) bool { return other.pair == nil && haveSameSource(reply, other.state[read]) })
}
