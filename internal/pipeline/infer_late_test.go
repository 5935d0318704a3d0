package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon"
)

// The first operations look like those of a register, and only the last shows that the object is something else.
func TestLastOperationCanRuleOutAnInferredModel(t *testing.T) {
	const writes = 2100 // more than the sample that inference tries first
	const line = `{"process":0,%s,"invoke":%d,"return":%d,"outcome":"ok"}` + "\n"
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1}` + "\n")
	for i := range writes {
		fmt.Fprintf(&text, line, `"f":"write","in":1`, 2*i, 2*i+1)
	}
	fmt.Fprintf(&text, line, `"f":"read","out":[1,1]`, 2*writes, 2*writes+1)
	result, err := pinyon.CheckFile(t.Context(), "-", pinyon.Options{Stdin: strings.NewReader(text.String())})
	if err == nil || !strings.Contains(err.Error(), "no built-in model fits") {
		t.Errorf("want that no model fits, got %v and %v", result, err)
	}
}
