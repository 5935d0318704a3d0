package cmd

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
)

// hugeFile is the size, in bytes, from which a history takes gigabytes to check.
const hugeFile = 384 << 20

// tuneCollector keeps the heap from doubling between collections if one of the files
// is huge. Most of a history has no pointers, so this costs little. GOGC overrides it.
func tuneCollector(files []string, budget int64) (restore func()) {
	for _, path := range files {
		if info, err := os.Stat(path); err == nil && info.Size() >= hugeFile && os.Getenv("GOGC") == "" {
			old := debug.SetGCPercent(20)
			return func() { debug.SetGCPercent(old) }
		}
	}
	return collectLate(budget)
}

// collectLate puts off the first collection until the heap has 256 MB, if the budget is
// ample. Nearly all that a short check allocates stays in use. GOGC overrides it.
func collectLate(budget int64) (restore func()) {
	if os.Getenv("GOGC") != "" || budget < 2<<30 {
		return func() {}
	}
	old := debug.SetGCPercent(6400) // of the minimum heap, 4 MB
	restore = sync.OnceFunc(func() { debug.SetGCPercent(old) })
	runtime.AddCleanup(new([64]byte), func(f func()) { f() }, restore)
	return restore
}
