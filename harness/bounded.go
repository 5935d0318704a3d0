package harness

import (
	"fmt"
	"slices"

	"pinyon/harness/internal/nemesis"
)

// This file keeps the memory of a continuous run bounded. Such a run may last for days, so it keeps only the latest
// part of the evidence of its faults.

// maxEvidence is how many faults a continuous run keeps with their evidence.
const maxEvidence = 100

// faultLog has the evidence of the latest faults, and the counts of all faults.
type faultLog struct {
	latest []Evidence
	counts []FaultCount // by kind of fault
	total  int          // the number of faults
	// inside counts the operations that succeeded during any fault. It is nil if no fault was applied.
	inside *nemesis.Inside
}

// add takes the evidence of one round of faults; a continuous run carries out one such schedule after another. Faults
// that the end of the run kept from starting (their error is nemesis.TooLate) are not counted as planned, except in the first
// round: a run that asked for faults and had none must be vacuous.
func (l *faultLog) add(list []Evidence) {
	if l.total > 0 {
		list = slices.DeleteFunc(list, func(e Evidence) bool { return e.Error == nemesis.TooLate })
	}
	l.inside = addInside(l.inside, list)
	l.counts = countFaults(list, l.counts...)
	l.total += len(list)
	l.latest = append(l.latest, list...)
	l.latest = slices.Delete(l.latest, 0, max(0, len(l.latest)-maxEvidence))
}

// fill copies the evidence and the counts into a run's summary.
func (l *faultLog) fill(sum *Summary) {
	sum.Evidence = l.latest
	sum.Faults = l.counts
	sum.inside = l.inside
	if l.total > len(l.latest) {
		sum.Notices = append(sum.Notices,
			fmt.Sprintf("faults.jsonl has the latest %d of %d faults", len(l.latest), l.total))
	}
}
