package harness

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"pinyon/harness/adapter"
	"pinyon/harness/internal/process"
	"pinyon/internal/testkit/effort"
)

func init() {
	helpers["daemon"] = func([]string) error {
		signal.Ignore(syscall.SIGHUP, syscall.SIGTERM)
		if _, err := syscall.Setsid(); err != nil {
			return err
		}
		fmt.Fprintln(os.Stderr, os.Getpid())
		time.Sleep(time.Minute)
		return nil
	}
	helpers["harness"] = runHarness
}

// launcher is a shell that leaves an orphaned daemon in another session, and then
// runs an adapter as its child. The daemon prints its pid on standard error.
// All three processes have dir in their arguments.
func launcher(dir string) Command {
	// An unprivileged user may be unable to reach the test binary by its own path.
	self := fmt.Sprintf("/proc/%d/exe", os.Getpid())
	return Command{Path: "sh", Args: []string{"-c", `trap '' HUP TERM; ("$0" daemon "$1" &); "$0" program deaf "$1"; :`, self, dir + "/"}}
}

// runHarness starts a launcher as an adapter and another as a node. After one line
// of input it pauses the node.
func runHarness(args []string) error {
	c := launcher(args[0])
	adapter, err := ProgramWith(context.Background(), append([]string{c.Path}, c.Args...), adapter.Config{})
	if err != nil {
		return err
	}
	defer adapter.(Closer).Close()
	node, err := process.Start(process.Placement{}, process.Command{Path: c.Path, Args: c.Args}, os.Stderr, os.Stderr)
	if err != nil {
		return err
	}
	_, _ = fmt.Scanln()
	fmt.Fprintln(os.Stderr, "paused:", node.Pause())
	_, _ = fmt.Scanln()
	return node.Kill()
}

func TestKill9LeavesNoDescendant(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	t.Cleanup(func() {
		for _, pid := range processes(t, dir) {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	})
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "harness", dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if os.Getuid() == 0 {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: 65534, Gid: 65534}
	}
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	lines := bufio.NewScanner(out)
	lines.Scan() // the two daemons
	lines.Scan()
	fmt.Fprintln(in)
	if lines.Scan(); lines.Text() != "paused: <nil>" || len(processes(t, dir)) < 5 {
		t.Fatalf("%q, processes %v", lines.Text(), processes(t, dir))
	}
	all := process.ReadTree().Descendants(cmd.Process.Pid) // includes the supervisors
	must(t, syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL))
	_ = cmd.Wait()
	eventually(t, "the end of shells and daemons", func() bool { return len(processes(t, dir)) == 0 })
	for _, pid := range all {
		eventually(t, "the end of the supervisors", func() bool { s := stateOf(pid); return s == "" || s == "Z" })
	}
}

func stateOf(pid int) string {
	state, _ := process.ReadStat(fmt.Sprintf("/proc/%d/stat", pid))
	return state
}
