package report

// This file has the public names of the input and of the text report. Each forwards to the declaration of the same
// name in the implementation, which documents the fields and methods.

import (
	"io"

	"pinyon/consistency/internal/consistency"
	impl "pinyon/consistency/internal/report"
	"pinyon/engine/spec"
)

// Input is one checked history with everything that a report says of it.
type Input = impl.Input

// Rules are the rules by which the history was read, such as what a read of null means. Each may come from a flag,
// the history's header, its format or the model.
type Rules = impl.Rules

// Budget is what a check may spend: time, states of the search, and memory. Zero means no limit, or for memory the
// default one.
type Budget = impl.Budget

// Options say how Text writes.
type Options = impl.Options

// Text writes in for people: one line with the verdict, and for a violation a drawing of its core, the reason, and
// the commands with which to investigate further.
func Text(w io.Writer, in *Input, o Options) error {
	return impl.Text(w, in, o)
}

// Line returns the path of a history and its verdict, in one line.
func Line(in *Input, o Options) string {
	return impl.Line(in, o)
}

// Summary is the verdict in one line.
func Summary(v *spec.Verdict) string {
	return impl.Summary(v)
}

// CoreOnly reports whether the order in p.Explain, the engine's account of a violation, has only the few
// operations that prove it. The states that it shows then lack the effects of all other operations.
func CoreOnly(p *spec.Part) bool {
	return impl.CoreOnly(p)
}

// Clipped shortens a text that would fill the screen. The JSON report has such texts in full.
func Clipped(s string) string {
	return impl.Clipped(s)
}

// ShellWord quotes s for a shell where that is needed.
func ShellWord(s string) string {
	return impl.ShellWord(s)
}

// Staleness is how far the reads of a history were behind the acknowledged writes.
type Staleness = impl.Staleness

// LagRows returns the cells of table, which is one of the tables of reads by node in l. A row has a node, its
// number of reads, the share of stale ones, and the median, 99th percentile and maximum of the lag, in time and
// then in versions. The last row is the total. Of more than 20 nodes, only those that lagged most are listed.
func LagRows(l *consistency.Lags, table *consistency.LagTable) (rows [][]string) {
	return impl.LagRows(l, table)
}

// Run is what the test harness knows about a run, beyond its history. Empty strings mean "does not apply".
type Run = impl.Run

// A Crash is the exit of a node that the harness did not stop or kill.
type Crash = impl.Crash

// An Unavailability is a failure to recover after all faults had healed. Either a node that should be running served
// no read, or no node acknowledged a write.
type Unavailability = impl.Unavailability

// LostWrites counts the acknowledged writes that no node had after recovery, over all keys.
type LostWrites = impl.LostWrites

// DiskChange is what one fault did to one file of a node.
type DiskChange = impl.DiskChange

// Statistics describe how a store behaved during a run. They do not affect its verdict.
type Statistics = impl.Statistics

// The verdicts that only a run can have.
const (
	Crashed     = impl.Crashed     // a node exited by itself
	Unavailable = impl.Unavailable // the store did not recover from the faults in time
	Failed      = impl.Failed      // the harness or the adapter failed
)

// Stream is what is known so far about a history that is checked as it grows.
type Stream = impl.Stream

// StreamRecovery says how a store has recovered from the rounds of faults in a continuous run.
type StreamRecovery = impl.StreamRecovery

// StreamLags counts reads by how far they were behind the acknowledged writes of their key.
type StreamLags = impl.StreamLags

// LagBuckets are the bounds of StreamLags.Within: Within[i] counts the reads that lagged by at most LagBuckets[i].
var LagBuckets = impl.LagBuckets

// Elsewhere is a value for spec.Part.Engine, which otherwise names the algorithm that decided a key. It marks a
// key whose violation was found in another part of a stream than the one being reported. The operations that show
// it are not at hand, so a report can give only the part's Reason.
const Elsewhere = impl.Elsewhere
