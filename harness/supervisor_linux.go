package harness

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
)

// Every node and adapter runs under a supervisor: a copy of the running program
// that init diverts before main. The supervisor is a child subreaper (prctl(2)),
// so whatever its command starts remains its descendant, even after setsid or a
// double fork. It kills them all when its standard input closes, which the kernel
// does however the harness dies. None of this needs privileges.
//
// The harness sends one gob-encoded Command on standard input. The supervisor
// sends one event when the command has started and one when it has exited.

// supervisorName is a supervisor's whole command line. It omits "pinyon" so that
// killing pinyon by name leaves the supervisors to clean up.
const supervisorName = "lab-supervisor"

// The file descriptors that a supervisor inherits.
const (
	eventsFD = 3 + iota
	stdinFD
	stdoutFD
)

// event reports that a supervised command started or exited.
type event struct {
	Pid   int
	Error string
}

func init() {
	if len(os.Args) == 1 && os.Args[0] == supervisorName {
		supervise()
		syscall.Exit(0) // os.Exit would run the coverage and race detector hooks
	}
}

func supervise() {
	quit := make(chan os.Signal, 1)
	signal.Notify(quit, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP)
	events := gob.NewEncoder(inherited(eventsFD))
	pid, err := startSupervised()
	if err != nil {
		_ = events.Encode(event{Error: err.Error()})
		return
	}
	_ = events.Encode(event{Pid: pid})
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
	reap(pid, events)
}

func inherited(fd int) *os.File {
	syscall.CloseOnExec(fd)
	return os.NewFile(uintptr(fd), "inherited")
}

// startSupervised starts the command in its own process group.
func startSupervised() (pid int, err error) {
	const setChildSubreaper = 36 // PR_SET_CHILD_SUBREAPER
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		return 0, os.NewSyscallError("prctl", errno)
	}
	var c Command
	if err := gob.NewDecoder(os.Stdin).Decode(&c); err != nil {
		return 0, err
	}
	in, out := inherited(stdinFD), inherited(stdoutFD)
	defer closeAll(in, out)
	cmd := exec.Command(c.Path, c.Args...)
	cmd.Env = append(os.Environ(), c.Env...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in, out, os.Stderr
	// The death signal is tied to this thread; init runs on the main thread.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	return cmd.Process.Pid, nil
}

// reap waits until no descendant is left, and reports the command's exit.
func reap(command int, events *gob.Encoder) {
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, syscall.ECHILD):
			return
		case pid != command:
		case status.Signaled():
			_ = events.Encode(event{Error: "signal: " + status.Signal().String()})
		default:
			_ = events.Encode(event{Error: fmt.Sprint("exit status ", status.ExitStatus())})
		}
	}
}
