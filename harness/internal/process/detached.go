package process

import (
	"fmt"
	"os/exec"
	"time"
)

// This file runs commands without a supervisor, in a process group of their own. Such a command outlives an interrupt
// or a kill of Pinyon, so that it can clean up. This works on every operating system.

// WaitFor waits for a command that was started with InOwnGroup. At the time limit it kills the command's process
// group.
func WaitFor(cmd *exec.Cmd, limit time.Duration) error {
	timer := time.AfterFunc(limit, func() { killGroup(cmd.Process) })
	err := cmd.Wait()
	if !timer.Stop() {
		return fmt.Errorf("killed after %v", limit)
	}
	return err
}

// End is WaitFor, but also kills what the command has left running in its group, such as a tunnel.
func End(cmd *exec.Cmd, limit time.Duration) {
	_ = WaitFor(cmd, limit)
	killGroup(cmd.Process)
}
