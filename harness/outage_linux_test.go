package harness

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/harness/internal/cluster"
	"pinyon/harness/internal/disk"
	"pinyon/harness/internal/process"
	"pinyon/internal/testkit/effort"
)

func needPower(t *testing.T) {
	if err := cluster.CanCutPower(); err != nil {
		t.Skip("needs a simulated disk:", err)
	}
	t.Parallel()
}

func TestPowerFindsUnsyncedLog(t *testing.T) {
	effort.Slow(t)
	needPower(t)
	verdict := func(bug string, d time.Duration) spec.Kind {
		sum := recorded(t, Config{Target: fixtureOf(t, "kvraft", bug), Nodes: 1, Faults: "power", Duration: d, Rate: 100, Seed: 5})
		v, err := checkFile(t, sum.History)
		must(t, err)
		return v.Kind
	}
	if verdict("", time.Second) == spec.Violation {
		t.Error("correct kvraft has a violation")
	}
	for d := time.Second; verdict("lose-unsynced-log", d) != spec.Violation; d *= 2 { // a busy machine needs longer
		if d >= 8*time.Second {
			t.Fatal("lose-unsynced-log was not found")
		}
	}
}

func init() {
	helpers["mounted"] = func(args []string) error {
		d, err := disk.New(args[0])
		if err != nil {
			return err
		}
		script := `echo $$; while :; do echo x >> "$0/file"; done 2>/dev/null`
		p, err := process.Start(process.Placement{Disk: d}, process.Command{Path: "sh", Args: []string{"-c", script, args[0] + "/"}}, os.Stdout, os.Stderr)
		if err != nil {
			return err
		}
		_, _ = fmt.Scanln()
		return p.Kill()
	}
}

// The harness dies while it serves the writes of a node. Only the node ever sees
// the mount, which therefore ends with it.
func TestKill9LeavesNoMount(t *testing.T) {
	needPower(t)
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "mounted", dir)
	_, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	node, err := bufio.NewReader(out).ReadString('\n')
	must(t, err)
	sees := func(pid any) bool {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%v/mountinfo", pid))
		return strings.Contains(string(text), "fuse.pinyon")
	}
	if !sees(strings.TrimSpace(node)) || sees(cmd.Process.Pid) {
		t.Error("the node, and only the node, should see the mount")
	}
	all := process.ReadTree().Descendants(cmd.Process.Pid)
	must(t, cmd.Process.Signal(syscall.SIGKILL))
	_ = cmd.Wait()
	for _, pid := range all {
		eventually(t, "the end of the mount", func() bool { return !sees(pid) })
	}
}
