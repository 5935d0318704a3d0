package modelprogram

// This file makes sure that a program's answers can be trusted, even if it had to be killed in a slow step.
//
// Replies have no ids. So if a program answers one step twice, each later reply is taken for that of the wrong
// step. To notice that however late the second answer arrives, Pinyon asks for the description, which must come next.
// The answers before it are then settled.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Answers stay unsettled for settleInterval while steps are asked for, which bounds the work of a restart. A
// description with a large initial state is slow, so the interval is at least intervalPerDescribe times what it takes.
const (
	settleInterval      = 100 * time.Millisecond
	intervalPerDescribe = 50
)

// Settle returns an error if the answers that a verdict may rest on cannot be trusted.
func (p *Program) Settle() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.failure != nil || !p.isReliedOn {
		return p.failure
	}
	p.isReliedOn = false
	if err := p.settle(context.Background()); err != nil {
		return err
	}
	if p.connection.interrupted.Load() {
		return nil
	}
	return p.askAgain()
}

// prepare makes the program ready for new requests.
func (p *Program) prepare(ctx context.Context) error {
	if p.failure != nil {
		return p.failure
	}
	if err := p.restartIfKilled(ctx); err != nil {
		return err
	}
	if time.Since(p.unsettledSince) > max(settleInterval, intervalPerDescribe*p.describeTime) {
		if err := p.settle(ctx); err != nil {
			return err
		}
		p.unsettledSince = time.Now()
	}
	return nil
}

// settle fails the program if a reply is left over.
func (p *Program) settle(ctx context.Context) error {
	if len(p.unsettled) == 0 {
		return nil
	}
	if err := p.restartIfKilled(ctx); err != nil {
		return err
	}
	start := time.Now()
	reply, err := p.connection.exchange(ctx, []byte(describeRequest), 1)
	p.describeTime = time.Since(start)
	if err != nil {
		return p.fail(describeRequest, fmt.Errorf("%w\n  Pinyon repeats the call describe from time to time", err))
	}
	if !p.isDescription(reply) {
		last := appendBatch(nil, p.unsettled[len(p.unsettled)-1])
		return p.fail(string(last), fmt.Errorf("gave more replies than it got requests: "+
			"%s is left over after the request below. Write exactly one line for each request, and answer "+
			"describe whenever it is asked", excerpt(string(reply))))
	}
	p.unsettled = p.unsettled[:0]
	return nil
}

// isDescription reports whether a reply is one to describe. It nearly always equals the first, and is then not parsed.
func (p *Program) isDescription(reply []byte) bool {
	if bytes.Equal(reply, p.described) {
		return true
	}
	_, err := parseDescription(reply)
	return err == nil
}

// forgive treats a failure in a step that no verdict needs like an interruption, so that the program is started again.
// If a verdict rests on unsettled answers, the new process gets those requests too, and Settle then judges it.
func (p *Program) forgive() {
	if p.failure == nil || p.connection.Restart == nil {
		return
	}
	p.failure = nil
	p.connection.interrupted.Store(true)
	if !p.isReliedOn { // the unsettled answers need not be asked for again, if they are forgotten
		p.unsettled = nil
		clear(p.recent)
		p.older = nil
	}
}

// startOver forgives the first failure, for a check that will be repeated with one worker.
func (p *Program) startOver() bool {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.failure == nil || !p.mayStartOver {
		return false
	}
	p.mayStartOver = false
	p.isReliedOn = true // by any other check, whose requests must then be settled
	p.forgive()
	clear(p.recent) // a stray reply may have shifted the answers
	p.older = nil
	return true
}

// restartIfKilled replaces a process whose step was interrupted. A verdict may still rest on its unsettled answers,
// as on a violation of another key. So the new process gets those requests too, and is settled in place of the old.
func (p *Program) restartIfKilled(ctx context.Context) error {
	if !p.connection.interrupted.Load() {
		return nil
	}
	if ctx.Err() != nil {
		return errInterrupted
	}
	process, err := p.connection.Restart()
	if err != nil {
		return p.fail(describeRequest, fmt.Errorf("could not be started again after a slow step: %w", err))
	}
	if _, err := p.open(ctx, process); err != nil {
		return err
	}
	for _, batch := range p.unsettled {
		before := slices.Clone(batch)
		if err := p.ask(ctx, batch); err != nil {
			return err
		}
		// Each process may write a state in its own way, and ask for keys in its own order.
		for i, q := range before {
			was, now := q.answer, batch[i].answer
			if !was.needsKeys() && !now.needsKeys() && (now.out != was.out || (len(now.next) == 0) != (len(was.next) == 0)) {
				return p.fail(q.request, errors.New("answered this step differently after a restart; write exactly one "+
					"reply to each request, and let it depend only on that request"))
			}
		}
	}
	return nil
}

// askAgain sends the unrepeated requests, backwards, and fails the program if an answer differs. That exposes a
// program which keeps some of its state to itself.
func (p *Program) askAgain() error {
	for _, q := range slices.Backward(p.unrepeated) {
		request := q.request
		first, known := p.recent[request]
		if !known {
			break
		}
		again := []question{q}
		if err := p.ask(context.Background(), again); err != nil {
			return err
		}
		second := again[0].answer
		if first.needsAll != second.needsAll || !slices.Equal(first.need, second.need) {
			return p.fail(request, fmt.Errorf("asked for different keys in the same step, first for %s and then for %s; "+
				"a reply must depend only on its request", first.neededKeys(), second.neededKeys()))
		}
		if first.out != second.out && second.err == first.err {
			return p.fail(request, fmt.Errorf("gave two results for the same step, first %s and then %s; a reply must "+
				"depend only on its request", excerpt(first.out.Text()), excerpt(second.out.Text())))
		}
		if !containsAll(first.next, second.next) || !containsAll(second.next, first.next) {
			return p.fail(request, fmt.Errorf("gave two answers to the same step, first %s and then %s; a reply must "+
				"depend only on its request", listOf(first.next), listOf(second.next)))
		}
	}
	p.unrepeated = nil
	return nil
}

// containsAll reports whether states has each of others.
func containsAll(states, others []string) bool {
	return !slices.ContainsFunc(others, func(other string) bool {
		return !slices.ContainsFunc(states, func(state string) bool { return sameValue(state, other) })
	})
}

// listOf returns states as a JSON list, for a message.
func listOf(states []string) string { return excerpt("[" + strings.Join(states, ",") + "]") }
