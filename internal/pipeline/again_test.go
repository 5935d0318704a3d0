package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/effort"
)

// With inexact positions, the level session tries the sources of each read, and each try is a pass over the history.
// The check has no time limit, so only counted work ends that search for advice, and it must always end alike.
func TestAdviceEndsWithoutATimeLimit(t *testing.T) {
	effort.Slow(t)
	r := rand.New(rand.NewPCG(1, 1))
	text := `{"pinyon":"history","version":1,"model":"kv"}` + "\n"
	var log []int
	for i := range 1500 {
		text += fmt.Sprintf(`{"process":%d,"key":"a","outcome":"ok","invoke":%d,"return":%d,`, i%5, 10*i, 10*i+5)
		if i < 20 || r.IntN(2) == 0 {
			log = append(log, r.IntN(4))
			text += fmt.Sprintf(`"f":"put","in":%d,"hints":{"index":%d}}`+"\n", log[len(log)-1], len(log))
			continue
		}
		applied := len(log) - r.IntN(15)
		text += fmt.Sprintf(`"f":"get","out":%d,"hints":{"applied":%d}}`+"\n", log[applied-1], applied)
	}
	o := pinyon.Options{Level: "session", Oracles: []string{"applied-index"}, Budget: -1}
	first := checkText(t, o, text)
	second := checkText(t, o, text)
	if first.Kind != pinyon.Violation || first.String() != second.String() {
		t.Errorf("want the same violation twice, got:\n%s\n%s", first, second)
	}
}
