package models_test

import (
	"testing"

	"pinyon/engine/history"
	"pinyon/models"
)

func TestPutIfAbsent(t *testing.T) {
	for _, model := range []string{"kv", "cas-register"} {
		expect(t, [][3]string{
			{model, "0 put-if-absent 5; 1 put-if-absent 6 > false; 0 read nil > 5", "consistent"},
			{model, "0 put-if-absent 5; 1 putIfAbsent 6 > true", "violation"},
			{model, "0 put-if-absent 0; 1 put-if-absent 0", "violation"},
			{model, "0 setnx 5 > 1; 1 SETNX 6 > 0; 1 set-nx 7 > nil; 0 read nil > 5", "consistent"},
			{model, "0 setnx 5 > \"OK\"; 1 setnx 6 > 1", "violation"},
			{model, "0 setnx 5 > 0", "violation"},
			{model, "0 setnx 5 > :info; 1 setnx 6 > 0", "consistent"},
			{model, "0 put-if-absent 5 > 7", "whether it was stored"},
			{model, "0 put-if-absent 5 > nil", "whether it was stored"},
		})
	}
}

// The readers of files must know every such name for --fail-cas to apply to it.
func TestConditionalNames(t *testing.T) {
	e, _ := models.Lookup("cas-register")
	for _, o := range e.Ops {
		for _, f := range append(o.Aliases, o.F) {
			if want := o.F != "read" && o.F != "write"; history.IsConditional(f) != want {
				t.Errorf("%s: want conditional to be %v", f, want)
			}
		}
	}
}
