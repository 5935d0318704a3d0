package oracles

// These tests write the same small numbers in every notation. The order must be that of the numbers, which a plain
// function of two operations gives, and the verdict must be that of the history with plain integers.

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

// spelling writes a number from 0 on as a value of one type, so that greater numbers give greater values. variant
// chooses among equal spellings.
type spelling struct {
	typ   string
	write func(n, variant int64) history.Value
}

func spellings() []spelling {
	text := func(format string, args ...any) history.Value { return history.String(fmt.Sprintf(format, args...)) }
	return []spelling{
		{"int", func(n, variant int64) history.Value { // the numbers cross 2^63
			digits := new(big.Int).SetUint64(1<<63 - 2 + uint64(n)).String()
			number, _ := history.Number(digits)
			return []history.Value{number, history.String(digits)}[variant]
		}},
		{"hex", func(n, variant int64) history.Value { return text("%0*x", int(20*variant), 7*n) }},
		{"hex", func(n, _ int64) history.Value { return text("%x0000000000000000", 7*n) }},
		{"decimal", func(n, variant int64) history.Value {
			digits := fmt.Sprintf("%d.%010d", 1700000000000000009+n/3, 5*(n%3))
			number, _ := history.Number(digits)
			return []history.Value{number, history.String(digits)}[variant]
		}},
		{"time", func(n, variant int64) history.Value {
			zone := time.FixedZone("", int(variant)*-3600)
			return history.String(time.UnixMilli(1767000000000 + 500*n).In(zone).Format(time.RFC3339Nano))
		}},
		{"hex/hex", func(n, variant int64) history.Value { return text("%X/%0*X", 15*(n/3), int(8*variant), 9*(n%3)) }},
		{"int-int", func(n, _ int64) history.Value { return text("%d-%d", 9+n/3, 9+n%3) }},
		{"gtid", func(n, _ int64) history.Value { return text("0-%d-%d", 1+(n+1)/2%2, 8+n) }}, // with failovers
		{"gtid", func(n, variant int64) history.Value {
			return text("%s:%s%d", uuidA, []string{"", "1-"}[variant], 8+n)
		}},
		{"int:int...", func(n, _ int64) history.Value { return text("12:%d%s", 9+n/2, []string{"", ":-1"}[n%2]) }},
	}
}

// numberedOp has the hints p and q, which are spelled, and the plain hints n and shard. A missing one is -1.
type numberedOp struct {
	key            string
	read           bool
	p, q, n, shard int64
}

func (o numberedOp) hints(s spelling, random *rand.Rand) (hints []history.Hint) {
	add := func(name string, n int64, value history.Value) {
		if n >= 0 {
			hints = append(hints, history.Hint{Name: name, Value: value})
		}
	}
	add("p", o.p, s.write(max(o.p, 0), random.Int64N(2)))
	add("q", o.q, s.write(max(o.q, 0), random.Int64N(2)))
	add("n", o.n, history.Int(o.n))
	add("shard", o.shard, history.String(fmt.Sprint("s", o.shard)))
	return hints
}

func loadSpelled(t *testing.T, s spelling, body string) order.Oracle {
	t.Helper()
	head := fmt.Sprintf("oracle: x\nversion: 1\nfields: {p: %s, q: %[1]s, n: int, shard: string}\n", s.typ)
	o, err := Load("o.yaml", []byte(head+body))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// below reports whether x and y are present, and x is less.
func below(x, y int64) bool { return x >= 0 && x < y }

// pairwise has parts of oracles, each with its meaning and the number of clocks that it must become, if any.
var pairwise = []struct {
	body   string
	clocks int
	before func(a, b numberedOp) bool
}{
	{"order_by: p", 1, func(a, b numberedOp) bool { return below(a.p, b.p) }},
	{"order_by: [p, n]", 1, beforeByTuple},
	{"order_by: {write: p, read: q}\nties: write_before_read", 1, func(a, b numberedOp) bool {
		place := func(o numberedOp) int64 {
			if o.read && o.q >= 0 {
				return 2*o.q + 1
			} else if o.read { // a read that has only the hint of a write
				return 2*o.p + 1
			}
			return 2 * o.p
		}
		return below(place(a), place(b))
	}},
	{"hard:\n- (a.p, a.n) < (b.p, b.n)", 1, beforeByTuple},
	{"hard:\n- (b.p, b.n+1) > (a.p, a.n+1) && a.n != b.n + 9", 0, beforeByTuple},
	{"hard:\n- (a.shard,-a.n) < (b.shard,-b.n)", 1, func(a, b numberedOp) bool {
		return min(a.n, b.n) >= 0 && (below(a.shard, b.shard) || a.shard >= 0 && a.shard == b.shard && b.n < a.n)
	}},
	{"hard:\n- a.p < b.p || a.p == b.p && (a.n < b.n || a.n == b.n && a.q < b.q)", 3, func(a, b numberedOp) bool {
		same := func(x, y int64) bool { return x >= 0 && x == y }
		return below(a.p, b.p) || same(a.p, b.p) && (below(a.n, b.n) || same(a.n, b.n) && below(a.q, b.q))
	}},
	{`hard: ['!(a.p >= b.q || a.kind == "read" || b.kind == "write")']`, 1, func(a, b numberedOp) bool {
		return !a.read && b.read && below(a.p, b.q)
	}},
}

func beforeByTuple(a, b numberedOp) bool {
	return min(a.p, a.n, b.p, b.n) >= 0 && (a.p < b.p || a.p == b.p && a.n < b.n)
}

// comparedIn says for each scope whether it compares two operations.
var comparedIn = map[string]func(a, b numberedOp) bool{
	"key":           func(a, b numberedOp) bool { return a.key == b.key },
	"all":           func(_, _ numberedOp) bool { return true },
	"{same: shard}": func(a, b numberedOp) bool { return a.shard >= 0 && a.shard == b.shard },
}

func TestOrderOfSpelledHintsEqualsPairs(t *testing.T) {
	random := twinRand(7)
	for _, s := range spellings() {
		var ops []numberedOp
		var isRead []bool
		h := &history.Of[int, int]{}
		for i := range 60 {
			op := numberedOp{key: fmt.Sprint("k", random.IntN(2)), read: random.IntN(2) == 0,
				p: random.Int64N(8) - 1, q: random.Int64N(8) - 1, n: random.Int64N(4) - 1, shard: random.Int64N(3) - 1}
			ops = append(ops, op)
			isRead = append(isRead, op.read)
			h.Ops = append(h.Ops, history.Op[int, int]{F: "f", Key: op.key, Process: i, Hints: op.hints(s, random)})
		}
		v := history.NewView(h)
		v.Read = isRead
		for scope, compares := range comparedIn {
			for _, c := range pairwise {
				name := fmt.Sprintf("%s, scope %s, %s", s.typ, scope, c.body)
				r, err := apply(loadSpelled(t, s, "scope: "+scope+"\n"+c.body), v)
				if err != nil || r.Unreadable != nil || r.Unused != nil {
					t.Fatal(name, err, r.Unreadable, r.Unused)
				}
				if got := clocksIn(r); got != c.clocks {
					t.Errorf("%s: got %d clocks, want %d", name, got, c.clocks)
				}
				for a, first := range ops {
					for b, second := range ops {
						want := compares(first, second) && c.before(first, second)
						if a != b && precedes(r.Hard, int32(a), int32(b)) != want {
							t.Fatalf("%s: %v before %v should be %v", name, first, second, want)
						}
					}
				}
			}
		}
	}
}

func clocksIn(r *order.Rules) (n int) {
	for _, source := range r.Hard {
		if _, isClock := source.Relation.(*order.Clock); isClock {
			n++
		}
	}
	return n
}

// shardedRun simulates a store that numbers the writes of each shard. p is the number of a write, or the last that a
// read saw, and q is that of the write whose value a read found. Keys move between the shards if moves is set. If
// faulty is set, some results and hints are wrong.
func shardedRun(seed uint64, s spelling, moves, faulty bool) *history.Of[models.KVIn, history.Value] {
	random := twinRand(seed)
	spellingRandom := twinRand(seed)
	h := &history.Of[models.KVIn, history.Value]{}
	var values, versions [3]int64
	shardOf := [3]int64{0, 0, 1}
	counters := [2]int64{0, 2}
	for i := range 12 {
		key := random.IntN(3)
		if moves && random.IntN(4) == 0 {
			shardOf[key] = 1 - shardOf[key]
		}
		at := int64(4 * i)
		op := history.Op[models.KVIn, history.Value]{Process: i, Key: fmt.Sprint("k", key),
			Invoke: at - random.Int64N(9), Return: at + random.Int64N(9)}
		hints := numberedOp{q: -1, n: -1, shard: shardOf[key]}
		if random.IntN(2) == 0 {
			counters[hints.shard]++
			values[key] = 1 + random.Int64N(3)
			versions[key] = counters[hints.shard]
			op.F = "put"
			op.In = models.Put(history.Int(values[key]))
		} else {
			op.F = "get"
			op.In = models.Get()
			op.Out = history.Int(values[key])
			hints.q = versions[key]
		}
		hints.p = counters[hints.shard]
		if faulty && random.IntN(8) == 0 {
			hints.p = max(0, hints.p-1)
			hints.q = max(-1, hints.q-1)
		}
		op.Hints = hints.hints(s, spellingRandom)
		h.Ops = append(h.Ops, op)
	}
	return h
}

func kindWith(t *testing.T, h *history.Of[models.KVIn, history.Value], o order.Oracle) spec.Kind {
	t.Helper()
	level, _ := consistency.LookupLevel("linearizable")
	v, err := consistency.CheckSubject(context.Background(), subject(t, h), level,
		consistency.Options{Oracles: []order.Oracle{o}, Mute: true})
	if err != nil {
		t.Fatal(err)
	}
	return v.Kind
}

func TestVerdictsDoNotDependOnSpelling(t *testing.T) {
	effort.Slow(t)
	plain := spelling{"int", func(n, _ int64) history.Value { return history.Int(n) }}
	for _, body := range []string{
		"order_by: p\nties: write_before_read\nunique: p\nreads_from: {read: q, write: p}",
		"order_by: p\nties: write_before_read\nunique: p\nidle_writes: same",
		"order_by: {write: p}\nreads_from: {read: q, write: p}",
		"unique: [shard, p]",
		"reads_from: {read: q, write: p}",
		"staleness: {write: p, read: p, time: 1ns}",
	} {
		body += "\nscope: {same: shard}"
		violations := 0
		for seed := range uint64(effort.Cases(100, 1000)) {
			moves := seed%2 == 0
			faulty := seed%3 > 0
			want := kindWith(t, shardedRun(seed, plain, moves, faulty), loadSpelled(t, plain, body))
			if want == spec.Violation {
				violations++
			}
			if want == spec.Violation && !faulty {
				t.Fatalf("seed %d: a correct store violates %s", seed, body)
			}
			s := spellings()[int(seed/6)%len(spellings())]
			// A zero may stand for no number. Only the hexadecimal spellings keep it, and the others add to each number.
			if !strings.HasPrefix(s.typ, "hex") {
				positive := spelling{"int", func(n, _ int64) history.Value { return history.Int(n + 1) }}
				want = kindWith(t, shardedRun(seed, positive, moves, faulty), loadSpelled(t, positive, body))
			}
			got := kindWith(t, shardedRun(seed, s, moves, faulty), loadSpelled(t, s, body))
			if got != want || got == spec.Violation && !faulty {
				t.Fatalf("seed %d, %s: got %v with %s, and %v with integers", seed, body, got, s.typ, want)
			}
		}
		if violations == 0 {
			t.Errorf("no history violates %s", body)
		}
	}
}

func TestReadsFromTakesStrings(t *testing.T) {
	plain := spelling{"int", func(n, _ int64) history.Value { return history.Int(n) }}
	// These names are all the same integer, and sort in reverse.
	opaque := spelling{"string", func(n, _ int64) history.Value { return history.String(fmt.Sprintf("%0*d", n+1, 1)) }}
	for _, more := range []string{"", "unique: p", "idle_writes: same"} {
		body := "scope: {same: shard}\nreads_from: {read: q, write: p}\n" + more
		verdicts := map[spec.Kind]int{}
		for seed := range uint64(effort.Cases(100, 1000)) {
			kindOf := func(s spelling) spec.Kind {
				return kindWith(t, shardedRun(seed, s, seed%2 == 0, seed%3 > 0), loadSpelled(t, s, body))
			}
			want := kindOf(plain)
			if got := kindOf(opaque); got != want {
				t.Fatalf("seed %d, %s: got %v with strings, and %v with integers", seed, body, got, want)
			}
			verdicts[want]++
		}
		if verdicts[spec.Violation] == 0 || verdicts[spec.Consistent] == 0 {
			t.Errorf("%s: one verdict never occurs: %v", body, verdicts)
		}
	}
}

func TestReadsFromDoesNotWeakenUnique(t *testing.T) {
	for _, hints := range []string{`{"p":"a"}`, `{"p":"null"}`, `{"p":""}`, `{"p":7}`} {
		for _, body := range []string{"unique: p", "unique: p\nreads_from: {read: p, write: p}"} {
			r, err := apply(loadSpelled(t, spelling{typ: "string"}, body), puts(t, hints, hints))
			if err != nil || len(r.Findings) == 0 {
				t.Errorf("%s: no finding for two writes with %s; the error is %v", body, hints, err)
			}
		}
	}
}

// puts returns a View of puts, which have the given JSON objects as their hints. A pending put follows them.
func puts(t *testing.T, objects ...string) *history.View {
	h := &history.Of[int, int]{}
	for i, object := range objects {
		hints, err := history.ParseHints(object)
		if err != nil {
			t.Fatal(err)
		}
		h.Ops = append(h.Ops, history.Op[int, int]{F: "put", Process: i, Hints: hints})
	}
	h.Ops = append(h.Ops, history.Op[int, int]{F: "put", Process: len(objects), Outcome: history.Info})
	v := history.NewView(h)
	v.Read = make([]bool, v.N)
	return v
}

func TestRanksAreNoPositions(t *testing.T) {
	for _, c := range []struct {
		typ, body, first, second string
		want                     []int64
	}{
		{"hex", "positions: own", `"9"`, `"10"`, []int64{9, 16, order.InNever}},
		{"hex", "positions: own", `"9"`, `"10000000000000000"`, nil},
		{"int", "positions: own", `9`, `100000000000000000000`, nil},
		{"int-int", "", `"9-0"`, `"10-0"`, nil},
		{"int", "scope: {same: shard}", `9`, `10`, nil},
	} {
		v := puts(t, `{"shard":"a","p":`+c.first+`}`, `{"shard":"a","p":`+c.second+`}`)
		r, err := apply(loadSpelled(t, spelling{typ: c.typ}, "order_by: p\n"+c.body), v)
		var got []int64
		for _, log := range r.Logs {
			got = log.Position
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%v: got the positions %v, and the error %v", c, got, err)
		}
	}
}

func TestRefusedUsesOfTypes(t *testing.T) {
	const head = "oracle: x\nversion: 1\nfields: {lsn: hex/hex, id: int-int, n: int, at: time}\n"
	for body, want := range map[string]string{
		"order_by: lsn\npositions: own":                   "does not count the entries of a log",
		"order_by: n\npositions: own\nscope: {same: lsn}": "gaps in a log for each shard",
		"order_by: n\nscope: lsn":                         "write scope: {same: lsn}",
		"order_by: {write: lsn, read: id}":                "must have the same types",
		"reads_from: {write: n, read: at}":                "must have the same type",
		"staleness: {write: id, read: id, entries: 1}":    "give only time",
		"hard:\n- a.lsn < b.id":                           "cannot be compared",
		"hard:\n- a.lsn < b.n":                            "a.lsn is a position and b.n is an integer",
		"hard:\n- a.lsn + 1 < b.lsn":                      "+ needs integers",
		"hard:\n- a.lsn > 0":                              `but "0" is not`,
		"hard:\n- (a.n, a.id) < (b.n, b.id, b.at)":        "of the same length",
		"hard:\n- (a.n, a.id) < (b.id, b.n)":              "item 1 is an integer in one tuple",
		"hard:\n- (a.n, b.n)":                             "a tuple is not a condition",
		"hard:\n- (a.n, a.in) < (b.n, b.in)":              "a tuple can hold",
	} {
		if _, err := Load("o.yaml", []byte(head+body)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", body, err, want)
		}
	}
}

func TestUnreadableHints(t *testing.T) {
	for _, c := range []struct{ typ, body, good, bad, want string }{
		{"hex/hex", "order_by: p", `"0/1"`, `"0-1"`, "declare it as int-int"},
		{"int.int", "order_by: p", `"1.9"`, `1.10`, "is not written as int.int"},
		{"hex", "order_by: p", `"9"`, `10`, "declare it as int"},
		{"hex", "hard: [a.p < b.p]", `"9"`, `100000000000000000000`, "is not written as hex"},
		{"decimal", "unique: p", `1.5`, `true`, "p=true"},
		{"time", "hard: [a.p + 5 < b.p]", `"2026-01-31T12:00:00Z"`, `"0001-01-01T00:00:00Z"`, "does not fit in 64 bits"},
		{"int", "order_by: p", `1`, `"0/1"`, "declare it as hex/hex"},
		{"int", "hard: [a.p + 5 < b.p]", `1`, `100000000000000000000`, "does not fit in 64 bits"},
		{"int", "staleness: {write: p, read: p, entries: 1}", `1`, `100000000000000000000`, "does not fit in 64 bits"},
	} {
		v := puts(t, `{"p":`+c.good+`}`, `{"p":null}`, `{"p":`+c.bad+`}`)
		r, err := apply(loadSpelled(t, spelling{typ: c.typ}, c.body), v)
		var hint *order.UnreadableHint
		if errors.As(err, &hint) == (c.typ == "int") {
			t.Fatalf("%v: got the error %v", c, err)
		}
		if len(r.Unreadable) == 1 {
			hint = &r.Unreadable[0]
		}
		if hint == nil || hint.Op != 2 || !strings.Contains(hint.Error(), c.want) {
			t.Errorf("%v: got %v", c, hint)
		}
	}
}

const (
	uuidA = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	uuidB = "6c0d52aa-1f3b-11f0-8a41-5254000c1d2e"
)

func TestGTIDsMustBeInOneLog(t *testing.T) {
	const noPosition, otherLog = "no single position", "cannot be compared with those of the UUID or domain"
	for _, c := range []struct{ typ, first, second, want string }{
		{"gtid", "0-2-9", "0-1-10", ""},
		{"gtid", "0-2-9", "1-2-10", otherLog + " 0"},
		{"gtid", "0-2-9", "0-2-10,1-2-3", noPosition},
		{"gtid", "0-2-9", "0-1-9", "server 2, so the log has forked"},
		{"gtid", uuidA + ":1", strings.ToUpper(uuidA) + ":1-9", ""},
		{"gtid", uuidA + ":t_1:1", uuidA + ":T_1:1-9", ""},
		{"gtid", uuidA + ":9", uuidB + ":1", otherLog},
		{"gtid", uuidA + ":9", uuidA + ":tag:10", otherLog},
		{"gtid", uuidA + ":9", uuidA + ":1-5:7-9", noPosition},
		{"gtid", uuidA + ":9", uuidA + ":5:7", noPosition},
		{"gtid", uuidA + ":9", uuidA + ":5-9", noPosition},
		{"gtid", uuidA + ":9", uuidA + ":1-9:tag:1-3", noPosition},
		{"gtid", uuidA + ":9", uuidA + ":1-9,\n" + uuidB + ":1", noPosition},
		{"skip:int", uuidA + ":9", uuidB + ":10", "write decimal for the last int"},
		{"skip:decimal", uuidA + ":9", uuidB + ":10", ""},
		{"skip:int", "east:9", "west:10", ""},
		{"skip:skip-int", uuidA + ":1-9", uuidA + ":5-9", noPosition},
		{"skip-skip-int", "0-2-9", "1-2-10", otherLog},
		{"int-int-int", "0-2-9", "0-1-10", "Declare it as gtid"},
		{"int-int-decimal", "0-2-9", "0-1-10", ""},
		{"int-int-int", "0-1-9", "0-2-1", ""},
		{"int-int-int", "0-2-9", "1-1-10", ""},
	} {
		v := puts(t, fmt.Sprintf(`{"shard":"a","p":%q,"index":%[1]q}`, c.first),
			fmt.Sprintf(`{"shard":"b","p":%q,"index":%[1]q}`, c.second))
		oracles := []order.Oracle{loadSpelled(t, spelling{typ: c.typ}, "order_by: p")}
		oracles = append(oracles, loadSpelled(t, spelling{typ: c.typ}, "hard: [a.p < b.p]"))
		if c.typ == "gtid" {
			oracles = append(oracles, appliedIndex().oracle)
		}
		for _, o := range oracles {
			r, err := apply(o, v)
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) || r.Unreadable != nil {
				t.Errorf("%v, with oracle %s: got %v and %v", c, o.Name, err, r.Unreadable)
			}
		}
		_, err := apply(loadSpelled(t, spelling{typ: c.typ}, "order_by: p\nscope: {same: shard}"), v)
		if (err != nil) != (c.want == noPosition) {
			t.Errorf("%v, in two shards: got %v", c, err)
		}
	}
}

func TestThreeNumbersAreNotGuessedToBeAGTIDThatGoesBack(t *testing.T) {
	_, err := apply(appliedIndex().oracle, puts(t, `{"index":"1-1-9"}`, `{"index":"1-2-1"}`))
	if !strings.Contains(fmt.Sprint(err), "as gtid or as int-int-int") {
		t.Errorf("got %v", err)
	}
}

func TestRemarksOnRules(t *testing.T) {
	v := puts(t, `{"p":"0/9"}`, `{"q":"0/a"}`)
	for condition, want := range map[string]string{
		`a.p <= b.q`:                              "[] []",
		`a.p <= b.q && a.p != b.q`:                "[] []",
		`a.p < b.q && a.p != "0/0"`:               "[] []",
		`a.p < b.q && a.p == "0/0"`:               `[rule hard 1: no operation satisfies a.p == "0/0"]`,
		`a.p < b.q && a.n < b.n`:                  "no operation has the hint p and has the hint n",
		`a.f == "write" && a.p < b.q`:             `satisfies a.f == "write" (the history has put)`,
		`a.p < b.q || b.f == "cas" && a.q < b.q`:  "a part of rule hard 1",
		`(a.f == "put" || a.f == "x") && a.p<b.q`: "[] []",
	} {
		r, err := apply(loadSpelled(t, spelling{typ: "hex/hex"}, "hard:\n- "+condition), v)
		var unused []string
		for _, u := range r.Unused {
			unused = append(unused, u.Rule+": "+u.Why)
		}
		if got := fmt.Sprint(r.Notices, unused); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %s and the error %v, want %s", condition, got, err, want)
		}
	}
}

func TestDigitsInStringsAreNoNumbers(t *testing.T) {
	v := puts(t, `{"p":"01","n":5}`, `{"p":"1","n":5}`)
	for typ, want := range map[string]int{"string": 0, "int": 1, "hex": 1, "decimal": 1} {
		for _, body := range []string{"unique: p", "unique: [p, n]", "unique: n\nscope: {same: p}"} {
			r, err := apply(loadSpelled(t, spelling{typ: typ}, body), v)
			if err != nil || len(r.Findings) != want {
				t.Errorf("%s, %s: got the findings %v and the error %v, want %d", typ, body, r.Findings, err, want)
			}
		}
	}
}

func TestWideIDsLeaveOtherHintsAlone(t *testing.T) {
	v := puts(t, `{"p":18446744073709551615,"n":5}`, `{"p":18446744073709551615,"n":15}`)
	r, err := apply(loadSpelled(t, spelling{typ: "int"}, "order_by: n\npositions: own\nunique: p"), v)
	if err != nil || len(r.Logs) != 1 || !slices.Equal(r.Logs[0].Position, []int64{5, 15, order.InNever}) {
		t.Errorf("got the logs %v and the error %v", r.Logs, err)
	}
	const counting = "staleness: {write: n, read: n, entries: 1}\nscope: {same: p}\nunique: p"
	r, err = apply(loadSpelled(t, spelling{typ: "int"}, counting), v)
	if err != nil || r.Unreadable != nil || len(r.Findings) != 1 {
		t.Errorf("got the findings %v, the unreadable hints %v and the error %v", r.Findings, r.Unreadable, err)
	}
}

func TestUniqueIsUndefinedOnUnreadableHints(t *testing.T) {
	v := puts(t, `{"p":1.5}`, `{"p":2.5}`)
	for typ, want := range map[string]bool{"int": false, "decimal": true} {
		r, err := apply(loadSpelled(t, spelling{typ: typ}, "unique: p"), v)
		if err != nil || r.Defined == nil || *r.Defined != want {
			t.Errorf("%s: Defined should be %v; the error is %v", typ, want, err)
		}
	}
}
