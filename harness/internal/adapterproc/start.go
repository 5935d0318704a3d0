package adapterproc

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"pinyon/harness/internal/async"
	"pinyon/harness/internal/process"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// This file has the two ways to start an adapter. Both copy its log to Pinyon's standard error. The log may quote a
// server or a URL, so secrets are removed and control characters are escaped on the way.

// relayLog copies log to out, line by line, until log ends. It removes secrets, and escapes control characters.
func relayLog(out io.Writer, log io.Reader) {
	redact.Relay(log, func(line string) { fmt.Fprintln(out, phrase.PrintableLines(strings.TrimRight(line, "\r\n"))) })
}

// relayedStderr returns the writing end of a pipe whose lines go to standard error through relayLog. The caller
// gives it to a process as its standard error, and closes it. After that process has ended, await waits for its
// last lines, for at most exitWithin, the time that an adapter has to exit.
func relayedStderr() (log *os.File, await func(), err error) {
	reader, log, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	relayed := make(chan struct{})
	go func() {
		defer close(relayed)
		defer reader.Close()
		relayLog(os.Stderr, reader)
	}()
	return log, func() {
		async.Await(relayed, exitWithin) // a process that could not be killed still holds the pipe
	}, nil
}

// exitWithin is how long an adapter may take to exit once its input is closed.
const exitWithin = 2 * time.Second

// Detached starts an adapter that writes its replies to out. It returns the adapter's standard input, and a
// function that ends the adapter. The adapter's log is copied to standard error, without secrets. Unlike other
// adapters it has no supervisor, so it outlives an interrupt or a kill of Pinyon long enough to remove what it wrote.
func Detached(command []string, out *os.File) (io.WriteCloser, func() error, error) {
	childStdin, stdin, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	defer childStdin.Close()
	log, awaitLog, err := relayedStderr()
	if err != nil {
		return nil, nil, errors.Join(err, stdin.Close())
	}
	defer log.Close()
	cmd := process.InOwnGroup(exec.Command(command[0], command[1:]...))
	cmd.Stdin = childStdin
	cmd.Stdout = out
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, nil, errors.Join(fmt.Errorf("cannot start %s: %w", command[0], err), stdin.Close())
	}
	return stdin, func() error {
		defer awaitLog()
		err := stdin.Close()
		process.End(cmd, exitWithin) // the exit status adds nothing to its replies
		return err
	}, nil
}

// Starter starts a program that writes to out. It returns its input, and what ends it.
type Starter func(command []string, out *os.File) (in io.WriteCloser, stop func() error, err error)

// SupervisedAt returns a Starter that runs a program under a supervisor, with more environment variables.
func SupervisedAt(at process.Placement, env []string) Starter {
	return func(command []string, out *os.File) (io.WriteCloser, func() error, error) {
		log, awaitLog, err := relayedStderr()
		if err != nil {
			return nil, nil, err
		}
		p, err := process.Start(at, process.Command{Path: command[0], Args: command[1:], Env: env}, out, log)
		_ = log.Close()
		if err != nil {
			awaitLog()
			return nil, nil, err
		}
		return p.Stdin, func() error {
			defer awaitLog()
			return p.Stop()
		}, nil
	}
}
