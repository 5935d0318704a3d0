package harness

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/atomicfile"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// This file writes and reads the part of a run's outcome that is not in its history: crashes, errors, and whether
// the faults worked. Together with the verdict on the history, this report.Run gives the verdict of the run, also
// when its directory is checked again later.

// summaryFile is the file in the run's directory that holds a report.Run.
const summaryFile = "summary.json"

// summaryLostFile is an empty file, for which even a full disk usually has room. It says that the summary could
// not be written. Without it the run would be judged by its history alone, and might pass although it failed.
const summaryLostFile = "summary.lost"

// incompleteRun is why a run that never wrote its final summary cannot pass.
const incompleteRun = "the run is incomplete: it was killed, or is still in progress"

// unrecordedFault is the Error of a planned fault in an incomplete run.
const unrecordedFault = "the run is incomplete, and has not recorded whether this fault was applied"

// Unrecorded reports whether e is only a planned fault of an incomplete run. Applied and Verified are then false,
// although the fault may have been both.
func (e *Evidence) Unrecorded() bool { return e.Error == unrecordedFault }

// markIncomplete writes the summary that stands until the final one replaces it, so that a killed run cannot pass.
func (c *Config) markIncomplete() {
	if c.Endless != nil { // a continuous run has no planned end, and saves its summary as it goes
		return
	}
	_ = (&Summary{undecided: incompleteRun}).save(c.Dir, nil) // the final summary reports a disk that is full
}

// toRun returns what the run's verdict depends on, besides its history. failure is the error of Record, or nil.
func (s *Summary) toRun(failure error) *report.Run {
	// faultCaveat gives a caveat if no operation, or no write, succeeded inside the faults.
	faults := s.Evidence
	// A continuous run keeps the evidence of only its latest faults, but has the total of all.
	if s.inside != nil {
		faults = []Evidence{{Inside: s.inside}}
	}
	// untested says what an attached store left untested. violation and undecided come from the check during a
	// continuous run, whose directory may have lost that part of the history. Unknown turns a pass into no
	// verdict.
	run := &s.findings().Run
	run.Vacuous = s.Vacuous()
	run.Caveat = phrase.JoinNonEmpty(", and ", faultCaveat(faults), s.untested, run.Caveat)
	run.Violation = s.violation
	run.Unknown = cmp.Or(s.undecided, run.Unknown)
	for _, e := range s.Evidence {
		run.Disk = append(run.Disk, e.Disk...)
	}
	run.Statistics = s.Statistics
	if failure != nil {
		run.Error = phrase.OneLine(failure.Error())
	}
	// Left is the error about data that could not be removed from an attached store. It is not shortened, since it
	// ends with the command that removes the data.
	if s.Left != nil {
		run.Error = phrase.JoinNonEmpty("; ", run.Error, s.Left.Error())
	}
	if s.Interrupted > 0 { // the rest of the load and the check of recovery are missing, so the run cannot pass
		run.Unknown = s.interruption()
	}
	return run
}

// save writes the run's summary file into dir.
func (s *Summary) save(dir string, failure error) error {
	text, err := json.MarshalIndent(s.toRun(failure), "", "  ")
	if err != nil {
		return err
	}
	err = atomicfile.Write(filepath.Join(dir, summaryFile), func(file *os.File) error {
		_, err := file.Write(append(text, '\n'))
		return err
	})
	if err != nil {
		_ = os.WriteFile(filepath.Join(dir, summaryLostFile), nil, 0o644)
		return err
	}
	_ = os.Remove(filepath.Join(dir, summaryLostFile)) // a continuous run writes its summary more than once
	return nil
}

// ReadRun reads what the folder of a run adds to the verdict on its history. A damaged
// file is a *history.Error.
func ReadRun(dir string) (*report.Run, error) {
	path := filepath.Join(dir, summaryFile)
	run := &report.Run{}
	text, err := os.ReadFile(path)
	_, errLost := os.Stat(filepath.Join(dir, summaryLostFile))
	if errLost == nil || err == nil && len(text) == 0 { // earlier releases left the summary empty
		run.Error = "the run could not write its " + summaryFile + "; the disk may have been full, so repeat the run"
		return run, nil
	}
	if errors.Is(err, fs.ErrNotExist) { // an earlier release made the run, or it was cut off
		// In every release, a run writes its schedule at the start and its faults at the end.
		_, errSchedule := os.Stat(filepath.Join(dir, "schedule.jsonl"))
		_, errFaults := os.Stat(filepath.Join(dir, "faults.jsonl"))
		if errSchedule == nil && errors.Is(errFaults, fs.ErrNotExist) {
			run.Unknown = incompleteRun
			return run, nil
		}
		list, err := ReadFaults(dir)
		run.Vacuous = (&Summary{Faults: countFaults(list)}).Vacuous()
		return run, err
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, run); err != nil {
		return nil, &history.Error{Path: path, Msg: err.Error()}
	}
	return run, nil
}

// ReadFaults reads the evidence in the folder of a run. If the run was cut off before it
// wrote any, the faults of its schedule are listed without evidence.
func ReadFaults(dir string) (list []Evidence, err error) {
	path := filepath.Join(dir, "faults.jsonl")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return plannedFaults(filepath.Join(dir, "schedule.jsonl")), nil
	}
	for line := range bytes.Lines(text) {
		var e Evidence
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, &history.Error{Path: path, Line: len(list) + 1, Msg: err.Error()}
		}
		list = append(list, e)
	}
	return list, err
}

// plannedFaults lists the faults of the schedule in a file, each marked as lacking evidence.
func plannedFaults(path string) []Evidence {
	text, _ := os.ReadFile(path) // a folder made by hand has none
	s, _ := faultnet.Decode(bytes.NewReader(text), path)
	return algo.Map(s.Steps, func(step faultnet.Step) Evidence {
		return Evidence{
			Kind:  step.Kind,
			Hits:  describeHits(step),
			Error: unrecordedFault,
		}
	})
}
