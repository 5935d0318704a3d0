package sweep

import (
	"reflect"
	"testing"

	"pinyon/harness"
)

func TestARecordedLoadNeverOverridesAFlag(t *testing.T) {
	opts := Options{Clients: 4, RateGiven: true, MovingClients: new(false)}
	drawn := harness.Draw{Keys: 1, Mix: "read=1"}
	opts.restoreLoad(&drawn, &harness.Draw{Clients: 99, Rate: 1e6, MovingClients: true, Keys: 7, Faults: "kill"})
	if want := (harness.Draw{Keys: 7}); !reflect.DeepEqual(drawn, want) {
		t.Errorf("got %+v, want %+v", drawn, want)
	}
}
