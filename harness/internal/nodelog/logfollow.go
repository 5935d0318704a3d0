package nodelog

import (
	"bytes"
	"io"

	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

// This file follows a node's log as it grows, like "tail -f". It reads the log in memory (see nodelog.go), where the
// lines are as the node wrote them.

// maxFollowedLine is how many bytes of a line a Follower keeps. It skips the rest of the line.
const maxFollowedLine = 16 << 10

// Follower reads the lines that are appended to one log. A log can have any number of followers. A follower is not
// safe for concurrent use.
type Follower struct {
	log     *Log
	offset  int64  // of the next byte to read
	partial []byte // the beginning of a line whose end has not been read yet
}

// Follow returns a follower of the log. whence is io.SeekStart for the whole log, or io.SeekEnd for only what
// is written from now on.
func (l *Log) Follow(whence int) *Follower {
	f := &Follower{log: l}
	if whence == io.SeekEnd {
		f.offset = l.Size()
	}
	return f
}

// Quote returns a line of the log in a form that may be shown and stored: short, printable and without secrets.
func (f *Follower) Quote(line []byte) string {
	return phrase.OneLine(redact.Message(string(line)))
}

// Poll passes each line that has been completed since the previous call to visit, without its line ending. The line
// is valid only during the call, and may contain secrets; see Quote.
func (f *Follower) Poll(visit func(line []byte)) {
	// Reading only up to the present size lets Poll return even if the node writes faster than visit reads.
	size := f.log.Size()
	for f.offset < size {
		data := f.log.read(f.offset, min(size, f.offset+BlockSize))
		if len(data) == 0 {
			f.skipLostLines()
		}
		for piece := range bytes.Lines(data) {
			f.offset += int64(len(piece))
			f.partial = append(f.partial, piece[:min(len(piece), maxFollowedLine-len(f.partial))]...)
			if piece[len(piece)-1] != '\n' {
				continue
			}
			line := bytes.TrimRight(f.partial, "\r\n")
			f.partial = f.partial[:0]
			visit(line)
		}
	}
}

// skipLostLines moves past the lines that left the memory before the follower could read them. The run gets a notice.
func (f *Follower) skipLostLines() {
	f.offset = f.log.lineAfter(f.offset + 1)
	f.partial = f.partial[:0]
	f.log.mutex.Lock()
	defer f.log.mutex.Unlock()
	f.log.unsearched = true
}
