package importers

import (
	"context"
	"fmt"
	"io"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// source is the text of a file, with positions in it.
type source struct {
	path, text, format string
	member             string   // of the archive that path is; "" where it is none
	parts              []string // the files of an etcd report, in place of text
	ctx                context.Context
	window             *window // nil: text is the whole file

	ops        map[string]string // op.NAME of the mapping, until a reader has applied them
	matchedOps map[string]bool   // the names in op.NAME that some operation has

	names, plainNames resolver // with and without the chosen model; see resolve

	exact bool // -1 is a time like any other

	colAt, lineStart int // the latest position that col was asked for, and where its line starts
	lastAt, lastLine int // the latest position asked for; lines are counted from there
}

func newSource(path, text string, o *Options) *source {
	src := &source{path: path, text: text, ctx: o.Context, lastLine: 1, matchedOps: map[string]bool{}}
	src.names.vocabulary = o.Vocabulary
	return src
}

func readSized(path string, r io.Reader, size int, o *Options) (string, error) {
	text, err := guardText(path, stoppable{o.Context, r})
	if err != nil {
		return "", err
	}
	var b strings.Builder
	b.Grow(size)
	_, err = io.Copy(&b, text)
	return b.String(), err
}

// stoppable is a reader that ends with its context's error; ctx may be nil.
type stoppable struct {
	ctx context.Context
	r   io.Reader
}

func (s stoppable) Read(p []byte) (int, error) {
	if s.ctx != nil && s.ctx.Err() != nil {
		return 0, s.ctx.Err()
	}
	return s.r.Read(p)
}

// interrupted returns the error of the context, asked for now and then: i
// counts the calls.
func (s *source) interrupted(i int32) error {
	if s.ctx == nil || i%512 != 0 {
		return nil
	}
	return s.ctx.Err()
}

// line returns the line of an offset, from 1. It costs the distance from the
// previous offset.
func (s *source) line(at int) int32 {
	at = min(at, len(s.text))
	if at < s.lastAt {
		s.lastAt, s.lastLine = at, s.lastLine-strings.Count(s.text[at:s.lastAt], "\n")
	}
	s.lastLine += strings.Count(s.text[s.lastAt:at], "\n")
	s.lastAt = at
	return int32(s.lastLine)
}

// col returns the column of an offset, from 1, without rescanning a long line: a
// JSON array may be a single one.
func (s *source) col(at int) int {
	if at < s.lineStart {
		s.lineStart = strings.LastIndexByte(s.text[:at], '\n') + 1
	} else if n := strings.LastIndexByte(s.text[min(s.colAt, at):at], '\n'); n >= 0 {
		s.lineStart = s.colAt + n + 1
	}
	s.colAt = at
	return at - s.lineStart + 1
}

// errorAt builds the error about the text at an offset.
func (s *source) errorAt(at int, format string, args ...any) error {
	at = min(at, len(s.text))
	return &history.Error{Path: s.path, Line: int(s.line(at)), Col: s.col(at), Msg: fmt.Sprintf(format, args...)}
}

// errorOn builds the error about a line.
func (s *source) errorOn(line int32, format string, args ...any) error {
	return &history.Error{Path: s.path, Line: int(line), Msg: fmt.Sprintf(format, args...)}
}

// room estimates how many operations a text with one a line holds, so that
// their slice need not grow by copying: lines that are neither blank nor a
// comment and, of JSON, hold a whole object.
func (s *source) room() (n int) {
	object := strings.HasPrefix(strings.TrimLeft(s.text, " \t\r\n["), "{")
	for line := range strings.SplitSeq(s.text, "\n") {
		whole := strings.HasPrefix(line, "{") && strings.HasSuffix(strings.TrimRight(line, "\r,"), "}")
		if len(line) > 3 && line[0] != '#' && (whole || !object) {
			n++
		}
	}
	return n
}

// lines calls visit with each line, its number and the offset of its start.
func (s *source) lines(visit func(text string, line int32, at int) error) error {
	for at, line := 0, int32(1); at < len(s.text); line++ {
		text := phrase.FirstLine(s.text[at:])
		if err := s.interrupted(line); err != nil {
			return err
		}
		if err := visit(strings.TrimSuffix(text, "\r"), line, at); err != nil {
			return err
		}
		at += len(text) + 1
	}
	return nil
}

// written is how the file would write a value, for messages.
func (s *source) written(l history.Literal) string {
	v := l.Value()
	if v == history.Absent || s.format == "elle-json" {
		return v.Text()
	}
	return ednText(v)
}
