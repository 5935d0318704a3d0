package disk

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

var seeds = flag.Int("seeds", 15, "number of random directories to compare with the reference")

// In a child process, the test binary mounts the disk and runs random operations.
func TestMain(m *testing.M) {
	if os.Args[0] != "child" {
		// Under the race detector, each child that runs tests would otherwise take a second to exit.
		_ = os.Setenv("GORACE", os.Getenv("GORACE")+" atexit_sleep_ms=0")
		os.Exit(m.Run())
	}
	if Mount(3) == nil {
		seed, _ := strconv.Atoi(os.Args[2])
		fmt.Print(operate(os.Args[1], seed, nil))
	}
	syscall.Exit(0)
}

// operate changes dir at random, tells ref (unless it is nil) of each call that bears on
// durability, and returns a log of the results. Many of the operations fail.
func operate(dir string, seed int, ref *reference) (log string) {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	names := []string{"a", "a", "a", "b", "b", "c", "d/a", "d/b", "e/a", "d", "e"}
	pick := func(names []string) string { return filepath.Join(dir, names[r.IntN(len(names))]) }
	for range 30 {
		p, q, folder := pick(names), pick(names), pick(names[9:])
		at, data := 1+r.Int64N(3*blockSize), bytes.Repeat([]byte{byte(1 + r.IntN(255))}, 1+r.IntN(2*blockSize))
		write := func(f *os.File) error { _, err := syscall.Pwrite(int(f.Fd()), data, at); return err }
		end := at + int64(len(data))
		tell := func(event func(path string)) func(*os.File) error {
			return func(f *os.File) error {
				if ref != nil {
					event(f.Name())
				}
				return nil
			}
		}
		durable := tell(ref.synced)
		truncatedTo := func(size int64) func(*os.File) error {
			return tell(func(path string) { ref.truncated(path, size) })
		}
		allocate := func(mode uint32) func(*os.File) error {
			return func(f *os.File) error { return syscall.Fallocate(int(f.Fd()), mode, at, int64(len(data))) }
		}
		rewrite := func() error {
			if _, err := os.Stat(p); err != nil { // O_TRUNC does not truncate a new file
				return with(p, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, write)()
			}
			return with(p, os.O_WRONLY|os.O_TRUNC, truncatedTo(0), write, tell(ref.flushed))()
		}
		rename := func() error {
			moved, _ := os.Lstat(p)
			replaced, _ := os.Lstat(q)
			err := syscall.Rename(p, q)
			if err == nil && ref != nil && replaced != nil && moved.Mode().IsRegular() && !os.SameFile(moved, replaced) {
				ref.flushed(q)
			}
			return err
		}
		// A change of the journal ends the flush of a closed file, so that no later write can join that flush.
		check(os.Chmod(dir, 0o750))
		operations := []func() error{
			with(p, os.O_WRONLY|os.O_CREATE, write),
			with(p, os.O_RDWR|os.O_CREATE|os.O_APPEND, write),
			rewrite,
			with(p, os.O_WRONLY|os.O_CREATE|syscall.O_DSYNC, write, durable),
			with(p, os.O_RDONLY, (*os.File).Sync, durable),
			with(dir, os.O_RDONLY, (*os.File).Sync, durable),
			with(p, os.O_WRONLY, func(*os.File) error { return os.Remove(p) }, write),
			with(p, os.O_WRONLY, func(f *os.File) error { return f.Truncate(at) }, truncatedTo(at)),
			with(p, os.O_WRONLY, allocate(0), tell(func(path string) { ref.allocated(path, end) })),
			with(p, os.O_WRONLY, allocate(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE),
				tell(func(path string) { ref.punched(path, at, end) })),
			with(p, os.O_RDWR, mapped(data, unix.MS_ASYNC)),
			with(p, os.O_RDWR, mapped(data, unix.MS_SYNC), durable),
			with(p, os.O_WRONLY, func(to *os.File) error { // copy_file_range
				return with(q, os.O_RDONLY, func(from *os.File) error { _, err := to.ReadFrom(from); return err })()
			}),
			with(p, os.O_RDONLY, func(*os.File) error { return os.Truncate(p, at) }, truncatedTo(at)),
			func() error { return os.Mkdir(folder, 0o750) },
			func() error { return os.Remove(folder) },
			func() error { return os.Link(p, q) },
			func() error { return os.Symlink("no/where", folder) },
			rename,
			func() error {
				p = folder
				return rename()
			},
			func() error { return unix.Renameat2(unix.AT_FDCWD, p, unix.AT_FDCWD, q, unix.RENAME_EXCHANGE) },
		}
		i := r.IntN(len(operations))
		log += fmt.Sprintln(i, p[len(dir):], q[len(dir):], operations[i]() == nil)
	}
	return log + fmt.Sprint(describe(dir))
}

// with returns an operation that opens a file and runs steps until one fails.
func with(path string, flags int, steps ...func(*os.File) error) func() error {
	return func() error {
		f, err := os.OpenFile(path, flags, 0o640)
		for i := 0; err == nil && i < len(steps); i++ {
			err = steps[i](f)
		}
		return errors.Join(err, f.Close())
	}
}

func mapped(data []byte, sync int) func(*os.File) error {
	return func(f *os.File) error {
		memory, err := unix.Mmap(int(f.Fd()), 0, int(ok(f.Stat()).Size()), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		if err != nil {
			return err
		}
		copy(memory, data)
		return errors.Join(unix.Msync(memory, sync), unix.Munmap(memory))
	}
}

func ok[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// walk visits everything below dir, parents first.
func walk(dir string, visit func(path string, info fs.FileInfo)) {
	check(filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if path != dir && err == nil {
			visit(path, info)
		}
		return err
	}))
}

func describe(dir string) map[string]string {
	m := map[string]string{}
	walk(dir, func(path string, info fs.FileInfo) {
		data, _ := os.ReadFile(path)
		m[path[len(dir):]] = fmt.Sprintf("%v %d %.4x", info.Mode(), len(data), sha256.Sum256(data))
	})
	return m
}

// reference works the opposite way from Disk. At each sync it copies the whole file
// and the whole list of names, and after a power failure it rebuilds dir from them.
type reference struct {
	dir, pins string // pins has a link to every inode that it knows
	names     []entry
	contents  map[string][]byte // by pin
	journaled map[string][]byte // by pin, the contents after the next sync of anything
}

type entry struct{ path, pin string } // a directory has no pin

func (r *reference) pin(path string, info fs.FileInfo) string {
	if info.IsDir() {
		return ""
	}
	pin := filepath.Join(r.pins, fmt.Sprint(info.Sys().(*syscall.Stat_t).Ino))
	if os.Link(path, pin) == nil && info.Mode().IsRegular() {
		r.contents[pin] = nil
	}
	return pin
}

// journal applies a change to the contents that the file at path has after the next sync of anything.
func (r *reference) journal(path string, change func(journaled, latest []byte) []byte) {
	pin := r.pin(path, ok(os.Stat(path)))
	if _, changed := r.journaled[pin]; !changed {
		r.journaled[pin] = bytes.Clone(r.contents[pin])
	}
	r.journaled[pin] = change(r.journaled[pin], ok(os.ReadFile(pin)))
}

// withLatestBlocks copies the whole blocks that overlap [from, to) from latest to old, as far as old reaches.
func withLatestBlocks(old, latest []byte, from, to int64) []byte {
	latest = resized(latest, len(old))
	for i := from - from%blockSize; i < min(int64(len(old)), (to+blockSize-1)/blockSize*blockSize); i++ {
		old[i] = latest[i]
	}
	return old
}

func (r *reference) flushed(path string) {
	r.journal(path, func(_, latest []byte) []byte { return latest })
}

func (r *reference) truncated(path string, size int64) {
	r.journal(path, func(old, latest []byte) []byte {
		return withLatestBlocks(resized(old, int(size)), latest, size, size+1)
	})
}

func (r *reference) allocated(path string, size int64) {
	r.journal(path, func(old, _ []byte) []byte { return resized(old, max(len(old), int(size))) })
}

func (r *reference) punched(path string, from, to int64) {
	r.journal(path, func(old, latest []byte) []byte { return withLatestBlocks(old, latest, from, to) })
}

func (r *reference) synced(path string) {
	maps.Copy(r.contents, r.journaled)
	clear(r.journaled)
	r.names = nil
	walk(r.dir, func(path string, info fs.FileInfo) { r.names = append(r.names, entry{path, r.pin(path, info)}) })
	if pin := r.pin(path, ok(os.Stat(path))); pin != "" {
		r.contents[pin] = ok(os.ReadFile(pin))
	}
}

func (r *reference) powerOff() {
	clear(r.journaled)
	check(errors.Join(os.RemoveAll(r.dir), os.Mkdir(r.dir, 0o750)))
	for pin, data := range r.contents {
		check(os.WriteFile(pin, data, 0))
	}
	for _, e := range r.names {
		if e.pin == "" {
			check(os.Mkdir(e.path, 0o750))
		} else {
			check(os.Link(e.pin, e.path))
		}
	}
}

// Each directory sees six processes. Some just exit, which must neither lose nor
// sync anything.
func TestAgainstReference(t *testing.T) {
	effort.Slow(t)
	lossy := 0
	for seed := range *seeds {
		d := ok(New(t.TempDir()))
		ref := &reference{dir: t.TempDir(), pins: t.TempDir(), contents: map[string][]byte{},
			journaled: map[string][]byte{}}
		for life := 6 * seed; life < 6*seed+6; life++ {
			var log bytes.Buffer
			cmd := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"child", d.dir, fmt.Sprint(life)}, Stdout: &log, Stderr: &log}
			if err := d.Start(cmd); err != nil && !mayMount() {
				t.Skipf("%s: %v", cannotMount, err)
			} else if err != nil {
				t.Fatal(err)
			}
			if want := operate(ref.dir, life, ref); cmd.Wait() != nil || log.String() != want {
				t.Fatalf("process %d saw\n%s\nwant\n%s", life, &log, want)
			}
			before := describe(d.dir)
			if life%3 != 0 {
				ok(d.PowerOff())
				ref.powerOff()
			}
			if got, want := describe(d.dir), describe(ref.dir); !maps.Equal(got, want) {
				t.Fatalf("after process %d:\n%s\ngot  %v\nwant %v", life, &log, got, want)
			} else if !maps.Equal(got, before) {
				lossy++
			}
		}
		check(d.Close())
		if len(d.inodes) > 0 {
			t.Errorf("seed %d: %d inodes are still held", seed, len(d.inodes))
		}
	}
	if lossy < *seeds {
		t.Errorf("only %d power failures lost anything", lossy)
	}
}

const cannotMount = "needs /dev/fuse, and either root or unprivileged user namespaces"

// mayMount asks the system rather than the code under test.
func mayMount() bool {
	args := []string{"--mount", "true"}
	if os.Geteuid() != 0 {
		args = append([]string{"--map-root-user"}, args...)
	}
	return with("/dev/fuse", os.O_RDWR)() == nil && exec.Command("unshare", args...).Run() == nil
}
