package ingest

// This file keeps what a history no longer shows once it has been read: the text of its files, and how the columns of
// a table were used. A dry run prints that beside the decoded operations. An ordinary check keeps no transcript, so
// nothing here is on its path.

import (
	"strings"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/redact"
)

// Transcript collects the files that Load reads, if it is given as Options.Transcript. The zero value is ready for use.
type Transcript struct {
	// Files has the files by the path that their operations have.
	Files map[string]*WrittenFile

	describeTable func(*WrittenFile) // for the file that is being read; nil if that is no table
}

// WrittenFile is one file of a Transcript.
type WrittenFile struct {
	// FirstLine is the number by which the operations refer to the first line. It is 1 unless the caller has
	// renumbered them.
	FirstLine int

	// The remaining fields are set only for a table.

	Mapping       string   // the columns, as --map assigns them
	UnusedColumns []string // the columns, or fields of JSON, that the mapping does not name
	// UnusedFor has the columns that the mapping names only for some operations, with the other operations that fill
	// them.
	UnusedFor map[string][]string
	// TimeUnit is the unit of the times, or 0 if they are no plain numbers. TimeForm then says what they are, such as
	// "a date with a zone".
	TimeUnit        time.Duration
	TimeUnitAssumed bool // the mapping gives no unit
	TimeForm        string
	// Rows has the rows by their line.
	Rows map[int32]WrittenRow
	// Statements has the lines of each transaction of a log of statements, by the first of them.
	Statements map[int32][]int32

	lines []string
}

// WrittenRow is the cells of a row that say what was called and how it ended.
type WrittenRow struct {
	Name, Status string
	Result       history.Value
}

// Line returns the text of line n without secrets, or "" if there is no such line.
func (f *WrittenFile) Line(n int) string {
	if at := n - f.FirstLine; at >= 0 && at < len(f.lines) {
		return redact.Recorded(strings.TrimSuffix(f.lines[at], "\r"))
	}
	return ""
}

// ReplaceLine replaces the text of line n, as when it has a secret that Line would not recognize.
func (f *WrittenFile) ReplaceLine(n int, text string) { f.lines[n-f.FirstLine] = text }

// NoteTable says that the file being read is a table. When it is added, describe fills in the fields for tables. t may
// be nil.
func (t *Transcript) NoteTable(describe func(*WrittenFile)) {
	if t != nil {
		t.describeTable = describe
	}
}

// Add adds the file of src, which has been read. t may be nil.
func (t *Transcript) Add(src *Source) {
	if t == nil {
		return
	}
	f := &WrittenFile{FirstLine: 1, lines: strings.Split(src.Text, "\n")}
	if t.describeTable != nil {
		t.describeTable(f)
	}
	t.describeTable = nil
	if t.Files == nil {
		t.Files = map[string]*WrittenFile{}
	}
	t.Files[src.Path] = f
}
