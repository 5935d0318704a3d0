package names

import "pinyon/engine/order"

func _() {
	use(
		order.AboutAnything, order.AboutGaps, order.AboutNumbering, order.AboutOrder, order.AboutPositions,
		order.AboutReads, order.At, order.ByRecordedKeys, order.ByReturn, order.Expiry, order.ExpiryName,
		order.GapsStatement, order.HardAfter, order.HardBefore, order.InNever, order.Intervals,
		order.IsExpiry, order.IsPairwise, order.LatestBefore, order.Line, order.MaxReplicas, order.NeedsAny,
		order.NeedsNoChange, order.NeedsNothing, order.NeedsOwnIfChanging, order.NeedsShared,
		order.NeverApplies, order.NewCompared, order.NewComponents, order.NewDependencies, order.NewEdges,
		order.NewGraph, order.NewIntervalGraph, order.NewRules, order.OutNever, order.OwnExpiry,
		order.Places, order.RealTime, order.RealTimeName, order.Session, order.SessionName,
		order.SessionRank, order.SoftAfter, order.SoftBefore, order.SortBy, order.SuggestedRanks,
		order.SurelyObeyed, order.Unordered, order.Vector, order.WithNumberedRewrites,
		order.WithRecordedKeys,
	)
}

func _(v order.Alternative) {
	use(
		v.Setting, v.Guess, v.Text, v.Unchecked, v.NeedsSerialOrder, v.Applies, v.AppliesAmongOthers,
		v.Affects, v.WhyNot, v.Exclusive, v.OnlyIfStated,
	)
}

var _ order.Aspects

func _(v order.Assumption) {
	use(v.Text, v.Setting, v.Alternatives)
}

func _(v order.Clock) {
	use(v.Name, v.Out, v.In, v.Within, v.Reason, v.DenseGroups, v.Obeyed, v.Precedes, v.Why)
}

func _(v order.Compared) {
	use(v.Comparison, v.AddTo, v.Err, v.Orders)
}

func _(v order.Comparison) {
	use(v.Compare, v.Only, v.Stop, v.Describe, v.Reason)
}

func _(v order.Components) {
	use(v.Precedes, v.Why)
}

func _(v order.Dependencies) {
	use(v.DependsOnReads, v.Index, v.Intersect, v.Precedes, v.Why)
}

func _(v order.DependencyHints) {
	use(v.Has, v.Replica, v.Inst, v.Seq, v.Known, v.Within, v.Pos, v.Reads, v.Gaps)
}

func _(v order.Dominance) {
	use(v.Must, v.Clocks, v.AtLeast, v.Reason, v.Index, v.Precedes, v.Why)
}

func _(v order.Edges) {
	use(v.To, v.Reason, v.Index, v.Obeyed, v.Precedes, v.Why)
}

func _(v order.Filter) {
	use(v.Not)
}

func _(v order.Finding) {
	use(v.Name, v.Ops, v.Words, v.Measure, v.AgainstValues, v.Anomaly)
}

func _(v order.Frontier) {
	use(v.Pos, v.Placed, v.Left, v.Blocker, v.Dropped, v.Head, v.Place, v.Ready, v.Strict, v.Unplace)
}

func _(v order.Gap) {
	use(v.Reads, v.Needs)
}

func _(v order.Graph) {
	use(
		v.N, v.Sources, v.Optional, v.Chains, v.AppendPredecessors, v.Bridge, v.Cycle, v.Edge, v.Interval,
		v.Lengths, v.Linear, v.NewFrontier, v.Precedes, v.Sparse,
	)
}

func _(v order.Indexed) {
	use(v.Index, v.Precedes, v.Why)
}

func _(v order.Lengths) {
	use(v.Least, v.Most, v.LeastFrom, v.MostFrom)
}

func _(v order.Link) {
	use(v.From, v.To, v.Source)
}

func _(v order.Log) {
	use(
		v.Position, v.OwnPositions, v.MayBeIdle, v.NoBatches, v.Exempt, v.MayShare, v.Describe, v.AllKeys,
		v.FreePosition, v.FreeUpTo, v.Need,
	)
}

func _(v order.Need) {
	use(v.IsForFreePosition)
}

func _(v order.Numbering) {
	use(
		v.Place, v.MayBeIdle, v.CountsAsIdle, v.Unique, v.AllKeys, v.IdleWritesAreUnseen, v.Restarts,
		v.CannotStart, v.KeepsKey, v.RecordedKey, v.Describe,
	)
}

func _(v order.Oracle) {
	use(
		v.Name, v.AllKeys, v.ShardHints, v.Order, v.Text, v.Hints, v.ChecksHints, v.Bound, v.Statements,
		v.Rewrites, v.Assumptions, v.Settings, v.WithSettings, v.AllStatements, v.Apply,
	)
}

func _(v order.Ordering) {
	use(v.String)
}

func _(v order.Pair) {
	use(v.Before, v.Reason, v.Precedes, v.Why)
}

func _(v order.Positions) {
	use(v.IsExact, v.Describe)
}

func _(v order.Relation) {
	use(v.Precedes, v.Why)
}

func _(v order.Rules) {
	use(
		v.View, v.Hard, v.Soft, v.Notices, v.Gaps, v.Omissions, v.Unreadable, v.Unused, v.Findings,
		v.Numberings, v.Logs, v.LevelOrder, v.Defined, v.AddComparison, v.AddFinding, v.AddHard,
		v.AddPositions, v.AddSoft, v.Contradictions, v.HasConditions, v.MayBeIdle, v.Notice, v.Omit,
		v.OmitFrom, v.Slice, v.StatementOf,
	)
}

func _(v order.Source) {
	use(
		v.Relation, v.Name, v.Hint, v.PerKey, v.CrossKey, v.Positions, v.NamesSources, v.HasPosition,
		v.IsExactRead, v.IsSeenBy, v.OccupiesPosition, v.PositionOf, v.RepeatsRealTime, v.SaysWhatReadsSaw,
		v.SeenBy,
	)
}

func _(v order.Span) {
	use(v.From, v.To, v.Early, v.Within, v.PerKey)
}

func _(v order.Statement) {
	use(v.Name, v.Text, v.About, v.WriteHints, v.ReadHints, v.IsOptional)
}

func _(v order.UnreadableHint) {
	use(v.Op, v.Index, v.Name, v.Value, v.Problem, v.Advice, v.At, v.Error)
}

func _(v order.UnusedRule) {
	use(v.Rule, v.Why, v.Statement)
}
