package page

// This file tests how the data of a page is packed.

import (
	"encoding/json"
	"testing"

	"pinyon/engine/history"
)

func TestPendingSpanEndsAtInfinity(t *testing.T) {
	text, err := json.Marshal([]span{{from: -3, to: 1 << 60}, {from: 5, to: history.Never}})
	if want := "[[-3,1152921504606846976],[5,1e999]]"; err != nil || string(text) != want {
		t.Errorf("got %s, %v; want %s", text, err, want)
	}
}

func TestOnlyRepeatedTextsAreOmitted(t *testing.T) {
	steps := []step{{At: 1, Text: "get = 1"}, {At: 0, Text: "put 1, pending"}}
	d := &data{Ops: []op{{Text: "put 1"}, {Text: "get = 1"}}, Scenes: []scene{{}, {Order: &stepping{Steps: steps}}}}
	d.omitRepeatedTexts()
	if steps[0].Text != "" || steps[1].Text != "put 1, pending" {
		t.Errorf("the steps have the texts %q and %q", steps[0].Text, steps[1].Text)
	}
}
