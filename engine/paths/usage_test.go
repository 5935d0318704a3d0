//go:build unix

package paths_test

import (
	"syscall"
	"time"
)

// processTime is the processor time of the process so far, on all processors.
func processTime() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
