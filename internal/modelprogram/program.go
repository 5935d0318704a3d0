package modelprogram

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/traits"
)

const describeRequest = `{"call":"describe"}` + "\n"

// The answers are kept in two generations, so that an endless check needs bounded memory.
const (
	generationBytes   = 128 << 20
	bytesPerAnswer    = 190 // besides the texts
	bytesPerNeededKey = 20  // besides its name
)

// Program is a model program that is running. It is safe for concurrent use.
type Program struct {
	command string // for messages
	debug   bool
	timeout time.Duration // for one reply
	description
	callers atomic.Int32 // the goroutines that wait for the answer to a step

	mutex         sync.Mutex // guards all that follows
	connection    *connection
	request, line []byte     // buffers
	gathering     *gathering // or nil
	// recent and older have the answers by request. When recent reaches generationBytes, it replaces older.
	recent, older map[string]*answer
	recentBytes   int
	// unsettled has the batches that were answered since the last describe. None is older than unsettledSince.
	unsettled      [][]question
	unsettledSince time.Time
	unrepeated     []question // with debug, those since the last call of Settle
	// described is the process's first reply to describe, and describeTime is how long the latest one took.
	described    []byte
	describeTime time.Duration
	failure      error // how the program broke the protocol, or nil
	// isReliedOn says that a verdict may rest on an answer that was used since the last call of Settle.
	isReliedOn   bool
	mayStartOver bool // startOver can still undo a failure; keys share batches only while it can
}

// Connect asks a process to describe its model. command is its command line, for messages. With debug, Settle asks
// for each step a second time. After an error the process has been stopped.
func Connect(process Process, command string, debug bool) (*Program, error) {
	timeout, err := replyTimeout()
	if err != nil {
		_ = process.Stdin.Close()
		process.Stop()
		return nil, errs.In(errs.ErrOptions, err)
	}
	p := &Program{command: command, debug: debug, timeout: timeout, mayStartOver: process.Restart != nil}
	p.description, err = p.open(context.Background(), process)
	if err != nil {
		return nil, p.Close()
	}
	return p, nil
}

// open connects p to a new process, and returns its description.
func (p *Program) open(ctx context.Context, process Process) (d description, err error) {
	p.connection = newConnection(process, p.timeout)
	// The answers of two processes are not mixed, since each may write a state in its own way.
	p.recent = map[string]*answer{}
	p.older = nil
	p.recentBytes = 0
	p.unrepeated = nil
	reply, err := p.connection.exchange(ctx, []byte(describeRequest), 1)
	p.connection.slowestCall = 0 // that reply has waited for the program to start
	if err == nil {
		d, err = parseDescription(reply)
	}
	if err != nil {
		return d, p.fail(describeRequest, err)
	}
	p.described = bytes.Clone(reply)
	return d, nil
}

// Name returns the name of the model. Its prefix keeps a header or a proof from taking it for a built-in model.
func (p *Program) Name() string { return definitions.ProgramPrefix + p.name }

// Close stops the program, and returns what Settle does. It must be called once.
func (p *Program) Close() error {
	err := p.Settle()
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.mayStartOver = false
	close(p.connection.closed)
	p.connection.stop()
	if p.failure == nil {
		p.failure = fmt.Errorf("the model program %s has been stopped", p.command)
	}
	return err
}

// fail stops a program that has broken the protocol, and returns the error that all further calls will return. problem
// continues a sentence whose subject is the program. errInterrupted is no fault of the program, and is only passed on.
func (p *Program) fail(request string, problem error) error {
	p.connection.stop()
	if errors.Is(problem, errInterrupted) {
		return errInterrupted
	}
	text := fmt.Sprintf("the model program %s %v\n  request: %s", p.command, problem, excerpt(request))
	if log := p.connection.Stderr.String(); log != "" {
		text += "\n  its standard error:\n    " + strings.ReplaceAll(log, "\n", "\n    ")
	}
	p.failure = errs.In(errs.ErrMalformed, traits.Breakdown(phrase.PrintableLines(text)))
	return p.failure
}

// step is the Step of spec.Remote.
func (p *Program) step(ctx context.Context, step spec.RemoteStep) (next []string, why string, err error) {
	a, err := p.answerTo(ctx, step)
	if err != nil {
		return nil, "", err
	}
	next, why = a.outcomesOf(step)
	return next, why, nil
}

// outcomesOf returns the states that may follow a step with its recorded result, or why there are none.
func (a *answer) outcomesOf(step spec.RemoteStep) (next []string, why string) {
	expected := step.In.(*call).expected
	if step.Completed && expected != history.Absent && expected != a.out {
		return nil, "it should have returned " + a.out.Label()
	}
	return a.next, a.why
}

// apply is the Apply of spec.Remote.
func (p *Program) apply(ctx context.Context, step spec.RemoteStep) (next string, result history.Value, err error) {
	a, err := p.answerTo(ctx, step)
	if err != nil {
		return "", history.Absent, err
	}
	return a.next[0], a.out, nil
}

// answerTo returns the program's answer for a step. It fails as spec.Remote describes.
func (p *Program) answerTo(ctx context.Context, step spec.RemoteStep) (a *answer, err error) {
	p.callers.Add(1)
	defer p.callers.Add(-1)
	p.mutex.Lock()
	defer p.mutex.Unlock()
	a, known := p.lookUp(step)
	if !known && p.takesBatches && p.mayStartOver && p.callers.Load() > 1 {
		p.askTogether(ctx, step)
		a, known = p.lookUp(step)
	}
	p.isReliedOn = p.isReliedOn || !traits.HasOptionalSteps(ctx)
	if !known {
		batch := []question{p.newQuestion(step)}
		err = p.learn(ctx, batch)
		a = new(batch[0].answer) // a restart may fill in the batch again
	}
	switch {
	case p.failure != nil:
		panic(p.failure)
	case err != nil:
		return a, err
	case a.err != "":
		panic(errs.Malformedf("the model program %s reports an error: %s\n  request: %s",
			p.command, phrase.PrintableLines(a.err), phrase.Printable(excerpt(string(p.request)))))
	}
	return a, nil
}

// lookUp returns the answer for a step, if it is remembered. It leaves the request in p.request.
func (p *Program) lookUp(step spec.RemoteStep) (a *answer, known bool) {
	p.request = p.appendRequest(p.request[:0], step)
	if a, known := p.recent[string(p.request)]; known {
		return a, true
	}
	a, known = p.older[string(p.request)]
	if known {
		p.remember(string(p.request), a)
	}
	return a, known
}

// newQuestion returns the question for the step that lookUp has just missed.
func (p *Program) newQuestion(step spec.RemoteStep) question {
	c := step.In.(*call)
	return question{
		request:    string(p.request),
		f:          c.F,
		state:      step.State,
		hasAllKeys: step.HasAllKeys,
		mayBeRead:  p.isRead(c.F, c.result(step.Completed)) || p.applies && p.reads.names(c.F),
	}
}

// learn asks questions that are new, and remembers the answers. It keeps batch.
func (p *Program) learn(ctx context.Context, batch []question) error {
	if p.failure == nil && traits.HasOptionalSteps(ctx) {
		defer p.forgive()
	} else {
		p.isReliedOn = true
	}
	if err := p.prepare(ctx); err != nil {
		return err
	}
	if err := p.ask(ctx, batch); err != nil {
		return err
	}
	p.unsettled = append(p.unsettled, batch)
	for _, q := range batch {
		p.remember(q.request, new(q.answer))
	}
	if p.debug {
		p.unrepeated = append(p.unrepeated, batch...)
	}
	return nil
}

// remember keeps the answer to a request.
func (p *Program) remember(request string, a *answer) {
	if p.recentBytes > generationBytes {
		p.older = p.recent
		p.recent = map[string]*answer{}
		p.recentBytes = 0
	}
	p.recent[request] = a
	p.recentBytes += bytesPerAnswer + len(request) + len(a.why) + len(a.err) + a.outBytes
	for _, state := range a.next {
		p.recentBytes += len(state)
	}
	for _, name := range a.need {
		p.recentBytes += bytesPerNeededKey + len(name)
	}
}
