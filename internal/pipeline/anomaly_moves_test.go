package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
	"pinyon/engine/history"
)

func TestAMoveIsToldOnlyIfItBreaksASession(t *testing.T) {
	const lines = `{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"client":"a",%s,"f":"get","out":null,"invoke":0,"return":5,"outcome":"ok"}
{"process":0,"client":"a","node":%q,"f":"put","key":"x","in":1,"invoke":10,"return":15,"outcome":"ok"}
{%s,"f":"get","key":"x","out":null,"invoke":20,"return":25,"outcome":"ok"}
`
	const xAtN1 = `"key":"x","node":"n1"`
	const atN2 = `"process":0,"client":"a","node":"n2"`
	for name, c := range map[string]struct{ firstRead, writtenAt, staleRead, gap string }{
		"a move":                  {xAtN1, "n1", atN2, "10 ns"},
		"a move as a new process": {xAtN1, "n1", `"process":1,"client":"a","node":"n2"`, "10 ns"},
		"a move between replicas": {xAtN1, "primary", atN2, "20 ns"},
		"another client":          {xAtN1, "n1", `"process":1,"client":"b","node":"n2"`, ""},
		"one node":                {xAtN1, "n1", `"process":0,"client":"a","node":"n1"`, ""},
		"an unknown node":         {xAtN1, "n1", `"process":0,"client":"a"`, ""},
		"a primary and a replica": {`"key":"x","node":"n2"`, "n1", atN2, ""},
		"two shards":              {`"key":"y","node":"n1"`, "n2", atN2, ""},
	} {
		text := fmt.Sprintf(lines, c.firstRead, c.writtenAt, c.staleRead)
		h, err := history.ReadNative("h.jsonl", strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		hasMoved := c.gap != ""
		// The read is too late for linearizability whichever client made it, so the move plays no part.
		r, err := pinyon.CheckRaw(t.Context(), h, pinyon.Options{})
		if err != nil || r.Kind != pinyon.Violation || strings.Contains(r.String(), "just moved") {
			t.Error(name, r, err)
		}
		if name == "another client" { // sequential consistency allows that read
			continue
		}
		r, err = pinyon.CheckRaw(t.Context(), h, pinyon.Options{Level: "sequential", Sessions: "client"})
		if err != nil || r.Kind != pinyon.Violation || strings.Contains(r.String(), "just moved") != hasMoved ||
			hasMoved && !strings.Contains(r.String(), "to n2, "+c.gap+" after a call to n1.") {
			t.Error(name, r, err)
		}
	}
}
