//go:build unix

package main

// A mutated test may start other processes and fail to end them. This file lets the runner kill them all.

import (
	"os/exec"
	"syscall"
)

// ownGroup makes cmd start in a process group of its own, and makes cmd.Cancel kill that whole group.
func ownGroup(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) } // a negative id names the group
}
