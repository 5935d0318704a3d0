//go:build !linux

package process

// Without a supervisor, a Child has only a process group of its own. If Pinyon is killed, the program sees the end of
// its standard input, and must exit by itself.

import (
	"os"
	"os/exec"
)

// ReplyPipe is os.Pipe. Only Linux has a faster one.
func ReplyPipe() (r, w *os.File, err error) { return os.Pipe() }

// StartChild starts a command, which is a program and its arguments, with the given standard output and standard error.
func StartChild(command []string, out, log *os.File) (*Child, error) {
	cmd := InOwnGroup(exec.Command(command[0], command[1:]...))
	cmd.Stdout = out
	cmd.Stderr = log
	stdin, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	c := &Child{Stdin: stdin, kill: func() { killGroup(cmd.Process) }, gone: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the state has the status
		c.status = cmd.ProcessState.String()
		c.kill()
		close(c.gone)
	}()
	return c, nil
}
