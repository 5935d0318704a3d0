package oracles

// This file is the built-in oracles postgres, mongodb and redis. These stores do not report at which position of their
// log a read was served. So the client of each write stores the log's current position beside the value, and a read
// returns both. That position is the hint. It identifies the version of one key, so these oracles order nothing across
// keys.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// postgres returns the oracle whose hint is an LSN: a position in PostgreSQL's write-ahead log (WAL).
func postgres() builtin {
	const doc = `Orders PostgreSQL row versions by their position in the WAL.
A write comes before the reads of its version.
Your client must produce the hint lsn: on each write, lock the row and store
pg_current_wal_insert_lsn() in it. Record it as printed on writes and reads, or 0 if the
row has never existed. If rows are deleted, record no lsn for a missing row.
Two acknowledged writes of one key with the same lsn are a violation.
This oracle does not apply to transactions.`
	return numberedBy("postgres", doc, []string{"lsn"}, document{
		orderBy: numberLine("lsn", "lsn"),
		unique:  anyParts([]string{"lsn"}),
		design:  storedPositionDesign,
	})
}

// mongoDB returns the oracle whose hint is MongoDB's cluster time, a pair of integers.
func mongoDB() builtin {
	const doc = `Orders MongoDB document versions by their cluster time.
A write comes before the reads of its version.
Your client must store that time with $currentDate. Record it on writes and reads as the
hint cluster_time, either as [seconds, increment] or as {"$timestamp": {"t": ..., "i": ...}}.
Record [0, 0] if the document has never existed.
If documents are deleted, record no cluster_time for a missing one. Two acknowledged
writes of one key with the same time are a violation.`
	return numberedBy("mongodb", doc, []string{"cluster_time"}, document{
		orderBy: tupleLine(WriteBeforeRead, "cluster_time"),
		unique:  anyParts([]string{"cluster_time"}),
		design:  storedPositionDesign,
	})
}

// redis returns the oracle whose hints are a replication offset and the replication ID that it belongs to. A failover
// starts a new ID, and offsets under different IDs cannot be compared.
func redis() builtin {
	const doc = `Orders Redis and Valkey operations by replication offset.
Offsets are compared only if the hint replid is equal. A write stores master_replid and
master_repl_offset beside the value, and a read returns them. Operations with equal
offsets stay unordered, since the offset may not advance without replicas.`
	b := native("redis", doc, []string{"replid", "offset"}, order.ByRecordedKeys(redisOrder))
	b.oracle.ShardHints = []string{"replid"}
	return b
}

// redisOrder adds the relation "a has a lower offset than b, under the same replication ID".
func redisOrder(v *history.View, r *order.Rules) error {
	// Each of these two returns the hint of an operation, and whether the operation has it.
	replidOf := v.Hints["replid"].Str
	offsetOf := v.Hints["offset"].Int
	clock := lower(v, offsetOf, offsetOf) // a precedes b if offsetOf(a) < offsetOf(b)
	clock.Within = numberedTexts(v, replidOf)
	offsetReason := clock.Reason
	clock.Reason = func(a, b int32) string {
		id, _ := replidOf(a)
		return fmt.Sprintf("%s with replid %s", offsetReason(a, b), id)
	}
	// A read returns the offset that is stored with its value, so that value is newer than any with a lower offset.
	isRead := func(op int32) bool { return v.Read != nil && v.Read[op] && !v.Info[op] }
	r.Hard = append(r.Hard, order.Source{Name: "offset", Relation: clock}.SeenBy(isRead))
	hasHints := func(i int32) bool { return clock.Within[i] >= 0 && clock.In[i] != order.InNever }
	noteGap(v, r, true, "replid and offset", hasHints)
	noteGap(v, r, false, "replid and offset", hasHints)
	return nil
}
