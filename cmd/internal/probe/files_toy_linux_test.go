package probe

// This file is a shared file system in memory, which is mounted twice with FUSE. It keeps every guarantee unless it is
// given a bug. It runs in a process with a mount namespace of its own, so no mount can outlast a test.

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"pinyon/harness/adapter"
	"pinyon/harness/fsadapter"
)

func TestMain(m *testing.M) {
	switch {
	case slices.Contains(os.Args, "as-adapter"):
		adapter.Main(fsadapter.Store())
	case slices.Contains(os.Args, "as-file-system"):
		serveToyFS(os.Args[2], os.Args[3:])
	default:
		m.Run()
	}
}

// mountToyFS returns the two mounts of a new file system. It skips the test if this machine does not allow them.
func mountToyFS(t *testing.T, bug string) []string {
	directories := []string{t.TempDir(), t.TempDir()}
	server := exec.Command("/proc/self/exe", append([]string{"as-file-system", bug}, directories...)...)
	server.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	if os.Geteuid() != 0 { // an ordinary user may mount as the root of a user namespace
		server.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
		server.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		server.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	server.Stderr = os.Stderr
	lifeline, _ := server.StdinPipe()
	output, _ := server.StdoutPipe()
	if err := server.Start(); err != nil {
		t.Skip("needs root or unprivileged user namespaces:", err)
	}
	t.Cleanup(func() {
		lifeline.Close()
		server.Wait()
	})
	if line, _ := bufio.NewReader(output).ReadString('\n'); line != "mounted\n" {
		t.Skip("needs /dev/fuse:", line)
	}
	for i, directory := range directories {
		directories[i] = fmt.Sprintf("/proc/%d/root%s", server.Process.Pid, directory)
	}
	return directories
}

func serveToyFS(bug string, directories []string) {
	shared := &toyFS{bug: bug}
	root := shared.newFile(syscall.S_IFDIR)
	for mount, directory := range directories {
		options := &fs.Options{}
		options.DirectMountStrict = true
		options.EnableLocks = true
		options.DisableReadDirPlus = true
		if bug == "cached-absence" {
			options.NegativeTimeout = new(time.Hour)
		}
		if _, err := fs.Mount(directory, &toyNode{toy: shared, mount: mount, file: root}, options); err != nil {
			fmt.Println(err)
			return
		}
	}
	fmt.Println("mounted")
	io.Copy(io.Discard, os.Stdin)
	syscall.Exit(0)
}

type toyFS struct {
	mutex sync.Mutex
	bug   string
	files uint64
	hung  bool // the second mount answers no more
	fails bool // every write fails with EIO
}

// toyFile is a file or a directory. Its arrays have what each mount has cached.
type toyFile struct {
	id      fs.StableAttr
	data    []byte
	entries map[string]*toyFile
	locks   map[*toyHandle]uint32
	synced  bool

	cachedData  [2][]byte
	cachedNames [2][]string
}

func (s *toyFS) newFile(mode uint32) *toyFile {
	s.files++
	return &toyFile{id: fs.StableAttr{Mode: mode, Ino: s.files}, entries: map[string]*toyFile{},
		locks: map[*toyHandle]uint32{}}
}

// toyNode is a file as one mount has it.
type toyNode struct {
	fs.Inode
	toy   *toyFS
	mount int
	file  *toyFile
}

type toyHandle struct {
	mount   int
	appends bool
	atOpen  []byte   // the contents when the file was opened
	delayed []func() // writes that wait for the close
}

// enter locks the file system, and returns the function that unlocks it.
func (n *toyNode) enter() func() {
	n.toy.mutex.Lock()
	if n.toy.hung && n.mount == 1 {
		n.toy.mutex.Unlock()
		select {}
	}
	return n.toy.mutex.Unlock
}

// roundTrip lets other calls in between two steps of one.
func (n *toyNode) roundTrip() {
	n.toy.mutex.Unlock()
	time.Sleep(time.Millisecond)
	n.toy.mutex.Lock()
}

func (n *toyNode) child(ctx context.Context, file *toyFile, out *fuse.EntryOut) *fs.Inode {
	out.Size = uint64(len(file.data))
	return n.NewInode(ctx, &toyNode{toy: n.toy, mount: n.mount, file: file}, file.id)
}

func (n *toyNode) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	defer n.enter()()
	isHidden := n.toy.bug == "root-needs-fsync" && n.IsRoot() && n.mount == 1 && !n.file.synced
	if n.file.entries[name] == nil || isHidden {
		return nil, syscall.ENOENT
	}
	return n.child(ctx, n.file.entries[name], out), 0
}

func (n *toyNode) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	defer n.enter()()
	out.Size = uint64(len(n.file.data))
	return 0
}

func (n *toyNode) Statfs(_ context.Context, out *fuse.StatfsOut) syscall.Errno {
	defer n.enter()()
	*out = fuse.StatfsOut{Bsize: 4096, Blocks: 1 << 20, Bavail: 1 << 19}
	if n.toy.bug == "full-like-sshfs" && n.toy.fails {
		out.Bavail = 0
	}
	return 0
}

func resized(data []byte, size int) []byte {
	return append(slices.Clone(data), make([]byte, max(0, size-len(data)))...)[:size]
}

func (n *toyNode) Setattr(_ context.Context, _ fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	defer n.enter()()
	if size, ok := in.GetSize(); ok {
		n.file.data = resized(n.file.data, int(size))
	}
	out.Size = uint64(len(n.file.data))
	return 0
}

func (n *toyNode) Mkdir(ctx context.Context, name string, _ uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	defer n.enter()()
	n.file.entries[name] = n.toy.newFile(syscall.S_IFDIR)
	return n.child(ctx, n.file.entries[name], out), 0
}

func (n *toyNode) Create(
	ctx context.Context, name string, _, _ uint32, out *fuse.EntryOut,
) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	defer n.enter()()
	switch {
	case n.toy.bug == "read-only" && n.mount == 1:
		return nil, nil, 0, syscall.EROFS
	case n.file.entries[name] != nil:
		return nil, nil, 0, syscall.EEXIST
	case n.toy.bug == "hangs" && name == nameOfFile(1):
		n.toy.hung = true
	case n.toy.bug == "check-then-create":
		n.roundTrip()
	}
	n.file.entries[name] = n.toy.newFile(syscall.S_IFREG)
	return n.child(ctx, n.file.entries[name], out), &toyHandle{mount: n.mount}, fuse.FOPEN_DIRECT_IO, 0
}

func (n *toyNode) Unlink(_ context.Context, name string) syscall.Errno {
	defer n.enter()()
	switch file := n.file.entries[name]; {
	case file == nil:
		return syscall.ENOENT
	case len(file.entries) > 0:
		return syscall.ENOTEMPTY
	}
	delete(n.file.entries, name)
	return 0
}

func (n *toyNode) Rmdir(ctx context.Context, name string) syscall.Errno { return n.Unlink(ctx, name) }

func (n *toyNode) Rename(_ context.Context, from string, _ fs.InodeEmbedder, to string, _ uint32) syscall.Errno {
	defer n.enter()()
	entries := n.file.entries
	switch n.toy.bug {
	case "remove-then-rename":
		delete(entries, to)
		n.roundTrip()
	case "cached-size":
		entries[from].cachedData = entries[to].cachedData
	}
	entries[to] = entries[from]
	delete(entries, from)
	return 0
}

func (n *toyNode) Readdir(context.Context) (fs.DirStream, syscall.Errno) {
	defer n.enter()()
	current := slices.Sorted(maps.Keys(n.file.entries))
	names := current
	cached := n.file.cachedNames[n.mount]
	grew := cached != nil && len(current) > len(cached)
	if n.toy.bug == "late-creates" && grew || n.toy.bug == "late-removals" && len(current) < len(cached) {
		names = cached
	}
	n.file.cachedNames[n.mount] = append([]string{}, current...)
	var list []fuse.DirEntry
	for _, name := range names {
		list = append(list, fuse.DirEntry{Name: name})
	}
	return fs.NewListDirStream(list), 0
}

func (n *toyNode) Open(_ context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	defer n.enter()()
	return &toyHandle{mount: n.mount, appends: flags&syscall.O_APPEND != 0, atOpen: n.file.data},
		fuse.FOPEN_DIRECT_IO, 0
}

func (n *toyNode) Read(_ context.Context, h fs.FileHandle, into []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	defer n.enter()()
	data := n.file.data
	switch cached := n.file.cachedData[n.mount]; {
	case n.toy.bug == "cached-while-open", n.toy.bug == "refreshed-by-locks":
		data = h.(*toyHandle).atOpen
	case n.toy.bug == "validated-by-size" && len(cached) == len(data):
		data = cached
	case n.toy.bug == "cached-size" && cached != nil:
		data = resized(data, len(cached))
	}
	n.file.cachedData[n.mount] = data
	return fuse.ReadResultData(into[:copy(into, data[min(int(at), len(data)):])]), 0
}

func (n *toyNode) Write(_ context.Context, h fs.FileHandle, data []byte, at int64) (uint32, syscall.Errno) {
	defer n.enter()()
	handle := h.(*toyHandle)
	if n.toy.bug == "full" && len(data) > 1000 {
		return 0, syscall.ENOSPC
	}
	if handle.appends && (n.toy.bug == "io-errors" || n.toy.bug == "full-like-sshfs") {
		n.toy.fails = true
	}
	if n.toy.fails {
		return 0, syscall.EIO
	}
	if n.toy.bug == "no-appends" && handle.appends {
		return 0, syscall.ENOTSUP
	}
	data = slices.Clone(data)
	write := func() {
		if handle.appends && n.toy.bug != "appends-at-cached-size" {
			at = int64(len(n.file.data))
		}
		n.file.data = resized(n.file.data, max(len(n.file.data), int(at)+len(data)))
		copy(n.file.data[at:], data)
	}
	if n.toy.bug == "ignores-fsync" {
		handle.delayed = append(handle.delayed, write)
	} else {
		write()
	}
	return uint32(len(data)), 0
}

func (n *toyNode) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno {
	defer n.enter()()
	n.file.synced = true
	return 0
}

func (n *toyNode) Flush(_ context.Context, h fs.FileHandle) syscall.Errno {
	defer n.enter()()
	handle := h.(*toyHandle)
	for _, write := range handle.delayed {
		write()
	}
	handle.delayed = nil
	return 0
}

func (n *toyNode) Setlk(_ context.Context, h fs.FileHandle, _ uint64, lock *fuse.FileLock, flags uint32) syscall.Errno {
	defer n.enter()()
	handle := h.(*toyHandle)
	switch {
	case n.toy.bug == "no-locks":
		return syscall.ENOLCK
	case lock.Typ == unix.F_UNLCK:
		delete(n.file.locks, handle)
		return 0
	case n.toy.bug == "refreshed-by-locks":
		handle.atOpen = n.file.data
	}
	isFlock := flags&fuse.FUSE_LK_FLOCK != 0
	isLocal := n.toy.bug == "local-flock" && isFlock || n.toy.bug == "local-fcntl" && !isFlock
	for holder, held := range n.file.locks {
		if (held == unix.F_WRLCK || lock.Typ == unix.F_WRLCK) && (holder.mount == n.mount || !isLocal) {
			return syscall.EAGAIN
		}
	}
	n.file.locks[handle] = lock.Typ
	return 0
}
