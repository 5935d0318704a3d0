package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/testkit/effort"
)

// selfAbort is a command that aborts without leaving a core file.
const selfAbort = `sh -c 'ulimit -c 0; kill -ABRT $$'`

// awaitBackgroundExit waits until n1 has a background exit.
func awaitBackgroundExit(t *testing.T, c *Cluster) {
	t.Helper()
	harnesstest.Eventually(t, "a background exit", func() bool {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		return len(c.nodes["n1"].backgroundExits) > 0
	})
}

// watchesAJob reports whether the supervisor of n1 holds a pidfd for a process that the shell has started.
func watchesAJob(c *Cluster) bool {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fdinfo/*", c.Process("n1").Supervisor))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		if pid := readIn(c, "data-n1/job"); pid != "" && strings.Contains(string(text), "\nPid:\t"+pid) {
			return true
		}
	}
	return false
}

func TestSecondProcessFails(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const abort = "signal: aborted in its background process sh"
	for _, test := range []struct{ end, crash, notice string }{
		{end: "exit 3", notice: "node n1 kept running after exit status 3 in its background process sh at "},
		{end: "exec " + selfAbort, crash: abort},
		{end: "exec sh -c 'ulimit -c 0; kill -SEGV $$'", crash: "signal: segmentation fault in its background process sh"},
		{end: selfAbort + "; exit $?", crash: "exit status 134 in its background process sh"},
	} {
		for _, server := range []string{"sleep 60 &", "exec sleep 60"} {
			t.Run(test.end+" beside "+server, func(t *testing.T) {
				t.Parallel()
				// The job waits until the shell is gone, which might otherwise reap it.
				c := scriptNode(t, `(while grep -qx sh /proc/$$/comm; do sleep 0.02; done; `+test.end+") & "+server)
				awaitBackgroundExit(t, c)
				crashes, notices := c.Crashes(time.Now(), nil)
				if test.crash != "" && (len(crashes) != 1 || crashes[0].Status != test.crash || len(notices) > 0) ||
					test.notice != "" && (len(crashes) > 0 || len(notices) != 1 || !strings.HasPrefix(notices[0], test.notice)) {
					t.Errorf("crashes %+v and notices %q", crashes, notices)
				}
				if stops, err := c.TrimRecords(); stops != (test.crash != "") || err != nil {
					t.Errorf("a continuous run sees a crash: %v, %v", stops, err)
				}
			})
		}
	}
}

func TestJobThatTheShellReaps(t *testing.T) {
	t.Parallel()
	pidfd, err := unix.PidfdOpen(os.Getpid(), 0)
	if err == nil {
		err = unix.IoctlPidfdInfo(pidfd, &unix.PidfdInfo{})
		_ = unix.Close(pidfd)
	}
	var kernel unix.Utsname
	harnesstest.Must(t, unix.Uname(&kernel))
	if release := unix.ByteSliceToString(kernel.Release[:]); err != nil ||
		strings.HasPrefix(release, "6.13.") || strings.HasPrefix(release, "6.14.") {
		t.Skip("this kernel forgets the status of a reaped process")
	}
	c := scriptNode(t, `(until test -e go; do sleep 0.02; done; sleep 0.3; exec `+selfAbort+`) & echo $! > job; sleep 60`)
	harnesstest.Eventually(t, "the supervisor's look at the job", func() bool { return watchesAJob(c) })
	harnesstest.Must(t, os.WriteFile(filepath.Join(c.dir, "data-n1", "go"), nil, 0o600))
	awaitBackgroundExit(t, c)
	if crashes, notices := c.Crashes(time.Now(), nil); len(crashes) != 1 || len(notices) > 0 {
		t.Errorf("crashes %+v and notices %q", crashes, notices)
	}
}

// The server has helpers that end in harmless ways, and a second process that aborts when it is asked to stop.
func TestHarmlessExitsAreNoCrash(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	server := `sh -c 'ulimit -c 0; (true &); (sh -c "kill \$\$" &); (yes &) | true; sh -c "sleep 0.1; kill -ABRT \$\$"; ` +
		`false; touch up; exec sleep 60'`
	second := `sh -c 'ulimit -c 0; trap "kill -ABRT \$\$" TERM; touch second; while :; do sleep 1; done' & `
	for _, script := range []string{second + server + " &", second + "exec " + server} {
		c := scriptNode(t, script)
		awaitStart := func() {
			for _, name := range []string{"up", "second"} {
				harnesstest.Eventually(t, "the start", func() bool { return os.Remove(filepath.Join(c.dir, "data-n1", name)) == nil })
			}
		}
		awaitStart()
		harnesstest.Must(t, c.Pause("n1"))
		harnesstest.Must(t, c.Resume("n1"))
		shutDown := func(id string) error { return c.Process(id).Stop() }
		for _, end := range []func(string) error{c.Kill, shutDown} {
			harnesstest.Must(t, end("n1"))
			harnesstest.Must(t, c.Launch(t.Context(), "n1"))
			awaitStart()
		}
		if crashes, notices := c.Crashes(time.Now(), nil); len(crashes)+len(notices) > 0 {
			t.Errorf("%s: crashes %+v and notices %q", script, crashes, notices)
		}
	}
}

func TestCrashOfADaemonIsReportedOnce(t *testing.T) {
	t.Parallel()
	c := scriptNode(t, `(while test -e /proc/$$; do sleep 0.02; done; exec `+selfAbort+") &")
	awaitBackgroundExit(t, c)
	harnesstest.Eventually(t, "the crash", func() bool { return c.Crashed("n1") })
	if crashes, _ := c.Crashes(time.Now(), nil); len(crashes) != 1 || crashes[0].Status != "signal: aborted" {
		t.Errorf("crashes: %+v", crashes)
	}
}
