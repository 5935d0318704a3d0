package propose

// This file makes one log of the files of --together. They share a mapping, which must suit the rows of all.

import (
	"fmt"
	"slices"
	"strconv"

	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
)

// file is one of the files of a log.
type file struct {
	path   string
	lines  []int // of its rows in the sample
	offset int   // is added to those in the sample of the whole log, so that no two files share a line
}

// Read returns the log in the files at paths, or nil if they are no table. o.Map may be a part of a mapping.
func Read(paths []string, o importers.Options) *Log {
	var whole *Log
	for _, path := range paths {
		l := readFile(path, o)
		if l == nil {
			return nil
		}
		l.files = []file{{path: path, lines: l.sample.Lines}}
		switch {
		case l.question != nil:
			return l
		case l.sample.Total == 0: // a client that made no call
		case whole == nil:
			whole = l
		default:
			whole.append(l)
		}
	}
	return whole
}

// append adds the rows of the log of one more file.
func (l *Log) append(more *Log) {
	sample := l.sample
	added := more.files[0]
	added.offset = slices.Max(sample.Lines)
	l.files = append(l.files, added)
	for _, line := range added.lines {
		sample.Lines = append(sample.Lines, added.offset+line)
	}
	sample.Columns = append(sample.Columns, algo.Filter(more.sample.Columns, not(l.Has))...)
	sample.Rows = append(sample.Rows, more.sample.Rows...)
	sample.Total += more.sample.Total
}

// StartsAt reports whether a line of the file at path belongs to its first row, or comes before it.
func (l *Log) StartsAt(path string, line int) bool {
	return line >= 1 && slices.ContainsFunc(l.files, func(f file) bool {
		return f.path == path && (line <= 2 || len(f.lines) < 2 || line < f.lines[1])
	})
}

// place is the line of a row.
type place struct {
	number int
	path   string // "" if the log is one file
}

// String returns what follows the word "line" in a message.
func (p place) String() string {
	if p.path == "" {
		return strconv.Itoa(p.number)
	}
	return fmt.Sprintf("%d of %s", p.number, p.path)
}

// placeOf finds a line of the sample in its file.
func (l *Log) placeOf(line int) place {
	for _, f := range slices.Backward(l.files) {
		if len(l.files) > 1 && line > f.offset {
			return place{number: line - f.offset, path: f.path}
		}
	}
	return place{number: line}
}
