package consistency

// This file offers the measurements, which package measure makes.

import (
	"context"

	"pinyon/consistency/internal/measure"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// The result of [Climb].
type (
	Ladder = measure.Ladder
	Rung   = measure.Rung
)

// Climb checks s at every level that has no parameters, finds the smallest bounds in versions and
// in time at which bounded staleness holds, and measures how stale the reads were. For
// transactions, it also checks the isolation levels.
//
// The options apply to each check, but only levels that accept oracles get them. Staleness is
// measured by real time alone.
func Climb(ctx context.Context, s *spec.Subject, o Options) (*Ladder, error) {
	return measure.Climb(ctx, s, o)
}

// LevelsToClimb returns the levels of the rungs that [Climb] would return, without checking any.
func LevelsToClimb(s *spec.Subject) []string { return measure.LevelsToClimb(s) }

// ClimbIsolationBriefly is Climb for the isolation levels alone. known are verdicts that the caller already has.
// All levels share an allowance of states. Each level gets half
// of what is left, so that a hard one does not take all. Beyond that it gets enough for a check without a search,
// so that the weakest levels are still decided. o.MaxStates must be positive.
func ClimbIsolationBriefly(
	ctx context.Context, s *spec.Subject, o Options, allowance int64, known ...Rung,
) (*Ladder, error) {
	return measure.ClimbIsolationBriefly(ctx, s, o, allowance, known...)
}

// The result of [CountAnomalies].
type (
	Census       = measure.Census
	AnomalyClass = measure.AnomalyClass
)

// CountAnomalies finds the anomalies of s that an isolation level forbids. The error
// wraps ErrOptions if the model or the level is not one of transactions.
func CountAnomalies(ctx context.Context, s *spec.Subject, level Level, o Options) (*Census, error) {
	return measure.CountAnomalies(ctx, s, level.internal(), o)
}

// The options and the result of [MeasureLags].
type (
	LagOptions = measure.LagOptions
	Lags       = measure.Lags
	LagTable   = measure.LagTable
	LagRow     = measure.LagRow
	Quantiles  = measure.Quantiles
	Smallest   = measure.Smallest
)

// MeasureLags measures how far each read of s lagged behind the acknowledged writes, using values,
// times and the hints of the oracles. The history must have a real-time order. The error wraps
// context.DeadlineExceeded if a budget runs out before every read is measured.
func MeasureLags(ctx context.Context, s *spec.Subject, o LagOptions) (l *Lags, err error) {
	return measure.MeasureLags(ctx, s, o)
}

// The results of [MeasureStaleness] and [ReadAges].
type (
	Staleness   = measure.Staleness
	StaleCount  = measure.StaleCount
	StaleBucket = measure.StaleBucket
	StaleSlice  = measure.StaleSlice
	Age         = measure.Age
)

// Measured is the Sight of an Age that is known.
const Measured = measure.Measured

// Unsettled is the Sight of a read that looks stale or wrong, but may have seen an update that does not say what it leaves.
const Unsettled = measure.Unsettled

// MeasureStaleness counts the ages that [ReadAges] finds. It uses only the options OnlyKey and
// Oracles. It fails if the model does not say which operations are reads, or which write a read saw.
func MeasureStaleness(ctx context.Context, s *spec.Subject, o Options) (m *Staleness, err error) {
	return measure.MeasureStaleness(ctx, s, o)
}

// ReadAges measures every read of a register-like history on its own, by
// real-time order within its key: a before b when a returned before b was
// invoked, by the clock, the tie rule and the clock error of the history.
//
// The candidates of a read are the updates of its key that leave what it saw
// and do not come after it, and the initial value where it is that. A write w'
// overwrites a candidate w before the read x when w comes before w' and w'
// before x; every answered write of the key comes after the initial value. An
// update without an answer never overwrites, since nothing comes after it, and
// nor does one that may have been refused. The number of such w' is the age of
// w in versions, and x.invoke - w'.return, less the clock error, at the
// earliest of them its age in time. The age of the read is the least over its
// candidates; it is stale where that is positive in versions.
//
// So ages are lower bounds, and no fresh read is called stale: one order of the
// updates and this read that obeys real time puts some candidate w last before
// x (Herlihy and Wing, "Linearizability", 1990), and then no w' lies between.
// For the same reason
//
//   - a linearizable history has no stale read;
//   - bounded-staleness:k=K allows only ages of at most K-1 versions, since all
//     w' stand between w and x (Aiyer, Alvisi, Bazzi, 2005: k-atomicity);
//   - bounded-staleness:t=T allows only ages of at most T in time, and of less
//     than T with ties precede: otherwise w' comes before x even where x is
//     moved back by T (Golab, Li, Shah, "Analyzing Consistency Properties for
//     Fun and Profit", PODC 2011: Delta-atomicity, of which the greatest age is
//     the part that one read shows).
//
// The converses fail: reads that contradict each other, or updates that
// contradict reads, make a history impossible without a stale read.
//
// With Options.Oracles, a read also misses the writes that hints place after it. Its
// age is then a lower bound for the orders that obey the hints.
//
// Where the clock error is given by node it counts for pairs of one node too,
// which makes ages smaller, never greater. Time O(n log n).
func ReadAges(ctx context.Context, s *spec.Subject, o Options) (ages []Age, err error) {
	return measure.ReadAges(ctx, s, o)
}

// LinearizableAges is like ReadAges, but does not judge each read on its own. If only one write can have supplied the
// value that an operation saw, that write counts as done when the operation returned. So a read of a pending write can
// be stale too. A linearizable history still has no stale read.
//
// certain is false if some read may have seen several writes, or one of unknown effect, and so be stale unnoticed.
func LinearizableAges(ctx context.Context, s *spec.Subject, o Options) (ages []Age, certain bool, err error) {
	return measure.LinearizableAges(ctx, s, o)
}

// The result of [PlacePendingWrites].
type (
	Placements = measure.Placements
	Placement  = measure.Placement
)

// PlacePendingWrites returns what became of the pending writes in v, the verdict on s at the level with the oracles.
// The result is nil if v is no pass, if no write is pending, or if the pass comes without a single order.
func PlacePendingWrites(s *spec.Subject, v *spec.Verdict, level Level, oracles []order.Oracle) *Placements {
	return measure.PlacePendingWrites(s, v, level.internal(), oracles)
}
