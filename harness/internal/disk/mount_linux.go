package disk

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// This file mounts the disk for a child process. The child, which has its own mount namespace, does the mounting
// (Mount), and the parent serves the FUSE requests (Start). They share a socket. The parent sends the directory's
// path, and the child replies with the mount's /dev/fuse descriptor, or with an error message.

const maxTransfer = 128 << 10 // bytes per read or write request

// Start starts cmd in a new mount namespace and serves the disk until that ends.
// It appends a socket to cmd.ExtraFiles, which the child must pass to Mount. After
// an error no child is left.
func (d *Disk) Start(cmd *exec.Cmd) error {
	return d.StartWith(func(socket *os.File) (abort func(), err error) {
		cmd.ExtraFiles = append(cmd.ExtraFiles, socket)
		cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, &syscall.SysProcAttr{})
		isolate(cmd.SysProcAttr)
		abort = func() {
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		}
		return abort, cmd.Start()
	})
}

// StartWith is Start for a child that the caller starts. The function start must give the child the socket, a mount
// namespace of its own, and the right to mount there. It returns a function that kills the child and waits for it.
func (d *Disk) StartWith(start func(socket *os.File) (abort func(), err error)) error {
	// The previous child's mount lasts until the last of its processes has exited.
	if err := d.awaitUnmount(); err != nil {
		return err
	}
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return os.NewSyscallError("socketpair", err)
	}
	defer syscall.Close(pair[0])
	childEnd := os.NewFile(uintptr(pair[1]), "socket")
	abort, err := start(childEnd)
	_ = childEnd.Close()
	if err != nil {
		return fmt.Errorf("cannot create a mount namespace: %w", err)
	}
	device, err := requestMount(pair[0], d.dir)
	if err == nil {
		err = d.serve(device)
	}
	if err != nil {
		abort()
	}
	return err
}

// isolate asks for a mount namespace. Users other than root get the right to mount
// from a user namespace, in which they keep their IDs.
func isolate(a *syscall.SysProcAttr) {
	a.Cloneflags |= syscall.CLONE_NEWNS
	uid := os.Geteuid()
	gid := os.Getegid()
	if uid != 0 {
		a.Cloneflags |= syscall.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{ContainerID: uid, HostID: uid, Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{ContainerID: gid, HostID: gid, Size: 1}}
		a.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN}
	}
}

// requestMount asks the child to mount the disk over dir, and returns the /dev/fuse descriptor that the child sends
// back.
func requestMount(socket int, dir string) (device int, err error) {
	if _, err := syscall.Write(socket, []byte(dir)); err != nil {
		return 0, os.NewSyscallError("write", err)
	}
	text := make([]byte, 2*unix.PathMax)
	control := make([]byte, syscall.CmsgSpace(4))
	n, controlSize, _, _, err := syscall.Recvmsg(socket, text, control, syscall.MSG_CMSG_CLOEXEC)
	if err != nil {
		return 0, os.NewSyscallError("recvmsg", err)
	}
	if messages, _ := syscall.ParseSocketControlMessage(control[:controlSize]); len(messages) == 1 {
		if fds, _ := syscall.ParseUnixRights(&messages[0]); len(fds) == 1 {
			return fds[0], nil
		}
	}
	return 0, errors.New(cmp.Or(string(text[:n]), "the process exited before mounting "+dir))
}

// serve starts serving the FUSE requests that arrive on the descriptor device, until the mount is gone.
func (d *Disk) serve(device int) error {
	files, err := newFileSystem(d)
	if err != nil {
		return errors.Join(err, syscall.Close(device))
	}
	server, err := fuse.NewServer(files, fmt.Sprint("/dev/fd/", device), &fuse.MountOptions{
		MaxWrite:                 maxTransfer,
		DisableSplice:            true,
		DisableReadDirPlus:       true, // it would make us hold a descriptor of every file that is listed
		ExplicitDataCacheControl: true, // cache_linux.go says why
		// Unless we promise to clear the set-user-ID bit ourselves, the kernel asks for an attribute before each write.
		ExtraCapabilities: fuse.CAP_HANDLE_KILLPRIV_V2,
		Logger:            log.New(io.Discard, "", 0),
	})
	if err != nil {
		files.close()
		return err
	}
	unmounted := make(chan struct{})
	d.mutex.Lock()
	d.unmounted = unmounted
	d.mutex.Unlock()
	d.hookMutex.Lock()
	d.abandoned = make(chan struct{})
	d.hookMutex.Unlock()
	go func() {
		server.Serve()
		files.close()
		close(unmounted)
	}()
	return nil
}

// Mount is the child's half of Start: it mounts the disk over its directory, and
// closes the socket. Processes that the calling thread starts afterwards do not
// inherit the capability that Start granted.
func Mount(socket int) error {
	defer syscall.Close(socket)
	dir := make([]byte, unix.PathMax)
	n, err := syscall.Read(socket, dir)
	if err != nil {
		return os.NewSyscallError("read", err)
	}
	if err = mount(socket, string(dir[:n])); err != nil {
		_, _ = syscall.Write(socket, []byte(err.Error()))
		return err
	}
	// Until the kernel has asked for the directory's attributes, it takes the owner to be user 0. The namespace of an
	// ordinary user has no such user, so a chmod or chown of the directory would fail with EOVERFLOW. A stat makes the
	// kernel ask. It fails only if the parent cannot serve the mount, which the parent reports.
	_, _ = os.Stat(string(dir[:n]))
	return nil
}

// mount mounts a FUSE file system over dir, gives up the capability to mount, and sends the descriptor of /dev/fuse
// over the socket.
func mount(socket int, dir string) error {
	device, err := syscall.Open("/dev/fuse", syscall.O_RDWR|syscall.O_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("cannot open /dev/fuse: %w", err)
	}
	defer syscall.Close(device) // so that requests fail, rather than hang, if the parent dies
	// Where mounts are shared, as under systemd, ours would appear in the parent's namespace.
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("cannot make the mount namespace private: %w", err)
	}
	options := fmt.Sprintf("fd=%d,rootmode=%o,user_id=%d,group_id=%d,max_read=%d,allow_other,default_permissions",
		device, syscall.S_IFDIR, os.Geteuid(), os.Getegid(), maxTransfer)
	if err := syscall.Mount("pinyon", dir, "fuse.pinyon", syscall.MS_NOSUID|syscall.MS_NODEV, options); err != nil {
		return fmt.Errorf("cannot mount a FUSE file system: %w", err)
	}
	if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_LOWER, unix.CAP_SYS_ADMIN, 0, 0); err != nil {
		return os.NewSyscallError("prctl", err)
	}
	return os.NewSyscallError("sendmsg", syscall.Sendmsg(socket, []byte("mounted"), syscall.UnixRights(device), nil, 0))
}
