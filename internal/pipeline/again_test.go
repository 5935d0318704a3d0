package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// With inexact positions, the level session tries the sources of each read, and each try is a pass over the history.
// The check has no time limit, so only counted work ends that search for advice, and it must always end alike.
func TestAdviceEndsWithoutATimeLimit(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 1))
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	var log []int
	for i := range 1500 {
		text += fmt.Sprintf(`{"process":%d,"key":"a","outcome":"ok","invoke":%d,"return":%d,`, i%5, 10*i, 10*i+5)
		if i < 20 || r.IntN(2) == 0 {
			log = append(log, r.IntN(4))
			text += fmt.Sprintf(`"f":"put","in":%d,"hints":{"index":%d}}`+"\n", log[len(log)-1], len(log))
			continue
		}
		applied := len(log) - r.IntN(15)
		text += fmt.Sprintf(`"f":"get","out":%d,"hints":{"applied":%d}}`+"\n", log[applied-1], applied)
	}
	o := pinyon.Options{Level: "session", Oracles: []string{"applied-index"}, Budget: -1}
	first := checkText(t, o, text)
	second := checkText(t, o, text)
	if first.Kind != pinyon.Violation || first.String() != second.String() {
		t.Errorf("want the same violation twice, got:\n%s\n%s", first, second)
	}
}

// A wrong unit is tried with all the designs of the store. If the allowance ends among those, the violation under the
// strictest design says nothing about the unit. And a long history that is easy to check must get all its units.
func TestALongHistoryGetsItsOtherUnits(t *testing.T) {
	effort.Slow(t)
	rows := []string{"client,op,key,value,start,end,version"}
	for i := range 10_000 {
		for step, op := range []string{"put", "get", "put"} { // the second put changes nothing, and keeps the version
			start := 10 * (3*i + step)
			rows = append(rows, fmt.Sprintf("%d,%s,a,%d,%d,%d,%d", step, op, i, start+1, start+5, i+1))
		}
	}
	o := pinyon.Options{Model: "kv", Oracles: []string{"key-version"}, PendingExpires: time.Second}
	o.Map = "f=op,invoke=start,return=end,process=client,key=key,in.put=value,out.get=value,hint.version=version"
	path := filepath.Join(t.TempDir(), "log.csv")
	if err := os.WriteFile(path, []byte(strings.Join(rows, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := checkFileAllowing(t.Context(), path, o)
	if err != nil || !needsAnotherDesign(r) || len(r.Report.Verdict.Warnings()) != 1 {
		t.Errorf("want a pass under another design, and no doubt about the unit; got %v, error %v", r, err)
	}
}
