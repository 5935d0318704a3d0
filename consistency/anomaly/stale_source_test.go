package anomaly

import (
	"strings"
	"testing"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/histgen"
)

// The cas cannot have taken effect, so the read needs the write that was overwritten.
func TestOverwrittenSourceStays(t *testing.T) {
	h, err := history.ReadNative("-", strings.NewReader(`{"pinyon":"history","version":1}
{"process":0,"f":"write","in":1,"invoke":0,"return":1,"outcome":"ok"}
{"process":0,"f":"write","in":2,"invoke":2,"return":3,"outcome":"ok"}
{"process":1,"f":"cas","in":[9,1],"invoke":4,"outcome":"info"}
{"process":2,"f":"read","out":1,"invoke":5,"return":6,"outcome":"ok"}
`))
	if err != nil {
		t.Fatal(err)
	}
	c, v := checkCase(t, &histgen.Case{Model: "cas-register", Raw: h.Records()}, "bounded-staleness:k=2")
	part := cores.NewExplorer(c.current(), budget.Budget{}, &spec.Part{Ops: 4}).Closure([]int32{3})
	if v.Kind != spec.Consistent || !c.possible(t, part.Ops, nil) {
		t.Errorf("the history is %v, and the closure of its read is %v", v.Kind, part.Ops)
	}
}
