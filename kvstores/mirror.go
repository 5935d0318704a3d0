package kvstores

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
)

// This file keeps the keys of a kvfiles node on disk, in three files that each hold all of them.
//
// An update overwrites and syncs one file after another, so a crash can tear at most one. With one more file damaged,
// a whole one is still left. A file consists of pages of one sector: an empty page, and then one for each key, in no
// particular order. Every page has
//
//	a CRC-32C of the rest of the page, 4 bytes; it reveals a flipped bit
//	the version of the file, 8 bytes; it reveals a torn write, and a file that was rolled back
//	the number of pages in the file, 4 bytes; it reveals a truncation
//	the lengths of the key and of the value, 2 bytes each
//	the key, the value, and zeros

const (
	mirrorCopies   = 3
	pageSize       = 512
	pageHeaderSize = 20
	pageCapacity   = pageSize - pageHeaderSize
)

// errNotSynced says that an update was written, but that the fsync failed.
var errNotSynced = errors.New("the update may not be durable")

// mirror is the set of files of one node. It is not safe for concurrent use.
type mirror struct {
	bug     string
	files   []*os.File
	version uint64 // the highest that was ever read or written
	// unsettled says that the files may differ, or hold unsynced data, as after a start or an error.
	unsettled bool
}

// page is the contents of a page.
type page struct {
	version uint64
	count   int // of the pages in its file
	key     string
	value   json.RawMessage // empty in the first page
}

// openMirror opens or creates the files in dir, and repairs those that are torn or damaged.
func openMirror(dir, bug string) (*mirror, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	m := &mirror{bug: bug, unsettled: true}
	missing := false
	for i := range mirrorCopies {
		path := filepath.Join(dir, fmt.Sprint("copy-", i+1))
		if _, err := os.Stat(path); err != nil {
			missing = true
		}
		file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
		if err != nil {
			return nil, errors.Join(err, m.close())
		}
		m.files = append(m.files, file)
	}
	if missing && bug == "missing-file-means-new" {
		for _, file := range m.files {
			m.empty(file)
		}
	}
	_, err := m.load()
	if err = errors.Join(err, syncDir(dir)); err != nil {
		return nil, errors.Join(err, m.close())
	}
	return m, nil
}

// load returns the state in the newest whole file, after making sure that this state is durable in all the files.
func (m *mirror) load() (Machine, error) {
	var newest []page
	hasData := false
	for _, file := range m.files {
		text, err := io.ReadAll(io.NewSectionReader(file, 0, math.MaxInt64))
		if err != nil {
			return nil, err
		}
		hasData = hasData || len(text) > 0
		pages := m.decodeFile(text)
		if pages != nil && (newest == nil || pages[0].version >= newest[0].version || m.bug == "trust-last-file") {
			newest = pages
		}
	}
	if newest == nil && hasData {
		return nil, errors.New("all copies of the data are damaged")
	}
	state := Machine{}
	for _, p := range newest {
		if json.Valid(p.value) {
			state[p.key] = p.value
		}
	}
	if !m.unsettled {
		return state, nil
	}
	// Syncing comes first, so that the rewrite never leaves two files unsynced at once.
	for _, file := range m.files {
		if err := file.Sync(); err != nil {
			return nil, err
		}
	}
	return state, m.save(state)
}

// decodeFile returns the pages of a file, or nil unless the file is whole.
func (m *mirror) decodeFile(text []byte) []page {
	var pages []page
	for raw := range slices.Chunk(text, pageSize) {
		p, ok := m.decodePage(raw)
		if !ok {
			break
		}
		m.version = max(m.version, p.version) // so that no version is used for two different writes
		pages = append(pages, p)
	}
	if len(pages) == 0 || pages[0].count == 0 {
		return nil
	}
	cutOff := len(text) < pages[0].count*pageSize && len(pages) == len(text)/pageSize
	if len(pages) < pages[0].count && !(cutOff && m.bug == "accept-short-file") {
		return nil
	}
	pages = pages[:min(len(pages), pages[0].count)] // any others are left from a longer file
	checked := pages
	switch m.bug {
	case "assume-atomic-write":
		checked = nil
	case "assume-ordered-write":
		checked = pages[len(pages)-1:]
	}
	if slices.ContainsFunc(checked, func(p page) bool { return p.version != pages[0].version }) {
		return nil
	}
	return pages
}

// decodePage decodes a page. ok is false if it is damaged.
func (m *mirror) decodePage(raw []byte) (p page, ok bool) {
	if len(raw) < pageSize || m.bug != "no-checksum" && binary.BigEndian.Uint32(raw) != m.checksum(raw) {
		return page{}, false
	}
	keyEnd := pageHeaderSize + int(binary.BigEndian.Uint16(raw[16:]))
	valueEnd := keyEnd + int(binary.BigEndian.Uint16(raw[18:]))
	if valueEnd > pageSize {
		return page{}, false
	}
	return page{
		version: binary.BigEndian.Uint64(raw[4:]),
		count:   int(binary.BigEndian.Uint32(raw[12:])),
		key:     string(raw[pageHeaderSize:keyEnd]),
		value:   raw[keyEnd:valueEnd],
	}, true
}

// encodePage encodes a page, whose key and value must fit.
func (m *mirror) encodePage(p page) []byte {
	raw := make([]byte, pageSize)
	binary.BigEndian.PutUint64(raw[4:], p.version)
	binary.BigEndian.PutUint32(raw[12:], uint32(p.count))
	binary.BigEndian.PutUint16(raw[16:], uint16(len(p.key)))
	binary.BigEndian.PutUint16(raw[18:], uint16(len(p.value)))
	copy(raw[pageHeaderSize:], p.key+string(p.value))
	binary.BigEndian.PutUint32(raw, m.checksum(raw))
	return raw
}

// checksum returns what belongs into the first four bytes of a page.
func (m *mirror) checksum(raw []byte) uint32 {
	if m.bug == "no-checksum" {
		return 0
	}
	return crc32.Checksum(raw[4:], castagnoli())
}

// save makes state durable in all the files. After an error, the next load returns either it or the state before.
func (m *mirror) save(state Machine) error {
	m.version++
	text := m.encodePage(page{version: m.version, count: len(state) + 1})
	for key, value := range state {
		text = append(text, m.encodePage(page{version: m.version, count: len(state) + 1, key: key, value: value})...)
	}
	m.unsettled = true
	for _, file := range m.files {
		if m.bug == "empty-before-write" {
			m.empty(file)
		}
		if _, err := file.WriteAt(text, 0); err != nil && m.bug != "ignore-write-error" {
			return err
		}
		if err := file.Sync(); err != nil {
			return fmt.Errorf("%w: %w", errNotSynced, err)
		}
	}
	m.unsettled = false
	return nil
}

// empty makes a file say that it holds no keys. Only bugs do that. A truncation would take so long that a kill
// at a random time could hit it.
func (m *mirror) empty(file *os.File) {
	_, _ = file.WriteAt(m.encodePage(page{version: m.version, count: 1}), 0)
}

func (m *mirror) close() (err error) {
	for _, file := range m.files {
		err = errors.Join(err, file.Close())
	}
	return err
}
