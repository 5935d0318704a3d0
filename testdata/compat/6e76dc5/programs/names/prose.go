// Package names compiles only as long as every name exists that the manual shows. This file has those in its prose.
// Each other file has all names of a package to whose documentation the manual refers as a whole.
package names

import (
	"pinyon"
	"pinyon/cmd"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
	"pinyon/oracles"
)

func use(...any) {}

func _() {
	use(cmd.Main, cmd.WithModel[int, int, int], cmd.WithOracle, cmd.WithProtocol[int])
	use(consistency.Check[int, int, int], consistency.LookupEntitlement, consistency.LookupLevel, consistency.PerOperation)
	use(models.Etcd, oracles.OrderBy, oracles.Tuple{}.OwnPositions, (*history.View).Effect)
	use(report.DryRun{}, report.OperationKind{})
}

var (
	_ spec.Model[int, int, int] = pinyon.Model[int, int, int]{}
	_ spec.Keys[int]            = *new(pinyon.Keys[int])
	_ spec.Watcher
)

func _(v spec.Cells[int, int]) {
	use(v.Initial, v.Steps, v.Rows, v.Transactions)
}

func _(v spec.Revisions[int, int, int]) {
	use(v.Name, v.Start, v.Cases)
}

func _(v spec.Validity) {
	use(v.EagerReads, v.OldStates, v.Versions)
}

func _(v history.Effect) {
	use(v.SeesWhole, v.SeesPart, v.Removal, v.Stores)
}
