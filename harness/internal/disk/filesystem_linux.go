package disk

// This file has the FUSE file system of one mount: the tables of the inodes and open files that the kernel knows, and
// the requests that look up and forget inodes.
//
// It uses the low-level interface of go-fuse. The loopback file system of its package fs finds files by their paths,
// so a rename is not atomic there, and a file without a name is out of reach.

import (
	"errors"
	"os"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// cachedFor is how long a name or a size that changed outside the mount may go unseen.
const cachedFor = 100 * time.Millisecond

// fileSystem serves one mount of a disk. The disk's mutex guards its tables.
type fileSystem struct {
	// The embedded default refuses all other requests. The kernel then manages locks itself, and turns copy_file_range
	// into reads and writes. Ioctls stay refused, because they could change a file unnoticed.
	fuse.RawFileSystem

	disk       *Disk
	server     *fuse.Server
	nodes      map[uint64]*node   // by node ID
	handles    map[uint64]*handle // by the number that the kernel has for each
	lastHandle uint64
}

// node is an inode that the kernel knows. It holds the inode once.
type node struct {
	*inode
	lookups          uint64 // the replies that named it, less those that the kernel has forgotten
	openedForWriting bool   // see cache_linux.go
}

func newFileSystem(d *Disk) (*fileSystem, error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	root, err := d.hold(unix.AT_FDCWD, d.dir, unix.O_DIRECTORY)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: d.dir, Err: err}
	}
	return &fileSystem{
		RawFileSystem: fuse.NewDefaultRawFileSystem(),
		disk:          d,
		nodes:         map[uint64]*node{fuse.FUSE_ROOT_ID: {inode: root, lookups: 1}},
		handles:       map[uint64]*handle{},
	}, nil
}

// Init implements fuse.RawFileSystem.
func (f *fileSystem) Init(server *fuse.Server) { f.server = server }

// close releases what the kernel still held when the mount went away.
func (f *fileSystem) close() {
	f.disk.mutex.Lock()
	defer f.disk.mutex.Unlock()
	for number := range f.handles {
		f.closeHandle(number)
	}
	for _, n := range f.nodes {
		f.disk.release(n.inode)
	}
	clear(f.nodes)
}

// withNode calls do with the disk's mutex held, and turns its error into the status of a reply.
func (f *fileSystem) withNode(nodeID uint64, do func(*node) error) fuse.Status {
	f.disk.mutex.Lock()
	defer f.disk.mutex.Unlock()
	n := f.nodes[nodeID]
	if n == nil {
		return fuse.Status(syscall.ESTALE)
	}
	err := do(n)
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		f.disk.outOfDescriptors = true
	}
	return fuse.ToStatus(err)
}

// withNodes is withNode for a request that names two inodes.
func (f *fileSystem) withNodes(firstID, secondID uint64, do func(first, second *inode) error) fuse.Status {
	return f.withNode(firstID, func(first *node) error {
		second := f.nodes[secondID]
		if second == nil {
			return syscall.ESTALE
		}
		return do(first.inode, second.inode)
	})
}

// introduce fills in a reply that tells the kernel of an inode, and returns its node.
func (f *fileSystem) introduce(n *inode, out *fuse.EntryOut) (*node, error) {
	if err := n.attributes(&out.Attr); err != nil {
		return nil, err
	}
	out.NodeId = n.nodeID
	out.SetEntryTimeout(cachedFor)
	out.SetAttrTimeout(cachedFor)
	known := f.nodes[n.nodeID]
	if known == nil {
		n.holders++
		known = &node{inode: n}
		f.nodes[n.nodeID] = known
	}
	known.lookups++
	return known, nil
}

// Lookup implements fuse.RawFileSystem.
func (f *fileSystem) Lookup(_ <-chan struct{}, in *fuse.InHeader, name string, out *fuse.EntryOut) fuse.Status {
	return f.withNode(in.NodeId, func(dir *node) error {
		child, err := f.disk.holdChild(dir.inode, name)
		if err != nil {
			return err
		}
		defer f.disk.release(child)
		_, err = f.introduce(child, out)
		return err
	})
}

// Forget implements fuse.RawFileSystem.
func (f *fileSystem) Forget(nodeID, lookups uint64) {
	f.withNode(nodeID, func(n *node) error {
		n.lookups -= min(lookups, n.lookups)
		if n.lookups == 0 {
			delete(f.nodes, nodeID)
			f.disk.release(n.inode)
		}
		return nil
	})
}

// Readlink implements fuse.RawFileSystem.
func (f *fileSystem) Readlink(_ <-chan struct{}, in *fuse.InHeader) ([]byte, fuse.Status) {
	target := make([]byte, unix.PathMax)
	status := f.withNode(in.NodeId, func(n *node) error {
		length, err := unix.Readlinkat(n.fd, "", target)
		target = target[:max(length, 0)]
		return err
	})
	return target, status
}

// StatFs implements fuse.RawFileSystem.
func (f *fileSystem) StatFs(_ <-chan struct{}, in *fuse.InHeader, out *fuse.StatfsOut) fuse.Status {
	full := !f.disk.hasFreeBlocks()
	return f.withNode(in.NodeId, func(n *node) error {
		var st syscall.Statfs_t
		err := syscall.Fstatfs(n.fd, &st)
		out.FromStatfsT(&st)
		if full {
			out.Bfree = 0
			out.Bavail = 0
		}
		return err
	})
}
