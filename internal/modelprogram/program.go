package modelprogram

// This file asks a program for its description and its steps, and remembers the answers.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
)

const describeRequest = `{"call":"describe"}` + "\n"

// The answers are kept in two generations, so that an endless check needs bounded memory.
const (
	generationBytes = 128 << 20
	bytesPerAnswer  = 160 // besides the texts
)

// Program is a model program that is running. It is safe for concurrent use.
type Program struct {
	command string // for messages
	debug   bool
	description

	mutex      sync.Mutex // guards all that follows
	connection *connection
	request    []byte // a buffer
	// recent and older have the answers by request. When recent reaches generationBytes, it replaces older.
	recent, older map[string]*answer
	recentBytes   int
	// unsettled has the requests since the last call of Settle: with debug all, and otherwise the last.
	unsettled []string
	failure   error // how the program broke the protocol, or nil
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
	p := &Program{
		command:    command,
		debug:      debug,
		connection: newConnection(process, timeout),
		recent:     map[string]*answer{},
	}
	reply, err := p.connection.exchange([]byte(describeRequest))
	if err == nil {
		p.description, err = parseDescription(reply)
	}
	if err != nil {
		p.fail(describeRequest, err)
		return nil, p.Close()
	}
	return p, nil
}

// Name returns the name of the model. Its prefix keeps a header or a proof from taking it for a built-in model.
func (p *Program) Name() string { return definitions.ProgramPrefix + p.name }

// Close stops the program, and returns what Settle does. It must be called once.
func (p *Program) Close() error {
	err := p.Settle()
	p.mutex.Lock()
	defer p.mutex.Unlock()
	close(p.connection.closed)
	p.connection.stop()
	if p.failure == nil {
		p.failure = fmt.Errorf("the model program %s has been stopped", p.command)
	}
	return err
}

// fail stops a program that has broken the protocol, and returns the error that all further calls will return. problem
// continues a sentence whose subject is the program.
func (p *Program) fail(request string, problem error) error {
	p.connection.stop()
	text := fmt.Sprintf("the model program %s %v\n  request: %s", p.command, problem, excerpt(request))
	if log := p.connection.Stderr.String(); log != "" {
		text += "\n  its standard error:\n    " + strings.ReplaceAll(log, "\n", "\n    ")
	}
	p.failure = errs.In(errs.ErrMalformed, errors.New(phrase.PrintableLines(text)))
	return p.failure
}

// step returns the program's answer for c in a state. It panics with an error if there is none, as a model does.
// completed is false for a pending operation.
func (p *Program) step(state string, c *call, completed bool) *answer {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.failure != nil {
		panic(p.failure)
	}
	p.request = p.appendRequest(p.request[:0], state, c, completed)
	a := p.recent[string(p.request)]
	if a == nil {
		request := string(p.request)
		a = p.older[request]
		if a == nil {
			a = p.askNew(request, state, p.isRead(c.F, c.result(completed)))
		}
		p.remember(request, a)
	}
	if a.err != "" {
		panic(errs.Malformedf("the model program %s reports an error: %s\n  request: %s",
			p.command, phrase.PrintableLines(a.err), phrase.Printable(excerpt(string(p.request)))))
	}
	return a
}

// askNew is step for a request that has not been sent before. isRead says that the state must not change.
func (p *Program) askNew(request, state string, isRead bool) *answer {
	a, err := p.ask(p.request)
	if err != nil {
		panic(p.fail(request, err))
	}
	if !p.debug {
		p.unsettled = p.unsettled[:0]
	}
	p.unsettled = append(p.unsettled, request)
	if !isRead || len(a.next) == 0 {
		return a
	}
	for _, next := range a.next {
		if !sameValue(next, state) {
			panic(p.fail(request, fmt.Errorf(`lists this operation under "reads", but changed the state to %s`,
				excerpt(next))))
		}
	}
	// The program may have written a number or a string in another form.
	return &answer{next: []string{state}}
}

// ask sends the request for a step, and reads the answer.
func (p *Program) ask(request []byte) (*answer, error) {
	reply, err := p.connection.exchange(request)
	if err != nil {
		return nil, err
	}
	a, err := parseAnswer(reply)
	if err == nil {
		return a, nil
	}
	if _, notDescription := parseDescription(reply); notDescription == nil {
		return nil, fmt.Errorf("replied with its description, %s, when a step was due; write exactly one reply to "+
			"each request", excerpt(string(reply)))
	}
	return nil, err
}

// remember keeps the answer to a request.
func (p *Program) remember(request string, a *answer) {
	if p.recentBytes > generationBytes {
		p.older = p.recent
		p.recent = map[string]*answer{}
		p.recentBytes = 0
	}
	p.recent[request] = a
	p.recentBytes += bytesPerAnswer + len(request) + len(a.why)
	for _, state := range a.next {
		p.recentBytes += len(state)
	}
}

// Settle returns an error if the answers so far cannot be trusted.
//
// Replies have no ids. So if a program answers one step twice, each later reply is taken for that of the wrong step.
// To notice that however late the second answer arrives, Settle asks for the description, which must come next.
func (p *Program) Settle() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.failure != nil || len(p.unsettled) == 0 {
		return p.failure
	}
	reply, err := p.connection.exchange([]byte(describeRequest))
	if err != nil {
		return p.fail(describeRequest, fmt.Errorf("%w\n  Pinyon repeats the call describe before each verdict", err))
	}
	if _, err := parseDescription(reply); err != nil {
		return p.fail(p.unsettled[len(p.unsettled)-1], fmt.Errorf("gave more replies than it got requests: "+
			"%s is left over after the request below. Write exactly one line for each request, and answer "+
			"describe whenever it is asked", excerpt(string(reply))))
	}
	if p.debug {
		p.askAgain()
	}
	p.unsettled = nil
	return p.failure
}

// askAgain repeats the unsettled requests, backwards, and fails the program if an answer differs. That exposes a
// program which keeps some of its state to itself.
func (p *Program) askAgain() {
	for _, request := range slices.Backward(p.unsettled) {
		first := p.recent[request]
		if first == nil {
			return
		}
		second, err := p.ask([]byte(request))
		if err == nil && !(containsAll(first.next, second.next) && containsAll(second.next, first.next)) {
			err = fmt.Errorf("gave two answers to the same step, first %s and then %s; a reply must depend only on "+
				"its request", listOf(first.next), listOf(second.next))
		}
		if err != nil {
			p.fail(request, err)
			return
		}
	}
}

// containsAll reports whether states has each of others.
func containsAll(states, others []string) bool {
	return !slices.ContainsFunc(others, func(other string) bool {
		return !slices.ContainsFunc(states, func(state string) bool { return sameValue(state, other) })
	})
}

// listOf returns states as a JSON list, for a message.
func listOf(states []string) string { return excerpt("[" + strings.Join(states, ",") + "]") }
