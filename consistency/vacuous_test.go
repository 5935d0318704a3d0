package consistency_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/verify"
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
		{raft, putA + first, putB, spec.Vacuous, "only writes"},
		{raft, putA + first, getA, spec.Consistent, ""},
		{raft, putA, getA, spec.Vacuous, "it reads term, index; none were recorded"},
		{pairs, putA, getA, spec.Vacuous, "none were recorded"},
		{raft, putB, getA, spec.Violation, ""},
		{raft, putA + `,"hints":{"term":1,"Index":1}`, getA, spec.Vacuous, `"Index" instead of "index"`},
		{raft, putA + `,"hints":{"term":1,"index":"1"}`, getA, spec.Vacuous, `index="1"`},
	} {
		v := verdictAt(t, kvInTurn(t, c.a, c.b), "linearizable", consistency.Options{Oracles: []order.Oracle{c.oracle}})
		if v.Kind != c.want || !strings.Contains(v.Parts[0].Reason, c.reason) {
			t.Errorf("%s, %s: %v (%s), want %v (%s)", c.a, c.b, v.Kind, v.Parts[0].Reason, c.want, c.reason)
		}
	}
}
