package oracles

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// These stores report no exact position for a read. So each write stores its
// position beside the value, and a read returns both.

func postgres() builtin {
	const doc = `PostgreSQL: by the WAL position of each row version
Hard, per key: a.lsn < b.lsn orders a before b, and a write precedes the reads of
its version. A write stores pg_current_wal_insert_lsn() in the row that it locks,
and a read returns that number, or 0 without a row. Two acknowledged writes of one
key with the same lsn are a violation. It does not apply to transactions.`
	return native("postgres", doc, false, []string{"lsn"}, numberLine("lsn", "lsn"), unique(false, "lsn"))
}

func mongoDB() builtin {
	const doc = `MongoDB: by the cluster time of each document version
Hard, per key: operations are ordered by cluster_time, [seconds, increment], and a
write precedes the reads of its version. A write stores the time with $currentDate,
and a read returns it, or [0, 0] without a document. Two acknowledged writes of one
key with the same time are a violation.`
	return native("mongodb", doc, false, []string{"cluster_time"}, tupleLine(true, "cluster_time"), unique(false, "cluster_time"))
}

func redis() builtin {
	const doc = `Redis and Valkey: by replication offset, within one replication ID
Hard, per key: with equal replid, a.offset < b.offset orders a before b. A write
stores master_replid and master_repl_offset beside the value, and a read returns
them. Ties are unordered, since the offset may not advance without replicas.`
	return native("redis", doc, false, []string{"replid", "offset"}, redisOrder)
}

func redisOrder(v *history.View, r *order.Rules) error {
	replid, offset := v.Hints["replid"].Str, v.Hints["offset"].Int
	codes := map[string]int64{}
	c := lower(v, offset, offset)
	c.Within = numbered(v, func(i int32) (int64, bool) {
		id, ok := replid(i)
		if _, known := codes[id]; !known {
			codes[id] = int64(len(codes))
		}
		return codes[id], ok
	})
	offsets := c.Reason
	c.Reason = func(a, b int32) string {
		id, _ := replid(a)
		return fmt.Sprintf("%s with replid %s", offsets(a, b), id)
	}
	r.AddHard("offset", c)
	return nil
}
