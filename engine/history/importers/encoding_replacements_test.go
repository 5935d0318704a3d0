package importers

import (
	"testing"

	"pinyon/engine/history/importers/internal/ingest"
)

func TestHalvesOfTwoCharactersAreNoReplacement(t *testing.T) {
	for data, want := range map[string]int{"\xff\xfe\x3e\xfd\xff\x00": 0, "\xff\xfe\xfd\xff": 1, "\xfe\xff\xff\xfd": 1} {
		if got := ingest.RecordedReplacements(data); got != want {
			t.Errorf("%q has %d replacements, want %d", data, got, want)
		}
	}
}
