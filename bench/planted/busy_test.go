package planted

// This file measures the driver on an overloaded machine.

import (
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pinyon"
)

var (
	busyLoops = flag.Int("planted.busy", 0, "run TestBesideBusyLoops, with this many processes that only spin")
	atOnce    = flag.Int("planted.parallel", 4, "with -planted.busy, measure this many bugs at once, which adds load")
)

// roleVariable tells a child process what to do: "spin", or "measure" one bug.
const roleVariable = "PLANTED_ROLE"

func TestMain(m *testing.M) {
	role := os.Getenv(roleVariable)
	if role != "" {
		go func() { // the parent holds this pipe open, so no child outlives it
			_, _ = io.Copy(io.Discard, os.Stdin)
			os.Exit(1)
		}()
	}
	if role == "spin" {
		for {
			_ = time.Now() // keep a processor busy until the parent closes the pipe
		}
	}
	os.Exit(m.Run())
}

// child returns a command that runs this test binary in a role, and the pipe whose closing ends it.
func child(t *testing.T, role string, arguments ...string) (*exec.Cmd, io.Closer) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := exec.Command(self, arguments...)
	command.Env = append(os.Environ(), roleVariable+"="+role)
	lifeline, err := command.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	return command, lifeline
}

func startBusyLoop(t *testing.T) {
	loop, lifeline := child(t, "spin")
	// Without the runtime's signals, the process spins like a loop in a shell. The second
	// processor is for the goroutine that watches the pipe.
	loop.Env = append(loop.Env, "GODEBUG=asyncpreemptoff=1", "GOMAXPROCS=2", "GOGC=off")
	if err := loop.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = lifeline.Close()
		_ = loop.Wait()
	})
}

var caughtIn = regexp.MustCompile(`caught in (\d+) of`)

// TestBesideBusyLoops requires that the default options catch the bugs in 80 % of all runs, and that
// no twin fails. Each bug has a process of its own, so that several can be measured at once.
func TestBesideBusyLoops(t *testing.T) {
	if *busyLoops == 0 {
		t.Skip("needs -planted.busy")
	}
	t.Setenv("TMPDIR", t.TempDir())
	for range *busyLoops {
		startBusyLoop(t)
	}
	var runs, caught atomic.Int64
	var wg sync.WaitGroup
	slots := make(chan struct{}, max(*atOnce, 1))
	for _, p := range planted {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			t.Run(p.name, func(t *testing.T) {
				command, _ := child(t, "measure", "-test.v", "-test.run=^TestOneBugUnderLoad$/^"+p.name+"$",
					fmt.Sprint("-planted.bugs=", *bugRuns), fmt.Sprint("-planted.twins=", *twinRuns))
				output, err := command.CombinedOutput()
				m := caughtIn.FindSubmatch(output)
				if err != nil || m == nil {
					t.Fatalf("%v\n%s", err, output)
				}
				n, _ := strconv.Atoi(string(m[1]))
				runs.Add(int64(*bugRuns))
				caught.Add(int64(n))
				t.Logf("caught in %d of %d runs; the twin passed %d", n, *bugRuns, *twinRuns)
			})
		})
	}
	wg.Wait()
	t.Logf("beside %d busy loops, the bugs were caught in %d of %d runs", *busyLoops, caught.Load(), runs.Load())
	if 100*caught.Load() < 80*runs.Load() {
		t.Error("that is less than 80 %")
	}
}

// TestOneBugUnderLoad is what a child of TestBesideBusyLoops runs.
func TestOneBugUnderLoad(t *testing.T) {
	if os.Getenv(roleVariable) != "measure" {
		t.Skip("run by TestBesideBusyLoops")
	}
	for _, p := range planted {
		t.Run(p.name, func(t *testing.T) {
			caught := 0
			for range *bugRuns {
				text := failureOf(t, p.run, true, pinyon.StressOptions{})
				if violation.MatchString(text) {
					caught++
				} else if text != "" {
					t.Error(text)
				}
			}
			t.Logf("caught in %d of %d runs", caught, *bugRuns)
			for range *twinRuns {
				if text := failureOf(t, p.run, false, pinyon.StressOptions{}); text != "" {
					t.Errorf("the correct twin failed: %s", text)
				}
			}
		})
	}
}
