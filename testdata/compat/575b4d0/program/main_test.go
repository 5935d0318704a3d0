package main

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"pinyon"
)

// TestJobs fails if BUG is set, and then saves what is kept as recorded.jsonl.
func TestJobs(t *testing.T) {
	c := pinyon.Record(t, jobs).Client()
	c.Do(call{"push", 7}, func() (int, error) { return 0, nil })
	c.Do(call{"push", 8}, func() (int, error) { return 0, pinyon.Failed(errors.New("refused")) })
	c.Do(call{op: "lease"}, func() (int, error) {
		if os.Getenv("BUG") != "" {
			return 0, nil
		}
		return 7, nil
	})
}

func TestReplay(t *testing.T) {
	c := exec.Command(os.Args[0], "-test.run=^TestJobs$")
	c.Env = append(os.Environ(), "PINYON_REPLAY=recorded.jsonl", "TMPDIR="+t.TempDir())
	if out, err := c.CombinedOutput(); err == nil || !strings.Contains(string(out), "not linearizable") {
		t.Errorf("the saved history is no violation: %v\n%s", err, out)
	}
}

func TestStaleRead(t *testing.T) {
	for level, want := range map[string]pinyon.Kind{"linearizable": pinyon.Violation, "sequential": pinyon.Consistent} {
		h := pinyon.RecordKV[string, int](t, pinyon.Options{Level: level})
		writer, reader := h.Client(), h.Client()
		writer.Put("k", 1, func() error { return nil })
		end := h.Fault("partition")
		writer.Put("k", 2, func() error { return nil })
		reader.Get("k", func() (int, bool, error) { return 1, true, nil })
		end()
		if r := h.Result(); r.Kind != want {
			t.Errorf("%s: %v", level, r)
		}
	}
}

func TestQueue(t *testing.T) {
	h := pinyon.RecordQueue[string](t)
	h.Client().Enqueue("a", func() error { return errors.New("timeout") })
	h.Client().Enqueue("b", func() error { return nil })
	h.Client().Dequeue(func() (string, bool, error) { return "a", true, nil })
}
