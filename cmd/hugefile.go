package cmd

import (
	"os"
	"runtime/debug"
)

// hugeFile is the size, in bytes, from which a history takes gigabytes to check.
const hugeFile = 384 << 20

// collectEarly keeps the heap from doubling between collections if one of the files
// is huge. Most of a history has no pointers, so this costs little. GOGC overrides it.
func collectEarly(files []string) (restore func()) {
	for _, path := range files {
		if info, err := os.Stat(path); err == nil && info.Size() >= hugeFile && os.Getenv("GOGC") == "" {
			old := debug.SetGCPercent(20)
			return func() { debug.SetGCPercent(old) }
		}
	}
	return func() {}
}
