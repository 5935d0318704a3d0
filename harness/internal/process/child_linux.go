package process

// On Linux a Child has a supervisor, so it ends with Pinyon however Pinyon ends.

import "os"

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
