package models

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

type extentIn struct {
	f string
	content
	node                     string
	crash                    *crash      // the next of its node; nil: none
	latestCall, latestReturn int64       // given the clock error
	versions                 *[]*content // all writes of the file, to name an anomaly
}

type extentOut struct {
	*content        // of a read
	written  int64  // by a write
	errno    string // of an fsync
}

const bytesDoc = `a string, an array of bytes, {"hex": ...} or {"base64": ...}`

func bytesOf(v history.Value) (string, bool) {
	if v.Kind() == history.KindString {
		return v.Str()
	}
	for name, decode := range map[string]func(string) ([]byte, error){"hex": hex.DecodeString, "base64": base64.StdEncoding.DecodeString} {
		if a, ok := arguments(v, name); ok && v.Kind() != history.KindArray && a[0].Kind() == history.KindString {
			data, err := decode(bareName(a[0]))
			return string(data), err == nil
		}
	}
	elems, _ := v.Elems()
	data := make([]byte, len(elems))
	for i, e := range elems {
		n, ok := e.Int64()
		if data[i] = byte(n); !ok || n != int64(data[i]) {
			return "", false
		}
	}
	return string(data), v.Kind() == history.KindArray
}

func writeBytesInput(v history.Value) (*extentIn, string) {
	a, ok := arguments(v, "offset", "data")
	data, isData := bytesOf(a[1])
	p, valid := placesOf(a[0], history.Int(int64(len(data))))
	return &extentIn{f: "write", content: content{Places: p, data: data}}, unless(ok && isData && valid, `{"offset": 0, "data": ...} (`+bytesDoc+")")
}

func writeBytesOutput(r recorded) (extentOut, bool, string) {
	n, isCount := r.out.Int64()
	return extentOut{written: n}, isCount, unless(isCount && n >= 0 || r.acknowledges(), "nothing, or the number of bytes written"+errorAdvice)
}

// rangeInput decodes an offset and a length, which is optional if it has a default.
func rangeInput(f string, length history.Value) func(history.Value) (*extentIn, string) {
	return func(v history.Value) (*extentIn, string) {
		if f == "read" && isNil(v) {
			return &extentIn{f: f, content: content{Places: everywhere}}, ""
		}
		a, ok := arguments(v, "offset", "length")
		p, valid := placesOf(a[0], cmp.Or(a[1], length))
		return &extentIn{f: f, content: content{Places: p}}, unless(ok && valid, `{"offset": 0, "length": 4096}`)
	}
}

func readBytesOutput(r recorded) (extentOut, bool, string) {
	data, ok := bytesOf(r.out)
	return extentOut{content: &content{data: data}}, true, unless(ok || r.out == history.Null, bytesDoc)
}

func truncateInput(v history.Value) (*extentIn, string) {
	a, ok := arguments(v, "size")
	p, valid := placesOf(a[0], history.Int(0))
	p.To = endless
	return &extentIn{f: "truncate", content: content{Places: p}}, unless(ok && valid, "the new size")
}

func syncOutput(r recorded) (extentOut, bool, string) {
	out := extentOut{errno: errno(r.out)}
	return out, true, unless(out.errno != "" || r.succeeded(), `nothing, or an error such as "EIO"`)
}

// successOutput is for system calls that return nothing.
func successOutput[Out any](r recorded) (out Out, known bool, want string) {
	return out, false, unless(r.succeeded(), "nothing (record an error as fail, or as info if the call may have had an effect)")
}

func extentEntry() Entry {
	return inSetting(Entry{
		Name:    "extent",
		Doc:     "The bytes of a file; the key is the inode. A write that was neither synced nor read may be lost when its node crashes.",
		Initial: "null for empty files; unknown",
		Keyed:   true,
	}, []operation[*extentIn, extentOut]{{
		OpDoc: OpDoc{F: "write", Aliases: []string{"pwrite"}, In: "{offset, data}", Out: "the number of bytes written; optional"},
		in:    writeBytesInput, out: writeBytesOutput,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"pread"}, In: "{offset, length}; nothing for the whole file", Out: "the data; less than length only at the end of the file"},
		in:    rangeInput("read", history.Int(0)), out: readBytesOutput, nilRead: true,
	}, {
		OpDoc: OpDoc{F: "truncate", Aliases: []string{"ftruncate"}, In: "the new size"},
		in:    truncateInput, out: successOutput[extentOut],
	}, {
		OpDoc: OpDoc{F: "fallocate", In: "{offset, length}, which become unknown"},
		in:    rangeInput("fallocate", history.Absent), out: successOutput[extentOut],
	}, {
		OpDoc: OpDoc{F: "fsync", Aliases: []string{"fdatasync", "sync"}, Out: `nothing, or an error such as "EIO"`},
		in:    func(v history.Value) (*extentIn, string) { return &extentIn{f: "fsync"}, unless(isNil(v), "nothing") }, out: syncOutput,
	}}, bindExtent)
}

func bindExtent(s setting[*extentIn, extentOut]) (m spec.Model[fileBytes, *extentIn, extentOut], err error) {
	crashes, versions := readCrashes(s.reading, s.options), map[string]*[]*content{}
	for i := range s.Ops {
		op, in := &s.Ops[i], s.Ops[i].In
		versions[op.Key] = cmp.Or(versions[op.Key], new([]*content))
		in.by, in.node, in.crash, in.versions = in, nodeOf(s.h, i), crashes.next(s.h, i), versions[op.Key]
		_, in.latestReturn = widened(s.h, i, crashes.slack)
		in.latestCall = op.Invoke + crashes.slack
		if in.f == "write" {
			*in.versions = append(*in.versions, &in.content)
		}
		if op.Outcome == history.OK && !op.NoOut && !in.fit(&op.Out) {
			return m, s.h.Errorf(i, "%s of model extent returned more bytes than requested", op.F)
		}
	}
	var first fileBytes
	if s.startsEmpty() {
		first = first.commit(everywhere, &content{Places: everywhere, by: &extentIn{}})
	}
	return explained(spec.Model[fileBytes, *extentIn, extentOut]{
		Init:   func() fileBytes { return first },
		Learns: true, Unknown: new(fileBytes), Text: extentText,
		ReadOnly: func(in *extentIn, out *extentOut) bool {
			return in.f == "read" || in.f == "fsync" && (out == nil || out.errno != "")
		},
		Refusable: func(in *extentIn, out *extentOut) bool { return in.f == "read" && out != nil },
		Footprint: &spec.Footprint[fileBytes, *extentIn, extentOut]{
			Touches: func(in *extentIn) []spec.Places { return []spec.Places{in.Places} }, Needs: extentNeeds,
		},
	}, extentStep), nil
}

// fit applies a short write or read, and reports whether its length is possible.
func (in *extentIn) fit(out *extentOut) bool {
	switch in.f {
	case "write":
		if out.written > int64(len(in.data)) {
			return false
		}
		in.data, in.To = in.data[:out.written], in.From+out.written
	case "read":
		out.by, out.From = in, in.From
		if out.To = out.end(); out.To < out.From || in.To > in.From && out.To > in.To {
			return false
		}
		if out.To < in.To { // the file ends here
			out.To = endless
		}
	}
	return true
}
