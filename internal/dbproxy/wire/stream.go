package wire

// This file forwards one direction of a connection, and lets a parser look ahead.

import (
	"bytes"
	"io"
	"sync/atomic"
)

const (
	// usualBuffer is the size of a stream's buffer, unless a parser looks further ahead.
	usualBuffer = 32 << 10
	// maxHead is how far a parser may look ahead. Of a longer statement, only this much is described.
	maxHead = 256 << 10
)

// A stream has three parts in its buffer: bytes that were written, bytes that the parser has passed, and bytes that
// it has not. Passed bytes are written just before the stream waits for more, so a pipeline stays one write.
type stream struct {
	from io.Reader
	to   io.Writer

	buffer                []byte
	written, passed, read int // the ends of the three parts

	err           error // of the first read or write that failed
	hasReadFailed bool
	isLost        *atomic.Bool // the connection is no longer parsed
}

func newStream(from io.Reader, to io.Writer, isLost *atomic.Bool) *stream {
	return &stream{from: from, to: to, buffer: make([]byte, usualBuffer), isLost: isLost}
}

// peek returns the next n bytes, at most maxHead, without passing them. They are valid until the next peek or pass.
func (s *stream) peek(n int) ([]byte, error) {
	for !s.isLost.Load() {
		if len(s.ahead()) >= n {
			return s.ahead()[:n:n], nil
		}
		if err := s.fill(n); err != nil {
			return nil, err
		}
	}
	return nil, errUnparsed
}

// ahead returns the bytes that have arrived and have not been passed.
func (s *stream) ahead() []byte { return s.buffer[s.passed:s.read] }

// peekLine returns the line that begins offset bytes ahead, with its end. It returns nil if that is beyond maxHead.
func (s *stream) peekLine(offset int) ([]byte, error) {
	for searched := offset; searched < maxHead; {
		if _, err := s.peek(searched + 1); err != nil {
			return nil, err
		}
		ahead := s.buffer[s.passed:min(s.read, s.passed+maxHead)]
		if i := bytes.IndexByte(ahead[searched:], '\n'); i >= 0 {
			return ahead[offset : searched+i+1], nil
		}
		searched = len(ahead)
	}
	return nil, nil
}

// pass lets the next n bytes through.
func (s *stream) pass(n int) error {
	for n > s.read-s.passed {
		n -= s.read - s.passed
		s.passed = s.read
		if err := s.fill(1); err != nil {
			return err
		}
	}
	s.passed += n
	return nil
}

// drop leaves out the next n bytes, which must have been peeked.
func (s *stream) drop(n int) {
	s.flush()
	s.passed += n
	s.written = s.passed
}

// flush writes the bytes that have been passed.
func (s *stream) flush() {
	if s.written < s.passed && s.err == nil {
		_, s.err = s.to.Write(s.buffer[s.written:s.passed])
	}
	s.written = s.passed
}

// fill reads once, into a buffer that has room for n bytes ahead.
func (s *stream) fill(n int) error {
	s.flush()
	if s.err != nil {
		return s.err
	}
	ahead := s.ahead()
	if n > len(s.buffer) {
		s.buffer = make([]byte, maxHead)
	}
	s.written = 0
	s.passed = 0
	s.read = copy(s.buffer, ahead)
	count, err := s.from.Read(s.buffer[s.read:])
	s.read += count
	if count > 0 || err == nil {
		return nil
	}
	s.hasReadFailed = true
	// The stream ends inside a message. What there is of that message is forwarded all the same.
	s.passed = s.read
	s.flush()
	s.err = err
	return err
}

// forwardRest passes everything up to the end of the stream, and returns the error that ended it.
func (s *stream) forwardRest() error {
	for {
		s.passed = s.read
		if err := s.fill(1); err != nil {
			return err
		}
	}
}
