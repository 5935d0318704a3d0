package decode

// This file has what the file system models (extent, namespace, block, generation) and their analyses share:
// how the data and results of system calls are read, and on which node a call ran.

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"strings"

	"pinyon/engine/history"
)

// NodeOf returns the name of the node on which operation i ran, or that of its client if no node was recorded.
func NodeOf(h *history.Raw, i int) string { return cmp.Or(h.Node(i), ClientName(h, i)) }

// ClientName returns the name of the client that called operation i. A client may have used several processes.
func ClientName(h *history.Raw, i int) string { return BareName(h.ClientOf(h.Process(i))) }

// Errno returns v if it is the name of an error, such as "EIO", and otherwise "".
func Errno(v history.Value) string {
	if s, _ := v.Str(); len(s) > 2 && s[0] == 'E' && strings.Trim(s, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
		return s
	}
	return ""
}

// Succeeded reports whether the output says no more than "done", which a system call may also do by returning 0.
func (r Recorded) Succeeded() bool { return r.Acknowledges() || r.Out == history.Int(0) }

// CallSucceeded is the output of a system call that returns nothing but its success.
var CallSucceeded = Custom("nothing (record an error as fail, or as info if the call may have had an effect)",
	func(r Recorded) (history.Value, bool) { return history.Absent, r.Succeeded() }).Unlisted()

// SuccessOrErrno is the output of a system call whose error matters. Its normal form is true, or the error's name.
var SuccessOrErrno = OneOf(
	Anything.Where("", func(v history.Value) bool { return Errno(v) != "" }), CallSucceeded.Means(history.True),
).Called(`nothing, or an error such as "EIO"`)

// Bytes is data in any of the forms in which it may be recorded. Its normal form is a string or, since a string
// cannot hold every byte, an array of one string in hexadecimal. BytesOf reads either.
var Bytes = OneOf(
	Text,
	encodedBytes("hex", hex.DecodeString),
	encodedBytes("base64", base64.StdEncoding.DecodeString),
	Custom("", func(r Recorded) (history.Value, bool) {
		elems, _ := r.Out.Elems()
		data := make([]byte, len(elems))
		for i, e := range elems {
			n, ok := e.Int64()
			data[i] = byte(n)
			if !ok || n != int64(data[i]) {
				return history.Absent, false
			}
		}
		return inHex(data), r.Out.Kind() == history.KindArray
	}),
).Called(`a string, an array of bytes, {"hex": ...} or {"base64": ...}`)

// encodedBytes returns the shape of an object whose one field has data in the encoding of that name.
func encodedBytes(name string, decodeText func(string) ([]byte, error)) Shape {
	object := Record(Required(name, Text))
	return Custom("", func(r Recorded) (history.Value, bool) {
		normal, ok := object.ReadOutput(r)
		data, err := decodeText(BareName(normal.Get(name)))
		return inHex(data), ok && err == nil
	})
}

func inHex(data []byte) history.Value { return history.Array(history.String(hex.EncodeToString(data))) }

// BytesOf returns the data in the normal form of Bytes.
func BytesOf(normal history.Value) string {
	if text, isText := normal.Str(); isText {
		return text
	}
	encoded, _ := Pair(normal)
	data, _ := hex.DecodeString(BareName(encoded))
	return string(data)
}

// BytesRead is the output of a read of a file.
var BytesRead = OneOf(Bytes, Null.Means(history.String(""))).Called(Bytes.Form()).
	Noting("less than length only at the end of the file")
