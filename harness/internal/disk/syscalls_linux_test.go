package disk

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"pinyon/internal/testkit/effort"
)

var callSeeds = flag.Int("call-seeds", 4, "number of random sequences of calls to compare with a real directory")

// callsDirVariable tells a child process that it should mount the disk, and where the disk will appear.
const callsDirVariable = "PINYON_TEST_CALLS_DIR"

// TestSystemCallsMatchRealDirectory makes the same random calls on the disk and in a real directory, and requires
// the same results. Only a child process can see the mount, so the test starts itself again.
func TestSystemCallsMatchRealDirectory(t *testing.T) {
	effort.Slow(t)
	if dir := os.Getenv(callsDirVariable); dir != "" {
		check(Mount(3))
		for seed := range *callSeeds {
			got := makeRandomCalls(ok(os.MkdirTemp(dir, "")), seed)
			want := makeRandomCalls(ok(os.MkdirTemp(t.TempDir(), "")), seed)
			for i := range want {
				if got[i] != want[i] {
					t.Errorf("seed %d, call %d:\ndisk %s\nreal %s", seed, i, got[i], want[i])
					break
				}
			}
		}
		return
	}
	if !mayMount() {
		t.Skip(cannotMount)
	}
	for _, strict := range []bool{false, true} {
		dir := t.TempDir()
		d := ok(New(dir))
		d.Strict = strict
		var output bytes.Buffer
		child := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$", fmt.Sprint("-call-seeds=", *callSeeds))
		child.Env = append(os.Environ(), callsDirVariable+"="+dir)
		child.Stdout = &output
		child.Stderr = &output
		check(d.Start(child))
		if err := child.Wait(); err != nil {
			t.Errorf("with Strict=%v: %v\n%s", strict, err, &output)
		}
		check(d.Close())
	}
}

// makeRandomCalls returns the result of each call, and then a description of the final tree.
func makeRandomCalls(dir string, seed int) (results []string) {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	defer unix.Umask(unix.Umask([]int{0, 0o022, 0o077}[seed%3]))
	names := []string{"a", "a", "b", "b", "c", "d", "d/a", "e", "e/a"}
	openFlags := []int{
		unix.O_RDONLY, unix.O_RDWR | unix.O_CREAT, unix.O_RDWR | unix.O_CREAT | unix.O_EXCL,
		unix.O_RDWR | unix.O_CREAT | unix.O_TRUNC, unix.O_WRONLY | unix.O_CREAT | unix.O_APPEND,
		unix.O_RDWR | unix.O_CREAT | unix.O_SYNC, unix.O_RDWR | unix.O_NOFOLLOW, unix.O_RDWR | unix.O_TMPFILE,
	}
	descriptors := []int{-1, -1, -1}
	for range 600 {
		p := filepath.Join(dir, names[random.IntN(len(names))])
		q := filepath.Join(dir, names[random.IntN(len(names))])
		slot := random.IntN(len(descriptors))
		fd := descriptors[slot]
		otherFD := descriptors[random.IntN(len(descriptors))]
		offset := random.Int64N(12000)
		data := bytes.Repeat([]byte{byte(1 + random.IntN(255))}, 1+random.IntN(6000))
		mode := 0o700 | random.Uint32N(0o100)
		variant := random.IntN(3)
		flags := openFlags[random.IntN(len(openFlags))]
		var name string
		var value any
		var err error
		switch random.IntN(34) {
		case 0, 1, 2, 3:
			if flags&unix.O_TMPFILE != 0 {
				p = dir
			}
			var opened int
			opened, err = unix.Open(p, flags|unix.O_CLOEXEC, mode)
			if err == nil {
				_ = unix.Close(fd)
				descriptors[slot] = opened
			}
			name = fmt.Sprintf("open(%#x)", flags)
		case 4:
			// The variants are no flag, RENAME_NOREPLACE and RENAME_EXCHANGE.
			name, err = "rename", unix.Renameat2(unix.AT_FDCWD, p, unix.AT_FDCWD, q, uint(variant))
		case 5:
			name, err = "link", unix.Link(p, q)
		case 6:
			name, err = "symlink", unix.Symlink("b", p)
		case 7:
			name, err = "unlink", unix.Unlink(p)
		case 8:
			name, err = "rmdir", unix.Rmdir(p)
		case 9:
			name, err = "mkdir", unix.Mkdir(p, mode)
		case 10:
			name = "utimes"
			value, err = setTimes(p, offset, variant)
		case 11:
			name, value = "listing", describeTree(dir)
		case 12:
			name, err = "setxattr", unix.Setxattr(p, fmt.Sprint("user.", variant), data[:1], 0)
		default:
			name, value, err = callOnDescriptor(random, fd, otherFD, data, offset, variant)
		}
		results = append(results, fmt.Sprintln(name, slot, variant, p[len(dir):], q[len(dir):], value, err))
	}
	for _, fd := range slices.DeleteFunc(descriptors, func(fd int) bool { return fd < 0 }) {
		check(unix.Close(fd))
	}
	return append(results, describeTree(dir))
}

// callOnDescriptor makes a random call on an open file, and returns the call's name and results.
func callOnDescriptor(
	random *rand.Rand, fd, otherFD int, data []byte, offset int64, variant int,
) (name string, value any, err error) {
	allocations := []uint32{0, unix.FALLOC_FL_KEEP_SIZE, unix.FALLOC_FL_KEEP_SIZE | unix.FALLOC_FL_PUNCH_HOLE}
	switch random.IntN(21) {
	case 0:
		name = "write"
		value, err = unix.Write(fd, data)
	case 1, 2:
		name = "pwrite"
		value, err = unix.Pwrite(fd, data, offset)
	case 3, 4:
		name = "pread"
		value, err = unix.Pread(fd, data, offset)
		value = fmt.Sprintf("%v %x", value, sha256.Sum256(data))
	case 5:
		name, err = "ftruncate", unix.Ftruncate(fd, offset)
	case 6:
		name, err = "fallocate", unix.Fallocate(fd, allocations[variant], offset, int64(len(data)))
	case 7:
		name, err = "fchmod", unix.Fchmod(fd, 0o700|random.Uint32N(0o100))
	case 8:
		name, err = "fsetxattr", unix.Fsetxattr(fd, "user.x", data[:min(len(data), 20)], variant)
	case 9:
		name, err = "fremovexattr", unix.Fremovexattr(fd, "user.x")
	case 10:
		name, err = "fsync", unix.Fsync(fd)
	case 11:
		name, err = "flock", unix.Flock(fd, unix.LOCK_NB|[]int{unix.LOCK_SH, unix.LOCK_EX, unix.LOCK_UN}[variant])
	case 12, 13:
		name = "mmap"
		value, err = readAndWriteMapped(fd, data, offset, variant)
	case 14:
		// Each file system has its own idea of where holes begin, and of offsets in a directory.
		name = "lseek"
		var status unix.Stat_t
		if err = unix.Fstat(fd, &status); err == nil && status.Mode&unix.S_IFMT == unix.S_IFREG {
			value, err = unix.Seek(fd, offset-3000, []int{io.SeekStart, io.SeekCurrent, io.SeekEnd}[variant])
		}
	case 15, 16:
		name = "copy_file_range"
		value, err = unix.CopyFileRange(otherFD, new(offset/4), fd, new(offset), len(data), 0)
	case 17, 18:
		name = "fcntl"
		value, err = lockRange(fd, otherFD, offset, int64(len(data)), variant)
	default:
		name, value = "statx", describeDescriptor(fd)
	}
	return name, value, err
}

// describeTree lists everything below dir.
func describeTree(dir string) string {
	var tree strings.Builder
	walk(dir, func(path string, info fs.FileInfo) {
		contents, _ := os.ReadFile(path) // Directories and dangling links have none.
		fmt.Fprintf(&tree, "%s %v %x\n", path[len(dir):], info.Mode(), sha256.Sum256(contents))
	})
	return tree.String()
}

// readAndWriteMapped maps a whole file, returns a hash of its contents, and writes as much of data as fits. The
// variants are a shared mapping, a shared mapping that is synced, and a private mapping.
func readAndWriteMapped(fd int, data []byte, offset int64, variant int) (string, error) {
	var status unix.Stat_t
	if err := unix.Fstat(fd, &status); err != nil {
		return "", err
	}
	sharing := []int{unix.MAP_SHARED, unix.MAP_SHARED, unix.MAP_PRIVATE}[variant]
	memory, err := unix.Mmap(fd, 0, int(status.Size), unix.PROT_READ|unix.PROT_WRITE, sharing)
	if err != nil {
		return "", err
	}
	hash := fmt.Sprintf("%x", sha256.Sum256(memory))
	copy(memory[offset%status.Size:], data)
	if variant == 1 {
		err = unix.Msync(memory, unix.MS_SYNC)
	}
	return hash, errors.Join(err, unix.Munmap(memory))
}

// setTimes sets the times of a path, and reads them back. One variant changes a symbolic link itself.
func setTimes(path string, seconds int64, variant int) (string, error) {
	flags := []int{0, 0, unix.AT_SYMLINK_NOFOLLOW}[variant]
	times := []unix.Timespec{unix.NsecToTimespec(seconds*1e9 + 1), unix.NsecToTimespec(seconds*2e9 + 2)}
	if err := unix.UtimesNanoAt(unix.AT_FDCWD, path, times, flags); err != nil {
		return "", err
	}
	var status unix.Stat_t
	err := unix.Fstatat(unix.AT_FDCWD, path, &status, flags)
	return fmt.Sprint(status.Atim, status.Mtim), err
}

// lockRange locks or unlocks a range through fd, and returns the first lock that is in the way of otherFD. It uses
// the locks of open file descriptions, because those conflict within one process.
func lockRange(fd, otherFD int, offset, length int64, variant int) (unix.Flock_t, error) {
	lock := unix.Flock_t{Type: []int16{unix.F_RDLCK, unix.F_WRLCK, unix.F_UNLCK}[variant], Start: offset, Len: length}
	lockErr := unix.FcntlFlock(uintptr(fd), unix.F_OFD_SETLK, &lock)
	conflict := unix.Flock_t{Type: unix.F_WRLCK}
	queryErr := unix.FcntlFlock(uintptr(otherFD), unix.F_OFD_GETLK, &conflict)
	return conflict, errors.Join(lockErr, queryErr)
}

// describeDescriptor returns the attributes of an open file that should be the same on every file system.
func describeDescriptor(fd int) string {
	var status unix.Statx_t
	if err := unix.Statx(fd, "", unix.AT_EMPTY_PATH, unix.STATX_BASIC_STATS, &status); err != nil {
		return err.Error()
	}
	if status.Mode&unix.S_IFMT == unix.S_IFDIR {
		status.Size = 0
	}
	attribute := make([]byte, 20)
	_, err := unix.Fgetxattr(fd, "user.x", attribute)
	list := make([]byte, 256)
	size, listErr := unix.Flistxattr(fd, list)
	// Security modules add attributes of their own, which depend on the file system.
	names := slices.DeleteFunc(strings.Split(string(list[:max(size, 0)]), "\x00"), func(name string) bool {
		return !strings.HasPrefix(name, "user.")
	})
	slices.Sort(names)
	return fmt.Sprintf("mode %o, size %d, %d links, xattr %x %v, all xattrs %q %v",
		status.Mode, status.Size, status.Nlink, attribute, err, names, listErr)
}
