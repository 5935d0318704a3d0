package pipeline_test

import (
	"strings"
	"testing"
)

// The timed-out put has no free index, unless the put of a stored the initial value, and repeated the index 5.
func TestWriteOfTheInitialValueMayRepeatANumber(t *testing.T) {
	text := timedHistory(`1-2 put b 1 "index":4`, `3 put b 3 -`, `5-6 put a 2 "index":5`, `7-8 get b 3 "applied":5`)
	for header, want := range map[string]outcome{
		`"kv"`:                        blamed,
		`"kv","initial":{"a":1}`:      blamed,
		`"kv","initial":{"a":2}`:      excused,
		`"kv","initial_unknown":true`: excused,
	} {
		result := checkText(t, withOracle("applied-index"), strings.Replace(text, `"kv"`, header, 1))
		if got := (outcome{result.Kind, needsAnotherDesign(result)}); got != want {
			t.Errorf("with %s: want %+v, got %s", header, want, result)
		}
	}
}
