package report

// This file says what the faults of a run did to each file on the nodes' disks. After a failure, that lets the user
// tell whether the store or the simulated disk is wrong.

import (
	"fmt"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// DiskChange is what one fault did to one file of a node.
type DiskChange struct {
	Fault  string `json:"fault"` // its kind, such as "power"
	Node   string `json:"node"`
	At     int64  `json:"at"`             // when the fault began, in ns since the run started
	Path   string `json:"path,omitempty"` // inside the node's data directory; "" if What names the file
	What   string `json:"what"`           // such as "undid the creation"
	Rule   string `json:"rule"`           // the name of the rule that allows it, such as "unsynced-data"
	Reason string `json:"reason"`         // that rule as a sentence
}

// Cause names the fault, as in "power at n1 after 0.70 s".
func (c DiskChange) Cause() string {
	return phrase.Printable(fmt.Sprintf("%s at %s after %.2f s", c.Fault, c.Node, float64(c.At)/1e9))
}

// String names the file, the change and the rule.
func (c DiskChange) String() string {
	text := fmt.Sprintf("%s (%s)", c.What, c.Rule)
	if c.Path != "" {
		text = c.Path + ": " + text
	}
	return phrase.Printable(text)
}

// The terminal shows at most so many faults, and so many files for each.
const (
	shownDiskFaults = 8
	shownDiskFiles  = 10
)

// diskLines returns the lines that say what the disk did, if the store failed in a run with faults of the disk.
func (in *Input) diskLines() []string {
	if in.Run == nil || len(in.Run.Disk) == 0 || !in.verdict().blamesStore() {
		return nil
	}
	lines := []string{"", "What the faults did to the files:"}
	var rules []string
	cause := ""
	faults, files, omitted := 0, 0, 0
	for _, change := range in.Run.Disk {
		if change.Cause() != cause {
			cause = change.Cause()
			faults++
			files = 0
		}
		files++
		if faults > shownDiskFaults || files > shownDiskFiles {
			omitted++
			continue
		}
		if files == 1 {
			lines = append(lines, "  "+cause)
		}
		lines = append(lines, "    "+change.String())
		rules = algo.AppendNew(rules, phrase.Printable("  "+change.Rule+": "+change.Reason))
	}
	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more, which faults.jsonl lists", omitted))
	}
	lines = append(lines, "The rules that allow this (docs/reference/disk-faults.md gives their sources):")
	return append(append(lines, rules...), "")
}
