package harness

// This file has the public names of package internal/shrink.

import (
	"fmt"

	"pinyon/faultnet"
	"pinyon/harness/internal/shrink"
	"pinyon/internal/phrase"
)

// Shrunk is a reduced schedule, and how reliably it causes a violation.
type Shrunk struct {
	Schedule faultnet.Schedule

	Violations int // how many of the Runs had a violation
	// Runs counts fresh runs. The runs that chose the schedule would overstate its reliability.
	Runs int
}

func (s Shrunk) String() string {
	if s.Runs == 0 {
		return DescribeFaults(s.Schedule) + ", not measured"
	}
	return fmt.Sprintf("%s, %d of %s", DescribeFaults(s.Schedule), s.Violations, phrase.Count(s.Runs, "run"))
}

// Shrink reduces a schedule that caused a violation. violates does one run, and
// need not be deterministic. Shrink first drops faults, as long as two of three runs
// still have a violation. It then shortens the run and each fault, which is worth less
// and so requires three of three. After an error it returns its best result so far.
func Shrink(s faultnet.Schedule, violates func(faultnet.Schedule) (bool, error)) (Shrunk, error) {
	result, err := shrink.Schedule(s, violates)
	return Shrunk(result), err
}

// DescribeFaults summarizes a schedule, such as "2 kills and 1 partition of 640ms".
func DescribeFaults(s faultnet.Schedule) string { return shrink.Describe(s) }
