package importers

// This file decides whether a condition on a version is the same as one on the value of that version. It is unless the
// value was also stored under another version, which would then satisfy the condition too.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// storedValue is what a log shows of one value of one key.
type storedValue struct {
	writes   int      // those that may have stored it
	shown    int      // those of them that show their version
	versions []string // up to two of those that rows show with it
	// firstWrite is the earliest call of a write, and firstRead the earliest return of a read, or history.Never.
	firstWrite, firstRead int64
	isStatedInitial       bool
	// doubt is the error about the first condition that relies on the value, for the case that it is ambiguous.
	doubt error
}

// isAmbiguous reports whether the value may have had several versions. areHashes is the user's word that all writes
// of one value get one version.
func (s *storedValue) isAmbiguous(areHashes bool) bool {
	isInitial := s.isStatedInitial || s.firstRead < s.firstWrite && s.firstWrite != history.Never
	allGetOne := len(s.versions) == 1 && (s.shown == s.writes || areHashes)
	return s.writes+algo.OneIf(isInitial) > 1 && !allGetOne
}

// CheckVersions returns an error if a condition in one of several tables is ambiguous, given the rows of all.
func CheckVersions(reports []*Report) error {
	for _, own := range reports {
		for _, of := range own.versions.relied {
			all := *own.versions.stored[of]
			for _, report := range reports {
				if other := report.versions.stored[of]; other != nil && report != own {
					all.writes += other.writes
					all.shown += other.shown
					all.versions = algo.AppendNew(slices.Clip(all.versions), other.versions...)
					all.firstWrite = min(all.firstWrite, other.firstWrite)
					all.firstRead = min(all.firstRead, other.firstRead)
				}
			}
			if all.isAmbiguous(own.versions.areHashes) {
				return all.doubt
			}
		}
	}
	return nil
}

// noteCall adds a read or a write of the value. Errors in its times are reported when the row is read.
func (d *deriver) noteCall(s *storedValue, row *tableRow, isWrite bool) {
	called, hasCall, _ := d.time(row, "invoke")
	returned, hasReturn, _ := d.time(row, "return")
	took, hasLatency, _ := d.time(row, "took")
	s.writes += algo.OneIf(isWrite)
	if isWrite && hasCall {
		s.firstWrite = min(s.firstWrite, called)
	} else if !isWrite && (hasReturn || hasCall && hasLatency) {
		s.firstRead = min(s.firstRead, cmp.Or(returned, called+took))
	}
}
