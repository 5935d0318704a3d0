package process

// This file has what goes into a supervised process, and what comes out when it ends.

import (
	"sync/atomic"
	"time"

	"pinyon/harness/adapter"
)

// startTimeout is how long a supervisor may take to start its command.
const startTimeout = time.Minute

// maxUnreadExits is how many failures of background processes wait to be read. Later ones are dropped.
const maxUnreadExits = 100

// Command is a program to start under a supervisor.
type Command struct {
	Path string
	Args []string
	Env  []string // in addition to our own
	Dir  string   // the working directory; "" for ours
	User uint32   // the user and group ID; 0 for ours

	// MayFork lets the command exit with status 0 and leave a server running in the background. The Process is then
	// alive until the last of those processes has exited.
	MayFork bool
	// Sidecars are started with the command. The Process ends when any of them does.
	Sidecars []adapter.Process
}

// exitInfo says how a process ended. Process embeds it. The fields from Err to Polite are set before the process
// counts as ended.
type exitInfo struct {
	// doomed says that the harness has begun to end the process, so that its exit is no crash.
	doomed   atomic.Bool
	Err      error     // its exit status
	At       time.Time // when it ended
	ByItself bool      // neither the harness nor the supervisor ended it
	Polite   bool      // it exited with status 0, or by a signal that asks it to stop

	// BackgroundExits has the failures of the processes that run beside it. It is closed when the process ends.
	BackgroundExits chan BackgroundExit
}

// Doomed reports whether the harness has begun to end the process, so that its exit is no crash.
func (e *exitInfo) Doomed() bool { return e.doomed.Load() }

// BackgroundExit is the failure of a process other than a supervisor's command and sidecars.
type BackgroundExit struct {
	Status  string // with the name of the process
	Aborted bool   // a signal such as SIGABRT or SIGSEGV ended it
	At      time.Time
}
