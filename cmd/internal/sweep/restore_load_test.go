package sweep

import (
	"reflect"
	"testing"

	"pinyon/harness"
)

func TestARecordedLoadNeverOverridesAFlag(t *testing.T) {
	load := harness.Draw{Workload: "set", Nodes: 5, Clients: 9, Keys: 7, Rate: 1e6, Duration: 1, Mix: "add=1", MovingClients: true}
	recorded := load
	recorded.Faults = "kill"
	recorded.Options = map[string]string{"command": "false"}
	allFlags := Options{
		Nodes: 3, Clients: 4, Keys: 1, RateGiven: true, DurationGiven: true, Mix: "read=1", MovingClients: new(false),
	}
	onlySizes := harness.Draw{Nodes: 5, Clients: 9, Keys: 7, Rate: 1e6, Duration: 1}
	for opts, want := range map[*Options]harness.Draw{{}: load, &allFlags: {}, {Level: "causal"}: onlySizes} {
		var drawn harness.Draw
		opts.restoreLoad(&drawn, &recorded)
		if !reflect.DeepEqual(drawn, want) {
			t.Errorf("got %+v, want %+v", drawn, want)
		}
	}
}
