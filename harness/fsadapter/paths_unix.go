//go:build unix

package fsadapter

// This file finds a worker's files, in such a way that no path leads out of the test directory. os.Root would do the
// same, but it opens each directory anew for every call, which makes an NFS client refresh the caches under test. It
// also repeats calls after EINTR, although they may have taken effect.

import (
	"fmt"
	"io/fs"
	"path"

	"golang.org/x/sys/unix"
)

const (
	noFile    = -1 // in place of a descriptor
	openFlags = unix.O_NOFOLLOW | unix.O_CLOEXEC
)

// files is the state of a worker.
type files struct {
	testPath       string
	directories    map[string]int // descriptors, by path within the test directory, which itself is "."
	file           int            // the descriptor from the operation Open, or noFile
	mayHaveChanged bool           // the current operation may have had an effect
}

func newFiles(testPath string) *files {
	return &files{testPath: testPath, directories: map[string]int{}, file: noFile}
}

// entry is a name in an open directory.
type entry struct {
	directory int
	name      string
}

// locate opens the directories on the way to a path, unless they are open already.
func (f *files) locate(key string) (entry, error) {
	if key == "." {
		return entry{directory: unix.AT_FDCWD, name: f.testPath}, nil
	}
	if !fs.ValidPath(key) {
		return entry{}, fmt.Errorf("the key %q is no path within the test directory", key)
	}
	parent := path.Dir(key)
	if _, isOpen := f.directories[parent]; !isOpen {
		above, err := f.locate(parent)
		if err != nil {
			return entry{}, err
		}
		descriptor, err := above.open(unix.O_RDONLY | unix.O_DIRECTORY)
		if err == unix.ENOENT && parent == "." {
			return entry{}, failed("the test directory is lost, or the file system is not mounted", err)
		}
		if err != nil {
			return entry{}, failed("opening a directory", err)
		}
		f.directories[parent] = descriptor
	}
	return entry{directory: f.directories[parent], name: path.Base(key)}, nil
}

func (f *files) closeDirectories() {
	for _, descriptor := range f.directories {
		_ = unix.Close(descriptor)
	}
	clear(f.directories)
}

func (e entry) open(flags int) (int, error) {
	return unix.Openat(e.directory, e.name, flags|openFlags, 0o644)
}

// exists reports whether stat finds the entry.
func (e entry) exists() (bool, error) {
	err := unix.Fstatat(e.directory, e.name, new(unix.Stat_t), unix.AT_SYMLINK_NOFOLLOW)
	if err == unix.ENOENT {
		return false, nil
	}
	return err == nil, failed("stat", err)
}
