package analysis

// This file decodes the operations of the analysis close-to-open. Apart from open and close, they are recorded as for
// the model extent.

import (
	"fmt"
	"math"
	"strings"

	"pinyon/engine/history"
	"pinyon/models/internal/decode"
)

// fileCall is the input of an operation.
type fileCall struct {
	f      string
	offset int64  // for a truncation, the new size
	length int64  // of a read; 0 if it was not recorded
	data   string // of a write
}

// fileResult is the output of an operation.
type fileResult struct {
	data    string // of a read
	written int64
	failed  bool // an fsync or a close returned an error
}

func (c fileCall) changes() bool { return c.f == "write" || c.f == "truncate" }

// isExceededBy reports whether a result has more bytes than the call asked for.
func (c fileCall) isExceededBy(r fileResult) bool {
	return r.written > int64(len(c.data)) || c.length > 0 && int64(len(r.data)) > c.length
}

func fileOps() []decode.Operation[fileCall, fileResult] {
	// The limit keeps the end of a range from overflowing.
	position := decode.Position.Where("a number from 0 to 2^62", func(n history.Value) bool {
		return decode.Int64(n) <= 1<<62
	})
	write := decode.Arguments(decode.Required("offset", position), decode.Required("data", decode.Bytes))
	read := decode.Arguments(decode.Required("offset", position), decode.Optional("length", decode.Position))
	truncate := decode.Arguments(decode.Required("size", position))
	flush := func(f string, aliases ...string) decode.Operation[fileCall, fileResult] {
		return decode.Operation[fileCall, fileResult]{
			OpDoc: decode.OpDoc{F: f, Aliases: aliases},
			Takes: decode.Nothing, Input: decode.Always(fileCall{f: f}),
			Returns: decode.SuccessOrErrno,
			Output:  decode.To(func(v history.Value) fileResult { return fileResult{failed: decode.Errno(v) != ""} }),
		}
	}
	return []decode.Operation[fileCall, fileResult]{{
		OpDoc: decode.OpDoc{F: "open"},
		Takes: decode.Nothing, Input: decode.Always(fileCall{f: "open"}), Returns: decode.CallSucceeded,
	}, {
		OpDoc: decode.OpDoc{F: "write", Aliases: []string{"pwrite"}},
		Takes: write.Noting("the data is " + decode.Bytes.Form()),
		Input: decode.From(func(normal history.Value) fileCall {
			args := write.Fields(normal)
			return fileCall{f: "write", offset: decode.Int64(args[0]), data: decode.BytesOf(args[1])}
		}),
		Returns: decode.OneOf(decode.Position, decode.Done).Called("nothing, or the number of bytes written"),
		Output:  decode.To(func(n history.Value) fileResult { return fileResult{written: decode.Int64(n)} }),
	}, {
		OpDoc: decode.OpDoc{F: "read", Aliases: []string{"pread"}},
		Takes: read.Or(history.Absent).Noting("nothing for the whole file"),
		Input: decode.From(func(normal history.Value) fileCall {
			if normal == history.Absent {
				return fileCall{f: "read", length: math.MaxInt64}
			}
			args := read.Fields(normal)
			return fileCall{f: "read", offset: decode.Int64(args[0]), length: decode.Int64(args[1])}
		}),
		Returns: decode.BytesRead,
		Output:  decode.To(func(normal history.Value) fileResult { return fileResult{data: decode.BytesOf(normal)} }),
		NilRead: true,
	}, {
		OpDoc: decode.OpDoc{F: "truncate", Aliases: []string{"ftruncate"}},
		Takes: truncate.Called("the new size"), Returns: decode.CallSucceeded,
		Input: decode.From(func(normal history.Value) fileCall {
			return fileCall{f: "truncate", offset: decode.Int64(truncate.Fields(normal)[0])}
		}),
	}, flush("fsync", "fdatasync", "sync"), flush("close")}
}

// fileCallText writes an operation with only the start of its data.
func fileCallText(f string, in, out history.Literal) string {
	brief := func(recorded history.Literal) string {
		const shown = 24
		if start := fmt.Sprintf("%.*s", shown, string(recorded)); len(start) < len(recorded) {
			return start + "..."
		}
		return string(recorded)
	}
	return strings.TrimSuffix(strings.TrimSpace(f+" "+brief(in))+" = "+brief(out), " = ")
}
