package harness

// This file tests what the harness refuses to do to a store or to the machine. No test here starts a node.

import (
	"strings"
	"testing"

	"pinyon/faultnet"
	"pinyon/harness/adapter"
	"pinyon/harness/internal/disk"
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

func TestAFrozenNodeIsNotDamaged(t *testing.T) {
	c := newEchoes(t, &fakeTarget{}).deployment
	must(t, c.Freeze())
	h := &hit{cluster: c, step: &faultnet.Step{Kind: faultnet.RollBack, Random: 1}, node: "n1"}
	err := killAndDamage(t.Context(), h, func(disk.Selection) (string, error) { return "damaged", nil })
	if err == nil || !strings.Contains(err.Error(), "frozen") || h.effect != "" {
		t.Errorf("error %v, effect %q", err, h.effect)
	}
}
