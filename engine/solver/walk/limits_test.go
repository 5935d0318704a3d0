package walk_test

import (
	"testing"

	"pinyon/consistency"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/loggen"
)

func TestALimitOnStatesCanOnlyMakeTheVerdictUnknown(t *testing.T) {
	effort.Slow(t)
	r := newRand(8)
	for range effort.Cases(500, 20_000) {
		c := bind(t, loggen.Generate(r, loggen.SmallShape(r)))
		full := c.check(t, consistency.Options{Mute: true})
		for _, states := range []int64{1, 4, 16} {
			got := c.check(t, consistency.Options{Mute: true, MaxStates: states})
			if got.Kind != spec.Unknown && (got.Kind != full.Kind || len(got.Warnings()) > len(full.Warnings())) {
				t.Fatalf("%d states turn %v into %v, with the warnings %v\n%v",
					states, full.Kind, got.Kind, got.Warnings(), c)
			}
		}
	}
}
