package models_test

import (
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/models"
)

func TestAnswersAndOldEvents(t *testing.T) {
	txn := func(out string) string {
		return `"f":"txn","in":[["send","t","a"],["send","t",[1,2]]],"out":` + out
	}
	for _, c := range []struct {
		header, want string // a verdict, or a part of an error
		ops          []string
	}{
		{`"stream"`, "every send of the call", []string{txn(`[["send","t",[0,"a"]]]`)}},
		{`"stream"`, "only the sends of the call", []string{txn(`[["send","t",[0,"z"]],["send","t",[1,2]]]`)}},
		{`"stream"`, "only the sends of the call", []string{txn(`[["send","u",[0,"a"]],["send","t",[1,2]]]`)}},
		{`"stream"`, "consistent", []string{txn(`[["send","t",[1,2]],["send","t",[8,"a"]]]`), `"f":"poll","key":"t","out":[[7,[1,2]],[8,"a"]]`}},
		{`"watch","initial_unknown":true`, "violation", []string{`"f":"watch","in":2`, `"f":"put","key":"z","in":0,"out":2`,
			`"f":"put","key":"a","in":1`, `"f":"put","key":"b","in":2`, `"f":"put","key":"c","in":3`,
			`"f":"events","out":[{"revision":2,"key":"z","value":0},{"revision":3,"key":"a","value":1},{"revision":4,"key":"c","value":3}]`}},
		{`"watch"`, "consistent", []string{`"f":"watch","in":2`, `"f":"put","key":"z","in":0,"out":2`,
			`"f":"events","out":[{"revision":2,"key":"z","value":0},{"type":"ERROR","object":{"kind":"Status","code":410}}]`}},
	} {
		text := `{"pinyon":"history","version":1,"model":` + c.header + "}\n"
		for i, op := range c.ops {
			at := string(rune('1' + i))
			text += `{"process":0,"outcome":"ok","invoke":` + at + `0,"return":` + at + `5,` + op + "}\n"
		}
		h, err := history.ReadNative("h", strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		a, _ := models.LookupAnalysis(h.Header.Model)
		if r, err := a.Run(h, models.Options{}); err != nil && !strings.Contains(err.Error(), c.want) || err == nil && r.Kind.String() != c.want {
			t.Errorf("%s: got %+v, %v; want %s", text, r, err, c.want)
		}
	}
}
