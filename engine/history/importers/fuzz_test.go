package importers

import (
	"bytes"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/testkit/compare"
)

// One fuzz target for each format; .ci/deep runs them all. Whatever the text:
//
//   - nothing panics, and the same text gives the same in small batches;
//   - a refusal is a *history.Error that names the file and, where the text has
//     lines, the line;
//   - what loads and is valid is written in the native format and read again;
//   - and it is the same history after a detour through EDN.

func FuzzNative(f *testing.F)         { fuzzFormat(f, "native") }
func FuzzJepsenEDN(f *testing.F)      { fuzzFormat(f, "jepsen-edn") }
func FuzzKnossos(f *testing.F)        { fuzzFormat(f, "knossos") }
func FuzzJepsenText(f *testing.F)     { fuzzFormat(f, "jepsen-txt") }
func FuzzJepsenLog(f *testing.F)      { fuzzFormat(f, "jepsen-log") }
func FuzzElleJSON(f *testing.F)       { fuzzFormat(f, "elle-json") }
func FuzzDbcop(f *testing.F)          { fuzzFormat(f, "dbcop") }
func FuzzPlume(f *testing.F)          { fuzzFormat(f, "plume") }
func FuzzEtcdLog(f *testing.F)        { fuzzFormat(f, "etcd-log") }
func FuzzPorcupineKV(f *testing.F)    { fuzzFormat(f, "porcupine-kv") }
func FuzzSplitbrain(f *testing.F)     { fuzzFormat(f, "splitbrain") }
func FuzzViolin(f *testing.F)         { fuzzFormat(f, "violin") }
func FuzzObjectLog(f *testing.F)      { fuzzFormat(f, "object-log") }
func FuzzEtcdReport(f *testing.F)     { fuzzFormat(f, "etcd-report") }
func FuzzChaos(f *testing.F)          { fuzzFormat(f, "chaos") }
func FuzzS2(f *testing.F)             { fuzzFormat(f, "s2") }
func FuzzTurnpike(f *testing.F)       { fuzzFormat(f, "turnpike") }
func FuzzTurnpikeEvents(f *testing.F) { fuzzFormat(f, "turnpike-events") }

// FuzzTable mixes mappings and tables.
func FuzzTable(f *testing.F) {
	for _, c := range tableLoads {
		f.Add(c.mapping, c.text)
	}
	for _, c := range tableRefusals {
		f.Add(c.mapping, c.text)
	}
	f.Add(statementMap, lines(statementHead, "1,1,w,1,5,ok", "2,1,r,1,5,info", "1,1,commit,,,", "2,2,abort,,,"))
	f.Add("process=p,in=v,out=v", lines("p,v", "1,[[:w 1 5] [:r 2 nil]]", "1,[]"))
	f.Add("unit=s", "{:type :info}")
	f.Fuzz(func(t *testing.T, mapping, text string) {
		if _, err := table.MappingOf(Options{Map: mapping}); err != nil {
			return
		}
		detour(t, text, Options{Map: mapping})
	})
}

func fuzzFormat(f *testing.F, format string) {
	for _, c := range loads {
		if format == "" || c.format == format {
			f.Add(c.text)
		}
	}
	for _, c := range foreignLoads {
		if format == "" || c.format == format {
			f.Add(c.text)
		}
	}
	for _, c := range refusals {
		f.Add(c.text)
	}
	for _, c := range foreignRefusals {
		f.Add(c.text)
	}
	f.Add(lines("{:process 1 :type :ok :value [[:w 1 5]]}", "{:type :info :f :txn}"))
	f.Add("\xff\xfe{")
	f.Add("PK\x05\x06" + strings.Repeat("\x00", 18))
	if format == "native" {
		f.Add(lines(`{"pinyon":"history","version":1}`, `{"process":0,"f":"r","invoke":1,"return":2,"outcome":"ok","out":{"$kw":"a b"}}`, `{"note":"n","from":-1}`))
	}
	f.Fuzz(func(t *testing.T, text string) { detour(t, text, Options{Format: format}) })
}

// detour loads a text and, if it is a valid history, writes it as EDN and back.
func detour(t *testing.T, text string, o Options) {
	h, ok := loadTwice(t, text, o)
	if !ok || history.Validate(h) != nil {
		return
	}
	if h.Len() == 0 {
		h.Order = history.ByTime
	}
	var want, got, edn bytes.Buffer
	if err := history.WriteNative(&want, h); err != nil {
		t.Fatal(err)
	}
	a, err := history.ReadNative("", bytes.NewReader(want.Bytes()))
	if err == nil {
		err = history.Validate(a)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, want.String())
	}
	if err := WriteEDN(&edn, a); err != nil {
		if slices.ContainsFunc(a.Records().Ops, func(op ingest.RawOp) bool { return op.F == "" }) {
			return
		}
		t.Fatal(err)
	}
	b, _, err := load(edn.String(), Options{})
	if err != nil {
		t.Fatalf("%v\n%s", err, edn.String())
	}
	if err := history.WriteNative(&got, b); err != nil {
		t.Fatal(err)
	}
	if want.String() != got.String() {
		t.Fatalf("through EDN:\n%s\nbecame:\n%s\nby way of:\n%s", want.String(), got.String(), edn.String())
	}
}

// loadTwice loads a text; ok is false where it is refused, as it must be.
func loadTwice(t *testing.T, text string, o Options) (h *history.Raw, ok bool) {
	h, r, err := load(text, o)
	o = ingest.InPieces(o, 2, 0)
	again, s, errAgain := load(text, o)
	if (err == nil) != (errAgain == nil) || err != nil && err.Error() != errAgain.Error() {
		t.Fatalf("%v, and then %v", err, errAgain)
	}
	if err != nil {
		wantPlace(t, text, o, err)
		return nil, false
	}
	if d := compare.Lines(r.Lines(), s.Lines()); d != "" {
		t.Fatalf("another report:\n%s", d)
	}
	if !reflect.DeepEqual(h, again) {
		t.Fatal("another history")
	}
	if h.Len() != r.OK+r.Fail+r.Info {
		t.Fatalf("%d operations, %d reported", h.Len(), r.OK+r.Fail+r.Info)
	}
	return h, true
}

// wantPlace checks that an error names the file and one of its lines. No line is
// needed if the data cannot be unpacked or decoded, or if the mapping does not
// suit the format.
func wantPlace(t *testing.T, data string, o Options, err error) {
	var e *history.Error
	if !errors.As(err, &e) || e.Path != "-" || e.Msg == "" {
		t.Fatalf("not a *history.Error that names the file: %v", err)
	}
	src, notText := open("-", &Options{Stdin: strings.NewReader(data)})
	m, badOptions := checkOptions(&o)
	noColumns := badOptions == nil && !m.HasColumns() && (o.Format == "table" || o.Map != "")
	if notText != nil || e.Line == 0 && noColumns {
		return
	}
	if most := strings.Count(src.Text, "\n") + 1; e.Line < 1 || e.Line > most {
		t.Fatalf("line %d of %d: %v", e.Line, most, err)
	}
}
