package process

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/disk"
	"pinyon/internal/phrase"
)

// Every node and adapter runs under a supervisor: a copy of the running program
// that init diverts before main. The supervisor is a child subreaper (prctl(2)),
// so whatever its command starts remains its descendant, even after setsid or a
// double fork. It kills them all when its standard input closes, which the kernel
// does however the harness dies. None of this needs privileges. In a program that
// imports this package, the init functions of other packages may run in a supervisor too.
//
// The harness sends one Command on standard input. The supervisor
// sends one event when the command has started and one when it has exited. In between, it
// sends one for each other process that it sees fail.

// supervisorName is a supervisor's program name. It omits "pinyon" so that
// killing pinyon by name leaves the supervisors to clean up.
const supervisorName = "lab-supervisor"

// withDisk is the argument of a supervisor that first mounts a simulated disk.
const withDisk = "disk"

// The file descriptors that a supervisor inherits.
const (
	eventsFD = 3 + iota
	stdinFD
	stdoutFD
	diskFD
)

// event reports that a supervised command started or exited.
type event struct {
	Pid   int
	Error string

	Own    bool // it exited before the supervisor was told to end it
	Polite bool // see ending

	Background bool // another process has failed, and the command may still be running
	Aborted    bool // see aborted
}

func init() {
	if len(os.Args) > 0 && os.Args[0] == supervisorName {
		if !slices.Contains(os.Args, withDisk) || disk.Mount(diskFD) == nil {
			supervise()
		}
		syscall.Exit(0) // os.Exit would run the coverage and race detector hooks
	}
}

func supervise() {
	quit := make(chan os.Signal, 1)
	signal.Notify(quit, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	events := inherited(eventsFD)
	var quitting atomic.Bool
	var command Command
	pids, sidecars, err := startSupervised(&command)
	if err != nil {
		_ = send(events, event{Error: err.Error()}) // the harness then hangs up
	} else {
		_ = send(events, event{Pid: pids[0]})
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		quit <- syscall.SIGHUP
	}()
	go func() {
		<-quit
		quitting.Store(true)
		for pause := time.Millisecond; ; pause = min(2*pause, time.Second) { // a process may fork while it is listed
			signalAll(ReadTree().Descendants(os.Getpid()), syscall.SIGKILL)
			time.Sleep(pause)
		}
	}()
	exited := func(name string, status syscall.WaitStatus) {
		// A broken pipe is how the first commands of a pipeline normally end.
		if !quitting.Load() && !polite(status) && endingSignal(status) != syscall.SIGPIPE {
			_ = send(events, event{Error: exitText(status) + " in its background process " + phrase.OneLine(name),
				Background: true, Aborted: aborted(name, status)})
		}
	}
	if err == nil && command.MayFork {
		go watchJobs(pids[0], exited)
	}
	if pid, status, ok := reap(pids, exited); ok {
		if command.MayFork && status == 0 {
			_, status, _ = reap(nil, exited) // the node lives as long as anything that the command has left running
		}
		_ = send(events, event{Error: exitText(status) + sidecars[pid], Own: !quitting.Load(), Polite: polite(status)})
		reap(nil, func(string, syscall.WaitStatus) {})
	}
}

func inherited(fd int) *os.File {
	syscall.CloseOnExec(fd)
	return os.NewFile(uintptr(fd), "inherited")
}

// startSupervised reads c from the harness, and starts the command and its sidecars in a new process group. It
// also returns the words that name each sidecar after its exit status.
func startSupervised(c *Command) (pids []int, sidecars map[int]string, err error) {
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return nil, nil, os.NewSyscallError("prctl", err)
	}
	if err := receive(jsontext.NewDecoder(os.Stdin), c); err != nil {
		return nil, nil, err
	}
	sidecars = map[int]string{}
	in, out := inherited(stdinFD), inherited(stdoutFD)
	defer closeAll(in, out)
	for _, p := range append([]adapter.Process{{Path: c.Path, Args: c.Args, Env: c.Env}}, c.Sidecars...) {
		cmd := exec.Command(p.Path, p.Args...)
		if c.Dir != "" {
			cmd.Path, _ = filepath.Abs(cmd.Path)
		}
		cmd.Dir, cmd.Env = c.Dir, append(os.Environ(), p.Env...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = in, out, os.Stderr
		// The death signal is tied to this thread; init runs on the main thread.
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
		if len(pids) > 0 {
			cmd.SysProcAttr.Pgid = pids[0]
		}
		if c.User != 0 {
			cmd.SysProcAttr.Credential = &syscall.Credential{Uid: c.User, Gid: c.User}
		}
		if err := cmd.Start(); c.User != 0 && errors.Is(err, syscall.EPERM) {
			return pids, nil, fmt.Errorf("%w; Pinyon may not switch to user %d here (in Docker, pass "+
				"--cap-add SYS_ADMIN --cap-add NET_ADMIN)", err, c.User)
		} else if c.User != 0 && errors.Is(err, os.ErrPermission) {
			return pids, nil, fmt.Errorf("%w; it runs as user %d, so install it where all users can read it", err, c.User)
		} else if err != nil {
			return pids, nil, err
		}
		if pids = append(pids, cmd.Process.Pid); len(pids) > 1 {
			sidecars[cmd.Process.Pid] = " in its sidecar " + filepath.Base(p.Path)
		}
	}
	return pids, sidecars, nil
}

// reap reaps descendants until one of pids has exited (ok is true), or none is left. It returns the last one that it
// has reaped, and calls exited for each that is not among pids.
func reap(pids []int, exited func(name string, status syscall.WaitStatus)) (pid int, status syscall.WaitStatus, ok bool) {
	for {
		next, err := awaitZombie()
		if errors.Is(err, syscall.ECHILD) {
			return pid, status, false
		}
		if err != nil {
			continue // a signal has interrupted the wait
		}
		name := readProcessStatus(next).name // it is gone once the process is reaped
		if _, err := syscall.Wait4(next, &status, 0, nil); err != nil {
			continue
		}
		pid = next
		if slices.Contains(pids, pid) {
			return pid, status, true
		}
		exited(name, status)
	}
}

// awaitZombie waits until a child has exited, and leaves it to be reaped.
func awaitZombie() (pid int, err error) {
	// This is siginfo_t as waitid(2) fills it in. unix.Siginfo has no field for the pid.
	var info struct {
		_   [3]int32
		_   [0]uintptr // what follows is aligned like a pointer
		pid int32
		_   [128]byte
	}
	err = unix.Waitid(unix.P_ALL, 0, (*unix.Siginfo)(unsafe.Pointer(&info)), unix.WEXITED|unix.WNOWAIT, nil)
	return int(info.pid), err
}

// endingSignal returns the signal that may have ended a process. Shells and Java report a signal as 128 plus its
// number.
func endingSignal(status syscall.WaitStatus) syscall.Signal {
	if status.Exited() {
		return syscall.Signal(status.ExitStatus() - 128)
	}
	return status.Signal()
}

// polite reports whether a process ended as one does that is asked to.
func polite(status syscall.WaitStatus) bool {
	by := endingSignal(status)
	return status == 0 || by == syscall.SIGINT || by == syscall.SIGTERM || by == syscall.SIGHUP
}

// aborted reports whether the process with this name was ended by a signal that stands for a bug in a program. Of
// exit statuses, only a shell's is known to mean that.
func aborted(name string, status syscall.WaitStatus) bool {
	bugs := []syscall.Signal{syscall.SIGABRT, syscall.SIGSEGV, syscall.SIGBUS, syscall.SIGILL, syscall.SIGFPE}
	return slices.Contains(bugs, endingSignal(status)) && (status.Signaled() || slices.Contains(shells, name))
}

func exitText(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal: " + status.Signal().String()
	}
	return fmt.Sprint("exit status ", status.ExitStatus())
}
