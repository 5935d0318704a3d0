package disk

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

// This file compares power failures of the simulated disk with those of a real ext4 file system on a loop device.
// It needs root and mkfs.ext4. To choose the number of power failures, run:
//
//	go test ./harness/internal/disk -run AgainstExt4 -v -ext4-seeds 300
//
// The claim is that PowerOff leaves a state that ext4 can leave too, so that no store is blamed for a loss that ext4
// rules out. The test runs a random script on both and requires equal names, modes, owners, attributes and contents.
// Ext4 can leave many states, so the test steers it, but only with things that the kernel may do unasked:
//
//   - It commits the journal after each step.
//   - It writes some data back early (see runStep).
//   - It loses every write to the device after the last sync, as a device with a volatile cache may.
//
// Three differences are tolerated. Each concerns only writes that the script has not synced:
//
//   - A file that has grown by such a write may be longer on ext4, which often commits part of the growth.
//   - Ext4 may keep such a write in the block where the file ended before it was extended, because extending a file
//     can write that block back.
//   - The simulated disk may keep such a write if it followed a flush of the file, with no sync of anything between.

var ext4Seeds = flag.Int("ext4-seeds", effort.Cases(3, 300), "number of random power failures to compare with ext4")

const (
	ext4BlockSize = 4096

	// ext4NamespaceVariable tells a child process that it has a mount namespace of its own.
	ext4NamespaceVariable = "PINYON_TEST_EXT4_NAMESPACE"
)

// In a child process, the test binary mounts the disk and runs a script on it.
func init() {
	if os.Args[0] != "script" {
		return
	}
	var script []scriptStep
	check(json.Unmarshal([]byte(os.Args[2]), &script))
	check(Mount(3))
	for _, step := range script {
		// Many random steps fail. If one fails only here, the final states differ.
		_ = step.run(os.Args[1], int(step.Length))
	}
	syscall.Exit(0)
}

// needExt4 skips the test unless this user can make an ext4 image and mount it.
func needExt4(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("needs root, to mount an ext4 image")
	}
	if _, err := exec.LookPath("mkfs.ext4"); err != nil {
		t.Skip("needs mkfs.ext4 (apt-get install e2fsprogs):", err)
	}
	ext4 := newExt4Image(t.TempDir())
	mount := exec.Command("unshare", "--mount", "mount", "-t", "ext4", "-o", "loop", ext4.empty, ext4.mountPoint)
	if output, err := mount.CombinedOutput(); err != nil {
		t.Skipf("needs a loop device, and the right to mount ext4: %v\n%s", err, output)
	}
}

func TestPowerOffAgainstExt4(t *testing.T) {
	effort.Slow(t)
	if os.Getenv(ext4NamespaceVariable) == "" {
		needExt4(t)
		if !mayMount() {
			t.Skip(cannotMount)
		}
		// The mounts, and with them the loop devices, disappear with the child however it ends.
		child := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$", "-test.v",
			fmt.Sprint("-ext4-seeds=", *ext4Seeds))
		child.Env = append(os.Environ(), ext4NamespaceVariable+"=1")
		child.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
		child.Stdout = t.Output()
		child.Stderr = child.Stdout
		if err := child.Run(); err != nil {
			t.Fatalf("the comparison failed: %v", err)
		}
		return
	}
	// Images in memory make the many fsyncs fast.
	images := t.TempDir()
	check(unix.Mount("images", images, "tmpfs", 0, ""))
	defer unix.Unmount(images, unix.MNT_DETACH)
	ext4 := newExt4Image(images)
	var equal, tolerated, lossy, failures int
	for seed := range *ext4Seeds {
		script := randomScript(seed)
		simulated, lost := powerOffSimulated(t, script)
		if lost {
			lossy++
		}
		if slices.EqualFunc(simulated, ext4.powerOff(script), fileState.equals) {
			equal++
			continue
		}
		if ext4.canLeave(script, simulated) {
			tolerated++
			continue
		}
		script = shortenScript(script, func(shorter []scriptStep) bool {
			simulated, _ := powerOffSimulated(t, shorter)
			return !ext4.canLeave(shorter, simulated)
		})
		simulated, _ = powerOffSimulated(t, script)
		t.Errorf("seed %d, shortened to %v\ndisk: %v\next4: %v", seed, script, simulated, ext4.powerOff(script))
		failures++
		if failures == 12 {
			break
		}
	}
	t.Logf("power failures: %d equal, %d tolerated, %d different; %d lost something", equal, tolerated, failures, lossy)
	if lossy == 0 {
		t.Error("no power failure lost anything")
	}
}

// A scriptStep opens a file, does one thing to it, and closes it. Each kind uses only the fields that it needs.
type scriptStep struct {
	Kind           string
	Path, NewPath  string
	Offset, Length int64
	Fill           byte // the value of every written byte, which differs from step to step
}

func (s scriptStep) String() string {
	return fmt.Sprintf("\n\t%s %s (new path %s, %d bytes of %d at %d)",
		s.Kind, s.Path, s.NewPath, s.Length, s.Fill, s.Offset)
}

// syncs reports whether the step, if it succeeds, waits until something is durable.
func (s scriptStep) syncs() bool { return strings.Contains(s.Kind, "sync") }

func randomScript(seed int) []scriptStep {
	random := rand.New(rand.NewPCG(uint64(seed), 2))
	kinds := []string{
		"write", "write", "write", "append", "append", "rewrite", "write mapped", "write direct",
		"write dsync", "msync", "fsync", "fdatasync", "fsync directory", "fsync directory",
		"truncate", "truncate", "allocate", "reserve", "punch", "zero",
		"rename", "rename", "exchange", "link", "unlink", "mkdir", "chmod", "chown", "setxattr",
	}
	paths := []string{"a", "a", "a", "b", "b", "c", "d/a", "e"}
	script := make([]scriptStep, 5+random.IntN(25))
	for i := range script {
		step := scriptStep{
			Kind:    kinds[random.IntN(len(kinds))],
			Path:    paths[random.IntN(len(paths))],
			NewPath: paths[random.IntN(len(paths))],
			Offset:  random.Int64N(5 * ext4BlockSize),
			Length:  1 + random.Int64N(2*ext4BlockSize),
			Fill:    byte(1 + i),
		}
		if step.Kind == "write direct" || random.IntN(4) == 0 {
			step.Offset -= step.Offset % ext4BlockSize
			step.Length = (1 + step.Length/ext4BlockSize) * ext4BlockSize
		}
		script[i] = step
	}
	return script
}

// createInitialFiles makes the files that are durable before a script starts.
func createInitialFiles(dir string) {
	check(os.Mkdir(filepath.Join(dir, "d"), 0o750))
	for i, name := range []string{"a", "d/a"} {
		check(scriptStep{Kind: "write", Path: name, Length: 10000, Fill: byte(100 + i)}.run(dir, ext4BlockSize))
	}
}

// run performs the step in dir, and writes at most writeSize bytes with each call.
func (s scriptStep) run(dir string, writeSize int) error {
	path := filepath.Join(dir, s.Path)
	newPath := filepath.Join(dir, s.NewPath)
	// O_DIRECT needs aligned memory.
	data := ok(unix.Mmap(-1, 0, int(s.Length), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON))
	defer unix.Munmap(data)
	for i := range data {
		data[i] = s.Fill
	}
	write := func(flags int) error {
		return with(path, os.O_WRONLY|os.O_CREATE|flags, func(f *os.File) error {
			for done := 0; done < len(data); done += writeSize {
				piece := data[done:min(done+writeSize, len(data))]
				if _, err := unix.Pwrite(int(f.Fd()), piece, s.Offset+int64(done)); err != nil {
					return err
				}
			}
			return nil
		})()
	}
	allocate := func(mode uint32) error {
		return with(path, os.O_WRONLY, func(f *os.File) error {
			return unix.Fallocate(int(f.Fd()), mode, s.Offset, s.Length)
		})()
	}
	switch s.Kind {
	case "write":
		return write(0)
	case "append":
		return write(os.O_APPEND)
	case "rewrite":
		return write(os.O_TRUNC)
	case "write direct":
		return write(unix.O_DIRECT)
	case "write dsync":
		return write(unix.O_DSYNC)
	case "write mapped":
		return with(path, os.O_RDWR, mapped(data, unix.MS_ASYNC))()
	case "msync":
		return with(path, os.O_RDWR, mapped(data, unix.MS_SYNC))()
	case "fsync":
		return with(path, os.O_RDONLY, (*os.File).Sync)()
	case "fdatasync":
		return with(path, os.O_RDONLY, func(f *os.File) error { return unix.Fdatasync(int(f.Fd())) })()
	case "fsync directory":
		return with(filepath.Dir(path), os.O_RDONLY, (*os.File).Sync)()
	case "truncate":
		return with(path, os.O_WRONLY, func(f *os.File) error { return f.Truncate(s.Offset) })()
	case "allocate":
		return allocate(0)
	case "reserve":
		return allocate(unix.FALLOC_FL_KEEP_SIZE)
	case "punch":
		return allocate(unix.FALLOC_FL_KEEP_SIZE | unix.FALLOC_FL_PUNCH_HOLE)
	case "zero":
		return allocate(unix.FALLOC_FL_ZERO_RANGE)
	case "rename":
		return unix.Rename(path, newPath)
	case "exchange":
		return unix.Renameat2(unix.AT_FDCWD, path, unix.AT_FDCWD, newPath, unix.RENAME_EXCHANGE)
	case "link":
		return os.Link(path, newPath)
	case "unlink":
		return os.Remove(path)
	case "mkdir":
		return os.Mkdir(filepath.Join(dir, "e"), 0o750)
	case "chmod":
		return os.Chmod(path, 0o700|fs.FileMode(s.Fill))
	case "chown":
		return os.Chown(path, int(s.Fill), int(s.Fill))
	case "setxattr":
		return unix.Setxattr(path, "user.x", []byte{s.Fill}, 0)
	}
	panic("unknown kind of step: " + s.Kind)
}

// shortenScript drops every step without which the script still fails.
func shortenScript(script []scriptStep, fails func([]scriptStep) bool) []scriptStep {
	for i := len(script) - 1; i >= 0; i-- {
		if shorter := slices.Delete(slices.Clone(script), i, i+1); fails(shorter) {
			script = shorter
		}
	}
	return script
}

// powerOffSimulated runs a script on a new simulated disk and cuts the power. It returns what is left, and whether
// anything was lost.
func powerOffSimulated(t *testing.T, script []scriptStep) (state []fileState, lost bool) {
	dir := t.TempDir()
	createInitialFiles(dir)
	d := ok(New(dir))
	args := []string{"script", dir, string(ok(json.Marshal(script)))}
	child := &exec.Cmd{Path: "/proc/self/exe", Args: args, Stderr: os.Stderr}
	check(d.Start(child))
	check(child.Wait())
	before := describeDurableState(dir)
	ok(d.PowerOff())
	check(d.Close())
	state = describeDurableState(dir)
	return state, !slices.EqualFunc(state, before, fileState.equals)
}

// An ext4Image holds the paths for running scripts on real ext4.
type ext4Image struct {
	empty, live, crashed string // image files: as formatted, in use, and as a power failure left it
	mountPoint           string

	leavesPartialBlocks bool // do not write back the blocks that a step zeroes in part
}

func newExt4Image(dir string) ext4Image {
	e := ext4Image{
		empty:      filepath.Join(dir, "empty"),
		live:       filepath.Join(dir, "live"),
		crashed:    filepath.Join(dir, "crashed"),
		mountPoint: filepath.Join(dir, "mount"),
	}
	check(os.Mkdir(e.mountPoint, 0o750))
	mustRun("mkfs.ext4", "-q", "-b", fmt.Sprint(ext4BlockSize), "-E", "lazy_itable_init=0", e.empty, "16M")
	return e
}

// canLeave reports whether a power failure after the script left the given state on ext4. It tries with and without
// writing back partly zeroed blocks, and each twice, because other activity on the machine can cause write-back too.
func (e ext4Image) canLeave(script []scriptStep, state []fileState) bool {
	for attempt := range 4 {
		e.leavesPartialBlocks = attempt%2 == 1
		if slices.EqualFunc(state, e.powerOff(script), fileState.agreesWithExt4) {
			return true
		}
	}
	return false
}

// powerOff runs a script on a new ext4 file system, and returns what a power failure leaves.
func (e ext4Image) powerOff(script []scriptStep) []fileState {
	dir := filepath.Join(e.mountPoint, "data")
	unsynced := map[uint64]unsyncedWrites{} // by inode
	var unsyncedAtLastSync map[uint64]unsyncedWrites
	mustRun("cp", e.empty, e.live)
	e.whileMounted(e.live, func() {
		check(os.Mkdir(dir, 0o750))
		createInitialFiles(dir)
		check(with(dir, os.O_RDONLY, func(f *os.File) error { return unix.Syncfs(int(f.Fd())) })())
		// A copy of a mounted image has only what the kernel has sent to the device.
		mustRun("cp", e.live, e.crashed)
		for _, step := range script {
			err := e.runStep(step, dir, unsynced)
			e.commitJournal()
			if err != nil || !step.syncs() {
				continue
			}
			mustRun("cp", e.live, e.crashed)
			unsyncedAtLastSync = maps.Clone(unsynced)
			for inode, writes := range unsynced {
				writes.flushing = false
				unsynced[inode] = writes
			}
		}
	})
	var state []fileState
	e.whileMounted(e.crashed, func() { state = describeDurableState(dir) })
	for i := range state {
		state[i].unsynced = unsyncedAtLastSync[state[i].inode]
	}
	return state
}

func (e ext4Image) whileMounted(image string, use func()) {
	// Only with dioread_lock does a commit wait for the data of a replaced file, as ext4(5) promises. The long commit
	// interval leaves all commits to the script.
	mustRun("mount", "-t", "ext4", "-o", "loop,dioread_lock,commit=600", image, e.mountPoint)
	defer func() { check(unix.Unmount(e.mountPoint, 0)) }()
	use()
}

// commitJournal changes a directory that scripts do not use. Its fsync then has to commit all earlier changes too.
func (e ext4Image) commitJournal() {
	check(os.Chtimes(e.mountPoint, time.Now(), time.Now()))
	check(with(e.mountPoint, os.O_RDONLY, (*os.File).Sync)())
}

// unsyncedWrites describes the writes to a file since it was last written back as a whole. A write is known by its
// Fill. The tolerated differences are limited to these writes.
type unsyncedWrites struct {
	all         []byte
	grew        bool           // one of them extended the file, which has not been truncated since
	inLastBlock []writeInBlock // those that ext4 may have written back when the file was extended
	flushing    bool           // the file was flushed, and nothing has been synced since
	afterFlush  []byte         // those that were made while flushing was set
}

type writeInBlock struct {
	fill  byte
	block int64
}

// runStep runs a step with early write-back, and updates the unsynced writes of the file's inode.
func (e ext4Image) runStep(step scriptStep, dir string, unsynced map[uint64]unsyncedWrites) error {
	path := filepath.Join(dir, step.Path)
	newPath := filepath.Join(dir, step.NewPath)
	// The status of a missing file stays zero.
	var before, replaced, after unix.Stat_t
	_ = unix.Stat(path, &before)
	_ = unix.Stat(newPath, &replaced)
	// After a larger write, the kernel would cache several blocks as one unit, and write them back together.
	if err := step.run(dir, ext4BlockSize); err != nil {
		return err
	}
	_ = unix.Stat(path, &after)

	inode := cmp.Or(after.Ino, before.Ino)
	var writes unsyncedWrites
	if before.Ino != 0 { // A new file may have the inode number of a removed one.
		writes = unsynced[inode]
	}
	if step.Kind == "write" || step.Kind == "append" || step.Kind == "write mapped" || step.Kind == "rewrite" {
		writes.all = append(writes.all, step.Fill)
		writes.grew = writes.grew || after.Size > before.Size
		if writes.flushing {
			writes.afterFlush = append(writes.afterFlush, step.Fill)
		}
	}
	if after.Size > before.Size && before.Size%ext4BlockSize != 0 && step.Kind != "exchange" {
		for _, fill := range writes.all {
			writes.inLastBlock = append(writes.inLastBlock, writeInBlock{fill, before.Size / ext4BlockSize})
		}
	}

	// The simulated disk keeps some data without an fsync of their file. Ext4 does so in most cases only: a rename,
	// for example, flushes no file that was merely overwritten. Writing these data back removes that freedom.
	writeBackPartialBlock := func(offset int64) {
		if offset%ext4BlockSize != 0 && !e.leavesPartialBlocks {
			writeBack(path, offset, 1)
		}
	}
	switch step.Kind {
	case "exchange", "unlink":
		return nil
	case "rename":
		if replaced.Ino != 0 && replaced.Ino != inode {
			writeBack(newPath, 0, 0)
			writes = unsyncedWrites{flushing: true}
		}
	case "rewrite":
		if before.Ino != 0 {
			writeBack(path, 0, 0)
			writes = unsyncedWrites{flushing: true}
		}
	case "write direct":
		writes.flushing = true
	case "write dsync", "fsync", "fdatasync", "msync":
		writeBack(path, 0, 0) // The disk syncs the whole file, where O_DSYNC on ext4 covers only the written range.
		writes = unsyncedWrites{}
	case "truncate":
		writeBackPartialBlock(step.Offset)
		writes.grew = false
	case "punch", "zero":
		writeBackPartialBlock(step.Offset)
		writeBackPartialBlock(step.Offset + step.Length)
	}
	unsynced[inode] = writes
	return nil
}

// writeBack sends a range of a file to the device without committing the journal. A length of 0 means all the rest.
func writeBack(path string, offset, length int64) {
	check(with(path, os.O_RDONLY, func(f *os.File) error {
		return unix.SyncFileRange(int(f.Fd()), offset, length, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)
	})())
}

// A fileState is what a power failure left of a file or directory. It has no times, which are not rolled back.
type fileState struct {
	attributes string // the path, mode, owner and extended attribute
	contents   []byte

	inode    uint64
	unsynced unsyncedWrites // set on ext4 only
}

func (f fileState) equals(other fileState) bool {
	return f.attributes == other.attributes && bytes.Equal(f.contents, other.contents)
}

// agreesWithExt4 is equals with the tolerance that the top of this file describes.
func (f fileState) agreesWithExt4(actual fileState) bool {
	extra := len(actual.contents) - len(f.contents)
	if f.attributes != actual.attributes || extra < 0 || extra > 0 && !actual.unsynced.grew {
		return false
	}
	for at, simulated := range f.contents {
		kept := writeInBlock{actual.contents[at], int64(at) / ext4BlockSize}
		if simulated != kept.fill && !slices.Contains(actual.unsynced.inLastBlock, kept) &&
			!slices.Contains(actual.unsynced.afterFlush, simulated) {
			return false
		}
	}
	return true
}

func (f fileState) String() string {
	text := "\n\t" + f.attributes
	for end := 1; end <= len(f.contents); end++ {
		if end == len(f.contents) || f.contents[end] != f.contents[end-1] {
			text += fmt.Sprintf(", %d up to %d", f.contents[end-1], end)
		}
	}
	return text
}

// describeDurableState returns the state of everything below dir, in the order of the paths.
func describeDurableState(dir string) (files []fileState) {
	walk(dir, func(path string, info fs.FileInfo) {
		status := info.Sys().(*syscall.Stat_t)
		xattr := make([]byte, 1)
		if _, err := unix.Getxattr(path, "user.x", xattr); !errors.Is(err, unix.ENODATA) {
			check(err)
		}
		attributes := fmt.Sprintf("%s %v %d:%d xattr=%d", path[len(dir):], info.Mode(), status.Uid, status.Gid, xattr)
		file := fileState{attributes: attributes, inode: status.Ino}
		if info.Mode().IsRegular() {
			file.contents = ok(os.ReadFile(path))
		}
		files = append(files, file)
	})
	return files
}

func mustRun(program string, args ...string) {
	if output, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%s %q: %v\n%s", program, args, err, output))
	}
}
