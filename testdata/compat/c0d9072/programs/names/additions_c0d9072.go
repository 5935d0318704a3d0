package names

// This file has the names that the manual shows since 78656ee0. It is compiled with the files of earlier baselines.

import (
	"pinyon"
	"pinyon/consistency/anomaly"
	"pinyon/consistency/porcupine"
	"pinyon/engine/order"
)

func _(c pinyon.Client[int, int], o pinyon.Options, extent anomaly.Extent) {
	c.SetNode("n2")
	c.Hint("term", "7")
	use(pinyon.NewOrder[int, int, struct{}], o.Staleness, extent.Cases, extent.LaterUnmeasured)
}

func _(m porcupine.Model, n porcupine.NondeterministicModel, oracle order.Oracle, comparison order.Comparison) {
	use(m.Transitive, n.Transitive, oracle.Transitive, comparison.Transitive, comparison.Stop)
}

func _(rules *order.Rules, source order.Source, starts order.Starts, statement order.Statement) {
	use(rules.Starts, rules.WantsLogs, rules.SkipsPairs, rules.Stop, source.Function, source.Starts)
	use(starts.Snapshot, statement.ReachesFarBack)
}
