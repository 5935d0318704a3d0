package disk

// This file has one example for each rule of a power failure, with what the disk reports, and tests of how system
// calls reach the hooks.

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

// Each script starts with the durable files a and b, which hold "old". "sync NAME" is an fsync.
func TestRulesAndTheirReports(t *testing.T) {
	effort.Slow(t)
	for _, test := range []struct {
		script string
		strict bool
		want   string // the contents of a afterwards
		report string
	}{
		{"printf new >>a; sync b", false, "old",
			"a: dropped 3 unsynced bytes between offsets 0 and 6, and the size went from 6 to 3 bytes [unsynced-data]"},
		{"printf new >c; mv c a; sync b", false, "new", ""},
		{"printf new >c; mv c a; sync b .", true, "",
			"a: dropped 3 unsynced bytes between offsets 0 and 3, and the size went from 3 to 0 bytes [unsynced-data]"},
		{"printf new >a; sync b", false, "new", ""},
		{"exec 5>a; sync b; printf new >&5", false, "",
			"a: dropped 3 unsynced bytes between offsets 0 and 3, and the size went from 3 to 0 bytes [unsynced-data]"},
		{"printf new >a; printf er >>b; sync b", true, "old",
			"a: dropped 3 unsynced bytes between offsets 0 and 3 [unsynced-data] a: undid the truncation [unsynced-metadata]"},
		{"truncate -s 1 a; sync b", false, "o", ""},
		{"truncate -s 1 a", false, "old",
			"a: undid the truncation, and the size went from 1 to 3 bytes [uncommitted-change]"},
		{"mv b a; chmod 600 a", false, "old",
			"a: undid the rename from b; undid the change of mode or owner [uncommitted-change]"},
		{"rm a; sync b", true, "old", "a: undid the removal [unsynced-name]"},
		{"printf new | dd of=a oflag=direct conv=notrunc status=none; sync b", false, "new", ""},
	} {
		d := ok(New(directoryFrom(t, "printf old >a; printf old >b; chmod 644 a b")))
		d.Strict = test.strict
		runChild(t, d, "shell", d.dir, test.script)
		var report []string
		for _, loss := range ok(d.PowerOff()) {
			report = append(report, fmt.Sprintf("%s: %s [%s]", loss.Path, loss.What, loss.Rule))
			if loss.Rule.Explain() == "" {
				t.Errorf("the rule %s has no explanation", loss.Rule)
			}
		}
		got := string(ok(os.ReadFile(filepath.Join(d.dir, "a"))))
		if got != test.want || strings.Join(report, " ") != test.report {
			t.Errorf("%s: left %q, want %q; reported\n%q, want\n%q", test.script, got, test.want, report, test.report)
		}
		if mode := ok(os.Stat(filepath.Join(d.dir, "b"))).Mode(); mode != 0o644 {
			t.Errorf("%s: b has the mode %v", test.script, mode)
		}
		check(d.Close())
	}
}

func TestShrinkingAHoleSavesNothing(t *testing.T) {
	d := ok(New(directoryFrom(t, "printf old >a; truncate -s 2G a")))
	defer d.Close()
	runChild(t, d, "shell", d.dir, "truncate -s 0 a")
	check(d.awaitUnmount())
	if files := d.dirtyFiles(); len(files) != 1 || len(files[0].contents.durable.blocks) > 1024 {
		t.Errorf("the disk saved the hole, or nothing at all")
	}
}

func TestLargeWriteIsOneCall(t *testing.T) {
	if _, err := os.Stat("/proc/self/io"); err != nil {
		t.Skip("this kernel does not count system calls")
	}
	d := ok(New(t.TempDir()))
	defer d.Close()
	calls := recordCalls(d)
	runChild(t, d, "shell", d.dir, "dd if=/dev/zero of=a bs=1000000 count=3 status=none")
	var got []string
	for _, c := range calls() {
		got = append(got, c.String())
	}
	if want := slices.Repeat([]string{"write of 1000000 bytes to a"}, 3); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// In a child process, the test binary stores into a mapped page whose write-back fails. Growing the file then makes
// the kernel fetch that page again.
func init() {
	if os.Args[0] != "failing-mapper" {
		return
	}
	check(Mount(3))
	file := ok(os.OpenFile(filepath.Join(os.Args[1], "a"), os.O_RDWR, 0))
	memory := ok(unix.Mmap(int(file.Fd()), 0, 3, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	copy(memory, "new")
	err := unix.Msync(memory, unix.MS_SYNC)
	check(file.Truncate(2 * blockSize))
	if err != syscall.EIO || string(memory) != "new" {
		syscall.Exit(1)
	}
	runtime.KeepAlive(file)
	syscall.Exit(0)
}

func TestFailedWriteBackKeepsMappedPages(t *testing.T) {
	d := ok(New(directoryFrom(t, "printf old >a")))
	defer d.Close()
	d.Intercept(func(c Call) error { return failUnless(c.Op != Write) })
	runChild(t, d, "failing-mapper", d.dir)
}
