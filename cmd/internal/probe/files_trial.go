package probe

// This file has what the tests of a file system share: how they make and record calls, and how they pair the mounts.
//
// Each test has one directory for each mount, in which that mount is the writer, and the next mount the reader. A
// change through a mount may refresh its cache of the directory, so a reader must not change what it observes.

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
)

// fileTest is the state for testing one guarantee of a file system.
type fileTest struct {
	ctx      context.Context
	suite    *fileSuite
	name     string
	duration time.Duration
	trial    *trial

	running context.Context // ends with ctx, or on stop
	stop    func()          // makes the current round the last
	pending atomic.Bool     // some call had an unknown outcome
}

type arguments = fsadapter.Arguments

// call returns an operation for the adapter. The history has it in the terms of a model instead; see fileTest.record.
func call(f, path string, in arguments) harness.Operation {
	return harness.Operation{F: f, Key: history.String(path), In: history.Literal(in.JSON()).Value()}
}

// on returns an operation as a history has it.
func on(key, f string, in history.Value) harness.Operation {
	return harness.Operation{F: f, Key: history.String(key), In: in}
}

// directoryOf returns the directory in which a mount, numbered from 0, writes for the named test.
func directoryOf(test string, mount int) string { return fmt.Sprintf("%s-n%d", test, mount+1) }

// nameOfFile returns the name of a directory's file with this number.
func nameOfFile(number int) string { return fmt.Sprint("f", number) }

func pathOfFile(directory string, number int) string { return directory + "/" + nameOfFile(number) }

func (t *fileTest) mounts() int { return len(t.suite.probe.Endpoints) }

// begin starts the test's trial.
func (t *fileTest) begin(h history.Header) {
	t.trial = t.suite.probe.trial(t.name, h)
	t.running, t.stop = context.WithCancel(t.ctx)
}

// resume lets the test go on after its rounds, even if they were stopped.
func (t *fileTest) resume() {
	t.stop()
	t.running, t.stop = context.WithCancel(t.ctx)
}

// maxRounds keeps a history short enough to be checked well within the time limit, whatever the rate and duration.
const maxRounds = 3000

// play plays rounds for the test's share of the time, up to a limit on their number; see trial.rounds.
func (t *fileTest) play(limit int, round func(n int) (chances int)) {
	t.trial.rounds(t.running, t.duration, func(n int) int {
		if n+1 >= limit {
			t.stop()
		}
		return round(n)
	})
}

// end closes the trial.
func (t *fileTest) end() {
	t.stop()
	t.trial.close()
}

// finding ends the test, and checks its history.
func (t *fileTest) finding() Finding {
	t.end()
	return t.trial.finding(t.ctx, t.name, "")
}

// do makes a call without recording it. A pending call ends the test, because its client has lost its open file and
// its locks. A file system that is full or read-only ends the probe.
func (t *fileTest) do(c *client, op harness.Operation) timedResult {
	r := c.doUnrecorded(op)
	if r.Outcome == history.Info {
		c.close()
		t.pending.Store(true)
		t.stop()
	}
	if fsadapter.IsFull(r.Error) || fsadapter.HasErrno(r.Error, "EROFS") {
		t.trial.fail(fmt.Errorf("cannot write in %s: %s; the probe needs a few megabytes, and must write through "+
			"every mount", t.mountOf(c), r.Error))
		t.stop()
	}
	return timedResult{Result: r}
}

// record makes the call op, and records it as the operation recorded.
func (t *fileTest) record(c *client, op, recorded harness.Operation) timedResult {
	return t.recordWith(c, recorded, func() harness.Result { return t.do(c, op).Result })
}

// recordWith records an operation whose result comes from perform.
func (t *fileTest) recordWith(c *client, recorded harness.Operation, perform func() harness.Result) timedResult {
	if !c.connect() {
		return timedResult{Result: harness.Result{Outcome: history.Fail}}
	}
	end := c.recordCall(recorded)
	return end(perform())
}

// open opens a file in one of the modes of fsadapter.Open, without recording that.
func (t *fileTest) open(c *client, path, mode string) bool {
	return t.do(c, call(fsadapter.Open, path, arguments{Mode: mode})).ok()
}

// mountOf returns the path of a client's mount.
func (t *fileTest) mountOf(c *client) string { return t.trial.endpoints[c.number%t.mounts()].URL }

// apart reports whether a race of two clients tests the file system: they are on different mounts, if there are any.
func (t *fileTest) apart(a, b int) bool {
	return a != b && (t.mounts() == 1 || a%t.mounts() != b%t.mounts())
}

// racers returns how many clients take part in a race.
func (t *fileTest) racers() int { return max(4, t.mounts()) }

// pair is two clients, with the directory that they share.
type pair struct {
	writer, reader *client
	directory      string
}

// file returns the path of the directory's first file.
func (p pair) file() string { return pathOfFile(p.directory, 0) }

// inPairs calls work for all pairs at once. work reports whether the guarantee had a chance to break. The chances
// count only if every pair had one, so that no mount goes untested.
func (t *fileTest) inPairs(work func(pair) bool) (chances int) {
	n := t.mounts()
	tested := make([]bool, n)
	t.trial.together(n, func(i int, writer *client) {
		reader := t.trial.client(n + (i+1)%n)
		tested[i] = reader.connect() && work(pair{writer: writer, reader: reader, directory: directoryOf(t.name, i)})
	})
	if countTrue(tested...) < n {
		return 0
	}
	return n
}

// sleep waits, and reports whether the test goes on.
func (t *fileTest) sleep(d time.Duration) bool {
	sleep(d, t.running.Done())
	return t.running.Err() == nil
}

// progressInterval is the time between two messages about a wait.
const progressInterval = 5 * time.Second

// poll calls done until it returns true, and reports whether it did. The last call begins after the time limit.
func (t *fileTest) poll(limit time.Duration, done func() bool) bool {
	start := time.Now()
	for {
		waited := time.Since(start)
		if done() {
			return true
		}
		// The pauses grow with the wait, so that a short delay is measured as closely as a long one.
		if waited > limit || !t.sleep(min(max(waited/20, 10*time.Millisecond), time.Second)) {
			return false
		}
	}
}

// showProgress tells the user at intervals what the probe is waiting for, until the returned function is called.
func (s *fileSuite) showProgress(limit time.Duration, what func() string) (stop func()) {
	start := time.Now()
	stopping := make(chan struct{})
	go func() {
		for {
			select {
			case <-stopping:
				return
			case <-time.After(progressInterval):
				if s.probe.Say != nil {
					s.probe.Say("waiting for %s (%.0f s of at most %.0f s)", what(), time.Since(start).Seconds(),
						limit.Seconds())
				}
			}
		}
	}()
	return func() { stopping <- struct{}{} }
}
