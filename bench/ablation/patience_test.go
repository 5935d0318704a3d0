package main

// These histories need some search to get further turns, or none.

import (
	"fmt"
	"testing"

	"pinyon/consistency"
	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// completed returns the record of an operation with the given fields.
func completed(process, invoke, duration int, format string, args ...any) string {
	return fmt.Sprintf(`"process":%d,"outcome":"ok","invoke":%d,"return":%d,`, process, invoke, invoke+duration) +
		fmt.Sprintf(format, args...)
}

func within(work int64) *budget.Meter { return &budget.Meter{Limit: work, StepWork: spec.StepWork} }

// The general search needs several turns for the start, and can never try all orders of the middle.
func TestWindowsFollowTheLongestOrder(t *testing.T) {
	const write = `"f":"write","in":{"offset":%d,"data":"%c"}`
	const read = `"f":"read","in":{"offset":%d,"length":1},"out":"%c"`
	var records []string
	for p := range 9 {
		records = append(records, completed(p, p, 100, write, 0, 'a'+p))
	}
	records = append(records, completed(0, 200, 1, read, 0, 'a'))
	for i := range 40 {
		records = append(records, completed(0, 300+10*i, 5, write, 10+i, 'x'), completed(1, 301+10*i, 5, write, 10+i, 'y'))
	}
	for i := range 20 {
		records = append(records, completed(0, 800+10*i, 1, write, 1, 'a'+i), completed(0, 802+10*i, 1, read, 1, 'a'+min(i, 18)))
	}
	v := checkCase(t, benchCase{history: recorded("extent", records)}, within(20_000_000), consistency.Options{Workers: 1})
	if v.Kind != spec.Violation {
		t.Errorf("%v after %+v", v.Kind, v.Parts[0].Plan)
	}
}

// Key a has too many concurrent writes for any search to show that its read is impossible.
func TestAViolationInOneKeyDoesNotWaitForAHardKey(t *testing.T) {
	var records []string
	for p := range 40 {
		records = append(records, completed(p, p, 100, `"key":"a","f":"write","in":{"offset":0,"data":"%c"}`, 'A'+p%26))
		records = append(records, completed(p, 200+p, 100, `"key":"a","f":"write","in":{"offset":%d,"data":"x"}`, 1+p))
	}
	records = append(records,
		completed(0, 400, 1, `"key":"a","f":"read","in":{"offset":0,"length":1},"out":"z"`),
		completed(0, 402, 1, `"key":"b","f":"write","in":{"offset":0,"data":"x"}`),
		completed(0, 404, 1, `"key":"b","f":"read","in":{"offset":0,"length":1},"out":"y"`))
	meter := within(50_000_000)
	c := benchCase{history: recorded("extent", records), level: "sequential"}
	if v := checkCase(t, c, meter, consistency.Options{Workers: 1}); v.Kind != spec.Violation || v.Work > meter.Limit/10 {
		t.Errorf("%v after %d units of work, by %+v", v.Kind, v.Work, v.Plan)
	}
}
