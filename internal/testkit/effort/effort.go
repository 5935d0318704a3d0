package effort

// This file has the functions by which a test asks how much to do. Importing the package also tunes the
// garbage collector for tests.

import (
	"flag"
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"testing"
)

// Tests of random histories allocate much and keep little. Collecting less often saves
// them a quarter of their time.
func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}

// Thorough reports whether the tests should take all their cases.
func Thorough() bool { return os.Getenv("PINYON_THOROUGH") == "1" }

// Cases returns the number of cases that a test should take.
func Cases(usual, thorough int) int {
	if Thorough() {
		return thorough
	}
	return usual
}

// Slow marks a test that go test -short skips.
func Slow(t interface{ Skip(...any) }) {
	if testing.Short() {
		t.Skip("slow; it runs without -short")
	}
}

// Overlap lets at least n parallel tests run at once, unless go test -parallel says otherwise. It is
// for the TestMain of a package whose tests mostly wait.
func Overlap(n int) {
	_ = flag.Set("test.parallel", strconv.Itoa(max(n, runtime.GOMAXPROCS(0))))
}
