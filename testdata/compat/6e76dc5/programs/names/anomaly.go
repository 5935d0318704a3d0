package names

import "pinyon/consistency/anomaly"

func _() {
	use(
		anomaly.AppliedInPart, anomaly.AppliedTwice, anomaly.BoundText, anomaly.CausalityBroken,
		anomaly.Client, anomaly.Clip, anomaly.Disagreement, anomaly.Divergence, anomaly.DuplicateElement,
		anomaly.Duration, anomaly.ExactDuration, anomaly.FailedWrite, anomaly.FalseEmpty, anomaly.FalseFull,
		anomaly.Faults, anomaly.FutureRead, anomaly.HasBodies, anomaly.Hinted, anomaly.HintsAgainstOwn,
		anomaly.HintsAgainstTime, anomaly.HintsConflict, anomaly.Impossible, anomaly.Inversion,
		anomaly.LostElement, anomaly.LostUpdate, anomaly.LostWrite, anomaly.MaxOps, anomaly.NeverWritten,
		anomaly.NotHolder, anomaly.OrderCycle, anomaly.OutOfOrder, anomaly.OverCapacity, anomaly.Places,
		anomaly.Race, anomaly.RealTime, anomaly.Rollback, anomaly.Session, anomaly.SessionBroken,
		anomaly.StaleRead, anomaly.Titled, anomaly.TooManyHolders, anomaly.TornBody, anomaly.TwoHolders,
		anomaly.Value, anomaly.WrongRefusal,
	)
}

func _(v anomaly.Anomaly) {
	use(
		v.Name, v.Code, v.Title, v.Key, v.Ops, v.Links, v.Facts, v.Causes, v.Tried, v.Overlap, v.Context,
		v.Conclusion, v.Advice, v.Size, v.Omitted, v.Faults, v.Stale, v.Bound, v.Needs, v.InFlight,
		v.DoubtsModel, v.CauseSentences, v.OverlapSpan, v.Showing,
	)
}

func _(v anomaly.Bound) {
	use(v.Text, v.After, v.Wait, v.Label, v.Whole)
}

func _(v anomaly.Case) {
	use(
		v.Subject, v.Level, v.Oracles, v.Recording, v.MaxWork, v.CensusExtent, v.DoubtModel, v.Explain,
		v.ExplainedExtent, v.HardWithoutHints, v.Holds, v.HoldsAlone, v.ReadAges, v.StaleExtent,
	)
}

func _(v anomaly.Cause) {
	use(v.Kind, v.F, v.Cases, v.Ops, v.Explained, v.Text, v.Example, v.Others, v.Control)
}

func _(v anomaly.Extent) {
	use(
		v.Name, v.Count, v.Complete, v.Nodes, v.First, v.Last, v.Fault, v.ActiveFaults, v.AfterHealing,
		v.Outlasted, v.AfterNextFault, v.WithoutFault, v.LaterReads,
	)
}

func _(v anomaly.Facts) {
	use(
		v.Explained, v.Results, v.Keys, v.Steps, v.State, v.Refused, v.OtherStates, v.Race,
		v.OtherStatesSentence, v.StepsSentence,
	)
}

func _(v anomaly.Fault) {
	use(v.Text, v.From, v.To, v.Nodes, v.IncludesRestart)
}

func _(v anomaly.Hint) {
	use(v.Name, v.Value)
}

func _(v anomaly.Link) {
	use(
		v.From, v.To, v.Source, v.Why, v.Dependency, v.Short, v.Closes, v.Key, v.FromStep, v.ToStep,
		v.Supports,
	)
}

var _ anomaly.Name

func _(v anomaly.NodeCount) {
	use(v.Node, v.Count)
}

func _(v anomaly.Op) {
	use(
		v.At, v.ID, v.Index, v.File, v.Line, v.Label, v.Process, v.Node, v.Key, v.Text, v.Outcome,
		v.InFlight, v.Invoke, v.Return, v.From, v.To, v.Timed, v.Hints, v.Steps, v.Culprit, v.Brief, v.End,
		v.Quoted,
	)
}

func _(v anomaly.Recording) {
	use(
		v.About, v.Revive, v.Excerpt, v.WithResults, v.Returned, v.Failure, v.Finds, v.Involved, v.Restart,
		v.InitialName, v.Allowance,
	)
}

var _ anomaly.Source

func _(v anomaly.Stale) {
	use(v.Versions, v.Late)
}

func _(v anomaly.Step) {
	use(v.Op, v.Place, v.Note, v.Omitted)
}
