package consistency_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
	"pinyon/oracles"
)

// kvInTurn binds operations that run one after the other.
func kvInTurn(t *testing.T, ops ...string) *spec.Subject {
	t.Helper()
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, op := range ops {
		text += fmt.Sprintf(`{"process":0,"invoke":%d,"return":%d,"outcome":"ok",%s}`+"\n", 10*i, 10*i+5, op)
	}
	h, err := history.ReadNative("h", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	e, _ := models.Lookup("kv")
	s, err := e.Bind(h, models.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func verdictAt(t *testing.T, s *spec.Subject, name string, o consistency.Options) *spec.Verdict {
	t.Helper()
	level, err := consistency.LookupLevel(name)
	if err != nil {
		t.Fatal(err)
	}
	v, err := consistency.CheckSubject(context.Background(), s, level, o)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

const putA, putB, getA = `"f":"put","key":"a","in":1`, `"f":"put","key":"b","in":2`, `"f":"get","key":"a","out":1`

func TestVacuousAtEveryLevel(t *testing.T) {
	writes, read := kvInTurn(t, putA, putB), kvInTurn(t, putB, putA, getA)
	ladder, err := consistency.Climb(context.Background(), writes, consistency.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range ladder.Rungs {
		if r.Kind != spec.Vacuous || !strings.Contains(r.Reason, "only writes") {
			t.Errorf("rung %+v", r)
		}
		if v := verdictAt(t, read, r.Level, consistency.Options{OnlyKey: "b", HasOnlyKey: true}); v.Kind != spec.Vacuous {
			t.Errorf("%s, the unread key alone: %v", r.Level, v.Kind)
		}
		for s, want := range map[*spec.Subject]spec.Kind{writes: spec.Vacuous, read: spec.Consistent} {
			v := verdictAt(t, s, r.Level, consistency.Options{})
			if v.Kind != want {
				t.Errorf("%s: %v, want %v", r.Level, v.Kind, want)
			}
			f := verify.NewFile(s, r.Level, v)
			if res, err := f.Check(s, nil); err != nil || res.Answer != verify.Accepted {
				t.Errorf("%s: proof of %v: %+v, %v", r.Level, v.Kind, res, err)
			}
		}
	}
}

func TestUnusableHints(t *testing.T) {
	versions, err := oracles.Lookup("key-version")
	if err != nil {
		t.Fatal(err)
	}
	check := func(ops ...string) *spec.Verdict {
		return verdictAt(t, kvInTurn(t, ops...), "linearizable", consistency.Options{Oracles: []order.Oracle{versions}})
	}
	version := func(value string) string { return `,"hints":{"version":` + value + `}` }
	for value, why := range map[string]string{
		`[18446744073709551616]`: "contains an integer beyond 64 bits",
		`true`:                   "is a boolean",
		`[1,2.5]`:                "contains a decimal",
		`[1,null]`:               "contains null",
		`{"n1":"x"}`:             "contains a string",
	} {
		want := "oracle key-version cannot use some values of the hint version, " +
			"because op 0 (h:2) has the hint version=" + value + ", which " + why
		for kind, v := range map[spec.Kind]*spec.Verdict{
			spec.Vacuous:    check(putB+version(value), putA+version(value), getA+version(value)),
			spec.Consistent: check(putB+version(value), putA+version("1"), getA+version("1")),
			spec.Violation:  check(putB+version(value), getA+version("1")),
		} {
			if v.Kind != kind || len(v.Warnings()) != 1 || !strings.HasPrefix(v.Warnings()[0].Text, want) {
				t.Errorf("got %v with the warnings %v, want %v with %q", v.Kind, v.Warnings(), kind, want)
			}
		}
	}
	// Decimals are positions only if all have the same number of digits after the point.
	mixed := check(putB+version("1.5"), putA+version("1"), getA+version("1"))
	if len(mixed.Warnings()) != 1 || !strings.Contains(mixed.Warnings()[0].Text, "version=1.5, which is a decimal") {
		t.Errorf("got the warnings %v", mixed.Warnings())
	}
	for _, harmless := range []string{version("null"), `,"hints":{"latency":1.5}`} {
		v := check(putB+harmless, putA+version("1"), getA+version("1"))
		if v.Kind != spec.Consistent || len(v.Warnings()) > 0 {
			t.Errorf("%s: got %v with the warnings %v, want a plain pass", harmless, v.Kind, v.Warnings())
		}
	}
}

func TestVacuousOracles(t *testing.T) {
	raft, err := oracles.Lookup("raft")
	if err != nil {
		t.Fatal(err)
	}
	pairs, _ := oracles.Lookup("epaxos-pairs")
	const first, second = `,"hints":{"term":1,"index":1}`, `,"hints":{"term":1,"index":2}`
	for _, c := range []struct {
		oracle order.Oracle
		a, b   string
		want   spec.Kind
		reason string
	}{
		{raft, putA + first, putB + second, spec.Consistent, ""},
		{raft, putA + second, putB + first, spec.Violation, ""},
		{raft, putA + first, putB, spec.Vacuous, "could not be evaluated for any pair"},
		{raft, putA + first, getA, spec.Vacuous, "could not be evaluated for any pair"},
		{raft, putA + first, getA + first, spec.Consistent, ""},
		{raft, putA, getA, spec.Vacuous, "it reads term, index; none were recorded"},
		{pairs, putA, getA, spec.Vacuous, "none were recorded"},
		{raft, putB, getA, spec.Violation, ""},
		{raft, putA + `,"hints":{"term":1,"Index":1}`, getA, spec.Vacuous, `"Index" instead of "index"`},
		{raft, putA + `,"hints":{"term":1,"index":"0x1"}`, getA, spec.Vacuous, `index="0x1"`},
		{raft, putA + `,"hints":{"stamp":1.5}`, getA, spec.Vacuous, "hints such as stamp=1.5"},
	} {
		v := verdictAt(t, kvInTurn(t, c.a, c.b), "linearizable", consistency.Options{Oracles: []order.Oracle{c.oracle}})
		if v.Kind != c.want || !strings.Contains(v.Parts[0].Reason, c.reason) {
			t.Errorf("%s, %s: %v (%s), want %v (%s)", c.a, c.b, v.Kind, v.Parts[0].Reason, c.want, c.reason)
		}
	}
}

// TestUndefinedOracles gives each form of oracle hints on which it is undefined, and
// hints on which it is defined and orders nothing.
func TestUndefinedOracles(t *testing.T) {
	const writes = `a.kind == "write" && b.kind == "write" && `
	const instance = `"r":0,"n":1,"m":1,"v":`
	for _, c := range []struct {
		text               string
		undefined, defined [3]string // the hints of put, put and get
	}{
		{`hard: [a.n < b.n]`, [3]string{`"n":1`, `"m":1`, `"m":1`}, [3]string{`"n":1`, `"n":1`}},
		{`hard: [a.n < b.m]`, [3]string{`"n":1`, `"n":2`, `"n":3`}, [3]string{`"n":1`, `"m":1`}},
		{`hard: [a.n == 7 && b.n == 7 && a.m < b.m]`, [3]string{`"n":7`, `"n":7`, `"n":7`}, [3]string{`"n":1`, `"n":2`, `"n":3`}},
		{`hard: ['` + writes + `(a.n < b.n || a.m < b.m)']`, [3]string{`"n":"a"`, `"n":"b"`, `"n":3`}, [3]string{`"n":1,"m":1`, `"n":1,"m":1`}},
		{`hard: ['` + writes + `a.n < b.n', 'a.f == "cas" && a.m < b.m']`, [3]string{`"m":1`, `"m":2`, `"n":3`}, [3]string{`"n":1`, `"n":1`}},
		{`hard: ["all s in a.v: a.v[s] < b.v[s]"]`, [3]string{`"v":{"x":1}`, `"v":{"x":2}`, `"v":[]`}, [3]string{`"v":[1,2]`, `"v":[2,1]`}},
		{`hard: ["a.v[5] < b.v[5]"]`, [3]string{`"v":[1]`, `"v":[2]`, `"v":[3]`}, [3]string{`"v":[0,0,0,0,0,1]`, `"v":[0,0,0,0,0,1]`}},
		{"hard: [a.m < b.m]\nsoft: [a.n < b.n]", [3]string{`"n":1`, `"n":2`, `"n":3`}, [3]string{`"m":1`, `"m":1`}},
		{`order_by: [n, m]`, [3]string{`"n":1,"m":1`, `"n":2`, `"m":3`}, [3]string{`"n":1,"m":1`, `"n":1,"m":1`}},
		{`reads_from: {read: n, write: m}`, [3]string{`"m":"a"`, `"m":"b"`, `"n":"b"`}, [3]string{`"m":1`, `"m":2`, `"n":0`}},
		{`staleness: {write: m, read: n, entries: 3, time: 1s}`, [3]string{`"m":1`, `"m":2`, `"m":2`}, [3]string{`"m":1`, `"m":2`, `"n":2`}},
		{`deps: {replica: r, inst: n, deps: v, seq: m}`, [3]string{instance + `{}`, instance + `{}`}, [3]string{instance + `[1]`, instance + `[1]`}},
	} {
		o, err := oracles.Load("o.yaml", []byte("oracle: o\nversion: 1\nfields: {r: int, n: int, m: int, v: [int]}\n"+c.text))
		if err != nil {
			t.Fatal(err)
		}
		for want, hints := range map[spec.Kind][3]string{spec.Vacuous: c.undefined, spec.Consistent: c.defined} {
			with := func(op string, i int) string { return op + `,"hints":{` + hints[i] + `}` }
			s := kvInTurn(t, with(putA, 0), with(putA, 1), with(getA, 2))
			if v := verdictAt(t, s, "linearizable", consistency.Options{Oracles: []order.Oracle{o}}); v.Kind != want {
				t.Errorf("%s with %v: %v (%s), want %v", c.text, hints, v.Kind, v.Parts[0].Reason, want)
			}
		}
	}
}

// TestOracleOnFewOfMany: a sample of all pairs would miss the only two with hints.
func TestOracleOnFewOfMany(t *testing.T) {
	effort.Slow(t)
	o, err := oracles.Load("o.yaml", []byte("oracle: o\nversion: 1\nfields: {n: int}\norder_by: n"))
	if err != nil {
		t.Fatal(err)
	}
	ops := slices.Repeat([]string{getA}, 6000)
	ops[0], ops[3001] = putA+`,"hints":{"n":1}`, getA+`,"hints":{"n":2}`
	if v := verdictAt(t, kvInTurn(t, ops...), "linearizable", consistency.Options{Oracles: []order.Oracle{o}}); v.Kind != spec.Consistent {
		t.Errorf("%v: %s", v.Kind, v.Parts[0].Reason)
	}
}

// TestRealTimeLevelsNeedTimes: without times, exactly the levels that real time can
// break are vacuous, and their proofs say so.
func TestRealTimeLevelsNeedTimes(t *testing.T) {
	s := kvInTurn(t, putA, getA)
	clear(s.View.Call)
	clear(s.View.Ret)
	timeless := strings.Fields("sequential prefix-sequential per-key-sequential pram causal causal-memory causal-convergence " +
		"session read-your-writes+monotonic-writes read-your-writes monotonic-reads monotonic-writes writes-follow-reads")
	for _, name := range hierarchyLevels() {
		if strings.HasPrefix(name, "cosmos-tla2018") { // it needs nodes
			continue
		}
		want := spec.Vacuous
		if slices.Contains(timeless, name) || strings.HasPrefix(name, "single-order:") {
			want = spec.Consistent
		}
		v := verdictAt(t, s, name, consistency.Options{})
		if res, err := verify.NewFile(s, name, v).Check(s, nil); v.Kind != want || err != nil || res.Answer != verify.Accepted {
			t.Errorf("%s: %v, want %v; the proof: %+v, %v", name, v.Kind, want, res, err)
		}
	}
}
