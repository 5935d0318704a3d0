package table

// This file decides whether a condition on a version is the same as one on the value of that version. It is unless the
// value was also stored under another version, which would then satisfy the condition too.

import (
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/algo"
)

// storedValue is what a log shows of one value of one key.
type storedValue struct {
	writes   int      // those that may have stored it
	shown    int      // those of them that show their version
	versions []string // up to two of those that rows show with it
	// kept has the version of each successful write that shows the very one which it expected.
	kept []string
	// firstWrite is the earliest call of a write, and firstRead the earliest return of a read, or history.Never.
	firstWrite, firstRead int64
	firstReadCall         int64 // history.Never if there is no read, and math.MinInt64 if a read has no time
	isStatedInitial       bool
	// doubt is the error about the first condition that relies on the value, for the case that it is ambiguous.
	doubt error
}

func newVersionedValues(r *tableReader) versionedValues {
	v := versionedValues{
		values: map[keyAnd][]history.Value{}, stored: map[keyAnd]*storedValue{}, initialOf: map[string]history.Value{},
		overwritten: map[string]int64{}, areReadsFresh: r.opts.ReadsAreFresh,
		initial: r.opts.Initial.FoldNumbers(), isInitialUnknown: r.opts.InitialIsUnknown,
		areHashes: r.m.choices["versions"] == "hashes",
	}
	members, _ := v.initial.Members()
	for _, m := range members {
		v.initialOf[ingest.FName(m.Key)] = m.Value
	}
	return v
}

// isAmbiguous reports whether a value of the key may have had several versions.
func (v *versionedValues) isAmbiguous(key string, s *storedValue) bool {
	// The initial value counts as stored once more. If another one is stated, a single sign has more ordinary causes,
	// such as a clock that is off, or a version that rose without a logged write.
	isReadEarly := s.firstRead < s.firstWrite && s.firstWrite != history.Never
	isInitial := s.isStatedInitial || isReadEarly && len(s.versions) > 1
	if v.isInitialUnknown {
		overwritten, isOverwritten := v.overwritten[key]
		isReadTooLate := v.areReadsFresh && isOverwritten && overwritten < s.firstReadCall
		isInitial = isReadEarly || len(s.versions) > 1 || !isReadTooLate
	}
	shown := s.shown
	// A write in s.kept counts only if the versions behave like hashes, and other writes log their new version.
	if len(s.versions) == 1 && v.cameBack && !v.areNoHashes && v.showsNewVersions() {
		shown += algo.Count(s.kept, func(version string) bool { return version == s.versions[0] })
	}
	allGetOne := len(s.versions) == 1 && (shown == s.writes || v.areHashes)
	return s.writes+algo.OneIf(isInitial) > 1 && !allGetOne
}

// showsNewVersions reports whether some write shows another version than the one that it expected. A condition that
// names no version, such as null or -1, does not count, and is dropped so that it is looked at only once.
func (v *versionedValues) showsNewVersions() bool {
	for len(v.replaced) > 0 && v.values[v.replaced[0]] == nil {
		v.replaced = v.replaced[1:]
	}
	return len(v.replaced) > 0
}

// versionsOf returns what the file of a report has shown of versions, which is nothing unless it was read with version=.
func versionsOf(report *ingest.Report) *versionedValues {
	if v, ok := report.Versions.(*versionedValues); ok {
		return v
	}
	return &versionedValues{}
}

// CheckVersions returns an error if a condition in one of several tables is ambiguous, given the rows of all.
func CheckVersions(reports []*ingest.Report) error {
	sums := map[keyAnd]*storedValue{}
	for _, report := range reports {
		for of, s := range versionsOf(report).stored {
			if sum := sums[of]; sum != nil {
				sum.writes += s.writes
				sum.shown += s.shown
				sum.kept = slices.Concat(sum.kept, s.kept)
				sum.versions = algo.AppendNew(slices.Clip(sum.versions), s.versions...)
				sum.firstWrite = min(sum.firstWrite, s.firstWrite)
				sum.firstRead = min(sum.firstRead, s.firstRead)
				sum.firstReadCall = min(sum.firstReadCall, s.firstReadCall)
			} else {
				sums[of] = new(*s)
			}
		}
	}
	for _, report := range reports {
		own := versionsOf(report)
		if i := slices.IndexFunc(own.relied, func(of keyAnd) bool { return own.isAmbiguous(of.key, sums[of]) }); i >= 0 {
			return own.stored[own.relied[i]].doubt
		}
	}
	return nil
}

// noteCall adds a read or a write of a value of the key. Errors in its times are reported when the row is read.
func (d *deriver) noteCall(key string, s *storedValue, row *tableRow, isWrite bool) {
	called, hasCall, _ := d.time(row, "invoke")
	returned, hasReturn, _ := d.time(row, "return")
	took, hasLatency, _ := d.time(row, "took")
	if !hasCall && hasReturn && hasLatency {
		called, hasCall = returned-took, true
	} else if !hasReturn && hasCall && hasLatency {
		returned, hasReturn = called+took, true
	}
	returned += d.opts.ClockError
	if !isWrite {
		if !hasCall {
			called = math.MinInt64
		}
		s.firstReadCall = min(s.firstReadCall, called)
		if hasReturn {
			s.firstRead = min(s.firstRead, returned)
		}
		return
	}
	s.writes++
	if hasCall {
		s.firstWrite = min(s.firstWrite, called)
	}
	if earlier, has := d.versions.overwritten[key]; hasReturn && d.isAnswered(row) && (!has || returned < earlier) {
		d.versions.overwritten[key] = returned
	}
}
