//go:build full

package sweep

import (
	"slices"
	"testing"

	"pinyon/harness"
)

func TestTheVersionOfSwarmIsNoSettingOfAFinding(t *testing.T) {
	result := &harness.CaseResult{}
	result.Drawn = &harness.Draw{Faults: "swarm-1", Keys: 4}
	if got := newSample(result, nil).settings; !slices.Equal(got, []string{"--keys 4"}) {
		t.Errorf("the settings are %q, want only --keys 4", got)
	}
}
