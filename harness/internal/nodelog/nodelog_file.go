package nodelog

// This file saves a node's log in the file node-NAME.log. The file has no secrets, and only its owner can read it. Of
// a long log it has the beginning and the end, with a line between them that says how much is missing.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"pinyon/internal/phrase"
	"pinyon/internal/redact"
)

const (
	logSaveInterval = 50 * time.Millisecond
	// KeptStart is how many bytes at the beginning of a log are kept.
	KeptStart = 4 << 20
	// KeptEnd is how many bytes at the end are kept at least. The end grows to twice that before it is cut again.
	KeptEnd = 8 << 20
)

// logFile is the file of a Log.
type logFile struct {
	*os.File

	mutex   sync.Mutex
	saved   int64 // the offset in the log up to which it has been saved
	written int64 // the size of the file
	err     error // the first failure to write

	// The beginning, which is never cut, is the first startSize bytes of the file. It ends at the offset startEnd of
	// the log. After it, the file lacks omitted bytes of the log.
	startIsFull bool
	startSize   int64
	startEnd    int64
	omitted     int64
}

// open creates the file, or continues one that exists.
func (f *logFile) open(path string) (err error) {
	f.File, err = os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	_ = f.Chmod(0o600) // for a file that existed; some file systems have no modes
	f.written, err = f.Seek(0, io.SeekEnd)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	return nil
}

// add appends text to the file.
func (f *logFile) add(text string) {
	n, err := f.WriteString(text)
	f.written += int64(n)
	f.err = cmp.Or(f.err, err)
}

// cutTo drops all but the first size bytes of the file.
func (f *logFile) cutTo(size int64) {
	f.written = size
	f.err = cmp.Or(f.err, f.Truncate(size))
}

// Save brings the file up to date.
func (l *Log) Save() {
	f := &l.file
	f.mutex.Lock()
	defer f.mutex.Unlock()
	end := l.Size()
	for !f.startIsFull && f.saved < end {
		// Saving fails when the next line would not fit, or is no longer in memory.
		f.startIsFull = !l.saveLines(min(end, f.saved+KeptStart-f.written))
		f.startSize = f.written
		f.startEnd = f.saved
	}
	for f.saved < end {
		tooLong := end-f.startEnd-f.omitted > 2*KeptEnd
		if tooLong { // the part of the end that the file has already is saved again
			l.omitUpTo(l.lineAfter(end - KeptEnd))
		} else if !l.saveLines(end) {
			l.omitUpTo(l.lineAfter(max(f.saved+1, end-KeptEnd)))
		}
	}
}

// saveLines saves the next lines that end before the offset limit. It reports whether there were any.
func (l *Log) saveLines(limit int64) bool {
	f := &l.file
	// A small piece keeps the log's mutex free for the pipe. Only a long line needs a larger one.
	for length := int64(BlockSize); ; length *= 2 {
		data := l.read(f.saved, min(limit, f.saved+length))
		if n := bytes.LastIndexByte(data, '\n') + 1; n > 0 {
			f.add(redact.Log(string(data[:n])))
			f.saved += int64(n)
			return true
		}
		if int64(len(data)) < length {
			return false
		}
	}
}

// omitUpTo drops all of the file but its beginning, and lets it continue at an offset of the log.
func (l *Log) omitUpTo(offset int64) {
	f := &l.file
	f.cutTo(f.startSize)
	f.saved = offset
	f.omitted = offset - f.startEnd
	f.add(omissionLine(f.omitted) + "\n")
}

// Rotate copies the last keep bytes of a longer file to NAME.1, and empties the file. A continuous run does that
// to keep even less than other runs.
func (l *Log) Rotate(keep int64) error {
	l.Save()
	f := &l.file
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.written <= keep {
		return f.err
	}
	end := make([]byte, keep)
	_, err := f.ReadAt(end, f.written-keep)
	if err == nil {
		err = os.WriteFile(f.Name()+".1", end, 0o600)
	}
	f.cutTo(0)
	f.startIsFull = false
	f.omitted = 0
	return errors.Join(err, f.err)
}

// Notices says what is missing from the log of the node with this name.
func (l *Log) Notices(id string) (list []string) {
	l.Save()
	l.file.mutex.Lock()
	defer l.file.mutex.Unlock()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.file.omitted > 0 {
		list = append(list, fmt.Sprintf("node %s logged %s MB, so node-%[1]s.log has only the beginning and the end",
			id, phrase.Number(l.length/1e6)))
	}
	if l.unsearched {
		list = append(list, fmt.Sprintf("node %s logged so fast that some lines were not searched for errors "+
			"or triggers; lower its log level", id))
	}
	return list
}
