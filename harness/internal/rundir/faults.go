package rundir

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"

	"pinyon/engine/history"
	"pinyon/faultnet"
)

// ReadFaults reads the evidence of the faults of the run in dir, one E for each line. The error is fs.ErrNotExist if
// the run was cut off before it wrote any.
func ReadFaults[E any](dir string) (list []E, err error) {
	path := filepath.Join(dir, "faults.jsonl")
	text, err := os.ReadFile(path)
	for line := range bytes.Lines(text) {
		var e E
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, &history.Error{Path: path, Line: len(list) + 1, Msg: err.Error()}
		}
		list = append(list, e)
	}
	return list, err
}

// PlannedFaults returns the steps of the schedule of the run in dir.
func PlannedFaults(dir string) []faultnet.Step {
	path := filepath.Join(dir, "schedule.jsonl")
	text, _ := os.ReadFile(path) // a folder made by hand has none
	s, _ := faultnet.Decode(bytes.NewReader(text), path)
	return s.Steps
}
