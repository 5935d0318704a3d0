package disk

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

// In a child process, the test binary mounts the disk and writes to a file, first directly and then through memory.
func init() {
	if os.Args[0] != "mapper" {
		return
	}
	if Mount(3) == nil {
		path := filepath.Join(os.Args[1], "a")
		check(os.WriteFile(path, []byte("1"), 0o644))
		check(with(path, os.O_RDWR, mapped([]byte("2"), unix.MS_SYNC))())
	}
	syscall.Exit(0)
}

// In a child process, the test binary mounts the disk, reads the file a, fails to overwrite it, and reads it again.
func init() {
	if os.Args[0] != "overwriter" {
		return
	}
	check(Mount(3))
	file := ok(os.OpenFile(filepath.Join(os.Args[1], "a"), os.O_RDWR, 0))
	text := make([]byte, 1)
	ok(file.ReadAt(text, 0))
	_, err := file.WriteAt([]byte("1"), 0)
	ok(file.ReadAt(text, 0))
	if err == nil || string(text) != "0" {
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

func TestFailedWriteIsNotCached(t *testing.T) {
	d := ok(New(directoryFrom(t, "printf 0 >a")))
	defer d.Close()
	d.Intercept(func(Call) error { return failUnless(false) })
	runChild(t, d, "overwriter", d.dir)
}

// recordCalls installs a hook that lets all calls through, and returns a function that lists the writes, fsyncs and
// renames.
func recordCalls(d *Disk) func() []Call {
	var mutex sync.Mutex
	var calls []Call
	d.Intercept(func(c Call) error {
		mutex.Lock()
		defer mutex.Unlock()
		if c.Op != Allocate {
			calls = append(calls, c)
		}
		return nil
	})
	return func() []Call {
		mutex.Lock()
		defer mutex.Unlock()
		return calls
	}
}

func TestHooksSeeCalls(t *testing.T) {
	d := ok(New(t.TempDir()))
	defer d.Close()
	calls := recordCalls(d)
	runChild(t, d, "shell", d.dir, "mkdir d; exec 5>d/a; echo 12 >&5; sync d/a; mv d/a b; echo 3 >&5; sync . d")
	var got []string
	for _, c := range calls() {
		got = append(got, c.String())
	}
	want := []string{"write of 3 bytes to d/a", "fsync of d/a", "rename of d/a to b", "write of 2 bytes to b",
		"fsync of .", "fsync of d"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHooksTellMappedWrites(t *testing.T) {
	d := ok(New(t.TempDir()))
	defer d.Close()
	calls := recordCalls(d)
	runChild(t, d, "mapper", d.dir)
	if got := calls(); len(got) != 3 || got[0].Mapped || !got[1].Mapped || got[2].Op != Fsync {
		t.Errorf("got %#v, want a write, a mapped write and an fsync", got)
	}
}

func TestPatterns(t *testing.T) {
	call := Call{Op: Rename, OldPath: "wal/0.tmp", Path: "wal/1.wal"}
	for pattern, want := range map[string]bool{
		"": true, "*.wal": true, "*.tmp": true, "wal/*": true, "wal": false, "*/*/*": false, "1.wal/*": false,
	} {
		if call.Matches(Rename, pattern) != want || call.Matches(Write, pattern) {
			t.Errorf("%q: want %v for a rename, and false for a write", pattern, want)
		}
	}
}

// The file a starts with the durable contents 0. Each script must see its last call fail.
func TestFailedCallsHaveNoEffect(t *testing.T) {
	effort.Slow(t)
	for op, script := range map[Op]string{
		Write:  "if echo 1 >>a; then exit 1; fi; sync a",
		Fsync:  "echo 1 >>a; echo 2 >b; if sync a || sync .; then exit 1; fi",
		Rename: "if mv a b; then exit 1; fi; sync .",
	} {
		d := ok(New(t.TempDir()))
		check(os.WriteFile(filepath.Join(d.dir, "a"), []byte("0"), 0o644))
		remove := d.Intercept(func(c Call) error { return failUnless(c.Op != op) })
		runChild(t, d, "shell", d.dir, script)
		ok(d.PowerOff())
		if text, _ := os.ReadFile(filepath.Join(d.dir, "a")); string(text) != "0" || len(describe(d.dir)) != 1 {
			t.Errorf("after a failed %s, a has %q, and the files are %v", op, text, describe(d.dir))
		}
		remove()
		runChild(t, d, "shell", d.dir, "echo 1 >>a; sync a; mv a b")
		check(d.Close())
	}
}

// failUnless is the result of a hook that lets a call pass if perform is true.
func failUnless(perform bool) error {
	if perform {
		return nil
	}
	return syscall.EIO
}

func TestCallsFailWithTheErrorOfTheHook(t *testing.T) {
	d := ok(New(t.TempDir()))
	defer d.Close()
	check(os.WriteFile(filepath.Join(d.dir, "a"), nil, 0o644))
	d.Intercept(func(Call) error { return syscall.EDQUOT })
	runChild(t, d, "shell", d.dir, `for call in "env echo 1 >>a" "sync a" "mv a b"; do
		LC_ALL=C sh -c "$call" 2>&1 | grep -qi quota || exit 1; done`)
}
