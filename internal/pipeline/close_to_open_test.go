package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

func TestCloseToOpenLeavesOverlappingCallsUnordered(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"close-to-open"}
{"process":1,"f":"open","key":"f","invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"write","key":"f","in":[0,"a"],"invoke":3,"return":4,"outcome":"ok"}
{"process":1,"f":"write","key":"f","in":[0,"b"],"invoke":10,"return":%d,"outcome":"ok"}
{"process":1,"f":"read","key":"f","in":[0,1],"out":"a","invoke":15,"return":16,"outcome":"ok"}
{"process":1,"f":"close","key":"f","invoke":30,"return":31,"outcome":"ok"}
`
	for writeReturns, want := range map[int]pinyon.Kind{11: pinyon.Violation, 20: pinyon.Vacuous} {
		var o pinyon.Options
		o.Async = true
		o.Stdin = strings.NewReader(fmt.Sprintf(text, writeReturns))
		result, err := pinyon.CheckFile(t.Context(), "-", o)
		if err != nil || result.Kind != want {
			t.Errorf("if the write returns at %d, got %v and %v, want %v", writeReturns, result, err, want)
		}
	}
}
