package online

import (
	"bytes"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"pinyon/engine/history"
	"pinyon/harness/internal/harnesstest"
)

// The third operation reads a value that has been overwritten. The level linearizable can be followed line by line,
// whereas at sequential the whole file is checked again and again.
func TestWatchFindsTheFirstImpossibleReturn(t *testing.T) {
	for _, level := range []string{"linearizable", "sequential"} {
		var text bytes.Buffer
		header := &history.Header{Model: "kv", Level: level}
		recorder, err := history.NewRecorder(&text, header)
		harnesstest.Must(t, err)
		for id := range int64(4) {
			call := history.Called{ID: id, F: "get", Key: history.String("k0"), Time: 10 * id}
			end := history.Ended{ID: id, Outcome: history.OK, Out: history.Int(0), Time: 10*id + 5}
			if id < 2 {
				call.F = "put"
				call.In = history.Int(id)
				end.Out = history.Absent
			}
			recorder.Call(call)
			recorder.End(end)
		}
		path := filepath.Join(t.TempDir(), "history.jsonl")
		harnesstest.Must(t, os.WriteFile(path, text.Bytes(), 0o644))
		var found atomic.Pointer[Stop]
		end := Watch(t.Context(), path, header, t.Logf, found.Store)
		harnesstest.Eventually(t, "a violation", func() bool { return found.Load() != nil })
		end()
		ops, _, err := FirstImpossible(t.Context(), path)
		if stop := found.Load(); stop.Op < 2 || ops != 3 || err != nil {
			t.Errorf("%s: stopped at %+v; the violation takes %d operations (%v), want 3", level, stop, ops, err)
		}
	}
}
