package anomaly_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
)

func TestAMoveIsToldOnlyOfOneClientAtTwoNodes(t *testing.T) {
	const lines = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"client":"a","node":"n1","f":"put","key":"x","in":1,"invoke":0,"return":5,"outcome":"ok"}
{%s,"f":"get","key":"x","out":null,"invoke":10,"return":15,"outcome":"ok"}
`
	for reader, hasMoved := range map[string]bool{
		`"process":0,"client":"a","node":"n2"`: true,
		`"process":1,"client":"a","node":"n2"`: true,
		`"process":1,"client":"b","node":"n2"`: false,
		`"process":0,"client":"a","node":"n1"`: false,
		`"process":0,"client":"a"`:             false,
	} {
		h, err := history.ReadNative("h.jsonl", strings.NewReader(fmt.Sprintf(lines, reader)))
		if err != nil {
			t.Fatal(err)
		}
		r, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{})
		if err != nil || r.Kind != pinyon.Violation || strings.Contains(r.String(), "just moved") != hasMoved ||
			hasMoved && !strings.Contains(r.String(), "to n2, 10 ns after a call to n1.") {
			t.Error(reader, r, err)
		}
	}
}
