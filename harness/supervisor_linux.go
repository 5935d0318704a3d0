package harness

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/disk"
)

// Every node and adapter runs under a supervisor: a copy of the running program
// that init diverts before main. The supervisor is a child subreaper (prctl(2)),
// so whatever its command starts remains its descendant, even after setsid or a
// double fork. It kills them all when its standard input closes, which the kernel
// does however the harness dies. None of this needs privileges.
//
// The harness sends one gob-encoded Command on standard input. The supervisor
// sends one event when the command has started and one when it has exited.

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
	events := gob.NewEncoder(inherited(eventsFD))
	pids, err := startSupervised()
	if err != nil {
		_ = events.Encode(event{Error: err.Error()}) // the harness then hangs up
	} else {
		_ = events.Encode(event{Pid: pids[0]})
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		quit <- syscall.SIGHUP
	}()
	go func() {
		<-quit
		for pause := time.Millisecond; ; pause = min(2*pause, time.Second) { // a process may fork while it is listed
			signalAll(readProcessTree().descendants(os.Getpid()), syscall.SIGKILL)
			time.Sleep(pause)
		}
	}()
	reap(pids, events)
}

func inherited(fd int) *os.File {
	syscall.CloseOnExec(fd)
	return os.NewFile(uintptr(fd), "inherited")
}

// startSupervised starts the command and its sidecars in a new process group.
func startSupervised() (pids []int, err error) {
	const setChildSubreaper = 36 // PR_SET_CHILD_SUBREAPER
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		return nil, os.NewSyscallError("prctl", errno)
	}
	var c Command
	if err := gob.NewDecoder(os.Stdin).Decode(&c); err != nil {
		return nil, err
	}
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
		if err := cmd.Start(); c.User != 0 && errors.Is(err, os.ErrPermission) {
			return pids, fmt.Errorf("%w; it runs as user %d, so install it where all users can read it", err, c.User)
		} else if err != nil {
			return pids, err
		}
		pids = append(pids, cmd.Process.Pid)
	}
	return pids, nil
}

// reap waits until no descendant is left, and reports the first of pids to exit.
func reap(pids []int, events *gob.Encoder) {
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		if errors.Is(err, syscall.ECHILD) {
			return
		}
		if slices.Contains(pids, pid) {
			_ = events.Encode(event{Error: exitText(status)})
			pids = nil
		}
	}
}

func exitText(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal: " + status.Signal().String()
	}
	return fmt.Sprint("exit status ", status.ExitStatus())
}
