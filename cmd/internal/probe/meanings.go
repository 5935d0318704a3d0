package probe

// This file has the plain words for the guarantees that are consistency levels or anomalies. They go into
// Finding.Meaning and into the notes of a report. The other guarantees have theirs beside their tests.

import (
	"cmp"
	"fmt"

	"pinyon/internal/phrase"
)

// levelMeanings has a clause for each level that a probe tests without being asked. They are simplified; "pinyon
// levels" has the definitions.
var levelMeanings = map[string]string{
	"linearizable":       "operations behave as if they ran one at a time in real-time order, so no read is stale",
	"sequential":         "all clients agree on one order of operations, although reads may be stale",
	"ordered-sequential": "all clients agree on one order in which writes follow real time, although reads may be stale",
	"timeline":           "the writes of each key take effect in real-time order, although reads may be stale",
	"causal":             "a client that has seen a write also sees the writes that led to it",
	"session":            "each client sees its own writes, its reads never go back, and its writes keep their order",

	"serializable":       "transactions behave as if they ran one at a time",
	"repeatable-read":    "transactions behave as if they ran one at a time, except that a scan may miss rows",
	"snapshot-isolation": "each transaction reads one snapshot, and concurrent transactions cannot update the same row",
	"monotonic-atomic-view": "a transaction reads only committed data, " +
		"and once it has seen one write of another transaction, it sees the rest",
	"read-committed":   "a transaction reads only committed data",
	"read-uncommitted": "transactions may read uncommitted data, but their writes are not interleaved",
}

// meaningOfLevel returns a clause that says what a level guarantees.
func meaningOfLevel(level string) string {
	return cmp.Or(levelMeanings[level], "the operations satisfy the level "+level+", which pinyon levels defines")
}

// meaningOfRequirement returns a clause for what follows "=" in a --require: a level, or the code of an anomaly.
func meaningOfRequirement(wanted string) string {
	if i := columnOf(wanted); i >= 0 {
		return fmt.Sprintf("the anomaly %s (%s) never occurs", anomalyColumns[i].code, anomalyColumns[i].name)
	}
	return meaningOfLevel(wanted)
}

// meaning returns the sentence that says that a clause holds at the server's isolation level under test.
func (s *isolationTest) meaning(clause string) string {
	where := ""
	if s.rowName == oneNode {
		where = " on a single node"
	}
	return fmt.Sprintf("At the server's level %s%s, %s.", s.Name, where, clause)
}

// anomalyLegend returns the notes that explain the table of anomalies.
func anomalyLegend() []string {
	named := func(c anomalyColumn) string { return c.code + " " + c.name }
	return []string{
		"* marks the server's default level.",
		"no: the anomaly did not occur; blocks, aborts: the server prevented it by blocking or aborting a transaction.",
		"allowed: it occurred, which the level permits; R/O: likewise, but read-only transactions are protected.",
		"VIOLATED: it occurred, although the level forbids it; ?: it could not be tested.",
		"Anomalies: " + phrase.Join(anomalyColumns, ", ", named) + ".",
	}
}
