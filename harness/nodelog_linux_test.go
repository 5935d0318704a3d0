package harness

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon/faultnet"
	"pinyon/internal/testkit/effort"
)

// savedLog returns the file of n1's log, brought up to date.
func savedLog(c *deployment) string {
	c.Log("n1").Save()
	return fileIn(c, "node-n1.log")
}

func TestNodeLogIsPrivateAndHasNoSecrets(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	c, err := startUDPCluster(t, "nodes: 1\nenv: {API_TOKEN: opensesame}\n"+
		commandKey("setup", `printf 'setup %s' "$API_TOKEN"`)+
		commandKey("start", `echo "start hunter2" > /dev/stderr`, serveCorrectly))
	must(t, err)
	if log := savedLog(c); !strings.HasPrefix(log, "setup ***\n-- n1 starts\nstart ***\n") {
		t.Errorf("the log is\n%s", log)
	}
	info, err := os.Stat(filepath.Join(c.runDir(), "node-n1.log"))
	must(t, err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("the log has the mode %v", info.Mode())
	}
}

func init() {
	// This helper listens on Unix sockets, and creates the file "listening" once it does.
	helpers["unixsockets"] = func(paths []string) error {
		for _, path := range paths {
			listener, err := net.Listen("unix", path)
			if err != nil {
				return err
			}
			defer listener.Close()
		}
		err := os.WriteFile("listening", nil, 0o600)
		time.Sleep(time.Minute)
		return err
	}
}

func TestSocketOutsideANodesDirectories(t *testing.T) {
	effort.Slow(t)
	needPrivateNetwork(t)
	dir, err := os.MkdirTemp("", "socket") // t.TempDir may be too long for a socket's path
	must(t, err)
	defer os.RemoveAll(dir)
	shared := filepath.Join(dir, "a b")
	for _, outside := range []string{"", "'" + shared + "'"} {
		c, err := startUDPCluster(t, "nodes: 1\n"+commandKey("ready", "test -e listening")+commandKey("start",
			`ln -s "$PINYON_DIR" `+dir+"/link$$",
			`"$PINYON_SERVER" unixsockets "$TMPDIR/s" relative @/abstract `+dir+"/link$$/s "+outside+" &", serveCorrectly))
		must(t, err)
		notices := strings.Join(c.Notices(&faultnet.Schedule{}), "\n")
		if outside == "" && notices != "" ||
			outside != "" && !strings.HasPrefix(notices, "node n1 listens on the Unix socket "+shared+", ") {
			t.Errorf("with a socket at %q, the notices are %q", outside, notices)
		}
	}
}
