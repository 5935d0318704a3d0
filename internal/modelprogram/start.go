package modelprogram

import (
	"errors"
	"os"
	"os/exec"
	"sync"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/pipeline/definitions"
)

// ExitWithin is how long a program may take to exit at the end of its input.
const ExitWithin = time.Second

// Register lets options, headers and proofs name the program's model. stop ends that, and closes the program. It may be
// called more than once. After an error the program has been closed.
func (p *Program) Register() (stop func() error, err error) {
	entry := p.Entry()
	for _, r := range p.reads {
		if r.out == history.Absent {
			entry.Traits.Reads = append(entry.Traits.Reads, r.f)
		}
	}
	remove, err := definitions.AddProgram(entry)
	if err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return sync.OnceValue(func() error {
		remove()
		return p.Close()
	}), nil
}

// Start starts a command as a plain child process, so stopping it does not end the processes that it has started.
// Package harness has a supervisor for that, which is too large for every user of package pinyon to import.
func Start(command []string) (Process, error) {
	// Wait would close the pipe of StdoutPipe, perhaps before the last reply has been read.
	stdout, theirStdout, err := os.Pipe()
	if err != nil {
		return Process{}, err
	}
	defer theirStdout.Close()
	tail := &Tail{}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdout = theirStdout
	cmd.Stderr = tail
	cmd.WaitDelay = ExitWithin // a child of the program may keep its standard error open
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return Process{}, errors.Join(err, stdout.Close())
	}
	kill := func() { _ = cmd.Process.Kill() } // it may have exited already
	stop := sync.OnceValue(func() string {
		overdue := time.AfterFunc(ExitWithin, kill)
		_ = cmd.Wait() // the state has the status
		// The delay lets a reader get what the program wrote last.
		time.AfterFunc(ExitWithin, func() { _ = stdout.Close() })
		if !overdue.Stop() {
			return ""
		}
		return cmd.ProcessState.String()
	})
	restart := func() (Process, error) { return Start(command) }
	return Process{Stdin: stdin, Stdout: stdout, Stderr: tail, Stop: stop, Kill: kill, Restart: restart}, nil
}
