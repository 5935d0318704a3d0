package importers

// This file gives callers the names of package ingest that they need. Those are declared there because the readers in
// this package and in package table both use them.

import (
	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/spec"
)

type (
	// Options says how to read a file; the zero value detects everything.
	Options = ingest.Options
	// Vocabulary describes the operations of a model, for Options.Vocabulary.
	Vocabulary = ingest.Vocabulary
	// Operation describes one operation of a model.
	Operation = ingest.Operation
	// Transcript collects the files that Load reads, if it is given as Options.Transcript.
	Transcript = ingest.Transcript
	// WrittenFile is one file of a Transcript.
	WrittenFile = ingest.WrittenFile
	// Report says what an import found, decided, skipped and dropped.
	Report = ingest.Report
)

// CallValue and a dot start the names of the hints that hold the fields in the value of a read's call.
const CallValue = ingest.CallValue

// These kinds tell apart the remarks of a Report that share a code.
var (
	TimeOrigin       = ingest.TimeOrigin       // gives Header.TimeOrigin
	RenamedProcesses = ingest.RenamedProcesses // tells of Report.Renamed
)

// IsUnmatched reports whether a remark tells of a part of the mapping that matches nothing in the file.
func IsUnmatched(r spec.Remark) bool { return ingest.IsUnmatched(r) }

// ParseEDN reads the one EDN value that text holds.
func ParseEDN(text string) (history.Value, error) { return ingest.ParseEDN(text) }
