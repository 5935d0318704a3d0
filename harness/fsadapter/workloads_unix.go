//go:build unix

package fsadapter

// This file has the operations of the workloads of a run. They store data as a careful program would, so that
// whatever was acknowledged must survive any crash.

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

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

// add adds an element to a set, which is a directory with one file for each element.
func (f *files) add(key, element string) error {
	set, err := f.locate(key)
	if err != nil {
		return err
	}
	if err := unix.Mkdirat(set.directory, set.name, 0o755); err != nil && err != unix.EEXIST {
		return failed("mkdir", err)
	}
	// Another client may have made the directory, and not yet synced its name.
	if err := syncIfSupported(set.directory); err != nil {
		return err
	}
	return f.put(key+"/"+elementPrefix+element, element)
}

// elementPrefix tells the files of elements from temporary ones.
const elementPrefix = "element-"

// elements returns the elements of a set. One counts only if its file has the right contents.
func (f *files) elements(key string) ([]json.RawMessage, error) {
	elements := []json.RawMessage{}
	set, err := f.locate(key)
	if err != nil {
		return nil, err
	}
	if exists, err := set.exists(); !exists {
		return elements, err
	}
	names, err := set.list()
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Compact(names) { // a listing may repeat a name while the directory changes
		element, isElement := strings.CutPrefix(name, elementPrefix)
		if !isElement {
			continue
		}
		file, err := f.locate(key + "/" + name)
		if err != nil {
			return nil, err
		}
		value, err := file.value()
		if err != nil {
			return nil, fmt.Errorf("the file %s/%s is listed, but unreadable: %w", key, name, err)
		}
		if whole, _ := value.(json.RawMessage); whole != nil && string(whole) == element {
			elements = append(elements, whole)
		}
	}
	return elements, nil
}
