package names

// This file has the names that the manual shows since 6e76dc55. It is compiled with the files of that baseline.

import (
	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/porcupine"
	"pinyon/engine/order"
)

func _(clock order.Clock, positions order.Positions, source order.Source) {
	use(anomaly.HintsAgainstValue, clock.GroupOf, positions.IsNumbered, source.LogOfUnplacedWrite)
}

func _(r *pinyon.Recorder[int], m porcupine.Model, n porcupine.NondeterministicModel) {
	use(r.ExpectViolation, m.Allow, n.Allow)
}
