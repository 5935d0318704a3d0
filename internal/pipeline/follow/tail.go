package follow

// This file reads an input that is still growing, like tail -f. It hands out complete lines without ever blocking,
// so that one goroutine can follow several inputs and check in between. A regular file is polled, and never ends by
// itself. A pipe is drained by a goroutine of its own, and ends when its writer closes it.

import (
	"bytes"
	"context"
	"io"
	"math"
	"os"
	"strings"
	"sync"
	"time"

	"pinyon/engine/history/importers"
	"pinyon/internal/pipeline/errs"
)

// Sizes in bytes.
const (
	defaultPieceSize = 256 << 10 // how much one call of tail.next takes
	readAheadSize    = 4 << 20   // how much is buffered from a pipe
	fingerprintSize  = 4096      // how much of a regular file is read again, to notice that it was rewritten
)

// tail reads one growing input.
type tail struct {
	path      string
	partial   []byte // what has been taken after the last line feed
	unread    string // complete lines that came with the first line, and that next has yet to return
	ended     bool   // everything has been taken, and no more will come
	pieceSize int    // defaultPieceSize; tests lower it

	file        *os.File // nil for standard input
	offset      int64    // how many bytes have been taken
	stopAt      int64    // the offset at which the input ends, once stop has been called; until then MaxInt64
	fingerprint []byte   // of a regular file: the last bytes before offset
	pipe        *pipe    // nil for a regular file
}

// pipe buffers an input whose reads block. It reads ahead, so that a check rarely blocks the writer.
type pipe struct {
	sync.Mutex
	hasRoom *sync.Cond // wakes pump when buffer, limit or closed has changed
	buffer  bytes.Buffer
	limit   int   // pump pauses while the buffer has this many bytes
	err     error // of the last read; io.EOF at the end
	closed  bool  // the tail is no longer used
}

func newTail(path string) *tail {
	return &tail{path: path, stopAt: math.MaxInt64, pieceSize: defaultPieceSize}
}

// openTail opens a file, a named pipe, or the history in a directory, such as that of a run. The path "-"
// means stdin, or os.Stdin if that is nil.
func openTail(path string, stdin io.Reader) (t *tail, err error) {
	t = newTail(path)
	input := stdin
	if path != "-" {
		if t.path, err = importers.Locate(path); err != nil {
			return nil, err
		}
		if t.file, err = os.Open(t.path); err != nil {
			return nil, err
		}
		if info, err := t.file.Stat(); err == nil && info.Mode().IsRegular() {
			return t, nil
		}
		input = t.file
	} else if input == nil {
		input = os.Stdin
	}
	t.pipe = &pipe{limit: readAheadSize}
	t.pipe.hasRoom = sync.NewCond(t.pipe)
	go t.pipe.pump(input)
	return t, nil
}

// pump copies r into the buffer, until r ends or fails, or the pipe is closed.
func (p *pipe) pump(r io.Reader) {
	chunk := make([]byte, 64<<10)
	for open := true; open; {
		n, err := r.Read(chunk)
		p.Lock()
		p.buffer.Write(chunk[:n])
		p.err = err
		for p.buffer.Len() >= p.limit && !p.closed {
			p.hasRoom.Wait()
		}
		open = err == nil && !p.closed
		p.Unlock()
	}
}

// withLock calls f under the lock, and then wakes pump. It does nothing if p is nil, as it is for a regular file.
func (p *pipe) withLock(f func()) {
	if p != nil {
		p.Lock()
		defer p.Unlock()
		f()
		p.hasRoom.Signal()
	}
}

func (t *tail) close() {
	t.pipe.withLock(func() { t.pipe.closed = true })
	if t.file != nil {
		t.file.Close()
	}
}

// bufferWithoutLimit lets a pipe read ahead as far as there is input.
func (t *tail) bufferWithoutLimit() { t.pipe.withLock(func() { t.pipe.limit = math.MaxInt }) }

// stop makes the input end with what has been written so far. That is how an interrupt ends it.
func (t *tail) stop() {
	t.stopAt = min(t.stopAt, t.bytesWritten())
}

func (t *tail) stopped() bool { return t.stopAt < math.MaxInt64 }

// bytesWritten returns how many bytes the input is known to have.
func (t *tail) bytesWritten() (size int64) {
	if t.pipe != nil {
		t.pipe.withLock(func() { size = t.offset + int64(t.pipe.buffer.Len()) })
	} else if info, err := t.file.Stat(); err == nil {
		size = info.Size()
	}
	return max(size, t.offset)
}

// hasMore reports whether next should be called again at once: it has more bytes to take, or the end to find.
func (t *tail) hasMore() bool {
	return t.unread != "" || !t.ended && (t.stopped() || t.bytesWritten() > t.offset)
}

// firstLine waits for the first line, and returns it with its line feed. It returns "" if the input ends before.
func (t *tail) firstLine(ctx context.Context) (string, error) {
	for {
		if ctx.Err() != nil {
			t.stop()
		}
		text, err := t.next()
		if end := strings.IndexByte(text, '\n') + 1; end > 0 || err != nil || t.ended {
			t.unread = text[end:]
			return text[:end], err
		}
		if !t.hasMore() {
			time.Sleep(pollInterval)
		}
	}
}

// next takes a piece of the input without waiting, and returns the lines that it completes, which may be none.
func (t *tail) next() (lines string, err error) {
	if t.unread != "" || t.ended {
		lines = t.unread
		t.unread = ""
		return lines, nil
	}
	searched := len(t.partial) // these bytes have no line feed
	if t.pipe == nil {
		err = t.takeFromFile()
	} else {
		err = t.takeFromPipe()
	}
	if end := bytes.LastIndexByte(t.partial[searched:], '\n'); end >= 0 {
		lines = string(t.partial[:searched+end+1])
		rest := copy(t.partial, t.partial[len(lines):])
		t.partial = t.partial[:rest]
	}
	return lines, err
}

// takeFromPipe appends a piece of the pipe's buffer to t.partial. An error shows only once the buffer is empty.
func (t *tail) takeFromPipe() (err error) {
	p := t.pipe
	p.withLock(func() {
		piece := p.buffer.Next(t.pieceSize)
		t.partial = append(t.partial, piece...)
		t.offset += int64(len(piece))
		drained := p.buffer.Len() == 0
		t.ended = p.err == io.EOF && drained || t.offset >= t.stopAt
		if drained && p.err != nil && p.err != io.EOF {
			err = errs.Unreadable(p.err)
		}
	})
	return err
}

// takeFromFile appends a piece of a regular file to t.partial.
func (t *tail) takeFromFile() error {
	oldLen := len(t.partial)
	text := bytes.NewBuffer(t.partial)
	n, err := text.ReadFrom(io.NewSectionReader(t.file, t.offset, min(int64(t.pieceSize), t.stopAt-t.offset)))
	if err != nil {
		return errs.Unreadable(err)
	}
	// Lines of two different runs must not be joined. So the bytes that were taken last must still be there, and the
	// path must still name the file that is open.
	reread := make([]byte, len(t.fingerprint))
	_, err = t.file.ReadAt(reread, t.offset-int64(len(reread)))
	opened, _ := t.file.Stat()
	named, _ := os.Stat(t.path)
	if err != nil || !bytes.Equal(reread, t.fingerprint) || !os.SameFile(opened, named) {
		const format = "%s was truncated, replaced or removed; --follow needs a file that only grows, or a pipe"
		return errs.Malformedf(format, t.path)
	}
	t.partial = text.Bytes()
	t.offset += n
	t.ended = t.stopped() && n < int64(t.pieceSize)
	t.fingerprint = append(t.fingerprint, t.partial[max(oldLen, len(t.partial)-fingerprintSize):]...)
	t.fingerprint = t.fingerprint[max(0, len(t.fingerprint)-fingerprintSize):]
	return nil
}
