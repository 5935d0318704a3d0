package anomaly

// This file lets reports write operations, durations and names as the explanations do.

import (
	"time"

	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Brief is Text in at most n characters. It drops empty fields, and keeps the element
// in question, or else the place where the operation differs from the others.
func (op *Op) Brief(n int) string {
	if op.text.Whole == "" {
		return wording.PlainExcerpt(op.Text).ShortenTo(n)
	}
	if op.mayDropQuotes {
		return op.text.WithoutQuotes().ShortenTo(n)
	}
	return op.text.ShortenTo(n)
}

// Quoted returns the text of the operation for a sentence: shortened, and in quotes.
func (op Op) Quoted() string {
	op.mayDropQuotes = false
	return wording.Quote(op.Brief(wording.MaxQuoted))
}

// Duration writes nanoseconds with two or three digits: "78 us", "5.1 ms".
func Duration(ns int64) string { return phrase.Duration(ns) }

// ExactDuration is Duration with all its digits: "20.5 ms".
func ExactDuration(d time.Duration) string { return wording.ExactDuration(d) }

// BoundText writes a bound on the lag behind a key: "20 ms and 3 versions".
func BoundText(b history.Lag) string { return wording.BoundText(b) }

// Client writes the name of a process: "p3" for a number, else the name.
func Client(process string) string { return wording.Client(process) }

// Clip makes s readable (see history.Readable) and shortens it to n characters, at
// least 5. It keeps both ends, since long values often differ only in their last element.
func Clip(s string, n int) string { return wording.Clip(s, n) }

// Places says where to find each operation: by its line, or by its id if lines do
// not tell them apart.
func Places(ops []Op) []string {
	return story.Places(algo.Map(ops, func(op Op) story.Op {
		return story.Op{ID: op.ID, File: op.File, Line: op.Line, Node: op.Node}
	}))
}
