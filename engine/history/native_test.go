package history_test

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/testkit/compare"
	"pinyon/internal/testkit/effort"
)

const header = `{"pinyon":"history","version":1}` + "\n"

func read(t testing.TB, text string) *history.Raw {
	t.Helper()
	h, err := history.ReadNative("h.jsonl", strings.NewReader(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return h
}

func write(t testing.TB, h *history.Raw) string {
	t.Helper()
	var b bytes.Buffer
	if err := history.WriteNative(&b, h); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestReadNativeReadsTheDocumentedExample(t *testing.T) {
	h := read(t, `{"pinyon":"history","version":1,"model":"cas-register","level":"linearizable","initial":0,"clock_error":40,"nodes":["n1","n2","n3"],"seed":7,"source":"pinyon run --store kvraft"}
{"process":3,"f":"write","key":"x","in":5,"invoke":1200,"return":1350,"outcome":"ok","node":"n1","hints":{"index":17,"term":2}}
{"process":4,"f":"read","key":"x","invoke":1300,"return":1420,"outcome":"ok","out":5,"node":"n2","hints":{"applied":17}}
{"process":5,"f":"cas","key":"x","in":[5,9],"invoke":1380,"outcome":"info","error":"timeout","node":"n3"}
{"event":"invoke","id":9,"process":6,"f":"read","key":"x","time":1500}
{"event":"complete","id":9,"time":1600,"outcome":"ok","out":5,"hints":{"applied":18}}
{"note":"partition","from":1310,"to":2200,"detail":{"sides":[["n1"],["n2","n3"]]}}
`)
	want := []string{
		`0 3|3 "write" "x" 5  1200 1350 ok false "n1" "" "index"=17 "term"=2`,
		`1 4|4 "read" "x"  5 1300 1420 ok false "n2" "" "applied"=17`,
		`2 5|5 "cas" "x" [5,9]  1380 9223372036854775807 info false "n3" "timeout"`,
		`9 6|6 "read" "x"  5 1500 1600 ok false "" "" "applied"=18`,
	}
	c := compare.ContentOf(h)
	if !reflect.DeepEqual(c.Ops, want) {
		t.Errorf("operations\n%s\nwant\n%s", strings.Join(c.Ops, "\n"), strings.Join(want, "\n"))
	}
	if h.Header.Initial != history.Int(0) || h.Header.ClockError.All != 40 || h.Header.Seed != history.Int(7) || len(h.Header.Nodes) != 3 {
		t.Errorf("header %+v", h.Header)
	}
	if o := h.Origins[3]; o.Line != 5 || o.DoneLine != 6 || o.Seq != 3 || o.DoneSeq != 4 {
		t.Errorf("origin of the event lines: %+v", o)
	}
	if o := h.Origins[0]; o.Line != 2 || o.DoneLine != 2 {
		t.Errorf("origin of an operation line: %+v", o)
	}
	if n := h.Notes[0]; n.Name != "partition" || n.From != 1310 || n.To != 2200 || n.Line != 7 {
		t.Errorf("note %+v", n)
	}
	if err := history.Validate(h); err != nil {
		t.Error(err)
	}
}

func TestReadNativeDetails(t *testing.T) {
	if h := read(t, ""); h.Len() != 0 {
		t.Error("an empty file is an empty history")
	}
	noNewline := read(t, header+`{"process":"3","f":"read","invoke":1,"return":2,"outcome":"ok"}`)
	if op := noNewline.Op(0); op.Out != history.Absent || op.NoOut || op.Key != "" || op.In != history.Absent {
		t.Errorf("absent values: %+v", op)
	}
	two := read(t, header+`{"process":3,"f":"w","key":7,"invoke":-5,"return":2,"outcome":"ok"}
{"process":"3","f":"w","key":"7","invoke":-5,"return":2,"outcome":"ok"}`)
	if two.Op(0).Process == two.Op(1).Process || two.Op(0).Key == two.Op(1).Key {
		t.Error(`3 and "3" are different processes, 7 and "7" different keys`)
	}
	early := read(t, header+`{"event":"complete","id":4,"time":9,"outcome":"fail"}
{"event":"invoke","id":4,"process":1,"f":"cas","in":[1,2],"time":3}
{"event":"invoke","id":5,"process":2,"f":"read","time":3}
{"event":"invoke","id":6,"process":3,"f":"read","time":3}
{"event":"complete","id":6,"time":9,"outcome":"info","error":"gone"}`)
	if op := early.Op(0); op.Outcome != history.Fail || op.Return != 9 || !early.Origins[0].Refused || early.Origins[0].DoneSeq != 0 {
		t.Errorf("a completion may stand before its invocation: %+v %+v", op, early.Origins[0])
	}
	if early.Op(1).Outcome != history.Info || early.Origins[1].DoneSeq != -1 {
		t.Error("an invoke without completion is info")
	}
	if op := early.Op(2); op.Outcome != history.Info || op.Return != history.Never || op.Error != "gone" {
		t.Errorf("a completion may say info: %+v", op)
	}
	if n := history.ObserveRefusedCas(early); n != 1 || early.Op(0).Outcome != history.OK || early.Op(0).Out != history.False {
		t.Errorf("%d refused: %+v", n, early.Op(0))
	}
}

// Mistakes that need no file of their own.
func TestReadNativeRefuses(t *testing.T) {
	op := `{"process":0,"f":"w","invoke":1,"return":2,"outcome":"ok"`
	for line, want := range map[string]string{
		op + `,"hints":{"a":1,"a":2}}`:                 `2:74: duplicate hint "a"`,
		op + `,"hints":[1]}`:                           `2:67: "hints" must be an object, got an array`,
		op + `,"node":7}`:                              `2:66: "node" must be a string, got an integer`,
		op + `,"f":"w"}`:                               `2:59: duplicate field "f"`,
		op + `,"in":{"a":1,"a":2}}`:                    `2:71: duplicate field "a"`,
		op + `,"in":{"$kw":3}}`:                        `2:65: malformed special value "$kw"`,
		op + `,"in":"` + "\xff" + `"}`:                 `2:65: byte 0xff is not valid UTF-8`,
		op + `,"colour":1}`:                            `2:59: unknown field "colour" on an operation; expected one of process, f, key, in, out, invoke, return, outcome, hints, id, node, error, client, request`,
		op + `,"in":12`:                                `2:66: truncated last line: unexpected end of line, expected ',' or '}'`,
		op + `,"in":"12`:                               `2:64: truncated last line: unterminated string`,
		op + `,"in":{"a":1}`:                           `2:71: truncated last line: unexpected end of line, expected ',' or '}'`,
		op + `,"in":` + strings.Repeat("[", 300) + `}`: `2:264: values are nested deeper than 200`,
		`[]`: `2:1: truncated last line: unexpected '[', expected an object`,
		`{"process":1.5,"f":"w","invoke":1,"outcome":"info"}`:       `2:12: "process" must be an int64 or a string, got a decimal`,
		`{"process":0,"f":"w","invoke":01,"outcome":"info"}`:        `2:31: malformed number`,
		`{"f":"w","invoke":1,"outcome":"info"}`:                     `2:1: the field "process" is missing from an operation`,
		`{"f":"w","outcome":"info"}`:                                `2:1: the fields "process", "invoke" are missing from an operation`,
		`{"note":"x","from":1,"key":2}`:                             `2:28: the field "key" is not allowed on a note; valid fields: note, from, to, detail`,
		`{"event":"complete","id":1,"time":1}`:                      `2:1: the field "outcome" is missing from a complete event`,
		`{"event":"invoke","id":1,"time":1,"process":1,"F":"w"}`:    `2:47: unknown field "F" on an invoke event; did you mean "f"?`,
		`{"process":0,"f":"w","invoke":1,"outcome":"info","out":1}`: `2:56: an info operation cannot have "out"; only ok operations have a result`,
	} {
		_, err := history.ReadNative("", strings.NewReader(header+line))
		if err == nil || err.Error() != want {
			t.Errorf("%s\n got %v\nwant %s", line, err, want)
		}
	}
	for text, want := range map[string]string{
		"\uFEFF" + header:                                           `1:1: the file starts with a byte order mark; remove it`,
		"{\"pinyon\":\"history\"}\n":                                `1:1: the field "version" is missing from the header; it must be 1`,
		"{\"pinyon\":\"proof\",\"version\":1}\n":                    `1:11: "pinyon" must be "history", got "proof"; not a history file`,
		"{\"pinyon\":\"history\",\"version\":1,\"nodes\":[1]}\n":    `1:41: "nodes" must be a list of strings, got an integer in the list`,
		"{\"pinyon\":\"history\",\"version\":1,\"seed\":null}\n":    `1:40: "seed" must be an integer or a string, got null`,
		"{\"pinyon\":\"history\",\"version\":1,\"nil_read\":\"a\"}": `1:44: "nil_read" must be unknown or absent, got "a"`,
	} {
		_, err := history.ReadNative("", strings.NewReader(text))
		if err == nil || err.Error() != want {
			t.Errorf("%s\n got %v\nwant %s", text, err, want)
		}
	}
}

func TestReadNativeNamesBothLinesOfTwoNodes(t *testing.T) {
	_, err := history.ReadNative("h", strings.NewReader(header+`{"event":"complete","id":1,"time":3,"outcome":"ok","node":"b"}
{"event":"invoke","id":1,"time":1,"process":1,"f":"w","node":"a"}`))
	want := `h:2:59: op 1 was sent to node "a" on line 3, but completes on node "b"; the two must match`
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestReadNativeBoundsLines(t *testing.T) {
	effort.Slow(t)
	op := `{"process":0,"f":"w","invoke":1,"return":2,"outcome":"ok","error":"`
	text := header + op + strings.Repeat("x", history.MaxLine-len(op)-2) + `"}` + "\n"
	if h := read(t, text); h.Len() != 1 {
		t.Error("a line of MaxLine bytes is fine")
	}
	_, err := history.ReadNative("h", strings.NewReader(text[:len(text)-1]+"  \n"))
	if err == nil || !strings.HasPrefix(err.Error(), "h:2: the line is longer than 67108864 bytes") {
		t.Errorf("got %v", err)
	}
}

func FuzzReadNative(f *testing.F) {
	op := `{"process":0,"f":"w","key":{"$kw":"a"},"in":[1,1.50,18446744073709551615],"invoke":1,"return":2,"outcome":"ok","hints":{"i":[1,2]}}`
	f.Add("")
	f.Add(header)
	f.Add(header + op)
	f.Add(header + op + "\n" + `{"event":"complete","id":4,"time":9,"outcome":"fail"}` + "\n" + `{"event":"invoke","id":4,"process":"1","f":"cas","time":3}`)
	f.Add(header + `{"note":"x","from":1,"detail":{"$map":[[1,{"$set":[1,1.0]}]]}}`)
	f.Add(`{"pinyon":"history","version":1,"ties":"precede","clock_error":{"a":1},"oracle":["a","b"],"initial":{"$ratio":[1,2]}}` + "\n" + op)
	f.Fuzz(func(t *testing.T, text string) {
		h, err := history.ReadNative("", strings.NewReader(text))
		if err != nil {
			if _, ok := err.(*history.Error); !ok {
				t.Fatalf("not an *Error: %v", err)
			}
			return
		}
		_ = history.Validate(h)
		written := write(t, h)
		again := read(t, written)
		if want, got := compare.ContentOf(h), compare.ContentOf(again); !reflect.DeepEqual(want, got) {
			t.Fatalf("read %+v\nthen %+v\n%s", want, got, written)
		}
		if write(t, again) != written {
			t.Fatal("a canonical file changes when it is written again")
		}
	})
}

func TestReadNativeIsFast(t *testing.T) {
	effort.Slow(t)
	var b strings.Builder
	b.WriteString(header)
	const n = 300_000
	for i := range n {
		fmt.Fprintf(&b, `{"process":%d,"id":%d,"f":"write","key":"k%d","in":%d,"invoke":%d,"return":%d,"outcome":"ok","node":"n1","hints":{"index":%d}}`+"\n",
			i%7, i+5, i%100, i, i*10, i*10+9, i)
	}
	start := time.Now()
	h := read(t, b.String())
	t.Logf("%d lines in %v", n, time.Since(start))
	if h.Len() != n || time.Since(start) > 10*time.Second {
		t.Errorf("%d operations in %v", h.Len(), time.Since(start))
	}
}
