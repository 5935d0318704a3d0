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
)

// framing is how records stand in a file, one behind the other:
//
//	length of the payload, 4 bytes
//	CRC-32C of the payload, 4 bytes
//	the payload, of at least one byte
//
// A kill leaves a prefix of what was written. So a broken record with nothing but
// zeros behind it is dropped. One with more behind it is an error, and so is one
// that is whole but says a wrong length.
type framing struct {
	order interface {
		binary.ByteOrder
		binary.AppendByteOrder
	}
}

// frame is the size of a record's length and checksum, in bytes.
const frame = 8

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// append appends a record to b.
func (f framing) append(b, payload []byte) []byte {
	b = f.order.AppendUint32(b, uint32(len(payload)))
	b = f.order.AppendUint32(b, crc32.Checksum(payload, castagnoli))
	return append(b, payload...)
}

// first returns the payload of the record at the start of text; nil: it is not whole.
func (f framing) first(text []byte) []byte {
	if len(text) < frame {
		return nil
	}
	size, rest := int(f.order.Uint32(text)), text[frame:]
	if size < 1 || size > len(rest) || crc32.Checksum(rest[:size], castagnoli) != f.order.Uint32(text[4:]) {
		return nil
	}
	return rest[:size]
}

// read gives each payload to use, and returns where the last whole record ends.
func (f framing) read(text []byte, use func(payload []byte) error) (end int, err error) {
	for payload := f.first(text); payload != nil; payload = f.first(text[end:]) {
		if err := use(payload); err != nil {
			return 0, fmt.Errorf("the record at byte %d: %w", end, err)
		}
		end += frame + len(payload)
	}
	if broken := text[end:]; len(broken) >= frame {
		switch size, rest := int(f.order.Uint32(broken)), broken[frame:]; {
		case size == 0 && !onlyZeros(broken), f.wrongLength(rest, f.order.Uint32(broken[4:])):
			return 0, fmt.Errorf("the length of the record at byte %d is damaged", end)
		case size <= len(rest) && !onlyZeros(rest[size:]):
			return 0, fmt.Errorf("the record at byte %d is damaged and is not the last; the file was corrupted after it was written", end)
		}
	}
	return end, nil // the rest is zeros, or torn
}

func onlyZeros(b []byte) bool { return len(bytes.TrimLeft(b, "\x00")) == 0 }

// wrongLength tells a record whose length is damaged from one that a kill cut
// off: rest, which begins with its payload, has an end at which its checksum
// holds, with nothing, zeros or another record behind it.
func (f framing) wrongLength(rest []byte, sum uint32) bool {
	written := len(bytes.TrimRight(rest, "\x00"))
	crc := ^uint32(0)
	for i, b := range rest[:min(written+1, len(rest))] { // the last byte of a payload may be a zero
		crc = castagnoli[byte(crc)^b] ^ crc>>8
		if ^crc == sum && (i+1 >= written || f.first(rest[i+1:]) != nil) {
			return true
		}
	}
	return false
}

// open opens or makes the file of records at path, gives what it holds to use, and cuts
// off what is torn. The file's offset is its end.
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

// replaced writes a file beside path and gives it that name. After a kill either the
// old file is there or the new.
func replaced(path string, text []byte) (*os.File, error) {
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
