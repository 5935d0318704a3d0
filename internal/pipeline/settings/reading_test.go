package settings

import (
	"testing"

	"pinyon/consistency"
)

func TestALevelFileMeasuresTimeByItsClasses(t *testing.T) {
	for class, want := range map[string]bool{
		"max-staleness:100ms":                      true,
		"max-staleness:3, 100ms":                   true,
		"bounded-staleness:t=1s":                   true,
		"max-staleness:3 # or max-staleness:100ms": false,
	} {
		text := "level: mine\nversion: 1\noperations:\n  - when: a.kind == \"read\"\n    level: " + class + "\n"
		level, err := consistency.LoadLevel("mine.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		var o Options
		o.Definitions.Level = level
		if got := o.MeasuresTime(); got != want {
			t.Errorf("%s: got %v", class, got)
		}
	}
}
