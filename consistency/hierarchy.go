package consistency

// This file offers what package levels knows of how the levels relate.

import "pinyon/consistency/internal/levels"

// The results of [Hierarchy] and [DrawChart].
type (
	Row       = levels.Row
	Chart     = levels.Chart
	ChartNode = levels.ChartNode
	LevelKind = levels.LevelKind
)

// The relations of a Row.
const (
	Same      = levels.Same
	BlindSame = levels.BlindSame
)

// The values of a LevelKind.
const (
	LocalKind    = levels.LocalKind
	OneOrderKind = levels.OneOrderKind
	ViewsKind    = levels.ViewsKind
)

// Implies reports whether the level weaker allows every history that the level stronger allows.
func Implies(stronger, weaker string) bool { return levels.Implies(stronger, weaker) }

// ImpliesWithOracles is Implies for two checks that have the same oracles. It is false of a few more pairs, because hints
// may fix the order of the writes. For example, writes-follow-reads then no longer implies monotonic-writes.
func ImpliesWithOracles(stronger, weaker string) bool {
	return levels.ImpliesWithOracles(stronger, weaker)
}

// Implications lists pairs of levels in which the first implies the second. It leaves out the
// pairs that follow from others.
func Implications() [][2]string { return levels.Implications() }

// Hierarchy lists the rows that the chart is drawn from and that a test holds
// to random histories: Implications, the rows of levels with parameters, and
// those of blind histories.
func Hierarchy() (rows []Row) { return levels.Hierarchy() }

// Confused lists pairs of levels, patterns as in Row, that are easily confused
// and of which neither implies the other.
func Confused() [][2]string { return levels.Confused() }

// Member is the level that stands for a pattern in tests and in the names of
// litmus files: k=2 and k=3, t=1ns and t=3ns.
func Member(pattern string) string { return levels.Member(pattern) }

// NeverCrosses reports whether a level that is not split could be.
func NeverCrosses(level string) bool { return levels.NeverCrosses(level) }

// DrawChart makes the chart of the whole hierarchy. It fails for a row that
// names no level, and for rows that contradict each other.
func DrawChart() (*Chart, error) { return levels.DrawChart() }

// DrawIsolationChart is DrawChart for the isolation levels.
func DrawIsolationChart() (*Chart, error) { return levels.DrawIsolationChart() }

// PairFiles names the two litmus histories, in testdata/litmus/pairs, that one
// level accepts and another rejects. A history with several names has one file;
// testdata/litmus/aliases.json maps the other names to it.
func PairFiles(accepts, rejects string) [2]string { return levels.PairFiles(accepts, rejects) }

// LocalityFile names the litmus history, in testdata/litmus/locality, of which
// the level allows each key alone and not both together. It may be an alias, as
// with PairFiles.
func LocalityFile(level string) string { return levels.LocalityFile(level) }
