package ingest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/formatrules"
	"pinyon/internal/phrase"
	"pinyon/internal/redact"
	"pinyon/internal/remark"
)

// Report says what an import found, decided, skipped and dropped.
type Report struct {
	// IgnoredEvents has the names of the events without a call that Options.IsIgnored made notes of.
	IgnoredEvents []string
	// FieldsOfCompletions has the extra fields of Jepsen's events that some completion adds to its call, or changes.
	FieldsOfCompletions map[string]bool
	// Table is the text of a table, if Options.KeepsTable asks for it.
	Table string

	Path, Format, Why string            // Path: the file that was read; Why: what told the format
	Defaults          formatrules.Rules // the rules that the format implies
	Order             history.OrderBy   // the clock that decides: times or lines
	Timed             bool              // the operations carry recorded times, not positions in the file
	Keyed             bool              // the values were [key value]
	OK, Fail, Info    int               // operations by outcome
	Keys, Processes   int               // how many
	Notes             int               // lines of processes that are no clients
	Inversions        int               // how often an event's time is before that of the event above it
	FirstInversion    int32             // the line of the first
	Skipped           int               // lines that are no operations
	SkippedFirst      []string          // the first three, with their numbers
	Renamed           []string          // new names of processes that went on after an Info
	Dropped           map[string]int    // fields that no hint can hold, and how often
	Results           string            // what results.edn beside a Jepsen history says; "": there is none
	Remarks           spec.Remarks      // what a person should know
	UnreadWatches     int               // watch.json files of an etcd report, see Options.Watches
	UnfinishedReads   []int             // in a log of statements: the lines of answered reads in pending transactions
	AbortedReads      int               // in a log of statements: how many answered reads are in failed transactions
	RowCounts         bool              // SQL statements became operations of kv, so their results are row counts
	BareTime          BareTime          // about a table whose times have no unit
	Resolution        int64             // in ns, of a table's timestamps if they are too coarse for its latencies; also in Header.ClockError
	Versions          any               // belongs to the reader of tables; see table.CheckVersions
}

// BareTime is the first time in a table that is a plain number without a unit, and was read as nanoseconds. It is zero
// if there is none, or if the log shows that the unit is right.
type BareTime struct {
	Text     string
	Line     int
	UnixUnit string // s, ms or us, if all such numbers are Unix times of our days in that unit
	// IsBesideUnits says that the calls or the latencies do have a unit. The unit then decides which operations
	// overlap.
	IsBesideUnits bool
}

// These kinds tell apart the remarks of an import that share a code.
var (
	// TimeOrigin gives Header.TimeOrigin, and RenamedProcesses tells of Report.Renamed.
	TimeOrigin       = remark.FileReading.About("time origin")
	RenamedProcesses = remark.FileReading.About("renamed processes")

	// A reading of the columns can cause a false violation, hide a real one, or do either.
	mayAccuse   = remark.ColumnGuessed.About("violations")
	mayHide     = remark.ColumnGuessed.About("passes")
	mayDoEither = remark.ColumnGuessed.About("any verdict")

	// A part of the mapping that matches nothing is harmless, can hide a violation, or can change either verdict.
	UnmatchedHarmless  = remark.FileReading.About("unmatched mapping")
	UnmatchedMayHide   = remark.ColumnGuessed.About("unmatched mapping, passes")
	unmatchedEitherWay = remark.ColumnGuessed.About("unmatched mapping, any verdict")
)

// briefs has the Brief of each warning of an import, by its code.
var briefs = map[string]string{
	remark.ColumnGuessed.Code: "the way the table was read can hide a violation",
	remark.CoarseTimes.Code:   "the times are too coarse to order nearby calls",
	remark.LinesSkipped.Code:  "some text that may be an operation was left out",
	remark.TitleSkipped.Code:  "the text above the header was left out",
}

// IsUnmatched reports whether a remark tells of a part of the mapping that matches nothing in the file.
func IsUnmatched(r spec.Remark) bool {
	return UnmatchedHarmless.Is(r) || UnmatchedMayHide.Is(r) || unmatchedEitherWay.Is(r)
}

// Doubts returns the warnings of one kind that bear on a verdict.
func (r *Report) Doubts(kind remark.Kind, verdict spec.Kind) spec.Remarks {
	return algo.Filter(r.Remarks, func(w spec.Remark) bool {
		isHarmless := mayAccuse.Is(w)
		if verdict == spec.Violation {
			isHarmless = mayHide.Is(w) || UnmatchedMayHide.Is(w)
		}
		return kind.Is(w) && kind.Verdicts.Include(verdict) && !isHarmless
	})
}

// Notices returns all remarks as notices, which is how they are shown beside a verdict that they do not bear on.
func (r *Report) Notices() spec.Remarks {
	return algo.Map(r.Remarks, func(one spec.Remark) spec.Remark {
		return spec.Remark{Code: remark.FileReading.Code, Weight: spec.Notice, Text: one.Text}
	})
}

// Add adds a remark. Its text may quote the file, so any secrets in it are masked.
func (r *Report) Add(kind remark.Kind, format string, args ...any) {
	r.Remarks.AddRemarks(kind.Warning(briefs[kind.Code], redact.Strict(fmt.Sprintf(format, args...))))
}

// Warn adds a remark that only informs.
func (r *Report) Warn(format string, args ...any) { r.Add(remark.FileReading, format, args...) }

// WarnMayAccuse warns of an interpretation that can cause a false violation.
func (r *Report) WarnMayAccuse(format string, args ...any) { r.Add(mayAccuse, format, args...) }

// WarnMayHide warns of an interpretation that can hide a violation.
func (r *Report) WarnMayHide(format string, args ...any) { r.Add(mayHide, format, args...) }

// WarnEitherWay warns of an interpretation that can hide a violation, or cause a false one.
func (r *Report) WarnEitherWay(format string, args ...any) { r.Add(mayDoEither, format, args...) }

// WarnUnmatched warns of a part of the mapping that matches nothing, where that can change either verdict.
func (r *Report) WarnUnmatched(format string, args ...any) {
	r.Add(unmatchedEitherWay, format, args...)
}

// WarnOfLeftOut warns of lines, if there are any, that were left out although nothing says what they are.
func (r *Report) WarnOfLeftOut(kind remark.Kind, what string, lines []int32) {
	if lines == nil {
		return
	}
	where := "line " + phrase.Some(algo.Map(lines, func(line int32) string { return fmt.Sprint(line) }))
	if len(lines) > 1 {
		where = strings.Replace(where, "line", "lines", 1)
	}
	r.Add(kind, "%s; make sure that this omits no operation (%s)", what, where)
}

// Skip counts a line that is no operation, and keeps the first three without their secrets.
func (r *Report) Skip(line int32, text string) {
	if r.Skipped++; r.Skipped <= 3 {
		const most = 120
		text = redact.Recorded(strings.ToValidUTF8(text, "\uFFFD")) // before it is cut, which could split a URL
		if short := []rune(text); len(short) > most {
			text = string(short[:most]) + "..."
		}
		r.SkippedFirst = append(r.SkippedFirst, fmt.Sprintf("line %d: %s", line, text))
	}
}

func (r *Report) warnRenamed() {
	if n := len(r.Renamed); n > 0 {
		r.Add(RenamedProcesses, "a process continued after a pending operation (%s), and counts as a new process from "+
			"then on (%s); its session goes on only with --sessions client", phrase.Count(n, "time"), First(r.Renamed))
	}
}

// First lists at most three names.
func First(names []string) string {
	if len(names) > 3 {
		return strings.Join(names[:3], ", ") + ", ..."
	}
	return strings.Join(names, ", ")
}

// Count fills in what the history itself tells.
func (r *Report) Count(h *history.Raw) {
	processes := make([]bool, len(h.Processes))
	startsAtOrigin := false // a header may state any origin
	for i := range h.Len() {
		startsAtOrigin = startsAtOrigin || h.Invoke(i) == 0
		switch h.Outcome(i) {
		case history.OK:
			r.OK++
		case history.Fail:
			r.Fail++
		case history.Info:
			r.Info++
		}
		if p := h.Process(i); !processes[p] {
			processes[p] = true
			r.Processes++
		}
	}
	r.Keys, r.Notes = h.KeyCount(), len(h.Notes)
	if origin := h.Header.TimeOrigin; origin != 0 && startsAtOrigin {
		r.Add(TimeOrigin, "times are counted from the first invocation, which is at %d", origin)
	}
	if r.Inversions > 0 {
		r.Warn("times run backwards %s, first at line %d; using the order of %s", phrase.Count(int(r.Inversions), "time"), r.FirstInversion, trusted(r.Order))
	}
}

func trusted(o history.OrderBy) string {
	if o == history.ByLine {
		return "the lines"
	}
	return "the times"
}

// Lines returns the report as people read it.
func (r *Report) Lines() []string {
	lines := []string{
		fmt.Sprintf("%s: %s (%s)", r.Path, r.Format, r.Why),
		fmt.Sprintf("%d operations: %d ok, %d fail, %d info; keys %d, processes %d, notes %d",
			r.OK+r.Fail+r.Info, r.OK, r.Fail, r.Info, r.Keys, r.Processes, r.Notes),
		fmt.Sprintf(
			"events follow the order of %s; by default nil reads are %s, a failed cas is %s, the initial value is %s",
			trusted(r.Order), r.Defaults.NilRead, map[string]string{"drop": "dropped", "observe": "an observation"}[r.Defaults.FailCas], cmp.Or(r.Defaults.Initial.Text(), "the model's")),
	}
	if r.Keyed {
		lines = append(lines, "values are [key value]")
	}
	if r.Skipped > 0 {
		lines = append(lines, phrase.Counted(r.Skipped, "line was not read as an operation:", "lines were not read as operations:"))
		lines = append(lines, phrase.Each(r.SkippedFirst, func(s string) string { return "  " + s })...)
	}
	if len(r.Dropped) > 0 {
		fields := phrase.Each(algo.SortedKeys(r.Dropped), func(name string) string { return name + " (" + phrase.Count(r.Dropped[name], "time") + ")" })
		lines = append(lines, "dropped fields (not usable as hints): "+strings.Join(algo.Sorted(fields), ", "))
	}
	if r.Results != "" {
		lines = append(lines, r.Results)
	}
	return append(lines, phrase.Each(r.Remarks.Texts(), func(w string) string { return "warning: " + w })...)
}

// ValidPrefix starts Report.Results if results.edn has a verdict.
const ValidPrefix = "results.edn: :valid? "

// Disputes reports whether results.edn has the opposite of a verdict. If it does not
// say true or false, it disputes nothing.
func (r *Report) Disputes(valid bool) bool {
	said, _, _ := strings.Cut(r.Results, " (")
	return said == ValidPrefix+strconv.FormatBool(!valid)
}

// RefuseLineOrder: where lines may stand in any order, or hold both ends of an
// operation, their order says nothing of real time.
func RefuseLineOrder(src *Source, rep *Report) error {
	if rep.Order == history.ByLine {
		return &history.Error{Path: src.Path, Msg: "the format " + src.Format + " cannot be ordered by file: its lines are not in event order"}
	}
	return nil
}
