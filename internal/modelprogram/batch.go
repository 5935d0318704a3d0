package modelprogram

// This file asks for steps, alone or in batches.
//
// A batch is one request with one reply, and only a program that offers to take batches gets them. Pinyon never writes
// a request before it has the last reply. A program that counts on this might otherwise lose requests, or answer them
// out of order, which nothing in its replies would show. It also means that full pipes cannot block both sides.

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// A batch ends when it reaches one of these sizes. A larger one would save little more.
const (
	maxBatchSteps = 64
	maxBatchBytes = 64 << 10
)

// keysAtOnce is how many keys are best checked at once, so that their steps fill a batch. A key that runs out of its
// share of the memory is checked again alone.
const keysAtOnce = maxBatchSteps

// question is a request for a step, with room for the answer.
type question struct {
	request    string
	f          string
	state      string
	hasAllKeys bool
	mayBeRead  bool
	answer     answer
}

// gathering is a batch that the goroutines of a check are still adding their steps to.
type gathering struct {
	cancelled <-chan struct{} // the Done of all their contexts, so that a slow step can be interrupted
	steps     []spec.RemoteStep
	asked     chan struct{} // closed once the program has been asked
}

// askTogether asks for a step in one batch with those that other goroutines need. It releases p.mutex while it waits.
// Like prefetch it reports no failure, and the answer may still be unknown afterwards.
func (p *Program) askTogether(ctx context.Context, step spec.RemoteStep) {
	if traits.HasOptionalSteps(ctx) { // a breakdown in a batch must be forgiven for all its steps or for none
		return
	}
	switch g := p.gathering; {
	case g == nil:
		g = &gathering{cancelled: ctx.Done(), steps: []spec.RemoteStep{step}, asked: make(chan struct{})}
		p.gathering = g
		p.mutex.Unlock()
		runtime.Gosched() // lets those that the last batch has answered come to their next steps
		p.mutex.Lock()
		p.gathering = nil
		p.mutex.Unlock()
		defer p.mutex.Lock()
		defer close(g.asked)
		p.prefetch(ctx, g.steps)
	case g.cancelled == ctx.Done():
		g.steps = append(g.steps, step)
		p.mutex.Unlock()
		<-g.asked
		p.mutex.Lock()
	}
}

// prefetch is the Prefetch of spec.Remote.
func (p *Program) prefetch(ctx context.Context, steps []spec.RemoteStep) {
	for len(steps) > 0 && ctx.Err() == nil {
		steps = p.prefetchBatch(ctx, steps)
	}
}

// prefetchBatch asks for as many of steps as fit into a batch. It returns the others, or none after a failure.
func (p *Program) prefetchBatch(ctx context.Context, steps []spec.RemoteStep) []spec.RemoteStep {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	batch := make([]question, 0, min(len(steps), maxBatchSteps))
	size := 0
	isRepeat := func(q question) bool { return q.request == string(p.request) }
	for ; len(steps) > 0 && len(batch) < maxBatchSteps && size < maxBatchBytes; steps = steps[1:] {
		if _, known := p.lookUp(steps[0]); known || slices.ContainsFunc(batch, isRepeat) {
			continue
		}
		size += len(p.request)
		batch = append(batch, p.newQuestion(steps[0]))
	}
	if len(batch) == 0 || p.learn(ctx, batch) != nil {
		return nil // the next step meets the same failure
	}
	return steps
}

// ask sends a batch, and fills in its answers. An error is one that fail has returned.
func (p *Program) ask(ctx context.Context, batch []question) error {
	p.line = escapeLineSeparators(appendBatch(p.line[:0], batch))
	reply, err := p.connection.exchange(ctx, p.line, len(batch))
	if err != nil {
		return p.fail(string(p.line), err)
	}
	if err := p.parseAnswers(reply, batch); err != nil {
		if p.isDescription(reply) {
			err = fmt.Errorf("replied with its description, %s, when a step was due; write exactly one reply to "+
				"each request", excerpt(string(reply)))
		}
		return p.fail(string(p.line), err)
	}
	for i := range batch {
		if err := p.checkAnswer(&batch[i]); err != nil {
			return p.fail(batch[i].request, err)
		}
	}
	return nil
}

// appendBatch appends the line that asks for a batch. A single step is sent as it is.
func appendBatch(line []byte, batch []question) []byte {
	if len(batch) == 1 {
		return append(line, batch[0].request...)
	}
	line = append(line, `{"call":"batch","steps":[`...)
	for i, q := range batch {
		if i > 0 {
			line = append(line, ',')
		}
		line = append(line, strings.TrimSuffix(q.request, "\n")...)
	}
	return append(line, "]}\n"...)
}

// checkAnswer returns an error if an answer cannot be right for its request: if it needs no new key, or says that a
// read changes the state.
func (d *description) checkAnswer(q *question) error {
	if q.answer.needsKeys() {
		return q.checkNeed()
	}
	if !q.mayBeRead || len(q.answer.next) == 0 {
		return nil
	}
	// The answer to apply serves calls with any recorded result, so its own result says whether the step is a read.
	selects := func(one selector) bool {
		return one.f == q.f && (one.out == history.Absent || foldNumbers(one.out) == q.answer.out)
	}
	if d.applies && !slices.ContainsFunc(d.reads, selects) {
		return nil
	}
	unchanged, checkRead := q.state, q.checkStateOfRead
	if d.keys == keysOnDemand {
		unchanged, checkRead = noChanges, q.checkKeysOfRead
	}
	for _, next := range q.answer.next {
		if err := checkRead(next); err != nil {
			return err
		}
	}
	// The program may have written a number or a string in another form.
	q.answer.next = append(q.answer.next[:0], unchanged)
	return nil
}

// checkStateOfRead returns an error unless next is the state of the request.
func (q *question) checkStateOfRead(next string) error {
	if !sameValue(next, q.state) {
		return fmt.Errorf(`lists this operation under "reads", but changed the state to %s`, excerpt(next))
	}
	return nil
}

// sameValue reports whether two texts are the same value, even if they write a number or a string differently.
func sameValue(a, b string) bool {
	if a == b {
		return true
	}
	x, errX := history.ParseValue(a)
	y, errY := history.ParseValue(b)
	return errX == nil && errY == nil && x.FoldNumbers() == y.FoldNumbers()
}
