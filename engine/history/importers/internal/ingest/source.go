package ingest

import (
	"context"
	"fmt"
	"io"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// Source is the text of a file, with positions in it.
type Source struct {
	Path, Text, Format string
	Member             string   // of the archive that Path is; "" where it is none
	Parts              []string // the files of an etcd report, in place of Text
	Ctx                context.Context
	window             *window // nil: Text is the whole file

	Ops        map[string]string // op.NAME of the mapping, until a reader has applied them
	MatchedOps map[string]bool   // the names in op.NAME that some operation has

	Names, PlainNames Resolver // with and without the chosen model; see Resolve

	Exact bool // -1 is a time like any other

	colAt, lineStart int // the latest position that Col was asked for, and where its line starts
	lastAt, lastLine int // the latest position asked for; lines are counted from there
}

// NewSource returns the source of a text that has been unpacked and decoded.
func NewSource(path, text string, o *Options) *Source {
	src := &Source{Path: path, Text: text, Ctx: o.Context, lastLine: 1, MatchedOps: map[string]bool{}}
	src.Names.Vocabulary = o.Vocabulary
	return src
}

// ReadSized reads all of r, as far as GuardText allows. size only says how much to allocate, and may be 0.
func ReadSized(path string, r io.Reader, size int, o *Options) (string, error) {
	text, err := GuardText(path, Stoppable{o.Context, r})
	if err != nil {
		return "", err
	}
	var b strings.Builder
	b.Grow(size)
	_, err = io.Copy(&b, text)
	return b.String(), err
}

// Stoppable is a reader that ends with its context's error; Ctx may be nil.
type Stoppable struct {
	Ctx context.Context
	R   io.Reader
}

// Read reads from s.R, unless the context has ended.
func (s Stoppable) Read(p []byte) (int, error) {
	if s.Ctx != nil && s.Ctx.Err() != nil {
		return 0, s.Ctx.Err()
	}
	return s.R.Read(p)
}

// Interrupted returns the error of the context, asked for now and then: i
// counts the calls.
func (s *Source) Interrupted(i int32) error {
	if s.Ctx == nil || i%512 != 0 {
		return nil
	}
	return s.Ctx.Err()
}

// Line returns the line of an offset, from 1. It costs the distance from the
// previous offset.
func (s *Source) Line(at int) int32 {
	at = min(at, len(s.Text))
	if at < s.lastAt {
		s.lastAt, s.lastLine = at, s.lastLine-strings.Count(s.Text[at:s.lastAt], "\n")
	}
	s.lastLine += strings.Count(s.Text[s.lastAt:at], "\n")
	s.lastAt = at
	return int32(s.lastLine)
}

// Col returns the column of an offset, from 1, without rescanning a long line: a
// JSON array may be a single one.
func (s *Source) Col(at int) int {
	if at < s.lineStart {
		s.lineStart = strings.LastIndexByte(s.Text[:at], '\n') + 1
	} else if n := strings.LastIndexByte(s.Text[min(s.colAt, at):at], '\n'); n >= 0 {
		s.lineStart = s.colAt + n + 1
	}
	s.colAt = at
	return at - s.lineStart + 1
}

// ErrorAt builds the error about the text at an offset.
func (s *Source) ErrorAt(at int, format string, args ...any) error {
	at = min(at, len(s.Text))
	return &history.Error{Path: s.Path, Line: int(s.Line(at)), Col: s.Col(at), Msg: fmt.Sprintf(format, args...)}
}

// ErrorOn builds the error about a line.
func (s *Source) ErrorOn(line int32, format string, args ...any) error {
	return &history.Error{Path: s.Path, Line: int(line), Msg: fmt.Sprintf(format, args...)}
}

// room estimates how many operations a text with one a line holds, so that
// their slice need not grow by copying: lines that are neither blank nor a
// comment and, of JSON, hold a whole object.
func (s *Source) room() (n int) {
	object := strings.HasPrefix(strings.TrimLeft(s.Text, " \t\r\n["), "{")
	for line := range strings.SplitSeq(s.Text, "\n") {
		whole := strings.HasPrefix(line, "{") && strings.HasSuffix(strings.TrimRight(line, "\r,"), "}")
		if len(line) > 3 && line[0] != '#' && (whole || !object) {
			n++
		}
	}
	return n
}

// Lines calls visit with each line, its number and the offset of its start.
func (s *Source) Lines(visit func(text string, line int32, at int) error) error {
	for at, line := 0, int32(1); at < len(s.Text); line++ {
		text := phrase.FirstLine(s.Text[at:])
		if err := s.Interrupted(line); err != nil {
			return err
		}
		if err := visit(strings.TrimSuffix(text, "\r"), line, at); err != nil {
			return err
		}
		at += len(text) + 1
	}
	return nil
}

// Written is how the file would write a value, for messages.
func (s *Source) Written(l history.Literal) string {
	v := l.Value()
	if v == history.Absent || s.Format == "elle-json" {
		return v.Text()
	}
	return EDNText(v)
}
