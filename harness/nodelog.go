package harness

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
)

const (
	logPipeSize  = 256 << 10
	logBlockSize = 64 << 10
	// The memory holds the first keptLogStart bytes of a log, and the latest logWindow bytes. A reader that is further
	// behind than that misses lines.
	logWindow = 32 << 20
	// maxLogLine is the length after which an unfinished line is broken in two.
	maxLogLine = 256 << 10
)

// nodeLog is the output of all processes that one node has had. An offset counts bytes from the start of that output.
// It is safe for concurrent use.
type nodeLog struct {
	input  *os.File // the writing end of the pipe, for the node's processes
	output *os.File // the reading end
	pipe   syscall.RawConn
	file   logFile

	stopSaving context.CancelFunc
	working    sync.WaitGroup

	mutex      sync.Mutex
	blocks     map[int64][]byte // complete lines; the key is the offset divided by logBlockSize
	length     int64            // of all complete lines so far
	unfinished []byte           // a line whose end has not arrived; it may stop in the middle of a secret
	buffer     []byte           // for reading the pipe
	secrets    *secretSet
	unsearched bool // a follower fell so far behind that it missed lines
	closed     bool
}

// openNodeLog returns a log that is saved in the file at path. The caller must close it.
func openNodeLog(path string) (*nodeLog, error) {
	l := &nodeLog{blocks: map[int64][]byte{}, buffer: make([]byte, logBlockSize), secrets: newSecretSet(nil)}
	var err error
	l.output, l.input, err = logPipe()
	if err != nil {
		return nil, err
	}
	l.pipe, err = l.output.SyscallConn()
	if err == nil {
		err = l.file.open(path)
	}
	if err != nil {
		return nil, errors.Join(err, l.output.Close(), l.input.Close())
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
			l.save()
		}
	})
	return l, nil
}

// Name returns the path of the log's file.
func (l *nodeLog) Name() string { return l.file.Name() }

// Close saves the rest of the log. The node's processes should have ended.
func (l *nodeLog) Close() error {
	l.endLine()
	l.mutex.Lock()
	l.closed = true
	l.mutex.Unlock()
	l.stopSaving()
	err := errors.Join(l.output.Close(), l.input.Close())
	l.working.Wait()
	l.save()
	return errors.Join(err, l.file.err, l.file.Close())
}

// receive reads from the pipe once, without waiting, and returns the number of bytes.
func (l *nodeLog) receive(descriptor uintptr) int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.closed {
		return 0
	}
	data := l.buffer[:readAvailable(descriptor, l.buffer)]
	end := bytes.LastIndexByte(data, '\n') + 1
	if end > 0 {
		l.store(l.unfinished)
		l.store(data[:end])
		l.unfinished = l.unfinished[:0]
	}
	l.unfinished = append(l.unfinished, data[end:]...)
	if len(l.unfinished) > maxLogLine {
		l.breakLine(l.secrets.safeBreak(l.unfinished))
	}
	return len(data)
}

// breakLine makes a complete line of the first n bytes of the unfinished line. The caller holds the mutex.
func (l *nodeLog) breakLine(n int) {
	if n > 0 {
		l.store(l.unfinished[:n])
		l.store([]byte("\n"))
		l.unfinished = append(l.unfinished[:0], l.unfinished[n:]...)
	}
}

// store appends to the log, and drops what has left the window. The caller holds the mutex.
func (l *nodeLog) store(data []byte) {
	for len(data) > 0 {
		index := l.length / logBlockSize
		if old := index - logWindow/logBlockSize; old >= keptLogStart/logBlockSize && l.blocks[old] != nil {
			l.blocks[index] = l.blocks[old][:0] // reuse its memory
			delete(l.blocks, old)
		}
		n := min(len(data), logBlockSize-len(l.blocks[index]))
		l.blocks[index] = append(l.blocks[index], data[:n]...)
		l.length += int64(n)
		data = data[n:]
	}
}

// size returns the offset of the log's end. Every line that the node had finished before the call lies before it.
func (l *nodeLog) size() int64 {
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

// endLine completes the last line of a process that has ended, or that is about to be ended.
func (l *nodeLog) endLine() {
	l.size()
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.breakLine(len(l.unfinished))
}

// Write adds whole lines of the harness's own. They never land inside a line of the node.
func (l *nodeLog) Write(lines []byte) (int, error) {
	l.size() // what the node has written comes first
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.store(lines)
	return len(lines), nil
}

// read returns a copy of the log from one offset to another. It returns less if it meets a part that is no longer
// in memory.
func (l *nodeLog) read(from, to int64) []byte {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var data []byte
	for from < to {
		block := l.blocks[from/logBlockSize]
		start := from % logBlockSize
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
func (l *nodeLog) lineAfter(offset int64) int64 {
	for offset > 0 {
		data := l.read(offset-1, offset-1+logBlockSize)
		if i := bytes.IndexByte(data, '\n'); i >= 0 {
			return offset + int64(i)
		}
		offset += int64(len(data))
		if len(data) == 0 {
			size := l.size()
			if offset >= size {
				return size
			}
			// The middle of the window will not be dropped as soon as its beginning.
			offset = max(offset+1, size-logWindow/2)
		}
	}
	return 0
}

// lastLines returns the nonblank lines between two offsets, of at most the last limit bytes. They may contain secrets.
func (l *nodeLog) lastLines(from, to, limit int64) []string {
	return nonblankLines(l.read(l.lineAfter(max(from, to-limit)), to))
}

// addSecrets makes the log hide more secrets. It must be called before the start of a process that knows them.
func (l *nodeLog) addSecrets(secrets []string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.secrets = l.secrets.with(secrets)
}

// hide returns whole lines of the log without their secrets.
func (l *nodeLog) hide(lines string) string {
	l.mutex.Lock()
	secrets := l.secrets
	l.mutex.Unlock()
	return secrets.hideInLog(lines)
}
