package follow

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"time"

	"pinyon/harness/pipeline/errs"
)

// tail collects a growing input: a regular file, which never ends, or a pipe.
type tail struct {
	path     string
	text     []byte
	complete int // the length of text's complete lines
	ended    bool

	file   *os.File
	chunks chan chunk // nil for a regular file
	done   chan struct{}
}

type chunk struct {
	text []byte
	err  error
}

func openTail(path string, stdin io.Reader) (t *tail, err error) {
	t = &tail{path: path, done: make(chan struct{})}
	if path != "-" {
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			t.path = filepath.Join(path, "history.jsonl")
		}
		if t.file, err = os.Open(t.path); err != nil {
			return nil, err
		}
		if info, err := t.file.Stat(); err == nil && info.Mode().IsRegular() {
			return t, nil
		}
		stdin = t.file
	} else if stdin == nil {
		stdin = os.Stdin
	}
	t.chunks = make(chan chunk, 1<<16) // so that a check rarely blocks the writer
	go t.pump(stdin)
	return t, nil
}

func (t *tail) close() {
	close(t.done)
	if t.file != nil {
		t.file.Close()
	}
}

func (t *tail) pump(r io.Reader) {
	buf := make([]byte, 64<<10)
	for {
		n, err := r.Read(buf)
		select {
		case t.chunks <- chunk{bytes.Clone(buf[:n]), err}:
		case <-t.done:
			return
		}
		if err != nil {
			return
		}
	}
}

// read waits a moment and takes in what has been written.
func (t *tail) read() error {
	time.Sleep(pollInterval)
	if t.chunks == nil {
		return t.readFile()
	}
	for range len(t.chunks) {
		c := <-t.chunks
		t.add(c.text)
		if t.ended = c.err == io.EOF; c.err != nil && !t.ended {
			return errs.Unreadable(c.err)
		}
	}
	return nil
}

func (t *tail) readFile() error {
	more, err := io.ReadAll(t.file)
	if err != nil {
		return errs.Unreadable(err)
	}
	// Lines of two different runs must not be joined.
	end := make([]byte, min(len(t.text), 4096))
	_, err = t.file.ReadAt(end, int64(len(t.text)-len(end)))
	opened, _ := t.file.Stat()
	named, _ := os.Stat(t.path)
	if err != nil || !bytes.HasSuffix(t.text, end) || !os.SameFile(opened, named) {
		return errs.Malformedf("%s was truncated, replaced or removed; --follow needs a file that only grows", t.path)
	}
	t.add(more)
	return nil
}

func (t *tail) add(more []byte) {
	if i := bytes.LastIndexByte(more, '\n'); i >= 0 {
		t.complete = len(t.text) + i + 1
	}
	t.text = append(t.text, more...)
}
