package process

import (
	"bufio"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"pinyon/harness/internal/harnesstest"
	"pinyon/internal/testkit/effort"
)

// TestMain lets the test binary be a server with several threads that leaves its session, and prints its pid.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == "daemon" {
		signal.Ignore(syscall.SIGHUP, syscall.SIGTERM)
		_, _ = syscall.Setsid() // it fails in the leader of a process group, which needs none
		fmt.Println(os.Getpid())
		time.Sleep(time.Minute)
		return
	}
	m.Run()
}

// startDaemon runs a script that starts the daemon as "$0" daemon, and returns when the daemon runs.
func startDaemon(t *testing.T, script string) (p *Process, daemon int) {
	t.Helper()
	self, err := os.Executable()
	harnesstest.Must(t, err)
	r, w, err := os.Pipe()
	harnesstest.Must(t, err)
	defer closeAll(r, w)
	p, err = Start(Placement{}, Command{Path: "sh", Args: []string{"-c", script, self}}, w, os.Stderr)
	harnesstest.Must(t, err)
	t.Cleanup(func() { _ = p.Kill() })
	_, err = fmt.Fscan(r, &daemon)
	harnesstest.Must(t, err)
	return p, daemon
}

// A process that was paused answers nothing from the moment that Pause returns,
// and is the same process when it goes on.
func TestPauseIsComplete(t *testing.T) {
	effort.Slow(t)
	p, _ := startDaemon(t, `exec "$0" daemon`)
	for range 30 {
		harnesstest.Must(t, p.Pause())
		if !p.Stopped() {
			t.Fatal("a thread of the paused process still runs")
		}
		harnesstest.Must(t, p.Resume())
		harnesstest.Eventually(t, "the process going on", func() bool { return !p.Stopped() })
	}
	harnesstest.Must(t, p.Kill())
	if err := p.Pause(); err == nil {
		t.Error("a process that has ended was paused")
	}
}

// Pause and Kill reach a server that its launcher has detached.
func TestFaultsReachDetachedChildren(t *testing.T) {
	p, daemon := startDaemon(t, `trap '' HUP TERM; ("$0" daemon &); sleep 60; :`)
	state := func() string {
		letter, _ := ReadStat(fmt.Sprintf("/proc/%d/stat", daemon))
		return letter
	}
	if harnesstest.Must(t, p.Pause()); state() != "T" {
		t.Errorf("the daemon of a paused node is in state %q", state())
	}
	if harnesstest.Must(t, p.Resume()); state() == "T" {
		t.Error("the daemon was not resumed")
	}
	if harnesstest.Must(t, p.Kill()); state() != "" {
		t.Errorf("the daemon of a killed node is in state %q", state())
	}
}

func TestACommandNeedNotBeUTF8(t *testing.T) {
	const latin1 = "caf\xe9"
	r, w, err := os.Pipe()
	harnesstest.Must(t, err)
	defer closeAll(r, w)
	command := Command{Path: "sh", Args: []string{"-c", `echo "$0/$WORD"`, latin1}, Env: []string{"WORD=" + latin1}}
	p, err := Start(Placement{}, command, w, os.Stderr)
	harnesstest.Must(t, err)
	t.Cleanup(func() { _ = p.Kill() })
	line, err := bufio.NewReader(r).ReadString('\n')
	if want := latin1 + "/" + latin1 + "\n"; err != nil || line != want {
		t.Errorf("got %q and %v, want %q", line, err, want)
	}
}
