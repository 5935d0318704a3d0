package main

import (
	"errors"
	"os"
	"testing"

	"pinyon"
)

// TestJobs fails if BUG is set, and then saves what a baseline keeps as recorded.jsonl.
func TestJobs(t *testing.T) {
	c := pinyon.Record(t, pinyon.Model[jobs, call, int]{Name: "jobs", Apply: apply}).Client()
	c.Do(call{"push", 7}, func() (int, error) { return 0, nil })
	c.Do(call{"push", 8}, func() (int, error) { return 0, pinyon.Failed(errors.New("refused")) })
	c.Do(call{op: "lease"}, func() (int, error) {
		if os.Getenv("BUG") != "" {
			return 0, nil
		}
		return 7, nil
	})
}
