package importers

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/engine/history/importers/table"
	"pinyon/internal/formatrules"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Defaults are the rules that a format implies. A flag or a header field
// overrides each of them.
type Defaults = formatrules.Rules

// FormatInfo describes a format.
type FormatInfo struct {
	Name, Doc string
	Defaults  Defaults
	read      reader
}

type reader func(*ingest.Source, *Options, *Report) (*history.Raw, error)

func describe(name, doc string, read reader) FormatInfo {
	return FormatInfo{Name: name, Doc: doc, Defaults: formatrules.Of(name), read: read}
}

// Formats lists what Load reads.
func Formats() []FormatInfo {
	return []FormatInfo{
		describe("native", "Pinyon's own JSON Lines", readNative),
		describe("jepsen-edn", "Jepsen's history.edn: one EDN map per line", readEDN),
		describe("knossos", "one EDN vector or list of maps, or [process type f value] tuples", readEDN),
		describe("jepsen-txt", "Jepsen's history.txt: process, type, f, value in columns", readLog),
		describe("jepsen-log", "jepsen.log: the columns of history.txt after a logger prefix", readLog),
		describe("elle-json", "elle-cli: Jepsen's maps as JSON, in an array or one per line", readElleJSON),
		describe("plume", "transactions of Plume, PolySI and AWDIT: r(key,value,session,txn), or r key value", byTimes(readPlume)),
		describe("dbcop", "dbcop's sessions of transactions, as JSON or as text: [x==1 x:=2]", byTimes(readDbcop)),
		describe("etcd-log", "Jepsen logs of etcd as Porcupine ships them: one cas-register", readLog),
		describe("porcupine-kv", "Porcupine's key-value logs: EDN maps with :key", readEDN),
		describe("splitbrain", "Splitbrain's JSON Lines: one operation per line", byTimes(readSplitbrain)),
		describe("violin", "violin's queue and stack logs: [id] call push(1), [id] return", readViolin),
		describe("object-log", "fptlin, PolyLin and fastlin: # stack, then one timed operation per line", byTimes(readObjectLog)),
		describe("etcd-report", "an etcd robustness report: client-*/operations.json", byTimes(readEtcdReport)),
		describe("chaos", "the JSON Lines of chaos (tipocket): action, proc, time, data", readChaos),
		describe("s2", "the records of S2's verification: JSON Lines of Start and Finish", readS2),
		describe("turnpike", "turnpike's CSV: call_ns, return_ns, client_id, op, key, value, output",
			table.ReadTurnpike),
		describe("turnpike-events", "turnpike's CSV of events: UniqueID, ClientID, Kind, Action and JSON payloads", table.ReadTurnpikeEvents),
		describe("table", "CSV, JSON Lines or logfmt, with --map; Porcupine's []Operation as JSON", table.Read),
	}
}

func formatNames() string {
	return phrase.Join(Formats(), ", ", func(f FormatInfo) string { return f.Name })
}

func findFormat(name string) (FormatInfo, bool) {
	for _, f := range Formats() {
		if f.Name == name {
			return f, true
		}
	}
	return FormatInfo{}, false
}

// checkOptions refuses option values that mean nothing. It returns the mapping, which may be empty.
func checkOptions(o *Options) (*table.Mapping, error) {
	if _, ok := findFormat(o.Format); o.Format != "" && !ok {
		return nil, fmt.Errorf("unknown format %q; the formats are %s", o.Format, formatNames())
	}
	m, err := table.MappingOf(*o)
	if err != nil {
		return nil, err
	}
	if m.HasColumns() && o.Format != "" && o.Format != "table" {
		return nil, fmt.Errorf("a mapping of columns applies to the format table, not %s", o.Format)
	}
	if k := o.Keyed; k != "" && k != "auto" && k != "yes" && k != "no" {
		return nil, fmt.Errorf("unknown value %q for keyed: auto, yes or no", k)
	}
	if d := o.Order; d != "" && d != "file" && d != "time" {
		return nil, fmt.Errorf("unknown value %q for order: file or time", d)
	}
	return m, nil
}

// Load reads the history at path ("-": o.Stdin), whatever its format: a file, a
// Pinyon bundle, a Jepsen or Maelstrom store, or an etcd robustness report. The
// report says which file was read. Malformed input is a *history.Error; a missing file is the error of
// os.Open. The defaults of the format are reported, not applied: the header
// holds only what the file itself says.
func Load(path string, o Options) (*history.Raw, *Report, error) {
	m, err := checkOptions(&o)
	if err != nil {
		return nil, nil, err
	}
	p, err := locate(path)
	if err != nil {
		return nil, nil, err
	}
	src, err := p.open(&o, m)
	if err != nil {
		return nil, nil, err
	}
	defer src.Close()
	name, why, err := p.tell(src, &o, m)
	if err != nil {
		return nil, nil, err
	}
	f, _ := findFormat(name)
	src.Format = name
	m.Prepare(src)
	r := &Report{Path: p.path, Format: name, Why: why, Defaults: f.Defaults, Order: f.Defaults.Order, Dropped: map[string]int{}}
	remark.FileReading.Note(&r.Remarks, p.notices...)
	if p.results != "" {
		r.Results = readResults(p.results)
	}
	switch o.Order {
	case "file":
		r.Order = history.ByLine
	case "time":
		r.Order = history.ByTime
	}
	if o.Keyed == "yes" && fieldForKey[name] {
		r.Warn("--keyed yes is ignored: the format %s has a key field", name)
	}
	if o.KeepsTable && m.HasColumns() {
		r.Table = src.Text
	}
	var h *history.Raw
	switch {
	case src.Parts == nil && src.Text == "":
		h = &history.Raw{}
		if o.Format == "" {
			r.Why = "the file is empty"
		}
	case src.Parts == nil && blank(src.Text):
		// A line that a writer began and did not fill is no empty history.
		return nil, nil, src.ErrorAt(0, "the file has only blank lines")
	default:
		if h, err = f.read(src, &o, r); err != nil {
			return nil, nil, err
		}
	}
	if plainLines[name] && mayBeCutOff(src.Text) {
		const what = "the last line has no line feed, so its end may be missing"
		r.WarnOfLeftOut(remark.LinesSkipped, what, []int32{src.Line(len(src.Text))})
	}
	h.Path, h.Format, h.Order = p.path, name, r.Order
	src.RenameOps(h)
	h.Header.LiteralKeys = h.Header.LiteralKeys || m.HasLiteralKeys()
	// The reader of tables has checked their keys already.
	if o.StrictKeys && name != "table" && !h.Header.LiteralKeys {
		if err := ingest.CheckKeys(h, ingest.KeyRules{Refuse: h.Errorf}); err != nil {
			return nil, nil, err
		}
	}
	if err := m.Apply(src, h, r); err != nil {
		return nil, nil, err
	}
	history.Rebase(h)
	if ingest.JepsenValues[name] && !src.Exact { // an exact file has its own header
		h.Header.Completions = "jepsen"
	}
	r.Timed = r.Timed && !h.Header.Untimed
	r.Count(h)
	o.Transcript.Add(src)
	return h, r, nil
}

// fieldForKey are the formats whose values are never [key value].
var fieldForKey = map[string]bool{"native": true, "splitbrain": true, "porcupine-kv": true, "object-log": true, "etcd-report": true,
	"turnpike": true, "turnpike-events": true, "table": true, "plume": true, "dbcop": true}

// plainLines are the formats in which a line may end in a bare value, and whose writers end every line with a line
// feed. Only the line feed shows that a final 12 is not the beginning of 123.
var plainLines = map[string]bool{"jepsen-txt": true, "jepsen-log": true, "etcd-log": true, "violin": true,
	"object-log": true, "plume": true}

// mayBeCutOff reports whether text ends in neither a line feed nor a closing bracket.
func mayBeCutOff(text string) bool {
	text = strings.TrimRight(text, " \t")
	return text != "" && !strings.ContainsAny(text[len(text)-1:], "\r\n)]}")
}

func blank(text string) bool { return strings.TrimSpace(text) == "" }

// readNative hands the file to the strict reader of Pinyon's own format.
func readNative(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	file := src.Whole()
	rep.Timed = true
	h, err := history.ReadNativeAt(cmp.Or(src.Ctx, context.Background()), src.Path, file, file.Size())
	if err != nil {
		return nil, err
	}
	if !h.Header.OrderAssumed {
		return h, ingest.RefuseLineOrder(src, rep)
	}
	if o.Order == "" {
		rep.Order = history.ByLine
	}
	inversions, err := history.RestoreTimes(h)
	if rep.Inversions = len(inversions); rep.Inversions > 0 {
		rep.FirstInversion = inversions[0]
	}
	return h, err
}

// byTimes is the reader of a format whose lines cannot be taken for the clock.
func byTimes(read reader) reader {
	return func(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
		if err := ingest.RefuseLineOrder(src, rep); err != nil {
			return nil, err
		}
		return read(src, o, rep)
	}
}

// WriteEDN writes raw as Jepsen's history.edn: one map a line, with :index,
// :time, :type, :process, :f and :value, hints and the node as extra keys, and
// :error. Loading it gives raw back, and so does loading WriteNative's output of
// it:
//
//   - The first line is a comment that holds the header and says which clock
//     decides. Other tools pass over it.
//   - Keys become independent tuples [key value] where every operation has one.
//   - A process is a number, as Jepsen's clients are; one with another name
//     keeps it as an extra key.
//   - What Jepsen's keys cannot say stands in extra keys :pinyon/... .
//
// Two things are not kept, as the native format has no place for them either:
// the time and place of the :info line of an operation without an answer, and
// the process of a note. Where WriteNative replaces times that contradict the
// order of lines by positions, the EDN of its output has the positions, and
// the times as :invoke_time and :return_time.
//
// It fails with an *history.Error on an operation without a name, on a line
// order without lines, and where WriteNative cannot say that an output was not
// recorded.
func WriteEDN(w io.Writer, raw *history.Raw) error { return ingest.WriteEDN(w, raw) }
