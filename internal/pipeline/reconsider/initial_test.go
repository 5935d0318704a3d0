package reconsider

import (
	"strings"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/decide"
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
)

func TestCheckFromInitialHasItsOwnClock(t *testing.T) {
	h, err := history.ReadNative("-", strings.NewReader(`{"pinyon":"history","version":1,"model":"register"}
{"process":0,"f":"read","out":7,"invoke":1,"return":2,"outcome":"ok"}
`))
	if err != nil {
		t.Fatal(err)
	}
	o := &settings.Options{}
	input, err := interpret.Prepare(h, &importers.Report{Format: h.Format}, o)
	if err != nil {
		t.Fatal(err)
	}
	o.Started = time.Now()
	a, err := answer{Check: decide.Check{Input: input, Options: o}}.settle(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	o.Started = o.Started.Add(-24 * time.Hour) // the explanation comes long after the budget has ended
	other, err := a.checkFromInitial(t.Context(), history.Int(7))
	if v := other.Report.Verdict; err != nil || v.Kind == spec.Unknown || v.Kind == spec.Violation || v.Elapsed > time.Hour {
		t.Errorf("got %v after %v, and the error %v", v.Kind, v.Elapsed, err)
	}
}
