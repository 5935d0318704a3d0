package harness

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"pinyon/consistency/report"
	"pinyon/harness/internal/atomicfile"
)

// This file maintains the file in which a campaign (a sweep of many runs) keeps its results, so that it can be
// resumed after an interrupt or a full disk.

// resultsFile is in a campaign's directory, and has one line for each run that has ended.
const resultsFile = "results.jsonl"

// appendResult appends a result to the campaign's results file, if the campaign has a directory.
func (c *Campaign) appendResult(r CaseResult) error {
	if c.Dir == "" {
		return nil
	}
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(c.Dir, resultsFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	size, err := file.Seek(0, io.SeekEnd)
	if err == nil {
		if _, err = file.Write(append(line, '\n')); err != nil {
			// A full disk takes a part of the line, which would also spoil the next result.
			_ = file.Truncate(size)
		}
	}
	return errors.Join(err, file.Close())
}

// DropFailedRuns removes from the results in dir those of the cases that failed to run, as on a full disk, and
// returns their number. Such a run says nothing about the store, so a campaign that is resumed repeats it.
func DropFailedRuns(dir string, cases []Case) (dropped int, err error) {
	path := filepath.Join(dir, resultsFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	planned := map[string]bool{}
	for _, plannedCase := range cases {
		planned[plannedCase.Name()] = true
	}
	var kept []byte
	for line := range bytes.Lines(text) {
		var r CaseResult
		// The verdict Failed means that the harness or the adapter failed. A result's Name is that of its case.
		if json.Unmarshal(line, &r) == nil && r.Verdict == report.Failed && planned[r.Name()] {
			dropped++
		} else {
			kept = append(kept, line...)
		}
	}
	if dropped == 0 {
		return 0, nil
	}
	return dropped, atomicfile.Write(path, func(file *os.File) error {
		_, err := file.Write(kept)
		return errors.Join(err, file.Sync()) // or a power failure could take all results
	})
}
