package nodelog

// This file collects what the processes of a node write. They write to a pipe, which a goroutine empties into memory.
// That goroutine only copies, so a node waits neither for a disk nor for those who read its log. The readers are the
// log triggers, the search for errors and last words, and the writer of node-NAME.log (see nodelog_file.go).
//
// The memory holds the lines as the node wrote them, secrets included. A password such as "postgres" is also an
// ordinary word, and a trigger must still match the lines that contain it.

import (
	"bytes"
	"context"
	"errors"
	"os"
	"sync"
	"syscall"

	"pinyon/harness/internal/async"
	"pinyon/internal/algo"
	"pinyon/internal/redact"
)

const (
	logPipeSize = 256 << 10
	BlockSize   = 64 << 10 // the unit in which a log is held in memory
	// The memory holds the first KeptStart bytes of a log, and the latest logWindow bytes. A reader that is further
	// behind than that misses lines.
	logWindow = 32 << 20
	// maxLogLine is the length after which an unfinished line is broken in two.
	maxLogLine = 256 << 10
)

// Log is the output of all processes that one node has had. An offset counts bytes from the start of that output.
// It is safe for concurrent use.
type Log struct {
	Input  *os.File // the writing end of the pipe, for the node's processes
	output *os.File // the reading end
	pipe   syscall.RawConn
	file   logFile

	stopSaving context.CancelFunc
	working    sync.WaitGroup

	mutex      sync.Mutex
	blocks     map[int64][]byte // complete lines; the key is the offset divided by BlockSize
	length     int64            // of all complete lines so far
	arrivals   []arrival        // when those lines came; see times.go
	unfinished []byte           // a line whose end has not arrived; it may stop in the middle of a secret
	buffer     []byte           // for reading the pipe
	unsearched bool             // a follower fell so far behind that it missed lines
	closed     bool
}

// Open returns a log that is saved in the file at path. The caller must close it.
func Open(path string) (*Log, error) {
	l := &Log{blocks: map[int64][]byte{}, buffer: make([]byte, BlockSize)}
	var err error
	l.output, l.Input, err = logPipe()
	if err != nil {
		return nil, err
	}
	l.pipe, err = l.output.SyscallConn()
	if err == nil {
		err = l.file.open(path)
	}
	if err != nil {
		return nil, errors.Join(err, l.output.Close(), l.Input.Close())
	}
	ctx, cancel := context.WithCancel(context.Background())
	l.stopSaving = cancel
	l.working.Go(func() {
		// Read calls the function whenever the pipe has data, until the pipe is closed.
		_ = l.pipe.Read(func(descriptor uintptr) (done bool) {
			for l.receive(descriptor) > 0 {
			}
			return false
		})
	})
	l.working.Go(func() {
		for async.Sleep(ctx, logSaveInterval) {
			l.Save()
		}
	})
	return l, nil
}

// Name returns the path of the log's file.
func (l *Log) Name() string { return l.file.Name() }

// Close saves the rest of the log. The node's processes should have ended.
func (l *Log) Close() error {
	l.EndLine()
	l.mutex.Lock()
	l.closed = true
	l.mutex.Unlock()
	l.stopSaving()
	err := errors.Join(l.output.Close(), l.Input.Close())
	l.working.Wait()
	l.Save()
	return errors.Join(err, l.file.err, l.file.Close())
}

// receive reads from the pipe once, without waiting, and returns the number of bytes.
func (l *Log) receive(descriptor uintptr) int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.closed {
		return 0
	}
	data := l.buffer[:readAvailable(descriptor, l.buffer)]
	if len(data) > 0 {
		l.noteArrival()
	}
	end := bytes.LastIndexByte(data, '\n') + 1
	if end > 0 {
		l.store(l.unfinished)
		l.store(data[:end])
		l.unfinished = l.unfinished[:0]
	}
	l.unfinished = append(l.unfinished, data[end:]...)
	if len(l.unfinished) > maxLogLine {
		l.breakLine(redact.SafeBreak(string(l.unfinished)))
	}
	return len(data)
}

// breakLine makes a complete line of the first n bytes of the unfinished line. The caller holds the mutex.
func (l *Log) breakLine(n int) {
	if n > 0 {
		l.store(l.unfinished[:n])
		l.store([]byte("\n"))
		l.unfinished = append(l.unfinished[:0], l.unfinished[n:]...)
	}
}

// store appends to the log, and drops what has left the window. The caller holds the mutex.
func (l *Log) store(data []byte) {
	for len(data) > 0 {
		index := l.length / BlockSize
		if old := index - logWindow/BlockSize; old >= KeptStart/BlockSize && l.blocks[old] != nil {
			l.blocks[index] = l.blocks[old][:0] // reuse its memory
			delete(l.blocks, old)
			l.dropArrivals(old * BlockSize)
		}
		n := min(len(data), BlockSize-len(l.blocks[index]))
		l.blocks[index] = append(l.blocks[index], data[:n]...)
		l.length += int64(n)
		data = data[n:]
	}
}

// Size returns the offset of the log's end. Every line that the node had finished before the call lies before it.
func (l *Log) Size() int64 {
	_ = l.pipe.Control(func(descriptor uintptr) { // it fails only after Close, which has emptied the pipe
		// The limit lets the loop end even if the node never stops writing.
		for total := 0; total < logPipeSize; {
			n := l.receive(descriptor)
			if n == 0 {
				return
			}
			total += n
		}
	})
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.length
}

// EndLine completes the last line of a process that has ended, or that is about to be ended.
func (l *Log) EndLine() {
	l.Size()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.breakLine(len(l.unfinished))
}

// Write adds whole lines of the harness's own. They never land inside a line of the node.
func (l *Log) Write(lines []byte) (int, error) {
	l.Size() // what the node has written comes first
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.noteArrival()
	l.store(lines)
	return len(lines), nil
}

// read returns a copy of the log from one offset to another. It returns less if it meets a part that is no longer
// in memory.
func (l *Log) read(from, to int64) []byte {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var data []byte
	for from < to {
		block := l.blocks[from/BlockSize]
		start := from % BlockSize
		if start >= int64(len(block)) {
			break
		}
		piece := block[start:min(int64(len(block)), start+to-from)]
		data = append(data, piece...)
		from += int64(len(piece))
	}
	return data
}

// lineAfter returns the offset of the first line that begins at offset or later, and is still in memory.
func (l *Log) lineAfter(offset int64) int64 {
	for offset > 0 {
		data := l.read(offset-1, offset-1+BlockSize)
		if i := bytes.IndexByte(data, '\n'); i >= 0 {
			return offset + int64(i)
		}
		offset += int64(len(data))
		if len(data) == 0 {
			size := l.Size()
			if offset >= size {
				return size
			}
			// The middle of the window will not be dropped as soon as its beginning.
			offset = max(offset+1, size-logWindow/2)
		}
	}
	return 0
}

// LastLines returns the nonblank lines between two offsets, of at most the last limit bytes, without secrets.
func (l *Log) LastLines(from, to, limit int64) []string {
	return algo.Map(nonblankLines(l.read(l.lineAfter(max(from, to-limit)), to)), redact.Message)
}
