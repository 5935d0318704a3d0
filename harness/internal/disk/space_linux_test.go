package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

// This file checks which calls fail when no new blocks can be had. The same cases run on the simulated disk and, as
// root, on a real ext4 file system that is full.

// A spaceCase prepares a file with 100 bytes while there is space, and makes one call once there is none.
type spaceCase struct {
	name    string
	prepare func(*os.File) error // may be nil
	call    func(*os.File) error
	want    error
	size    int64 // of the file afterwards
}

var errShortWrite = errors.New("short write")

func spaceCases() []spaceCase {
	write := func(at int64, length int) func(*os.File) error {
		return func(f *os.File) error {
			written, err := syscall.Pwrite(int(f.Fd()), []byte(strings.Repeat("y", length)), at)
			if err == nil && written < length {
				return errShortWrite
			}
			return err
		}
	}
	writeDirectly := func(f *os.File) error {
		aligned := ok(unix.Mmap(-1, 0, 2*blockSize, unix.PROT_READ, unix.MAP_ANON|unix.MAP_PRIVATE))
		_, err := syscall.Pwrite(ok(syscall.Open(f.Name(), syscall.O_RDWR|syscall.O_DIRECT, 0)), aligned, 0)
		return err
	}
	allocate := func(mode uint32, length int64) func(*os.File) error {
		return func(f *os.File) error { return syscall.Fallocate(int(f.Fd()), mode, 0, length) }
	}
	resize := func(size int64) func(*os.File) error { return func(f *os.File) error { return f.Truncate(size) } }
	symlink := func(length int) func(*os.File) error {
		return func(f *os.File) error { return os.Symlink(strings.Repeat("x", length), f.Name()+".link") }
	}
	// The bytes that did not fit must not stay in the kernel's cache.
	writeIntoHole := func(f *os.File) error {
		err := write(blockSize-1, 2)(f)
		text := make([]byte, 2)
		ok(f.ReadAt(text, blockSize-1))
		if string(text) != "y\x00" {
			return fmt.Errorf("read %q", text)
		}
		return err
	}
	statfs := func(f *os.File) error {
		var st syscall.Statfs_t
		check(syscall.Fstatfs(int(f.Fd()), &st))
		if st.Bavail > 0 {
			return fmt.Errorf("%d blocks are available", st.Bavail)
		}
		return nil
	}
	const large = 100 * blockSize // more than the kernel passes on in one request
	const full = syscall.ENOSPC
	return []spaceCase{
		{"overwrite", nil, write(0, 100), nil, 100},
		{"append within the block", nil, write(100, 100), nil, 200},
		{"append within the block of a sparse file", write(large, 1), write(large+1, 1), nil, large + 2},
		{"append across the block", nil, write(100, blockSize), errShortWrite, blockSize},
		{"append after the block", nil, write(blockSize, 1), full, 100},
		{"write of two whole blocks", write(0, blockSize), write(0, 2*blockSize), errShortWrite, blockSize},
		{"large write", write(0, large), write(0, 2*large), errShortWrite, large},
		{"direct write", write(0, blockSize), writeDirectly, full, blockSize},
		{"write to a hole", resize(large), write(2*blockSize, 1), full, large},
		{"write that reaches a hole", resize(large), writeIntoHole, errShortWrite, large},
		{"write to preallocated blocks", allocate(0, large), write(0, large), nil, large},
		{"append to preallocated blocks", allocate(unix.FALLOC_FL_KEEP_SIZE, large), write(0, large), nil, large},
		{"mapped write", nil, mapped([]byte("y"), unix.MS_SYNC), nil, 100},
		{"allocate", nil, allocate(unix.FALLOC_FL_KEEP_SIZE, large), full, 100},
		{"allocate again", allocate(0, large), allocate(0, large), nil, large},
		{"fsync", nil, (*os.File).Sync, nil, 100},
		{"statfs", nil, statfs, nil, 100},
		{"extend", nil, resize(large), nil, large},
		{"create", nil, func(f *os.File) error { return os.WriteFile(f.Name()+".new", nil, 0o644) }, nil, 100},
		{"rename", nil, func(f *os.File) error { return os.Rename(f.Name(), f.Name()+".new") }, nil, 100},
		{"mkdir", nil, func(f *os.File) error { return os.Mkdir(f.Name()+".dir", 0o755) }, full, 100},
		{"short symlink", nil, symlink(59), nil, 100},
		{"long symlink", nil, symlink(60), full, 100},
		// These come last, because they free space on the real file system.
		{"punch", resize(large), allocate(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, large), nil, large},
		{"truncate", nil, resize(0), nil, 0},
		{"remove", nil, func(f *os.File) error { return os.Remove(f.Name()) }, nil, 100},
	}
}

// runSpaceCases prepares all cases in dir, calls fill to use up the space, and returns what then went wrong.
func runSpaceCases(dir string, fill func()) (wrong error) {
	cases := spaceCases()
	var files []*os.File
	for i, c := range cases {
		file := ok(os.Create(filepath.Join(dir, fmt.Sprint(i))))
		defer file.Close()
		ok(file.WriteString(strings.Repeat("x", 100)))
		if c.prepare != nil {
			check(c.prepare(file))
		}
		files = append(files, file)
	}
	fill()
	for i, c := range cases {
		err := c.call(files[i])
		if size := ok(files[i].Stat()).Size(); !errors.Is(err, c.want) || size != c.size {
			wrong = errors.Join(wrong,
				fmt.Errorf("%s: got %v and %d bytes, want %v and %d bytes", c.name, err, size, c.want, c.size))
		}
	}
	return wrong
}

// In a child process, the test binary runs the cases on the simulated disk or on an ext4 image. It leaves what went
// wrong in a file.
func init() {
	var wrong error
	switch os.Args[0] {
	case "full-disk":
		check(Mount(3))
		wrong = runSpaceCases(os.Args[1], func() { check(os.WriteFile(filepath.Join(os.Args[1], "full"), nil, 0o644)) })
	case "full-ext4":
		ext4 := newExt4Image(os.Args[1])
		mustRun("mount", "-t", "ext4", "-o", "loop", ext4.empty, ext4.mountPoint)
		wrong = runSpaceCases(ext4.mountPoint, func() { fillExt4(ext4.mountPoint) })
	default:
		return
	}
	if wrong != nil {
		check(os.WriteFile(os.Args[2], []byte(wrong.Error()), 0o644))
	}
	syscall.Exit(0)
}

// fillExt4 uses up all blocks. It takes several rounds, because writing the data back releases some reserved blocks.
func fillExt4(dir string) {
	filler := ok(os.Create(filepath.Join(dir, "filler")))
	for range 3 {
		for err := error(nil); err == nil; {
			_, err = filler.Write(zeroBlock[:])
		}
		check(unix.Syncfs(int(filler.Fd())))
	}
}

func TestRefusedAllocations(t *testing.T) {
	d := ok(New(t.TempDir()))
	defer d.Close()
	d.Intercept(func(c Call) error {
		if _, err := os.Stat(filepath.Join(d.dir, "full")); err == nil && c.Op == Allocate {
			return syscall.ENOSPC
		}
		return nil
	})
	report := filepath.Join(t.TempDir(), "wrong")
	runChild(t, d, "full-disk", d.dir, report)
	if wrong, err := os.ReadFile(report); err == nil {
		t.Error(string(wrong))
	}
}

func TestFullExt4(t *testing.T) {
	effort.Slow(t)
	needExt4(t)
	report := filepath.Join(t.TempDir(), "wrong")
	child := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"full-ext4", t.TempDir(), report}}
	// The mount, and with it the loop device, disappears with the child however it ends.
	child.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	if output, err := child.CombinedOutput(); err != nil {
		t.Fatalf("the comparison failed: %v\n%s", err, output)
	}
	if wrong, err := os.ReadFile(report); err == nil {
		t.Error(string(wrong))
	}
}
