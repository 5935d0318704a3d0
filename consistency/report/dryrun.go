package report

// This file declares the result of a dry run, which says how a history was understood and has no verdict. The types
// are also its JSON form.

import "io"

// DryRun is how one history was understood. After an error, it has what was understood until then.
type DryRun struct {
	Path string `json:"path"`

	Format       string `json:"format,omitempty"`
	FormatReason string `json:"format_reason,omitempty"` // how the format was recognized
	Mapping      string `json:"mapping,omitempty"`       // of the columns of a table

	Model          string `json:"model,omitempty"`
	ModelSource    string `json:"model_source,omitempty"` // "flag", "file" or "inferred"
	IsAnalysis     bool   `json:"analysis,omitempty"`
	Level          string `json:"level,omitempty"` // "" for an analysis
	LevelIsAssumed bool   `json:"level_assumed,omitempty"`

	Time    *DryRunTime    `json:"time,omitempty"`
	Oracles []DryRunOracle `json:"oracles"`
	// Assumptions are the rules for reading the history, such as its initial value, in words.
	Assumptions []string `json:"assumptions"`

	Operations int `json:"operations"`
	Processes  int `json:"processes"`
	Keys       int `json:"keys"`
	// Kinds are grouped by name. Names, and the kinds of one name, are in the order of their first appearance.
	Kinds []OperationKind `json:"kinds"`

	Unused   []Unused `json:"unused"`
	Notices  []string `json:"notices"`
	Warnings []string `json:"warnings"`
	// These have the code of each notice and of each warning.
	NoticeCodes  []string `json:"notice_codes,omitempty"`
	WarningCodes []string `json:"warning_codes,omitempty"`

	Err     error `json:"-"`
	ErrCode int   `json:"-"` // the exit status for Err
}

// DryRunTime says how the times of a history were read.
type DryRunTime struct {
	// Unit is "ns", "us", "ms" or "s". It is "" if the times are no plain numbers, or do not give real time.
	Unit      string `json:"unit,omitempty"`
	IsAssumed bool   `json:"assumed"` // neither the user nor the format gives the unit
	SpanNS    int64  `json:"span_ns"` // from the first event to the last; 0 without real time
	Text      string `json:"text"`    // all of this in words
}

// DryRunOracle is an oracle that the check would use.
type DryRunOracle struct {
	Name    string   `json:"name"`
	Hints   []string `json:"hints"`   // those of its hints that the history has
	Ordered int      `json:"ordered"` // the number of operations on which it finds a hint that it can use
}

// OperationKind is the operations that have the same name, were answered alike, and mean the same to the model.
type OperationKind struct {
	Name  string `json:"name"`
	Model string `json:"model,omitempty"` // set if the history has several
	// Answer describes what the operations have in common, such as `returned "OK"`. A transaction is counted once
	// for each kind of step that it has.
	Answer string `json:"answer"`
	Count  int    `json:"count"`
	// Effect is what Pinyon takes the answer to mean: "succeeded", "completed", "read", "found-nothing", "refused",
	// "no-change", "unchecked", "pending" or "failed". It is "" for a completed operation that was not decoded.
	// Meaning says the same in a sentence.
	Effect  string `json:"effect"`
	Meaning string `json:"meaning"`

	// The rest is about one example.

	File    string        `json:"file,omitempty"` // set if the history was merged from several
	Written []WrittenLine `json:"written"`
	Key     string        `json:"key,omitempty"`
	Decoded string        `json:"decoded,omitempty"` // the operation as the model writes it; "" if it is left out
}

// WrittenLine is a line of a history file. A Number of 0 means that the operation has no lines of its own. Text is then
// the operation as it was imported.
type WrittenLine struct {
	Number int    `json:"line"`
	Text   string `json:"text"`
}

// Unused is a part of a history that no verdict would depend on.
type Unused struct {
	// What is "columns", "fields", "hints", "lines", "notes", "operations" or "results".
	What  string   `json:"what"`
	Names []string `json:"names,omitempty"`
	Text  string   `json:"text"`
}

// DryRunJSON writes dry runs as one JSON document.
func DryRunJSON(w io.Writer, runs []*DryRun) error {
	type file struct {
		*DryRun
		Error *errorReport `json:"error,omitempty"`
	}
	files := []file{}
	for _, run := range runs {
		f := file{DryRun: run}
		if run.Err != nil {
			f.Error = errorOf(run.Err, run.ErrCode)
		}
		files = append(files, f)
	}
	return writeJSON(w, struct {
		Version int    `json:"version"`
		DryRun  bool   `json:"dry_run"`
		Files   []file `json:"files"`
	}{Version, true, files})
}
