package pipeline_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/history/importers"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/simulated"
)

func dryRunOf(t *testing.T, text string, o pipeline.Options) *report.DryRun {
	t.Helper()
	o.Parse.Stdin = strings.NewReader(text)
	run, err := pipeline.DryRun(t.Context(), "-", o)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return run
}

func TestDryRunExplainsEveryModel(t *testing.T) {
	for _, store := range simulated.All() {
		h := store.Run(simulated.Shape{Seed: 1, Calls: 40})
		lines := strings.Split(h.String(), "\n")
		listed := map[string]bool{}
		for _, kind := range dryRunOf(t, h.String(), pipeline.Options{}).Kinds {
			listed[kind.Name] = true
			if kind.Meaning == "" || kind.Decoded == "" && kind.Effect != "failed" {
				t.Errorf("%s: %+v is not explained", store.Name(), kind)
			}
			for _, line := range kind.Written {
				if line.Number == 0 || line.Text != lines[line.Number-1] {
					t.Errorf("%s: %+v is not a line of the file", store.Name(), line)
				}
			}
		}
		// A listing is shown as the reads that the model makes of it.
		if !listed[h.Ops[0].F] && !listed["listed"] {
			t.Errorf("%s: no kind has the name %s", store.Name(), h.Ops[0].F)
		}
	}
}

func TestDryRunSetsARareAnswerApartFromData(t *testing.T) {
	var b strings.Builder
	b.WriteString("op,value,result,from,to\n")
	for i := range 1000 {
		result := fmt.Sprint("v", i)
		if i == 700 {
			result = "oops"
		}
		fmt.Fprintf(&b, "write,v%d,,%d,%d\nread,,%s,%d,%d\n", i, 4*i, 4*i+1, result, 4*i+2, 4*i+3)
	}
	parse := importers.Options{Map: "f=op,in=value,out=result,invoke=from,return=to"}
	var got []string
	for _, kind := range dryRunOf(t, b.String(), pipeline.Options{Model: "register", Parse: parse}).Kinds {
		got = append(got, fmt.Sprint(kind.Count, " ", kind.Name, " ", kind.Answer))
	}
	want := []string{"1000 write returned no value", "999 read returned a text", `1 read returned "oops"`}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDryRunListsUnusedFieldsAtAnyDepth(t *testing.T) {
	const text = `{"op":"write","request":{"value":1,"ttl":5},"from":0,"to":1,"host":"a"}` + "\n"
	parse := importers.Options{Map: "f=op,in=request.value,invoke=from,return=to"}
	unused := dryRunOf(t, text, pipeline.Options{Model: "register", Parse: parse}).Unused
	if len(unused) != 1 || !slices.Equal(unused[0].Names, []string{"host", "request.ttl"}) {
		t.Errorf("got %+v", unused)
	}
}
