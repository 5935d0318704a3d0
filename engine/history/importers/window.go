package importers

import (
	"bytes"
	"cmp"
	"io"
	"os"
	"strings"
)

// windowSize is how much of a large file is in memory at a time. The whole text
// would take more memory than its history.
const windowSize = 1 << 20

// window says which whole lines of a file are the text of a source.
type window struct {
	file         *os.File
	offset, size int64 // of the text in the file; of the file
	buf          []byte
	margin       int // the window slides when less than this is left
}

// openWindow returns the start of a large, uncompressed native or EDN file, or nil for anything
// else. Errors are left for open to find.
func (p *place) openWindow(o *Options) *source {
	size := cmp.Or(o.window, windowSize)
	if p.path == "-" || o.Content != nil || o.Map != "" {
		return nil
	}
	info, err := os.Stat(p.path)
	if err != nil || !info.Mode().IsRegular() || info.Size() < 4*int64(size) {
		return nil
	}
	file, err := os.Open(p.path)
	if err != nil {
		return nil
	}
	src := newSource(p.path, "", o)
	src.window = &window{file: file, size: info.Size(), buf: make([]byte, size), margin: size / 16}
	src.text, err = src.window.read()
	if head := src.text; err == nil && !blank(head) && isText(head) && !strings.HasPrefix(head, mark) && refuseBinary(p.path, head) == nil {
		if name, _, err := p.tell(src, o); err == nil && (name == "native" || name == "jepsen-edn" || name == "knossos" || name == "porcupine-kv") {
			return src
		}
	}
	src.close()
	return nil
}

// read returns the lines at the offset that fit the buffer.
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

// more reports whether the file continues after the text.
func (s *source) more() bool {
	return s.window != nil && s.window.offset+int64(len(s.text)) < s.window.size
}

// slide drops the text before an offset and reads on, if little is left. It returns
// the new offset. Lines keep their numbers, but columns do not.
func (s *source) slide(at int) (_ int, err error) {
	w, left := s.window, len(s.text)-at
	if !s.more() || left > w.margin {
		return at, nil
	}
	s.line(at)
	s.lastAt, s.colAt, s.lineStart = 0, 0, 0
	w.offset += int64(at)
	for {
		if s.text, err = w.read(); err != nil || len(s.text) > left || !s.more() {
			return 0, err
		}
		w.buf = make([]byte, 2*len(w.buf)) // a long line
	}
}

// progress is the fraction of the file before the latest call of line.
func (s *source) progress() float64 {
	if w := s.window; w != nil {
		return float64(w.offset+int64(s.lastAt)+1) / float64(w.size)
	}
	return float64(s.lastAt+1) / float64(len(s.text))
}

// whole returns a reader of the whole text.
func (s *source) whole() *io.SectionReader {
	if w := s.window; w != nil {
		return io.NewSectionReader(w.file, 0, w.size)
	}
	return io.NewSectionReader(strings.NewReader(s.text), 0, int64(len(s.text)))
}

// rewind replaces a window by the whole text.
func (s *source) rewind(o *Options) (err error) {
	if w := s.window; w != nil {
		s.text, err = readSized(s.whole(), int(w.size), o)
		s.close()
	}
	s.lastAt, s.lastLine, s.colAt, s.lineStart = 0, 1, 0, 0
	return err
}

func (s *source) close() {
	if s.window != nil {
		s.window.file.Close()
		s.window = nil
	}
}
