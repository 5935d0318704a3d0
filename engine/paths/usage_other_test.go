//go:build !unix

package paths_test

import "time"

// processTime is not measured on this system.
func processTime() time.Duration { return 0 }
