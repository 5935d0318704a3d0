package kvstores

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sync"
)

// This file has the format of the append-only files in which the example stores keep their state (journal.go and
// wal.go). After a kill or a power failure, it recovers the whole records, and tells a torn last record, which is
// normal, from real corruption.

// framing is the layout of the records in a file, with a choice of byte order. The records follow each other, and
// each has:
//
//	the length of the payload, 4 bytes
//	the CRC-32C of the payload, 4 bytes
//	the payload, of at least one byte
//
// A kill leaves a prefix of what was written, perhaps followed by zeros. So a broken record with nothing but zeros
// after it is dropped. A broken record with more data after it is an error, and so is a whole record whose length
// field is wrong.
type framing struct {
	order interface {
		binary.ByteOrder
		binary.AppendByteOrder
	}
}

// recordHeaderSize is the size of a record's length and checksum, in bytes.
const recordHeaderSize = 8

var castagnoli = sync.OnceValue(func() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) })

// append appends a record to b.
func (f framing) append(b, payload []byte) []byte {
	b = f.order.AppendUint32(b, uint32(len(payload)))
	b = f.order.AppendUint32(b, crc32.Checksum(payload, castagnoli()))
	return append(b, payload...)
}

// first returns the payload of the record at the start of text, or nil if that record is incomplete or damaged.
func (f framing) first(text []byte) []byte {
	if len(text) < recordHeaderSize {
		return nil
	}
	size := int(f.order.Uint32(text))
	rest := text[recordHeaderSize:]
	if size < 1 || size > len(rest) || crc32.Checksum(rest[:size], castagnoli()) != f.order.Uint32(text[4:]) {
		return nil
	}
	return rest[:size]
}

// read passes the payload of each whole record in text to use, and returns the offset at which the last one ends. It
// returns an error if what follows is corruption, and not a torn write.
func (f framing) read(text []byte, use func(payload []byte) error) (end int, err error) {
	for payload := f.first(text); payload != nil; payload = f.first(text[end:]) {
		if err := use(payload); err != nil {
			return 0, fmt.Errorf("the record at byte %d: %w", end, err)
		}
		end += recordHeaderSize + len(payload)
	}
	if broken := text[end:]; len(broken) >= recordHeaderSize {
		size := int(f.order.Uint32(broken))
		rest := broken[recordHeaderSize:]
		switch {
		case size == 0 && !onlyZeros(broken), f.hasDamagedLength(rest, f.order.Uint32(broken[4:])):
			return 0, fmt.Errorf("the length of the record at byte %d is damaged", end)
		case size <= len(rest) && !onlyZeros(rest[size:]):
			return 0, fmt.Errorf("the record at byte %d is damaged and is not the last; "+
				"the file was corrupted after it was written", end)
		}
	}
	return end, nil // the rest is zeros, or torn
}

func onlyZeros(b []byte) bool { return len(bytes.TrimLeft(b, "\x00")) == 0 }

// hasDamagedLength reports whether a record that seems cut off is in fact whole, with a damaged length field. rest
// is all that follows its header, and sum is its checksum. The record is whole if some prefix of rest has that
// checksum, and is followed by nothing, by zeros or by another record.
func (f framing) hasDamagedLength(rest []byte, sum uint32) bool {
	written := len(bytes.TrimRight(rest, "\x00"))
	// Compute the CRC byte by byte, to get that of every prefix in one pass.
	crc := ^uint32(0)
	for i, b := range rest[:min(written+1, len(rest))] { // the last byte of a payload may be a zero
		crc = castagnoli()[byte(crc)^b] ^ crc>>8
		if ^crc == sum && (i+1 >= written || f.first(rest[i+1:]) != nil) {
			return true
		}
	}
	return false
}

// open opens or creates the file of records at path, passes each payload to use, and cuts off a torn last record. It
// returns the file, positioned at its end, and that offset.
func (f framing) open(path string, use func(payload []byte) error) (file *os.File, end int64, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, 0, err
	}
	if file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644); err != nil {
		return nil, 0, err
	}
	good := 0
	text, err := io.ReadAll(file)
	if err == nil {
		good, err = f.read(text, use)
	}
	if err == nil {
		end, err = file.Seek(int64(good), io.SeekStart)
	}
	if err == nil {
		err = errors.Join(file.Truncate(end), file.Sync(), syncDir(filepath.Dir(path)))
	}
	if err != nil {
		return nil, 0, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	return file, end, nil
}

// replaceFile atomically replaces the file at path by one that holds text, and returns it open. After a kill, either
// the old file is there or the new one.
func replaceFile(path string, text []byte) (*os.File, error) {
	file, err := os.Create(path + ".new")
	if err != nil {
		return nil, err
	}
	_, err = file.Write(text)
	if err = errors.Join(err, file.Sync()); err == nil {
		err = os.Rename(path+".new", path)
	}
	if err = errors.Join(err, syncDir(filepath.Dir(path))); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// syncDir makes the names in dir durable.
func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
