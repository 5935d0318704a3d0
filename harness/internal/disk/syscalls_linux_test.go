package disk

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

var callSeeds = flag.Int("call-seeds", 10, "number of random sequences of system calls to compare with a real directory")

// callsDirVariable tells a child process that it should mount the disk, and where the disk will appear.
const callsDirVariable = "PINYON_TEST_CALLS_DIR"

// TestSystemCallsMatchRealDirectory makes the same random calls on the disk and in a real directory, and requires
// the same results. Only a child process can see the mount, so the test starts itself again.
func TestSystemCallsMatchRealDirectory(t *testing.T) {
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
		t.Skip("this user may not mount a FUSE file system")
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
	allocations := []uint32{0, unix.FALLOC_FL_KEEP_SIZE, unix.FALLOC_FL_KEEP_SIZE | unix.FALLOC_FL_PUNCH_HOLE}
	descriptors := []int{-1, -1, -1}
	for range 400 {
		p := filepath.Join(dir, names[random.IntN(len(names))])
		q := filepath.Join(dir, names[random.IntN(len(names))])
		slot := random.IntN(len(descriptors))
		fd := descriptors[slot]
		offset := random.Int64N(12000)
		data := bytes.Repeat([]byte{byte(1 + random.IntN(255))}, 1+random.IntN(6000))
		mode := 0o700 | random.Uint32N(0o100)
		variant := random.IntN(3)
		flags := openFlags[random.IntN(len(openFlags))]
		var name string
		var value any
		var err error
		switch random.IntN(24) {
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
			name = "write"
			value, err = unix.Write(fd, data)
		case 5, 6:
			name = "pwrite"
			value, err = unix.Pwrite(fd, data, offset)
		case 7, 8:
			name = "pread"
			value, err = unix.Pread(fd, data, offset)
			value = fmt.Sprintf("%v %x", value, sha256.Sum256(data))
		case 9:
			name, err = "ftruncate", unix.Ftruncate(fd, offset)
		case 10:
			name, err = "fallocate", unix.Fallocate(fd, allocations[variant], offset, int64(len(data)))
		case 11:
			// The variants are no flag, RENAME_NOREPLACE and RENAME_EXCHANGE.
			name, err = "rename", unix.Renameat2(unix.AT_FDCWD, p, unix.AT_FDCWD, q, uint(variant))
		case 12:
			name, err = "link", unix.Link(p, q)
		case 13:
			name, err = "symlink", unix.Symlink("b", p)
		case 14:
			name, err = "unlink", unix.Unlink(p)
		case 15:
			name, err = "rmdir", unix.Rmdir(p)
		case 16:
			name, err = "mkdir", unix.Mkdir(p, mode)
		case 17:
			name, err = "fchmod", unix.Fchmod(fd, mode)
		case 18:
			name, err = "fsetxattr", unix.Fsetxattr(fd, "user.x", data[:min(len(data), 20)], variant)
		case 19:
			name, err = "fremovexattr", unix.Fremovexattr(fd, "user.x")
		case 20:
			name, err = "fsync", unix.Fsync(fd)
		case 21:
			name, err = "flock", unix.Flock(fd, unix.LOCK_NB|[]int{unix.LOCK_SH, unix.LOCK_EX, unix.LOCK_UN}[variant])
		default:
			name, value = "statx", describeDescriptor(fd)
		}
		results = append(results, fmt.Sprintln(name, slot, variant, p[len(dir):], q[len(dir):], value, err))
	}
	for _, fd := range slices.DeleteFunc(descriptors, func(fd int) bool { return fd < 0 }) {
		check(unix.Close(fd))
	}
	var tree strings.Builder
	walk(dir, func(path string, info fs.FileInfo) {
		contents, _ := os.ReadFile(path) // Directories and dangling links have none.
		fmt.Fprintf(&tree, "%s %v %x\n", path[len(dir):], info.Mode(), sha256.Sum256(contents))
	})
	return append(results, tree.String())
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
	return fmt.Sprintf("mode %o, size %d, %d links, xattr %x %v", status.Mode, status.Size, status.Nlink, attribute, err)
}
