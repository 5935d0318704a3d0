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

func newVersionedValues(r *tableReader) versionedValues {
	v := versionedValues{
		values: map[keyAnd][]history.Value{}, stored: map[keyAnd]*storedValue{}, initialOf: map[string]history.Value{},
		initial: r.opts.Initial.FoldNumbers(), isInitialUnknown: r.opts.InitialIsUnknown,
		areHashes: r.m.choices["versions"] == "hashes",
	}
	members, _ := v.initial.Members()
	for _, m := range members {
		v.initialOf[fName(m.Key)] = m.Value
	}
	return v
}

// isAmbiguous reports whether a value may have had several versions.
func (v *versionedValues) isAmbiguous(s *storedValue) bool {
	// The initial value counts as stored once more. Each sign of it alone has ordinary causes too, such as a clock that
	// is off, or a version that rose without a logged write.
	isReadEarly := s.firstRead < s.firstWrite && s.firstWrite != history.Never
	signs := algo.OneIf(v.isInitialUnknown) + algo.OneIf(isReadEarly) + algo.OneIf(len(s.versions) > 1)
	isInitial := s.isStatedInitial || signs > 1
	allGetOne := len(s.versions) == 1 && (s.shown == s.writes || v.areHashes)
	return s.writes+algo.OneIf(isInitial) > 1 && !allGetOne
}

// CheckVersions returns an error if a condition in one of several tables is ambiguous, given the rows of all.
func CheckVersions(reports []*Report) error {
	sums := map[keyAnd]*storedValue{}
	for _, report := range reports {
		for of, s := range report.versions.stored {
			if sum := sums[of]; sum != nil {
				sum.writes += s.writes
				sum.shown += s.shown
				sum.versions = algo.AppendNew(slices.Clip(sum.versions), s.versions...)
				sum.firstWrite = min(sum.firstWrite, s.firstWrite)
				sum.firstRead = min(sum.firstRead, s.firstRead)
			} else {
				sums[of] = new(*s)
			}
		}
	}
	for _, report := range reports {
		own := &report.versions
		if i := slices.IndexFunc(own.relied, func(of keyAnd) bool { return own.isAmbiguous(sums[of]) }); i >= 0 {
			return own.stored[own.relied[i]].doubt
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
	if !hasCall {
		called = returned - took
	}
	if isWrite && (hasCall || hasReturn && hasLatency) {
		s.firstWrite = min(s.firstWrite, called)
	} else if !isWrite && (hasReturn || hasCall && hasLatency) {
		s.firstRead = min(s.firstRead, cmp.Or(returned, called+took)+d.opts.ClockError)
	}
}
