package importers

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/testkit/compare"
	"pinyon/internal/testkit/effort"
)

var spellings = flag.Int("spellings", 50, "random histories that are written in all spellings of Jepsen and Knossos")

// told is an event as a tool would log it, before it is written anywhere.
type told struct {
	process, f, value history.Value
	kind              ingest.Kind
	err               history.Value // Absent: none
	key               history.Value // Absent: none
}

// teller invents a history: its events, and what they must be read as.
type teller struct {
	r      *rand.Rand
	json   bool // only values that JSON has
	keys   int  // 0: none
	lists  bool
	events []told
	want   []string
}

// work are the operations of one object: each returns the value of its call,
// the value of its ok answer, and how both are shown.
type work func(t *teller) (f string, call, done history.Value, shown string)

// kw is a keyword, or what becomes of it in JSON.
func (t *teller) kw(s string) history.Value {
	if t.json {
		return history.String(s)
	}
	return history.Keyword(s)
}

var works = map[string][]work{
	"register": {readingAll, putting("write"), swapping},
	"queue":    {putting("enqueue"), taking("dequeue")},
	"set":      {putting("add"), readingAll},
	"lock":     {locking("acquire"), locking("release")},
	"txn":      {transaction},
	"bank":     {transfer, balances},
}

func readingAll(t *teller) (string, history.Value, history.Value, string) { return taking("read")(t) }

func taking(f string) work {
	return func(t *teller) (string, history.Value, history.Value, string) {
		v := t.value()
		return f, history.Null, v, fmt.Sprintf("%s() = %s", f, v.Text())
	}
}

func putting(f string) work {
	return func(t *teller) (string, history.Value, history.Value, string) {
		v := t.value()
		return f, v, v, fmt.Sprintf("%s(%s)", f, v.Text())
	}
}

func locking(f string) work {
	return func(*teller) (string, history.Value, history.Value, string) {
		return f, history.Null, history.Null, f + "()"
	}
}

func swapping(t *teller) (string, history.Value, history.Value, string) {
	v := history.Array(t.value(), t.value())
	return "cas", v, v, fmt.Sprintf("cas(%s) = true", v.Text())
}

func transaction(t *teller) (string, history.Value, history.Value, string) {
	var call, done []history.Value
	for range 1 + t.r.IntN(3) {
		k, v := history.Int(t.r.Int64N(3)), t.value()
		if t.r.IntN(2) == 0 {
			step := history.Array(t.kw("w"), k, v)
			call, done = append(call, step), append(done, step)
		} else {
			call, done = append(call, history.Array(t.kw("r"), k, history.Null)), append(done, history.Array(t.kw("r"), k, v))
		}
	}
	in, out := history.Array(call...), history.Array(done...)
	return "txn", in, out, fmt.Sprintf("txn(%s) = %s", in.Text(), out.Text())
}

func transfer(t *teller) (string, history.Value, history.Value, string) {
	v, _ := history.Object(history.Member{Key: t.kw("from"), Value: history.Int(t.r.Int64N(3))}, history.Member{Key: t.kw("to"), Value: history.Int(4)},
		history.Member{Key: t.kw("amount"), Value: history.Int(t.r.Int64N(9))})
	return "transfer", v, v, fmt.Sprintf("transfer(%s) = true", v.Text())
}

func balances(t *teller) (string, history.Value, history.Value, string) {
	account := history.Int(0)
	if t.json {
		account = history.String("0")
	}
	v, _ := history.Object(history.Member{Key: account, Value: history.Int(t.r.Int64N(9))})
	return "read", history.Null, v, fmt.Sprintf("read() = %s", v.Text())
}

func (t *teller) value() history.Value {
	if t.lists {
		return history.Array(history.Int(t.r.Int64N(3)), history.Int(t.r.Int64N(3)))
	}
	return []history.Value{history.Int(t.r.Int64N(5)), history.Int(-7), history.String("a b"), history.String("is :ok\tor\n\"not\""),
		history.String("é"), history.String(""), history.True, history.Array(history.Int(1), history.Int(2), history.Int(3))}[t.r.IntN(8)]
}

// tell invents the events of a few clients and a nemesis.
func tell(r *rand.Rand, json bool) *teller {
	t := &teller{r: r, json: json, keys: r.IntN(3), lists: r.IntN(4) == 0}
	names := []string{"bank", "lock", "queue", "register", "set", "txn"}
	ops := works[names[r.IntN(len(names))]]
	const clients = 3
	type flight struct {
		call       told
		done       history.Value
		shown      string
		at, number int
	}
	var open [clients]*flight
	var names3 [clients]int
	for i := range names3 {
		names3[i] = i
	}
	for range 1 + r.IntN(40) {
		c := r.IntN(clients + 1)
		switch {
		case c == clients:
			f := []history.Value{t.kw("kill"), history.Array(t.kw("db"), t.kw("kill")), t.kw("start-partition")}[r.IntN(3)]
			t.events = append(t.events, told{process: t.kw("nemesis"), kind: ingest.EvInfo, f: f, value: history.Array(history.String("n1"), t.kw("n2"))})
		case open[c] == nil:
			f, call, done, shown := ops[r.IntN(len(ops))](t)
			o := &flight{done: done, shown: shown, at: len(t.events), number: len(t.want)}
			o.call = told{process: history.Int(int64(names3[c])), kind: ingest.EvInvoke, f: t.kw(f), value: call}
			if t.keys > 0 {
				o.call.key = history.Int(r.Int64N(int64(t.keys)) + 5)
			}
			t.events = append(t.events, o.call)
			t.want = append(t.want, fmt.Sprintf("%d %s info %d..-1", names3[c], called(o.call, shown), o.at))
			open[c] = o
		default:
			o, e := open[c], open[c].call
			open[c] = nil
			e.kind = []ingest.Kind{ingest.EvOK, ingest.EvOK, ingest.EvOK, ingest.EvFail, ingest.EvInfo}[r.IntN(5)]
			shown := called(o.call, o.shown)
			if e.kind == ingest.EvOK {
				e.value = o.done
				shown = o.shown
				if t.keys > 0 {
					shown = o.call.key.Text() + " " + shown
				}
			} else {
				e.err = []history.Value{t.kw("timeout"), history.String("no leader: :ok")}[r.IntN(2)]
			}
			t.want[o.number] = fmt.Sprintf("%d %s %s %d..%d", names3[c], shown, e.kind.Outcome(), o.at, len(t.events))
			if e.err != history.Absent {
				t.want[o.number] += " " + strings.Trim(ingest.EDNText(e.err), `"`)
			}
			if t.events = append(t.events, e); e.kind == ingest.EvInfo {
				names3[c] += clients
			}
		}
	}
	return t
}

// called is what is known of an operation without an ok answer.
func called(call told, shown string) string {
	shown, _, _ = strings.Cut(shown, " = ")
	if call.key != history.Absent {
		return call.key.Text() + " " + shown
	}
	return shown
}

// retell shows a history that was read as tell does.
func retell(h *history.Raw) (all []string) {
	for i := range h.Len() {
		op, o := h.Op(i), h.Origins[i]
		text := fmt.Sprintf("%s %s(%s)", h.ProcessName(i), strings.TrimSpace(op.Key+" "+op.F), op.In.Text())
		if op.Out != history.Absent {
			text += " = " + op.Out.Text()
		}
		text += fmt.Sprintf(" %s %d..%d", op.Outcome, o.Seq, o.DoneSeq)
		if op.Error != "" {
			text += " " + op.Error
		}
		all = append(all, text)
	}
	return all
}

// writing is one way in which a tool writes events.
type writing struct {
	name   string
	write  func(r *rand.Rand, events []told) string
	format string // where the text may be an etcd log too
}

// tupled is the value with its key, as Jepsen's independent tests have it.
func (e *told) tupled() history.Value {
	if e.key == history.Absent {
		return e.value
	}
	return history.Array(e.key, e.value)
}

func each(sep string, line func(i int, e *told) string) func(*rand.Rand, []told) string {
	return func(_ *rand.Rand, events []told) string {
		var all []string
		for i := range events {
			all = append(all, line(i, &events[i]))
		}
		return strings.Join(all, sep)
	}
}

func around(open, closing string, write func(*rand.Rand, []told) string) func(*rand.Rand, []told) string {
	return func(r *rand.Rand, events []told) string { return open + write(r, events) + closing }
}

// ednMap writes an operation's map with more fields in front.
func ednMap(front string, e *told, value string) string {
	text := fmt.Sprintf("%s:type %s, :process %s, :f %s, :value %s", front, e.kind, ingest.EDNText(e.process), ingest.EDNText(e.f), value)
	if e.err != history.Absent {
		text += ", :error " + ingest.EDNText(e.err)
	}
	return "{" + text + "}"
}

func currentMap(i int, e *told) string {
	return ednMap(fmt.Sprintf(":index %d, :time %d, ", i, 1000+10*i), e, ingest.EDNText(e.tupled()))
}

func oldMap(_ int, e *told) string { return ednMap("", e, ingest.EDNText(e.tupled())) }

func taggedMap(_ int, e *told) string {
	if e.key == history.Absent {
		return ednMap(":time -1 ", e, ingest.EDNText(e.value))
	}
	return ednMap(":time -1 ", e, "#independent/tuple "+ingest.EDNText(e.tupled()))
}

func jsonMap(_ int, e *told) string {
	text := fmt.Sprintf(`{"process":%s,"type":%q,"f":%s,"value":%s`, e.process.Text(), e.kind.String()[1:], e.f.Text(), e.tupled().Text())
	if e.err != history.Absent {
		text += `,"error":` + e.err.Text()
	}
	return text + "}"
}

// columns are those of history.txt and of logs.
func columns(gap string) func(int, *told) string {
	return func(_ int, e *told) string {
		text := ingest.EDNText(e.process) + gap + e.kind.String() + gap + ingest.EDNText(e.f) + gap +
			ingest.EDNText(e.tupled())
		if e.err != history.Absent {
			text += gap + strings.Trim(ingest.EDNText(e.err), `"`)
		}
		return text
	}
}

func ednTuple(gap string) func(int, *told) string {
	return func(_ int, e *told) string {
		text := ingest.EDNText(e.process) + gap + e.kind.String() + gap + ingest.EDNText(e.f) + gap +
			ingest.EDNText(e.tupled())
		if e.err != history.Absent {
			text += gap + ingest.EDNText(e.err)
		}
		return "[" + text + "]"
	}
}

// logged is a log of one of three generations of Jepsen, with prose between.
func logged(prefix, gap string) func(*rand.Rand, []told) string {
	return func(r *rand.Rand, events []told) string {
		var b strings.Builder
		for i := range events {
			if r.IntN(4) == 0 {
				b.WriteString(strings.Replace(prefix, "jepsen.util", "app.db", 1) + "node n1 says :fail to {:type :ok}, retrying\n")
			}
			b.WriteString(prefix + columns(gap)(i, &events[i]) + "\n")
		}
		return b.String()
	}
}

var writings = []writing{
	{"history.edn", each("\n", currentMap), ""},
	{"history.edn of old", each("\n", oldMap), ""},
	{"records and tagged tuples", each("\n", func(i int, e *told) string { return "#jepsen.history.Op" + taggedMap(i, e) }), ""},
	{"maps with commas between", each(",\r\n", currentMap), ""},
	{"one vector", around("; a history\r\n[", " ]\n", each("\n", oldMap)), ""},
	{"saved by an editor", around("\uFEFF", "\r\n\r\n", each("\r\n", currentMap)), ""},
	{"one list on one line", around("(", ")", each(" ", currentMap)), ""},
	{"tuples", each("\n", ednTuple(" ")), ""},
	{"tuples with tabs", each("\r\n", ednTuple("\t")), ""},
	{"tuples over lines", around("[", "]", each("\n", ednTuple("\n  "))), ""},
	{"history.txt", each("\n", columns("\t")), ""},
	{"history.txt saved by an editor", around("\uFEFF", "\r\n", each("\r\n", columns("\t"))), ""},
	{"history.txt with spaces", each("\r\n", columns("   ")), ""},
	{"jepsen.log", logged("2026-01-01 10:00:00,100{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ", "\t"), ""},
	{"jepsen.log of old", logged("INFO  jepsen.util - ", "\t"), "jepsen-log"},
	{"jepsen.log with spaces", logged("INFO [2018-06-01 12:05:05,929] jepsen worker 0 - jepsen.util ", " "), ""},
}

var jsonWritings = []writing{
	{"elle-cli's array", around("[", "]\n", each(",\n ", jsonMap)), ""},
	{"elle-cli's lines", each("\r\n", jsonMap), ""},
}

// TestEverySpellingIsTheSameHistory: a random history is read as what it was
// made of, however Jepsen or Knossos writes it.
func TestEverySpellingIsTheSameHistory(t *testing.T) {
	effort.Slow(t)
	asked, all := 0, 0
	for seed := range uint64(*spellings) {
		for _, json := range []bool{false, true} {
			story, ways := tell(rand.New(rand.NewPCG(seed, 12)), json), writings
			if json {
				ways = jsonWritings
			}
			for _, w := range ways {
				all++
				if story.spelled(t, seed, w) {
					asked++
				}
			}
		}
	}
	if asked > all/10 {
		t.Errorf("--keyed was asked for %d times in %d", asked, all)
	}
}

// spelled compares one spelling with the story. It reports whether the reader
// asked for --keyed.
func (t *teller) spelled(tt *testing.T, seed uint64, w writing) (asked bool) {
	text := w.write(rand.New(rand.NewPCG(seed, 13)), t.events)
	h, _, err := load(text, Options{Format: w.format})
	if asked = err != nil && strings.Contains(err.Error(), "--keyed"); asked {
		h, _, err = load(text, Options{Format: w.format, Keyed: map[bool]string{true: "yes", false: "no"}[t.keys > 0]})
	}
	if err != nil {
		tt.Fatalf("seed %d, %s: %v\n%s", seed, w.name, err, text)
	}
	if d := compare.Lines(t.want, retell(h)); d != "" {
		tt.Fatalf("seed %d, %s: -want +got:\n%s\n%s", seed, w.name, d, text)
	}
	return asked
}
