package privatenet

// This file is the main program of the hub. The hub sets up the hosts, hands their packet sockets to the calling
// process, and then starts processes and creates sockets on request.

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"

	"pinyon/harness/internal/async"

	"golang.org/x/sys/unix"
)

// hubName is the hub's program name; its arguments are the names of the nodes. The name omits "pinyon", so that
// killing pinyon by name leaves the hub to clean up.
const hubName = "lab-network"

// controlDescriptor is the file descriptor at which the hub inherits its socket to the calling process.
const controlDescriptor = 3

// lastProcessWithin is how long the hub waits for the processes that it has started, once the calling process is gone.
const lastProcessWithin = 10 * time.Second

// init turns the process into the hub if it was started under the hub's name. It works in any program that imports
// this package, including a test.
func init() {
	if len(os.Args) > 0 && os.Args[0] == hubName {
		runHub(os.Args[1:])
		syscall.Exit(0) // os.Exit would run the hooks of the race detector and of coverage
	}
}

// runHub returns when the calling process has closed the control socket, or has died.
func runHub(nodes []string) {
	// The network must outlast a signal that is sent to all processes, since the run still makes its final reads.
	// Unlike signal.Ignore, this does not affect the processes that the hub starts.
	signal.Notify(make(chan os.Signal, 1), unix.SIGINT, unix.SIGTERM, unix.SIGHUP)
	control, err := asConnection(os.NewFile(controlDescriptor, "control socket"))
	if err != nil {
		return
	}
	tempDir, err := os.MkdirTemp("", "pinyon-net-")
	if err != nil {
		_ = send(control, errorReply(err))
		return
	}
	defer removeTempDir(tempDir)
	// cables are the hosts' packet sockets.
	hosts, cables, err := createHosts(nodes)
	if err == nil {
		// The hosts get their temporary directories, and an /etc/hosts with their names.
		err = mountPrivateFiles(tempDir, nodes)
	}
	if err != nil {
		_ = send(control, errorReply(err))
		return
	}
	_ = send(control, reply{TempDir: tempDir}, cables...)
	closeFiles(cables)
	var serving sync.WaitGroup
	// A process that outlived the mount could create its temporary directory again, and so leave it on the machine.
	defer waitAtMost(&serving, lastProcessWithin)
	for {
		var asked request
		files, err := receive(control, &asked)
		if err != nil || len(files) == 0 {
			return
		}
		serving.Go(func() { serve(hosts[asked.Host], asked, files) })
	}
}

func waitAtMost(group *sync.WaitGroup, limit time.Duration) {
	done := make(chan struct{})
	go func() {
		group.Wait()
		close(done)
	}()
	async.Await(done, limit)
}

// errorReply reports an error to the calling process. Forbidden says that this machine does not allow the
// namespaces.
func errorReply(err error) reply {
	return reply{Error: err.Error(), Forbidden: errors.Is(err, fs.ErrPermission) || errors.Is(err, errNamespaceLimit)}
}

// serve carries out one request on a host. A request with Args starts a process, and one without asks for a
// socket. The first of the request's files is the socket for the reply, and the others are for the process.
// Closing that socket tells the caller that the process has exited.
func serve(target *host, asked request, files []*os.File) {
	passed := files[1:]
	defer closeFiles(passed)
	answer, err := asConnection(files[0])
	if err != nil {
		return
	}
	defer answer.Close()
	if len(asked.Args) == 0 {
		serveSocket(target, answer)
		return
	}
	var process *os.Process
	// run calls the function on a thread that is in the host's network namespace.
	err = target.run(func() (err error) {
		process, err = startProcess(asked, passed)
		return err
	})
	if err != nil {
		_ = send(answer, errorReply(err))
		return
	}
	closeFiles(passed) // now, so that the reader of a pipe notices when the process closes its end
	_ = send(answer, reply{Pid: process.Pid})
	_, _ = process.Wait()
}

// serveSocket replies with a new TCP socket. A socket belongs for ever to the namespace in which it was created.
func serveSocket(target *host, answer *net.UnixConn) {
	var descriptor int
	err := target.run(func() (err error) {
		descriptor, err = unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
		return os.NewSyscallError("socket", err)
	})
	if err != nil {
		_ = send(answer, errorReply(err))
		return
	}
	socket := os.NewFile(uintptr(descriptor), "socket")
	defer socket.Close()
	_ = send(answer, reply{}, socket)
}

// startProcess starts a copy of the running program, which inherits the namespaces of the calling thread.
func startProcess(asked request, files []*os.File) (*os.Process, error) {
	// Without root, the hub holds its rights as ambient capabilities, which a child would inherit. The call affects
	// only this thread.
	if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0); err != nil {
		return nil, os.NewSyscallError("prctl", err)
	}
	attributes := &syscall.SysProcAttr{Setpgid: true}
	// The process is to mount a file system, in a mount namespace of its own.
	if asked.Mounts {
		attributes.Cloneflags = unix.CLONE_NEWNS
		if os.Geteuid() != 0 {
			attributes.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN}
		}
	}
	return os.StartProcess("/proc/self/exe", asked.Args, &os.ProcAttr{Files: files, Sys: attributes})
}

// onDisposableThread runs work on an operating system thread that is destroyed afterwards. Namespaces belong to a
// thread, so a thread that has changed them must never run another goroutine.
func onDisposableThread(work func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // Go ends a thread whose goroutine exits without unlocking it
		done <- work()
	}()
	return <-done
}

// failedTo adds to an error the action that failed. It returns nil for nil.
func failedTo(action string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot %s: %w", action, err)
}
