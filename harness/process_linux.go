package harness

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"pinyon/harness/internal/disk"
)

// process is a node or an adapter, with everything it starts, under a supervisor.
type process struct {
	id, supervisor int
	stdin          *os.File
	lifeline       io.WriteCloser // closing it makes the supervisor kill everything
	ended          chan struct{}  // the command has exited
	gone           chan struct{}  // so have its descendants and the supervisor
	mayFork        bool           // see Command.MayFork
	exitInfo
}

// startProcess runs c with the given standard output and standard error.
func startProcess(c Command, out, log *os.File) (*process, error) {
	return startAt(placement{}, c, out, log)
}

// startAt is startProcess on a simulated disk or a host of a private network, as the placement says.
func startAt(at placement, c Command, out, log *os.File) (*process, error) {
	p := &process{ended: make(chan struct{}), gone: make(chan struct{}), mayFork: c.MayFork}
	pipe, err := p.startSupervisor(at, out, log)
	if err != nil {
		return nil, fmt.Errorf("cannot start a supervisor for %s: %w", c.Path, err)
	}
	var started event
	events := gob.NewDecoder(pipe)
	_ = pipe.SetReadDeadline(time.Now().Add(startWithin))
	if err := errors.Join(gob.NewEncoder(p.lifeline).Encode(c), events.Decode(&started)); err != nil {
		started.Error = "no response from its supervisor: " + err.Error()
	}
	if started.Error != "" {
		closeAll(pipe, p.stdin, p.lifeline)
		return nil, fmt.Errorf("cannot start %s: %s", c.Path, started.Error)
	}
	_ = pipe.SetReadDeadline(time.Time{})
	p.id = started.Pid
	p.backgroundExits = make(chan backgroundExit, maxBackgroundExits)
	go func() {
		exited := p.awaitExit(events)
		p.err, p.at, p.polite, p.byItself = errors.New(exited.Error), time.Now(), exited.Polite, exited.Own && !p.doomed.Load()
		closeAll(pipe)
		close(p.ended)
	}()
	return p, nil
}

// awaitExit returns the event with which the command ends. Meanwhile it passes on the failures of other processes.
func (p *process) awaitExit(events *gob.Decoder) event {
	defer close(p.backgroundExits)
	for {
		var e event
		if events.Decode(&e) != nil {
			return event{Error: "its supervisor was killed"}
		}
		if !e.Background {
			return e
		}
		if p.doomed.Load() {
			continue // a process may end in any way once the harness has begun to end its node
		}
		select {
		case p.backgroundExits <- backgroundExit{status: e.Error, aborted: e.Aborted, at: time.Now()}:
		default: // only a node's are read
		}
	}
}

// startSupervisor returns the pipe on which the new supervisor sends its events.
func (p *process) startSupervisor(at placement, out, log *os.File) (*os.File, error) {
	events, theirEvents, errEvents := os.Pipe()
	theirStdin, stdin, errStdin := os.Pipe()
	theirLifeline, lifeline, errLifeline := os.Pipe()
	defer closeAll(theirEvents, theirStdin, theirLifeline)
	var wait func()
	err := errors.Join(errEvents, errStdin, errLifeline)
	if err == nil {
		p.supervisor, wait, err = at.startSupervisor(theirLifeline, log, theirEvents, theirStdin, out)
	}
	if err != nil {
		closeAll(events, stdin, lifeline)
		return nil, err
	}
	p.stdin = stdin
	p.lifeline = lifeline
	go func() {
		wait()
		close(p.gone)
	}()
	return events, nil
}

// tryMount starts a supervisor that mounts d and is given nothing to run.
func tryMount(d *disk.Disk) error {
	p := &process{gone: make(chan struct{})}
	events, err := p.startSupervisor(placement{disk: d}, os.Stderr, os.Stderr)
	if err == nil {
		closeAll(events, p.stdin, p.lifeline)
		<-p.gone
	}
	return err
}

// unnamedFile returns a file in memory. It disappears when it is closed, or when this process dies.
func unnamedFile() (*os.File, error) {
	descriptor, err := unix.MemfdCreate("output", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return os.NewFile(uintptr(descriptor), "output"), nil
}

// logPipe returns a pipe for a node's output. Reading from it never blocks a thread, and writing is as usual.
func logPipe() (reader, writer *os.File, err error) {
	var ends [2]int
	if err := unix.Pipe2(ends[:], unix.O_CLOEXEC); err != nil {
		return nil, nil, os.NewSyscallError("pipe2", err)
	}
	_, _ = unix.FcntlInt(uintptr(ends[0]), unix.F_SETPIPE_SZ, logPipeSize) // a smaller pipe works too
	err = unix.SetNonblock(ends[0], true)
	reader = os.NewFile(uintptr(ends[0]), "log")
	writer = os.NewFile(uintptr(ends[1]), "log")
	if err != nil {
		closeAll(reader, writer)
		return nil, nil, os.NewSyscallError("fcntl", err)
	}
	return reader, writer, nil
}

// readAvailable reads from the reading end of a logPipe. It returns 0 if the pipe is empty.
func readAvailable(descriptor uintptr, buffer []byte) int {
	n, _ := unix.Read(int(descriptor), buffer)
	return max(0, n)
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

// pid returns the process that a user would inspect. If the command is a shell that has forked the server, that is the
// oldest process which is not a shell.
func (p *process) pid() int {
	if !p.mayFork {
		return p.id
	}
	for _, pid := range p.members(readProcessTree()) {
		if name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil && string(name) != "sh\n" {
			return pid
		}
	}
	return p.id
}

// alive reports whether the command is still running.
func (p *process) alive() bool { return !closed(p.ended) }

// wait waits for the command to succeed, then kills whatever it left running.
func (p *process) wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-p.ended:
	}
	if p.err.Error() != exitText(0) {
		return p.err
	}
	return p.kill()
}

// members lists the command's process and everything it started.
func (p *process) members(tree processTree) []int {
	if p == nil || closed(p.gone) {
		return nil // the supervisor's pid may have been reused
	}
	return tree.descendants(p.supervisor)
}

func signalAll(pids []int, s syscall.Signal) {
	for _, pid := range pids {
		_ = syscall.Kill(pid, s)
	}
}

// signal sends s to the command's process group at once, then to the members
// that have left the group.
func (p *process) signal(s syscall.Signal) error {
	if !p.alive() {
		return errors.New("the process has exited")
	}
	if p.mayFork {
		// The group may have been empty for hours, and its number may now belong to an unrelated program.
		signalAll(p.members(readProcessTree()), s)
		return nil
	}
	err := syscall.Kill(-p.id, s)
	for _, pid := range p.members(readProcessTree()) {
		if group, _ := syscall.Getpgid(pid); group != p.id {
			_ = syscall.Kill(pid, s)
		}
	}
	return err
}

// stopWithin is how long a process may take to stop.
const stopWithin = 2 * time.Second

// pause stops all members and returns once none of their threads is running.
func (p *process) pause() error {
	for until := time.Now().Add(stopWithin); time.Now().Before(until); time.Sleep(time.Millisecond) {
		if err := p.signal(syscall.SIGSTOP); err != nil || p.stopped() {
			return err
		}
	}
	// A thread blocked in the kernel (D: fsync, vfork) stops before it runs again.
	if strings.Trim(p.unstopped(), "D") != "" {
		return fmt.Errorf("process %d did not stop", p.id)
	}
	return nil
}

func (p *process) stopped() bool { return p.unstopped() == "" }

// unstopped returns the state letters of the threads that are neither stopped
// nor dead.
func (p *process) unstopped() (states string) {
	for _, pid := range p.members(readProcessTree()) {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, f := range files {
			state, _ := readStat(f)
			states += strings.Trim(state, "TtZX")
		}
	}
	return states
}

func (p *process) resume() error { return p.signal(syscall.SIGCONT) }

// doom notes that if the process exits from now on, that is the harness's doing. If it
// has just exited, its supervisor first gets time to report that.
func (p *process) doom() {
	if !p.alive() || p.doomed.Load() {
		return
	}
	if p.seemsToHaveExited() {
		select {
		case <-p.ended:
		case <-time.After(stopWithin): // only its first thread has ended
		}
	}
	p.doomed.Store(true)
}

// seemsToHaveExited reports whether the kernel shows an exit that the supervisor may not have reported yet.
func (p *process) seemsToHaveExited() bool {
	if p.mayFork {
		return len(p.members(readProcessTree())) == 0
	}
	state, _ := readStat(fmt.Sprintf("/proc/%d/stat", p.id))
	return state == "Z" || syscall.Kill(p.id, 0) == syscall.ESRCH
}

// kill kills all members and waits until they are gone.
func (p *process) kill() error {
	p.doom()
	if p.mayFork {
		_ = p.signal(syscall.SIGKILL) // parents first, so that no shell goes on to its next command
	} else if p.alive() {
		_ = syscall.Kill(-p.id, syscall.SIGKILL) // at once; the supervisor kills the rest
	}
	closeAll(p.lifeline)
	defer closeAll(p.stdin)
	select {
	case <-p.gone:
		<-p.ended
		return nil
	case <-time.After(10 * time.Second):
		return fmt.Errorf("processes %v did not exit after SIGKILL", p.members(readProcessTree()))
	}
}

// stop asks the process to exit, then kills whatever is left.
func (p *process) stop() error {
	p.doom()
	members := p.members(readProcessTree())
	signalAll(members, syscall.SIGCONT)
	signalAll(members, syscall.SIGTERM)
	closeAll(p.stdin)
	select {
	case <-p.ended:
	case <-time.After(time.Second):
	}
	return p.kill()
}

// reserve takes a loopback port for a node that starts later, and starts again
// after a kill: a socket that is bound and never listens keeps everybody else
// away, but for one that sets SO_REUSEADDR and names the port, as servers do.
func reserve() (io.Closer, string, error) { return bind(0) }

// taken reports whether anybody listens on a reserved address.
func taken(address string) bool {
	at, _ := netip.ParseAddrPort(address)
	held, _, err := bind(int(at.Port()))
	if err == nil {
		closeAll(held)
	}
	return errors.Is(err, syscall.EADDRINUSE)
}

func bind(port int) (io.Closer, string, error) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, "", os.NewSyscallError("socket", err)
	}
	held := os.NewFile(uintptr(fd), "reserved port")
	err = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	if err == nil {
		err = syscall.Bind(fd, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
	}
	var name syscall.Sockaddr
	if err == nil {
		name, err = syscall.Getsockname(fd)
	}
	if err != nil {
		return nil, "", errors.Join(os.NewSyscallError("reserving a port", err), held.Close())
	}
	return held, fmt.Sprintf("127.0.0.1:%d", name.(*syscall.SockaddrInet4).Port), nil
}
