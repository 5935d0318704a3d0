package recorder

// This file lets the user check a saved failure again. A custom model exists only inside its test, so the command
// "pinyon check" cannot do that. Instead, a failure prints a "go test" command with PINYON_REPLAY set to the saved
// file. The test then runs as usual, but the recorder that saved the file checks that history in place of what it
// has just recorded. A recorderID, which is stored in the file, tells that recorder from the others.

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/redact"
)

// replayVariable is the environment variable with the path of the history to check again.
const replayVariable = "PINYON_REPLAY"

// packageDir is where go test started, before any test changed directory.
var packageDir, _ = os.Getwd()

// recorderID identifies a recorder from one run of its test to the next.
type recorderID struct {
	test string
	// n numbers the recorders of one test, from 1.
	n int
}

// liveRecorders holds the recorderIDs of the running tests.
var liveRecorders sync.Map

// newRecorderID returns the first ID that the test t is not using, and reserves it until the test ends.
func newRecorderID(t TB) recorderID {
	for id := (recorderID{test: t.Name(), n: 1}); ; id.n++ {
		if _, taken := liveRecorders.LoadOrStore(id, nil); !taken {
			t.Cleanup(func() { liveRecorders.Delete(id) })
			return id
		}
	}
}

// fuzzed reports whether the test is a fuzz target.
func (id recorderID) fuzzed() bool { return strings.HasPrefix(id.test, "Fuzz") }

func (id recorderID) String() string { return fmt.Sprintf("recorder %d of %s", id.n, id.test) }

// hash returns a 24-bit hash of the ID, for the token of a scenario. It is the same for all inputs of a fuzz
// target.
func (id recorderID) hash() uint32 {
	if id.fuzzed() {
		id.test, _, _ = strings.Cut(id.test, "/")
	}
	return crc32.ChecksumIEEE([]byte(id.String())) >> 8
}

// isSourceOf reports whether source, from the header of a saved history, names this recorder. A fuzz input has no
// name while it is being fuzzed, and gets one in the corpus. So "FuzzX/input/sub" also matches what "FuzzX/sub"
// saved.
func (id recorderID) isSourceOf(source string) bool {
	source = output.Unmarked(source) // a counterexample or a converted copy is still of this test
	names := strings.Split(id.test, "/")
	isNameOf := func(id recorderID) bool { return source == redact.Recorded(id.String()) } // as the header is read
	return isNameOf(id) || id.fuzzed() && len(names) > 1 &&
		isNameOf(recorderID{test: strings.Join(slices.Delete(names, 1, 2), "/"), n: id.n})
}

// command returns the shell command that runs only this test, with the same build tags and race detector, and with
// an environment variable set.
func (id recorderID) command(variable, value string) string {
	names := strings.Split(regexp.QuoteMeta(id.test), "/")
	// The input that is being fuzzed has no name yet, so the command runs the whole target.
	if testFlag("fuzzworker") {
		names = names[:1]
	}
	run := "-run "
	if strings.HasPrefix(id.test, "Benchmark") {
		run = "-run '^$' -benchtime=1x -bench "
	}
	command := "go test -C " + phrase.ShellWord(packageDir) + " -count=1 " + run +
		phrase.ShellWord("^"+strings.Join(names, "$/^")+"$")
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" {
				command += " -tags " + phrase.ShellWord(s.Value)
			} else if s.Key == "-race" {
				command += " -race"
			}
		}
	}
	if runtime.GOOS == "windows" { // PowerShell
		return fmt.Sprintf("$env:%s=%s; %s; $env:%[1]s=''", variable, phrase.ShellWord(value), command)
	}
	return variable + "=" + phrase.ShellWord(value) + " " + command
}

// historyToReplay returns the saved history that this recorder is to check. It returns nil if PINYON_REPLAY is
// unset, or names a history of another recorder.
func (id recorderID) historyToReplay(t TB) (*history.Raw, error) {
	path := os.Getenv(replayVariable)
	if path == "" {
		return nil, nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", replayVariable, errs.Unreadable(err))
	}
	defer f.Close()
	// The native format is Pinyon's own, in which recorders save.
	h, err := history.ReadNative(path, f)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", replayVariable, errs.Classify(err))
	case !strings.HasPrefix(h.Header.Source, "recorder "):
		return nil, errs.Malformedf("%s: %s was not saved by a recorder", replayVariable, path)
	case !id.isSourceOf(h.Header.Source):
		t.Logf("%s names a history of %s, so %v checks this run as usual", replayVariable, h.Header.Source, id)
		return nil, nil
	}
	// The test's options decide the level, the oracles and what a timeout means.
	h.Header.Sessions = ""
	h.Header.PendingExpires = 0
	h.Header.Level = ""
	h.Header.Oracles = nil
	return restoreClock(h.Records()), nil
}

// restoreClock gives the operations of a saved history their event numbers again. A file has only one number for
// each call and return. That is the time if the times agree with the order of events. Otherwise it is the event's
// position, and the time is in the hint invoke_time or return_time. In both cases, sorting by the written number,
// with calls first among equals, gives the order.
func restoreClock(h *history.Records) *history.Raw {
	type event struct {
		written  int64  // the number in the file
		isReturn int64  // 0 or 1
		seq      *int32 // where the event number goes
	}
	var events []event
	// positions says that the file has positions in place of times.
	positions := false
	for i := range h.Ops {
		op := &h.Ops[i]
		restore := func(t *int64, hint string, isReturn int64, seq *int32) {
			written := *t
			if at := slices.IndexFunc(op.Hints, func(h history.Hint) bool { return h.Name == hint }); at >= 0 {
				*t, positions = op.Hints[at].Value.Int64() // the second result is true for an integer
				op.Hints = slices.Delete(op.Hints, at, at+1)
			}
			events = append(events, event{written: written, isReturn: isReturn, seq: seq})
		}
		restore(&op.Invoke, "invoke_time", 0, &h.Origins[i].Seq)
		if op.Outcome != history.Info {
			restore(&op.Return, "return_time", 1, &h.Origins[i].DoneSeq)
		}
	}
	algo.SortStableFunc(events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.written, b.written), cmp.Compare(a.isReturn, b.isReturn))
	})
	for i, e := range events {
		*e.seq = int32(i)
	}
	h.Order = history.ByLine
	if positions {
		h.Notes = nil // the real times of the faults were not saved
	}
	return history.Pack(h)
}
