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

func TestCloseToOpenAllowsEitherOrderOfOverlappingCalls(t *testing.T) {
	const (
		start = `{"pinyon":"history","version":1,"model":"close-to-open"}
{"process":1,"f":"open","key":"f","invoke":1,"return":2,"outcome":"ok"}
{"process":1,"f":"write","key":"f","in":[0,"a"],"invoke":3,"return":4,"outcome":"ok"}
{"process":1,"f":"close","key":"f","invoke":5,"return":6,"outcome":"ok"}
{"process":1,"f":"open","key":"f","invoke":7,"return":8,"outcome":"ok"}
`
		write = `{"process":1,"f":"write","key":"f","in":[0,"b"],"invoke":15,"return":16,"outcome":"ok"}
{"process":1,"f":"close","key":"f","invoke":30,"return":31,"outcome":"ok"}
`
		earlierRead = `{"process":1,"f":"read","key":"f","in":[0,1],"out":"b","invoke":10,"return":%d,"outcome":"ok"}
`
		earlierWrite = `{"process":1,"f":"write","key":"f","in":[0,"c"],"invoke":10,"return":%d,"outcome":"ok"}
`
		otherClient = `{"process":2,"f":"open","key":"f","invoke":40,"return":41,"outcome":"ok"}
{"process":2,"f":"read","key":"f","in":[0,1],"out":"c","invoke":42,"return":43,"outcome":"ok"}
`
	)
	for _, text := range []string{start + earlierRead + write, start + earlierWrite + write + otherClient} {
		for returns, isViolation := range map[int]bool{11: true, 20: false} {
			var o pinyon.Options
			o.Async = true
			o.Stdin = strings.NewReader(fmt.Sprintf(text, returns))
			result, err := pinyon.CheckFile(t.Context(), "-", o)
			if err != nil || (result.Kind == pinyon.Violation) != isViolation {
				t.Errorf("got %v and %v for\n%s", result, err, fmt.Sprintf(text, returns))
			}
		}
	}
}
