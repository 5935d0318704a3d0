package process

import "syscall"

// This file sends signals without waiting for their effect. A process can neither die nor stop while a simulated disk
// holds one of its system calls, so the caller has to end that hold first.

// BeginKill sends SIGKILL. No thread of the process returns from a system call after that.
func (p *Process) BeginKill() {
	p.Doom()
	_ = p.signal(syscall.SIGKILL) // the kill that follows reports any failure
}

// BeginShutdown sends SIGTERM. The exit that follows is no crash.
func (p *Process) BeginShutdown() {
	p.Doom()
	_ = p.signal(syscall.SIGTERM) // the kill that follows reports any failure
}

// BeginPause sends SIGSTOP.
func (p *Process) BeginPause() {
	_ = p.signal(syscall.SIGSTOP) // the pause that follows reports any failure
}
