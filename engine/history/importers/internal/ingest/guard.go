package ingest

// This file refuses a binary file at its first bytes, and a line at its limit, so that a wrong file does not first fill
// the memory.

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
)

// sniffedBytes is how much of the start of a file decides whether it is text.
const sniffedBytes = 1024

// GuardText returns a reader of r that fails at a line that is too long. It returns an error if r starts neither like
// text nor like a packed file.
func GuardText(path string, r io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	first, err := buffered.Peek(sniffedBytes)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if IsPacked(string(first)) {
		return buffered, nil
	}
	start, _ := decodeUnicode(string(first)) // its last character may be cut
	if err := refuseBinary(path, start); err != nil {
		return nil, err
	}
	return &lineGuard{text: buffered, path: path, line: 1, unlimited: unlimitedLines(start)}, nil
}

// IsPacked reports whether data starts with a magic number that unpackAll knows.
func IsPacked(data string) bool {
	return slices.ContainsFunc([]string{"\x1f\x8b", "BZh", "PK\x03\x04", "PK\x05\x06"},
		func(magic string) bool { return strings.HasPrefix(data, magic) })
}

// unlimitedLines returns how many lines at the start of a file may have any length, because they may hold a whole
// history as one document of JSON or EDN.
func unlimitedLines(start string) int {
	start = strings.TrimSpace(AfterComments(start))
	switch {
	case strings.HasPrefix(start, "["), strings.HasPrefix(start, "("):
		return math.MaxInt
	case strings.HasPrefix(start, "{") && strings.HasPrefix(AfterSpace(start, 1), `"`):
		return 1
	}
	return 0
}

// lineGuard is a reader that fails as soon as a line is longer than history.MaxLine.
type lineGuard struct {
	text      io.Reader
	path      string
	unlimited int // see unlimitedLines
	line      int // the number of the line that is being read
	length    int // its bytes so far
}

func (g *lineGuard) Read(buffer []byte) (int, error) {
	// A line that lies within one read is short enough.
	n, err := g.text.Read(buffer[:min(len(buffer), history.MaxLine)])
	data := buffer[:n]
	end := bytes.IndexByte(data, '\n')
	if end < 0 {
		end = bytes.IndexByte(data, '\r') // as old spreadsheets on a Mac end lines
	}
	if end < 0 {
		end = n
	}
	g.length += end
	if g.length > history.MaxLine && g.line > g.unlimited {
		return 0, &history.Error{Path: g.path, Line: g.line,
			Msg: fmt.Sprintf("the line is longer than %d bytes; each line holds one operation, event or note", history.MaxLine)}
	}
	if end < n {
		g.line += bytes.Count(data, []byte("\n"))
		g.length = n - 1 - bytes.LastIndexAny(data, "\n\r")
	}
	return n, err
}
