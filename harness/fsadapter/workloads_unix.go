//go:build unix

package fsadapter

// This file has the operations of the workloads of a run. They store data as a careful program would, so that
// whatever was acknowledged must survive any crash.

import (
	"crypto/rand"
	"hash/crc32"

	"golang.org/x/sys/unix"
)

// bodySizes are the sizes of files, of which each value gets one.
var bodySizes = []int{100, 700, 4096, 5000, 20_000, 70_000}

// put replaces a file: it writes and syncs a temporary file, renames it, and syncs the directory.
func (f *files) put(key, value string) error {
	at, err := f.locate(key)
	if err != nil {
		return err
	}
	temporary := entry{directory: at.directory, name: "new-" + rand.Text()}
	size := bodySizes[crc32.ChecksumIEEE([]byte(value))%uint32(len(bodySizes))]
	err = f.save(temporary, body(value, size))
	f.mayHaveChanged = false // nobody reads the temporary file
	if err != nil {
		_ = unix.Unlinkat(temporary.directory, temporary.name, 0)
		return err
	}
	if err := f.rename(temporary, at); err != nil {
		return err
	}
	return syncIfSupported(at.directory)
}
