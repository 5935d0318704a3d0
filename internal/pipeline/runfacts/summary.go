package runfacts

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/internal/output"
	"pinyon/internal/pipeline/segments"
)

// SummaryFile is the file in the run's directory that holds a report.Run.
const SummaryFile = "summary.json"

// VerdictFile is the file in the run's directory that holds the verdict which the command printed.
const VerdictFile = "verdict.json"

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
		if run.Unknown = doubtOfSavedVerdict(dir); run.Unknown != "" {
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
	recorded := run.HistoryLines
	if recorded == 0 && run.Statistics != nil { // an earlier release counted only the operations
		for _, op := range run.Statistics.Operations {
			recorded += leastLines(op.OK+op.Failed, op.Pending)
		}
		recorded++ // the header
	}
	run.Unknown = cmp.Or(run.Unknown, lostLines(dir, recorded))
	return run, nil
}

// doubtOfSavedVerdict says why a run without a summary cannot pass, to judge by its verdict file, or returns "".
func doubtOfSavedVerdict(dir string) string {
	var saved struct {
		Files []struct {
			Verdict report.Outcome
			Counts  struct{ OK, Fail, Info int64 }
		}
	}
	text, _ := os.ReadFile(filepath.Join(dir, VerdictFile)) // a sweep kept no verdict of some runs
	if json.Unmarshal(text, &saved) != nil || len(saved.Files) != 1 {
		return ""
	}
	run := saved.Files[0]
	if run.Verdict != report.Consistent && run.Verdict != report.Vacuous {
		return fmt.Sprintf("the run has no %s, and its %s says %s", SummaryFile, VerdictFile, cmp.Or(run.Verdict, report.Failed))
	}
	return lostLines(dir, 1+leastLines(run.Counts.OK+run.Counts.Fail, run.Counts.Info))
}

// leastLines is how many lines the operations of a run take at least. A pending one may lack its completion.
func leastLines(completed, pending int64) int64 { return 2*completed + pending }

// lostLines says that the history in dir has fewer lines than the run recorded, or returns "".
func lostLines(dir string, recorded int64) string {
	found := HistoryLines(dir)
	if found >= recorded {
		return ""
	}
	return fmt.Sprintf("the history has lost lines: it has %d, but the run recorded at least %d", found, recorded)
}

// HistoryLines counts the lines of the history of the run in dir, as far as it can be read. That includes the lines
// which a continuous run has dropped.
func HistoryLines(dir string) int64 {
	if segments.In(dir) {
		left, cut, err := segments.Open(dir)
		if err != nil {
			return 0
		}
		return cut.Lines - int64(cut.Carried) + countLines(left)
	}
	file, err := os.Open(filepath.Join(dir, "history.jsonl"))
	if err != nil {
		return 0
	}
	defer file.Close()
	return countLines(file)
}

func countLines(r io.Reader) (lines int64) {
	piece := make([]byte, 64<<10)
	for {
		n, err := r.Read(piece)
		lines += int64(bytes.Count(piece[:n], []byte("\n")))
		if err != nil {
			return lines
		}
	}
}
