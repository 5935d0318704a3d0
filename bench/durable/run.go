package main

// This file makes one run with the command pinyon, and judges it by its exit status and by the files that it saved.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"pinyon/engine/history"
	"pinyon/harness"
)

// outcome is what a run showed.
type outcome string

const (
	passed    outcome = "passed"
	failed    outcome = "failed" // a violation, a crash, or a store that did not recover
	undecided outcome = "undecided"
)

// result is the outcome of a run, and the evidence that the run tested something.
type result struct {
	outcome     outcome
	verified    int  // faults
	discarded   bool // a power failure discarded unsynced data
	maintenance int  // checkpoints or rewrites in the server's log
}

// exitViolation is the exit status of pinyon run if the store has failed.
const exitViolation = 1

var discardedBytes = regexp.MustCompile(`\b[1-9][\d,]* unsynced bytes? discarded`)

// run tests the cell with one seed, and saves the run in dir.
func (c *cell) run(pinyon, dir string, seed int) (result, error) {
	args, err := c.arguments(dir, seed)
	if err != nil {
		return result{}, err
	}
	command := exec.Command(pinyon, args...)
	output, err := command.CombinedOutput()
	if err != nil && !errors.As(err, new(*exec.ExitError)) {
		return result{}, err
	}
	if err := os.WriteFile(filepath.Join(dir, "output.txt"), output, 0o644); err != nil {
		return result{}, err
	}
	r := result{outcome: undecided, discarded: discardedBytes.Match(output)}
	saved := filepath.Join(dir, "latest")
	var lastFaultEnd int64
	faults, _ := harness.ReadFaults(saved) // missing faults can only make a run undecided
	for _, fault := range faults {
		lastFaultEnd = max(lastFaultEnd, fault.To)
		if fault.Verified {
			r.verified++
		}
	}
	if c.maintenance != "" {
		log, _ := os.ReadFile(filepath.Join(saved, "node-n1.log")) // a run that did not start has none
		r.maintenance = bytes.Count(log, []byte(c.maintenance))
	}
	switch status := command.ProcessState.ExitCode(); {
	case status == exitViolation:
		r.outcome = failed
	// Pinyon lets a node stay down after an I/O error, but then nothing has checked its data.
	case status == 0 && r.verified > 0 && readAfter(filepath.Join(saved, "history.jsonl"), lastFaultEnd):
		r.outcome = passed
	}
	return r, nil
}

// arguments returns the arguments of pinyon for a run. It creates dir, and any schedule that the run needs.
func (c *cell) arguments(dir string, seed int) ([]string, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	syncing := c.durable
	if c.control {
		syncing = c.unsynced
	}
	args := []string{
		"run", "--cluster", filepath.Join(clusterFiles, c.cluster+".yaml"), "--option", syncing,
		"--seed", strconv.Itoa(seed), "--duration", "3s", "--rate", "150", "--keys", "32", "--out", dir,
	}
	for _, option := range c.options {
		args = append(args, "--option", option)
	}
	if c.repair != "" && slices.Contains(tearing, c.fault) {
		args = append(args, "--option", c.repair)
	}
	if c.fault != diskError {
		return append(args, "--faults", c.fault), nil
	}
	schedule := filepath.Join(dir, "errors.jsonl")
	return append(args, "--schedule", schedule), os.WriteFile(schedule, errorSchedule(seed), 0o644)
}

// errorSchedule returns a schedule that fails the node's writes once, and its fsyncs once. It stands in for the profile
// disk-error, which needs three nodes.
func errorSchedule(seed int) []byte {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	schedule := fmt.Appendf(nil, `{"pinyon":"schedule","version":1,"profile":%q,"seed":%d,"duration":"3s",`+
		`"nodes":["n1"],"clients":[{"name":"c1","node":"n1"},{"name":"c2","node":"n1"}]}`+"\n", diskError, seed)
	kinds := []string{"write-error", "fsync-error"}
	for i := range kinds {
		at := 400 + 1400*i + random.IntN(400)
		length := 300 + random.IntN(200)
		kind := kinds[(seed+i)%len(kinds)]
		schedule = fmt.Appendf(schedule, `{"at":"%dms","for":"%dms","kind":%q,"nodes":["n1"]}`+"\n", at, length, kind)
	}
	return schedule
}

// readAfter reports whether the history at path has a successful read that began after the given time.
func readAfter(path string, time int64) bool {
	text, _ := os.ReadFile(path) // without the file, the parser fails
	h, err := history.ParseNative(context.Background(), path, string(text))
	return err == nil && slices.ContainsFunc(h.Records().Ops, func(op history.Op[history.Value, history.Value]) bool {
		return op.F == "get" && op.Outcome == history.OK && op.Invoke > time
	})
}
