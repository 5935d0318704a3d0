package consistency_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// TestManyKeysBeforeMerge decides histories of several keys that are too long
// for a merge to come first, and that are not linearizable.
func TestManyKeysBeforeMerge(t *testing.T) {
	for _, crossed := range []bool{false, true} {
		h := &history.Of[models.RegisterIn, history.Value]{}
		add := func(process int, key, f string, v int) {
			op := history.Op[models.RegisterIn, history.Value]{Process: process, Key: key, F: f, In: models.Write(history.Int(int64(v))), Out: history.Absent}
			if f == "read" {
				op.In, op.Out = models.Read(), history.Int(int64(v))
			}
			op.Invoke = int64(2*len(h.Ops) + 100*(1-process)) // values are read before they are written
			op.Return = op.Invoke + 1
			h.Ops = append(h.Ops, op)
		}
		for i := range 300 {
			add(0, "y", "write", i+1)
			add(0, "x", "write", i+1)
			add(1, "x", "read", i+1)
			add(1, "y", "read", i+1)
		}
		if crossed { // it reads the new x and then the old y
			h.Ops[len(h.Ops)-1].Out = history.Int(299)
		}
		v, err := consistency.Check(context.Background(), h, models.Register(history.Int(0)), must("sequential"), consistency.Options{})
		if err != nil {
			t.Fatal(err)
		}
		want, p := spec.Consistent, v.Parts[0]
		if crossed {
			want = spec.Violation
		}
		if p.Kind != want || p.Engine != "many-keys" {
			t.Errorf("crossed %v: %v by %s (%s)", crossed, p.Kind, p.Engine, fmt.Sprint(p.Tried, p.Reason))
		}
		if crossed && len(p.Proof.Ops) != 5 {
			t.Errorf("the core is %v", p.Proof.Ops)
		}
	}
}

// The key that is blamed is the impossible one, not one in which nothing completed. The
// history is decoded from recorded values, which groups its operations by key.
func TestCulpritAmongKeys(t *testing.T) {
	for read, want := range map[string]spec.Kind{"2": spec.Consistent, "1": spec.Violation} {
		h, err := history.ReadNative("keys", strings.NewReader(`{"pinyon":"history","version":1}
{"process":0,"f":"write","key":"a","in":7,"invoke":0,"outcome":"info"}
{"process":1,"f":"write","key":"b","in":1,"invoke":1,"return":2,"outcome":"ok"}
{"process":2,"f":"write","key":"c","in":8,"invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"write","key":"b","in":2,"invoke":3,"return":4,"outcome":"ok"}
{"process":2,"f":"read","key":"c","out":8,"invoke":3,"return":4,"outcome":"ok"}
{"process":1,"f":"read","key":"b","out":`+read+`,"invoke":5,"return":6,"outcome":"ok"}
`))
		if err != nil {
			t.Fatal(err)
		}
		register, _ := models.Lookup("register")
		s, err := register.Bind(h, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		v, err := consistency.CheckSubject(t.Context(), s, must("sequential"), consistency.Options{})
		if err != nil || v.Kind != want || want == spec.Violation && v.Parts[0].Culprit != "b" {
			t.Errorf("read %s: %+v, %v; want %v, and for a violation key b", read, v, err, want)
		}
	}
}
