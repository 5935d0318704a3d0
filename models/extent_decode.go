package models

// This file decodes the operations of the model extent, which is the bytes of one file, and makes its entry. The state
// and the steps are in extent.go. There, a byteRun is a range of offsets with its data, in which anything beyond the
// data is zeros, and fileBytes is the state.

import (
	"cmp"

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

// extentOps returns the operations of the model.
func extentOps() []decode.Operation[*extentIn, extentOut] {
	offset := decode.Required("offset", decode.Position)
	write := decode.Arguments(offset, decode.Required("data", decode.Bytes))
	read := decode.Arguments(offset, decode.Optional("length", decode.Position))
	allocate := decode.Arguments(offset, decode.Required("length", decode.Position))
	truncate := decode.Arguments(decode.Required("size", decode.Position))
	return []decode.Operation[*extentIn, extentOut]{{
		OpDoc: OpDoc{F: "write", Aliases: []string{"pwrite"}},
		Takes: write.Noting("the data is " + decode.Bytes.Form()),
		Input: func(normal history.Value) (*extentIn, string) {
			args := write.Fields(normal)
			data := decode.BytesOf(args[1])
			return rangeInput("write", args[0], history.Int(int64(len(data))), data)
		},
		// After a mere acknowledgement, the output is not known, and all bytes count as written.
		Returns: decode.OneOf(decode.Position, decode.Done).
			Called("nothing, or the number of bytes written" + errorAdvice),
		Output: decode.To(func(n history.Value) extentOut { return extentOut{written: decode.Int64(n)} }),
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"pread"}},
		Takes: read.Or(history.Absent).Noting("nothing for the whole file"),
		Input: func(normal history.Value) (*extentIn, string) {
			if normal == history.Absent {
				return &extentIn{f: "read", byteRun: byteRun{Places: allPositions}}, ""
			}
			args := read.Fields(normal)
			// the length 0 stands for any; see applyLength
			return rangeInput("read", args[0], cmp.Or(args[1], history.Int(0)), "")
		},
		Returns: decode.BytesRead,
		Output:  decode.To(func(data history.Value) extentOut { return extentOut{byteRun: &byteRun{data: decode.BytesOf(data)}} }),
		NilRead: true,
	}, {
		OpDoc: OpDoc{F: "truncate", Aliases: []string{"ftruncate"}},
		Takes: truncate.Called("the new size"), Returns: decode.CallSucceeded,
		// A truncation is a write of zeros from the new size on.
		Input: func(normal history.Value) (*extentIn, string) {
			in, want := rangeInput("truncate", truncate.Fields(normal)[0], history.Int(0), "")
			in.To = noEnd
			return in, want
		},
	}, {
		OpDoc: OpDoc{F: "fallocate"},
		Takes: allocate.Noting("these bytes become unknown"), Returns: decode.CallSucceeded,
		Input: func(normal history.Value) (*extentIn, string) {
			args := allocate.Fields(normal)
			return rangeInput("fallocate", args[0], args[1], "")
		},
	}, {
		OpDoc: OpDoc{F: "fsync", Aliases: []string{"fdatasync", "sync"}},
		// Each operation needs an input of its own, which bindExtent completes.
		Takes: decode.Nothing, Input: decode.From(func(history.Value) *extentIn { return &extentIn{f: "fsync"} }),
		Returns: decode.SuccessOrErrno,
		Output:  decode.To(func(result history.Value) extentOut { return extentOut{errno: decode.Errno(result)} }),
	}}
}

// rangeInput returns the input of the operation f on a range of bytes.
func rangeInput(f string, offset, length history.Value, data string) (in *extentIn, want string) {
	p, valid := placesOf(offset, length)
	return &extentIn{f: f, byteRun: byteRun{Places: p, data: data}}, decode.Unless(valid, `an "offset" at which the range ends below 2^63`)
}

func extentEntry() Entry {
	return entryWithContext(Entry{
		Name: "extent",
		Doc: "The bytes of a file; the key is the inode. A write that was neither synced nor read may be lost " +
			"when its node crashes.",
		Initial: "By default, the first contents of the files are unknown. " +
			"If they start empty, use --init null.",
		Keyed: true,
	}, extentOps(), bindExtent)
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
		first.size = newFileSize(exactSize(0), nil)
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
		if out.To < in.To { // the file ends here, which the bytes treat as zeros without an end
			out.To = noEnd
		}
	}
	return true
}
