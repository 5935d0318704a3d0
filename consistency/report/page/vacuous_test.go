package page_test

import (
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/pipeline"
)

// The tests in the browser have the commoner reasons for a vacuous verdict.
func TestVacuousPagesSayWhatToDo(t *testing.T) {
	const untimed = `{"pinyon":"history","version":1,"model":"register","level":"linearizable"}
{"process":0,"f":"write","in":1,"outcome":"ok","invoke":0,"return":0}
{"process":1,"f":"read","out":1,"outcome":"ok","invoke":0,"return":0}
`
	const oneID = `{"pinyon":"history","version":1,"model":"unique-ids"}
{"process":0,"f":"generate","out":1,"outcome":"ok","invoke":0,"return":1}
`
	for want, text := range map[string]string{
		"Record the time of each call and return":    untimed,
		"so that the reason above no longer applies": oneID,
	} {
		h, err := history.ParseNative(t.Context(), "h.jsonl", text)
		if err != nil {
			t.Fatal(err)
		}
		in := must(t)(pipeline.Raw(t.Context(), h, pipeline.Options{}))
		if !strings.Contains(wordsOf(t, in), want) {
			t.Errorf("the page lacks %q; the text is %s and the advice %q", want, textOf(t, in), in.VacuousAdvice())
		}
	}
}
