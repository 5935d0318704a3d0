package coverage_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/internal/remark"

	"pinyon"
)

// checkInTurn checks operations that run one after the other, each written as its
// outcome and its other fields.
func checkInTurn(t *testing.T, o pinyon.Options, ops ...string) *pinyon.Result {
	t.Helper()
	text := `{"pinyon":"history","version":1}` + "\n"
	for i, op := range ops {
		outcome, fields, _ := strings.Cut(op, " ")
		if outcome != "info" {
			fields += fmt.Sprintf(`,"return":%d`, 10*i+5)
		}
		text += fmt.Sprintf(`{"process":%d,"invoke":%d,"outcome":%q,%s}`+"\n", i, 10*i, outcome, fields)
	}
	o.Stdin = strings.NewReader(text)
	r, err := pinyon.CheckFile(t.Context(), "-", o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestCheckSaysThatNoWriteTookEffect(t *testing.T) {
	for _, c := range []struct{ model, write, nothing, something string }{
		{"kv", `"f":"put","key":"k","in":1`, `"f":"get","key":"k","out":null`, `"f":"get","key":"k","out":1`},
		{"counter", `"f":"add","in":1`, `"f":"read","out":0`, `"f":"read","out":1`},
		{"queue", `"f":"enqueue","in":1`, `"f":"dequeue","out":null`, `"f":"dequeue","out":1`},
		{"list-append", `"f":"txn","in":[["append",1,1]]`, `"f":"txn","in":[["r",1,null]],"out":[["r",1,[]]]`, `"f":"txn","in":[["r",1,null]],"out":[["r",1,[1]]]`},
		{"set-final", `"f":"add","in":0`, `"f":"read","out":[]`, `"f":"read","out":[0]`},
		{"counter-bounds", `"f":"incr"`, `"f":"read","out":0`, `"f":"read","out":1`},
		{"total-queue", `"f":"push","in":0`, `"f":"drain","out":[]`, `"f":"drain","out":[0]`},
		{"s=set-final, *=kv", `"f":"add","key":"s","in":1`, `"f":"read","key":"s","out":[]`, `"f":"read","key":"s","out":[1]`},
	} {
		acknowledged := "ok " + c.write
		if c.model == "list-append" {
			acknowledged += `,"out":[["append",1,1]]`
		}
		for _, h := range []struct {
			ops  []string
			says string
		}{
			{[]string{"fail " + c.write, "ok " + c.nothing}, ", but the only write was neither acknowledged nor seen"},
			{[]string{"fail " + c.write, "info " + c.write, "ok " + c.nothing}, ", but none of the 2 writes was acknowledged or seen"},
			{[]string{"info " + c.write, "ok " + c.something}, ""},
			{[]string{"fail " + c.write, acknowledged, "ok " + c.something}, ""},
		} {
			r := checkInTurn(t, pinyon.Options{Model: c.model}, h.ops...)
			want := pinyon.Consistent
			if h.says != "" {
				want = pinyon.Vacuous
			}
			if text := r.String(); r.Kind != want || !strings.Contains(text, h.says) || strings.Contains(text, ", but") != (h.says != "") {
				t.Errorf("%s, %v: %s", c.model, h.ops, text)
			}
		}
	}
}

func TestNoWritesIsNotSaidInDoubt(t *testing.T) {
	const get = `"f":"get","key":"k"`
	for name, r := range map[string]*pinyon.Result{
		"only reads were tried": checkInTurn(t, pinyon.Options{Model: "kv"}, "fail "+get, "info "+get, "ok "+get+`,"out":null`),
		"the start is unknown":  checkInTurn(t, pinyon.Options{Model: "kv", InitUnknown: true}, `info "f":"put","key":"k","in":1`, "ok "+get+`,"out":1`),
		"another model's write": checkInTurn(t, pinyon.Options{Model: "s=set-final, *=kv"}, `ok "f":"add","key":"s","in":1`, `fail "f":"put","key":"k","in":1`, "ok "+get+`,"out":null`),
	} {
		if r.Kind == pinyon.Violation || remark.NoWrites.In(r.Report.Verdict.Remarks) {
			t.Errorf("%s: %v", name, r)
		}
	}
}
