package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
)

// checkPositions checks one put after another, each with one of the positions, which are in JSON.
func checkPositions(t *testing.T, oracle, hint string, positions ...string) (kind pinyon.Kind, warnings string) {
	t.Helper()
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	for i, position := range positions {
		const line = `{"process":0,"f":"put","key":"x","in":%d,"hints":{%q:%s},"invoke":%d,"return":%d,"outcome":"ok"}`
		text += fmt.Sprintf(line+"\n", i, hint, position, 2*i, 2*i+1)
	}
	h, err := history.ReadNative("h", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	result, err := checkRawAllowing(t.Context(), h, pinyon.Options{Oracles: []string{oracle}})
	if err != nil {
		t.Fatal(err)
	}
	return result.Kind, fmt.Sprint(result.Report.WarningLines())
}

func TestValueThatIsNoPositionCostsOnlyItself(t *testing.T) {
	for _, test := range []struct{ oracle, hint, early, late string }{
		{"postgres", "lsn", `9`, `10`},
		{"postgres", "lsn", `"0/FF"`, `"0/100"`},
		{"commit-order", "commit_ts", `"0xff"`, `"0x100"`},
		{"commit-order", "commit_ts", `"2026-01-31T13:00:00+02:00"`, `"2026-01-31T12:00:00Z"`},
		{"commit-order", "commit_ts", `"5.09"`, `"5.10"`},
		{"commit-order", "commit_ts", `1700000000123456789.0000000009`, `1700000000123456789.0000000010`},
		{"commit-order", "commit_ts", `1700000000123456789.0000000000`, `1700000000123456789.0000000001`},
		{"mongodb", "cluster_time", `{"$timestamp":"8589934591"}`, `{"$timestamp":{"t":2,"i":0}}`},
	} {
		_, withNull := checkPositions(t, test.oracle, test.hint, test.early, "null", test.late)
		for value, isNone := range map[string]bool{
			`"None"`: true, `"NULL"`: true, `"nil"`: true, `"<nil>"`: true, `""`: true,
			`"timeout"`: false, `true`: false,
		} {
			kind, warnings := checkPositions(t, test.oracle, test.hint, test.early, value, test.late)
			isWarningRight := isNone && warnings == withNull || !isNone && strings.Contains(warnings, value)
			if kind != pinyon.Consistent || !isWarningRight {
				t.Errorf("%v with %s: %v, with the warnings %s", test, value, kind, warnings)
			}
			kind, _ = checkPositions(t, test.oracle, test.hint, test.late, value, test.early)
			if kind != pinyon.Violation {
				t.Errorf("%v with %s, in the wrong order: %v", test, value, kind)
			}
		}
	}
}

func TestPositionsInDoubtAreNotRead(t *testing.T) {
	for _, positions := range [][]string{
		{`5.9`, `5.10`}, {`5.0`, `5.9`, `5.11`}, {`"5.9"`, `"5.10"`}, {`"1e5"`, `"1ff"`, `"200"`},
	} {
		kind, warnings := checkPositions(t, "commit-order", "commit_ts", positions...)
		if kind != pinyon.Vacuous || !strings.Contains(warnings, "cannot use") {
			t.Errorf("%v: %v, with the warnings %s", positions, kind, warnings)
		}
	}
}
