package rundir

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/output"
)

// This file writes and reads the part of a run's outcome that is not in its history: crashes, errors, and whether
// the faults worked. Together with the verdict on the history, this report.Run gives the verdict of the run, also
// when its directory is checked again later.

// SummaryFile is the file in the run's directory that holds a report.Run.
const SummaryFile = "summary.json"

// summaryLostFile is an empty file, for which even a full disk usually has room. It says that the summary could
// not be written. Without it the run would be judged by its history alone, and might pass although it failed.
const summaryLostFile = "summary.lost"

// Incomplete is why a run that never wrote its final summary cannot pass.
const Incomplete = "the run is incomplete: it was killed, or is still in progress"

// SaveSummary writes the summary file of a run into dir. A crash quotes a log, so the file is private.
func SaveSummary(dir string, run *report.Run) error {
	text, err := json.MarshalIndent(run, "", "  ")
	if err != nil {
		return err
	}
	err = output.WriteBytes(filepath.Join(dir, SummaryFile), output.InRun.Private(), append(text, '\n'))
	if err != nil {
		_ = os.WriteFile(filepath.Join(dir, summaryLostFile), nil, 0o644)
		return err
	}
	_ = os.Remove(filepath.Join(dir, summaryLostFile)) // a continuous run writes its summary more than once
	return nil
}

// ReadSummary reads the summary file in dir. A damaged one is a *history.Error. It returns nil for a complete run of
// a release that wrote no summary.
func ReadSummary(dir string) (*report.Run, error) {
	path := filepath.Join(dir, SummaryFile)
	run := &report.Run{}
	text, err := os.ReadFile(path)
	_, errLost := os.Stat(filepath.Join(dir, summaryLostFile))
	if errLost == nil || err == nil && len(text) == 0 { // earlier releases left the summary empty
		run.Error = "the run could not write its " + SummaryFile + "; the disk may have been full, so repeat the run"
		return run, nil
	}
	if errors.Is(err, fs.ErrNotExist) { // an earlier release made the run, or it was cut off
		// In every release, a run writes its schedule at the start and its faults at the end.
		_, errSchedule := os.Stat(filepath.Join(dir, "schedule.jsonl"))
		_, errFaults := os.Stat(filepath.Join(dir, "faults.jsonl"))
		if errSchedule == nil && errors.Is(errFaults, fs.ErrNotExist) {
			run.Unknown = Incomplete
			return run, nil
		}
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, run); err != nil {
		return nil, &history.Error{Path: path, Msg: err.Error()}
	}
	return run, nil
}
