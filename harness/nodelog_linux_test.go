package harness

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/nodelog"
)

// scriptedNode starts a cluster whose only node, n1, runs a shell script as a cluster file's start command would.
func scriptedNode(t *testing.T, script string, env ...string) *cluster {
	t.Helper()
	target := &fakeTarget{command: func(node NodeSpec) (Command, error) {
		return Command{Path: "/bin/sh", Args: []string{"-c", script}, Env: env, Dir: node.Dir, MayFork: true}, nil
	}}
	c, err := newCluster(target, Topology(1, 1), t.TempDir(), 1)
	must(t, err)
	t.Cleanup(func() { must(t, c.close()) })
	must(t, c.launch(t.Context(), "n1"))
	return c
}

// savedLog returns the file of n1's log, brought up to date.
func savedLog(c *cluster) string {
	c.nodes["n1"].log.Save()
	return fileIn(c, "node-n1.log")
}

func TestNodeLogIsPrivateAndHasNoSecrets(t *testing.T) {
	needPrivateNetwork(t)
	c, err := startUDPCluster(t, "nodes: 1\nenv: {API_TOKEN: opensesame}\n"+
		commandKey("setup", `printf 'setup %s' "$API_TOKEN"`)+
		commandKey("start", `echo "start hunter2" > /dev/stderr`, serveCorrectly))
	must(t, err)
	if log := savedLog(c); !strings.HasPrefix(log, "setup ***\n-- n1 starts\nstart ***\n") {
		t.Errorf("the log is\n%s", log)
	}
	info, err := os.Stat(filepath.Join(c.dir, "node-n1.log"))
	must(t, err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("the log has the mode %v", info.Mode())
	}
}

func TestTriggerMatchesALineWithASecret(t *testing.T) {
	t.Parallel()
	c := scriptedNode(t, "exec sleep 60", "DB_PASSWORD=postgres")
	step := faultnet.Step{Nodes: []string{"n1"},
		Trigger: faultnet.Trigger{On: faultnet.OnLog, Match: "postgres is ready", Within: time.Minute}}
	fired, err := c.awaitLogLine(t.Context(), step, func() { fmt.Fprintln(c.nodes["n1"].log.Input, "postgres is ready") })
	must(t, err)
	if fired == nil || fired.Event != "*** is ready" || !strings.HasSuffix(savedLog(c), "\n*** is ready\n") {
		t.Errorf("the trigger fired as %+v, and the log is %q", fired, savedLog(c))
	}
}

func TestLongLogKeepsItsBeginningAndEnd(t *testing.T) {
	t.Parallel()
	line := strings.Repeat("x", 999)
	const flood = 50_000_000
	c := scriptedNode(t, fmt.Sprintf("echo first; yes %s | head -c %d; printf 'panic: last'; exit 2", line, flood))
	eventually(t, "the crash", func() bool { return c.crashed("n1") })
	if crashes, _ := c.crashes(time.Now(), nil); len(crashes) != 1 || crashes[0].Message != "panic: last" {
		t.Errorf("crashes: %+v", crashes)
	}
	log := savedLog(c)
	if len(log) < nodelog.KeptStart+nodelog.KeptEnd-2000 || len(log) > nodelog.KeptStart+2*nodelog.KeptEnd+100 {
		t.Errorf("the log has %d bytes", len(log))
	}
	omitted := flood - strings.Count(log, line+"\n")*1000
	want := fmt.Sprintf("-- n1 starts\nfirst\n-- %d bytes are omitted here because the log is too long\npanic: last\n",
		omitted)
	if got := strings.ReplaceAll(strings.ReplaceAll(log, line+"\n", ""), ",", ""); got != want {
		t.Errorf("apart from the flood, the log is %.300q, want %q", got, want)
	}
	notices := []string{"node n1 logged 50 MB, so node-n1.log has only the beginning and the end"}
	if got := c.nodeNotices(&faultnet.Schedule{}); !slices.Equal(got, notices) {
		t.Errorf("notices: %q", got)
	}

	// A follower that is far behind goes on with a whole line, and the run says that it missed some.
	var others []string
	c.nodes["n1"].log.Follow(io.SeekStart).Poll(func(got []byte) (done bool) {
		if string(got) != line {
			others = append(others, string(got))
		}
		return false
	})
	if !slices.Equal(others, []string{"-- n1 starts", "first", "panic: last"}) {
		t.Errorf("a late follower read %.50q", others)
	}
	if got := c.nodeNotices(&faultnet.Schedule{}); len(got) != 2 || !strings.Contains(got[1], "not searched") {
		t.Errorf("notices: %q", got)
	}
}
