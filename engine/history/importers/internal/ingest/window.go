package ingest

// This file lets a source read a large file through a sliding window. Source.Text then holds only about windowSize
// bytes of whole lines, and the EDN reader calls Slide as it advances. If reading this way fails, rewind loads the
// whole file for a second try.
//
// Sliding must keep line numbers right. Source.Line counts lines from the last offset that it was asked about
// (lastAt, on line lastLine), and colAt and lineStart cache the same for columns.

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os"
	"strings"

	"pinyon/engine/history"
)

// windowSize is how much of a large file is in memory at a time. The whole text
// would take more memory than its history.
const windowSize = 1 << 20

// window is the state of a source whose text is only a part of its file.
type window struct {
	file   *os.File
	offset int64 // where Source.Text starts in the file
	size   int64 // of the whole file, in bytes
	buf    []byte
	// margin is in bytes. The window slides when no more than this is left to parse.
	margin int
}

// NewWindow returns a source with the first window of a large file. For any other file, and on any error, it returns nil.
func NewWindow(path string, o *Options) *Source {
	// Only tests set o.window.
	size := cmp.Or(o.window, windowSize)
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() < 4*int64(size) {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	src := NewSource(path, "", o)
	src.window = &window{file: file, size: info.Size(), buf: make([]byte, size), margin: size / 16}
	if src.Text, err = src.window.read(); err != nil {
		src.Close()
		return nil
	}
	return src
}

// read returns the whole lines that start at w.offset and fit the buffer.
func (w *window) read() (string, error) {
	b := w.buf[:min(int64(len(w.buf)), w.size-w.offset)]
	if _, err := w.file.ReadAt(b, w.offset); err != nil {
		return "", err
	}
	if w.offset+int64(len(b)) < w.size {
		b = b[:bytes.LastIndexByte(b, '\n')+1]
	}
	return string(b), nil
}

// HasMoreText reports whether the file continues after the text.
func (s *Source) HasMoreText() bool {
	return s.window != nil && s.window.offset+int64(len(s.Text)) < s.window.size
}

// Slide drops the text before the offset at and reads on, if little text is left. It returns the offset of the
// same byte in the new text. Lines keep their numbers, but columns do not.
func (s *Source) Slide(at int) (_ int, err error) {
	w := s.window
	left := len(s.Text) - at
	if !s.HasMoreText() || left > w.margin {
		return at, nil
	}
	// Count the lines that are about to be dropped.
	s.Line(at)
	s.lastAt = 0
	s.colAt = 0
	s.lineStart = 0
	w.offset += int64(at)
	for {
		if s.Text, err = w.read(); err != nil || len(s.Text) > left || !s.HasMoreText() {
			return 0, err
		}
		if len(w.buf) > history.MaxLine/4 {
			return 0, errors.New("a line is too long for a window") // the second try knows which lines have a limit
		}
		w.buf = make([]byte, 2*len(w.buf)) // a long line
	}
}

// progress returns the fraction of the file that has been parsed, judged by the last offset given to Source.Line.
func (s *Source) progress() float64 {
	if w := s.window; w != nil {
		return float64(w.offset+int64(s.lastAt)+1) / float64(w.size)
	}
	return float64(s.lastAt+1) / float64(len(s.Text))
}

// Whole returns a reader of the whole file.
func (s *Source) Whole() *io.SectionReader {
	if w := s.window; w != nil {
		return io.NewSectionReader(w.file, 0, w.size)
	}
	return io.NewSectionReader(strings.NewReader(s.Text), 0, int64(len(s.Text)))
}

// rewind prepares the source to be read again from its start. It replaces a window by the whole text.
func (s *Source) rewind(o *Options) (err error) {
	if w := s.window; w != nil {
		// ReadSized reads all that is left, and takes the size only to allocate the text at once.
		s.Text, err = ReadSized(s.Path, s.Whole(), int(w.size), o)
		s.Close()
	}
	s.lastAt = 0
	s.lastLine = 1
	s.colAt = 0
	s.lineStart = 0
	return err
}

// Close closes the file, if it is still read through a window.
func (s *Source) Close() {
	if s.window != nil {
		s.window.file.Close()
		s.window = nil
	}
}
