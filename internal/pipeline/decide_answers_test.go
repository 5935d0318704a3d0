package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

// Each history has one operation, on an empty store.
func TestAnswerIsUsedOrReported(t *testing.T) {
	for _, c := range []struct {
		model, operation, answers string
		isUnused                  bool
	}{
		{"kv", `"delete","out":true`, "delete:true=value", false},
		{"kv", `"delete","out":0`, "delete:0=refused", false},
		{"kv", `"put","in":1,"out":true`, "put:true=value", true},
		{"kv", `"put","in":1,"out":7`, "put:7=ok", false},
		{"set", `"remove","in":1,"out":true`, "remove:true=value", false},
		{"mutex", `"try-acquire","out":7`, "try-acquire:7=refused", false},
		{"cache", `"delete","out":true`, "delete:true=value", true},
		{"cache", `"delete","out":0`, "delete:0=refused", true},
		{"versioned-kv", `"delete","out":true`, "delete:true=value", true},
		{"versioned-kv:gaps", `"delete","out":"OK"`, "delete:OK=1", true},
		{"versioned-kv", `"delete","in":3,"out":true`, "delete:true=value", false},
		{"versioned-kv", `"delete","out":true`, "*:*=value", false},
	} {
		text := fmt.Sprintf(`{"pinyon":"history","version":1}
{"process":0,"f":%s,"key":"k","invoke":0,"return":1,"outcome":"ok"}
`, c.operation)
		o := pinyon.Options{Stdin: strings.NewReader(text), Model: c.model, Answers: c.answers}
		r, err := pinyon.CheckFile(t.Context(), "-", o)
		if err != nil || strings.Contains(r.String(), "does not check that result") != c.isUnused {
			t.Errorf("%+v: got %v", c, r)
		}
	}
}
