package adapterproc

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/harness/internal/harnesstest"
	"pinyon/harness/internal/process"
	"pinyon/harness/internal/workload"
	"pinyon/internal/redact"
	"pinyon/internal/testkit/effort"
)

// TestMain lets the test binary be an adapter.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "program" {
		if err := runProgram(os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		return
	}
	m.Run()
}

// runProgram is an adapter that goes wrong:
//
//	garbage    answers "do" with what is no JSON
//	dies       ends at the first "do"
//	deaf       reads nothing
//	backwards  answers two calls of "do" at a time, the later one first
//	silent     never answers "do"
//	late       replies to "do" once its timeout has passed; the key is the outcome
func runProgram(mode string) error {
	if mode == "deaf" {
		time.Sleep(time.Hour)
	}
	reply := func(id json.RawMessage, more string) { fmt.Printf("{\"id\":%s%s}\n", id, more) }
	var held []func()
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var q struct {
			ID   json.RawMessage `json:"id"`
			Key  string          `json:"key"`
			Wait time.Duration   `json:"timeout_ms"`
		}
		if err := json.Unmarshal(lines.Bytes(), &q); err != nil {
			return err
		}
		switch {
		case mode == "dies":
			return errors.New("fake: ends as it was told")
		case mode == "late":
			time.Sleep((q.Wait + 20) * time.Millisecond)
			reply(q.ID, fmt.Sprintf(`,"outcome":%q,"error":"no quorum"`, q.Key))
		case mode == "garbage":
			fmt.Println("no JSON")
		case mode == "backwards":
			held = append(held, func() { reply(q.ID, fmt.Sprintf(`,"outcome":"ok","out":%q`, q.Key)) })
			if len(held) == 2 {
				held[1]()
				held[0]()
				held = nil
			}
		}
	}
	return nil
}

// startProgram starts this binary as an adapter, and ends it with the test.
func startProgram(t *testing.T, mode string) (*Process, error) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("a supervisor requires Linux")
	}
	self, err := os.Executable()
	harnesstest.Must(t, err)
	p, err := Start([]string{self, "program", mode}, SupervisedAt(process.Placement{}, nil))
	if err == nil {
		t.Cleanup(func() { _ = p.Close() })
	}
	return p, err
}

// ask has one operation of a new client done.
func ask(t *testing.T, p *Process, limit time.Duration, key string) workload.Result {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	return (&Client{Process: p, Name: "c1.0"}).Do(ctx, workload.Operation{F: "get", Key: history.String(key)})
}

// What a program does not say clearly is not known, and a dead program is an
// error of the run, not a quiet store.
func TestProgramThatGoesWrong(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	for mode, want := range map[string]string{"garbage": "expected one JSON object per line", "dies": "the adapter exited", "silent": "deadline"} {
		p, err := startProgram(t, mode)
		harnesstest.Must(t, err)
		limit := time.Minute
		if mode == "silent" {
			limit = 50 * time.Millisecond
		}
		r := ask(t, p, limit, "k0")
		if r.Outcome != history.Info || !strings.Contains(r.Error, want) {
			t.Errorf("%s: %+v, want info and %q", mode, r, want)
		}
		if dead := p.Err() != nil; dead != (mode != "silent") {
			t.Errorf("%s: its error is %v", mode, p.Err())
		}
		p.mutex.Lock()
		waiting := len(p.waiting)
		p.mutex.Unlock()
		if mode == "silent" && waiting != 0 {
			t.Errorf("%d calls still wait for an answer", waiting)
		}
	}
}

// An adapter that uses its whole timeout still has its outcome and reason recorded.
func TestProgramKeepsItsReason(t *testing.T) {
	p, err := startProgram(t, "late")
	harnesstest.Must(t, err)
	for outcome, want := range map[string]history.Outcome{"fail": history.Fail, "info": history.Info, "": history.Info} {
		harnesstest.Eventually(t, "the adapter's reason for outcome "+outcome, func() bool {
			r := ask(t, p, 20*time.Millisecond, outcome)
			return r.Outcome == want && r.Error == "no quorum"
		})
	}
}

// Answers find whoever asked, in whatever order they come.
func TestProgramAnswersOutOfOrder(t *testing.T) {
	p, err := startProgram(t, "backwards")
	harnesstest.Must(t, err)
	var wg sync.WaitGroup
	for _, key := range []string{"a", "b"} {
		wg.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			r := (&Client{Process: p, Name: key}).Do(ctx, workload.Operation{F: "get", Key: history.String(key)})
			if r.Outcome != history.OK || r.Out != history.String(key) {
				t.Errorf("%s got the answer %+v", key, r)
			}
		})
	}
	wg.Wait()
}

// A program that reads no more holds nobody up.
func TestProgramThatDoesNotRead(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	p, err := startProgram(t, "deaf")
	harnesstest.Must(t, err)
	big := strings.Repeat("x", 1<<20) // more than a pipe holds
	began := time.Now()
	for range 2 {
		if r := ask(t, p, time.Second, big); r.Outcome != history.Info {
			t.Errorf("outcome %v, want info", r.Outcome)
		}
	}
	if took := time.Since(began); took > 5*time.Second {
		t.Errorf("two calls with a time-out of a second took %s", took)
	}
	if p.Err() == nil {
		t.Error("half a line was written, and the program counts as well")
	}
}

func TestRelayedLogIsEscaped(t *testing.T) {
	var out strings.Builder
	redact.Learn("sesame")
	relayLog(&out, strings.NewReader("a\x1b[2J sesame\r\n::error::b"))
	if want := `a\x1b[2J ***` + "\n" + `\x3a:error::b` + "\n"; out.String() != want {
		t.Errorf("relayed %q, want %q", out.String(), want)
	}
}
