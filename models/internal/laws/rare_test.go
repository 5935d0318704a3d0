package laws

// This file has histories that the random ones of TestSentencesAreTrue reach too seldom.

import (
	"strings"
	"testing"

	"pinyon"
)

// A swap that finds its own value changes nothing, but no sentence may deny that it wrote that value.
func TestValueOfASwapIsNotCalledUnwritten(t *testing.T) {
	const besideRefusal = `{"pinyon":"history","version":1,"model":"kv","initial_unknown":true,"answers":"*:*=value"}
{"process":2,"f":"swap","key":"x","in":2,"out":2,"invoke":1,"return":10,"outcome":"ok"}
{"process":0,"f":"get-and-delete","key":"x","out":2,"invoke":2,"return":8,"outcome":"ok"}
{"process":1,"f":"get-or-put","key":"x","in":2,"out":2,"invoke":4,"return":15,"outcome":"ok"}
{"process":3,"f":"clear","invoke":5,"return":13,"outcome":"ok"}
{"process":0,"f":"swap","key":"x","in":1,"out":null,"invoke":11,"return":17,"outcome":"ok"}
{"process":2,"f":"clear","invoke":12,"outcome":"info"}
{"process":4,"f":"get","key":"x","out":2,"invoke":19,"return":23,"outcome":"ok"}
`
	const beforePut = `{"pinyon":"history","version":1,"model":"kv","answers":"*:*=value"}
{"process":0,"f":"swap","key":"x","in":2,"out":2,"invoke":5,"return":20,"outcome":"ok"}
{"process":1,"f":"get","key":"x","out":2,"invoke":6,"return":8,"outcome":"ok"}
{"process":2,"f":"put","key":"x","in":2,"invoke":30,"return":35,"outcome":"ok"}
`
	for want, text := range map[string]string{"only by a swap": besideRefusal, "nobody changed": beforePut} {
		r, err := checkText(text, pinyon.Options{})
		if err != nil || r.Kind != pinyon.Violation {
			t.Fatalf("got %v and %v, want a violation", r, err)
		}
		if got := r.Report.Anomaly(r.Report.FirstViolation()).Conclusion; !strings.Contains(got, want) {
			t.Errorf("the conclusion lacks %q: %s", want, got)
		}
	}
}

func TestRepeatedAppendIsNotTakenForNothing(t *testing.T) {
	checkRead := func(result string) (*pinyon.Result, error) {
		return checkText(`{"pinyon":"history","version":1,"model":"kv"}
{"process":0,"f":"append","key":"x","in":"11;","invoke":1,"return":2,"outcome":"ok"}
{"process":0,"f":"append","key":"x","in":"13;","invoke":3,"return":4,"outcome":"ok"}
{"process":1,"f":"get","key":"x","out":"`+result+`","invoke":5,"return":6,"outcome":"ok"}
`, pinyon.Options{Level: "read-atomic"})
	}
	if r, err := checkRead("11;13;13;"); err != nil || r.Kind != pinyon.Violation {
		t.Errorf("got %v and %v, want a violation", r, err)
	}
	if _, err := checkRead("nobody home today"); err == nil || !strings.Contains(err.Error(), "there was nothing") {
		t.Errorf("got %v, want a question about the unfamiliar result", err)
	}
}
