package disk

import (
	"fmt"
	"os"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// In a child process, the test binary mounts the disk and changes the mode of its directory at once.
func init() {
	if os.Args[0] != "chmod-first" {
		return
	}
	if Mount(3) == nil {
		// Only an ordinary user's chmod fails if the kernel lacks the attributes, but any user can see that it does.
		var known unix.Statx_t
		check(unix.Statx(unix.AT_FDCWD, os.Args[1], unix.AT_STATX_DONT_SYNC, unix.STATX_MODE, &known))
		if known.Mode&0o777 != 0o750 {
			panic(fmt.Sprintf("the kernel takes the directory's mode to be %o", known.Mode))
		}
		check(os.Chmod(os.Args[1], 0o700))
	}
	syscall.Exit(0)
}

// The script that starts a store may begin with a chmod of the data directory.
func TestFirstCallMayChangeTheDirectory(t *testing.T) {
	dir := t.TempDir()
	check(os.Chmod(dir, 0o750))
	d := ok(New(dir))
	defer d.Close()
	runChild(t, d, "chmod-first", dir)
	if mode := ok(os.Stat(dir)).Mode().Perm(); mode != 0o700 {
		t.Errorf("the directory's mode is %o, want 700", mode)
	}
}
