//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
)

const resultsFile = "bench/testdata/tables.json"

// noise is the factor by which a figure may differ between two runs of one commit. The page states it.
const noise = 2.0

// results are all that one run has measured.
type results struct {
	Commit, Machine string
	Porcupine       string            // its version
	Figures         map[string]figure // by key
}

func key(table, row, column string) string { return table + ": " + row + ": " + column }

// figure is the median cost of a check over its runs.
type figure struct {
	Undecided bool    `json:",omitempty"`
	Seconds   float64 // processor time; if Undecided, the whole seconds on the clock until the checker gave up
	MB        float64 `json:",omitempty"`
	Runs      int     `json:",omitempty"`
}

func (f figure) time() string {
	switch {
	case f.Undecided:
		return fmt.Sprintf("undecided after %.0f s", f.Seconds)
	case f.Seconds >= 1:
		return fmt.Sprintf("%.1f s", f.Seconds)
	case f.Seconds >= .01:
		return fmt.Sprintf("%.0f ms", 1000*f.Seconds)
	}
	return fmt.Sprintf("%.1f ms", 1000*f.Seconds)
}

func (f figure) memory() string { return fmt.Sprintf("%.0f MB", f.MB) }

// compare describes f beside the stored figure old, and reports whether it has moved by more than the noise.
func (f figure) compare(old figure, withMemory bool) (text string, moved bool) {
	if old == (figure{}) {
		return f.time() + " (new)", false
	}
	if f.Undecided || old.Undecided {
		return fmt.Sprintf("%s (was %s)", f.time(), old.time()), f.Undecided != old.Undecided
	}
	text = fmt.Sprintf("%s (%.2f times %s)", f.time(), f.Seconds/old.Seconds, old.time())
	if withMemory {
		text += fmt.Sprintf(", %s (%.2f times %s)", f.memory(), f.MB/old.MB, old.memory())
	}
	return text, beyondNoise(f.Seconds, old.Seconds) || withMemory && beyondNoise(f.MB, old.MB)
}

func beyondNoise(a, b float64) bool { return max(a, b) > noise*min(a, b) }

func readResults() (r results, err error) {
	text, err := os.ReadFile(resultsFile)
	if err != nil {
		return r, fmt.Errorf("%w; run this at the root of the repository", err)
	}
	err = json.Unmarshal(text, &r)
	return r, err
}

func (r results) write() error {
	text, err := json.MarshalIndent(r, "", "\t")
	if err != nil {
		return err
	}
	return os.WriteFile(resultsFile, append(text, '\n'), 0o666)
}
