package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

// queueWithoutGaps returns a history in which 200 enqueues time out. The last dequeue returns one of them, although no
// index is free.
func queueWithoutGaps() string {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1,"model":"queue"}` + "\n")
	for i := range 200 {
		fmt.Fprintf(&text, `{"process":%d,"f":"enqueue","in":%d,"invoke":15,"outcome":"info"}`+"\n", 1+i, 1000+i)
	}
	index := 0
	complete := func(f, field string, element int) {
		index++
		fmt.Fprintf(&text, `{"process":0,"f":%q,%q:%d,"invoke":%d,"return":%d,"outcome":"ok","hints":{"index":%d}}`+"\n",
			f, field, element, 10*index, 10*index+1, index)
	}
	for i := range 500 {
		complete("enqueue", "in", i)
	}
	for i := range 500 {
		complete("dequeue", "out", i)
	}
	complete("dequeue", "out", 1000)
	return text.String()
}

// If any write may be idle, every index may be free, and the walk needs many more states than it gets here.
func TestUncheckedGapsExcuseNoViolation(t *testing.T) {
	o := withOracle("applied-index")
	o.Model = "queue"
	o.MaxStates = 2000
	result := checkText(t, o, queueWithoutGaps())
	if result.Kind != pinyon.Violation || !strings.Contains(result.String(), "may rest on an assumption") {
		t.Errorf("got %s", result)
	}
}
