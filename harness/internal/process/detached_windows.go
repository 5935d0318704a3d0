package process

import (
	"os"
	"os/exec"
	"syscall"
)

// This file has the Windows versions of the helpers that run adapters and the user's fault commands apart from
// Pinyon's own process group, so that they can clean up after Pinyon is interrupted or killed.

// InOwnGroup makes a command start in a process group of its own, which the console's Ctrl-C does not reach. It
// returns cmd.
func InOwnGroup(cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
	return cmd
}

// killGroup kills only p itself, since Windows has no signal for a process group.
func killGroup(p *os.Process) { _ = p.Kill() }

// ShellHolding returns a command that runs a line with cmd.exe. On Unix it also keeps a file open until the line has
// ended. Here it ignores the file, since cmd.exe cannot keep a file from its children.
func ShellHolding(line string, _ *os.File) *exec.Cmd {
	cmd := InOwnGroup(exec.Command("cmd.exe"))
	cmd.SysProcAttr.CmdLine = `cmd.exe /d /s /c "` + line + `"`
	return cmd
}

// ShellAfterInput returns a command that waits for the end of its standard input, by reading it with "more", and
// then runs a line.
func ShellAfterInput(line string) *exec.Cmd { return ShellHolding("more >nul & "+line, nil) }
