package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/oracles"
)

// appendsWithFault returns a serial history, in which each writer reads the lists x and y, and appends to x. Eight
// readers of x follow it. The store applies one append to x the given number of times.
func appendsWithFault(times int) string {
	const line = `{"process":%[1]d,"f":"txn","in":[["r","x",null],["append","x",%[1]d],["r","y",null]],` +
		`"out":[["r","x",[%[2]s]],["append","x",%[1]d],["r","y",[]]],` +
		`"invoke":%[1]d0,"return":%[1]d5,"outcome":"ok","hints":{"index":%[1]d0}}` + "\n"
	const bystander = `{"process":%[1]d0%[2]d,"f":"txn","in":[["r","x",null]],"out":[["r","x",[%[3]s]]],` +
		`"invoke":%[1]d0,"return":%[1]d5,"outcome":"ok","hints":{"index":%[1]d%[2]d}}` + "\n"
	text := `{"pinyon":"history","version":1,"model":"list-append"}` + "\n"
	list := ""
	for i := 1; i <= 30; i++ {
		text += fmt.Sprintf(line, i, strings.TrimPrefix(list, ","))
		element := fmt.Sprint(",", i)
		if i == 20 {
			element = strings.Repeat(element, times)
		}
		list += element
		for j := 1; j <= 8; j++ {
			text += fmt.Sprintf(bystander, i, j, list[1:])
		}
	}
	return text
}

// All transactions have a common key, so both scopes give the same order: one as a clock, and one as explicit edges.
func TestTheScopeOfAnOracleKeepsTheNameOfAnAnomaly(t *testing.T) {
	explain := func(text, level, scope string) *anomaly.Anomaly {
		oracle, err := oracles.Load("o.yaml",
			[]byte("oracle: o\nversion: 1\nfields: {index: int}\norder_by: index\nscope: "+scope))
		if err != nil {
			t.Fatal(err)
		}
		h, err := history.ReadNative("h.jsonl", strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		definitions := pinyon.Definitions{Oracles: []order.Oracle{oracle}}
		r, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{Level: level, Definitions: definitions})
		if err != nil || r.Kind != pinyon.Violation {
			t.Fatal(r, err)
		}
		return r.Report.Anomaly(r.Report.FirstViolation())
	}
	for _, times := range []int{0, 2} {
		for _, level := range []string{"read-committed", "snapshot-isolation", "serializable"} {
			want := explain(appendsWithFault(times), level, "all")
			got := explain(appendsWithFault(times), level, "key")
			if got.Title != want.Title || len(got.Ops) > 4 {
				t.Errorf("%s, applied %d times: %s in %d rows, want %s", level, times, got.Title, len(got.Ops), want.Title)
			}
		}
	}
}
