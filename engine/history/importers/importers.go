package importers

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/formatrules"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Options says how to read a file; the zero value detects everything.
type Options struct {
	Format string    // a name of Formats; "": detect
	Keyed  string    // "yes" or "no": whether event values are [key value]; "" or "auto": detect
	Order  string    // "file" or "time": which clock decides; "": the format's default
	Map    string    // the columns of a table, or op.NAME for any format; see MappingText
	Strict bool      // refuse a process that goes on after an operation without an answer
	Async  bool      // pair the events of a process with several calls in flight; see also history.SplitAsync
	Stdin  io.Reader // what the path "-" reads
	// Content, if set, is read in place of the file at the path.
	Content io.Reader

	ClockError  int64           // how far a client's clock may step back in a table, in ns; not copied to the header
	MaxUnpacked int64           // what a gzip file may unpack to, in bytes; 0: DefaultUnpacked
	Context     context.Context // ends reading early, with its error; nil: nothing does
	Watches     bool            // also read the watches of an etcd report, for the model watch
	Statements  bool            // a table with select, begin or commit rows is a log of statements, even without txn=

	// Transactional says that the model takes only transactions, so any statement makes a table a log of statements.
	Transactional bool
	// Model is the name of the built-in model that was chosen, if any. The SQL statements of a table become
	// operations of kv or versioned-kv if it is one of those.
	Model string
	// Initial is the stated value of every key at the start, or an object with that of each.
	Initial          history.Value
	InitialIsUnknown bool
	// ReadsAreFresh says that the history will be checked for linearizability, under ClockError.
	ReadsAreFresh bool
	// EqualNumbers says that CSV cells such as 1.5 and 1.50 are one number. Otherwise they are never confused.
	EqualNumbers bool
	// Vocabulary describes the operations of the model that was chosen. It may be nil.
	Vocabulary Vocabulary
	// MeasuresTime says that the verdict depends on lengths of time, as with a staleness bound or a clock error.
	// The unit of a table's times then matters.
	MeasuresTime bool
	// StrictKeys refuses a key that stands for several keys in every format, and not only in tables. It also
	// refuses a part of a joined key that no row has. A stored proof may be about either.
	StrictKeys bool
	// IgnoresNamedUnits accepts a time in another unit than the name of its column says. A stored proof may be about one.
	IgnoresNamedUnits bool
	// KeepsTable asks for Report.Table, because the file cannot be read again.
	KeepsTable bool
	// ExactTimes takes the times of a table as they are, however coarse they look; see Report.Resolution.
	ExactTimes bool
	// ClockErrorIsTotal says that ClockError includes Report.Resolution, as the clock error of a proof does.
	ClockErrorIsTotal bool
	// IsIgnored, if set, reports whether the caller will leave out the operations with a name.
	IsIgnored func(f string) bool
	// Transcript, if set, gets the text of the file, and how the columns of a table were used.
	Transcript *Transcript

	literalKeys bool // Map has keys=literal

	additions *Mapping // a Map without columns
	batch     int32    // for tests; 0: batchSize
	window    int      // for tests; 0: windowSize
}

// Defaults are the rules that a format implies. A flag or a header field
// overrides each of them.
type Defaults = formatrules.Rules

// FormatInfo describes a format.
type FormatInfo struct {
	Name, Doc string
	Defaults  Defaults
	read      reader
}

type reader func(*source, *Options, *Report) (*history.Raw, error)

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
		describe("turnpike", "turnpike's CSV: call_ns, return_ns, client_id, op, key, value, output", readTurnpike),
		describe("turnpike-events", "turnpike's CSV of events: UniqueID, ClientID, Kind, Action and JSON payloads", readTurnpikeEvents),
		describe("table", "CSV, JSON Lines or logfmt, with --map; Porcupine's []Operation as JSON", readTable),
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

// check refuses option values that mean nothing, and sets aside a mapping that
// names no columns.
func (o *Options) check() error {
	if _, ok := findFormat(o.Format); o.Format != "" && !ok {
		return fmt.Errorf("unknown format %q; the formats are %s", o.Format, formatNames())
	}
	if o.Map != "" {
		m, err := o.Mapping()
		if err != nil {
			return err
		}
		o.literalKeys = m.choices["keys"] == "literal"
		if !m.HasColumns() {
			o.Map, o.additions = "", m
		} else if o.Format != "" && o.Format != "table" {
			return fmt.Errorf("a mapping of columns applies to the format table, not %s", o.Format)
		}
	}
	if k := o.Keyed; k != "" && k != "auto" && k != "yes" && k != "no" {
		return fmt.Errorf("unknown value %q for keyed: auto, yes or no", k)
	}
	if d := o.Order; d != "" && d != "file" && d != "time" {
		return fmt.Errorf("unknown value %q for order: file or time", d)
	}
	return nil
}

// Load reads the history at path ("-": o.Stdin), whatever its format: a file, a
// Pinyon bundle, a Jepsen or Maelstrom store, or an etcd robustness report. The
// report says which file was read. Malformed input is a *history.Error; a missing file is the error of
// os.Open. The defaults of the format are reported, not applied: the header
// holds only what the file itself says.
func Load(path string, o Options) (*history.Raw, *Report, error) {
	if err := o.check(); err != nil {
		return nil, nil, err
	}
	p, err := locate(path)
	if err != nil {
		return nil, nil, err
	}
	src, err := p.open(&o)
	if err != nil {
		return nil, nil, err
	}
	defer src.close()
	name, why, err := p.tell(src, &o)
	if err != nil {
		return nil, nil, err
	}
	f, _ := findFormat(name)
	src.format = name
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
		r.warn("--keyed yes is ignored: the format %s has a key field", name)
	}
	if o.KeepsTable && o.Map != "" {
		r.Table = src.text
	}
	var h *history.Raw
	switch {
	case src.parts == nil && src.text == "":
		h = &history.Raw{}
		if o.Format == "" {
			r.Why = "the file is empty"
		}
	case src.parts == nil && blank(src.text):
		// A line that a writer began and did not fill is no empty history.
		return nil, nil, src.errorAt(0, "the file has only blank lines")
	default:
		if h, err = f.read(src, &o, r); err != nil {
			return nil, nil, err
		}
	}
	if plainLines[name] && mayBeCutOff(src.text) {
		const what = "the last line has no line feed, so its end may be missing"
		r.warnOfLeftOut(remark.LinesSkipped, what, []int32{src.line(len(src.text))})
	}
	h.Path, h.Format, h.Order = p.path, name, r.Order
	src.renameOps(h)
	h.Header.LiteralKeys = h.Header.LiteralKeys || o.literalKeys
	h.Header.LacksVersions = h.Header.LacksVersions || len(r.versions.relied) > 0
	// The reader of tables has checked their keys already.
	if o.StrictKeys && name != "table" && !h.Header.LiteralKeys {
		if err := checkKeys(h, keyRules{refuse: h.Errorf}); err != nil {
			return nil, nil, err
		}
	}
	if err := src.applyMapping(h, &o, r); err != nil {
		return nil, nil, err
	}
	history.Rebase(h)
	if jepsenValues[name] && !src.exact { // an exact file has its own header
		h.Header.Completions = "jepsen"
	}
	r.Timed = r.Timed && !h.Header.Untimed
	r.count(h)
	o.Transcript.add(src, &o)
	return h, r, nil
}

// applyMapping applies field.NAME and request= of the mapping in o, if it has one, and reports what matched nothing.
func (s *source) applyMapping(h *history.Raw, o *Options, r *Report) error {
	m := o.additions
	if m == nil {
		m, _ = o.Mapping() // Options.check has accepted it
	} else if m.request != nil && !takeRequestsFromFields(h, m.request) && h.HasRequests() {
		r.warnUnmatched("no operation has the fields that request= names in the mapping, so the file's own request ids " +
			"were used; to make the client a part of those, write request=client+request")
	}
	s.reportUnmatched(h, m, r)
	return renameFields(h, m)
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
func readNative(src *source, o *Options, rep *Report) (*history.Raw, error) {
	file := src.whole()
	rep.Timed = true
	h, err := history.ReadNativeAt(cmp.Or(src.ctx, context.Background()), src.path, file, file.Size())
	if err != nil {
		return nil, err
	}
	if !h.Header.OrderAssumed {
		return h, refuseLineOrder(src, rep)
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
	return func(src *source, o *Options, rep *Report) (*history.Raw, error) {
		if err := refuseLineOrder(src, rep); err != nil {
			return nil, err
		}
		return read(src, o, rep)
	}
}

// refuseLineOrder: where lines may stand in any order, or hold both ends of an
// operation, their order says nothing of real time.
func refuseLineOrder(src *source, rep *Report) error {
	if rep.Order == history.ByLine {
		return &history.Error{Path: src.path, Msg: "the format " + src.format + " cannot be ordered by file: its lines are not in event order"}
	}
	return nil
}
