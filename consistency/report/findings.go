package report

// This file has the form in which a sweep reports its findings. The command does the grouping.

import (
	"fmt"

	"pinyon/internal/phrase"
)

// SweepFinding is a group of a sweep's failed runs that probably show the same bug. They have the same symptom, and
// the faults before their failures do not set any of them apart. Each failed run is in one finding.
type SweepFinding struct {
	Title   string   `json:"title"`   // the symptom: an anomaly, the message of a crash, or what was not served
	Verdict Outcome  `json:"verdict"` // violation, Crashed or Unavailable
	Store   string   `json:"store"`
	Runs    []string `json:"runs"` // their names

	Faults   []string `json:"faults,omitempty"`   // the faults that came before the failure in every run
	Settings []string `json:"settings,omitempty"` // what swarm drew for every run, as flags: "--workload watch"

	// Passes counts the runs of the same store that passed. Traits compares each of Faults and Settings with them.
	Passes int           `json:"passes"`
	Traits []SharedTrait `json:"traits,omitempty"`

	Shortest string `json:"shortest"`         // the name of the run with the fewest faults before its failure
	Schedule string `json:"schedule"`         // those faults, in words
	Replay   string `json:"replay,omitempty"` // the command that repeats that run; "" if its directory is gone
}

// A SharedTrait is a fault or a setting that all runs of a finding have.
type SharedTrait struct {
	Name      string `json:"name"`
	IsSetting bool   `json:"setting"`
	Passes    int    `json:"passes"` // how many of the runs that passed have it too
	// Significant says that it is so much rarer among the passes that chance is an unlikely reason.
	Significant bool `json:"significant"`
}

// InCommon describes what the runs of the finding share: the significant faults, the significant settings, and the
// other traits. Each text may be "". A single run has nothing in common with any other.
func (f *SweepFinding) InCommon() (faults, settings, others string) {
	if len(f.Runs) < 2 {
		return "", "", ""
	}
	var ofFaults, ofSettings, rest []string
	for _, trait := range f.Traits {
		text := fmt.Sprintf("%s (in %s of %s)", trait.Name, number(trait.Passes), counted(f.Passes, "pass", "passes"))
		switch {
		case !trait.Significant:
			rest = append(rest, trait.Name)
		case trait.IsSetting:
			ofSettings = append(ofSettings, text)
		default:
			ofFaults = append(ofFaults, text)
		}
	}
	switch {
	case rest == nil:
	case f.Passes == 0:
		others = phrase.And(rest) + ", but no run passed to compare with"
	default:
		others = phrase.And(rest) + ", which may be chance"
	}
	return phrase.And(ofFaults), phrase.And(ofSettings), others
}
