package process

// This file has the programs that Pinyon talks to on every operating system, such as model programs.

import (
	"io"
	"time"
)

// Child is a program that StartChild has started. When it exits, whatever it left running is killed.
type Child struct {
	Stdin  io.WriteCloser
	kill   func()        // makes the program exit
	gone   chan struct{} // is closed when the program and its descendants have ended
	status string        // the exit status; it is set before gone is closed
}

// Stop waits for the program to exit, and kills it if that takes longer than grace. It returns the exit status, or ""
// if it had to kill the program.
func (c *Child) Stop(grace time.Duration) string {
	select {
	case <-c.gone:
		return c.status
	case <-time.After(grace):
	}
	c.kill()
	<-c.gone
	return ""
}
