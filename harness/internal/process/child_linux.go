package process

// On Linux a Child has a supervisor, so it ends with Pinyon however Pinyon ends.

import (
	"os"
	"syscall"
)

// ReplyPipe is os.Pipe for the many short replies of a Child. Its reads block in the kernel. Go's poller would wake a
// second thread for each reply, which takes about as long as a Python program does to write one.
func ReplyPipe() (r, w *os.File, err error) {
	var ends [2]int
	if err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC); err != nil {
		return nil, nil, os.NewSyscallError("pipe2", err)
	}
	return os.NewFile(uintptr(ends[0]), "replies"), os.NewFile(uintptr(ends[1]), "replies"), nil
}

// StartChild starts a command, which is a program and its arguments, with the given standard output and standard error.
func StartChild(command []string, out, log *os.File) (*Child, error) {
	p, err := Start(Placement{}, Command{Path: command[0], Args: command[1:]}, out, log)
	if err != nil {
		return nil, err
	}
	c := &Child{Stdin: p.Stdin, kill: func() { _ = p.Kill() }, gone: make(chan struct{})}
	go func() {
		<-p.ended
		c.status = p.Err.Error()
		c.kill()
		close(c.gone)
	}()
	return c, nil
}
