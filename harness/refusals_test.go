package harness

// This file tests what the harness refuses to do to a store or to the machine. No test here starts a node.

import (
	"strings"
	"testing"

	"pinyon/harness/adapter"
)

func TestSettingsTakeOnlyListedValuesAndPlainWords(t *testing.T) {
	file := &ClusterFile{}
	file.parsed.Settings = []adapter.Option{{Name: "MODE", Vary: []string{"", "--fast --loose"}}}
	for _, value := range []string{"", "--fast --loose", "50", "1.5s", "write-back"} {
		must(t, file.parsed.CheckSettings(map[string]string{"MODE": value}))
	}
	for _, value := range []string{"--fast", "1 --data-dir=x", "a[$(id)]", "/tmp", "..", "1\n2"} {
		config := adapter.Config{Options: map[string]string{"MODE": value}}
		_, err := ClusterTarget(t.Context(), file, nil, config)
		if err == nil || !strings.Contains(err.Error(), "for the setting MODE") {
			t.Errorf("%q: got %v", value, err)
		}
	}
}
