package pipeline_test

import (
	"strings"
	"testing"

	"pinyon"
)

// A doubtful reading of one table is a warning on the verdict, also when the table is merged with others.
func TestMergedTablesKeepTheirWarnings(t *testing.T) {
	const overwritten = "1,0,1,put,k,3.1; 1,2,3,put,k,3.10; 1,4,5,get,k,,3.1"
	for _, c := range []struct{ numeric, verdict, warning string }{
		{"equal", "consistent", "--numeric equal treats"},
		{"", "violation", "read as strings"},
	} {
		doubtful, options := callLog.write(t, tableCase{rows: overwritten, options: pinyon.Options{Numeric: c.numeric}})
		plain, _ := callLog.write(t, tableCase{rows: "2,0,1,put,other,a; 2,2,3,put,other,b"})
		options.Together = []string{doubtful}
		r, err := checkFileAllowing(t.Context(), plain, options)
		if err != nil {
			t.Fatal(err)
		}
		warnings := r.Report.Verdict.Warnings()
		if r.Kind.String() != c.verdict || len(warnings) != 1 ||
			!strings.Contains(warnings[0].Text, c.warning) || !strings.HasPrefix(warnings[0].Text, doubtful) {
			t.Errorf("got %v with the warnings %v; want %s with %q", r.Kind, warnings, c.verdict, c.warning)
		}
	}
}
