//go:build !unix

package usage

import "time"

var start = time.Now()

// CPU is the time since the start, where processor time is not known.
func CPU() time.Duration { return time.Since(start) }
