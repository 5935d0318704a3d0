package sweep

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"pinyon/internal/output"
)

// This file maintains the file in which a campaign (a sweep of many runs) keeps its results, so that it can be
// resumed after an interrupt or a full disk.

// ResultsFile is in a campaign's directory, and has one line for each run that has ended.
const ResultsFile = "results.jsonl"

// Append appends a result to the results file in dir. A crash quotes a log, so the file is private.
func Append(dir string, r any) error {
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, ResultsFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_ = file.Chmod(0o600) // for the file of an earlier release; some file systems have no modes
	size, err := file.Seek(0, io.SeekEnd)
	if err == nil {
		if _, err = file.Write(append(line, '\n')); err != nil {
			// A full disk takes a part of the line, which would also spoil the next result.
			_ = file.Truncate(size)
		}
	}
	return errors.Join(err, file.Close())
}

// Drop removes from the results in dir those that are unwanted, and returns their number.
func Drop[R any](dir string, unwanted func(R) bool) (dropped int, err error) {
	path := filepath.Join(dir, ResultsFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	var kept []byte
	for line := range bytes.Lines(text) {
		var r R
		if json.Unmarshal(line, &r) == nil && unwanted(r) {
			dropped++
		} else {
			kept = append(kept, line...)
		}
	}
	if dropped == 0 {
		return 0, nil
	}
	return dropped, output.WriteBytes(path, output.InRun.Private(), kept)
}

// Resume returns the results that an interrupted campaign left in dir. A last line that was cut off is taken out, so
// that the next one begins on its own.
func Resume[R any](dir string) ([]R, error) {
	path := filepath.Join(dir, ResultsFile)
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if whole := bytes.LastIndexByte(text, '\n') + 1; err == nil && whole < len(text) {
		err = os.Truncate(path, int64(whole))
	}
	if err != nil {
		return nil, err
	}
	return Read[R](path)
}

// Read reads the results of a campaign. A last line that was cut off by
// the end of its writer is left out.
func Read[R any](path string) ([]R, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var list []R
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 16<<20)
	var bad error
	for n := 1; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		if bad != nil {
			return nil, bad
		}
		var r R
		if err := json.Unmarshal(bytes.TrimPrefix(lines.Bytes(), []byte("\ufeff")), &r); err != nil {
			bad = fmt.Errorf("%s:%d: %w", path, n, err)
			continue
		}
		list = append(list, r)
	}
	return list, lines.Err()
}
