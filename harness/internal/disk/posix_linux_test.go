package disk

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/hanwen/go-fuse/v2/posixtest"
)

// posixDirVariable tells a child process that it should mount the disk, and where the disk will appear.
const posixDirVariable = "PINYON_TEST_POSIX_DIR"

// TestPOSIX runs go-fuse's file system tests on the disk. Only a child process can see the mount, so the test
// starts itself again.
func TestPOSIX(t *testing.T) {
	if dir := os.Getenv(posixDirVariable); dir != "" {
		if err := Mount(3); err != nil {
			t.Fatal(err)
		}
		runPOSIXCases(t, dir)
		return
	}
	if !mayMount() {
		t.Skip(cannotMount)
	}
	dir := t.TempDir()
	d := ok(New(dir))
	var output bytes.Buffer
	child := exec.Command("/proc/self/exe", "-test.run=^TestPOSIX$", "-test.v", "-test.timeout=2m")
	child.Env = append(os.Environ(), posixDirVariable+"="+dir)
	child.Stdout = &output
	child.Stderr = &output
	if err := d.Start(child); err != nil {
		t.Fatal(err)
	}
	if err := child.Wait(); err != nil {
		t.Errorf("the tests on the disk failed: %v", err)
	}
	t.Log(&output)
	check(d.Close())
}

// skippedPOSIXCases gives the reason for each case that is never run.
var skippedPOSIXCases = map[string]string{
	"FcntlFlockLocksFile": "it expects a process to conflict with its own lock",
	"OpenSymlinkRace":     "it follows a link to a file outside the test's directory",
}

func runPOSIXCases(t *testing.T, mounted string) {
	for _, name := range slices.Sorted(maps.Keys(posixtest.All)) {
		t.Run(name, func(t *testing.T) {
			if reason, skip := skippedPOSIXCases[name]; skip {
				t.Skip(reason)
			}
			// A case skips itself when it finds a feature missing, which would hide the very faults sought here.
			if runPOSIXCase(t, name, "disk", mounted) && !runPOSIXCase(t, name, "real", t.TempDir()) {
				t.Error("the case skips itself on the disk, but not in a real directory")
			}
		})
	}
}

// runPOSIXCase runs one case in a new directory below parent, as a subtest with the given label.
func runPOSIXCase(t *testing.T, name, label, parent string) (skipped bool) {
	t.Run(label, func(t *testing.T) {
		defer func() { skipped = t.Skipped() }()
		posixtest.All[name](t, ok(os.MkdirTemp(parent, name)))
	})
	return skipped
}
