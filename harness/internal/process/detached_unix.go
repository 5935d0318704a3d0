//go:build !windows

package process

import (
	"os"
	"os/exec"
	"syscall"
)

// This file has the Unix versions of the helpers that run adapters and the user's fault commands apart from Pinyon's
// own process group, so that they can clean up after Pinyon is interrupted or killed.

// InOwnGroup makes a command start in a process group of its own, which the terminal's Ctrl-C does not reach. It
// returns cmd.
func InOwnGroup(cmd *exec.Cmd) *exec.Cmd {
	// A new session also has no terminal, so a prompt for a password fails rather than hangs.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return cmd
}

// killGroup kills the process group that p leads.
func killGroup(p *os.Process) { _ = syscall.Kill(-p.Pid, syscall.SIGKILL) }

// ShellHolding returns a command that runs a shell line, and keeps a file, held, open until the line has ended. The
// outer shell has the file as descriptor 3, and closes it for the inner shell, so that a server which the line
// leaves running does not inherit it. The final "exit" keeps the outer shell from replacing itself by the inner one.
func ShellHolding(line string, held *os.File) *exec.Cmd {
	cmd := InOwnGroup(exec.Command("sh", "-c", `sh -c "$1" 3>&-; exit $?`, "sh", line))
	cmd.ExtraFiles = []*os.File{held}
	return cmd
}

// ShellAfterInput returns a command that waits for the end of its standard input, and then runs a shell line.
func ShellAfterInput(line string) *exec.Cmd {
	return InOwnGroup(exec.Command("sh", "-c", `read -r _; exec sh -c "$1"`, "sh", line))
}
