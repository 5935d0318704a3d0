package ingest

import (
	"context"
	"io"

	"pinyon/engine/history"
)

// Options says how to read a file; the zero value detects everything.
type Options struct {
	Format string    // a name of importers.Formats; "": detect
	Keyed  string    // "yes" or "no": whether event values are [key value]; "" or "auto": detect
	Order  string    // "file" or "time": which clock decides; "": the format's default
	Map    string    // the columns of a table, or op.NAME for any format; see table.MappingText
	Strict bool      // refuse a process that goes on after an operation without an answer
	Async  bool      // pair the events of a process with several calls in flight; see also history.SplitAsync
	Stdin  io.Reader // what the path "-" reads
	// Content, if set, is read in place of the file at the path.
	Content io.Reader

	ClockError  int64           // how far a client's clock may step back in a table, in ns; not copied to the header
	MaxUnpacked int64           // what a gzip file may unpack to, in bytes; 0: importers.DefaultUnpacked
	Context     context.Context // ends reading early, with its error; nil: nothing does
	Watches     bool            // also read the watches of an etcd report, for the model watch
	Statements  bool            // a table with select, begin or commit rows is a log of statements, even without txn=

	// Transactional says that the model takes only transactions, so any statement makes a table a log of statements.
	Transactional bool
	// Model is the name of the built-in model that was chosen, if any. The SQL statements of a table become
	// operations of kv or versioned-kv if it is one of those.
	Model string
	// Initial is the stated value of every key at the start, or an object with that of each.
	Initial          history.Value
	InitialIsUnknown bool
	// ReadsAreFresh says that the history will be checked for linearizability, under ClockError.
	ReadsAreFresh bool
	// EqualNumbers says that CSV cells such as 1.5 and 1.50 are one number. Otherwise they are never confused.
	EqualNumbers bool
	// Vocabulary describes the operations of the model that was chosen. It may be nil.
	Vocabulary Vocabulary
	// MeasuresTime says that the verdict depends on lengths of time, as with a staleness bound or a clock error.
	// The unit of a table's times then matters.
	MeasuresTime bool
	// StrictKeys refuses a key that stands for several keys in every format, and not only in tables. It also
	// refuses a part of a joined key that no row has. A stored proof may be about either.
	StrictKeys bool
	// IgnoresNamedUnits accepts a time in another unit than the name of its column says. A stored proof may be about one.
	IgnoresNamedUnits bool
	// KeepsTable asks for Report.Table, because the file cannot be read again.
	KeepsTable bool
	// ExactTimes takes the times of a table as they are, however coarse they look; see Report.Resolution.
	ExactTimes bool
	// ClockErrorIsTotal says that ClockError includes Report.Resolution, as the clock error of a proof does.
	ClockErrorIsTotal bool
	// IsIgnored, if set, reports whether the caller will leave out the operations with a name.
	IsIgnored func(f string) bool
	// Transcript, if set, gets the text of the file, and how the columns of a table were used.
	Transcript *Transcript

	Batch  int32 // for tests; 0: batchSize
	window int   // for tests; 0: windowSize
}
