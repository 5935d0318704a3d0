package process

// This file starts a supervisor (see supervisor_linux.go) with the simulated disk, and on the host, that a
// placement names. Its disk and its private network may each be nil. On this machine's own network, the supervisor
// is our child. On a private network, the network's helper process starts it for us.

import (
	"os"
	"os/exec"
	"syscall"
)

// startSupervisor starts a supervisor that reads its command from lifeline, and writes errors to log. lifeline is
// a pipe; when we close it or die, the supervisor kills all that it started. The files in inherited become its
// descriptors 3, 4 and so on. The caller must call wait, which returns when it has exited.
func (at Placement) startSupervisor(lifeline, log *os.File, inherited ...*os.File) (pid int, wait func(), err error) {
	// The program name makes the new process a supervisor, and withDisk makes it mount the disk first.
	args := []string{supervisorName}
	if at.Disk != nil {
		args = append(args, withDisk)
	}
	if at.Network != nil {
		return at.startOnNetwork(args, append([]*os.File{lifeline, log, log}, inherited...))
	}
	cmd := &exec.Cmd{
		Path:        "/proc/self/exe",
		Args:        args,
		Stdin:       lifeline,
		Stderr:      log,
		ExtraFiles:  inherited,
		SysProcAttr: &syscall.SysProcAttr{Setpgid: true}, // it must survive a kill of our group
	}
	if at.Disk != nil {
		err = at.Disk.Start(cmd)
	} else {
		err = cmd.Start()
	}
	if err != nil {
		return 0, nil, err
	}
	return cmd.Process.Pid, func() { _ = cmd.Wait() }, nil
}

// startOnNetwork is startSupervisor on a private network. files become the descriptors 0, 1, 2 and so on.
func (at Placement) startOnNetwork(args []string, files []*os.File) (pid int, wait func(), err error) {
	// StartCopy runs this program again on the host. Its last argument says whether the process may mount.
	if at.Disk == nil {
		return at.Network.StartCopy(at.Host, args, files, false)
	}
	// StartWith asks the supervisor over diskSocket to mount the disk, and calls abort if that fails.
	err = at.Disk.StartWith(func(diskSocket *os.File) (abort func(), err error) {
		pid, wait, err = at.Network.StartCopy(at.Host, args, append(files, diskSocket), true)
		abort = func() {
			_ = syscall.Kill(pid, syscall.SIGKILL)
			wait()
		}
		return abort, err
	})
	return pid, wait, err
}
