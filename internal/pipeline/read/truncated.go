package read

// This file reads the directory of an endless run of the test harness. Such a run keeps only the latest part of
// its history, in compressed segments (package segments), so the beginning may have been dropped. History calls
// readSegments, which returns a history that cannot fail for the lack of that beginning.
//
// Take a linearization of the whole, and cut it after the last dropped operation. What follows is legal from some
// state, and has every operation that was called after the dropped ones had returned. So what is left passes from
// an unknown state, if all earlier calls count as pending. Under a bound on staleness, the reads that may still
// see a state before the cut must count as pending too.

import (
	"errors"
	"fmt"
	"math"
	"path/filepath"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/pipeline/definitions"
	"pinyon/internal/pipeline/errs"
	"pinyon/internal/pipeline/internal/inflight"
	"pinyon/internal/pipeline/segments"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// readSegments reads what is left in the directory of an endless run, and prepares it as described above.
func readSegments(
	o *settings.Options, dir string, how importers.Options,
) (h *history.Raw, imported *importers.Report, err error) {
	// Open joins the segments into one stream, which is then read as standard input. cut says what was dropped:
	// the numbers of Segments and Lines, and the time of the last event (Until).
	var cut segments.Cut
	if how.Stdin, cut, err = segments.Open(dir); err != nil {
		return nil, nil, err
	}
	path := filepath.Join(dir, segments.Pattern)
	if h, imported, err = importers.Load("-", how); err != nil {
		if bad, ok := errors.AsType[*history.Error](err); ok {
			bad.Path = path
		}
		return nil, nil, err
	}
	h.Path = path
	imported.Path = path
	if t := how.Transcript; t != nil {
		t.Files = map[string]*importers.WrittenFile{path: t.Files["-"]}
	}
	imported.Why = "the segments in a Pinyon run directory" // how the format was recognized
	// If no segment was dropped, this is an ordinary history.
	if cut.Segments == 0 {
		return h, imported, nil
	}
	bound, err := boundForTruncated(o, h)
	if err != nil {
		return nil, nil, err
	}
	skew := h.Clock().OutsideSkew()
	if o.ClockError != nil {
		// MaxTime, the greatest time in a history, prevents an overflow.
		skew = min(int64(*o.ClockError), history.MaxTime)
	}
	renumber(h, cut)
	o.SettleTimeouts(&h.Header)
	if t := how.Transcript; t != nil {
		t.Files[path].FirstLine += int(cut.Lines - int64(cut.Carried))
	}
	h.Header.Initial = history.Absent
	h.Header.InitialUnknown = true
	remark.FileReading.Note(&imported.Remarks, fmt.Sprintf("the first %d lines were dropped (see --max-history), "+
		"so this checks only the rest, from an unknown state, "+
		"and counts %d operations at its start as pending",
		cut.Lines, makeDependentsPending(h, cut.Until, skew, bound)))
	// The run dropped the pending updates that were older than this.
	if cut.Expires > 0 {
		remark.FileReading.Note(&imported.Remarks, fmt.Sprintf("the verdict assumes that a pending operation "+
			"takes effect within %v of its call, or never", cut.Expires))
	}
	return h, imported, nil
}

// boundForTruncated returns the level's bound on staleness, or nil for linearizability. It returns an error for
// any option, model or level that needs the beginning of h. That includes a level from a YAML file, which has a
// Text.
func boundForTruncated(o *settings.Options, h *history.Raw) (*history.Lag, error) {
	d, err := o.Resolve(&h.About)
	if err != nil {
		return nil, err
	}
	bound, _ := d.Level.StalenessBound()
	// Set says that the setting is in use. A model NeedsWhole if it cannot judge a part of a history.
	for _, s := range []struct {
		Name string
		Set  bool
	}{
		{Name: "--init", Set: o.Init != history.Absent},
		{Name: "--staleness", Set: o.Staleness},
		{Name: "--level all", Set: o.Level == definitions.AllLevels},
		{Name: "model " + d.Model.Name, Set: d.Model.Traits.NeedsWhole},
		{Name: "level " + d.Level.Name, Set: bound == nil && d.Level.Name != "linearizable" || d.Level.Text() != ""},
	} {
		if s.Set {
			return nil, NeedsBeginningError(filepath.Dir(h.Path), s.Name)
		}
	}
	return bound, nil
}

// NeedsBeginningError says that a model, a level or a flag cannot do without the dropped part of the run in dir.
func NeedsBeginningError(dir, what string) error {
	return errs.Usagef("%s: %s needs the beginning of the history, which was dropped; "+
		"the run's own verdict is in verdict.json and report.html", dir, what)
}

// makeDependentsPending makes the operations pending that may precede, or have seen, a dropped operation, and
// counts them. All dropped operations had returned by until. skew is the greatest difference between two clocks,
// and bound is the bound on staleness or nil.
func makeDependentsPending(h *history.Raw, until, skew int64, bound *history.Lag) (count int) {
	// A "later write" is one that was called after all dropped operations had returned. It replaces the value, and so
	// hides them from reads.
	isLaterWrite := func(i int) bool { return h.Invoke(i) > until+skew && (h.F(i) == "put" || h.F(i) == "write") }
	// By key, in ascending order: when the completed later writes ended.
	laterWriteEnds := map[string][]int64{}
	for i := 0; bound != nil && i < h.Len(); i++ {
		if isLaterWrite(i) && h.Outcome(i) == history.OK {
			laterWriteEnds[h.Key(i)] = append(laterWriteEnds[h.Key(i)], h.Return(i)+skew)
		}
	}
	for _, list := range laterWriteEnds {
		algo.Sort64(list)
	}
	for i := range h.Len() {
		// Operation i becomes pending if it was called by this time.
		pendingUntil := until + skew
		switch later := laterWriteEnds[h.Key(i)]; {
		case bound == nil || isLaterWrite(i):
		// The bound counts from the first later write, and not from until. A bound covers only acknowledged
		// writes, so a read may miss a dropped pending write for any time.
		case bound.Time >= 0 && len(later) > 0:
			pendingUntil = later[0] + min(int64(bound.Time), history.MaxTime)
		// A read may miss bound.Versions writes, but not one more.
		case bound.Time < 0 && int64(len(later)) > bound.Versions:
			pendingUntil = later[bound.Versions]
		default:
			pendingUntil = history.Never
		}
		// A refused compare-and-set may count as a read, under --fail-cas observe.
		if h.Invoke(i) <= pendingUntil && (h.Outcome(i) == history.OK || h.Origins[i].Refused) {
			inflight.Show(h, i)
			count++
		}
	}
	return count
}

// renumber gives the operations the line numbers that they had in the whole history, as in the run's own report.
// cut.Carried lines, such as the calls of pending updates, were carried over from dropped segments. They come
// right after the header, and get 0: no number.
func renumber(h *history.Raw, cut segments.Cut) {
	number := func(line int32) int32 {
		if n := int64(line) - int64(cut.Carried); n > 1 && n+cut.Lines <= math.MaxInt32 {
			return int32(n + cut.Lines)
		}
		return 0
	}
	for i := range h.Origins {
		at := &h.Origins[i]
		at.Line = number(at.Line)
		at.DoneLine = number(at.DoneLine)
	}
}
