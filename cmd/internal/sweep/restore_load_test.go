package sweep

import (
	"reflect"
	"testing"

	"pinyon/cmd/internal/run"
	"pinyon/harness"
)

func TestARecordedLoadNeverOverridesAFlag(t *testing.T) {
	load := harness.Draw{Workload: "set", Nodes: 5, Clients: 9, Keys: 7, Rate: 1e6, Duration: 1, Mix: "add=1", MovingClients: true}
	recorded := load
	recorded.Faults = "kill"
	recorded.Options = map[string]string{"command": "false"}
	allFlags := Options{
		SharedFlags: run.SharedFlags{Nodes: 3, Clients: 4, Keys: 1, Mix: "read=1", MovingClients: new(false)},
		RateGiven:   true, DurationGiven: true,
	}
	onlySizes := harness.Draw{Nodes: 5, Clients: 9, Keys: 7, Rate: 1e6, Duration: 1}
	causal := Options{SharedFlags: run.SharedFlags{Level: "causal"}}
	for opts, want := range map[*Options]harness.Draw{{}: load, &allFlags: {}, &causal: onlySizes} {
		var drawn harness.Draw
		opts.restoreLoad(&drawn, &recorded)
		if !reflect.DeepEqual(drawn, want) {
			t.Errorf("got %+v, want %+v", drawn, want)
		}
	}
}
