package process

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"pinyon/harness/internal/async"
	"pinyon/harness/internal/disk"
)

// Process is a node or an adapter, with everything it starts, under a supervisor.
type Process struct {
	id, Supervisor int
	Stdin          *os.File
	lifeline       io.WriteCloser // closing it makes the supervisor kill everything
	ended          chan struct{}  // the command has exited
	gone           chan struct{}  // so have its descendants and the supervisor
	mayFork        bool           // see Command.MayFork
	exitInfo
}

// Start runs c under a supervisor, with the given standard output and standard error, where the placement says.
func Start(at Placement, c Command, out, log *os.File) (*Process, error) {
	p := &Process{ended: make(chan struct{}), gone: make(chan struct{}), mayFork: c.MayFork}
	pipe, err := p.startSupervisor(at, out, log)
	if err != nil {
		return nil, fmt.Errorf("cannot start a supervisor for %s: %w", c.Path, err)
	}
	var started event
	events := jsontext.NewDecoder(pipe)
	_ = pipe.SetReadDeadline(time.Now().Add(startTimeout))
	if err := errors.Join(send(p.lifeline, c), receive(events, &started)); err != nil {
		started.Error = "no response from its supervisor: " + err.Error()
	}
	if started.Error != "" {
		closeAll(pipe, p.Stdin, p.lifeline)
		return nil, fmt.Errorf("cannot start %s: %s", c.Path, started.Error)
	}
	_ = pipe.SetReadDeadline(time.Time{})
	p.id = started.Pid
	p.BackgroundExits = make(chan BackgroundExit, maxUnreadExits)
	go func() {
		exited := p.awaitExit(events)
		p.Err, p.At, p.Polite, p.ByItself = errors.New(exited.Error), time.Now(), exited.Polite, exited.Own && !p.doomed.Load()
		closeAll(pipe)
		close(p.ended)
	}()
	return p, nil
}

// awaitExit returns the event with which the command ends. Meanwhile it passes on the failures of other processes.
func (p *Process) awaitExit(events *jsontext.Decoder) event {
	defer close(p.BackgroundExits)
	for {
		var e event
		if receive(events, &e) != nil {
			return event{Error: "its supervisor was killed"}
		}
		if !e.Background {
			return e
		}
		if p.doomed.Load() {
			continue // a process may end in any way once the harness has begun to end its node
		}
		select {
		case p.BackgroundExits <- BackgroundExit{Status: e.Error, Aborted: e.Aborted, At: time.Now()}:
		default: // only a node's are read
		}
	}
}

// startSupervisor returns the pipe on which the new supervisor sends its events.
func (p *Process) startSupervisor(at Placement, out, log *os.File) (*os.File, error) {
	events, theirEvents, errEvents := os.Pipe()
	theirStdin, stdin, errStdin := os.Pipe()
	theirLifeline, lifeline, errLifeline := os.Pipe()
	defer closeAll(theirEvents, theirStdin, theirLifeline)
	var wait func()
	err := errors.Join(errEvents, errStdin, errLifeline)
	if err == nil {
		p.Supervisor, wait, err = at.startSupervisor(theirLifeline, log, theirEvents, theirStdin, out)
	}
	if err != nil {
		closeAll(events, stdin, lifeline)
		return nil, err
	}
	p.Stdin = stdin
	p.lifeline = lifeline
	go func() {
		wait()
		close(p.gone)
	}()
	return events, nil
}

// TryMount starts a supervisor that mounts d and is given nothing to run.
func TryMount(d *disk.Disk) error {
	p := &Process{gone: make(chan struct{})}
	events, err := p.startSupervisor(Placement{Disk: d}, os.Stderr, os.Stderr)
	if err == nil {
		closeAll(events, p.Stdin, p.lifeline)
		<-p.gone
	}
	return err
}

// UnnamedFile returns a file in memory. It disappears when it is closed, or when this process dies.
func UnnamedFile() (*os.File, error) {
	descriptor, err := unix.MemfdCreate("output", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return os.NewFile(uintptr(descriptor), "output"), nil
}

func closeAll(files ...io.Closer) {
	for _, f := range files {
		_ = f.Close()
	}
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// PID returns the process that a user would inspect. If the command is a shell that has forked the server, that is the
// oldest process which is not a shell.
func (p *Process) PID() int {
	if !p.mayFork {
		return p.id
	}
	for _, pid := range p.Members(ReadTree()) {
		if name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil && string(name) != "sh\n" {
			return pid
		}
	}
	return p.id
}

// Alive reports whether the command is still running.
func (p *Process) Alive() bool { return !closed(p.ended) }

// Wait waits for the command to succeed, then kills whatever it left running.
func (p *Process) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-p.ended:
	}
	if p.Err.Error() != exitText(0) {
		return p.Err
	}
	return p.Kill()
}

// Members lists the command's process and everything it started.
func (p *Process) Members(tree Tree) []int {
	if p == nil || closed(p.gone) {
		return nil // the supervisor's pid may have been reused
	}
	return tree.Descendants(p.Supervisor)
}

func signalAll(pids []int, s syscall.Signal) {
	for _, pid := range pids {
		_ = syscall.Kill(pid, s)
	}
}

// signal sends s to the command's process group at once, then to the members
// that have left the group.
func (p *Process) signal(s syscall.Signal) error {
	if !p.Alive() {
		return errors.New("the process has exited")
	}
	if p.mayFork {
		// The group may have been empty for hours, and its number may now belong to an unrelated program.
		signalAll(p.Members(ReadTree()), s)
		return nil
	}
	err := syscall.Kill(-p.id, s)
	for _, pid := range p.Members(ReadTree()) {
		if group, _ := syscall.Getpgid(pid); group != p.id {
			_ = syscall.Kill(pid, s)
		}
	}
	return err
}

// stopWithin is how long a process may take to stop.
const stopWithin = 2 * time.Second

// Pause stops all members and returns once none of their threads is running.
func (p *Process) Pause() error {
	for until := time.Now().Add(stopWithin); time.Now().Before(until); time.Sleep(time.Millisecond) {
		if err := p.signal(syscall.SIGSTOP); err != nil || p.Stopped() {
			return err
		}
	}
	// A thread blocked in the kernel (D: fsync, vfork) stops before it runs again.
	if strings.Trim(p.unstopped(), "D") != "" {
		return fmt.Errorf("process %d did not stop", p.id)
	}
	return nil
}

// Stopped reports whether the process is paused, so that none of its threads runs.
func (p *Process) Stopped() bool { return p.unstopped() == "" }

// unstopped returns the state letters of the threads that are neither stopped
// nor dead.
func (p *Process) unstopped() (states string) {
	for _, pid := range p.Members(ReadTree()) {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, f := range files {
			state, _ := ReadStat(f)
			states += strings.Trim(state, "TtZX")
		}
	}
	return states
}

// Resume lets a paused process go on.
func (p *Process) Resume() error { return p.signal(syscall.SIGCONT) }

// Doom notes that if the process exits from now on, that is the harness's doing. If it
// has just exited, its supervisor first gets time to report that.
func (p *Process) Doom() {
	if !p.Alive() || p.doomed.Load() {
		return
	}
	if p.seemsToHaveExited() {
		async.Await(p.ended, stopWithin) // only its first thread has ended
	}
	p.doomed.Store(true)
}

// seemsToHaveExited reports whether the kernel shows an exit that the supervisor may not have reported yet.
func (p *Process) seemsToHaveExited() bool {
	if p.mayFork {
		return len(p.Members(ReadTree())) == 0
	}
	state, _ := ReadStat(fmt.Sprintf("/proc/%d/stat", p.id))
	return state == "Z" || syscall.Kill(p.id, 0) == syscall.ESRCH
}

// Kill kills all members and waits until they are gone.
func (p *Process) Kill() error {
	p.Doom()
	if p.mayFork {
		_ = p.signal(syscall.SIGKILL) // parents first, so that no shell goes on to its next command
	} else if p.Alive() {
		_ = syscall.Kill(-p.id, syscall.SIGKILL) // at once; the supervisor kills the rest
	}
	closeAll(p.lifeline)
	defer closeAll(p.Stdin)
	select {
	case <-p.gone:
		<-p.ended
		return nil
	case <-time.After(10 * time.Second):
		return fmt.Errorf("processes %v did not exit after SIGKILL", p.Members(ReadTree()))
	}
}

// Stop asks the process to exit, then kills whatever is left.
func (p *Process) Stop() error {
	p.Doom()
	members := p.Members(ReadTree())
	signalAll(members, syscall.SIGCONT)
	signalAll(members, syscall.SIGTERM)
	closeAll(p.Stdin)
	async.Await(p.ended, time.Second)
	return p.Kill()
}
