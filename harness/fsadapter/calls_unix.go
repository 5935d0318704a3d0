//go:build unix

package fsadapter

// This file makes the system calls for the operations in calls.go. It runs in a worker.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"

	"golang.org/x/sys/unix"

	"pinyon/harness/adapter"
)

// maxFileSize is far more than any file that Pinyon writes. It ends the read of a file that has no end.
const maxFileSize = 64 << 20

// perform returns the output of an operation, which means nothing if there is an error.
func (f *files) perform(op adapter.Op) (any, error) {
	switch op.F {
	case greet:
		return nil, nil
	case Device:
		var status unix.Stat_t
		mountPath, _ := path.Split(f.testPath) // its final slash makes stat refuse anything but a directory
		err := unix.Stat(mountPath, &status)
		return fmt.Sprint(status.Dev), failed("stat", err)
	case Shared:
		return entry{directory: unix.AT_FDCWD, name: f.testPath}.exists()
	case makeTestDirectory:
		return nil, f.createTestDirectory()
	case removeTestDirectory:
		return nil, failed("remove", os.RemoveAll(f.testPath)) // it follows no link
	case "put":
		return nil, f.put(op.Key, string(op.In))
	case "add":
		return nil, f.add(op.Key, string(op.In))
	case "read":
		return f.elements(op.Key)
	}
	var in Arguments
	if err := json.Unmarshal(op.In, &in); err != nil && len(op.In) > 0 {
		return nil, fmt.Errorf("the input of %s: %w", op.F, err)
	}
	switch op.F {
	case Close:
		return nil, f.close()
	case Pwrite:
		return nil, f.writeAt(f.file, []byte(in.Data), in.Offset)
	case Pread:
		data, err := readAt(f.file, in.Offset, cmp.Or(in.Size, maxFileSize))
		return bytesOutput(data), err
	case Fsync:
		return nil, f.change("fsync", unix.Fsync(f.file))
	case Append:
		return nil, f.appendAndClose(body(in.Value, in.Size))
	case Flock, Fcntl:
		return f.lock(op.F, in.Mode)
	}
	at, err := f.locate(op.Key)
	if err != nil {
		return nil, err
	}
	return f.performAt(at, op.F, in)
}

// performAt is perform for the operations that take a path.
func (f *files) performAt(at entry, operation string, in Arguments) (any, error) {
	switch operation {
	case Mkdir:
		return nil, f.change("mkdir", unix.Mkdirat(at.directory, at.name, 0o755))
	case Create:
		return f.create(at)
	case Unlink:
		return nil, f.change("unlink", unix.Unlinkat(at.directory, at.name, 0))
	case Rename:
		from, err := f.locate(in.From)
		if err != nil {
			return nil, err
		}
		return nil, f.rename(from, at)
	case Lookup:
		return at.exists()
	case Readdir:
		return at.list()
	case Save:
		return nil, f.save(at, body(in.Value, in.Size))
	case Get:
		return at.value()
	case Records:
		data, _, err := at.contents()
		values := []any{}
		for line := range bytes.Lines(data) {
			values = append(values, valueOf(line))
		}
		return values, err
	case Open:
		return nil, f.open(at, in.Mode)
	}
	return nil, fmt.Errorf("unknown operation %q", operation)
}

func (f *files) create(at entry) (any, error) {
	descriptor, err := at.open(unix.O_WRONLY | unix.O_CREAT | unix.O_EXCL)
	if err == unix.EEXIST {
		return "EEXIST", nil
	}
	if err := f.change("open", err); err != nil {
		return nil, err
	}
	return nil, failed("close", unix.Close(descriptor))
}

func (f *files) rename(from, to entry) error {
	return f.change("rename", unix.Renameat(from.directory, from.name, to.directory, to.name))
}

// list returns the names in a directory, sorted.
func (e entry) list() ([]string, error) {
	descriptor, err := e.open(unix.O_RDONLY | unix.O_DIRECTORY)
	if err != nil {
		return nil, failed("opendir", err)
	}
	directory := os.NewFile(uintptr(descriptor), e.name)
	defer directory.Close()
	names, err := directory.Readdirnames(0)
	slices.Sort(names)
	return names, failed("readdir", err)
}

// save makes data the contents of a file. A file system without fsync can do no better than to close the file.
func (f *files) save(at entry, data []byte) error {
	descriptor, err := at.open(unix.O_WRONLY | unix.O_CREAT | unix.O_TRUNC)
	if err := f.change("open", err); err != nil {
		return err
	}
	err = f.writeAt(descriptor, data, 0)
	if err == nil {
		err = syncIfSupported(descriptor)
	}
	return cmp.Or(err, failed("close", unix.Close(descriptor)))
}

// createTestDirectory also syncs the new name, since a power failure could otherwise remove all the test data with it.
func (f *files) createTestDirectory() error {
	if err := f.change("mkdir", unix.Mkdir(f.testPath, 0o755)); err != nil {
		return err
	}
	// A mount whose root cannot be read or synced can still be probed.
	mountPath, _ := path.Split(f.testPath)
	if parent, err := unix.Open(mountPath, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0); err == nil {
		_ = unix.Fsync(parent)
		_ = unix.Close(parent)
	}
	return nil
}

// appendAndClose appends to the open file. If the write is refused, closing the file does not count as a change.
func (f *files) appendAndClose(data []byte) error {
	err := f.append(data)
	if err == nil {
		return f.close()
	}
	mayHaveChanged := f.mayHaveChanged
	_ = f.close()
	f.mayHaveChanged = mayHaveChanged
	return err
}

func syncIfSupported(descriptor int) error {
	if err := unix.Fsync(descriptor); !isUnsupported(err) {
		return failed("fsync", err)
	}
	return nil
}

// contents opens a file and reads it to its end.
func (e entry) contents() (data []byte, found bool, err error) {
	descriptor, err := e.open(unix.O_RDONLY)
	if err == unix.ENOENT {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, failed("open", err)
	}
	defer unix.Close(descriptor)
	data, err = readAt(descriptor, 0, maxFileSize)
	return data, true, err
}

// value returns the value of a file's body, or null if there is no such file.
func (e entry) value() (any, error) {
	data, found, err := e.contents()
	if !found {
		return json.RawMessage("null"), err
	}
	return valueOf(data), err
}

// readAt reads until it has size bytes, or the file ends.
func readAt(descriptor int, offset int64, size int) ([]byte, error) {
	var data []byte
	for len(data) < size {
		data = slices.Grow(data, min(size-len(data), 32<<10))
		n, err := unix.Pread(descriptor, data[len(data):min(size, cap(data))], offset+int64(len(data)))
		if n <= 0 {
			return data, failed("read", err)
		}
		data = data[:len(data)+n]
	}
	return data, nil
}

// writeAt writes all of data.
func (f *files) writeAt(descriptor int, data []byte, offset int64) error {
	for written := 0; written < len(data); {
		n, err := unix.Pwrite(descriptor, data[written:], offset+int64(written))
		if err := f.change("write", err); err != nil {
			return err
		}
		written += n
	}
	return nil
}

// append writes data with one call, since only that is atomic.
func (f *files) append(data []byte) error {
	n, err := unix.Write(f.file, data)
	if err := f.change("write", err); err != nil || n == len(data) {
		return err
	}
	// A short write gives no reason, such as a full disk. The next write does.
	_, err = unix.Write(f.file, data[n:])
	return cmp.Or(failed("write", err), fmt.Errorf("write: the call took only %d of %d bytes", n, len(data)))
}

var openModes = map[string]int{
	"read":    unix.O_RDONLY,
	"update":  unix.O_RDWR,
	"replace": unix.O_WRONLY | unix.O_TRUNC,
	"append":  unix.O_WRONLY | unix.O_APPEND,
}

// open replaces the worker's open file.
func (f *files) open(at entry, mode string) error {
	if f.file != noFile {
		_ = unix.Close(f.file)
		f.file = noFile
	}
	descriptor, err := at.open(openModes[mode])
	if err == nil {
		f.file = descriptor
	}
	if mode == "replace" {
		return f.change("open", err)
	}
	return failed("open", err)
}

func (f *files) close() error {
	err := unix.Close(f.file)
	f.file = noFile
	return f.change("close", err)
}

var (
	flockModes = map[string]int{"read": unix.LOCK_SH, "write": unix.LOCK_EX, "unlock": unix.LOCK_UN}
	fcntlModes = map[string]int16{"read": unix.F_RDLCK, "write": unix.F_WRLCK, "unlock": unix.F_UNLCK}
)

// lock sets the lock on the whole of the open file, without waiting. It returns false if another process is in the way.
func (f *files) lock(call, mode string) (bool, error) {
	var err error
	if call == Flock {
		err = unix.Flock(f.file, flockModes[mode]|unix.LOCK_NB)
	} else {
		err = unix.FcntlFlock(uintptr(f.file), unix.F_SETLK, &unix.Flock_t{Type: fcntlModes[mode]})
	}
	if mode != "unlock" && isAny(err, unix.EAGAIN, unix.EACCES) {
		return false, nil
	}
	return true, f.change(call, err)
}
