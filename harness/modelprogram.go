package harness

// This file starts models that are programs. It belongs to this package because they run under the same supervisor as
// adapters. Package internal/modelprogram has the protocol.

import (
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"pinyon/harness/internal/process"
	"pinyon/internal/modelprogram"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/redact"
)

// ModelProgram is a running program that serves as a model. See docs/reference/model-programs.md.
type ModelProgram struct {
	program *modelprogram.Program
	close   func() error
}

// StartModelProgram starts a model program. command is its path and its arguments. Until it is closed, its Name may be
// used as the model of a [Config] or of a check.
//
// If debug is not nil, it gets the program's standard error, and each step is asked twice to compare the answers.
func StartModelProgram(command []string, debug io.Writer) (*ModelProgram, error) {
	if len(command) == 0 {
		return nil, errs.Usagef("the command of the model program is empty")
	}
	redact.Learn(redact.InArguments(command)...)
	started, err := startPiped(command, debug)
	if err != nil {
		return nil, errs.Usagef("model program: %w", err)
	}
	program, err := modelprogram.Connect(started, "`"+shownCommand(command)+"`", debug != nil)
	if err != nil {
		return nil, err
	}
	stop, err := program.Register()
	if err != nil {
		return nil, err
	}
	return &ModelProgram{program: program, close: stop}, nil
}

// Name returns the name of the model, such as "program:permits".
func (m *ModelProgram) Name() string { return m.program.Name() }

// Err returns an error if the program has broken the protocol. A check tests that before it gives a verdict.
func (m *ModelProgram) Err() error { return m.program.Settle() }

// Close ends the program and all that it has started. It returns what Err would have returned.
func (m *ModelProgram) Close() error { return m.close() }

// startPiped starts a command with pipes for its three standard streams. Its standard error is copied to log without
// secrets, unless log is nil.
func startPiped(command []string, log io.Writer) (modelprogram.Process, error) {
	stdout, theirStdout, errStdout := process.ReplyPipe()
	stderr, theirStderr, errStderr := os.Pipe()
	defer theirStdout.Close()
	defer theirStderr.Close()
	var child *process.Child
	err := errors.Join(errStdout, errStderr)
	if err == nil {
		child, err = process.StartChild(command, theirStdout, theirStderr)
	}
	if err != nil {
		stdout.Close()
		stderr.Close()
		return modelprogram.Process{}, err
	}
	tail := &modelprogram.Tail{}
	var copying sync.WaitGroup
	copying.Go(func() {
		redact.Relay(stderr, func(line string) {
			_, _ = io.WriteString(tail, line)
			if log != nil {
				_, _ = io.WriteString(log, line) // the program must not block if the log fails
			}
		})
	})
	stop := sync.OnceValue(func() string {
		status := child.Stop(modelprogram.ExitWithin)
		// Without a supervisor, a daemon that the program has started may still hold the pipes.
		time.AfterFunc(time.Second, func() {
			stdout.Close()
			stderr.Close()
		})
		copying.Wait()
		return status
	})
	return modelprogram.Process{
		Stdin:   child.Stdin,
		Stdout:  stdout,
		Stderr:  tail,
		Stop:    stop,
		Kill:    func() { child.Stop(0) },
		Restart: func() (modelprogram.Process, error) { return startPiped(command, log) },
	}, nil
}
