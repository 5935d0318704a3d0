//go:build linux

package main

// This file runs the checks of a row in turns, each in a new process.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"syscall"
	"time"

	"pinyon/bench/gen"
	"pinyon/bench/usage"
	"pinyon/engine/history"
)

// After minTurns, a row is repeated until it has had maxTurns, or its checks with a verdict have taken timePerRow.
const (
	minTurns   = 3
	maxTurns   = 31
	timePerRow = 3 * time.Second
)

const historyFile = "history.jsonl"

// check measures one check. dir holds the programs and historyFile.
type check func(dir string) (usage.Cost, error)

// measure returns the figure of each check of the row.
func (r row) measure(dir string) ([]figure, error) {
	if r.shape != nil {
		if err := writeHistory(filepath.Join(dir, historyFile), r.shape); err != nil {
			return nil, err
		}
	}
	figures := make([]figure, len(r.checks))
	seconds := make([][]float64, len(r.checks))
	megabytes := make([][]float64, len(r.checks))
	var spent time.Duration
	for turn := 0; turn < minTurns || turn < maxTurns && spent < timePerRow; turn++ {
		for i, check := range r.checks {
			if figures[i].Undecided && turn > 1 { // a single timeout may be due to a busy machine
				continue
			}
			start := time.Now()
			cost, err := check(dir)
			isUndecided := cost.Verdict == "unknown"
			switch {
			case err != nil:
				return nil, err
			case isUndecided && len(r.checks) == 1, turn > 0 && isUndecided != figures[i].Undecided:
				return nil, fmt.Errorf("check %d should have had a verdict; measure again on an idle machine", i+1)
			case isUndecided:
				figures[i] = figure{Undecided: true, Seconds: math.Floor(cost.Wall)}
			case cost.Verdict != r.verdict:
				return nil, fmt.Errorf("check %d says %s, want %s", i+1, cost.Verdict, r.verdict)
			default:
				spent += time.Since(start)
				seconds[i] = append(seconds[i], cost.CPU)
				megabytes[i] = append(megabytes[i], cost.PeakMB-cost.BaseMB)
				figures[i] = figure{Seconds: usage.Median(seconds[i]), MB: math.Round(usage.Median(megabytes[i])), Runs: turn + 1}
			}
		}
	}
	return figures, nil
}

func writeHistory(path string, s *gen.Shape) error {
	h, err := s.History()
	if err != nil {
		return err
	}
	var text bytes.Buffer
	if err := history.WriteNative(&text, h); err != nil {
		return err
	}
	return os.WriteFile(path, text.Bytes(), 0o666)
}

// benchOne is a check by "pinyon bench --one".
func benchOne(j job) check {
	return func(dir string) (usage.Cost, error) {
		text, err := json.Marshal(j)
		if err != nil {
			return usage.Cost{}, err
		}
		return printedCost(command(dir, "./pinyon", "bench", "--one", string(text)))
	}
}

// limited is a check by a program of bench/rivals, within the time limit.
func limited(program string, args ...string) check {
	args = append([]string{"-timeout", limit.String()}, args...)
	return func(dir string) (usage.Cost, error) { return printedCost(command(dir, program, args...)) }
}

func printedCost(cmd *exec.Cmd) (cost usage.Cost, err error) {
	out, exitErr := cmd.Output() // the exit status alone means no failure, since it may tell the verdict
	if err := json.Unmarshal(out, &cost); err != nil {
		return cost, fmt.Errorf("%s: %w", cmd, errors.Join(exitErr, err))
	}
	return cost, nil
}

// follow measures the whole process of "pinyon check --follow" on a stream of so many operations.
func follow(ops string) check {
	return func(dir string) (cost usage.Cost, err error) {
		// Linux starts a child's peak memory at that of its parent.
		debug.FreeOSMemory()
		usage.ResetPeak()
		generator := command(dir, "./stream", "-ops", ops)
		stream, err := generator.StdoutPipe()
		if err != nil {
			return cost, err
		}
		if err := generator.Start(); err != nil {
			return cost, err
		}
		checker := command(dir, "./pinyon", "check", "-", "--follow", "--quiet")
		checker.Stdin = stream
		// Closing the pipe ends the generator if the checker has failed.
		if err := errors.Join(checker.Run(), stream.Close(), generator.Wait()); err != nil {
			return cost, err
		}
		process := checker.ProcessState
		return usage.Cost{
			Verdict: "consistent", // as the exit status says
			CPU:     (process.UserTime() + process.SystemTime()).Seconds(),
			PeakMB:  float64(process.SysUsage().(*syscall.Rusage).Maxrss) / 1024,
		}, nil
	}
}

func command(dir, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(running, program, args...)
	cmd.Dir = dir
	cmd.Stderr = os.Stderr
	return cmd
}
