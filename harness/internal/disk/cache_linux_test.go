package disk

// This file tests that the kernel's cache of a file agrees with the file, even if it is read during a write.

import (
	"bytes"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// In a child process, the test binary mounts the disk and maps the file a, as a database does. One goroutine
// overwrites a page. While the disk holds that write, another opens and reads the file, as a backup does. Afterwards
// the mapping must show the new page. The test's hook uses the two fsyncs to order these steps.
func init() {
	if os.Args[0] != "backup" {
		return
	}
	check(Mount(3))
	path := filepath.Join(os.Args[1], "a")
	file := ok(os.OpenFile(path, os.O_RDWR, 0))
	mapping := ok(syscall.Mmap(int(file.Fd()), 0, blockSize, syscall.PROT_READ, syscall.MAP_SHARED))
	signal := ok(os.Create(filepath.Join(os.Args[1], "signal")))
	page := bytes.Repeat([]byte("1"), blockSize)
	written := make(chan struct{})
	go func() {
		ok(file.WriteAt(page, 0))
		close(written)
	}()
	check(signal.Sync()) // returns once the write is being held
	ok(os.ReadFile(path))
	check(signal.Sync()) // releases the write
	<-written
	if !bytes.Equal(mapping, page) {
		syscall.Exit(1)
	}
	syscall.Exit(0)
}

func TestReadDuringWriteLeavesNoStalePage(t *testing.T) {
	if os.Getpagesize() != blockSize {
		t.Skip("the write must fill a page of the kernel's cache")
	}
	d := ok(New(t.TempDir()))
	defer d.Close()
	check(os.WriteFile(filepath.Join(d.dir, "a"), make([]byte, blockSize), 0o644))
	fsyncs := make(chan struct{})
	d.Intercept(func(c Call) error {
		if c.Op == Write {
			<-fsyncs
			<-fsyncs
		} else {
			fsyncs <- struct{}{}
		}
		return nil
	})
	runChild(t, d, "backup", d.dir)
}

// A file that the node only reads, such as its configuration, may be changed from outside the mount.
func TestChangeFromOutsideIsSeenAfterOpening(t *testing.T) {
	d := ok(New(directoryFrom(t, "printf 0 >a")))
	defer d.Close()
	d.Intercept(func(Call) error {
		return failUnless(os.WriteFile(filepath.Join(d.dir, "a"), []byte("1"), 0o644) == nil)
	})
	runChild(t, d, "shell", d.dir, `[ "$(cat a)" = 0 ] && sync . && [ "$(cat a)" = 1 ]`)
}

// The kernel has copied the data of a failed write into its cache. No later read may return that data, not even if
// the write was an append and the file then grows over the place where the data would have been.
func TestFailedWriteIsNeverRead(t *testing.T) {
	const appendTo, overwrite = "printf bad >>a", "printf bad 1<>a"
	for _, test := range []struct{ name, failingWrite, afterwards, want string }{
		{"overwrite", overwrite, "true", "old"},
		{"append", appendTo, "true", "old"},
		{"append, then a shorter append", appendTo, "printf n >>a", "oldn"},
		{"append, then truncate to a larger size", appendTo, "truncate -s 6 a", "old___"},
		{"append, then write after a hole", appendTo, "printf n | dd of=a bs=1 seek=6 conv=notrunc status=none", "old___n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			d := ok(New(directoryFrom(t, "printf old >a")))
			defer d.Close()
			d.Intercept(func(c Call) error { return failUnless(c.Op != Write || c.Bytes != len("bad")) })
			// The first two commands open the file for writing and fill the cache.
			script := `: >>a && cat a >/dev/null && ! ` + test.failingWrite + ` 2>/dev/null && ` + test.afterwards +
				` && [ "$(tr '\0' _ <a)" = ` + test.want + ` ]`
			runChild(t, d, "shell", d.dir, script)
		})
	}
}
