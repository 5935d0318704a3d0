package models

// This file decodes the operations of the model extent, which is the bytes of one file, and makes its entry. The state
// and the steps are in extent.go. There, a byteRun is a range of offsets with its data, in which anything beyond the
// data is zeros, and fileBytes is the state.

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models/internal/decode"
)

// extentIn is the input of an operation. The decoders set f and the range and data of byteRun, and bindExtent sets the
// rest.
type extentIn struct {
	f       string // "write", "read", "truncate", "fallocate" or "fsync"
	byteRun        // the offsets that it is about, and the data of a write
	node    string // on which it ran
	crash   *crash // the next crash of that node or of the operation's client, or nil
	// The latest times at which it may have been called and have returned, given the clock error.
	latestCall, latestReturn int64
	versions                 *[]*byteRun // all writes to the file, which are needed only to name an anomaly
}

// extentOut is the output of an operation.
type extentOut struct {
	*byteRun        // what a read returned
	written  int64  // how many bytes a write says it wrote
	errno    string // the error of an fsync, or ""
}

// bytesDoc describes the forms in which data may be recorded.
const bytesDoc = `a string, an array of bytes, {"hex": ...} or {"base64": ...}`

// bytesOf decodes data in any of the forms that bytesDoc lists.
func bytesOf(v history.Value) (string, bool) {
	if v.Kind() == history.KindString {
		return v.Str()
	}
	encodings := map[string]func(string) ([]byte, error){
		"hex":    hex.DecodeString,
		"base64": base64.StdEncoding.DecodeString,
	}
	for name, decodeText := range encodings {
		if args, ok := arguments(v, name); ok && v.Kind() != history.KindArray && args[0].Kind() == history.KindString {
			data, err := decodeText(decode.BareName(args[0]))
			return string(data), err == nil
		}
	}
	elems, _ := v.Elems()
	data := make([]byte, len(elems))
	for i, e := range elems {
		n, ok := e.Int64()
		data[i] = byte(n)
		if !ok || n != int64(data[i]) {
			return "", false
		}
	}
	return string(data), v.Kind() == history.KindArray
}

func writeBytesInput(v history.Value) (*extentIn, string) {
	args, ok := arguments(v, "offset", "data")
	data, isData := bytesOf(args[1])
	// placesOf makes a range of an offset and a length, which must be non-negative integers.
	p, valid := placesOf(args[0], history.Int(int64(len(data))))
	in := &extentIn{f: "write", byteRun: byteRun{Places: p, data: data}}
	return in, decode.Unless(ok && isData && valid, `{"offset": 0, "data": ...} (`+bytesDoc+")")
}

// writeBytesOutput decodes how many bytes a write wrote. After a mere acknowledgement, the output is not known, and all
// of them count.
func writeBytesOutput(r decode.Recorded) (extentOut, bool, string) {
	n, isCount := r.Out.Int64()
	return extentOut{written: n}, isCount,
		decode.Unless(isCount && n >= 0 || r.Acknowledges(), "nothing, or the number of bytes written"+errorAdvice)
}

// rangeInput returns the input decoder of the operation f, which takes an offset and a length. length is the default,
// or Absent if there is none. A read without any input is of the whole file.
func rangeInput(f string, length history.Value) func(history.Value) (*extentIn, string) {
	return func(v history.Value) (*extentIn, string) {
		if f == "read" && decode.IsNil(v) {
			return &extentIn{f: f, byteRun: byteRun{Places: allPositions}}, ""
		}
		args, ok := arguments(v, "offset", "length")
		p, valid := placesOf(args[0], cmp.Or(args[1], length))
		return &extentIn{f: f, byteRun: byteRun{Places: p}}, decode.Unless(ok && valid, `{"offset": 0, "length": 4096}`)
	}
}

// readBytesOutput decodes the data that a read returned. Null is no data.
func readBytesOutput(r decode.Recorded) (extentOut, bool, string) {
	data, ok := bytesOf(r.Out)
	return extentOut{byteRun: &byteRun{data: data}}, true, decode.Unless(ok || r.Out == history.Null, bytesDoc)
}

// truncateInput decodes a truncation as a write of zeros from the new size on.
func truncateInput(v history.Value) (*extentIn, string) {
	args, ok := arguments(v, "size")
	p, valid := placesOf(args[0], history.Int(0))
	p.To = noEnd
	return &extentIn{f: "truncate", byteRun: byteRun{Places: p}}, decode.Unless(ok && valid, "the new size")
}

func syncOutput(r decode.Recorded) (extentOut, bool, string) {
	out := extentOut{errno: decode.Errno(r.Out)}
	return out, true, decode.Unless(out.errno != "" || r.Succeeded(), `nothing, or an error such as "EIO"`)
}

func extentEntry() Entry {
	return entryWithContext(Entry{
		Name: "extent",
		Doc: "The bytes of a file; the key is the inode. A write that was neither synced nor read may be lost " +
			"when its node crashes.",
		Initial: "By default, the first contents of the files are unknown. " +
			"If they start empty, use --init null.",
		Keyed: true,
	}, []decode.Operation[*extentIn, extentOut]{{
		OpDoc: OpDoc{
			F:       "write",
			Aliases: []string{"pwrite"},
			In:      "{offset, data}",
			Out:     "the number of bytes written; optional",
		},
		Input: writeBytesInput, Output: writeBytesOutput,
	}, {
		OpDoc: OpDoc{
			F:       "read",
			Aliases: []string{"pread"},
			In:      "{offset, length}; nothing for the whole file",
			Out:     "the data; less than length only at the end of the file",
		},
		// the length 0 stands for any; see applyLength
		Input: rangeInput("read", history.Int(0)), Output: readBytesOutput, NilRead: true,
	}, {
		OpDoc: OpDoc{F: "truncate", Aliases: []string{"ftruncate"}, In: "the new size"},
		Input: truncateInput, Output: decode.SuccessOutput[extentOut],
	}, {
		OpDoc: OpDoc{F: "fallocate", In: "{offset, length}, which become unknown"},
		Input: rangeInput("fallocate", history.Absent), Output: decode.SuccessOutput[extentOut],
	}, {
		OpDoc: OpDoc{F: "fsync", Aliases: []string{"fdatasync", "sync"}, Out: `nothing, or an error such as "EIO"`},
		Input: func(v history.Value) (*extentIn, string) {
			return &extentIn{f: "fsync"}, decode.Unless(decode.IsNil(v), "nothing")
		}, Output: syncOutput,
	}}, bindExtent)
}

// bindExtent completes the inputs of a history with their nodes, crashes and times, and returns the model for it.
func bindExtent(s decodedHistory[*extentIn, extentOut]) (m spec.Model[fileBytes, *extentIn, extentOut], err error) {
	// Besides operations, a history has notes: other events, such as the faults that the test injected. A note is a
	// crash if its name has a word such as "kill", "crash" or "power", and its detail names a node or a client.
	crashes := readCrashes(s.Reading, s.Options)
	versions := map[string]*[]*byteRun{}
	for i := range s.Ops {
		op := &s.Ops[i]
		in := s.Ops[i].In
		versions[op.Key] = cmp.Or(versions[op.Key], new([]*byteRun))
		in.operation = in // its byteRun points back to it
		in.node = decode.NodeOf(s.History, i)
		in.crash = crashes.nextCrash(s.History, i)
		in.versions = versions[op.Key]
		_, in.latestReturn = withClockError(s.History, i, crashes.slack)
		in.latestCall = op.Invoke + crashes.slack
		if in.f == "write" {
			*in.versions = append(*in.versions, &in.byteRun)
		}
		if op.Outcome == history.OK && !op.NoOut && !in.applyLength(&op.Out) {
			return m, s.History.Errorf(i, "%s of model extent returned more bytes than requested", op.F)
		}
	}
	var first fileBytes // all bytes are unknown
	if s.startsEmpty() {
		// A new file is zeros that no crash can undo. They belong to an operation without a name.
		first = first.withDurable(allPositions, &byteRun{Places: allPositions, operation: &extentIn{}})
	}
	return withReasons(spec.Model[fileBytes, *extentIn, extentOut]{
		Init:    func() fileBytes { return first },
		Learns:  true,
		Unknown: new(fileBytes),
		Text:    extentText,
		ReadOnly: func(in *extentIn, out *extentOut) bool {
			return in.f == "read" || in.f == "fsync" && (out == nil || out.errno != "")
		},
		Refusable: func(in *extentIn, out *extentOut) bool { return in.f == "read" && out != nil },
		Footprint: &spec.Footprint[fileBytes, *extentIn, extentOut]{
			Touches: func(in *extentIn) []spec.Places { return []spec.Places{in.Places} }, Needs: extentNeeds,
		},
	}, extentStep), nil
}

// applyLength adjusts an operation to the length in its output. A short write is cut to the bytes that it wrote. The
// result of a read gets its range, which has no end if the read hit the end of the file. It returns false if the output
// has more bytes than the input asked for. A read with the length 0 gave no length, and may return any.
func (in *extentIn) applyLength(out *extentOut) bool {
	switch in.f {
	case "write":
		if out.written > int64(len(in.data)) {
			return false
		}
		in.data = in.data[:out.written]
		in.To = in.From + out.written
	case "read":
		out.operation = in
		out.From = in.From
		out.To = out.dataEnd()
		// The first test is for an offset that overflows.
		if out.To < out.From || in.To > in.From && out.To > in.To {
			return false
		}
		if out.To < in.To { // the file ends here, which the model treats as zeros without an end
			out.To = noEnd
		}
	}
	return true
}
