package follow

// This test is about a model in Go with keys on demand, of whose history nothing may be discarded.

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/gomodel"
	"pinyon/internal/pipeline"
)

func TestKeysOnDemandNeedTheWholeHistory(t *testing.T) {
	type call struct{ Key string }
	counters := spec.ApplyOnDemand(func(counts spec.Keys[int], c call) int {
		counts.Set(c.Key, counts.Get(c.Key)+1)
		return counts.Get(c.Key)
	})
	counters.Name = "counters"
	var o pipeline.Options
	o.Definitions.Model = gomodel.Entry(counters)

	const header = `{"pinyon":"history","version":1}`
	if why := WhyWhole(t.Context(), "h", header, o); why == nil || !strings.Contains(why.Error(), "model counters") {
		t.Errorf("got %v, want the reason that the model needs the whole history", why)
	}

	const format = `{"process":0,"f":"add","in":{"Key":"k%d"},"out":%d,"invoke":%d,"return":%d,"outcome":"ok"}` + "\n"
	const calls, keys = 300, 3
	text := header + "\n"
	for i := range calls {
		text += fmt.Sprintf(format, i%keys, i/keys+1, 2*i, 2*i+1)
	}
	for lastResult, want := range map[int]spec.Kind{calls/keys + 1: spec.Consistent, calls / keys: spec.Violation} {
		o.Parse.Stdin = strings.NewReader(text + fmt.Sprintf(format, 0, lastResult, 2*calls, 2*calls+1))
		if r, err := File(t.Context(), "-", o, Options{}); err != nil || r.Kind != want {
			t.Errorf("got %v and the error %v, want %v", r.Kind, err, want)
		}
	}
}
