//go:build unix

package fsadapter

// This file encodes values as the contents of files, so that a reader can tell a whole version from any mixture.

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"unicode/utf8"

	"pinyon/harness/adapter"
)

// trailerSize is the length of a body's checksum in hexadecimal, and its newline.
const trailerSize = 2*sha256.Size + 1

// body returns a line of the given size, or as much longer as it must be. It repeats the value, so that the bodies of
// two values differ in every block. A tab follows each copy, which compact JSON never contains.
func body(value string, size int) []byte {
	unit := []byte(value + "\t")
	length := max(size-trailerSize, len(unit))
	content := bytes.Repeat(unit, length/len(unit)+1)[:length]
	return append(content, trailer(content)...)
}

func trailer(content []byte) []byte { return fmt.Appendf(nil, "%x\n", sha256.Sum256(content)) }

// valueOf returns the value of a body, as an output.
func valueOf(data []byte) any {
	length := len(data) - trailerSize
	if length < 0 || !bytes.Equal(data[length:], trailer(data[:length])) {
		return fmt.Sprintf("torn: %d bytes", len(data))
	}
	value, _, _ := bytes.Cut(data, []byte("\t"))
	return adapter.Value(value)
}

// bytesOutput returns any bytes in a form that the model extent reads.
func bytesOutput(data []byte) any {
	if utf8.Valid(data) {
		return string(data)
	}
	return map[string]string{"hex": hex.EncodeToString(data)}
}
