package effort

// This file has the functions by which a test asks how much to do. Importing the package also tunes the
// garbage collector for tests.

import (
	"flag"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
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

// Slow marks a test that takes too long for the quick run. It skips that test, unless the tests were built with the
// tag full, are thorough, or were chosen with -run.
func Slow(t interface{ Skip(...any) }) {
	if Quick() {
		t.Skip("slow; it runs with -tags full, or if -run names it")
	}
}

// Quick reports whether slow tests are skipped.
func Quick() bool {
	return !hasFullTag() && !Thorough() && flag.Lookup("test.run").Value.String() == ""
}

// hasFullTag reports whether the tests were built with the tag full. A constant in a file with that tag would be
// simpler, but Go would then compile every test that imports this package twice, with the tag and without.
func hasFullTag() bool {
	info, ok := debug.ReadBuildInfo()
	if !ok || len(info.Settings) == 0 {
		return true // the tags are unknown, and it is safer to skip nothing
	}
	return slices.ContainsFunc(info.Settings, func(setting debug.BuildSetting) bool {
		return setting.Key == "-tags" && slices.Contains(strings.Split(setting.Value, ","), "full")
	})
}

// Overlap lets at least n parallel tests run at once, unless go test -parallel says otherwise. It is
// for the TestMain of a package whose tests mostly wait.
func Overlap(n int) {
	_ = flag.Set("test.parallel", strconv.Itoa(max(n, runtime.GOMAXPROCS(0))))
}
